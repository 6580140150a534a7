package kafkasource

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// longestTimeout is the greatest one that the client accepts.
	longestTimeout = 15 * time.Minute
	// closeAfter is when the connection of an unused fetcher is closed.
	closeAfter = 10 * time.Second
)

// fetchers has the connections for fetches. A broker answers the requests of a connection in order, and a fetch waits
// for records, so each fetch under way has one of its own. A [host.Copier] makes only a few at a time.
type fetchers struct {
	opts []kgo.Opt

	mu        sync.Mutex
	addresses map[int32]string // by broker
	all       []*fetcher
	isClosed  bool
}

// fetcher is a client that only fetches, and only from its seed. So it has one connection.
type fetcher struct {
	client  *kgo.Client
	address string

	isBusy bool
	// freeAt is the end of the last fetch, or of its throttling, during which the broker does not read the connection.
	freeAt time.Time
}

func (all *fetchers) setBrokers(brokers []kmsg.MetadataResponseBroker) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if all.addresses == nil {
		all.addresses = map[int32]string{}
	}
	for _, b := range brokers {
		all.addresses[b.NodeID] = addressOf(&b)
	}
}

func addressOf(b *kmsg.MetadataResponseBroker) string {
	return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
}

// advertised returns a remark with the first addresses of the brokers, or "" if none is known.
func (all *fetchers) advertised() string {
	all.mu.Lock()
	defer all.mu.Unlock()

	addresses := slices.Sorted(maps.Values(all.addresses))
	if len(addresses) == 0 {
		return ""
	}
	return " (the advertised addresses include " + strings.Join(addresses[:min(len(addresses), 3)], ", ") + ")"
}

var errUnknownBroker = errors.New("the cluster has no such broker")

// fetch sends a request to a broker. Only ctx limits its time.
func (all *fetchers) fetch(ctx context.Context, broker int32, request *kmsg.FetchRequest) (*kmsg.FetchResponse, error) {
	f, err := all.take(broker)
	if err != nil {
		return nil, err
	}
	answer, err := request.RequestWith(ctx, f.client.SeedBrokers()[0])

	all.mu.Lock()
	defer all.mu.Unlock()
	f.isBusy, f.freeAt = false, time.Time{} // after an error, the connection may hang in its handshake
	if err == nil {
		f.freeAt = time.Now().Add(time.Duration(answer.ThrottleMillis) * time.Millisecond)
	}
	all.closeUnused()
	return answer, err
}

// take returns the oldest free fetcher of a broker, so that those of a busy moment become unused.
func (all *fetchers) take(broker int32) (*fetcher, error) {
	all.mu.Lock()
	defer all.mu.Unlock()

	address, isKnown := all.addresses[broker]
	switch {
	case all.isClosed:
		return nil, kgo.ErrClientClosed
	case !isKnown:
		return nil, errUnknownBroker
	}
	for _, f := range all.all {
		if f.address == address && !f.isBusy && !time.Now().Before(f.freeAt) {
			f.isBusy = true
			return f, nil
		}
	}

	client, err := kgo.NewClient(slices.Concat(all.opts, []kgo.Opt{
		kgo.SeedBrokers(address), kgo.RequestTimeoutOverhead(longestTimeout), kgo.BrokerMaxReadBytes(1 << 30), kgo.MetadataMaxAge(time.Hour),
	})...)
	if err != nil {
		return nil, err
	}
	f := &fetcher{client: client, address: address, isBusy: true}
	all.all = append(all.all, f)
	return f, nil
}

// closeUnused needs the mutex.
func (all *fetchers) closeUnused() {
	all.all = slices.DeleteFunc(all.all, func(f *fetcher) bool {
		isUnused := all.isClosed || !f.isBusy && time.Since(f.freeAt) > closeAfter
		if isUnused {
			f.client.Close()
		}
		return isUnused
	})
}

func (all *fetchers) close() {
	all.mu.Lock()
	defer all.mu.Unlock()

	all.isClosed = true
	all.closeUnused()
}
