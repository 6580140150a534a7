package roster

import (
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
)

// A host that stays out reads the roster each second.
func TestAHostStaysOutAfterLosses(t *testing.T) {
	const short = 59 * time.Second
	for name, want := range map[string]struct {
		stays        []time.Duration
		reads, waits int
	}{
		"no loss":                  {nil, 1, 0},
		"one loss":                 {[]time.Duration{short}, 1, 0},
		"two losses":               {[]time.Duration{short, short}, 3, 1},
		"three losses":             {[]time.Duration{short, short, short}, 5, 1},
		"many losses":              {make([]time.Duration, 20), 33, 1},
		"a long stay ends the row": {[]time.Duration{short, short, time.Minute}, 1, 0},
	} {
		runCase(t, name, func(t *testing.T, c *cluster) {
			go c.host("b").join().KeepAlive(neverBlocked)
			a, waits := c.host("a"), 0
			for _, stay := range want.stays {
				a.id.NoteLoss(stay)
			}

			wantError(t, a.roster.AwaitFitness(t.Context(), a.id, func(error) { waits++ }), nil)
			wantEqual(t, "reads", a.backend.Count(faultkv.Scan), want.reads)
			wantEqual(t, "calls of waits", waits, want.waits)
			wantEqual(t, "warnings", int(a.warnings.Load()), want.waits)
		})
	}
}

func TestAnOutageOfAllHostsKeepsNoneOut(t *testing.T) {
	runCase(t, "after many losses", func(t *testing.T, c *cluster) {
		a, b := c.host("a").join(), c.host("b").join()
		for range 10 {
			b.id.NoteLoss(time.Second)
		}
		time.Sleep(10 * time.Second)
		a.join()
		wantError(t, b.roster.AwaitFitness(t.Context(), b.id, func(why error) { t.Error(why) }), nil)
	})
}

func TestWhichMembershipsContinue(t *testing.T) {
	for name, c := range map[string]struct {
		between func(c *cluster, a *testHost)
		want    bool
	}{
		"after an outage":    {func(*cluster, *testHost) { time.Sleep(time.Minute) }, true},
		"with a lost answer": {func(_ *cluster, a *testHost) { a.loseNextAnswer() }, true},
		"after leaving":      {func(_ *cluster, a *testHost) { a.Leave() }, true},
		"after leaving to another host": {func(c *cluster, a *testHost) {
			c.host("b").join()
			a.Leave()
		}, false},
		"after an eviction, with a lost answer": {func(c *cluster, a *testHost) {
			time.Sleep(time.Minute)
			b := c.host("b").join()
			stepFor(6, b)
			b.Leave()
			a.loseNextAnswer()
		}, false},
	} {
		runCase(t, name, func(t *testing.T, cl *cluster) {
			a := cl.host("a").join()
			wantEqual(t, "the first one continues", a.Continues(), false)
			term := cl.table().Term("t")
			a.End()

			c.between(cl, a)
			wantEqual(t, "the second one continues", a.join().Continues(), c.want)
			wantEqual(t, "the term has grown", cl.table().Term("t") > term, true)
			a.End()
			wantEqual(t, "the third one continues", a.join().Continues(), true)
		})
	}
}

func TestAHostThatReturnsHasTheSameShares(t *testing.T) {
	runCase(t, "also more than its part", func(t *testing.T, c *cluster) {
		b := c.host("b").join()
		c.host("a").join()
		b.End()
		b.join()
		wantEqual(t, "shares of b", c.table().count("b"), Shares)
	})
}

func TestTheFirstHostAfterAnOutageAwaitsTheOthers(t *testing.T) {
	outage := func(hosts ...*testHost) {
		for _, h := range hosts {
			h.End()
		}
		time.Sleep(time.Minute)
	}
	for name, first := range map[string]func(c *cluster, a *testHost) *testHost{
		"the same process": func(_ *cluster, a *testHost) *testHost { return a },
		"a new process":    func(c *cluster, _ *testHost) *testHost { return c.host("a") },
	} {
		runCase(t, name, func(_ *testing.T, c *cluster) {
			a := c.host("a").join()
			outage(a, c.host("b").join())
			a = first(c, a).join()
			stepFor(5, a)
			c.wantHosts("a", "b")
			stepFor(1, a)
			c.wantHosts("a")
		})
	}
	runCase(t, "each time, if they return", func(t *testing.T, c *cluster) {
		a, b := c.host("a").join(), c.host("b").join()
		for range 10 {
			outage(a, b)
			stepFor(1, a.join())
			stepFor(1, a, b.join())
			wantEqual(t, "b continues", b.Continues(), true)
		}
	})
	runCase(t, "not for ever, if its memberships keep ending sooner", func(_ *testing.T, c *cluster) {
		a := c.host("a").join()
		outage(a, c.host("b").join())
		for range maxWaits {
			stepFor(1, a.join())
			c.wantHosts("a", "b")
			outage(a)
		}
		a.join().step()
		c.wantHosts("a")
	})
	runCase(t, "however many return before them", func(_ *testing.T, c *cluster) {
		var hosts []*testHost
		var names []string
		for i := range 2 * maxWaits {
			names = append(names, fmt.Sprint(i))
			hosts = append(hosts, c.host(names[i]).join())
		}
		outage(hosts...)
		for _, h := range hosts {
			h.join().step()
			c.wantHosts(names...)
		}
	})
}

func TestHostsThatKeepRestartingEvictADeadOne(t *testing.T) {
	for how, stop := range map[string]func(*testHost){"killed": (*testHost).End, "shut down": (*testHost).Leave} {
		for _, names := range []string{"aaaaa", "acaca", "acdef"} {
			for _, pause := range []time.Duration{time.Second, 5 * time.Minute} {
				runCase(t, fmt.Sprint(how, "/", names, "/", pause), func(t *testing.T, c *cluster) {
					c.host("b").join().End()
					time.Sleep(time.Minute)
					for i, name := range names {
						h := c.host(string(name)).join()
						h.step()
						stepFor(5, h)
						wantEqual(t, fmt.Sprint("b is a host after run ", i), c.table().Hosts["b"] != "", i < maxWaits)
						stop(h)
						time.Sleep(pause)
					}
				})
			}
		}
	}
}

func TestAWaitThatBeganByAFastClockEnds(t *testing.T) {
	now := time.Now()
	table := Decode(nil).join("b", "p", now)
	table.Awaited = map[string]waits{"b": {Count: maxWaits, LastBegan: now.Add(time.Hour).UnixMilli()}}
	_, overdue := table.await([]string{"b"}, now)
	wantEqual(t, "overdue hosts", len(overdue), 1)
}

func TestASlowHostStaysOut(t *testing.T) {
	for name, want := range map[string]struct {
		other string
		read  time.Duration
		err   error
		waits bool
	}{
		"just quick enough":      {"b", 1499 * time.Millisecond, nil, false},
		"too slow":               {"b", 1500 * time.Millisecond, nil, true},
		"not for its own record": {"a", 1500 * time.Millisecond, nil, false},
		"a failure is returned":  {"b", 0, errDown, false},
	} {
		runCase(t, name, func(t *testing.T, c *cluster) {
			c.host(want.other).join()
			a, waits := c.host("a"), false
			a.backend.Delay(faultkv.Scan, want.read)
			a.backend.Fail(faultkv.Scan, want.err)

			wantError(t, a.roster.AwaitFitness(t.Context(), a.id, func(error) { waits = true }), want.err)
			wantEqual(t, "waits", waits, want.waits)
		})
	}
}
