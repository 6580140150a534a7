// Command server is an example server with topics and cluster links. store/SERVER.md explains it.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// broker is a cluster with a single broker. It implements [host.Server].
type broker struct {
	id        string
	links     *store.Cluster
	other     *broker
	monitor   *host.Monitor
	topics    sync.Map // of *topic
	consuming sync.Map // has the groups with running consumers
	acls      sync.Map // has each validate.ACL as a key
}

// topic has a log for each partition. Its gate knows who writes to it, so an append needs no read of the store.
type topic struct {
	sync.Mutex
	content
}

// content is what the deletion of a topic removes.
type content struct {
	gate    host.Gate
	id      string     // empty if it does not exist; shows the host whether a topic was deleted or replaced
	logs    [][]string // with the records below their starts, so that an offset is an index
	starts  []int64
	configs map[string]string
	offsets map[position]int64
}

type position struct {
	group     string
	partition int
}

// grow creates the topic if it is missing, and adds the partitions that it lacks.
func (t *topic) grow(partitions int) {
	if t.id == "" {
		t.id, t.configs, t.offsets = rand.Text(), map[string]string{}, map[position]int64{}
	}
	for len(t.logs) < partitions {
		t.logs, t.starts = append(t.logs, nil), append(t.starts, 0)
	}
}

func (t *topic) ends() (ends []int64) {
	for _, log := range t.logs {
		ends = append(ends, int64(len(log)))
	}
	return ends
}

// lock returns a topic, which need not exist, with its lock.
func (b *broker) lock(name string) *topic {
	entry, _ := b.topics.LoadOrStore(name, &topic{})
	t := entry.(*topic)
	t.Lock()
	return t
}

// produce asks whether producers may write, and appends records under the same lock. It creates what is missing.
func (b *broker) produce(ctx context.Context, name string, partition int, records ...string) error {
	t := b.lock(name)
	defer t.Unlock()
	if err := t.gate.AdmitProducer(ctx, b.links, name); err != nil {
		return err
	}
	t.grow(partition + 1)
	t.logs[partition] = append(t.logs[partition], records...)
	return nil
}

// read returns a topic's description and logs of one moment.
func (b *broker) read(name string) (store.TopicInfo, [][]string) {
	t := b.lock(name)
	defer t.Unlock()
	info := store.TopicInfo{Exists: t.id != "", ID: t.id, Partitions: len(t.logs), StartOffsets: slices.Clone(t.starts), EndOffsets: t.ends()}
	return info, slices.Clone(t.logs)
}

// Topic implements [store.Topics].
func (b *broker) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	info, _ := b.read(name)
	return info, nil
}

// delete deletes a topic, and its mirror topic in the store.
func (b *broker) delete(ctx context.Context, name string) error {
	return b.links.DeleteTopic(ctx, name, func(context.Context) error {
		b.withTopic(name, func(t *topic) { t.content = content{} })
		return nil
	})
}

// change changes the logs of a job if that is still due, and returns their ends. No producer writes in between.
func (b *broker) change(ctx context.Context, job *host.Job, edit func(*topic)) ([]int64, error) {
	t := b.lock(job.Mirror.Topic)
	defer t.Unlock()
	if err := t.gate.AdmitDuty(ctx, b.links, job.Duty); err != nil {
		return nil, err
	}
	if t.id == "" && job.Mirror.TopicID != "" { // it was deleted, and that report may be lost
		_, err := b.links.Done(ctx, job.Duty, fsm.MirrorEvent{Name: fsm.EventDeleteTopic})
		return nil, cmp.Or(err, host.ErrOvertaken)
	}
	if t.id == "" {
		t.grow(job.Mirror.Partitions)
		for _, c := range job.Mirror.Configs {
			t.configs[c.Name] = c.Value.Reveal()
		}
	}

	edit(t)
	return t.ends(), nil
}

// lowerOffsets keeps consumers from skipping the records that are appended next.
func (t *topic) lowerOffsets() {
	for at, offset := range t.offsets {
		t.offsets[at] = min(offset, int64(len(t.logs[at.partition])))
	}
}

