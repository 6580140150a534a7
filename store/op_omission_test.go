package store_test

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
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

func TestARestoreByAPatternDoesNotPassForThatOfAFormerSource(t *testing.T) {
	var log strings.Builder
	w := clustertest.NewT(t, "west")
	east := w.AddCluster("east", &clustertest.ClusterOptions{Store: store.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}})
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Alter("west", "dr", "orders", link.Failover)
	w.Settle()
	restoreAll := func() error {
		return second(alterMirrors(t.Context(), east, "dr", link.TruncateAndRestore, link.AlterMirrorsRequest{Pattern: ".*"}))
	}

	if err := restoreAll(); !errors.Is(err, store.ErrInvalidRequest) || !strings.Contains(err.Error(), "mirror_topic_names") {
		t.Errorf("without a match the error is %v, want a rejection that names mirror_topic_names", err)
	}

	w.CreateTopic("west", "bills", 1)
	w.Mirror("east", "dr", "bills")
	matches(t, restoreAll(), nil)
	if !strings.Contains(log.String(), "skips ordinary topics") {
		t.Errorf("with a match the log has no warning:\n%s", &log)
	}
}
