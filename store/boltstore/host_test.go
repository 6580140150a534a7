package boltstore_test

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// idleServer has no links, so only Tasks is called.
type idleServer struct{ host.Server }

func (idleServer) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

func TestAFailedSyncFailsLiveness(t *testing.T) {
	for name, runsBefore := range map[string]time.Duration{"while the host joins": 0, "of a request": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openNew(t, nil)
				var failsOnce atomic.Bool
				s.OnCommit(func(tx *bbolt.Tx) error {
					if failsOnce.Swap(false) {
						return errors.Join(tx.Commit(), errDisk)
					}
					return tx.Commit()
				})
				h, err := host.New("east", "h", s, idleServer{}, &store.Options{Unencrypted: true, Logger: slog.New(slog.DiscardHandler)})
				if err != nil {
					t.Fatal(err)
				}

				failsOnce.Store(runsBefore == 0)
				go h.Run(t.Context(), nil) // the Monitor has its result
				time.Sleep(runsBefore + time.Second)
				failsOnce.Store(true)
				request := link.NewCreateRequest("bootstrap.servers", "west:9092")
				if _, err := h.Cluster().CreateLink(t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true}); !errors.Is(err, errDisk) {
					t.Fatalf("the request has the error %v", err)
				}
				time.Sleep(time.Second)

				if err := h.Monitor().Status().Liveness(); !errors.Is(err, errDisk) || !errors.Is(err, kv.ErrFailed) || errors.Is(err, kv.ErrClosed) {
					t.Errorf("Liveness returns %v", err)
				}
				reply := h.Cluster().Do(t.Context(), store.Call{Operation: link.OpListLinks})
				if reply.Status != 500 || !strings.Contains(string(reply.Body), "Restart the server") {
					t.Errorf("the API answers %d %s", reply.Status, reply.Body)
				}
			})
		})
	}
}
