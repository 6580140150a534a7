package alerts_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

const (
	hostCount      = 3
	scrapeInterval = 15 * time.Second
)

// When a link becomes UNAVAILABLE, the failures of fetches end on all hosts, and only the link's host reports one.
// Prometheus may read that host one interval later than the others.
func TestTheAlertOfThreeHostsLastsAsLongAsTheOutage(t *testing.T) {
	// With one topic, the link's host may have none.
	for _, topics := range []string{"orders", "payments", "refunds", "audit", "a b c d e f g h i j k l"} {
		t.Run(topics, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				scrapes := failuresInOutage(t, strings.Fields(topics))
				for lateHost := range hostCount {
					sums := sumOfJob(scrapes, lateHost)
					firing := ruleOfFailingWork(t).firing(t, sums)
					if first := slices.Index(firing, true); first < 0 || slices.Contains(firing[first:], false) {
						t.Errorf("host %d is read late: for the sums %v, the alert is %v; want it to fire until the end", lateHost, sums, firing)
					}
				}
			})
		})
	}
}

// sumOfJob adds the failures of all hosts for each scrape. The value of lateHost is that of the scrape before.
func sumOfJob(scrapes [][hostCount]int, lateHost int) []int {
	sums := make([]int, len(scrapes))
	for i, scrape := range scrapes {
		scrape[lateHost] = scrapes[max(i-1, 0)][lateHost]
		for _, failures := range scrape {
			sums[i] += failures
		}
	}
	return sums
}

// firing is a model of for and keep_firing_for. It returns whether an alert on "value > 0" fires at each scrape.
func (r rule) firing(t *testing.T, values []int) (firing []bool) {
	wait, err := time.ParseDuration(r.For)
	check(t, err)
	keep, err := time.ParseDuration(cmp.Or(r.KeepFiringFor, "0"))
	check(t, err)

	var trueFor, falseFor time.Duration
	fires := false
	for _, value := range values {
		if value > 0 {
			fires = fires || trueFor >= wait
			trueFor += scrapeInterval
			falseFor = 0
		} else {
			fires = fires && falseFor < keep
			falseFor += scrapeInterval
			trueFor = 0
		}
		firing = append(firing, fires)
	}
	return firing
}

// failuresInOutage returns the number of failures of each host, at each scrape during an outage of the source.
func failuresInOutage(t *testing.T, topics []string) (scrapes [][hostCount]int) {
	ctx := t.Context()
	east, err := store.New("east", memstore.New(nil), nil)
	check(t, err)
	backend, s := memstore.New(nil), &serverWithOutage{server: server{east: east}}
	var hosts []*host.Host
	for i := range hostCount {
		h, err := host.New("west", fmt.Sprint("broker-", i), backend, s, &store.Options{Logger: slog.New(slog.DiscardHandler)})
		check(t, err)
		ended := make(chan error)
		go func() { ended <- h.Run(ctx, nil) }()
		t.Cleanup(func() { check(t, <-ended) })
		hosts = append(hosts, h)
	}

	west := hosts[0].Cluster()
	_, err = west.CreateLink(ctx, "dr", link.NewCreateRequest("bootstrap.servers", "east:9092"), nil)
	check(t, err)
	for _, topic := range topics {
		_, err = west.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		check(t, err)
	}
	time.Sleep(97 * time.Second)

	s.isSourceDown.Store(true)
	for range 8 * time.Minute / scrapeInterval {
		var scrape [hostCount]int
		for i, h := range hosts {
			scrape[i] = len(h.Monitor().Status().Failures)
		}
		scrapes = append(scrapes, scrape)
		time.Sleep(scrapeInterval)
	}
	return scrapes
}

type serverWithOutage struct {
	server
	isSourceDown atomic.Bool
}

func (s *serverWithOutage) Fetch(ctx context.Context, job *host.Job) error {
	if s.isSourceDown.Load() {
		return store.ErrPeerUnreachable
	}
	source := store.TopicInfo{Exists: true, ID: "id", Partitions: 1, StartOffsets: []int64{0}, EndOffsets: []int64{0}}
	if err := job.CheckSource(ctx, source, store.TopicInfo{}); err != nil {
		return err
	}
	return store.ErrNotYet
}

func (s *serverWithOutage) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		if s.isSourceDown.Load() {
			return nil, store.ErrPeerUnreachable
		}
		return host.ServePeer(ctx, s.east, request)
	}), nil
}
