// Command twohosts is a cluster in a process of its own, with links to other such processes. It shows how a real
// transport carries [host.Copier.Source], [host.ServePeer] and the reads of [host.Tasks] (calls.go, tasks.go), and how an
// INBOUND half gets its connection (network.go). Its topics have one partition, in the log of the tutorial's server.
//
//	twohosts CLUSTER-ID PASSWORD
//
// It listens on two free ports of 127.0.0.1, and prints the URL of its API and the address for
// bootstrap.servers of other clusters. Their links must have the password in sasl.jaas.config. It ends
// when its standard input does.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: twohosts CLUSTER-ID PASSWORD")
	}
	if err := run(os.Args[1], newBroker(os.Args[2])); err != nil {
		log.Fatal(err)
	}
}

func run(clusterID string, b *broker) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		io.Copy(io.Discard, os.Stdin)
		cancel()
	}()

	h, err := host.New(clusterID, "broker-1", memstore.New(nil), b, nil)
	if err != nil {
		return err
	}
	b.use(h.Cluster())

	clients, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	clusters, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	go func() { log.Fatal(http.Serve(clients, handler(clusterID, b, h.Monitor()))) }()
	go func() { log.Fatal(b.network.listen(clusters)) }()
	fmt.Printf("http://%s %s\n", clients.Addr(), clusters.Addr())

	return h.Run(ctx, &host.Options{LinkTasks: b.network.offerConnection})
}

// handler answers the API of cluster links, producers, consumers and health checks.
func handler(clusterID string, b *broker, monitor *host.Monitor) http.Handler {
	mux := http.NewServeMux()
	for _, route := range link.Routes() {
		mux.HandleFunc(route.Method+" /kafka/v3"+route.Path, func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, link.MaxBytes))
			if err != nil || r.PathValue("cluster_id") != clusterID {
				http.Error(w, "unknown cluster, or the body is too large", http.StatusBadRequest)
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

	mux.HandleFunc("POST /topics/{topic}/{record}", func(w http.ResponseWriter, r *http.Request) {
		if err := b.produce(r.Context(), r.PathValue("topic"), r.PathValue("record")); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
		}
	})
	mux.HandleFunc("GET /topics/{topic}", func(w http.ResponseWriter, r *http.Request) {
		values, err := b.log.Values(r.PathValue("topic"), 0)
		if err != nil {
			http.Error(w, err.Error(), http.StatusNotFound)
			return
		}
		json.NewEncoder(w).Encode(values)
	})
	mux.HandleFunc("GET /health", func(w http.ResponseWriter, _ *http.Request) {
		switch status := monitor.Status(); {
		case status.Err() != nil:
			http.Error(w, status.Err().Error(), http.StatusServiceUnavailable)
		case status.Failed+status.TasksInError > 0:
			http.Error(w, fmt.Sprintf("%d FAILED mirror topics, %d tasks in error", status.Failed, status.TasksInError), http.StatusServiceUnavailable)
		}
	})
	return mux
}