// Drain, Fetch, Stop, Fence and Truncate implement [host.DataPlane].
func (b *broker) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror, _ := b.read(job.Mirror.Topic)
	source, logs := b.other.read(job.Mirror.SourceTopic)
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}
	if !slices.Equal(source.EndOffsets, mirror.EndOffsets) { // as over a network, records need a connection
		if _, err := b.Dial(ctx, job.Link); err != nil {
			return nil, err
		}
	}
	return b.change(ctx, job, func(t *topic) {
		t.grow(len(logs))
		for p, at := range job.Positions() {
			t.logs[p] = append(t.logs[p], logs[p][min(len(t.logs[p]), len(logs[p])):]...)
			t.starts[p] = max(t.starts[p], at.Start)
		}
	})
}

func (b *broker) Fetch(ctx context.Context, job *host.Job) error {
	_, err := b.Drain(ctx, job)
	return err
}

func (b *broker) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	return b.change(ctx, job, (*topic).lowerOffsets)
}

func (b *broker) Fence(ctx context.Context, job *host.Job) error {
	_, err := b.change(ctx, job, func(*topic) {}) // a producer that gets the lock after this sees the fence
	return err
}

func (b *broker) Truncate(ctx context.Context, job *host.Job) (id string, err error) {
	_, err = b.change(ctx, job, func(t *topic) {
		for p := range min(len(t.logs), len(job.Duty.Offsets)) {
			t.logs[p] = slices.Clone(t.logs[p][:min(len(t.logs[p]), int(job.Duty.Offsets[p]))])
			t.starts[p] = min(t.starts[p], job.Duty.Offsets[p])
		}
		t.lowerOffsets()
		id = t.id
	})
	return id, err
}

// PrefixOfSource compares whole logs, because their records have neither timestamps nor epochs.
func (b *broker) PrefixOfSource(_ context.Context, job *host.Job) (bool, error) {
	_, mirror := b.read(job.Mirror.Topic)
	_, source := b.other.read(job.Mirror.SourceTopic)
	if len(source) < len(mirror) {
		return false, store.ErrNotYet // it was just deleted
	}
	return slices.EqualFunc(mirror, source[:len(mirror)], func(own, other []string) bool {
		return slices.Equal(own, other[:min(len(own), len(other))])
	}), nil
}

// Tasks lets the host do all four tasks.
func (b *broker) Tasks() *host.Tasks {
	tasks := &host.Tasks{SourceTopics: b.sourceTopics, Offsets: b, ACLs: b}
	tasks.SetConfigs(b.topicConfigs, b.alterConfigs)
	return tasks
}

// clusterOf returns the other cluster of remote, or for nil this one. With an error, it returns an empty cluster.
func (b *broker) clusterOf(ctx context.Context, remote *store.Link) (*broker, error) {
	if remote == nil {
		return b, nil
	}
	if _, err := b.Dial(ctx, *remote); err != nil {
		return &broker{}, err
	}
	return b.other, nil
}

// withTopic calls do with the lock of a topic, if that exists.
func (b *broker) withTopic(name string, do func(*topic)) {
	t := b.lock(name)
	defer t.Unlock()
	if t.id != "" {
		do(t)
	}
}

func (b *broker) sourceTopics(ctx context.Context, remote *store.Link) (names []string, _ error) {
	of, err := b.clusterOf(ctx, remote)
	for name := range of.topics.Range {
		of.withTopic(name.(string), func(*topic) { names = append(names, name.(string)) })
	}
	return names, err
}

// GroupOffsets, EndOffsets and CommitOffsets implement [host.OffsetAdmin].
func (b *broker) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, _ error) {
	of, err := b.clusterOf(ctx, remote)
	for name := range of.topics.Range {
		of.withTopic(name.(string), func(t *topic) {
			for at, offset := range t.offsets {
				if _, active := of.consuming.Load(at.group); selects(at.group) {
					list = append(list, host.GroupOffset{Group: at.group, Topic: name.(string), Partition: at.partition, Offset: offset, Active: active})
				}
			}
		})
	}
	return list, err
}

func (b *broker) EndOffsets(_ context.Context, topics []string) (map[string][]int64, error) {
	ends := map[string][]int64{}
	for _, name := range topics {
		b.withTopic(name, func(t *topic) { ends[name] = t.ends() })
	}
	return ends, nil
}

func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (errs error) {
	for _, o := range offsets {
		errs = errors.Join(errs, b.copyTo(ctx, o.Topic, func(t *topic) error {
			if _, active := b.consuming.Load(o.Group); active {
				return host.Stalled(link.TaskConsumerGroupInUse, fmt.Errorf("group %q is in use", o.Group))
			}
			return t.commit(position{o.Group, o.Partition}, o.Offset)
		}))
	}
	return errs
}

