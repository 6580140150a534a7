//go:build atbb9a6f7

package main

import (
	"errors"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
)

// A program of this commit reports no fences, and has no Cluster.Done. It is built like this with today's packages too.

var errNotYet = errors.New("this commit has no store.ErrNotYet")

func (s *scenario) policy() fsm.Policy {
	return fsm.Policy{MidReverseFailover: fsm.MidReverse(s.IntN(3)), RepeatIsError: s.oneIn(4), Strict: s.oneIn(6)}
}

func mirrorEvents() []fsm.Event {
	return slices.DeleteFunc(fsm.Mirror().Events(), func(e fsm.Event) bool { return e == "fenced" || e == "accept-loss" })
}

var reports = map[fsm.DutyKind]fsm.Event{
	fsm.Synchronize: fsm.EventSynchronized, fsm.Drain: fsm.EventDrained, fsm.StopLocally: fsm.EventDrained, fsm.Truncate: fsm.EventTruncated,
}

func (c *cluster) do(d store.Duty) error {
	event, isLocal := reports[d.Kind]
	switch {
	case d.Kind == fsm.Fence:
		return nil
	case !isLocal:
		return c.Deliver(c.world.ctx, d)
	}

	e := fsm.MirrorEvent{Name: event, Facts: fsm.CaughtUp | fsm.Synced, Sequence: d.Sequence}
	_, err := c.Report(c.world.ctx, d.Link, d.Topic, e, &store.WriteOptions{IfRevision: d.Revision})
	return err
}
