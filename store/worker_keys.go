package store

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/internal/roster"
)

// keyFetcher opens secrets for a worker, which must not wait long for the [Keyring]. A key that does not
// come at once is requested in the background until it does.
type keyFetcher struct {
	c          *Cluster
	background *sync.WaitGroup

	life context.Context
	stop context.CancelFunc
	// cacheOnly is done, so the sealer uses only the keys that it has.
	cacheOnly context.Context

	mu      sync.Mutex
	missing map[string]error // by the id of the key
	// arrived is done when a missing key has come.
	arrived  context.Context
	announce context.CancelFunc
}

func newKeyFetcher(ctx context.Context, c *Cluster, background *sync.WaitGroup) *keyFetcher {
	f := &keyFetcher{c: c, background: background, missing: map[string]error{}}
	f.life, f.stop = context.WithCancel(ctx)
	if c.opts.StartWithoutKeys && c.sealer != nil {
		background.Go(func() { c.retryMissingKeys(f.life) })
	}

	cacheOnly, cancel := context.WithCancel(ctx)
	cancel()
	f.cacheOnly = cacheOnly
	return f
}

// rearm forgets the keys that have arrived so far. The caller must open all records again.
func (f *keyFetcher) rearm() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.arrived, f.announce = context.WithCancel(context.Background())
}

// arrival returns a context that is done when a missing key has arrived since rearm.
func (f *keyFetcher) arrival() context.Context {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.arrived
}

func (f *keyFetcher) openLink(ctx context.Context, l *linkRecord) ([]link.Config, error) {
	if err := f.fetch(ctx, l.Configs); err != nil {
		return nil, err
	}
	return f.c.openConfigs(f.cacheOnly, l)
}

// openMirror opens the configs of m. Those that can't be opened are null.
func (f *keyFetcher) openMirror(ctx context.Context, m *mirrorRecord) error {
	fetchErr := f.fetch(ctx, m.Configs)
	openErr := f.openMirrorFromCache(m)
	return cmp.Or(fetchErr, openErr)
}

func (f *keyFetcher) openMirrorFromCache(m *mirrorRecord) error {
	return f.c.openTopicConfigs(f.cacheOnly, m)
}

// fetch brings the keys of all sealed configs into the sealer's cache.
func (f *keyFetcher) fetch(ctx context.Context, configs []link.Config) error {
	if f.c.sealer == nil {
		return nil
	}
	for _, config := range configs {
		value := config.Value.Reveal()
		if !isSealed(value) {
			continue
		}
		id, _, err := splitSealed(value)
		if err == nil {
			err = f.fetchKey(ctx, id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *keyFetcher) fetchKey(ctx context.Context, id string) error {
	f.mu.Lock()
	err := f.missing[id]
	f.mu.Unlock()
	if err != nil {
		return err
	}

	if err = f.askBriefly(ctx, id); err == nil {
		return nil
	}

	err = fmt.Errorf("key %q is requested again until the keyring returns it: %w", id, err)
	f.mu.Lock()
	f.missing[id] = err
	f.mu.Unlock()
	f.background.Go(func() { f.awaitKey(id) })
	return err
}

// askBriefly waits for a key for pacing.ConfirmInterval at most, even if the keyring ignores its context.
func (f *keyFetcher) askBriefly(ctx context.Context, id string) error {
	if _, err := f.c.sealer.key(f.cacheOnly, id); err == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, pacing.ConfirmInterval)
	defer cancel()
	answer := make(chan error, 1)
	f.background.Go(func() {
		_, err := f.c.sealer.key(ctx, id)
		answer <- err
	})

	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (f *keyFetcher) awaitKey(id string) {
	for f.life.Err() == nil {
		sleep.For(f.life, pacing.ConfirmInterval)

		ctx, cancel := context.WithTimeout(f.life, roster.CallTimeout)
		_, err := f.c.sealer.key(ctx, id)
		cancel()
		if err != nil && (!f.c.opts.StartWithoutKeys || f.c.mayNeedKey(f.life, id)) {
			continue // the first failure was logged
		}
		if !f.c.opts.StartWithoutKeys { // otherwise the sealer knows the missing keys, and logs this
			f.c.logKeyIsBack(f.life, id)
		}

		f.mu.Lock()
		delete(f.missing, id)
		if err == nil { // otherwise no record needs the key any more
			f.announce()
		}
		f.mu.Unlock()
		return
	}
}
