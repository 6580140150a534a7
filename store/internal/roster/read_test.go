package roster

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
)

func TestAnyHostAlive(t *testing.T) {
	wantAlive := func(observer *testHost, want bool, wantErr error) {
		t := observer.t
		t.Helper()
		p, err := observer.roster.readPresence(t.Context())
		alive := false
		if err == nil {
			alive, err = observer.roster.anyAliveIn(t.Context(), p)
		}
		wantError(t, err, wantErr)
		wantEqual(t, "alive", alive, want)
	}

	runCase(t, "no hosts", func(_ *testing.T, c *cluster) { wantAlive(c.host(""), false, nil) })
	runCase(t, "an expired lease", func(_ *testing.T, c *cluster) {
		c.host("a").join()
		time.Sleep(7 * time.Second)
		wantAlive(c.host(""), false, nil)
	})
	runCase(t, "a live lease beside an expired one", func(_ *testing.T, c *cluster) {
		c.host("a").join()
		time.Sleep(7 * time.Second)
		c.host("b").join()
		wantAlive(c.host(""), true, nil)
	})
	runCase(t, "a lease that the observer can't check", func(_ *testing.T, c *cluster) {
		c.host("a").join()
		time.Sleep(7 * time.Second)
		wantAlive(c.hostWithoutLeases(""), true, nil)
	})
	runCase(t, "a heartbeat counts for six seconds", func(_ *testing.T, c *cluster) {
		a, observer := c.hostWithoutLeases("a").join(), c.host("")
		wantAlive(observer, true, nil)
		time.Sleep(5999 * time.Millisecond)
		wantAlive(observer, true, nil)
		time.Sleep(time.Millisecond)
		wantAlive(observer, false, nil)
		a.join()
		wantAlive(observer, true, nil)
	})
	for name, method := range map[string]faultkv.Methods{"a failed read": faultkv.Scan, "a failed check": faultkv.Alive} {
		runCase(t, name, func(_ *testing.T, c *cluster) {
			c.host("a").join()
			observer := c.host("")
			observer.backend.Fail(method, errDown)
			wantAlive(observer, false, errDown)
		})
	}
}

func TestCountHosts(t *testing.T) {
	runCase(t, "a dead host counts until it is evicted", func(t *testing.T, c *cluster) {
		c.host("a").join()
		time.Sleep(7 * time.Second)
		c.host("b").join()
		count, err := c.host("").roster.CountHosts(t.Context())
		wantError(t, err, nil)
		wantEqual(t, "hosts", count, 2)
	})
	runCase(t, "a failed read", func(t *testing.T, c *cluster) {
		observer := c.host("")
		observer.backend.Fail(faultkv.Scan, errDown)
		_, err := observer.roster.CountHosts(t.Context())
		wantError(t, err, errDown)
	})
}
