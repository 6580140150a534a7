package released

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
	storehost "github.com/clusterlink-go/clusterlink/store/host"
)

// verbsDir is the folder of a fixture that has two servers with a Copier, after each verb.
const verbsDir = "copier-verbs"

// pasts has the verbs that each topic went through. East and west take turns, and west begins.
var pasts = map[string][]link.Verb{
	"active":          nil,
	"paused":          {link.Pause},
	"promoted":        {link.Promote},
	"failed-over":     {link.Failover},
	"reversed":        {link.ReverseAndStart},
	"reversed-paused": {link.ReverseAndPause},
	"reversed-twice":  {link.ReverseAndStart, link.ReverseAndStart},
	"restored":        {link.Failover, link.TruncateAndRestore},
}

// What two servers stored after each verb opens with all records, goes on copying, and can be reversed. Their messages
// keep all members.
func TestReleasedCopierAfterVerbs(t *testing.T) {
	dirs, err := filepath.Glob("*/" + verbsDir)
	if err != nil || len(dirs) == 0 {
		t.Fatal(dirs, err)
	}

	for _, dir := range dirs {
		t.Run(filepath.Dir(dir), func(t *testing.T) {
			var want map[string]string
			readJSON(t, dir+"/answers.json", &want)
			if diff := cmp.Diff(want, goOnAfterVerbs(t, dir)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}

			var messages map[string]string
			readJSON(t, dir+"/messages.json", &messages)
			checkMembers(t, messages)
		})
	}
}

// goOnAfterVerbs opens the servers of a folder, and returns their topics: at once, after more records, and after
// a reversal.
func goOnAfterVerbs(t *testing.T, dir string) map[string]string {
	var logs savedLogs
	readJSON(t, dir+"/logs.json", &logs)

	got := map[string]string{}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // the recording began when its bubble did, and took less
		east, west := openServers(t, dir+"/", logs)
		describe := func(when string) {
			for _, topic := range east.log.Names() {
				got[when+" east "+topic] = east.describe(topic)
				got[when+" west "+topic] = west.describe(topic)
			}
		}
		describe("opened")

		east.start()
		west.start()
		west.alterAll(link.MirrorPaused, link.Resume)
		east.alterAll(link.MirrorPaused, link.Resume)
		produceEverywhere("later", east, west)
		describe("running")

		reverseEast := east.mirrors(link.MirrorActive)
		west.alterAll(link.MirrorActive, link.ReverseAndStart)
		for _, topic := range reverseEast {
			east.alter(topic, link.ReverseAndStart)
		}
		time.Sleep(time.Minute)
		produceEverywhere("last", east, west)
		describe("reversed")
	})
	return got
}

// recordCopier plays the pasts on a plain and a compacted topic each, and writes what the servers store and send.
func recordCopier(t *testing.T, dir string) {
	must(t, os.Mkdir(dir, 0o755))

	var east, west *server
	messages := messageLog{answers: map[string]string{}}
	synctest.Test(t, func(t *testing.T) {
		backend, err := boltstore.Open(dir+"/store.db", nil)
		must(t, err)
		t.Cleanup(func() { must(t, backend.Close()) })

		east, west = openServer(t, "east", backend), openServer(t, "west", backend)
		east.other, west.other = west, east
		east.peer, west.peer = messages.peer(west.host.Cluster()), messages.peer(east.host.Cluster())
		playPasts(t, east, west)
	})

	logs := savedLogs{"east": {Topics: east.savedTopics(t)}, "west": {Topics: west.savedTopics(t)}}
	writeJSON(t, dir+"/logs.json", logs)
	writeJSON(t, dir+"/messages.json", messages.answers)
	writeJSON(t, dir+"/answers.json", goOnAfterVerbs(t, dir))
}

