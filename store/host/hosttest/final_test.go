package hosttest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWhichLogsCanStillBecomeRight(t *testing.T) {
	for name, tt := range map[string]struct {
		got  []Entry
		want bool
	}{
		"empty":               {nil, true},
		"behind":              {from(1, "b"), true},
		"not yet trimmed":     {from(0, "a", "b"), true},
		"another record":      {from(1, "x"), false},
		"a record is skipped": {from(2, "c"), false},
		"a record too many":   {from(1, "b", "c", "d"), false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := canBecome(tt.got, from(1, "b", "c")); got != tt.want {
				t.Errorf("the result is %t", got)
			}
		})
	}
}

func TestFinalDifferencesDoNotWaitForTheTimeout(t *testing.T) {
	for _, p := range []planted{
		{"a tombstone becomes an empty record", "logs/compaction", "instead of a tombstone"},
		{"Truncate keeps the index of aborted records", "logs/roles", "a topic with transactions"},
		{"no log is cut below its start", "logs/start", "ends at 3 after its truncation to 0"},
		{"Stop aborts one transaction", "logs/transactions", "is still open"},
		{"Stop aborts no transaction", "logs/transactions", "is still open"},
	} {
		t.Run(p.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeoutCause(t.Context(), 10*time.Second, errors.New("the check still waits"))
				defer cancel()
				if err := checkNamed(p.check).runOn(ctx, openLogs(p.fault), nil); err == nil || !strings.Contains(err.Error(), p.message) {
					t.Errorf("the result is %v, want %q", err, p.message)
				}
			})
		})
	}
}
