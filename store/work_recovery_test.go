package store_test

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// The roster of a backup names processes that have ended long ago. They must not pass for later ones.
func TestHostsOutlastABackupWithEarlierProcesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil)}
		write := func(s *memstore.Store, times int) {
			for range times {
				r.check(s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "other", Value: []byte("program")}}}))
			}
		}

		backup := memstore.New(nil)
		r.fill(r.open(backup, store.Options{}), 20)
		for _, name := range []string{"a", "b"} {
			for range seam.Of(r.open(backup, store.Options{Host: name})).Work(t.Context(), nil) {
				break // like a killed process
			}
		}

		r.fill(r.open(r.store, store.Options{}), 20)
		write(r.store, 100)
		b := faultkv.New(r.store)
		first := r.run(r.open(b, store.Options{Host: "a"}), nil)
		time.Sleep(500 * time.Millisecond)
		second := r.run(r.open(b, store.Options{Host: "b"}), nil)
		time.Sleep(2200 * time.Millisecond)

		write(backup, 1000) // as etcd's --bump-revision does
		b.SetInner(backup)
		one, other := first.after(20*time.Second), second.after(0)
		if one.err != nil || other.err != nil || len(one.has)+len(other.has) != 21 {
			t.Errorf("the hosts have %d and %d works, and the errors %v and %v", len(one.has), len(other.has), one.err, other.err)
		}
	})
}

// A host has one goroutine for a topic, so the old link's Stop must precede the new link's Work.
func TestMissedMoveOfATopicStopsItFirst(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		c := r.open(r.connect(), store.Options{Host: "a"})
		r.fill(c, 1)
		request := link.NewCreateRequest("bootstrap.servers", "east:9092", "link.mode", "BIDIRECTIONAL")
		old, err := c.CreateLink(t.Context(), "old", request, &store.CreateLinkOptions{SkipRemote: true})
		r.check(old, err)
		r.check(c.Inbound(t.Context(), store.PeerRequest{LinkID: old.ID, Topic: "moved", Event: fsm.EventPeerReverse, Sequence: 1}))
		loop := r.run(c, func(w seam.Work) {
			if w.Mirror.Status == link.MirrorPaused {
				time.Sleep(900 * time.Millisecond)
			}
		})
		time.Sleep(time.Second)

		r.check(c.AlterMirror(t.Context(), "dr", "t0", link.Pause, nil))
		time.Sleep(100 * time.Millisecond)
		r.check(seam.Of(c).Report(t.Context(), "old", "moved", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil))
		r.check(c.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "moved"}, nil))
		r.store.Compact()

		if s := loop.after(5 * time.Second); s.has["moved"].Link.Name != "dr" || s.stops != 1 {
			t.Errorf("after %d stops, the host has the topic for link %q", s.stops, s.has["moved"].Link.Name)
		}
	})
}

// slowKeys is a keyring that ignores contexts.
type slowKeys struct{ delay atomic.Int64 }

func (*slowKeys) Current() string { return "1" }

func (k *slowKeys) Key(_ context.Context, id string) ([]byte, error) {
	time.Sleep(time.Duration(k.delay.Load()))
	return bytes.Repeat([]byte(id), 32), nil
}

func TestFailoverBesideAKeyringThatIgnoresItsContext(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		keys := &slowKeys{}
		c := r.open(r.connect(), store.Options{Host: "a", Keyring: keys})
		r.fill(c, 1, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", loginWith("old"))
		loop := r.run(c, nil)
		time.Sleep(time.Second)

		keys.delay.Store(int64(30 * time.Second))
		other := r.open(r.store, store.Options{Host: "b", Keyring: &keyService{current: "2"}})
		r.check(other.Reseal(t.Context(), nil))
		r.check(other.AlterMirror(t.Context(), "dr", "t0", link.Failover, nil))

		if status := loop.after(2 * time.Second).has["t0"].Mirror.Status; status != link.MirrorPendingStopped {
			t.Errorf("the topic that fails over is %s", status)
		}
	})
}

func TestHostThatHangsInAWatchLosesItsWork(t *testing.T) {
	withAndWithoutLeases(t, func(t *testing.T, r *workRig) {
		b := r.connect()
		c := r.open(b, store.Options{Host: "a"})
		r.fill(c, 20)
		r.run(c, nil)
		other := r.run(r.open(r.connect(), store.Options{Host: "b"}), nil)
		time.Sleep(2500 * time.Millisecond)

		var hung atomic.Bool
		b.AroundChange(func(_ context.Context, _ kv.Change, deliver func() bool) bool {
			if !hung.Swap(true) {
				time.Sleep(time.Minute) // whatever happens to the context
			}
			return deliver()
		})
		r.check(c.AlterMirror(t.Context(), "dr", "t0", link.Failover, nil))
		if s := other.after(15 * time.Second); len(s.has) != 21 || !r.log.has("does not receive the changes") {
			t.Errorf("the other host has %d of 21 works; the log:\n%s", len(s.has), r.log.String())
		}
	})
}

func TestManyHostsOnASlowStoreEvictADeadOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil), leases: true}
		r.fill(r.open(r.store, store.Options{}), 100)
		b, cutOff := r.connect(), r.connect()
		r.run(r.open(cutOff, store.Options{Host: "dead"}), nil)
		var loops []*workLoop
		for _, name := range "abcdefghijkl" {
			loops = append(loops, r.run(r.open(b, store.Options{Host: string(name)}), nil))
		}
		time.Sleep(5 * time.Second)

		r.setRoundTrip(b, time.Second)
		cutOff.Fail(faultkv.Scan, errNoRoute)
		time.Sleep(20 * time.Second)
		works := 0
		for _, loop := range loops {
			works += len(loop.after(0).has)
		}
		if works != 101 {
			t.Errorf("the other hosts have %d of 101 works", works)
		}
	})
}
