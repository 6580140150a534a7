package bench

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// BenchmarkWork measures for five seconds what the library computes for a host with 10 000 mirror
// topics. One is being promoted and has not caught up: the host asks and reports ten times a second.
func BenchmarkWork(b *testing.B) {
	backend := memstore.New(nil)
	w := newWorld(b, backend, 10_000)
	host, err := store.New("east", backend, &store.Options{Host: "host-1"})
	must(b, err)
	_, err = w.east.AlterMirror(b.Context(), linkName, topicName(0), link.Promote, nil)
	must(b, err)
	ctx, cancel := context.WithCancel(b.Context())
	drain, given, ended := make(chan store.Duty, 1), 0, make(chan error, 1)
	go func() {
		for work, err := range seam.Of(host).Work(ctx, nil) {
			if err != nil {
				ended <- err
				return
			}
			if given++; len(work.Duties) > 1 {
				drain <- work.Duties[1]
			}
		}
		ended <- nil
	}()
	d := <-drain
	time.Sleep(time.Second) // until all has been handed out
	begin, computed := time.Now(), cpuTime()
	for time.Since(begin) < 5*time.Second {
		if due, err := seam.Of(host).Due(ctx, d); !due || err != nil {
			b.Fatal(due, err)
		}
		if _, err := host.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{1}}); !errors.Is(err, fsm.ErrRejected) {
			b.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
	once(b, "host", 100*float64(cpuTime()-computed)/float64(time.Since(begin)), "%-of-a-core")
	cancel()
	must(b, <-ended)
	if given < 10_000 {
		b.Errorf("the host got %d Works", given)
	}
}
