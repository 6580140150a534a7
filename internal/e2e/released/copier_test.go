package released

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	storehost "github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The states that a released Copier has saved keep their meaning: epochs, earlier compaction, open transactions, the stop
// offsets of an interrupted failover, and a cut that only epochs show.
func TestReleasedCopier(t *testing.T) {
	for fixture, recorded := range serversStopped {
		t.Run(fixture, func(t *testing.T) { checkCopier(t, fixture+"/copier/", recorded) })
	}
}

func checkCopier(t *testing.T, dir string, recorded time.Time) {
	var logs savedLogs
	var want map[string]string
	readJSON(t, dir+"logs.json", &logs)
	readJSON(t, dir+"answers.json", &want)

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(recorded))
		east, west := openServers(t, dir, logs)
		servers := map[string]*server{"east": east, "west": west}

		got := map[string]string{}
		for id, s := range servers {
			for _, topic := range s.log.Names() {
				got["opened "+id+" "+topic] = s.describe(topic) + s.epochs(topic)
			}
		}

		east.start()
		west.start()
		for _, topic := range []string{"plain", "compacted", "gaps"} {
			west.produce(topic, 0, "l")
		}
		east.produce("restored", 1, "m")
		east.produce("open-stopped", 1, "n")
		east.alter("open", link.Failover)
		east.alter("cut", link.Resume)
		time.Sleep(time.Minute)

		for id, s := range servers {
			for _, topic := range s.log.Names() {
				got["finished "+id+" "+topic] = s.describe(topic)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}

// savedLogs is logs.json: the topics and ACLs by cluster.
type savedLogs map[string]savedCluster

type savedCluster struct {
	Topics map[string]savedTopic
	ACLs   []validate.ACL `json:",omitempty"`
}

type savedTopic struct {
	ID         string
	Compacted  bool
	Partitions []savedPartition
	// State has the bytes of Log.SaveState.
	State string
	// Committed is the offset of the group with the topic's name in the first partition, or 0 if it has none.
	Committed int64 `json:",omitempty"`
	// Groups has the committed offsets of other groups, by partition.
	Groups map[string][]int64 `json:",omitempty"`
}

type savedPartition struct {
	Start, End int64
	Records    []savedRecord
}

type savedRecord struct {
	Offset int64
	Data   string
}

// markedLog is a log in which the value "begin" opens a transaction, and "abort" ends it.
type markedLog struct{ memlog.Log }

func stableOffset(p *memlog.Partition) int64 {
	for _, r := range slices.Backward(p.Records) {
		switch string(r.Value) {
		case "begin":
			return r.Offset
		case "abort":
			return p.End
		}
	}
	return p.End
}

func appendAt(p *memlog.Partition, offset int64, value string) {
	p.Records = append(p.Records, memlog.NewRecord(offset, nil, []byte(value), time.Time{}))
	p.End = offset + 1
}

func (l *markedLog) Describe(ctx context.Context, name string) (store.TopicInfo, error) {
	info, err := l.Log.Describe(ctx, name)
	if err != nil || !info.Exists {
		return info, err
	}
	err = l.WithTopic(name, func(t *memlog.Topic) {
		for p, end := range info.EndOffsets {
			info.StableOffsets = append(info.StableOffsets, min(end, stableOffset(t.Partitions[p])))
		}
	})
	return info, err
}

func (l *markedLog) AbortTransactions(_ context.Context, name string) error {
	return l.WithTopic(name, func(t *memlog.Topic) {
		for _, p := range t.Partitions {
			if stableOffset(p) < p.End {
				appendAt(p, p.End, "abort")
			}
		}
	})
}

// server is a cluster on a Copier.
type server struct {
	*storehost.Copier
	t     *testing.T
	log   markedLog
	host  *storehost.Host
	other *server
	// peer replaces the other cluster as the result of Dial, if it is set.
	peer store.Peer
}

func openServers(t *testing.T, dir string, logs savedLogs) (east, west *server) {
	backend := openFile(t, dir+"store.db")
	east, west = openServer(t, "east", backend), openServer(t, "west", backend)
	east.other, west.other = west, east
	east.mount(logs["east"].Topics)
	west.mount(logs["west"].Topics)
	return east, west
}

func openServer(t *testing.T, id string, backend kv.Backend) *server {
	s := &server{t: t}
	s.Copier = storehost.NewCopier(&s.log, func(context.Context, *store.Link) (storehost.Source, error) { return s.other.Source(), nil })
	s.openHost(id, backend, s, store.Options{Unencrypted: true})
	return s
}

// openHost gives the server its host, which calls whole: the server, or what embeds it.
func (s *server) openHost(id string, backend kv.Backend, whole storehost.Server, opts store.Options) {
	opts.Logger = slog.New(slog.DiscardHandler)
	var err error
	s.host, err = storehost.New(id, "h", backend, whole, &opts)
	must(s.t, err)
	s.Bind(s.host.Cluster())
}

// mount adds saved topics to the log.
func (s *server) mount(topics map[string]savedTopic) {
	t := s.t
	for name, saved := range topics {
		must(t, s.log.Grow(t.Context(), name, len(saved.Partitions), nil))
		must(t, s.log.SaveState(t.Context(), name, []byte(saved.State)))
		must(t, s.log.WithTopic(name, func(topic *memlog.Topic) {
			topic.ID = saved.ID
			if saved.Compacted {
				topic.Configs["cleanup.policy"] = "compact"
			}
			for i, p := range topic.Partitions {
				for _, r := range saved.Partitions[i].Records {
					appendAt(p, r.Offset, r.Data)
				}
				p.Start, p.End = saved.Partitions[i].Start, saved.Partitions[i].End
			}
		}))
		if saved.Committed != 0 {
			s.commit(name, saved.Committed)
		}
		for group, offsets := range saved.Groups {
			s.commitAll(name, group, offsets)
		}
	}
}

// commit is a commit of the group with the topic's name.
func (s *server) commit(topic string, offset int64) {
	must(s.t, s.log.WithPartition(topic, 0, func(p *memlog.Partition) { p.Commits[topic] = offset }))
}

// commitAll is a commit of a group in each partition.
func (s *server) commitAll(topic, group string, offsets []int64) {
	for partition, offset := range offsets {
		must(s.t, s.log.WithPartition(topic, partition, func(p *memlog.Partition) { p.Commits[group] = offset }))
	}
}

// start runs the host until the test ends.
func (s *server) start() {
	var running sync.WaitGroup
	s.t.Cleanup(running.Wait)
	running.Go(func() {
		if err := s.host.Run(s.t.Context(), nil); err != nil {
			s.t.Error(err)
		}
	})
}

func (s *server) Dial(context.Context, store.Link) (store.Peer, error) {
	if s.peer != nil {
		return s.peer, nil
	}
	return s.other.host.Cluster(), nil
}

func (*server) GroupActive(context.Context, *storehost.Job) (bool, error) { return false, nil }

func (*server) Tasks() *storehost.Tasks { return &storehost.Tasks{Own: link.TaskNames()} }

func (s *server) produce(topic string, partition int, value string) {
	must(s.t, s.Write(s.t.Context(), topic, func() error {
		return s.log.WithPartition(topic, partition, func(p *memlog.Partition) { appendAt(p, p.End, value) })
	}))
}

func (s *server) alter(topic string, verb link.Verb) {
	m, err := s.host.Cluster().FindMirror(s.t.Context(), topic)
	must(s.t, err)
	_, err = s.host.Cluster().AlterMirror(s.t.Context(), m.Link, topic, verb, nil)
	must(s.t, err)
}

// describe returns the state and the records of a topic, as answers.json has them.
func (s *server) describe(topic string) string {
	m, err := s.host.Cluster().FindMirror(s.t.Context(), topic)
	if !errors.Is(err, store.ErrMirrorNotFound) {
		must(s.t, err)
	}
	info, err := s.Topic(s.t.Context(), topic)
	must(s.t, err)

	text := fmt.Sprintf("%s %s stop=%v was_compacted=%t", m.Status, m.State.Error, m.State.StopOffsets, info.WasCompacted)
	must(s.t, s.log.WithTopic(topic, func(t *memlog.Topic) {
		for _, p := range t.Partitions {
			shown := savedPartition{Start: p.Start, End: p.End}
			for _, r := range p.Records {
				shown.Records = append(shown.Records, savedRecord{r.Offset, string(r.Value)})
			}
			text += fmt.Sprint(" ", shown)
		}
	}))
	return text
}

// epochs returns where a topic tells the other cluster that its saved leader epochs end, as answers.json has it.
func (s *server) epochs(topic string) (text string) {
	saved, err := s.log.State(s.t.Context(), topic)
	must(s.t, err)
	type epoch struct{ Epoch int32 }
	var state struct {
		Own []epoch `json:"own_epochs"`
	}
	must(s.t, json.Unmarshal(saved, &state))

	for _, e := range append([]epoch{{0}}, state.Own...) {
		query := storehost.TopicQuery{Name: topic, Epochs: []int32{e.Epoch, e.Epoch}}
		answer, err := s.Source().Describe(s.t.Context(), storehost.DescribeRequest{Topics: []storehost.TopicQuery{query}})
		must(s.t, err)
		text += fmt.Sprint(" epochs=", answer.Topics[topic].Epochs)
	}
	return text
}
