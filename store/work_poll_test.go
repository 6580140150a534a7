package store_test

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/rowcheck"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// poller is a process with ConfirmRestores whose host polls Duties. The peer of its topic T has stopped at offset 5.
type poller struct {
	cluster *store.Cluster
	t       *testing.T
	backend kv.Backend
	log     *lockedLog
	peer    *fake.Peer
}

func newPoller(t *testing.T, backend kv.Backend, log *lockedLog) *poller {
	peer := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Status: link.MirrorStopped, Sequence: 3, HighSequence: 3, StopOffsets: []int64{5}},
	)
	isRow := func(_ context.Context, e store.WatchEvent) { matches(t, rowcheck.Change(&e), nil) }
	cluster, err := store.New("a", backend, &store.Options{Dialer: dialer{peer}, Topics: log, ConfirmRestores: true, Changed: isRow})
	matches(t, err, nil)
	return &poller{cluster, t, backend, log, peer}
}

// linkedPoller returns a poller with the link L, whose log has this end.
func linkedPoller(t *testing.T, backend kv.Backend, end int64) *poller {
	p := newPoller(t, backend, &lockedLog{t: t, end: end})
	matches(t, second(p.cluster.CreateLink(t.Context(), "L", bidirectional("b"), nil)), nil)
	return p
}

// another returns a process on the same store and log.
func (p *poller) another() *poller { return newPoller(p.t, p.backend, p.log) }

func (p *poller) request(verb link.Verb) {
	p.t.Helper()
	matches(p.t, second(p.cluster.AlterMirror(p.t.Context(), "L", "T", verb, nil)), nil)
}

// poll does the duties of some rounds. It trusts Duties, and calls that and Due with the lock of the log.
func (p *poller) poll(rounds int) (failure error) {
	p.t.Helper()
	ctx := p.t.Context()
	for range rounds {
		p.log.locked = true
		page, err := p.cluster.Duties(ctx, store.MirrorQuery{})
		matches(p.t, err, nil)
		p.log.locked = false

		for _, d := range page.Duties {
			switch d.Kind {
			case fsm.Truncate:
				p.log.locked = true
				if due, err := p.cluster.Due(ctx, d); err != nil || !due {
					p.t.Errorf("Duties returns a truncation, and Due %v, %v", due, err)
				}
				p.log.end, p.log.locked = min(p.log.end, d.Offsets[0]), false
				_, err = p.cluster.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventTruncated})
			case fsm.StopLocally:
				_, err = p.cluster.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventDrained})
			default:
				err = p.cluster.Deliver(ctx, d)
			}
			failure = errors.Join(failure, err)
		}
	}
	return failure
}

func (p *poller) endsIn(status link.MirrorStatus, end int64) {
	p.t.Helper()
	matches(p.t, p.poll(3), nil)
	m, err := p.cluster.GetMirror(p.t.Context(), "L", "T")
	if err != nil || m.Status != status || m.State.Interrupted() != (status == link.MirrorFailed) || p.log.end != end {
		p.t.Fatalf("the topic is %+v and ends at %d, want %s and %d: %v", m.State, p.log.end, status, end, err)
	}
}

func TestAPollerRestoresIfItWasThereAtTheRequest(t *testing.T) {
	t.Run("its own request", func(t *testing.T) {
		p := linkedPoller(t, newBackend(), 9)
		p.request(link.TruncateAndRestore)
		p.endsIn(link.MirrorActive, 5)
	})
	t.Run("that of another process", func(t *testing.T) {
		p := linkedPoller(t, newBackend(), 9)
		p.another().request(link.TruncateAndRestore)
		p.endsIn(link.MirrorActive, 5)
	})
}

