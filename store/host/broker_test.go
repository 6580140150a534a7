package host_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// broker is a server with all four tasks. Of its logs it keeps only the ends.
type broker struct {
	t       testing.TB
	id      string
	other   *broker
	backend *faultyBackend
	cluster *store.Cluster
	monitor host.Monitor
	calls   atomic.Int64 // of the functions of Tasks
	dials   atomic.Int64
	hook    atomic.Pointer[func(ctx context.Context, call string) error]
	// peer replaces the other cluster for Dial.
	peer atomic.Pointer[store.Peer]
	// hidesActive leaves it to the commit to find an active group, as if its consumers had just started.
	hidesActive atomic.Bool

	mu      sync.Mutex
	made    int
	topics  map[string]*brokerTopic
	offsets map[position]int64
	active  map[string]bool
	acls    []validate.ACL
	wakers  map[string]map[string]func() // by topic, and by its mirror topic in the other cluster
}

type brokerTopic struct {
	id      string
	ends    []int64 // never modified
	configs map[string]string
}

type position struct {
	group, topic string
	partition    int
}

func newBrokers(t testing.TB) (east, west *broker) {
	east, west = &broker{id: "east"}, &broker{id: "west"}
	east.other, west.other = west, east
	for _, b := range []*broker{east, west} {
		b.t, b.backend = t, &faultyBackend{Backend: memstore.New(nil)}
		b.topics, b.offsets, b.active = map[string]*brokerTopic{}, map[position]int64{}, map[string]bool{}
		b.wakers = map[string]map[string]func(){}
		b.cluster = b.open("host-1", b.backend)
	}
	return east, west
}

func (b *broker) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *broker) open(name string, backend kv.Backend) *store.Cluster {
	c, err := store.New(b.id, backend, &store.Options{Host: name, Dialer: b, Topics: b, Lags: &b.monitor})
	b.must(err)
	return c
}

func (b *broker) tasks() *host.Tasks {
	return &host.Tasks{SourceTopics: b.sourceTopics, Configs: b, Offsets: b, ACLs: b}
}

func (b *broker) options() *host.Options {
	return &host.Options{Monitor: &b.monitor, Tasks: b.tasks(), GroupActive: b.groupActive}
}

func (b *broker) run() (stop func() error) { return startRun(b.t, b.cluster, b, b.options()) }

func (b *broker) with(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

// put sets the ends of a topic, which it creates if necessary. The caller must hold the lock.
func (b *broker) put(name string, ends []int64) *brokerTopic {
	t := b.topics[name]
	if t == nil {
		b.made++
		t = &brokerTopic{id: fmt.Sprint(b.id, "-", b.made), configs: map[string]string{}}
		b.topics[name] = t
	}
	if !slices.Equal(t.ends, ends) {
		t.ends = ends
		b.wake(name)
	}
	return t
}

func (b *broker) wake(topic string) {
	for _, wake := range b.wakers[topic] {
		wake()
	}
}

func (b *broker) produce(topic string, ends ...int64) { b.with(func() { b.put(topic, ends) }) }

// remove deletes a topic without a report.
func (b *broker) remove(topic string) {
	b.with(func() {
		delete(b.topics, topic)
		maps.DeleteFunc(b.offsets, func(at position, _ int64) bool { return at.topic == topic })
		b.wake(topic)
	})
}

func (b *broker) commit(group, topic string, offsets ...int64) {
	b.with(func() {
		for p, offset := range offsets {
			b.offsets[position{group, topic, p}] = offset
		}
	})
}

func (b *broker) setActive(group string, active bool) { b.with(func() { b.active[group] = active }) }

// setConfig removes the config if value is empty.
func (b *broker) setConfig(topic, name, value string) {
	b.with(func() {
		if t := b.topics[topic]; t != nil && value != "" {
			t.configs[name] = value
		} else if t != nil {
			delete(t.configs, name)
		}
	})
}

func (b *broker) committed(group, topic string) (offsets []int64) {
	b.with(func() {
		for p := 0; b.topics[topic] != nil && p < len(b.topics[topic].ends); p++ {
			offsets = append(offsets, b.offsets[position{group, topic, p}])
		}
	})
	return offsets
}

// on sets a function that is called after each read of a task, and before each write. Its error is the call's.
func (b *broker) on(hook func(ctx context.Context, call string) error) { b.hook.Store(&hook) }

// Dial connects an INBOUND half if the other half exists.
func (b *broker) Dial(ctx context.Context, l store.Link) (store.Peer, error) {
	b.dials.Add(1)
	connected := strings.HasPrefix(l.Value("bootstrap.servers"), b.other.id)
	if l.ConnectionMode == link.ConnectionInbound {
		half, err := b.other.cluster.Half(ctx, l.Name)
		connected = err == nil && half.ID == l.ID
	}
	if !connected {
		return nil, store.ErrPeerUnreachable
	}
	if peer := b.peer.Load(); peer != nil {
		return *peer, nil
	}
	return b.other.cluster, nil
}

func (b *broker) Topic(_ context.Context, name string) (info store.TopicInfo, _ error) {
	b.with(func() {
		if t := b.topics[name]; t != nil {
			info = store.TopicInfo{Exists: true, ID: t.id, Partitions: len(t.ends), EndOffsets: t.ends}
		}
	})
	return info, nil
}

// putMirror is put for the topic of a job.
func (b *broker) putMirror(job *host.Job, ends []int64) {
	b.with(func() {
		isNew := b.topics[job.Mirror.Topic] == nil
		t := b.put(job.Mirror.Topic, ends)
		for _, c := range job.Mirror.Configs {
			if isNew {
				t.configs[c.Name] = c.Value.Reveal()
			}
		}
	})
}

func (b *broker) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	if _, err := b.Dial(ctx, job.Link); err != nil {
		return nil, err
	}
	for {
		mirror, _ := b.Topic(ctx, job.Mirror.Topic)
		source, _ := b.other.Topic(ctx, job.Mirror.SourceTopic)
		if err := job.CheckSource(ctx, source, mirror); err != nil || slices.Equal(source.EndOffsets, mirror.EndOffsets) {
			return mirror.EndOffsets, err
		}
		b.putMirror(job, source.EndOffsets)
	}
}

