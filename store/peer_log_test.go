package store_test

import (
	"context"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

const (
	lineOfOutage    = "the other cluster of a link can't be reached"
	lineAfterOutage = "the other cluster of a link answers again"
)

// probing is a cluster with a log, and with the bidirectional link L.
type probing struct {
	*store.Cluster
	t          *testing.T
	log        strings.Builder
	otherStore *faultkv.Backend
}

func newProbing(t *testing.T) *probing {
	p := &probing{t: t, otherStore: faultkv.New(memstore.New(nil))}
	other, err := store.New("b", p.otherStore, nil)
	matches(t, err, nil)
	p.Cluster, err = store.New("a", memstore.New(nil), &store.Options{
		Dialer: dialFunc(func(store.Link) (store.Peer, error) { return other, nil }),
		Logger: slog.New(slog.NewTextHandler(&p.log, nil)),
	})
	matches(t, err, nil)

	request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "b:9092")
	request.RemoteClusterID = "b"
	matches(t, second(p.CreateLink(t.Context(), "L", request, nil)), nil)
	return p
}

func (p *probing) probe(ctx context.Context) {
	matches(p.t, second(seam.Of(p.Cluster).Probe(ctx, "L")), nil)
}

func (p *probing) mirror(topic string) error {
	return second(p.CreateMirror(p.t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil))
}

func (p *probing) silenceOtherStore() {
	p.otherStore.Around(faultkv.Requests, func(ctx context.Context, _ faultkv.Call, _ func() error) error {
		<-ctx.Done()
		return ctx.Err()
	})
}

// wantLines checks the new messages about the other cluster.
func (p *probing) wantLines(want ...string) {
	p.t.Helper()
	var got []string
	message := regexp.MustCompile(`msg="([^"]*other cluster[^"]*)`)
	for _, match := range message.FindAllStringSubmatch(p.log.String(), -1) {
		got = append(got, match[1])
	}
	p.log.Reset()
	if !slices.Equal(got, want) {
		p.t.Errorf("the log has %q, want %q", got, want)
	}
}

func TestNoRecoveryIsLoggedWhileTheOtherStoreIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProbing(t)
		p.otherStore.Fail(faultkv.Requests, errNoRoute)
		for range 3 {
			time.Sleep(time.Minute)
			p.probe(t.Context())
			p.wantLines(lineOfOutage)
		}

		p.otherStore.Fail(faultkv.Requests, nil)
		p.probe(t.Context())
		p.probe(t.Context())
		p.wantLines(lineAfterOutage)
	})
}

func TestAProbeThatEndsBeforePeerTimeoutIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProbing(t)
		p.silenceOtherStore()
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		p.probe(ctx)
		p.wantLines(lineOfOutage)
	})
}

func TestALateTimeoutIsNoNewOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProbing(t)
		p.silenceOtherStore()
		p.probe(t.Context())
		time.Sleep(time.Minute)
		var late sync.WaitGroup
		late.Go(func() { p.probe(t.Context()) })
		time.Sleep(time.Second)

		p.otherStore.Around(faultkv.Requests, nil)
		p.probe(t.Context())
		late.Wait()
		p.probe(t.Context())
		p.wantLines(lineOfOutage, lineAfterOutage)
	})
}

func TestOnlyItsRepetitionEndsAFailedRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProbing(t)
		p.otherStore.Fail(faultkv.Requests, errNoRoute)
		for range 2 {
			matches(t, p.mirror("T"), store.ErrPeerUnreachable)
		}
		p.otherStore.Fail(faultkv.Requests, nil)
		p.probe(t.Context())
		matches(t, p.mirror("U"), nil)
		p.wantLines("a request to the other cluster about a topic has failed")

		matches(t, p.mirror("T"), nil)
		p.wantLines("a request to the other cluster about a topic succeeds again")
	})
}
