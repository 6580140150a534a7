// Command server is an example server with topics and cluster links. store/SERVER.md explains it.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// broker is a cluster with a single broker. Its topics have one partition and no configs, and it has no ACLs.
type broker struct {
	id        string
	links     *store.Cluster
	other     *broker
	monitor   host.Monitor
	topics    sync.Map // of *topic
	consuming sync.Map // has the groups with running consumers
}

// topic is a log. Its gate knows who writes to it, so an append needs no read of the store.
type topic struct {
	sync.Mutex
	gate    host.Gate
	exists  bool
	id      string // shows Run whether a topic was deleted
	records []string
	offsets map[string]int64 // by group
}

// lock returns a topic, which need not exist, with its lock.
func (b *broker) lock(name string) *topic {
	entry, _ := b.topics.LoadOrStore(name, &topic{offsets: map[string]int64{}})
	t := entry.(*topic)
	t.Lock()
	return t
}

// produce asks whether producers may write, and appends the record under the same lock.
func (b *broker) produce(ctx context.Context, name, record string) error {
	t := b.lock(name)
	defer t.Unlock()
	if err := t.gate.AdmitProducer(ctx, b.links, name); err != nil {
		return err
	}
	t.exists, t.records = true, append(t.records, record)
	return nil
}

func (b *broker) records(name string, from int64) []string {
	t := b.lock(name)
	defer t.Unlock()
	return t.records[min(int(from), len(t.records)):]
}

// Topic implements [store.Topics].
func (b *broker) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	t := b.lock(name)
	defer t.Unlock()
	if !t.exists {
		return store.TopicInfo{}, nil
	}
	if t.id == "" {
		t.id = rand.Text()
	}
	return store.TopicInfo{Exists: true, ID: t.id, Partitions: 1, EndOffsets: []int64{int64(len(t.records))}}, nil
}

// delete deletes a topic, and reports that after it has released the lock.
func (b *broker) delete(ctx context.Context, name string) error {
	t := b.lock(name)
	t.gate, t.exists, t.id, t.records = host.Gate{}, false, "", nil
	clear(t.offsets)
	t.Unlock()
	return b.links.TopicDeleted(ctx, name)
}

// change changes the log of a job if that is still due, and returns its end. No producer writes in between.
func (b *broker) change(ctx context.Context, job *host.Job, edit func([]string) []string) ([]int64, error) {
	t := b.lock(job.Mirror.Topic)
	defer t.Unlock()
	if err := t.gate.AdmitDuty(ctx, b.links, job.Duty); err != nil {
		return nil, err
	}
	if !t.exists && job.Mirror.TopicID != "" {
		return nil, store.ErrNotYet // it was just deleted
	}

	t.exists, t.records = true, edit(t.records)
	for group, offset := range t.offsets {
		t.offsets[group] = min(offset, int64(len(t.records)))
	}
	return []int64{int64(len(t.records))}, nil
}

// Drain, Fetch, Stop, Fence and Truncate implement [host.DataPlane].
func (b *broker) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror, _ := b.Topic(ctx, job.Mirror.Topic)
	source, _ := b.other.Topic(ctx, job.Mirror.SourceTopic)
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}
	all := b.other.records(job.Mirror.SourceTopic, 0)
	if !slices.Equal(source.EndOffsets, mirror.EndOffsets) {
		if _, err := b.Dial(ctx, job.Link); err != nil {
			return nil, err
		}
	}
	return b.change(ctx, job, func(log []string) []string { return append(log, all[min(len(log), len(all)):]...) })
}

func (b *broker) Fetch(ctx context.Context, job *host.Job) error {
	_, err := b.Drain(ctx, job)
	return err
}

func (b *broker) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	return b.change(ctx, job, slices.Clip)
}

func (b *broker) Fence(ctx context.Context, job *host.Job) error {
	_, err := b.change(ctx, job, slices.Clip) // a producer that gets the lock after this sees the fence
	return err
}

func (b *broker) Truncate(ctx context.Context, job *host.Job) (string, error) {
	_, err := b.change(ctx, job, func(log []string) []string { return slices.Clone(log[:min(len(log), int(job.Duty.Offsets[0]))]) })
	info, _ := b.Topic(ctx, job.Mirror.Topic)
	return info.ID, err
}

// tasks lets Run create mirror topics and copy offsets. A link that syncs ACLs shows an error.
func (b *broker) tasks() *host.Tasks {
	return &host.Tasks{SourceTopics: b.sourceTopics, Offsets: b, Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

// eachTopic reads the topics of the other cluster of remote, or for nil those of this one.
func (b *broker) eachTopic(ctx context.Context, remote *store.Link, read func(of *broker, name string, t *topic)) error {
	of := b
	if remote != nil {
		if _, err := b.Dial(ctx, *remote); err != nil {
			return err
		}
		of = b.other
	}
	for name := range of.topics.Range {
		t := of.lock(name.(string))
		if t.exists {
			read(of, name.(string), t)
		}
		t.Unlock()
	}
	return nil
}

func (b *broker) sourceTopics(ctx context.Context, remote *store.Link) (names []string, err error) {
	err = b.eachTopic(ctx, remote, func(_ *broker, name string, _ *topic) { names = append(names, name) })
	return names, err
}

// GroupOffsets, EndOffsets and CommitOffsets implement [host.OffsetAdmin].
func (b *broker) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, err error) {
	err = b.eachTopic(ctx, remote, func(of *broker, name string, t *topic) {
		for group, offset := range t.offsets {
			if _, active := of.consuming.Load(group); selects(group) {
				list = append(list, host.GroupOffset{Group: group, Topic: name, Offset: offset, Active: active})
			}
		}
	})
	return list, err
}

func (b *broker) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	ends := map[string][]int64{}
	for _, name := range topics {
		if info, _ := b.Topic(ctx, name); info.Exists {
			ends[name] = info.EndOffsets
		}
	}
	return ends, nil
}

