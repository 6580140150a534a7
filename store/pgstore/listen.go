package pgstore

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
)

// listener has one connection that receives the notifications for all stores of a pool. It is safe for concurrent use.
type listener struct {
	pools poolOrder

	mu     sync.Mutex
	stores map[string][]*Store // by channel
	// stop ends the goroutine, which runs while there are stores, and waits for it.
	stop func()
	// interrupt makes the goroutine look at stores again.
	interrupt context.CancelFunc
}

// add makes the listener announce the commits of others to a store.
func (l *listener) add(s *Store) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.stores) == 0 {
		l.start()
	}
	l.stores[s.channel] = append(l.stores[s.channel], s)
	l.interrupt()
}

func (l *listener) start() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { l.keepListening(ctx) })

	l.stores = map[string][]*Store{}
	l.interrupt = func() {}
	l.stop = func() {
		cancel()
		running.Wait()
	}
}

// remove undoes add, if that was called. After the last store, it closes the connection.
func (l *listener) remove(s *Store) {
	l.mu.Lock()
	stores, stop := l.stores[s.channel], func() {}
	if i := slices.Index(stores, s); i >= 0 {
		l.stores[s.channel] = slices.Concat(stores[:i], stores[i+1:])
		if len(stores) == 1 {
			delete(l.stores, s.channel)
		}
		if len(l.stores) == 0 {
			stop = l.stop
		}
		l.interrupt()
	}
	l.mu.Unlock()

	stop()
}

func (l *listener) storesOf(channel string) []*Store {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stores[channel]
}

func (l *listener) allStores() []*Store {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Concat(slices.Collect(maps.Values(l.stores))...)
}

// timeout returns the shortest Options.Timeout of the stores, and at most the default.
func (l *listener) timeout() time.Duration {
	shortest := defaultTimeout
	for _, s := range l.allStores() {
		shortest = min(shortest, s.opts.Timeout)
	}
	return shortest
}

// channels returns the channels of the stores, and a context that is done when they change.
func (l *listener) channels(ctx context.Context) ([]string, context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if ctx.Err() == nil {
		l.interrupt()
		ctx, l.interrupt = context.WithCancel(ctx)
	}
	return slices.Sorted(maps.Keys(l.stores)), ctx
}

// keepListening listens for notifications until ctx is done. It warns once for each outage.
func (l *listener) keepListening(ctx context.Context) {
	for first := true; first || sleep.For(ctx, longestPause) == nil; first = false {
		listened, err := l.listen(ctx)
		if ctx.Err() == nil && (listened || first) {
			for _, s := range l.allStores() {
				s.warn("no notifications arrive; watches poll until the connection is back", err)
			}
		}
	}
}

// listen passes on each notification, and returns when its connection fails.
func (l *listener) listen(ctx context.Context) (listened bool, err error) {
	pooled, err := l.pools.acquire(ctx, l.timeout())
	if err != nil {
		return false, err
	}
	conn := pooled.Hijack() // the pool can open another one in its place
	defer closeConnection(conn)

	var before []string
	for {
		channels, unchanged := l.channels(ctx)
		if err := l.subscribe(ctx, conn, before, channels); err != nil {
			return listened, err
		}
		listened, before = true, channels

		if err := l.announceUntilQuiet(unchanged, conn); err != nil {
			return true, err
		}
	}
}

// subscribe changes the channels of a connection; both lists are sorted. It also tests a connection that has been
// quiet: the network may have lost it without a word.
func (l *listener) subscribe(ctx context.Context, conn *pgx.Conn, before, channels []string) error {
	var statements strings.Builder
	for _, channel := range channels {
		statements.WriteString("listen " + channel + ";")
	}
	for _, channel := range missingFrom(channels, before) {
		statements.WriteString("unlisten " + channel + ";")
	}

	ctx, cancel := context.WithTimeout(ctx, l.timeout())
	defer cancel()
	if _, err := conn.Exec(ctx, statements.String()); err != nil {
		return err
	}

	for _, channel := range missingFrom(before, channels) {
		for _, s := range l.storesOf(channel) {
			s.watches.announce() // for the commits until now
		}
	}
	return nil
}

// missingFrom returns the channels that a sorted list lacks.
func missingFrom(sorted, channels []string) []string {
	return slices.DeleteFunc(slices.Clone(channels), func(channel string) bool {
		_, found := slices.BinarySearch(sorted, channel)
		return found
	})
}

// announceUntilQuiet passes on notifications. It returns nil if none has come for a while, or ctx is done.
func (l *listener) announceUntilQuiet(ctx context.Context, conn *pgx.Conn) error {
	for timeout := l.timeout(); ; {
		waiting, cancel := context.WithTimeout(ctx, timeout)
		notification, err := conn.WaitForNotification(waiting)
		ended := waiting.Err() != nil
		cancel()

		switch {
		case notification != nil:
			for _, s := range l.storesOf(notification.Channel) {
				if s.sender != notification.Payload {
					s.watches.announce()
				}
			}
		case err == nil: // the pool's OnNotification has got it
			for _, s := range l.allStores() {
				s.watches.announce()
			}
		}
		if ended {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
