//go:build !atbb9a6f7

package main

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
)

var errNotYet = store.ErrNotYet

func (s *scenario) policy() fsm.Policy {
	return fsm.Policy{MidReverseFailover: fsm.MidReverse(s.IntN(3)), RepeatIsError: s.oneIn(4), AwaitFence: s.oneIn(2), Strict: s.oneIn(6)}
}

// mirrorEvents omits the events that no released commit has, so that both programs draw the same ones.
func mirrorEvents() []fsm.Event {
	return slices.DeleteFunc(fsm.Mirror().Events(), func(e fsm.Event) bool { return e == "accept-loss" })
}

var reports = map[fsm.DutyKind]fsm.Event{
	fsm.Synchronize: fsm.EventSynchronized, fsm.Drain: fsm.EventDrained, fsm.StopLocally: fsm.EventDrained,
	fsm.Fence: fsm.EventFenced, fsm.Truncate: fsm.EventTruncated,
}

func (c *cluster) do(d store.Duty) error {
	event, isLocal := reports[d.Kind]
	if !isLocal {
		return c.Deliver(c.world.ctx, d)
	}

	_, err := c.Done(c.world.ctx, d, fsm.MirrorEvent{Name: event, Facts: fsm.CaughtUp | fsm.Synced, Sequence: d.Sequence})
	return err
}
