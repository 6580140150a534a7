// Command server is an example server with topics and cluster links. internal/docs/SERVER.md explains it.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func main() {
	ctx := context.Background()
	clusters, err := start(ctx)
	if err != nil {
		log.Fatal(err)
	}
	for _, b := range clusters {
		b.serve(http.DefaultServeMux)
		go b.cleanEvery(ctx, 10*time.Second)
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:8090", nil))
}

// start starts two clusters. Their links work until ctx is done.
func start(ctx context.Context) (map[string]*broker, error) {
	east, west := newBrokers()
	for _, b := range []*broker{east, west} {
		h, err := host.New(b.id, "broker-1", memstore.New(nil), b, &store.Options{Edition: link.Edition{Product: link.Platform}})
		if err != nil {
			return nil, err
		}
		b.use(h.Cluster())
		b.monitor = h.Monitor()
		go runOrExit(ctx, h)
	}
	return map[string]*broker{"east": east, "west": west}, nil
}

// runOrExit ends the process if Run fails, because a server must not serve clients without it.
func runOrExit(ctx context.Context, h *host.Host) {
	if err := h.Run(ctx, nil); err != nil {
		log.Fatal(err)
	}
}

// cleanEvery cleans all topics until ctx is done. Each has a goroutine of its own, so one that hangs holds up no other.
func (b *broker) cleanEvery(ctx context.Context, period time.Duration) {
	var busy sync.Map // has the topics that are being cleaned
	var cleaners sync.WaitGroup
	defer cleaners.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(period):
		}

		for _, topic := range b.log.Names() {
			if _, isBusy := busy.LoadOrStore(topic, true); isBusy {
				continue
			}
			cleaners.Go(func() {
				defer busy.Delete(topic)
				if err := b.clean(ctx, topic, time.Now()); err != nil {
					slog.Warn("a topic is not cleaned", "topic", topic, "error", err)
				}
			})
		}
	}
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
			query, err := url.ParseQuery(r.URL.RawQuery) // URL.Query would drop a malformed validate_only
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}

			reply := b.links.Do(r.Context(), store.Call{
				Operation: route.Operation, Link: r.PathValue("link_name"), Config: r.PathValue("config_name"),
				Topic: r.PathValue("mirror_topic_name"), Query: query, Body: body,
			})
			if reply.Err != nil && reply.Status != http.StatusInternalServerError { // Do has logged the cause of a 500
				slog.Info("a request has failed", "cluster", b.id, "operation", route.Operation, "status", reply.Status, "error", reply.Err)
			}

			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(reply.Status)
			w.Write(reply.Body)
		})
	}
}

// serveHealth answers health checks with the link, topic and error of each failure.
func (b *broker) serveHealth(mux *http.ServeMux) {
	handle := func(pattern string, fails func(host.Status) bool) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) {
			status := b.monitor.Status()
			if fails(status) {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			if err := json.NewEncoder(w).Encode(status); err != nil {
				slog.Warn("answering a health check", "error", err)
			}
		})
	}
	handle("GET /live/"+b.id, func(s host.Status) bool { return s.Liveness() != nil })
	handle("GET /health/"+b.id, func(s host.Status) bool { return s.Err() != nil })
}

// serve answers the API, health checks and the clients. These use only the first partition of a topic.
func (b *broker) serve(mux *http.ServeMux) {
	b.serveAPI(mux)
	b.serveHealth(mux)

	handle := func(pattern string, do func(w io.Writer, r *http.Request, topic string) error) {
		mux.HandleFunc(strings.Replace(pattern, "{cluster}", b.id, 1), func(w http.ResponseWriter, r *http.Request) {
			if err := do(w, r, r.PathValue("topic")); err != nil {
				http.Error(w, err.Error(), http.StatusConflict)
			}
		})
	}
	handle("POST /produce/{cluster}/{topic}/{record}", func(_ io.Writer, r *http.Request, topic string) error {
		record := []byte(r.PathValue("record"))
		if err := b.produce(r.Context(), topic, 0, nil, record); !errors.Is(err, host.ErrNoTopic) {
			return err
		}
		if err := b.create(r.Context(), topic, 1, nil); err != nil {
			return err
		}
		return b.produce(r.Context(), topic, 0, nil, record)
	})
	handle("GET /topics/{cluster}/{topic}", func(w io.Writer, _ *http.Request, topic string) error {
		values, err := b.log.Values(topic, 0)
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(values)
	})
	handle("DELETE /topics/{cluster}/{topic}", func(_ io.Writer, r *http.Request, topic string) error { return b.delete(r.Context(), topic) })
	handle("POST /commit/{cluster}/{group}/{topic}/{offset}", func(_ io.Writer, r *http.Request, topic string) error {
		offset, err := strconv.ParseUint(r.PathValue("offset"), 10, 63)
		if err != nil {
			return err
		}
		b.consuming.Store(r.PathValue("group"), true) // its consumers run from now on
		return b.commit(topic, 0, r.PathValue("group"), int64(offset))
	})
	handle("POST /leave/{cluster}/{group}", func(_ io.Writer, r *http.Request, _ string) error {
		b.consuming.Delete(r.PathValue("group"))
		return nil
	})
}