// Fetch polls for a topic with the name "polled".
func (b *broker) Fetch(ctx context.Context, job *host.Job) error {
	if m := &job.Mirror; m.Topic != "polled" {
		wake, wakers := job.Waker(), b.other.wakers
		b.other.with(func() {
			if wakers[m.SourceTopic] == nil {
				wakers[m.SourceTopic] = map[string]func(){}
			}
			wakers[m.SourceTopic][m.Topic] = wake
		})
	}
	_, err := b.Drain(ctx, job)
	return err
}

func (b *broker) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	info, _ := b.Topic(ctx, job.Mirror.Topic)
	if !info.Exists {
		info.EndOffsets = make([]int64, max(job.Mirror.Partitions, 1))
	}
	b.cut(job, info.EndOffsets)
	return info.EndOffsets, nil
}

func (b *broker) Fence(context.Context, *host.Job) error { return nil }

func (b *broker) Truncate(ctx context.Context, job *host.Job) (string, error) {
	info, _ := b.Topic(ctx, job.Mirror.Topic)
	ends := slices.Clone(info.EndOffsets)
	for p := range min(len(ends), len(job.Duty.Offsets)) {
		ends[p] = min(ends[p], job.Duty.Offsets[p])
	}
	b.cut(job, ends)
	return info.ID, nil
}

// cut sets the ends of a log, and lowers the offsets of groups to them.
func (b *broker) cut(job *host.Job, ends []int64) {
	b.putMirror(job, ends)
	b.with(func() {
		for at, offset := range b.offsets {
			if at.topic == job.Mirror.Topic {
				b.offsets[at] = min(offset, ends[at.partition])
			}
		}
	})
}

func (b *broker) groupActive(_ context.Context, job *host.Job) (active bool, _ error) {
	b.with(func() {
		for at := range b.offsets {
			active = active || at.topic == job.Mirror.Topic && b.active[at.group]
		}
	})
	return active, nil
}

// read does a read of a task, on the cluster that remote selects.
func (b *broker) read(ctx context.Context, call string, remote *store.Link, do func(*broker)) error {
	b.calls.Add(1)
	of := b
	if remote != nil {
		if _, err := b.Dial(ctx, *remote); err != nil {
			return err
		}
		of, call = b.other, "remote "+call
	}

	of.with(func() { do(of) })
	if hook := b.hook.Load(); hook != nil {
		return (*hook)(ctx, call)
	}
	return nil
}

func (b *broker) write(ctx context.Context, do func()) error {
	b.calls.Add(1)
	if hook := b.hook.Load(); hook != nil {
		if err := (*hook)(ctx, "write"); err != nil {
			return err
		}
	}
	b.with(do)
	return nil
}

func (b *broker) sourceTopics(ctx context.Context, remote *store.Link) (names []string, err error) {
	err = b.read(ctx, "topics", remote, func(b *broker) { names = slices.Collect(maps.Keys(b.topics)) })
	return names, err
}

func (b *broker) TopicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]map[string]string, error) {
	all := map[string]map[string]string{}
	return all, b.read(ctx, "configs", remote, func(b *broker) {
		for _, name := range topics {
			if t := b.topics[name]; t != nil {
				all[name] = maps.Clone(t.configs)
			}
		}
	})
}

func (b *broker) AlterTopicConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	return b.write(ctx, func() {
		for topic, configs := range changes {
			for name, value := range configs {
				if t := b.topics[topic]; t != nil && value != nil {
					t.configs[name] = *value
				} else if t != nil {
					delete(t.configs, name)
				}
			}
		}
	})
}

func (b *broker) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, err error) {
	err = b.read(ctx, "offsets", remote, func(b *broker) {
		for at, offset := range b.offsets {
			if selects(at.group) {
				active := b.active[at.group] && !b.hidesActive.Load()
				list = append(list, host.GroupOffset{Group: at.group, Topic: at.topic, Partition: at.partition, Offset: offset, Active: active})
			}
		}
	})
	return list, err
}

func (b *broker) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	all := map[string][]int64{}
	return all, b.read(ctx, "ends", nil, func(b *broker) {
		for _, name := range topics {
			if t := b.topics[name]; t != nil {
				all[name] = t.ends
			}
		}
	})
}

func (b *broker) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) (inUse error) {
	err := b.write(ctx, func() {
		for _, o := range offsets {
			if b.active[o.Group] {
				inUse = host.Stalled(link.TaskConsumerGroupInUse, errors.New(o.Group))
			} else {
				b.offsets[position{o.Group, o.Topic, o.Partition}] = o.Offset
			}
		}
	})
	return cmp.Or(err, inUse)
}

func (b *broker) ACLs(ctx context.Context, remote *store.Link) (acls []validate.ACL, err error) {
	err = b.read(ctx, "acls", remote, func(b *broker) { acls = slices.Clone(b.acls) })
	return acls, err
}

func (b *broker) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	return b.write(ctx, func() {
		b.acls = slices.DeleteFunc(append(b.acls, create...), func(a validate.ACL) bool { return slices.Contains(remove, a) })
	})
}
