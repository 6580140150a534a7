package rest

import (
	"bytes"
	"context"
	"flag"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// system is a server as somebody's own, over HTTP. What it records must be possible.
type system struct {
	*servertest.Client
	t       *testing.T
	world   *clustertest.World
	handler http.Handler
	trace   bytes.Buffer
}

func (s *system) Reset(context.Context) error {
	if s.trace.Len() > 0 { // Check does not pass an empty trace, as that of the first Reset is
		if err := trace.Check(&s.trace); err != nil {
			return err
		}
	}
	s.trace.Reset()
	world := newWorld(s.t, "", s.Base)
	s.world = world
	s.handler = resttest.Handler(world, &resttest.Options{
		Do: trace.Record(&s.trace, func(ctx context.Context, c store.Call) store.Reply { return resttest.Do(world, ctx, c) }),
	})
	return nil
}

func (s *system) Settle(ctx context.Context) error {
	_, err := s.world.Settle(ctx)
	return err
}

// TestModel: over HTTP everything is as it is without, of which there are longer tests.
func TestModel(t *testing.T) {
	if err := flag.Set("rapid.checks", "10"); err != nil {
		t.Fatal(err)
	}
	if seed := flag.Lookup("rapid.seed").Value; seed.String() == "0" {
		if err := seed.Set("100"); err != nil {
			t.Fatal(err)
		}
	}
	s := &system{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { s.handler.ServeHTTP(w, req) }))
	t.Cleanup(server.Close)
	s.Client = &servertest.Client{Base: server.URL + prefix, User: "key", Password: "secret"}
	servertest.Run(t, s, nil)
	if s.trace.Len() == 0 {
		t.Error("nothing was recorded")
	}
}
