package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// direct is a transport without a network, so that the time can be virtual.
type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	reply := httptest.NewRecorder()
	d.ServeHTTP(reply, r.Clone(r.Context()))
	return reply.Result(), nil
}

var offsetSync = []string{
	"consumer.offset.sync.enable", "true",
	"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`,
}

// newSite returns a site whose west mirrors orders. Its applications note their calls in a file.
func newSite(t *testing.T) (*site, *clustertest.T) {
	w := clustertest.NewT(t, "east", "west")
	w.SetPace(clustertest.Pace{Clock: time.Now})
	w.Link("dr", "east", "west", offsetSync...)
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")

	dir, api := t.TempDir(), endpoint{url: "http://simulated" + resttest.Prefix}
	s := &site{
		client: &http.Client{Transport: direct{resttest.Handler(w.World, nil)}}, endpoints: map[string]endpoint{"east": api, "west": api},
		apps: filepath.Join(dir, "apps.sh"), file: filepath.Join(dir, "procedure.json"),
	}
	if err := os.WriteFile(s.apps, []byte("#!/bin/sh\necho \"$*\" > \"$0.last\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return s, w
}

func (s *site) wantLastCall(t *testing.T, want string) {
	t.Helper()
	if got, err := os.ReadFile(s.apps + ".last"); strings.TrimSpace(string(got)) != want {
		t.Fatalf("the last call of the applications is %q, %v; want %q", got, err, want)
	}
}

// runFor ends the program after some time, as a crash would.
func (s *site) runFor(t *testing.T, limit time.Duration, kind procedure.Kind, from, to string, d decisions) error {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	return s.run(ctx, procedure.Spec{Kind: kind, Link: "dr", From: from, To: to, AllTopics: true}, d)
}

func TestAllFourProceduresWithRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newSite(t)
		finish := func(kind procedure.Kind, from, to string, d decisions) {
			t.Helper()
			err := context.DeadlineExceeded
			for runs := 0; errors.Is(err, context.DeadlineExceeded) && runs < 200; runs++ {
				err = s.runFor(t, 1500*time.Millisecond, kind, from, to, d)
			}
			if err != nil {
				t.Fatalf("%s: %v", kind, err)
			}
			s.wantLastCall(t, "start "+to+" orders")
		}

		finish(procedure.SwitchOver, "east", "west", decisions{})
		w.Cut("east", "west")
		w.Produce("west", "orders", 4)
		finish(procedure.Failover, "west", "east", decisions{})
		w.Heal("east", "west")
		if err := s.runFor(t, 2*time.Minute, procedure.Failback, "east", "west", decisions{maxLoss: 3}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("a failback that may lose too little returns %v", err)
		}
		finish(procedure.Failback, "east", "west", decisions{maxLoss: 4})
		finish(procedure.Migration, "west", "east", decisions{})
	})
}

func TestDecisionsAfterTheLinkHasFailed(t *testing.T) {
	for want, c := range map[string]struct {
		kind procedure.Kind
		decisions
	}{
		"start east orders": {procedure.Migration, decisions{giveUp: true}},
		"start west orders": {procedure.Failover, decisions{}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, w := newSite(t)
			time.Sleep(time.Minute)
			if err := s.runFor(t, 500*time.Millisecond, procedure.Migration, "east", "west", decisions{}); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatal(err)
			}
			s.wantLastCall(t, "stop east orders")
			w.Cut("east", "west")

			if err := s.runFor(t, time.Minute, c.kind, "east", "west", c.decisions); err != nil {
				t.Fatal(err)
			}
			s.wantLastCall(t, want)
		})
	}
}

func TestAFailoverToOldCopiesNeedsConsent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newSite(t)
		w.CreateTopic("east", "refunds", 1)
		w.Mirror("west", "dr", "refunds")
		if err := s.runFor(t, time.Minute, procedure.Failover, "east", "west", decisions{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)

		if err := s.runFor(t, 5*time.Second, procedure.Failover, "east", "west", decisions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("a failover without consent returns %v", err)
		}
		if err := s.runFor(t, time.Minute, procedure.Failover, "east", "west", decisions{asIs: "orders refunds"}); err != nil {
			t.Fatal(err)
		}
		s.wantLastCall(t, "start west orders refunds")
		if err := s.runFor(t, time.Minute, procedure.Failover, "east", "west", decisions{asIs: "orders refunds"}); err != nil {
			t.Fatalf("a failover that begins with the consent returns %v", err)
		}
	})
}

