package store_test

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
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
