package etcdstore_test

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

func open(t kvtest.TB, c *clientv3.Client, prefix string) *etcdstore.Store {
	s, err := etcdstore.Open(c, &etcdstore.Options{Prefix: prefix})
	if err != nil {
		t.Fatalf("%v", err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// setDefaultFlags sets the flags that the command line lacks.
func setDefaultFlags() (err error) {
	flag.Parse()

	// Each test has its own servers, and mostly waits for them.
	defaults := map[string]string{"test.parallel": "8"}
	if testing.Short() {
		// Under the race detector the servers need the CPU. With more tests at once, a watch of the contract can wait
		// longer than kvtest allows.
		defaults["test.parallel"] = "4"
	}
	if os.Getenv("RAPID_CHECKS") == "" {
		// Each random script watches from old revisions, where etcd looks only every 100 ms.
		defaults["rapid.checks"] = "20"
	}

	flag.Visit(func(given *flag.Flag) { delete(defaults, given.Name) })
	for name, value := range defaults {
		err = errors.Join(err, flag.Set(name, value))
	}
	return err
}

// slowCases are the cases of the contract that mostly wait. Each has a server of its own, and runs beside the others.
var slowCases = regexp.MustCompile(`other-history|silent|counter|model`)

// waitingCases mostly wait too, but neither compact nor stop their server. They share it, beside each other.
var waitingCases = regexp.MustCompile(`/C(1|2|4|6|8|9|10|11|12|15)_|leases-expire|watch-(any|large|many-changes)`)

// place is where a store has its records.
type place struct {
	server *replaceable
	prefix string
}

func TestContract(t *testing.T) {
	t.Parallel()
	shared := startReplaceable(t)
	var stores atomic.Int64
	var places, ownServers sync.Map
	placeOf := func(b kv.Backend) place {
		p, _ := places.Load(b)
		return p.(place)
	}

	kvtest.Run(t, func(tb kvtest.TB) kv.Backend {
		if t, ok := tb.(*testing.T); ok && slowCases.MatchString(t.Name()) {
			t.Parallel()
			ownServers.Store(t.Name(), startReplaceable(t))
		} else if ok && waitingCases.MatchString(t.Name()) {
			t.Parallel()
		}
		server, _ := ownServers.LoadOrStore(tb.Name(), shared)

		p := place{server.(*replaceable), fmt.Sprintf("test %d/", stores.Add(1))}
		s := open(tb, p.server.client, p.prefix)
		places.Store(s, p)
		return s
	}, kvtest.Caps{
		SharedRevisions: true,
		Compact: func(tb kvtest.TB, b kv.Backend) {
			// etcd keeps the changes of the revision that it compacts to.
			c := placeOf(b).server.client
			resp, err := c.Put(tb.Context(), "elsewhere", "")
			if err == nil {
				_, err = c.Compact(tb.Context(), resp.Header.Revision)
			}
			if err != nil {
				tb.Fatalf("%v", err)
			}
		},
		OpenAgain: func(tb kvtest.TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend {
			p := placeOf(b)
			return open(tb, wrappedClient(tb, p.server.client.Endpoints()[0], wrap), p.prefix)
		},
		Fork: func(tb kvtest.TB, b kv.Backend) (kv.Backend, func()) {
			p := placeOf(b)
			return p.server.fork(tb, p.prefix)
		},
		SilenceLimit: 2 * time.Minute,
		Reopen: func(tb kvtest.TB, b kv.Backend) kv.Backend {
			if err := b.Close(); err != nil {
				tb.Fatalf("%v", err)
			}
			p := placeOf(b)
			s := open(tb, p.server.client, p.prefix)
			places.Store(s, p)
			return s
		},
	})
}

// TestCluster: what a cluster does on etcd.
func TestCluster(t *testing.T) {
	t.Parallel()
	c := newClient(t, startServer(t))
	n := 0
	storetest.Run(t, func(tb kvtest.TB) kv.Backend {
		n++
		return open(tb, c, fmt.Sprintf("cluster %d/", n))
	})
}
