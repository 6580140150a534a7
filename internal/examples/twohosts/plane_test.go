package main

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

const planePassword = "plane-password"

// checked is a broker with the methods that package hosttest needs.
type checked struct {
	*broker
	// own accepts the connections of the other broker, and other those of this one.
	own, other *cutListener
}

var (
	_ hosttest.Outages  = checked{}
	_ hosttest.Comparer = checked{}
	_ hosttest.Trimmer  = checked{} // for such a server, the kit checks the errors of an outage too
)

func (c checked) LinkConfigs() []string {
	return []string{
		"bootstrap.servers", c.own.Addr().String(), "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="` + planePassword + `";`,
	}
}

func (c checked) CreateTopic(ctx context.Context, topic string) error {
	return c.create(ctx, topic, 1, nil)
}

func (c checked) Produce(ctx context.Context, topic, record string) error {
	return c.produce(ctx, topic, 0, nil, []byte(record))
}

func (c checked) Records(ctx context.Context, topic string) ([]string, error) {
	return c.values(ctx, topic, 0)
}

func (c checked) values(ctx context.Context, topic string, partition int) (values []string, _ error) {
	entries, err := c.Entries(ctx, topic, partition)
	for _, e := range entries {
		values = append(values, e.Record)
	}
	return values, err
}

func (c checked) DeleteRecords(ctx context.Context, topic string, partition int, before int64) error {
	return c.Write(ctx, topic, func() error { return c.log.Trim(ctx, topic, partition, before) })
}

func (c checked) Entries(ctx context.Context, topic string, partition int) (entries []hosttest.Entry, _ error) {
	records, err := c.consume(ctx, topic, partition)
	if errors.Is(err, memlog.ErrNotFound) {
		return nil, nil
	}
	for _, r := range records {
		entries = append(entries, hosttest.Entry{Offset: r.Offset, Key: string(r.Key), Record: string(r.Value), Tombstone: r.Value == nil})
	}
	return entries, err
}

func (c checked) SetCut(cut bool) { c.other.setCut(cut) }

// cutListener closes all connections while it is cut.
type cutListener struct {
	net.Listener

	mu    sync.Mutex
	cut   bool
	conns []net.Conn
}

func (l *cutListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, conn)
	if l.cut {
		conn.Close()
	}
	return conn, nil
}

func (l *cutListener) setCut(cut bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.cut = cut
	if cut {
		for _, conn := range l.conns {
			conn.Close()
		}
	}
}

// openChecked connects two brokers, each with its links and its storage.
func openChecked(ctx context.Context, clusters [2]*store.Cluster, logs [2]storage) (_, _ checked, _ error) {
	var servers [2]checked
	for i, links := range clusters {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return checked{}, checked{}, err
		}

		b, own := newBroker(logs[i], planePassword), &cutListener{Listener: listener}
		b.use(links)
		go acceptAll(own, b.network.accept)
		context.AfterFunc(ctx, func() {
			own.Close()
			own.setCut(true)
		})
		servers[i] = checked{broker: b, own: own}
	}

	servers[0].other, servers[1].other = servers[1].own, servers[0].own
	return servers[0], servers[1], nil
}

func TestDataPlane(t *testing.T) {
	t.Parallel()
	open := func(ctx context.Context, east, west *store.Cluster) (_, _ hosttest.Server, _ error) {
		return openChecked(ctx, [2]*store.Cluster{east, west}, [2]storage{&memoryStorage{}, &memoryStorage{}})
	}
	hosttest.Run(t, open, &hosttest.Options{Host: true, Quiet: 150 * time.Millisecond})
}
