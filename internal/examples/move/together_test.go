package main

import (
	"context"
	"errors"
	"log"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// moveTogether moves several links as one, with a checkpoint for each in the folder dir.
func (s *site) moveTogether(ctx context.Context, specs []procedure.Spec, dir string) error {
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.RemoveAll(dir+"-done")); err != nil {
		return err
	}
	siteOf := func(link string) *site {
		return &site{client: s.client, endpoints: s.endpoints, apps: s.apps, file: filepath.Join(dir, link+".json")}
	}
	var all []*procedure.Procedure
	for _, spec := range specs {
		p, err := siteOf(spec.Link).open(ctx, spec, decisions{})
		if err != nil {
			return err
		}
		all = append(all, p)
	}

	envOf := func(link string) procedure.Env { return siteOf(link) }
	for ctx.Err() == nil {
		done, waits := procedure.StepTogether(ctx, all, envOf, time.Now())
		for _, p := range all {
			for _, t := range p.Topics() {
				log.Printf("link %s, topic %s: %s", p.Spec().Link, t.NameOnFrom, t.Phase)
			}
		}
		if done {
			return os.Rename(dir, dir+"-done") // all checkpoints go at once
		}
		for _, w := range waits {
			log.Printf("link %s: %v; ends by itself: %t", w.Link, w, w.EndsByItself)
		}
		time.Sleep(time.Second)
	}
	return ctx.Err()
}

func TestTwoLinksMoveTogetherAcrossRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w := newSite(t)
		w.Link("pay", "east", "west", offsetSync...)
		w.CreateTopic("east", "refunds", 1)
		w.Mirror("west", "pay", "refunds")
		specs := []procedure.Spec{
			{Kind: procedure.SwitchOver, Link: "dr", From: "east", To: "west", AllTopics: true},
			{Kind: procedure.SwitchOver, Link: "pay", From: "east", To: "west", AllTopics: true},
		}

		dir, err := filepath.Join(t.TempDir(), "checkpoints"), context.DeadlineExceeded
		for runs := 0; errors.Is(err, context.DeadlineExceeded) && runs < 100; runs++ {
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			err = s.moveTogether(ctx, specs, dir)
			cancel()
		}
		if err != nil || !w.Writable("west", "orders") || w.Writable("east", "refunds") {
			t.Fatalf("got %v, want both topics reversed", err)
		}
		s.wantLastCall(t, "start west refunds")
	})
}
