package store_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestIDsOfKeys(t *testing.T) {
	for name, c := range map[string]struct {
		id   string
		want error
	}{
		"the longest":  {strings.Repeat("k", 128), nil},
		"too long":     {strings.Repeat("k", 129), store.ErrSealed},
		"with a slash": {"a/b", store.ErrSealed},
	} {
		t.Run(name, func(t *testing.T) {
			wantErrorIs(t, second(store.New("a", newBackend(), &store.Options{Keyring: newRing(c.id)})), c.want)
		})
	}
}

func TestOpeningWarnsOfSecretsFromBeforeTheKeyring(t *testing.T) {
	plain, withSecret := fromB(), fromB("ssl.truststore.password", "Zq-secret")
	for name, c := range map[string]struct {
		first       store.Keyring
		links       []*link.CreateRequest
		wantWarning bool
	}{
		"an unencrypted secret":   {nil, []*link.CreateRequest{withSecret}, true},
		"only in the second link": {nil, []*link.CreateRequest{plain, withSecret}, true},
		"a sealed secret":         {newRing("1"), []*link.CreateRequest{withSecret}, false},
		"no secret, and no key":   {nil, []*link.CreateRequest{plain}, false},
		"no secret to seal":       {newRing("1"), []*link.CreateRequest{plain}, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := &workRig{t: t, store: newBackend()}
			before := withAgreeable(t, r.store, c.first)
			for i, request := range c.links {
				r.check(before.CreateLink(t.Context(), "L"+strconv.Itoa(i), request, nil))
			}

			r.check(store.New("a", r.store, &store.Options{Keyring: newRing("1"), Logger: slog.New(slog.NewTextHandler(&r.log, nil))}))
			wantValue(t, "a warning", r.log.has("before a Keyring was set"), c.wantWarning)
		})
	}
}

func TestWorkYieldsATopicAgainWhenItsKeyArrives(t *testing.T) {
	runScripted(t, "a new key", func(t *testing.T, s *scripted) {
		keys := &keyService{current: "1"}
		s.restart(func(o *store.Options) { o.Keyring = keys })
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		keys.down.Store(true)

		s.restart(func(o *store.Options) { o.Keyring = &keyService{current: "2"} })
		request := &link.CreateMirrorRequest{SourceTopicName: "T", Configs: []link.Config{link.NewConfig(skip, "secret")}}
		s.must(s.cluster.CreateMirror(t.Context(), "L", request, nil))
		wantValue(t, "null without the key", loop.after(0).has["T"].Mirror.Configs[0].Null, true)
		wantValue(t, "the cause is logged", s.logged.has("is requested again"), true)

		keys.down.Store(false)
		wantValue(t, "value", revealed(loop.after(time.Second).has["T"].Mirror.Configs, skip), "secret")
	})
}

// onDisk is a backend that store.New can't recognize as one in memory.
type onDisk struct{ kv.Backend }

func (b onDisk) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	return b.Backend.Scan(context.Background(), r)
}

func TestADurableBackendNeedsAKeyring(t *testing.T) {
	for name, c := range map[string]struct {
		backend kv.Backend
		opts    *store.Options
		want    error
	}{
		"no options":            {onDisk{newBackend()}, nil, store.ErrSealed},
		"only StartWithoutKeys": {onDisk{newBackend()}, &store.Options{StartWithoutKeys: true}, store.ErrSealed},
		"a keyring":             {onDisk{newBackend()}, &store.Options{Keyring: newRing("1")}, nil},
		"Unencrypted":           {onDisk{newBackend()}, &store.Options{Unencrypted: true}, nil},
		"in memory":             {newBackend(), nil, nil},
		"in memory, wrapped":    {struct{ kv.Backend }{newBackend()}, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			wantErrorIs(t, second(store.New("a", c.backend, c.opts)), c.want)
		})
	}
}

func TestUnencryptedOpensNoSealedStore(t *testing.T) {
	r := &workRig{t: t, store: newBackend()}
	both, err := store.New("a", r.store, &store.Options{Keyring: newRing("1"), Unencrypted: true})
	wantErrorIs(t, err, nil)
	r.check(both.CreateLink(t.Context(), "L", fromB("ssl.truststore.password", "Zq-secret"), &store.CreateLinkOptions{SkipRemote: true}))

	wantErrorIs(t, second(store.New("a", r.store, &store.Options{Unencrypted: true})), store.ErrSealed)
}

func TestFixedKeys(t *testing.T) {
	key := []byte("Zq-a key of 32 bytes from a safe")
	for name, c := range map[string]struct {
		keys map[string][]byte
		want error
	}{
		"the current key": {map[string][]byte{"1": key}, nil},
		"another key":     {map[string][]byte{"2": key}, store.ErrSealed},
		"a short key":     {map[string][]byte{"1": key[1:]}, store.ErrSealed},
		"no keys":         {nil, store.ErrSealed},
	} {
		t.Run(name, func(t *testing.T) {
			wantErrorIs(t, second(store.New("a", newBackend(), &store.Options{Keyring: store.FixedKeys("1", c.keys)})), c.want)
		})
	}

	t.Run("keys are copied, and not printed", func(t *testing.T) {
		given := bytes.Clone(key)
		ring := store.FixedKeys("1", map[string][]byte{"1": given})
		clear(given)
		got, err := ring.Key(t.Context(), "1")
		wantErrorIs(t, err, nil)
		wantValue(t, "the key", string(got), string(key))

		if text := fmt.Sprintf("%v %+v %#[1]v %[1]s", ring, store.Options{Keyring: ring}); strings.Contains(text, "Zq") || strings.Contains(text, "90 113") {
			t.Errorf("printing shows the key: %s", text)
		}
	})
}
