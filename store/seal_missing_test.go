package store_test

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// keysFunc is a keyring whose current key is 2.
type keysFunc func(id string) ([]byte, error)

func (keysFunc) Current() string { return "2" }

func (f keysFunc) Key(_ context.Context, id string) ([]byte, error) { return f(id) }

func (s *scripted) startWithoutKeys(keys store.Keyring) {
	s.restart(func(o *store.Options) { o.Keyring, o.StartWithoutKeys = keys, true })
}

func (s *scripted) createWithSecret(topic string) (store.MirrorResult, error) {
	request := &link.CreateMirrorRequest{SourceTopicName: topic, Configs: []link.Config{link.NewConfig(skip, "secret")}}
	return s.cluster.CreateMirror(s.t.Context(), "L", request, nil)
}

func TestStartWithoutKeys(t *testing.T) {
	errDown := errors.New("the key service is down")
	down := keysFunc(func(string) ([]byte, error) { return nil, errDown })
	withSealedTopic := func(name string, run func(*testing.T, *scripted)) {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.startWithoutKeys(&keyService{current: "1"})
			s.must(s.createWithSecret("T"))
			run(t, s)
		})
	}

	withSealedTopic("the error names the option", func(t *testing.T, s *scripted) {
		_, err := store.New("a", s.backend, &store.Options{Keyring: down})
		wantErrorIs(t, err, store.ErrSealed)
		wantErrorIs(t, err, errDown)
		wantPhrase(t, err, "Options.StartWithoutKeys")
	})

	withSealedTopic("a wrong key fails the start, also beside a missing one", func(t *testing.T, s *scripted) {
		for wrong, size := range map[string]int{"1": 32, "2": 31} {
			keys := keysFunc(func(id string) ([]byte, error) {
				if id == wrong {
					return make([]byte, size), nil
				}
				return nil, errDown
			})
			wantErrorIs(t, second(store.New("a", s.backend, &store.Options{Keyring: keys, StartWithoutKeys: true})), store.ErrSealed)
		}
		wantErrorIs(t, second(store.New("a", s.backend, &store.Options{StartWithoutKeys: true})), store.ErrSealed)
	})

	withSealedTopic("a keyring that ignores its context is waited for once", func(t *testing.T, s *scripted) {
		back, began := make(chan struct{}), time.Now()
		s.startWithoutKeys(keysFunc(func(id string) ([]byte, error) {
			<-back
			return bytes.Repeat([]byte(id), 32), nil
		}))
		s.must(s.alter(link.Failover))
		wantErrorIs(t, second(s.createWithSecret("U")), store.ErrSealed)
		wantValue(t, "the wait", time.Since(began), 10*time.Second)

		close(back)
		time.Sleep(30 * time.Second)
		s.must(s.createWithSecret("U"))
	})

	withSealedTopic("a wrong key that comes later is not kept", func(t *testing.T, s *scripted) {
		answer := down
		s.startWithoutKeys(keysFunc(func(id string) ([]byte, error) { return answer(id) }))
		answer = func(string) ([]byte, error) { return make([]byte, 32), nil }
		s.must(s.alter(link.Pause))
		wantPhrase(t, second(s.seam().KeyOutage()), "is not the one that sealed")

		answer = func(id string) ([]byte, error) { return bytes.Repeat([]byte(id), 32), nil }
		s.must(s.alter(link.Resume))
		wantValue(t, "the secret", revealed(s.startWork(s.seam().Work(t.Context(), nil)).after(0).has["T"].Mirror.Configs, skip), "secret")
	})

	withSealedTopic("a key is not missed after another process has replaced it", func(t *testing.T, s *scripted) {
		s.startWithoutKeys(keysFunc(func(id string) ([]byte, error) {
			if id == "1" {
				return nil, errDown
			}
			return bytes.Repeat([]byte(id), 32), nil
		}))
		first := s.seam()
		s.startWork(s.seam().Work(t.Context(), nil)).after(5 * time.Second)
		wantErrorIs(t, second(first.KeyOutage()), errDown)

		s.startWithoutKeys(&keyService{current: "2"})
		s.must(s.cluster.Reseal(t.Context(), nil))
		time.Sleep(2500 * time.Millisecond)
		for range 20 {
			wantErrorIs(t, second(first.KeyOutage()), nil)
			time.Sleep(time.Second)
		}
	})

	runScripted(t, "a topic from before the keyring fails over", func(t *testing.T, s *scripted) {
		s.must(s.createWithSecret("T"))
		s.startWithoutKeys(down)
		s.must(s.alter(link.Failover))
	})
}

// waitingKeys is a keyring that returns a key unless the function fails. Its current key is 2.
type waitingKeys func(context.Context) error

func (waitingKeys) Current() string { return "2" }

func (wait waitingKeys) Key(ctx context.Context, id string) ([]byte, error) {
	if err := wait(ctx); err != nil {
		return nil, err
	}
	return bytes.Repeat([]byte(id), 32), nil
}

func TestASlowKeyringCountsAsBack(t *testing.T) {
	for name, keys := range map[string]waitingKeys{
		"it heeds its context":   func(ctx context.Context) error { return sleep.For(ctx, time.Minute) },
		"it ignores its context": func(context.Context) error { time.Sleep(time.Minute); return nil },
	} {
		runScripted(t, name+", with Work", func(t *testing.T, s *scripted) {
			s.startWithoutKeys(keys)
			s.startWork(s.seam().Work(t.Context(), nil)).after(62 * time.Second)
			wantErrorIs(t, second(s.seam().KeyOutage()), nil)
			time.Sleep(time.Minute) // the other calls end
		})
		runScripted(t, name+", without Work", func(t *testing.T, s *scripted) {
			s.startWithoutKeys(keys)
			time.Sleep(30 * time.Second)
			wantErrorIs(t, second(s.createWithSecret("T")), store.ErrSealed)
			time.Sleep(time.Minute)
			s.must(s.createWithSecret("T"))
		})
	}

	runScripted(t, "a slow error is shown", func(t *testing.T, s *scripted) {
		errDenied := errors.New("denied")
		s.startWithoutKeys(waitingKeys(func(ctx context.Context) error { return errors.Join(sleep.For(ctx, 15*time.Second), errDenied) }))
		s.startWork(s.seam().Work(t.Context(), nil)).after(time.Minute)
		wantErrorIs(t, second(s.seam().KeyOutage()), errDenied)
	})
}

func TestCallsOfAHangingKeyringDoNotPileUp(t *testing.T) {
	for name, tt := range map[string]struct {
		heedsContext bool
		maxCalls     int32
		noticedIn    time.Duration
	}{
		"it heeds its context":   {true, 2, 12 * time.Second},
		"it ignores its context": {false, 30, 15 * time.Minute},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			var hanging atomic.Int32
			back := time.Now().Add(time.Hour)
			s.startWithoutKeys(waitingKeys(func(ctx context.Context) error {
				if time.Now().After(back) {
					return nil
				}
				if !tt.heedsContext {
					ctx = t.Context()
				}
				hanging.Add(1)
				defer hanging.Add(-1)
				<-ctx.Done()
				return ctx.Err()
			}))
			s.startWork(s.seam().Work(t.Context(), nil)).after(time.Until(back))
			wantErrorIs(t, second(s.seam().KeyOutage()), store.ErrSealed)
			if n := hanging.Load(); n > tt.maxCalls {
				t.Errorf("after an hour %d calls hang, want at most %d", n, tt.maxCalls)
			}

			time.Sleep(tt.noticedIn)
			wantErrorIs(t, second(s.seam().KeyOutage()), nil)
		})
	}
}
