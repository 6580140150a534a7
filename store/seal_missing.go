package store

import (
	"context"
	"crypto/cipher"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/internal/secrets"
)

// With [Options].StartWithoutKeys, a cluster works while keys are missing. It remembers them, so that it can show them,
// and so that reads of mirror topics don't each wait for a silent keyring. Without the option, no key counts as missing.

const (
	// keyTimeout is how long a request waits for the keyring.
	keyTimeout = 10 * time.Second
	// After a failed request, calls get its error for keyPauseFactor times as long as it took, and for maxKeyPause at most.
	keyPauseFactor = 10
	maxKeyPause    = 30 * time.Second
)

// missingKey is a key whose last request has failed.
type missingKey struct {
	since, retryAt time.Time
	err            error
	// lastAnswer is the error of the last call that the keyring has answered, however late.
	lastAnswer error
}

// requestUnlessPaused is request, but returns the last error of a missing key until its pause has ended.
func (s *sealer) requestUnlessPaused(ctx context.Context, id string) (cipher.AEAD, error) {
	s.mu.Lock()
	m, isMissing := s.missing[id]
	isPaused := realNow().Before(m.retryAt)
	if isMissing && !isPaused {
		m.retryAt = realNow().Add(keyTimeout) // only this call waits
		s.missing[id] = m
	}
	s.mu.Unlock()

	if isPaused {
		return nil, m.err
	}
	return s.request(ctx, id)
}

// request waits for a key for keyTimeout at most, even if the keyring ignores its context. It notes whether the key is
// missing.
func (s *sealer) request(ctx context.Context, id string) (cipher.AEAD, error) {
	call := s.joinOrCall(ctx, id)
	limited, cancel := context.WithDeadline(ctx, call.began.Add(keyTimeout))
	defer cancel()

	var err error
	select {
	case <-call.done:
		if call.ctxErr == nil {
			err = call.err
		} else if call.err != nil && errors.Is(call.ctxErr, context.Canceled) && ctx.Err() == nil {
			return s.request(ctx, id)
		}
	case <-limited.Done():
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	m, wasMissing := s.missing[id]
	switch k, known := s.known.Load(id); {
	case known:
		return k.(cipher.AEAD), nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err == nil && m.lastAnswer != nil:
		err = fmt.Errorf("%w %q within %v; its last answer: %w", errNoKey, id, keyTimeout, m.lastAnswer)
	case err == nil:
		err = fmt.Errorf("%w %q within %v", errNoKey, id, keyTimeout)
	}

	if !wasMissing {
		m.since = call.began
	}
	m.err = err
	m.retryAt = realNow().Add(min(keyPauseFactor*realNow().Sub(call.began), maxKeyPause))
	s.missing[id] = m
	return nil, err
}

func (s *sealer) forgetMissing(id string) (wasMissing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, wasMissing = s.missing[id]
	delete(s.missing, id)
	return wasMissing
}

func (c *Cluster) logKeyIsBack(ctx context.Context, id string) {
	c.opts.Logger.LogAttrs(ctx, slog.LevelInfo, "a missing key is back", slog.String("cluster", c.id), slog.String("key_id", id))
}

// missingKeys returns a copy of the missing keys, by id.
func (c *Cluster) missingKeys() map[string]missingKey {
	if c.sealer == nil {
		return nil
	}
	c.sealer.mu.Lock()
	defer c.sealer.mu.Unlock()
	return maps.Clone(c.sealer.missing)
}

func (s hostSeam) KeyOutage() (since time.Time, err error) {
	missing := s.c.missingKeys()
	for _, id := range slices.Sorted(maps.Keys(missing)) {
		if err == nil || missing[id].since.Before(since) {
			since = missing[id].since
		}
		err = errors.Join(err, secrets.HideLoginsIn(missing[id].err))
	}
	return since, err
}

// textOfMissingKey returns the API's message for a link that needs a missing key, and "" for any other.
func (c *Cluster) textOfMissingKey(l *linkRecord) string {
	missing := c.missingKeys()
	if len(missing) == 0 {
		return ""
	}
	for _, config := range l.Configs {
		if id, _, err := splitSealed(config.Value.Reveal()); err == nil && missing[id].err != nil {
			return "The secrets of the link are sealed with a key that the server's keyring does not return. The link goes on when the key is back."
		}
	}
	return ""
}

// retryMissingKeys requests the missing keys until ctx is done. That also renews their pauses, so no other call waits
// for a silent keyring.
func (c *Cluster) retryMissingKeys(ctx context.Context) {
	defer c.sealer.cancelCalls()
	for sleep.For(ctx, pacing.ConfirmInterval) == nil {
		var requests sync.WaitGroup
		for id := range c.missingKeys() {
			requests.Go(func() {
				if _, err := c.sealer.request(ctx, id); err != nil && !c.mayNeedKey(ctx, id) {
					c.sealer.forgetMissing(id)
				}
			})
		}
		requests.Wait()
	}
}

// mayNeedKey reports false for a key that is known to be neither current nor in use, such as that of a rejected import.
func (c *Cluster) mayNeedKey(ctx context.Context, id string) bool {
	if id == c.sealer.keys.Current() {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, keyTimeout)
	defer cancel()
	rec, err := c.backend.Get(ctx, c.key(keySealKey, id))
	return err != nil || rec.Revision != 0
}
