package roster

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestJoin(t *testing.T) {
	runCase(t, "the first host gets all shares", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		wantEqual(t, "shares", c.table().count("a"), 64)
		wantEqual(t, "Joined", a.Joined(), c.record("hosts").Revision)
		wantEqual(t, "renewals", a.backend.Count(faultkv.Renew), 0)
	})
	runCase(t, "a concurrent join is kept", func(_ *testing.T, c *cluster) {
		a := c.host("a")
		a.backend.Once(faultkv.Commit, "", func() { c.host("b").join() })
		a.join()
		c.wantHosts("a", "b")
	})
	runCase(t, "a lost answer is no replacement", func(t *testing.T, c *cluster) {
		a := c.host("a")
		a.loseNextAnswer()
		wantEqual(t, "IsIn", a.join().IsIn(c.table()), true)
	})
	for name, method := range map[string]faultkv.Methods{"reads": faultkv.Scan, "grants": faultkv.Grant, "commits": faultkv.Commit} {
		runCase(t, "it gives up if "+name+" keep failing", func(t *testing.T, c *cluster) {
			a := c.host("a")
			a.backend.Fail(method, errDown)
			wantError(t, a.tryJoin(), kv.ErrUnknownOutcome)
			wantEqual(t, "attempts", a.backend.Count(method), 31)
			c.wantHosts()
		})
	}
	runCase(t, "a slow join is confirmed", func(t *testing.T, c *cluster) {
		a := c.host("a")
		a.backend.Delay(faultkv.Commit, time.Second)
		a.join()
		time.Sleep(2900 * time.Millisecond)
		wantError(t, a.Check(), nil)
	})
	runCase(t, "a slow join fails with its confirmation", func(t *testing.T, c *cluster) {
		a := c.host("a")
		a.backend.Delay(faultkv.Commit, time.Second)
		a.backend.Fail(faultkv.Renew, kv.ErrClosed)
		wantError(t, a.tryJoin(), kv.ErrClosed)
	})
}

func TestTheLaterProcessKeepsAName(t *testing.T) {
	runCase(t, "the earlier one can't return", func(t *testing.T, c *cluster) {
		earlier := c.host("a").join()
		c.host("a").join()
		wantError(t, earlier.tryJoin(), ErrReplaced)
	})
	runCase(t, "the earlier one returns to a free name", func(_ *testing.T, c *cluster) {
		earlier := c.host("a").join()
		c.host("a").join().Leave()
		earlier.join()
	})
	runCase(t, "a lost race is no claim", func(t *testing.T, c *cluster) {
		later := c.host("a")
		later.backend.Once(faultkv.Commit, "", func() { c.host("a").join() })
		wantEqual(t, "IsIn", later.join().IsIn(c.table()), true)
	})
	runCase(t, "a heartbeat does not make the predecessor later", func(t *testing.T, c *cluster) {
		earlier, later := c.hostWithoutLeases("a").join(), c.host("a")
		later.backend.Once(faultkv.Grant, "", earlier.step)
		later.failNext(faultkv.Commit, kv.ErrUnknownOutcome)
		wantEqual(t, "IsIn", later.join().IsIn(c.table()), true)
	})
	runCase(t, "a process in a backup is earlier", func(t *testing.T, c *cluster) {
		backup := &cluster{t: t, store: memstore.New(nil)}
		backup.host("a").join()
		c.host("b").join()
		later := c.host("a").join()
		later.backend.SetInner(backup.store)
		wantEqual(t, "IsIn", later.join().IsIn(backup.table()), true)
	})
}

func TestASilentHostMustStop(t *testing.T) {
	for name, want := range map[string]struct {
		silence time.Duration
		err     error
		tooLate bool
	}{
		"before the timeout":   {2999 * time.Millisecond, nil, false},
		"at the timeout":       {3 * time.Second, kv.ErrUnknownOutcome, false},
		"with time to stop":    {4999 * time.Millisecond, kv.ErrUnknownOutcome, false},
		"with no time to stop": {5 * time.Second, kv.ErrUnknownOutcome, true},
	} {
		runCase(t, name, func(t *testing.T, c *cluster) {
			a := c.host("a").join()
			time.Sleep(want.silence)
			wantError(t, a.Check(), want.err)
			wantEqual(t, "TooLateToStop", a.TooLateToStop(), want.tooLate)
		})
	}
}

func TestAConfirmationEndsTheMembership(t *testing.T) {
	for name, end := range map[string]struct {
		cause func(*cluster, *testHost)
		want  error
	}{
		"a later process":  {func(c *cluster, _ *testHost) { c.host("a").join() }, ErrEvicted},
		"an expired lease": {func(_ *cluster, a *testHost) { a.failNext(faultkv.Renew, kv.ErrExpired) }, ErrEvicted},
		"a closed backend": {func(_ *cluster, a *testHost) { a.failNext(faultkv.Scan, kv.ErrClosed) }, kv.ErrClosed},
		"an older store": {func(_ *cluster, a *testHost) {
			a.backend.Before(faultkv.Renew, func(ctx context.Context, _ faultkv.Call) error { <-ctx.Done(); return ctx.Err() })
			a.backend.SetInner(memstore.New(nil))
		}, errRestored},
	} {
		runCase(t, name+", in Step", func(t *testing.T, c *cluster) {
			a := c.host("a").join()
			end.cause(c, a)
			wantError(t, a.Step(t.Context()), end.want)
			wantError(t, a.Check(), end.want)
		})
		runCase(t, name+", in KeepAlive", func(t *testing.T, c *cluster) {
			a := c.host("a").join()
			end.cause(c, a)
			a.KeepAlive(neverBlocked)
			wantError(t, a.Wait(), end.want)
		})
	}
	runCase(t, "not if the caller gives up", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantError(t, a.Step(ctx), context.Canceled)
		wantError(t, a.Check(), nil)
	})
}