// copyTo writes to a topic unless producers may. It asks under their lock, so not even a suspended process is too late.
func (b *broker) copyTo(ctx context.Context, name string, write func(*topic) error) error {
	t := b.lock(name)
	defer t.Unlock()
	m, err := b.links.FindMirror(ctx, name)
	if err != nil || m.Writable() || t.id == "" {
		return err
	}
	return write(t)
}

// topicConfigs returns no defaults, because these brokers have none.
func (b *broker) topicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	of, err := b.clusterOf(ctx, remote)
	configs := map[string]host.TopicConfigs{}
	for _, name := range topics {
		of.withTopic(name, func(t *topic) { configs[name] = host.TopicConfigs{Set: maps.Clone(t.configs)} })
	}
	return configs, err
}

func (b *broker) alterConfigs(ctx context.Context, changes map[string]map[string]*string) (errs error) {
	for name, configs := range changes {
		errs = errors.Join(errs, b.copyTo(ctx, name, func(t *topic) error {
			for key, value := range configs {
				delete(t.configs, key)
				if value != nil {
					t.configs[key] = *value
				}
			}
			return nil
		}))
	}
	return errs
}

// ACLs and AlterACLs implement [host.ACLAdmin].
func (b *broker) ACLs(ctx context.Context, remote *store.Link) (list []validate.ACL, _ error) {
	of, err := b.clusterOf(ctx, remote)
	for acl := range of.acls.Range {
		list = append(list, acl.(validate.ACL))
	}
	return list, err
}

func (b *broker) AlterACLs(_ context.Context, create, remove []validate.ACL) error {
	for _, acl := range create {
		b.acls.Store(acl, true)
	}
	for _, acl := range remove {
		b.acls.Delete(acl)
	}
	return nil
}

// commit stores the offset of a consumer.
func (b *broker) commit(name string, at position, offset int64) error {
	t := b.lock(name)
	defer t.Unlock()
	return t.commit(at, offset)
}

func (t *topic) commit(at position, offset int64) error {
	if at.partition >= len(t.logs) {
		return fmt.Errorf("there is no partition %d", at.partition)
	}
	t.offsets[at] = offset
	return nil
}

// GroupActive lets a restore wait for the consumers of its topic.
func (b *broker) GroupActive(ctx context.Context, job *host.Job) (bool, error) {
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

// serveAPI answers the API of cluster links.
func (b *broker) serveAPI(mux *http.ServeMux) {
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
}

// serve answers the API, producers and consumers.
func (b *broker) serve(mux *http.ServeMux) {
	b.serveAPI(mux)

	handle := func(pattern string, do func(*http.Request) error) {
		mux.HandleFunc(strings.Replace(pattern, "{cluster}", b.id, 1), func(w http.ResponseWriter, r *http.Request) {
			if err := do(r); err != nil {
				http.Error(w, err.Error(), http.StatusConflict)
			}
		})
	}
	handle("POST /produce/{cluster}/{topic}/{record}", func(r *http.Request) error {
		return b.produce(r.Context(), r.PathValue("topic"), 0, r.PathValue("record"))
	})
	handle("DELETE /topics/{cluster}/{topic}", func(r *http.Request) error { return b.delete(r.Context(), r.PathValue("topic")) })
	handle("POST /commit/{cluster}/{group}/{topic}/{offset}", func(r *http.Request) error { // its consumers run from now on
		offset, err := strconv.ParseUint(r.PathValue("offset"), 10, 63)
		if err != nil {
			return err
		}
		b.consuming.Store(r.PathValue("group"), true)
		return b.commit(r.PathValue("topic"), position{group: r.PathValue("group")}, int64(offset))
	})
	handle("POST /leave/{cluster}/{group}", func(r *http.Request) error {
		b.consuming.Delete(r.PathValue("group"))
		return nil
	})
}

// start starts two clusters. Their links work until ctx is done.
func start(ctx context.Context) (map[string]*broker, error) {
	east, west := &broker{id: "east"}, &broker{id: "west"}
	east.other, west.other = west, east
	for _, b := range []*broker{east, west} {
		h, err := host.New(b.id, "broker-1", memstore.New(nil), b, &store.Options{Edition: link.Edition{Product: link.Platform}})
		if err != nil {
			return nil, err
		}
		b.links, b.monitor = h.Cluster(), h.Monitor()
		go func() { slog.Info("ended", "error", h.Run(ctx, nil)) }()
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
