package kafkasource

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// unusedAfter is when a pool closes a client, such as one with an old password.
const unusedAfter = time.Hour

// Pool has the clients for the other clusters of links. Links share one only if all their configs for the connection
// are equal. The zero Pool is ready, and safe for concurrent use.
type Pool struct {
	mu      sync.Mutex
	clients map[[sha256.Size]byte]*pooled
	closed  bool
}

type pooled struct {
	*Cluster
	lastUsed time.Time
}

// Cluster returns the client for a link. It sends nothing. The pool owns the client: don't close it, and get it again
// for each piece of work.
func (p *Pool) Cluster(l *store.Link) (*Cluster, error) {
	key := connectionKey(l)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, fmt.Errorf("%w: the pool is closed", store.ErrPeerUnreachable)
	}
	if c := p.clients[key]; c != nil {
		c.lastUsed = time.Now()
		return c.Cluster, nil
	}

	opts, err := ClientOptions(l)
	if err != nil {
		return nil, Explain(err)
	}
	c, err := Connect(opts...)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	}

	for old, c := range p.clients {
		if time.Since(c.lastUsed) > unusedAfter {
			c.Close()
			delete(p.clients, old)
		}
	}
	if p.clients == nil {
		p.clients = map[[sha256.Size]byte]*pooled{}
	}
	p.clients[key] = &pooled{c, time.Now()}
	return c, nil
}

// connectionKey returns a hash of all that [ClientOptions] reads, including the versions of files.
func connectionKey(l *store.Link) [sha256.Size]byte {
	var text []byte
	for _, c := range l.Configs {
		switch group, _, _ := strings.Cut(c.Name, "."); group {
		case "bootstrap", "client", "config", "request", "sasl", "security", "ssl":
			text = fmt.Appendf(text, "%q %q %t\n", c.Name, c.Value.Reveal(), c.Null)
		}
	}
	for _, key := range []string{"ssl.truststore.location", "ssl.keystore.location"} {
		if info, err := os.Stat(l.Value(key)); err == nil { // otherwise ClientOptions has the error
			text = fmt.Appendln(text, key, info.Size(), info.ModTime().UnixNano())
		}
	}
	return sha256.Sum256(text)
}

// Close closes all clients.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.clients {
		c.Close()
	}
	p.clients, p.closed = nil, true
}

// Batches connects a [host.Copier] whose log is a [host.BatchLog], in the view [Everything].
func (p *Pool) Batches(_ context.Context, l *store.Link) (host.Source, error) {
	return withCluster(p, l, func(c *Cluster) (host.Source, error) { return c.Source(Everything), nil })
}

// Records connects a [host.Copier] whose log has single records, in the view [Committed].
func (p *Pool) Records(_ context.Context, l *store.Link) (host.Source, error) {
	return withCluster(p, l, func(c *Cluster) (host.Source, error) { return c.Source(Committed), nil })
}

func withCluster[T any](p *Pool, l *store.Link, do func(*Cluster) (T, error)) (result T, _ error) {
	c, err := p.Cluster(l)
	if err != nil {
		return result, err
	}
	return do(c)
}
