// Command server is an example server with topics and cluster links. store/SERVER.md explains it.
package main

import (
	"cmp"
	"context"
	"errors"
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
	mu     sync.Mutex
	topics map[string][]string // records
}

// produce asks whether producers may write, and appends the record under the same lock.
func (b *broker) produce(ctx context.Context, topic, record string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if m, err := b.links.FindMirror(ctx, topic); !errors.Is(err, store.ErrMirrorNotFound) && (err != nil || !m.Writable()) {
		return cmp.Or(err, errors.New("mirror topics are read-only"))
	}
	b.topics[topic] = append(b.topics[topic], record)
	return nil
}

func (b *broker) records(topic string, from int64) []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.topics[topic][min(int(from), len(b.topics[topic])):]
}

// Topic implements [store.Topics].
func (b *broker) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	records, exists := b.topics[name]
	return store.TopicInfo{Exists: exists, Partitions: 1, EndOffsets: []int64{int64(len(records))}}, nil
}

// change changes the log of a job if that is still due, and returns its end. No producer writes in between.
func (b *broker) change(ctx context.Context, job *host.Job, edit func([]string) []string) ([]int64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := job.Check(ctx); err != nil {
		return nil, err
	}
	b.topics[job.Mirror.Topic] = edit(b.topics[job.Mirror.Topic])
	return []int64{int64(len(b.topics[job.Mirror.Topic]))}, nil
}

// Drain, Fetch, Stop, Fence and Truncate implement [host.DataPlane].
func (b *broker) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror, _ := b.Topic(ctx, job.Mirror.Topic)
	source, _ := b.other.Topic(ctx, job.Mirror.SourceTopic)
	news := b.other.records(job.Mirror.SourceTopic, mirror.EndOffsets[0])
	if err := job.CheckSource(ctx, source, mirror); err != nil || mirror.Exists && len(news) == 0 {
		return mirror.EndOffsets, err
	}
	if _, err := b.Dial(ctx, job.Link); err != nil {
		return nil, err
	}
	return b.change(ctx, job, func(log []string) []string { return append(log, news...) })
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
	half, err := b.other.links.Half(ctx, l.Name)
	accepted := l.ConnectionMode == link.ConnectionInbound && err == nil && half.ID == l.ID
	if !accepted && !strings.Contains(l.Value("bootstrap.servers"), b.other.id+":9092") {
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
	east, west := &broker{id: "east", topics: map[string][]string{}}, &broker{id: "west", topics: map[string][]string{}}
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
