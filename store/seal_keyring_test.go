package store_test

import (
	"log/slog"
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

func TestOpeningWarnsOfLinksFromBeforeTheKeyring(t *testing.T) {
	for name, first := range map[string]store.Keyring{"unencrypted": nil, "sealed": newRing("1")} {
		t.Run(name, func(t *testing.T) {
			r := &workRig{t: t, store: newBackend()}
			secretTopic(t, r.store, first)
			r.check(store.New("a", r.store, &store.Options{Keyring: newRing("1"), Logger: slog.New(slog.NewTextHandler(&r.log, nil))}))
			wantValue(t, "a warning", r.log.has("before a Keyring was set"), first == nil)
		})
	}
}

func TestWorkYieldsATopicAgainWhenItsKeyArrives(t *testing.T) {
	runScripted(t, "a new key", func(t *testing.T, s *scripted) {
		keys := &keyService{current: "1"}
		s.restart(func(o *store.Options) { o.Keyring = keys })
		loop := s.startWork(s.cluster.Work(t.Context()))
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
