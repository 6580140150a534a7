package store_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestWorkOutageShowsTheStateOfTheWork(t *testing.T) {
	runScripted(t, "a start that lasts for ten seconds", func(t *testing.T, s *scripted) {
		s.backend.Once(faultkv.Scan, "", func() { time.Sleep(12 * time.Second) })
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		loop.after(9 * time.Second)
		wantErrorIs(t, second(s.seam().WorkOutage()), nil)
		loop.after(2 * time.Second)
		wantPhrase(t, second(s.seam().WorkOutage()), "has not begun its work")
		loop.after(2 * time.Second)
		wantErrorIs(t, second(s.seam().WorkOutage()), nil)
	})
	runScripted(t, "the first time and the last error", func(t *testing.T, s *scripted) {
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		s.backend.Fail(faultkv.Scan, errNoRoute)
		loop.after(10 * time.Second)
		since, err := s.seam().WorkOutage()
		wantErrorIs(t, err, errNoRoute)
		wantValue(t, "since", since.UTC(), time.Date(2000, 1, 1, 0, 0, 3, 0, time.UTC))
	})
}

func TestWorkEndsIfItCannotGoOn(t *testing.T) {
	runScripted(t, "the first start fails", func(t *testing.T, s *scripted) {
		s.backend.Fail(faultkv.Scan, errNoRoute)
		wantErrorIs(t, s.startWork(s.seam().Work(t.Context(), nil)).after(0).err, errNoRoute)
	})
	runScripted(t, "the backend is closed", func(t *testing.T, s *scripted) {
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		s.backend.Fail(faultkv.Requests, kv.ErrClosed)
		wantErrorIs(t, loop.after(time.Second).err, kv.ErrClosed)
	})
}

func TestWorkLogsWhyItReadsTheStoreAnew(t *testing.T) {
	runScripted(t, "another history", func(t *testing.T, s *scripted) {
		s.makeActive()
		s.backend.Before(faultkv.Watch, func(_ context.Context, c faultkv.Call) error {
			if c.N > 1 {
				return nil
			}
			return fmt.Errorf("%w: a standby was promoted", kv.ErrCompacted)
		})
		state := s.startWork(s.seam().Work(t.Context(), nil)).after(2 * time.Second)
		wantErrorIs(t, state.err, nil)
		wantValue(t, "the backend's text is logged", s.logged.has("a standby was promoted"), true)
	})
}
