//go:build unix

package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// The active process of east freezes. Copying resumes in both directions, also to an INBOUND half, before it wakes.
// Then a deployment replaces its successor.
func TestStandbyTakesOver(t *testing.T) {
	t.Parallel()
	east, west := startPair(t, postgres.NewForTest(t, "fsync=off"), "east"), startProcess(t, "west")
	old, standby := east.roles()

	linkBothWays(east.process, west)
	orders, ordersCopy := mirrored(east.process, west, "orders")
	east.createLink("push", west, "link.mode", "DESTINATION", "connection.mode", "INBOUND")
	west.createLink("push", east.process, east.connection("link.mode", "SOURCE")...)
	clicks, clicksCopy := topic{west, "push", "clicks"}, topic{east.process, "push", "clicks"}
	clicks.produce("one")
	clicksCopy.mirror("clicks")
	clicksCopy.gets("one")

	standby.passes("/health")
	standby.refusesAll()

	old.signal(syscall.SIGSTOP)
	standby.passes("/active")
	late := make(chan error, 1)
	go func() { late <- topic{old.process, "dr", "orders"}.tryProduce("late") }()
	orders.produce("two")
	clicks.produce("two")
	ordersCopy.gets("one", "two")
	clicksCopy.gets("one", "two")

	old.signal(syscall.SIGCONT)
	old.exits(1, "another process has taken over the log")
	if <-late == nil {
		t.Error("the old process has acknowledged a record after the takeover")
	}

	current, next := east.roles()
	current.signal(syscall.SIGTERM)
	current.exits(0, "")
	next.passes("/active")
	if err := clicksCopy.tryProduce("own"); err == nil || !strings.Contains(err.Error(), "409") {
		t.Errorf("a producer of a mirror topic gets %v, want 409", err)
	}

	orders.produce("three")
	ordersCopy.gets("one", "two", "three")
	ordersCopy.verb(link.ReverseAndStart)
	ordersCopy.becomes(link.MirrorStopped)
	ordersCopy.produce("four")
	orders.gets("one", "two", "three", "four")
	east.passes("/health")
}

// refusesAll checks a process that is not active.
func (i *instance) refusesAll() {
	i.Helper()
	for _, path := range []string{"/active", "/topics/orders", "/kafka/v3/clusters/" + i.id + "/links"} {
		if err := i.get(path); err == nil || !strings.Contains(err.Error(), "503") {
			i.Errorf("GET %s returns %v, want 503", path, err)
		}
	}

	other := newNetwork(nil, "password of "+i.id)
	if _, err := other.open(i.Context(), i.address, greeting{Login: other.login}); !errors.Is(err, store.ErrPeerUnreachable) {
		i.Errorf("another cluster gets %v, want ErrPeerUnreachable", err)
	}
}

// A deployment with a wrong setting must fail before it stops the old process.
func TestWrongSettingEndsTheStart(t *testing.T) {
	t.Parallel()
	east := newPair(t, postgres.NewForTest(t, "fsync=off"), "east")
	east.start(0).passes("/active")
	linkBothWays(east.process, startProcess(t, "west"))

	for name, c := range map[string]struct{ id, env, want string }{
		"another cluster":  {"north", passwordVariable + "=secret", `belongs to another cluster, "east"`},
		"another key":      {"east", keyVariable + "=" + strings.Repeat("00", 32), "sealed"},
		"a malformed key":  {"east", keyVariable + "=secret", "set TWOHOSTS_KEY"},
		"no password":      {"east", passwordVariable + "=", "set TWOHOSTS_PASSWORD"},
		"an empty URL":     {"east", urlVariable + "=", "set TWOHOSTS_POSTGRES"},
		"a malformed URL":  {"east", urlVariable + "=secret", "set TWOHOSTS_POSTGRES"},
		"no such database": {"east", urlVariable + "=" + east.database + " dbname=none password=secret", "3D000"},
		"no such role":     {"east", urlVariable + "=" + east.database + " user=none password=secret", "28000"},
	} {
		i := east.launch(c.id, c.env)
		i.exits(1, c.want)
		if i.url != "" || strings.Contains(i.stderr.String(), "secret") {
			t.Errorf("with %s, the process has listened or shown a secret: %q\n%s", name, i.url, &i.stderr)
		}
	}
	east.passes("/active")
}

func newDeepServer(t *testing.T) *postgres.Server {
	postgres.SkipUnlessDeep(t)
	t.Parallel()
	return postgres.NewForTest(t, "max_connections=500")
}

// The Run of the woken process can take the host's name from its successor. Then both exit, and are restarted.
func TestDeepPostgresFreezeBeforeRun(t *testing.T) {
	east, west := newPair(t, newDeepServer(t), "east"), startProcess(t, "west")
	first := east.start(0)
	first.passes("/active")
	linkBothWays(east.process, west)
	source, mirror := mirrored(east.process, west, "orders")

	frozen := east.start(1, childEnv+"=freezing")
	first.signal(syscall.SIGTERM)
	first.exits(0, "")
	east.finds(`select from pglog.owner where number = 2`)
	east.start(0).passes("/active")
	source.produce("two")
	mirror.gets("one", "two")

	frozen.signal(syscall.SIGCONT)
	frozen.exits(1, "another process has taken over the log")
	mirror.eventually(func() error { // a reversal ends only if a host of east works
		east.supervise()
		return reverse(source, mirror)
	})
	mirror.produce("three")
	source.gets("one", "two", "three")
	east.passes("/health")
}

