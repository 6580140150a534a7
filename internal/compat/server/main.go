// Command server is an example server with topics and cluster links. store/SERVER.md explains it.
package main

import (
	"context"
	"io"
	"log"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// broker is a cluster with a single broker. Its topics have one partition.
type broker struct {
	id     string
	links  *store.Cluster
	other  *broker
	topics sync.Map // of *topic
}

// topic is a log. Its gate knows who writes to it, so an append needs no read of the store.
type topic struct {
	sync.Mutex
	gate    host.Gate
	exists  bool
	records []string
}

// lock returns a topic, which need not exist, with its lock.
func (b *broker) lock(name string) *topic {
	entry, _ := b.topics.LoadOrStore(name, &topic{})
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
	return store.TopicInfo{Exists: t.exists, Partitions: 1, EndOffsets: []int64{int64(len(t.records))}}, nil
}

// change changes the log of a job if that is still due, and returns its end. No producer writes in between.
func (b *broker) change(ctx context.Context, job *host.Job, edit func([]string) []string) ([]int64, error) {
	t := b.lock(job.Mirror.Topic)
	defer t.Unlock()
	if err := t.gate.AdmitDuty(ctx, b.links, job.Duty); err != nil {
		return nil, err
	}
	t.exists, t.records = true, edit(t.records)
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
	if int64(len(all)) > mirror.EndOffsets[0] {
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
	return "", err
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

// serve answers the API of cluster links, and producers.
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
	mux.HandleFunc("POST /produce/"+b.id+"/{topic}/{record}", func(w http.ResponseWriter, r *http.Request) {
		if err := b.produce(r.Context(), r.PathValue("topic"), r.PathValue("record")); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
		}
	})
}

// start starts two clusters. Their links work until ctx is done.
func start(ctx context.Context) (_ map[string]*broker, err error) {
	east, west := &broker{id: "east"}, &broker{id: "west"}
	east.other, west.other = west, east
	for _, b := range []*broker{east, west} {
		if b.links, err = store.New(b.id, memstore.New(nil), &store.Options{Host: "broker-1", Dialer: b, Topics: b}); err != nil {
			return nil, err
		}
	}
	for _, b := range []*broker{east, west} {
		go func() { slog.Info("ended", "error", host.Run(ctx, b.links, b, &host.Options{Logger: slog.Default()})) }()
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
