package kafkasource_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
)

// A log is a word for each offset. A lower-case letter is a record in the transaction of that producer, and the
// upper-case letter its commit. A dot is a plain record. A record with a minus has the time of an event that is an hour
// old. The timestamp lies at the bar.
func TestStartAtATimestamp(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		log  string
		want int64
	}{
		"plain records":                    {". | .", 1},
		"after the last record":            {". . |", 2},
		"before the first record":          {"| a a A", 0},
		"between transactions":             {"a A | a a A", 2},
		"before a marker":                  {". a a | A .", 3},
		"in an open transaction":           {". a A a a | a", 3},
		"after an open transaction":        {". a A a a |", 3},
		"in an ended transaction":          {". a A a a | a A .", 3},
		"at another record in one":         {". a . | . . a A", 1},
		"in overlapping transactions":      {". a b a A . | b B", 1},
		"beside an earlier transaction":    {". a a A b | b B", 4},
		"an open one begins in an ended":   {". a b a A |", 1},
		"a late event in a transaction":    {". a .- | a A", 1},
		"a late record of a transaction":   {". a- . a- . | a A", 1},
		"a late event of another one":      {". a b- B | a A", 1},
		"a late event before a marker":     {". a A .- | a A", 4},
		"in a transaction of many batches": {". a" + strings.Repeat(" .", 100) + " | a A", 1},
	} {
		// Before Kafka 4, the sequence numbers of a producer go on from one transaction to the next.
		for version, opts := range map[string][]kgo.Opt{"newest": nil, "3.7": {kgo.MaxVersions(kversion.V3_7_0())}} {
			t.Run(name+"/"+version, func(t *testing.T) {
				t.Parallel()
				fake := newFake(t, kfake.SeedTopics(2, "orders"))
				since := fillLog(t, fake, c.log, opts)

				answer, err := connect(t, fake).Source(kafkasource.Committed).Describe(t.Context(), host.DescribeRequest{Topics: []host.TopicQuery{{Name: "orders", Since: since}}})
				if got := answer.Topics["orders"]; !slices.Equal(got.OffsetsSince, []int64{c.want, 0}) || err != nil {
					t.Errorf("got %+v, %v; want the offset %d", got, err, c.want)
				}
			})
		}
	}
}

// fillLog writes partition 0, and returns the timestamp of the bar.
func fillLog(t *testing.T, fake *kfake.Cluster, log string, opts []kgo.Opt) (since time.Time) {
	producers, isOpen := map[string]*kgo.Client{".": connect(t, fake).Client}, map[string]bool{".": true}
	for word := range strings.FieldsSeq(log) {
		word, isLate := strings.CutSuffix(word, "-")
		name := strings.ToLower(word)
		switch {
		case word == "|":
			time.Sleep(2 * time.Millisecond) // markers have the time of the broker
			since = time.Now()
			continue
		case word != name:
			must(t, producers[name].EndTransaction(t.Context(), kgo.TryCommit))
			isOpen[name] = false
			continue
		case producers[name] == nil:
			producers[name] = connect(t, fake, append(slices.Clone(opts), kgo.TransactionalID(name))...).Client
		}

		if !isOpen[name] {
			must(t, producers[name].BeginTransaction())
			isOpen[name] = true
		}
		r := &kgo.Record{Topic: "orders"}
		if isLate {
			r.Timestamp = time.Now().Add(-time.Hour)
		}
		must(t, producers[name].ProduceSync(t.Context(), r).FirstErr())
	}
	return since
}
