package store_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func syncAllOffsets(w *clustertest.T, cluster string) {
	w.SetLinkConfig(cluster, "dr", "consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	w.SetLinkConfig(cluster, "dr", "consumer.offset.sync.enable", "true")
}

// wantReversal checks that both reversals of orders, and their dry runs, are rejected with these texts and fence nothing.
// Without texts, it checks that a reversal ends.
func wantReversal(t *testing.T, w *clustertest.T, cluster, other string, texts ...string) {
	t.Helper()
	if len(texts) == 0 {
		w.Alter(cluster, "dr", "orders", link.ReverseAndStart)
		w.Eventually(other, "orders", link.MirrorActive)
		return
	}

	for _, verb := range []link.Verb{link.ReverseAndStart, link.ReverseAndPause} {
		for _, isDryRun := range []bool{true, false} {
			_, err := w.Cluster(cluster).AlterMirror(t.Context(), "dr", "orders", verb, &store.WriteOptions{ValidateOnly: isDryRun})
			if !errors.Is(err, store.ErrInvalidRequest) || slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(err.Error(), s) }) {
				t.Fatalf("%s, dry run %t: the error is %v, want a rejection with %q", verb, isDryRun, err, texts)
			}
		}
	}
	w.Settle()
	if !w.Writable(other, "orders") {
		t.Error("the source is fenced")
	}
}

func TestAFailbackKeepsTheNewestOffsets(t *testing.T) {
	failedBack := func(t *testing.T) *clustertest.T {
		w := clustertest.NewT(t, "east", "west")
		w.Link("dr", "east", "west")
		syncAllOffsets(w, "west")
		w.CreateTopic("east", "orders", 1)
		w.Produce("east", "orders", 100)
		w.CommitOffsets("east", "billing", "orders", 70)
		w.Mirror("west", "dr", "orders")
		w.Settle()
		w.Alter("west", "dr", "orders", link.Failover)
		w.Settle()
		w.Produce("west", "orders", 900)
		w.CommitOffsets("west", "billing", "orders", 1000)
		w.Alter("east", "dr", "orders", link.TruncateAndRestore)
		w.Settle()

		wantReversal(t, w, "east", "west", "consumer.offset.sync.enable=true", "consumer.offset.group.filters")
		return w
	}
	wantOffset := func(t *testing.T, w *clustertest.T, cluster string) {
		t.Helper()
		w.Advance(20 * time.Minute)
		if got := w.Offsets(cluster, "billing", "orders"); !slices.Equal(got, []int64{1000}) {
			t.Errorf("the group has %v on %s, want [1000]", got, cluster)
		}
	}

	t.Run("once both halves sync", func(t *testing.T) {
		w := failedBack(t)
		syncAllOffsets(w, "east")
		wantReversal(t, w, "east", "west")
		wantOffset(t, w, "east")
		wantOffset(t, w, "west")
	})
	t.Run("once no half syncs", func(t *testing.T) {
		w := failedBack(t)
		w.SetLinkConfig("west", "dr", "consumer.offset.sync.enable", "false")
		wantReversal(t, w, "east", "west")
		wantOffset(t, w, "west")
	})
	t.Run("a switch without filters is no sync", func(t *testing.T) {
		w := failedBack(t)
		w.SetLinkConfig("east", "dr", "consumer.offset.sync.enable", "true")
		wantReversal(t, w, "east", "west", "consumer.offset.group.filters")
	})
	t.Run("a paused half will sync", func(t *testing.T) {
		w := failedBack(t)
		w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
		wantReversal(t, w, "east", "west", "consumer.offset.group.filters")
	})
	t.Run("a failover is accepted", func(t *testing.T) {
		w := failedBack(t)
		w.Alter("east", "dr", "orders", link.Failover)
		w.Eventually("east", "orders", link.MirrorStopped)
	})
}

func TestOnlyTheReversingHalfNeedsToSyncOffsets(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	syncAllOffsets(w, "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	wantReversal(t, w, "west", "east")
}

func TestARepeatedRequestDoesNotRejectAReversalThatIsUnderWay(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	syncAllOffsets(w, "east")

	if _, err := w.Cluster("west").AlterMirror(t.Context(), "dr", "orders", link.ReverseAndStart, nil); errors.Is(err, store.ErrInvalidRequest) {
		t.Errorf("the error is %v, although the reversal goes on", err)
	}
}

func TestAReversalShortensNoRetention(t *testing.T) {
	const (
		neither   = "cleanup.policy"
		onlyTime  = "cleanup.policy,retention.ms"
		onlyBytes = "cleanup.policy,retention.bytes"
		both      = "cleanup.policy,retention.ms,retention.bytes"
	)
	for name, c := range map[string]struct {
		eastSyncs, westSyncs string
		config, east, west   string
		rejection            string
		eastAtLast           string
	}{
		"a shorter time":                 {both, neither, "retention.ms", "7200000", "600000", "Set retention.ms=7200000 on this topic", "7200000"},
		"a time in place of none":        {both, neither, "retention.ms", "-1", "600000", "Set retention.ms=-1 on this topic", "-1"},
		"the default in place of none":   {both, neither, "retention.ms", "-1", "", "retention.ms=604800000 over its own -1", "-1"},
		"a size in place of none":        {both, neither, "retention.bytes", "", "1000", "remove retention.bytes from topic.config.sync.include", ""},
		"west syncs only the size":       {both, onlyBytes, "retention.ms", "-1", "600000", "retention.ms=600000", "-1"},
		"equal times":                    {both, neither, "retention.ms", "600000", "600000", "", "600000"},
		"a longer time":                  {both, neither, "retention.ms", "600000", "-1", "", "-1"},
		"east keeps its time":            {onlyBytes, neither, "retention.ms", "-1", "600000", "", "-1"},
		"east keeps its size":            {onlyTime, neither, "retention.bytes", "-1", "1000", "", "-1"},
		"the last sync makes them equal": {both, both, "retention.ms", "-1", "600000", "", "-1"},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Link("dr", "east", "west")
			w.SetLinkConfig("east", "dr", "topic.config.sync.include", c.eastSyncs)
			w.SetLinkConfig("west", "dr", "topic.config.sync.include", c.westSyncs)
			w.CreateTopic("east", "orders", 1)
			w.SetTopicConfig("east", "orders", c.config, c.east)
			w.Mirror("west", "dr", "orders")
			w.Settle()
			w.SetTopicConfig("west", "orders", c.config, c.west)

			if c.rejection != "" {
				wantReversal(t, w, "west", "east", c.rejection)
				w.SetTopicConfig("west", "orders", c.config, c.east)
			}
			wantReversal(t, w, "west", "east")
			w.Settle()
			if got := w.TopicConfigs("east", "orders")[c.config]; got != c.eastAtLast {
				t.Errorf("east has %s=%q, want %q", c.config, got, c.eastAtLast)
			}
		})
	}
}