func playPasts(t *testing.T, east, west *server) {
	for other, s := range map[string]*server{"west": east, "east": west} {
		request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", other+".example.com:9092")
		request.RemoteClusterID = other
		_, err := s.host.Cluster().CreateLink(t.Context(), "dr", request, nil)
		must(t, err)
		s.start()
	}

	verbsOf := map[string][]link.Verb{}
	for name, verbs := range pasts {
		for _, policy := range []string{"delete", "compact"} {
			topic := name + "-" + policy
			verbsOf[topic] = verbs
			must(t, east.log.Grow(t.Context(), topic, 1, map[string]string{"cleanup.policy": policy}))
			_, err := west.host.Cluster().CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
			must(t, err)
		}
	}
	produceEverywhere("first", east, west)

	for turn, s := range []*server{west, east} {
		for topic, verbs := range verbsOf {
			if turn < len(verbs) {
				_, err := s.host.Cluster().AlterMirror(t.Context(), "dr", topic, verbs[turn], nil)
				must(t, err)
			}
		}
		time.Sleep(time.Minute)
		produceEverywhere("after a verb", east, west)
	}
	playForcedDeletion(t, east, west)
}

// playForcedDeletion leaves west a copied log without a link, which only the stored time of the deletion makes writable.
func playForcedDeletion(t *testing.T, east, west *server) {
	const topic = "link-deleted"
	must(t, east.log.Grow(t.Context(), topic, 1, nil))
	east.produce(topic, 0, "first")

	c := west.host.Cluster()
	_, err := c.CreateLink(t.Context(), "deleted", link.NewCreateRequest("bootstrap.servers", "east.example.com:9092"), nil)
	must(t, err)
	_, err = c.CreateMirror(t.Context(), "deleted", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
	must(t, err)
	time.Sleep(time.Minute)
	must(t, c.DeleteLink(t.Context(), "deleted", &store.DeleteLinkOptions{Force: true}))
}

// produceEverywhere writes a record to each writable topic, and waits until it is copied.
func produceEverywhere(value string, servers ...*server) {
	for _, s := range servers {
		for _, topic := range s.log.Names() {
			err := s.Write(s.t.Context(), topic, func() error {
				return s.log.WithPartition(topic, 0, func(p *memlog.Partition) { appendAt(p, p.End, value) })
			})
			if !errors.Is(err, storehost.ErrReadOnly) {
				must(s.t, err)
			}
		}
	}
	time.Sleep(time.Minute)
}

// mirrors returns the names of the mirror topics that have a status.
func (s *server) mirrors(status link.MirrorStatus) (topics []string) {
	page, err := s.host.Cluster().ListMirrors(s.t.Context(), store.MirrorQuery{Status: status})
	must(s.t, err)
	for _, m := range page.Mirrors {
		topics = append(topics, m.Topic)
	}
	return topics
}

func (s *server) alterAll(status link.MirrorStatus, verb link.Verb) {
	for _, topic := range s.mirrors(status) {
		s.alter(topic, verb)
	}
}

// savedTopics returns the log as mount reads it.
func (s *server) savedTopics(t *testing.T) map[string]savedTopic {
	topics := map[string]savedTopic{}
	for _, name := range s.log.Names() {
		state, err := s.log.State(t.Context(), name)
		must(t, err)
		must(t, s.log.WithTopic(name, func(topic *memlog.Topic) {
			saved := savedTopic{ID: topic.ID, Compacted: topic.Configs["cleanup.policy"] == "compact", State: string(state)}
			saved.Committed = topic.Partitions[0].Commits[name]
			for _, p := range topic.Partitions {
				partition := savedPartition{Start: p.Start, End: p.End}
				for _, r := range p.Records {
					partition.Records = append(partition.Records, savedRecord{r.Offset, string(r.Value)})
				}
				saved.Partitions = append(saved.Partitions, partition)
			}
			topics[name] = saved
		}))
	}
	return topics
}

// messageLog keeps the last answer to each request between two clusters.
type messageLog struct {
	mu      sync.Mutex
	answers map[string]string
}

func (l *messageLog) peer(c *store.Cluster) store.Peer {
	return storehost.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		answer, err := storehost.ServePeer(ctx, c, request)
		if err != nil {
			return nil, err
		}

		l.mu.Lock()
		defer l.mu.Unlock()
		l.answers[string(request)] = string(answer)
		return answer, nil
	})
}

func writeJSON(t *testing.T, file string, content any) {
	t.Helper()
	text, err := json.MarshalIndent(content, "", " ")
	must(t, err)
	must(t, os.WriteFile(file, text, 0o644))
}
