package etcdstore

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
)

// watchStream has the stream on which new watches begin. The zero value is ready.
//
// The client logs in for each stream, which costs the server a bcrypt, so watches share one. But a stream keeps its server
// and its token, and once that token has expired, etcd rejects each further watch on it. So the stream must be replaceable.
type watchStream struct {
	mu     sync.Mutex
	stream *sharedStream
}

func (w *watchStream) current() *sharedStream {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stream == nil {
		w.stream = &sharedStream{name: rand.Text()} // stores can share a client
	}
	return w.stream
}

// leave lets further watches begin on a new stream. Watches that fail together get the same new stream, and running
// watches stay on theirs.
func (w *watchStream) leave(stream *sharedStream) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stream == stream {
		w.stream = nil
	}
}

// sharedStream stands for a stream of the client, which opens it for the first watch and closes it after the last.
type sharedStream struct {
	name string

	mu        sync.Mutex
	beginning int       // watches without a confirmation yet
	question  *question // that the next confirmation answers, or nil
}

// begunWatch is a watch with its first response: the server's confirmation, or else why the watch has failed.
type begunWatch struct {
	first     clientv3.WatchResponse
	responses clientv3.WatchChan
}

// watch begins a watch on the stream, which ends with ctx. If ctx is done before the server has confirmed the watch, it
// ends only then: otherwise the client would never close the stream.
func (r *sharedStream) watch(ctx context.Context, client *clientv3.Client, key string, opts ...clientv3.OpOption) <-chan begunWatch {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watchLocked(ctx, client, key, opts...)
}

func (r *sharedStream) watchLocked(ctx context.Context, client *clientv3.Client, key string, opts ...clientv3.OpOption) <-chan begunWatch {
	// The client has one stream for all watches with equal metadata.
	named := clientv3.WithRequireLeader(metadata.AppendToOutgoingContext(ctx, "clusterlink-watch", r.name))
	watching, cancel := context.WithCancel(context.WithoutCancel(named))

	r.beginning++
	begun := make(chan begunWatch, 1)
	go func() {
		responses := client.Watch(watching, key, append(opts, clientv3.WithCreatedNotify())...)
		first := <-responses
		context.AfterFunc(ctx, cancel)
		r.noteBegun(first.Header.GetRevision())
		begun <- begunWatch{first: first, responses: responses}
	}()
	return begun
}

func (r *sharedStream) noteBegun(revision int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.beginning--
	if r.question != nil {
		r.question.revision = revision
		close(r.question.answered)
		r.question = nil
	}
}

// askRevision asks the stream's server for its newest revision, which the confirmation of any watch has. It begins a
// watch of key only if no other is beginning, because the client begins them one after the other.
//
// The client's RequestProgress would not do: etcd ignores it while any watch of the stream begins after the newest
// revision, and if the stream has just failed, the client opens another one that it never closes.
func (r *sharedStream) askRevision(ctx context.Context, client *clientv3.Client, key string) *question {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.question == nil {
		r.question = &question{answered: make(chan struct{})}
	}
	if r.beginning == 0 {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		r.watchLocked(ctx, client, key)
	}
	return r.question
}

// question asks a server for its newest revision.
type question struct {
	answered chan struct{}
	revision int64 // set before answered is closed
}

// await returns the revision, or 0 if the stream has failed, the time is over or ctx is done.
func (q *question) await(ctx context.Context, limit time.Duration) int64 {
	select {
	case <-q.answered:
		return q.revision
	case <-time.After(limit):
	case <-ctx.Done():
	}
	return 0
}