// finds waits until a query returns a row.
func (p *pair) finds(query string) {
	p.Helper()
	p.eventually(func() error {
		rows, err := execSQL(p.Context(), p.database, query)
		if err == nil && rows == 0 {
			return fmt.Errorf("no row for: %s", query)
		}
		return err
	})
}

func TestDeepPostgresFailedRunReleasesTheLog(t *testing.T) {
	east, west := newPair(t, newDeepServer(t), "east"), startProcess(t, "west")
	active := east.start(0)
	active.passes("/active")
	linkBothWays(east.process, west)
	mirrored(west, east.process, "orders") // so Run has its name

	pool, err := pgxpool.New(t.Context(), east.database)
	east.check(err)
	defer pool.Close()
	links, err := pgstore.Open(t.Context(), pool, "links", nil)
	east.check(err)
	defer links.Close()
	key, err := hex.DecodeString(testKey)
	east.check(err)
	b := newBroker(&memoryStorage{}, "")
	sameName, err := host.New("east", hostName, links, b, &store.Options{Keyring: store.FixedKeys("1", map[string][]byte{"1": key})})
	east.check(err)
	b.use(sameName.Cluster())

	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- sameName.Run(ctx, nil) }()
	active.exits(1, hostName)
	cancel()
	east.check(<-ended)
	east.finds(`select where pglog.ownership() = 'released'`)
}

// PostgreSQL crashes, and stays away for longer than a takeover needs. A third process starts meanwhile.
func TestDeepPostgresOutageEndsNoProcess(t *testing.T) {
	server := newDeepServer(t)
	east, west := startPair(t, server, "east"), startProcess(t, "west")
	active, standby := east.roles()
	linkBothWays(east.process, west)
	source, mirror := mirrored(east.process, west, "orders")

	east.check(server.Kill())
	time.Sleep(15 * time.Second)
	for _, i := range []*instance{active, standby} {
		i.check(i.get("/live"))
		i.refusesAll()
		if i.get("/health") == nil {
			t.Error("a process is healthy without its database")
		}
	}

	restarted := make(chan error, 1)
	time.AfterFunc(3*time.Second, func() { restarted <- server.Start() })
	third := east.launch("east")
	east.check(<-restarted)

	for _, i := range []*instance{active, standby, third} {
		i.passes("/health")
	}
	source.produce("two")
	mirror.gets("one", "two")
	east.finds(`select from pglog.owner where number = 1`)
}

// Only the active process loses the database, so it can't learn that it is replaced. The other cluster must leave it.
func TestDeepPostgresActiveProcessIsCutOff(t *testing.T) {
	server := newDeepServer(t)
	east, west := newPair(t, server, "east"), startProcess(t, "west")
	name, err := postgres.NewName(server)
	east.check(err)
	defer name.Close()

	old := east.start(0, urlVariable+"="+strings.Replace(east.database, server.ConnString(), name.ConnString(), 1))
	old.passes("/active")
	linkBothWays(east.process, west)
	source, mirror := mirrored(east.process, west, "orders")

	east.check(name.Close())
	east.finds(`select pg_terminate_backend(pid) from pg_stat_activity where usename = user and pid <> pg_backend_pid()`)
	east.start(1).passes("/active")
	old.refusesAll()
	source.produce("two")
	mirror.gets("one", "two")
}

// This test prints how long producers wait for a takeover, with 100 source topics and their mirror topics.
func TestDeepPostgresTakeoverTimes(t *testing.T) {
	postgres.SkipUnlessDeep(t)
	server := postgres.NewForTest(t, "max_connections=500")
	east, west := startPair(t, server, "east"), startPair(t, server, "west")
	linkBothWays(east.process, west.process)
	const topics = 100
	on := func(p *process, i int) topic { return topic{p, "dr", fmt.Sprint("t", i)} }
	for i := range topics {
		mirrored(east.process, west.process, on(east.process, i).name)
	}

	records := []string{"one"}
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL, syscall.SIGSTOP} {
		old, standby := east.roles()
		record := fmt.Sprint(len(records))
		records = append(records, record)

		begin := time.Now()
		old.signal(signal)
		standby.passes("/active")
		on(standby.process, 0).produce(record)
		first := time.Since(begin)
		for i := 1; i < topics; i++ {
			on(standby.process, i).produce(record)
		}
		all := time.Since(begin)
		for i := range topics {
			on(west.process, i).gets(records...)
		}
		t.Logf("%v: the first record is accepted after %.1f s, one of each topic after %.1f s, and all are copied after %.1f s",
			signal, first.Seconds(), all.Seconds(), time.Since(begin).Seconds())
	}
}