func TestAPollerInterruptsAResumedRestore(t *testing.T) {
	imported := func(p *poller) *poller {
		var export bytes.Buffer
		matches(p.t, p.cluster.Export(p.t.Context(), &export, nil), nil)
		fresh := newPoller(p.t, newBackend(), p.log)
		matches(p.t, fresh.cluster.Import(p.t.Context(), &export), nil)
		return fresh
	}
	for name, c := range map[string]struct {
		rounds int // before it is resumed
		resume func(*poller) *poller
	}{
		"a restart before the offsets": {0, (*poller).another},
		"a restart after the offsets":  {1, (*poller).another},
		"an import before the offsets": {0, imported},
		"an import after the offsets":  {1, imported},
	} {
		interrupted := func(t *testing.T) *poller {
			p := linkedPoller(t, newBackend(), 9)
			p.request(link.TruncateAndRestore)
			matches(t, p.poll(c.rounds), nil)
			p = c.resume(p)
			p.endsIn(link.MirrorFailed, 9)
			return p
		}
		t.Run(name+", repeated", func(t *testing.T) {
			p := interrupted(t)
			p.request(link.TruncateAndRestore)
			p.endsIn(link.MirrorActive, 5)
		})
		t.Run(name+", withdrawn", func(t *testing.T) {
			p := interrupted(t)
			p.request(link.Failover)
			p.endsIn(link.MirrorStopped, 9)
		})
	}
}

func TestAPollerResumesATruncationThatRemovesNothing(t *testing.T) {
	p := linkedPoller(t, newBackend(), 5)
	p.request(link.TruncateAndRestore)
	matches(t, p.poll(1), nil)
	p.another().endsIn(link.MirrorActive, 5)
}

func TestAResumedTruncationIsNotDue(t *testing.T) {
	p := linkedPoller(t, newBackend(), 9)
	p.request(link.TruncateAndRestore)
	matches(t, p.poll(1), nil)
	page, err := p.cluster.Duties(t.Context(), store.MirrorQuery{})
	matches(t, err, nil)

	restarted := p.another()
	if due, err := restarted.cluster.Due(t.Context(), page.Duties[0]); page.Duties[0].Kind != fsm.Truncate || due || err != nil {
		t.Errorf("Due of %s returns %v, %v", page.Duties[0].Kind, due, err)
	}

	// A process that only looks at the duties does not disturb the one that works.
	matches(t, second(restarted.cluster.Duties(t.Context(), store.MirrorQuery{})), nil)
	p.endsIn(link.MirrorActive, 5)
}

func TestAPollerThatCannotReadTheChanges(t *testing.T) {
	t.Run("for now", func(t *testing.T) {
		backend := faultkv.New(newBackend())
		backend.Fail(faultkv.Watch, kv.ErrClosed)
		p := linkedPoller(t, backend, 9)
		p.request(link.TruncateAndRestore)
		matches(t, p.poll(2), kv.ErrClosed)

		backend.Fail(faultkv.Watch, nil)
		p.endsIn(link.MirrorActive, 5)
	})
	t.Run("any more", func(t *testing.T) {
		backend := faultkv.New(newBackend())
		backend.Fail(faultkv.Watch, kv.ErrCompacted)
		p := linkedPoller(t, backend, 9)
		p.request(link.TruncateAndRestore)
		p.endsIn(link.MirrorFailed, 9)

		backend.Fail(faultkv.Watch, nil)
		p.request(link.TruncateAndRestore)
		p.endsIn(link.MirrorActive, 5)
	})
}

func TestAPollerNoticesThatItsStoreHasGoneBack(t *testing.T) {
	backup := linkedPoller(t, newBackend(), 9)
	backup.request(link.TruncateAndRestore)

	backend := faultkv.New(newBackend())
	p := linkedPoller(t, backend, 9)
	p.request(link.TruncateAndRestore)
	matches(t, p.poll(1), nil)
	matches(t, second(p.cluster.Duties(t.Context(), store.MirrorQuery{})), nil)

	backend.SetInner(backup.backend)
	p.endsIn(link.MirrorFailed, 9)
}

func TestAReportCannotClaimLostData(t *testing.T) {
	p := linkedPoller(t, newBackend(), 9)
	p.request(link.TruncateAndRestore)
	matches(t, second(p.cluster.Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed}, nil)), nil)
	p.endsIn(link.MirrorActive, 5)

	m, err := p.cluster.Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventSourceBack, Facts: fsm.SourceAhead, Sequence: 8}, nil)
	if err != nil || m.State.Sequence != 3 {
		t.Errorf("the sequence number is %d, want 3: %v", m.State.Sequence, err)
	}
}

