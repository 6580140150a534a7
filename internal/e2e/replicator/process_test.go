package replicator

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

var (
	kills = flag.Int("replicator.kills", 1, "how often TestProcesses kills a process, and suspends one")
	other = flag.String("replicator.other", "", "the test `program` of another commit, which TestProcesses runs as one of its processes")
)

// child tells a process which host it is, in JSON.
type child struct {
	Name, Etcd, Brokers string   // a name and two URLs
	East, West          []string // addresses
}

const childEnv = "REPLICATOR_HOST"

func TestMain(m *testing.M) {
	if text := os.Getenv(childEnv); text != "" {
		var c child
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			panic(err)
		}
		fmt.Fprintln(os.Stderr, c.Name, c.run())
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// run is a host of west until the process is killed.
func (c *child) run() error {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { // the parent has ended
		io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	backend, err := openEtcd(c.Etcd)
	if err != nil {
		return err
	}
	login := kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism())
	from, err := connect(kgo.SeedBrokers(c.East...), login)
	if err != nil {
		return err
	}
	east, err := store.New("east", backend, &store.Options{Unencrypted: true, Host: c.Name + " for west", Topics: from.cluster})
	if err != nil {
		return err
	}
	h, err := New(Options{
		ClusterID: "west", Name: c.Name, Backend: backend, Brokers: c, Log: slog.New(slog.DiscardHandler),
		Client: []kgo.Opt{kgo.SeedBrokers(c.West...), login}, Peers: func(string) store.Peer { return east },
	})
	if err != nil {
		return err
	}
	return h.Run(ctx)
}

// Know implements [Brokers]: the brokers are in the test's process.
func (c *child) Know(ctx context.Context, topic string, since kv.Revision) error {
	query := url.Values{"topic": {topic}, "since": {strconv.FormatUint(uint64(since), 10)}}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Brokers+"?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("the brokers answer %s", answer.Status)
	}
	return nil
}

// Two processes share the mirror topics of a cluster. One is killed, one is suspended and wakes up.
// Nothing is lost or copied twice, and the other one goes on. One is killed during promotions and reversals, after
// which consumer groups go on where they were.
func TestProcesses(t *testing.T) {
	etcd := startEtcd(t).endpoint()
	w := newWorld(t, func(string) kv.Backend {
		b, err := openEtcd(etcd)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}, onlyLastSync...)
	east, west := w.clusters["east"], w.clusters["west"]
	brokers := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		since, _ := strconv.ParseUint(r.FormValue("since"), 10, 64)
		if west.brokers.Know(r.Context(), r.FormValue("topic"), kv.Revision(since)) != nil {
			rw.WriteHeader(http.StatusGatewayTimeout)
		}
	}))
	t.Cleanup(brokers.Close)
	start := func(name string) *exec.Cmd {
		text, err := json.Marshal(child{name, etcd, brokers.URL, east.fake.ListenAddrs(), west.fake.ListenAddrs()})
		w.check(err)
		cmd := exec.Command(os.Args[0])
		if name == "b" && *other != "" {
			cmd = exec.Command(*other)
		}
		cmd.Env, cmd.Stderr = append(os.Environ(), childEnv+"="+string(text)), os.Stderr
		_, err = cmd.StdinPipe()
		w.check(err)
		w.check(cmd.Start())
		t.Cleanup(func() {
			cmd.Process.Kill()
			cmd.Wait()
		})
		return cmd
	}
	east.run(east.newHost("host"))

	const topics = 20
	var ledgers [topics]ledger
	name := func(i int) string { return fmt.Sprint("t", i) }
	for i := range topics {
		east.createTopic(name(i), 1)
		west.mirror(name(i))
	}
	consumed := map[string]link.Verb{}
	for i := range 8 {
		topic := fmt.Sprint("consumed", i)
		consumed[topic] = []link.Verb{link.Promote, link.ReverseAndStart}[i%2]
		east.createTopic(topic, 1)
		w.check((&ledger{}).produce(east, topic, 0, 10))
		west.mirror(topic)
	}
	var producers sync.WaitGroup
	for i := range ledgers {
		producers.Go(func() { // until the topic is reversed
			for ledgers[i].produce(east, name(i), 0, 1) == nil {
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	// copied waits until each mirror topic has what its source has now.
	copied := func(what string) {
		begin := time.Now()
		time.Sleep(100 * time.Millisecond) // each source has news
		for i := range topics {
			want, err := east.client.ends(t.Context(), name(i))
			w.check(err)
			w.until(func() bool {
				has, err := west.client.ends(t.Context(), name(i))
				return err == nil && has[0] >= want[0]
			}, func() string { return name(i) + " is no longer copied" })
		}
		t.Logf("%s: all is copied after %v", what, time.Since(begin).Round(10*time.Millisecond))
	}
	kill := func(cmd *exec.Cmd) {
		w.check(cmd.Process.Kill())
		cmd.Wait()
	}
	a, b := start("a"), start("b")
	copied("two processes begin")
	time.Sleep(2 * time.Second) // they share the work
	for range *kills {
		kill(b)
		b = start("b")
		copied("one is killed, and started again at once")
		kill(b)
		copied("one is killed")
		b = start("b")
		copied("and started again")
		time.Sleep(2 * time.Second)
		w.check(a.Process.Signal(syscall.SIGSTOP))
		copied("one is suspended")
		w.check(a.Process.Signal(syscall.SIGCONT))
		time.Sleep(2 * time.Second)
		copied("and wakes up")
	}

	readAtEast := map[string][]string{}
	for topic := range consumed {
		readAtEast[topic] = east.consume("of-"+topic, topic, 5)
	}
	for i := range topics {
		west.verb(name(i), link.ReverseAndStart)
	}
	for topic, verb := range consumed {
		west.verb(topic, verb)
	}
	kill(a)
	start("a")
	producers.Wait()
	n := 0
	for i := range topics {
		east.status(name(i), link.MirrorActive)
		west.status(name(i), link.MirrorStopped)
		w.check(ledgers[i].produce(west, name(i), 0, 5))
		w.same(name(i))
		ledgers[i].check(west, name(i))
		n += len(ledgers[i].acknowledged)
	}
	for topic, first := range readAtEast {
		west.status(topic, link.MirrorStopped)
		west.wantRest("of-"+topic, topic, first)
	}
	t.Logf("%d records of %d topics are there, each once", n, topics)
}