func TestAProcedureThatWasGivenUpIsNoSuccessAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := newSite(t)
		time.Sleep(time.Minute)
		if err := s.runFor(t, 500*time.Millisecond, procedure.Migration, "east", "west", decisions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		if err := s.runFor(t, 0, procedure.Migration, "east", "west", decisions{giveUp: true}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}

		err := s.runFor(t, time.Minute, procedure.Migration, "east", "west", decisions{})
		s.wantLastCall(t, "start east orders")
		if err == nil || !strings.Contains(err.Error(), "given up") {
			t.Errorf("the migration returns %v, although the applications are back on east", err)
		}
	})
}

func TestASecretWithASlashReachesTheServer(t *testing.T) {
	t.Setenv("TO_URL", "http://simulated"+resttest.Prefix)
	t.Setenv("TO_KEY", "KEY")
	t.Setenv("TO_SECRET", "/cflt+a/b")
	api, err := readEndpoint("TO")
	if err != nil {
		t.Fatal(err)
	}
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key, secret, _ := r.BasicAuth()
		fmt.Fprint(w, r.URL, " ", key, " ", secret)
	})
	s := &site{client: &http.Client{Transport: direct{echo}}, endpoints: map[string]endpoint{"west": api}}
	_, got, err := s.Send(t.Context(), "west", "GET", "/clusters", nil)
	if want := "http://simulated/kafka/v3/clusters KEY /cflt+a/b"; string(got) != want {
		t.Errorf("the server has got %q, %v; want %q", got, err, want)
	}
}

func TestAnAddressWithCredentialsIsRejectedUnprinted(t *testing.T) {
	t.Setenv("TO_URL", "https://key:/hunter2@simulated/kafka/v3")
	if _, err := readEndpoint("TO"); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the secret", err)
	}
}

func TestAForecastFailsIfTheProcedureWouldWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newSite(t)
		spec := procedure.Spec{Kind: procedure.SwitchOver, Link: "dr", From: "east", To: "west", AllTopics: true}
		time.Sleep(time.Minute)
		if err := s.forecast(t.Context(), spec); err != nil {
			t.Fatalf("on a link that works, the forecast returns %v", err)
		}
		w.SetLinkConfig("east", "dr", "cluster.link.paused", "true")
		if wait, _ := errors.AsType[procedure.Wait](s.forecast(t.Context(), spec)); wait.Code != procedure.CodeLinkDown {
			t.Errorf("with a paused half, the forecast returns %v", wait)
		}
	})
}

func TestTheValueOfAnotherProcedureIsNotGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := newSite(t)
		time.Sleep(time.Minute)
		if err := s.runFor(t, 500*time.Millisecond, procedure.Migration, "east", "west", decisions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		err := s.runFor(t, time.Minute, procedure.Migration, "west", "east", decisions{giveUp: true})
		if err == nil || !strings.Contains(err.Error(), "has a migration of link dr from east to west") {
			t.Errorf("got %v, want an error that names the stored procedure", err)
		}
		s.wantLastCall(t, "stop east orders")
	})
}

func TestIgnoreOffsetsTakesEffectOnAStoredProcedure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newSite(t)
		w.SetLinkConfig("west", "dr", "consumer.offset.sync.enable", "false")
		time.Sleep(time.Minute)
		if err := s.runFor(t, time.Minute, procedure.Migration, "east", "west", decisions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("without an offset sync, the migration returns %v", err)
		}
		s.wantLastCall(t, "")

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		spec := procedure.Spec{Kind: procedure.Migration, Link: "dr", From: "east", To: "west", AllTopics: true, IgnoreOffsets: true}
		if err := s.run(ctx, spec, decisions{}); err != nil {
			t.Fatal(err)
		}
		s.wantLastCall(t, "start west orders")
	})
}

func TestIgnoreOffsetsDoesNotConfirmAnOutdatedFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := newSite(t)
		spec := procedure.Spec{Kind: procedure.Failover, Link: "dr", From: "east", To: "west", AllTopics: true}
		if _, err := s.open(t.Context(), spec, decisions{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		spec.IgnoreOffsets = true
		if err := s.run(ctx, spec, decisions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the outdated failover returns %v", err)
		}
		s.wantLastCall(t, "")
	})
}
