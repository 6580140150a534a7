package etcdstore

import (
	"context"
	"crypto/rand"
	"sync"

	"google.golang.org/grpc/metadata"
)

// watchStream names the stream on which new watches begin. The zero value is ready.
//
// The client logs in for each stream, which costs the server a bcrypt, so watches share one. But a stream keeps its server
// and its token, and once that token has expired, etcd rejects each further watch on it. So the stream must be replaceable.
type watchStream struct {
	mu   sync.Mutex
	name string
}

func (w *watchStream) current() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.name == "" {
		w.name = rand.Text() // stores can share a client
	}
	return w.name
}

// leave lets further watches begin on a new stream. Watches that fail together get the same new stream, and running
// watches stay on theirs.
func (w *watchStream) leave(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.name == name {
		w.name = ""
	}
}

// withStream returns a context for watches on the named stream: the client has one stream for all with equal metadata.
func withStream(ctx context.Context, name string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "clusterlink-watch", name)
}