func neverBlocked() bool  { return false }
func alwaysBlocked() bool { return true }

func TestKeepAlive(t *testing.T) {
	runCase(t, "it confirms each second, counted from the begin", func(t *testing.T, c *cluster) {
		c.host("b").join()
		a := c.host("a").join()
		a.backend.Delay(faultkv.Renew, 400*time.Millisecond)
		go a.KeepAlive(neverBlocked)
		time.Sleep(10500 * time.Millisecond)
		wantError(t, a.Check(), nil)
		wantEqual(t, "renewals", a.backend.Count(faultkv.Renew), 10)
	})
	runCase(t, "a blocked host stays if it is alone", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		go a.KeepAlive(alwaysBlocked)
		time.Sleep(10 * time.Second)
		wantError(t, a.Check(), nil)
	})
	runCase(t, "a blocked host leaves the work to another", func(t *testing.T, c *cluster) {
		c.host("b").join()
		a := c.host("a").join()
		go a.KeepAlive(alwaysBlocked)
		time.Sleep(3 * time.Second)
		wantError(t, a.Check(), errSilent)
	})
	runCase(t, "it repeats a failed call, and names the failure at the end", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		a.backend.Delay(faultkv.Scan, 200*time.Millisecond)
		a.backend.Fail(faultkv.Scan, errDown)
		a.backend.ResetCounts()
		a.KeepAlive(neverBlocked)
		wantError(t, a.Wait(), errSilent)
		wantEqual(t, "the cause is named", strings.HasSuffix(a.Wait().Error(), ": the backend is down"), true)
		wantEqual(t, "attempts", a.backend.Count(faultkv.Scan), 7)
	})
	runCase(t, "a call that hangs does not delay the end", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		a.backend.Once(faultkv.Renew, "", func() { <-t.Context().Done() })
		ended := make(chan error, 1)
		go func() { ended <- a.Wait() }()
		time.Sleep(time.Second)
		go a.KeepAlive(neverBlocked)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		wantEqual(t, "Wait has returned", len(ended) == 1, true)
	})
}

func TestHeartbeats(t *testing.T) {
	heartbeatsOfStep := func(h *testHost) int {
		h.backend.ResetCounts()
		h.step()
		return h.backend.Count(faultkv.Commit)
	}
	runCase(t, "none if all hosts have leases", func(t *testing.T, c *cluster) {
		wantEqual(t, "heartbeats", heartbeatsOfStep(c.host("a").join()), 0)
	})
	runCase(t, "one without a lease", func(t *testing.T, c *cluster) {
		wantEqual(t, "heartbeats", heartbeatsOfStep(c.hostWithoutLeases("a").join()), 1)
	})
	runCase(t, "one as soon as a host without a lease has joined", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		c.hostWithoutLeases("b").join()
		wantEqual(t, "heartbeats", heartbeatsOfStep(a), 1)
	})
	runCase(t, "they go on for ten minutes after that host has left", func(t *testing.T, c *cluster) {
		b, a := c.hostWithoutLeases("b").join(), c.host("a").join()
		b.Leave()
		for range 299 {
			time.Sleep(2 * time.Second)
			wantEqual(t, "heartbeats", heartbeatsOfStep(a), 1)
		}
		time.Sleep(2 * time.Second)
		wantEqual(t, "heartbeats at the end", heartbeatsOfStep(a), 0)
	})
	runCase(t, "they go on after a lost answer", func(t *testing.T, c *cluster) {
		a := c.hostWithoutLeases("a").join()
		a.loseNextAnswer()
		a.failNext(faultkv.Get, errDown)
		a.step()
		wantEqual(t, "heartbeats", heartbeatsOfStep(a), 1)
	})
	runCase(t, "a conflict without a change is repeated", func(t *testing.T, c *cluster) {
		a := c.hostWithoutLeases("a").join()
		a.failNext(faultkv.Commit, kv.ErrConflict)
		wantEqual(t, "heartbeats", heartbeatsOfStep(a), 2)
	})
	runCase(t, "they keep the record of a later process", func(t *testing.T, c *cluster) {
		earlier, later := c.hostWithoutLeases("a").join(), c.host("a").join()
		earlier.backend.Fail(faultkv.Scan, errDown)
		wantError(t, earlier.Step(t.Context()), ErrEvicted)
		wantEqual(t, "revision", c.record("hosts/a").Revision, later.Joined())
	})
}

func TestLeave(t *testing.T) {
	runCase(t, "the others get the shares at once", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		a.backend.Once(faultkv.Commit, "", func() { c.host("b").join() })
		a.Leave()
		wantError(t, a.Check(), context.Canceled)
		wantEqual(t, "shares of b", c.table().count("b"), 64)
		wantEqual(t, "revision of a's record", c.record("hosts/a").Revision, 0)
		wantEqual(t, "warnings", a.warnings.Load(), 0)
	})
	runCase(t, "a later process stays", func(t *testing.T, c *cluster) {
		earlier, later := c.host("a").join(), c.host("a").join()
		earlier.Leave()
		wantEqual(t, "IsIn", later.IsIn(c.table()), true)
	})
	runCase(t, "a failure is logged", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		a.backend.Fail(faultkv.Scan, errDown)
		a.Leave()
		wantEqual(t, "warnings", a.warnings.Load(), 1)
	})
}
