package kafkasource

import (
	"crypto/sha256"

	"github.com/clusterlink-go/clusterlink/store"
)

// Use gives a new pool its client for a link, such as one that dials a virtual network.
func (p *Pool) Use(l *store.Link, c *Cluster) {
	p.clients = map[[sha256.Size]byte]*pooled{connectionKey(l): {Cluster: c}}
}
