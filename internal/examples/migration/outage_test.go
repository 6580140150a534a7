package main

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
)

// The bootstrap server answers, but advertises an address at which nothing listens.
func TestUnreachableAdvertisedAddressIsNamed(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, 0)
	newFakeSource(t, 1, nil, n.toFake())
	n.Close()
	expectCommand(t, []string{"-bootstrap", n.broker, "-quiet", "0s", "-patience", "6s"}, 1, regexp.QuoteMeta(n.address()))
}

// A producer writes without a pause, while the network hangs for longer than -quiet.
func TestOutageIsNotQuiet(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, 0)
	newFakeSource(t, 1, nil, n.toFake())
	source := newLimitedSource(t, n, false) // its producer does not use the network
	source.put("orders", 0, 1, 1, 10)
	defer source.keepProducing("orders", 10, 100*time.Millisecond)()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var out strings.Builder
	command(ctx, []string{"-bootstrap", n.address(), "-quiet", "3s"}, writerFunc(func(text []byte) (int, error) {
		if strings.Contains(string(text), "still growing") && n.roundTrip.Swap(int64(time.Minute)) == 0 {
			time.AfterFunc(7*time.Second, cancel)
		}
		return out.Write(text)
	}), &out)
	if strings.Contains(out.String(), "STOPPED") || n.roundTrip.Load() == 0 {
		t.Errorf("want an outage, and no promotion:\n%s", &out)
	}
}

// Each look needs a minute, and follows the last after a second. The end -1 is unknown.
func TestWhatCountsAsQuiet(t *testing.T) {
	for name, c := range map[string]struct {
		ends []int64
		want time.Duration
	}{
		"only the pauses":               {[]int64{0, 0, 0}, 2 * time.Second},
		"a new record":                  {[]int64{5, 5, 5, 6, 6}, time.Second},
		"an outage stops producers too": {[]int64{5, -1, -1, 5}, 0},
		"around an outage":              {[]int64{5, 5, -1, 5, 5}, 2 * time.Second},
	} {
		p, w := &promotion{migration: &migration{quiet: time.Hour}}, &watched{name: "orders"}
		for _, end := range c.ends {
			began, source := p.lookedAt.Add(time.Second), &kafkasource.Topic{}
			source.EndOffsets = []int64{end}
			p.noteLook(&look{topics: []*watched{w}, began: began, ended: began.Add(time.Minute), sources: map[string]*kafkasource.Topic{"orders": source}})
		}
		if w.quiet.lasted != c.want {
			t.Errorf("%s: %v count, want %v", name, w.quiet.lasted, c.want)
		}
	}
}

// Each look needs a minute, and the source ends at 5.
func TestSlowLooksProlongThePatienceOnlyForQuiet(t *testing.T) {
	for name, c := range map[string]struct {
		copied []int64
		want   time.Duration
	}{
		"a backlog that stalls": {[]int64{0, 0, 0}, 0},
		"a backlog that ends":   {[]int64{0, 3, 5}, 2 * time.Minute},
		"no backlog":            {[]int64{5, 5, 5}, 2 * time.Minute},
	} {
		p, w := &promotion{migration: &migration{quiet: time.Hour}}, &watched{name: "orders"}
		for _, w.end = range c.copied {
			began, source := p.lookedAt.Add(time.Second), &kafkasource.Topic{}
			source.EndOffsets = []int64{5}
			p.noteLook(&look{topics: []*watched{w}, began: began, ended: began.Add(time.Minute), sources: map[string]*kafkasource.Topic{"orders": source}})
		}
		if got := p.advancedAt.Sub(time.Time{}); got != c.want {
			t.Errorf("%s: the patience is %v longer, want %v", name, got, c.want)
		}
	}
}
