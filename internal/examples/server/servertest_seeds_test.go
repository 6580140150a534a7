package main

import (
	"bytes"
	"errors"
	"flag"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/store/servertest"
)

func TestMain(m *testing.M) {
	testutil.Fix()
	if os.Getenv("RAPID_CHECKS") == "" {
		if err := flag.Set("rapid.checks", "1"); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

var seeds = flag.Int("server.seeds", 0, "the number of runs of TestAPIWithFreshSeeds")

// No seed makes servertest fail this server. A failure lists its calls; keep them in testdata.
func TestAPIWithFreshSeeds(t *testing.T) {
	if *seeds == 0 {
		t.Skip("set -server.seeds")
	}
	if err := errors.Join(flag.Set("rapid.seed", "0"), flag.Set("rapid.checks", "10")); err != nil {
		t.Fatal(err)
	}
	slog.SetLogLoggerLevel(slog.LevelError)

	for i := range *seeds {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			t.Parallel()
			TestAPI(t)
		})
	}
}

// Each file has calls after which servertest has failed this server.
func TestAPIAfterRareCalls(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.jsonl")
	if len(files) == 0 {
		t.Fatal("testdata has no calls")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			calls, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				if err := servertest.Replay(t.Context(), &system{t: t, stop: func() {}}, bytes.NewReader(calls), options); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
