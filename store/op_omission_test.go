package store_test

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestASuccessThatOmitsSomethingWarns(t *testing.T) {
	export := func(sealed bool) func(*store.Cluster) error {
		return func(c *store.Cluster) error {
			return c.Export(t.Context(), io.Discard, &store.ExportOptions{Sealed: sealed})
		}
	}
	byPattern := func(verb link.Verb) func(*store.Cluster) error {
		return func(c *store.Cluster) error {
			return second(alterMirrors(t.Context(), c, "L", verb, link.AlterMirrorsRequest{Pattern: ".*"}))
		}
	}

	for _, row := range []struct {
		name    string
		call    func(*store.Cluster) error
		warning string
	}{
		{"a sealed export without a keyring", export(true), "omits unencrypted secrets"},
		{"a plain export", export(false), ""},
		{"a restore by a pattern", byPattern(link.TruncateAndRestore), "skips ordinary topics"},
		{"a failover by a pattern", byPattern(link.Failover), ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			var log strings.Builder
			c, _ := standalone(t, store.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
			matches(t, second(c.CreateLink(t.Context(), "L", bidirectional("b"), skipRemote())), nil)
			log.Reset()

			matches(t, row.call(c), nil)
			if got := log.String(); !strings.Contains(got, row.warning) || row.warning == "" && got != "" {
				t.Errorf("the log is %q, want %q", got, row.warning)
			}
		})
	}
}
