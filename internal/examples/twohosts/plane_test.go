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

func (c checked) CreateTopic(ctx context.Context, topic string) error { return c.produce(ctx, topic) }

func (c checked) Produce(ctx context.Context, topic, record string) error {
	return c.produce(ctx, topic, record)
}

func (c checked) Records(_ context.Context, topic string) ([]string, error) {
	values, err := c.log.Values(topic, 0)
	if errors.Is(err, memlog.ErrNotFound) {
		return nil, nil
	}
	return values, err
}

func (c checked) DeleteRecords(ctx context.Context, topic string, partition int, before int64) error {
	return c.Write(ctx, topic, func() error { return c.log.Trim(ctx, topic, partition, before) })
}

func (c checked) Entries(_ context.Context, topic string, partition int) (entries []hosttest.Entry, _ error) {
	err := c.log.WithPartition(topic, partition, func(p *memlog.Partition) {
		for _, r := range p.Records {
			entries = append(entries, hosttest.Entry{Offset: r.Offset, Record: string(r.Value)})
		}
	})
	if errors.Is(err, memlog.ErrNotFound) {
		return nil, nil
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

func openChecked(ctx context.Context, east, west *store.Cluster) (_, _ hosttest.Server, _ error) {
	var servers [2]checked
	for i, links := range []*store.Cluster{east, west} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, nil, err
		}

		b, own := newBroker(planePassword), &cutListener{Listener: listener}
		b.use(links)
		go b.network.listen(own)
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
	hosttest.Run(t, openChecked, &hosttest.Options{Host: true, Quiet: 150 * time.Millisecond})
}
