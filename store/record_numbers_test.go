package store

import (
	"errors"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// These numbers are stored. With others, an upgraded process would assume that a pending fence is complete.
func TestNumbersOfFences(t *testing.T) {
	wantSame(t, "a reversal", fenceNumber(&fsm.MirrorState{Verb: fsm.ReversingToStart, Attempt: 3}), 7)
	wantSame(t, "a restore", fenceNumber(&fsm.MirrorState{Verb: fsm.Restoring, Attempt: 3}), 8)
}

func TestRoomThatAConfigNeeds(t *testing.T) {
	for key, size := range map[string]int{"acl.sync.enable": 27, "sasl.jaas.config": 220, "cluster.link.paused": 0} {
		t.Run(key, func(t *testing.T) {
			configs := []link.Config{link.NewConfig(key, "true")}
			wantSame(t, "error at its size", checkConfigSize(configs, size), nil)
			wantSame(t, "too large for less", errors.Is(checkConfigSize(configs, size-1), kv.ErrTooLarge), true)
		})
	}
}

// An older program has stopped the topic, and has kept the fields that it does not know.
func TestNoPartOfAnEarlierCopyIsRead(t *testing.T) {
	for name, state := range map[string]CopyState{
		"FirstOffsets":       {FirstOffsets: []int64{3}},
		"CaughtUp":           {CaughtUp: time.UnixMilli(5000)},
		"TombstoneRetention": {TombstoneRetention: time.Hour},
		"Loss":               {Loss: "a gap"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWriter(64)
			copyFields(&w, 1, &Mirror{Copy: state})
			record, err := w.record(nil)
			wantSame(t, "error", err, nil)

			r, later := newReader(record), Mirror{State: fsm.MirrorState{Sequence: 1}}
			copyFields(&r, 1, &later)
			wantSame(t, "Copy", later.Copy, CopyState{})
		})
	}
}