func TestAResumedTruncationWaitsForTheEndsOfTheLog(t *testing.T) {
	p := linkedPoller(t, newBackend(), 9)
	p.request(link.TruncateAndRestore)
	matches(t, p.poll(1), nil)
	page, err := p.cluster.Duties(t.Context(), store.MirrorQuery{})
	matches(t, err, nil)

	for _, confirms := range []bool{false, true} {
		endless := fake.Topics{Exists: true, Partitions: 1, StartOffsets: []int64{0}, EndOffsets: []int64{store.UnknownOffset}}
		restarted, err := store.New("a", p.backend, &store.Options{Topics: endless, ConfirmRestores: confirms})
		matches(t, err, nil)
		matches(t, second(restarted.MayResume(t.Context(), page.Duties[0])), store.ErrNotYet)
	}
}

func (p *poller) onlyDuty() store.Duty {
	p.t.Helper()
	page, err := p.cluster.Duties(p.t.Context(), store.MirrorQuery{})
	if err != nil || len(page.Duties) != 1 {
		p.t.Fatalf("the duties are %+v, %v", page.Duties, err)
	}
	return page.Duties[0]
}

func TestATruncationIsNotResumedIfTheLogIsUnreadable(t *testing.T) {
	p := linkedPoller(t, newBackend(), 9)
	p.request(link.TruncateAndRestore)
	matches(t, p.poll(1), nil)

	unreadable := topicsFunc(func(context.Context, string) (store.TopicInfo, error) {
		return store.TopicInfo{}, errors.New("the broker is down")
	})
	restarted, err := store.New("a", p.backend, &store.Options{Topics: unreadable})
	matches(t, err, nil)
	if may, err := restarted.MayResume(t.Context(), p.onlyDuty()); may || err == nil {
		t.Errorf("MayResume returns %v, %v; want false and an error", may, err)
	}
	p.endsIn(link.MirrorActive, 5)
}

// The local topic has the sequence number 4 from its failover, and the peer has 5 at the request.
func TestARestoreIsInterruptedIfThePeerIsNoLongerAhead(t *testing.T) {
	for name, c := range map[string]struct {
		sequence uint32
		status   link.MirrorStatus
		end      int64
	}{
		"behind": {3, link.MirrorFailed, 9},
		"equal":  {4, link.MirrorFailed, 9},
		"ahead":  {5, link.MirrorActive, 5},
	} {
		t.Run(name, func(t *testing.T) {
			p := linkedPoller(t, newBackend(), 5)
			p.request(link.TruncateAndRestore)
			p.endsIn(link.MirrorActive, 5)
			p.request(link.Failover)
			p.endsIn(link.MirrorStopped, 5)

			p.log.end = 9
			p.peer.Topic.Sequence, p.peer.Topic.HighSequence = 5, 5
			p.request(link.TruncateAndRestore)
			p.peer.Topic.Sequence, p.peer.Topic.HighSequence = c.sequence, c.sequence
			p.endsIn(c.status, c.end)
		})
	}
}

func TestALateDutyOfAnEndedRestoreNeedsNoChanges(t *testing.T) {
	backend := faultkv.New(newBackend())
	p := linkedPoller(t, backend, 9)
	idle := p.another()
	p.request(link.TruncateAndRestore)
	late := p.onlyDuty()
	p.endsIn(link.MirrorActive, 5)

	backend.Fail(faultkv.Watch, kv.ErrClosed)
	matches(t, idle.cluster.Deliver(t.Context(), late), nil)
}

// changelessBackend has watches that yield no change.
type changelessBackend struct{ kv.Backend }

func (changelessBackend) Watch(ctx context.Context, _ string, _ kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		<-ctx.Done()
		yield(kv.Change{}, ctx.Err())
	}
}

func TestAPollerDecidesNothingWhileChangesAreWithheld(t *testing.T) {
	for name, c := range map[string]struct {
		timeout time.Duration
		want    error
	}{
		"the caller waits":    {time.Hour, store.ErrNotYet},
		"the caller gives up": {time.Second, context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := linkedPoller(t, newBackend(), 9)
				uninformed := newPoller(t, changelessBackend{p.backend}, p.log)
				p.request(link.TruncateAndRestore)

				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				matches(t, uninformed.cluster.Deliver(ctx, p.onlyDuty()), c.want)
				p.endsIn(link.MirrorActive, 5)
			})
		})
	}
}