func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	for _, o := range offsets {
		errs = errors.Join(errs, b.copyOffset(ctx, o))
	}
	return errs
}

// copyOffset looks at the topic again under its lock, so that not even a suspended process writes too late.
func (b *broker) copyOffset(ctx context.Context, o host.GroupOffset) error {
	t := b.lock(o.Topic)
	defer t.Unlock()
	if _, active := b.consuming.Load(o.Group); active {
		return host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("group %q is in use", o.Group))
	}
	m, err := b.links.FindMirror(ctx, o.Topic)
	if err == nil && !m.Writable() {
		t.offsets[o.Group] = o.Offset
	}
	return err
}

// commit stores the offset of a consumer.
func (b *broker) commit(group, name string, offset int64) {
	t := b.lock(name)
	defer t.Unlock()
	t.offsets[group] = offset
}

func (b *broker) groupActive(ctx context.Context, job *host.Job) (bool, error) {
	all, err := b.GroupOffsets(ctx, nil, func(string) bool { return true })
	return slices.ContainsFunc(all, func(o host.GroupOffset) bool { return o.Active && o.Topic == job.Mirror.Topic }), err
}

// Dial implements [store.Dialer]. An INBOUND half has no address: it uses the connection of the other half.
func (b *broker) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	connected := strings.Contains(l.Value("bootstrap.servers"), b.other.id+":9092")
	if l.ConnectionMode == link.ConnectionInbound {
		half, err := b.other.links.Half(ctx, l.Name)
		connected = err == nil && half.ID == l.ID
	}
	if !connected {
		return nil, store.ErrPeerUnreachable
	}
	return b.other.links, nil
}

// serve answers the API of cluster links, producers and consumers.
func (b *broker) serve(mux *http.ServeMux) {
	for _, route := range link.Routes() {
		path := strings.Replace(route.Path, "{cluster_id}", b.id, 1)
		mux.HandleFunc(route.Method+" /kafka/v3"+path, func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, link.MaxBytes))
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
			reply := b.links.Do(r.Context(), store.Call{
				Operation: route.Operation, Link: r.PathValue("link_name"), Config: r.PathValue("config_name"),
				Topic: r.PathValue("mirror_topic_name"), Query: r.URL.Query(), Body: body,
			})
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(reply.Status)
			w.Write(reply.Body)
		})
	}

	handle := func(pattern string, do func(*http.Request) error) {
		mux.HandleFunc(strings.Replace(pattern, "{cluster}", b.id, 1), func(w http.ResponseWriter, r *http.Request) {
			if err := do(r); err != nil {
				http.Error(w, err.Error(), http.StatusConflict)
			}
		})
	}
	handle("POST /produce/{cluster}/{topic}/{record}", func(r *http.Request) error {
		return b.produce(r.Context(), r.PathValue("topic"), r.PathValue("record"))
	})
	handle("DELETE /topics/{cluster}/{topic}", func(r *http.Request) error { return b.delete(r.Context(), r.PathValue("topic")) })
	handle("POST /commit/{cluster}/{group}/{topic}/{offset}", func(r *http.Request) error { // its consumers run from now on
		offset, err := strconv.ParseUint(r.PathValue("offset"), 10, 63)
		if err == nil {
			b.consuming.Store(r.PathValue("group"), true)
			b.commit(r.PathValue("group"), r.PathValue("topic"), int64(offset))
		}
		return err
	})
	handle("POST /leave/{cluster}/{group}", func(r *http.Request) error {
		b.consuming.Delete(r.PathValue("group"))
		return nil
	})
}

// start starts two clusters. Their links work until ctx is done.
func start(ctx context.Context) (_ map[string]*broker, err error) {
	east, west := &broker{id: "east"}, &broker{id: "west"}
	east.other, west.other = west, east
	for _, b := range []*broker{east, west} {
		opts := &store.Options{Edition: link.Edition{Product: link.Platform}, Host: "broker-1", Dialer: b, Topics: b, Lags: &b.monitor}
		if b.links, err = store.New(b.id, memstore.New(nil), opts); err != nil {
			return nil, err
		}
	}
	for _, b := range []*broker{east, west} {
		opts := &host.Options{Logger: slog.Default(), Monitor: &b.monitor, Tasks: b.tasks(), GroupActive: b.groupActive}
		go func() { slog.Info("ended", "error", host.Run(ctx, b.links, b, opts)) }()
	}
	return map[string]*broker{"east": east, "west": west}, nil
}

func main() {
	clusters, err := start(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	for _, b := range clusters {
		b.serve(http.DefaultServeMux)
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:8090", nil))
}
