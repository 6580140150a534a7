package roster

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
)

// stepFor lets the hosts take a step now, and after each of some seconds.
func stepFor(seconds int, hosts ...*testHost) {
	for i := range seconds + 1 {
		if i > 0 {
			time.Sleep(time.Second)
		}
		for _, h := range hosts {
			h.step()
		}
	}
}

func TestOnlySilentHostsAreEvicted(t *testing.T) {
	with, without := (*cluster).host, (*cluster).hostWithoutLeases
	for name, open := range map[string]struct {
		a, b func(*cluster, string) *testHost
	}{
		"both have leases":         {with, with},
		"neither has a lease":      {without, without},
		"only the steward has one": {with, without},
		"only the other has one":   {without, with},
	} {
		runCase(t, name+", silent", func(t *testing.T, c *cluster) {
			open.b(c, "b").join()
			a := open.a(c, "a").join()
			stepFor(5, a)
			c.wantHosts("a", "b")

			stepFor(1, a)
			c.wantHosts("a")
			wantEqual(t, "shares of a", c.table().count("a"), 64)
			wantEqual(t, "revision of b's record", c.record("hosts/b").Revision, 0)
			wantEqual(t, "warnings", a.warnings.Load(), 0)
		})
		runCase(t, name+", alive", func(_ *testing.T, c *cluster) {
			stepFor(8, open.a(c, "a").join(), open.b(c, "b").join())
			c.wantHosts("a", "b")
		})
	}
}

func TestEviction(t *testing.T) {
	runCase(t, "not if the lease can't be checked", func(t *testing.T, c *cluster) {
		c.host("b").join()
		a := c.host("a").join()
		a.backend.Fail(faultkv.Alive, errDown)
		stepFor(7, a)
		c.wantHosts("a", "b")
		wantEqual(t, "warnings", a.warnings.Load(), 8)
	})
	runCase(t, "not after a heartbeat at the last moment", func(_ *testing.T, c *cluster) {
		b, a := c.hostWithoutLeases("b").join(), c.hostWithoutLeases("a").join()
		a.backend.Before(faultkv.Commit, func(_ context.Context, call faultkv.Call) error {
			if call.Txn.Ops[0].Key == "hosts" {
				b.step()
			}
			return nil
		})
		stepFor(6, a)
		c.wantHosts("a", "b")
	})
	runCase(t, "16 hosts at a time", func(_ *testing.T, c *cluster) {
		for i := range 17 {
			c.host(fmt.Sprintf("b%02d", i)).join()
		}
		time.Sleep(time.Minute)
		a := c.host("a").join()
		stepFor(6, a)
		c.wantHosts("a", "b16")
	})
}

// Topic T is in share 3, topic d in share 51.
func TestSurplus(t *testing.T) {
	runCase(t, "a single host has none", func(t *testing.T, c *cluster) {
		a := c.host("a").join()
		wantEqual(t, "MarkSurplus", a.MarkSurplus(c.table()), false)
		wantEqual(t, "term", a.TermOf(c.table(), "T"), 946684800000)
	})
	runCase(t, "no host has a marked share", func(t *testing.T, c *cluster) {
		a, b := c.host("a").join(), c.host("b").join()
		wantEqual(t, "MarkSurplus", a.MarkSurplus(c.table()), true)
		wantEqual(t, "MarkSurplus again", a.MarkSurplus(c.table()), false)
		stepFor(1, a, b)
		wantEqual(t, "term of a", a.TermOf(c.table(), "T"), 0)
		wantEqual(t, "term of b", b.TermOf(c.table(), "T"), 0)
		wantEqual(t, "term of a share that stays", a.TermOf(c.table(), "d"), 946684800000)
	})
	runCase(t, "a released share moves at once, with a greater term", func(t *testing.T, c *cluster) {
		a, b := c.host("a").join(), c.host("b").join()
		go a.RunSteward()
		a.MarkSurplus(c.table())
		a.ReleaseSurplus()
		synctest.Wait()
		wantEqual(t, "shares of b", c.table().count("b"), 32)
		wantEqual(t, "term of b", b.TermOf(c.table(), "T"), 946684800001)
	})
	runCase(t, "a share that returns is not released again", func(t *testing.T, c *cluster) {
		a, b := c.host("a").join(), c.host("b").join()
		a.MarkSurplus(c.table())
		a.ReleaseSurplus()
		a.step()
		b.Leave()
		a.step()
		wantEqual(t, "term", a.TermOf(c.table(), "T"), 946684800002)
	})
}
