package clustertest

import (
	"context"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Cure is [World.Mend], and also ends all else that can hold a client up for ever. It resumes each paused link and mirror
// topic, whoever has paused it, and stops all consumers. It removes the [Lag], makes all topics readable, gives each
// partition a leader, and moves the addresses back. Its requests have the actor [Actor].
//
// It undoes no other verb, ends no transaction, and brings no topic or record back. No time passes, unless the [Pace] says so.
func (w *World) Cure(ctx context.Context) error {
	if err := w.Mend(ctx); err != nil {
		return err
	}
	if err := w.refreshRunning(ctx); err != nil {
		return err
	}

	w.mu.Lock()
	w.lag = Lag{}
	var resumptions []resumption
	for _, n := range w.order {
		n.cure()
		resumptions = append(resumptions, n.resumptions()...)
	}
	w.noteIncident("cure", "", "", "")
	w.mu.Unlock()

	ctx = store.WithActor(ctx, Actor)
	for _, r := range resumptions {
		if err := r.request(ctx); err != nil {
			return fmt.Errorf("clustertest: Cure: link %q of cluster %q: %w", r.link, r.n.id, err)
		}
	}
	return nil
}

// cure is the part of [World.Cure] that needs no request. The caller must hold the lock.
func (n *node) cure() {
	for server := range strings.SplitSeq(n.address, ",") {
		n.w.addresses[address(server)] = n.id
	}
	for _, g := range n.groups {
		g.Active = false
	}
	for _, t := range n.topics {
		t.Unreadable = false
		for i := range t.Partitions {
			t.Partitions[i].Leaderless = false
		}
	}
}

// resumption is the request that resumes a mirror topic or, if topic is empty, a half.
type resumption struct {
	n           *node
	link, topic string
}

// resumptions lists what is paused, each half before its mirror topics. The caller must hold the lock.
func (n *node) resumptions() (list []resumption) {
	for _, h := range n.halves {
		if h.State.Paused {
			list = append(list, resumption{n: n, link: h.name})
		}
		for _, m := range h.mirrors {
			if m.State.Status == link.MirrorPaused {
				list = append(list, resumption{n: n, link: h.name, topic: m.Topic})
			}
		}
	}
	return list
}

func (r resumption) request(ctx context.Context) error {
	if r.topic == "" {
		return setLinkPaused(ctx, r.n.store, r.link, false)
	}
	_, err := r.n.store.AlterMirror(ctx, r.link, r.topic, link.Resume, nil)
	return err
}
