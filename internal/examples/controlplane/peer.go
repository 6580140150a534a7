package controlplane

import (
	"context"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

// Peer stands for your transport, and implements work.Peer. A real one sends the arguments and the results as JSON.
type Peer struct{ Other *work.Worker }

func (p *Peer) View(ctx context.Context, linkName, topic string) (fsm.PeerView, error) {
	const readable, mirroredThis = true, true // this server has no ACLs, and never uses a topic's name again
	return p.Other.View(ctx, linkName, topic, readable, mirroredThis)
}

func (p *Peer) Send(ctx context.Context, m work.Message) error { return p.Other.Receive(ctx, m) }
