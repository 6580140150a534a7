package host_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// wantShown checks the beginning of the reason of topic t with its code, the lag of partition 0, and the health.
func (s *copying) wantShown(reason string, lag int64, isHealthy bool) {
	s.t.Helper()
	m := s.mirror("t")
	lags, err := s.host.Monitor().Lags(s.t.Context(), m)
	s.must(err)

	shown := strings.TrimSpace(fmt.Sprint(m.Reason.ErrorCode, " ", m.Reason.ErrorMessage))
	if !strings.HasPrefix(shown, reason) || reason == "" && shown != "" {
		s.t.Errorf("the reason is %q, want %q", shown, reason)
	}
	if len(lags) == 0 || lag >= 0 && lags[0].Lag != lag {
		s.t.Errorf("the lags are %v, want %d", lags, lag)
	}
	if err := s.health(); (err == nil) != isHealthy {
		s.t.Errorf("the health is %v", err)
	}
}

func TestAStalledPartitionShowsWhyAndKeepsItsLag(t *testing.T) {
	t.Parallel()
	type read = func(context.Context, host.ReadRequest) (host.ReadAnswer, error)
	answering := func(chunk host.Chunk) read {
		return func(context.Context, host.ReadRequest) (host.ReadAnswer, error) {
			return host.ReadAnswer{Chunks: []host.Chunk{chunk}}, nil
		}
	}

	for name, c := range map[string]struct {
		read   read
		reason string
	}{
		"the source sends nothing": {
			read:   answering(host.Chunk{}),
			reason: "UNKNOWN partition 0 has a lag and stays at offset 0; check the network",
		},
		"a batch is beyond the quota": {
			read: func(context.Context, host.ReadRequest) (host.ReadAnswer, error) {
				return host.ReadAnswer{Throttle: 8 * time.Second}, nil
			},
			reason: "UNKNOWN partition 0 has a lag and stays at offset 0, because the source throttles the link; raise the quota",
		},
		"a right is missing": {
			read:   answering(host.Chunk{Reason: link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: "allow READ"}}),
			reason: "AUTHORIZATION_ERROR partition 0 is not copied: allow READ",
		},
		"the leader does not answer": {
			read: func(ctx context.Context, _ host.ReadRequest) (host.ReadAnswer, error) {
				return host.ReadAnswer{}, wait(ctx, time.Hour)
			},
			reason: "INTERNAL_ERROR partition 0 is not copied: the source has not answered within 30s",
		},
		"an error may have details of the server": {
			read: func(context.Context, host.ReadRequest) (host.ReadAnswer, error) {
				return host.ReadAnswer{}, errors.New("10.0.0.7")
			},
			reason: "INTERNAL_ERROR partition 0 is not copied: the reads fail; the server's health check has the error",
		},
		"each read is outdated": {
			read:   answering(host.Chunk{Outdated: true}),
			reason: "UNKNOWN_TOPIC_OR_PARTITION_ERROR partition 0 is not copied: its leader rejects",
		},
		"entries are out of order": {
			read:   answering(host.Chunk{Entries: []host.Entry{{Offset: 1}, {Offset: 0}}, Next: 2}),
			reason: "INTERNAL_ERROR partition 0 is not copied: kv: misuse: Source.Read: the entry with the offsets 0 to 0 can't follow offset 1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var isRepaired atomic.Bool
				east, west := newCopying(t, func(_, west *copying) {
					west.line.onRead = func(ctx context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
						if isRepaired.Load() {
							return next()
						}
						return c.read(ctx, r)
					}
				})
				east.produce("t", 0, "a", "b")
				west.createMirrors("t")
				time.Sleep(8 * time.Second)
				west.wantShown("", 2, true)
				time.Sleep(44 * time.Second)
				west.wantShown(c.reason, 2, true)
				time.Sleep(9 * time.Second)
				west.wantShown(c.reason, 2, false)

				isRepaired.Store(true)
				time.Sleep(45 * time.Second)
				west.wantShown("", 0, true)
			})
		})
	}
}

func TestAThrottledCopyThatAdvancesIsNamedAndHealthy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.quota = 10 * kB })
		east.fill("t", 0, 150, 10*kB)
		west.createMirrors("t")
		time.Sleep(15 * time.Second)
		for range 20 {
			time.Sleep(5 * time.Second)
			west.wantShown("UNKNOWN the source throttles the link, so the copy advances slowly", -1, true)
		}

		west.awaitEnd("t", 0, 150, time.Minute)
		time.Sleep(15 * time.Second)
		west.wantShown("", 0, true)
	})
}

func TestAPromotionNamesTheQuotaThatStopsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.quota = 1 * kB })
		east.fill("t", 0, 1, 20*kB)
		west.createMirrors("t")
		west.alter(link.Promote, "t")
		time.Sleep(35 * time.Second)
		if m := west.mirror("t"); m.Status != link.MirrorPendingStopped || !strings.Contains(m.Reason.ErrorMessage, "because the source throttles the link") {
			t.Errorf("the topic is %s with the reason %v", m.Status, m.Reason)
		}
	})
}

func TestAnOpenTransactionIsNamedAndHealthy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(east, west *copying) {
			west.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answer, err := next()
				stable := east.logs.Snapshot("t").Info.StableOffsets[0]
				for i, c := range answer.Chunks { // it reads only committed records
					c.Entries = slices.DeleteFunc(c.Entries, func(e host.Entry) bool { return e.Offset >= stable })
					c.Next, c.End = min(c.Next, stable), stable
					answer.Chunks[i] = c
				}
				return answer, err
			}
		})
		east.produce("t", 0, "a", "open")
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].OpenFrom = 1 })
		west.createMirrors("t")
		time.Sleep(5 * time.Minute)
		west.wantShown("UNKNOWN a transaction is open in partition 0 of the source topic, from offset 1", 1, true)

		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].OpenFrom = 0 })
		time.Sleep(10 * time.Second)
		west.wantShown("", 0, true)
	})
}

func TestAStallOfAnyDataPlaneIsShown(t *testing.T) {
	const stuck = "partition 0 has a lag and stays at offset 0"
	for name, c := range map[string]struct {
		// afterCheck is what Fetch does in place of copying.
		afterCheck func(context.Context, *host.Job) error
		reason     string
	}{
		"Fetch returns nil": {reason: stuck + ";", afterCheck: func(context.Context, *host.Job) error { return nil }},
		"Fetch hangs":       {reason: stuck + ";", afterCheck: untilDone},
		"Fetch is throttled": {reason: stuck + ", because the source throttles", afterCheck: func(_ context.Context, job *host.Job) error {
			job.ExplainDelay(0, host.ErrThrottled)
			return nil
		}},
		"each read times out": {reason: "", afterCheck: func(ctx context.Context, _ *host.Job) error {
			return errors.Join(wait(ctx, 25*time.Second), store.ErrPeerUnreachable)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, west := newHosted(t, func(east, west *hosted) {
					west.drain = func(ctx context.Context, job *host.Job) ([]int64, error) {
						west.With(job.Mirror.Topic, func(t *fakeplane.Topic) error { west.Create(t.Name, 2); return nil })
						if err := west.Read(job, east.Logs).CheckSource(ctx); err != nil {
							return nil, err
						}
						return nil, c.afterCheck(ctx, job)
					}
				})
				west.mirrorAndSettle()
				time.Sleep(62 * time.Second)
				for range testsize.Of(20, 60) {
					time.Sleep(2 * time.Second)
					shown := west.shown()
					if len(shown.TransitionErrors) != 1 || !strings.Contains(shown.TransitionErrors[0].ErrorMessage, c.reason) ||
						len(shown.MirrorLags) == 0 || shown.MirrorLags[0].Lag != 1 || west.host.Monitor().Status().Err() == nil {
						t.Fatalf("the reasons are %v, the lags %v, and the health %v", shown.TransitionErrors, shown.MirrorLags, west.host.Monitor().Status().Err())
					}
				}
			})
		})
	}
}

// Servers are tested in virtual time, which stands still while a goroutine waits for a mutex.
func TestAFetchEndsWhileItsStallIsLookedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, began := &slowlyDescribed{asked: make(chan struct{})}, time.Now()
		east, west := newCopying(t, func(_, west *copying) {
			log.Log, west.log = west.log, log
			west.line.onRead = func(context.Context, host.ReadRequest, func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				return host.ReadAnswer{}, nil
			}
			west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if time.Since(began) < time.Second {
					return next()
				}
				log.isSlow.Store(true)
				<-log.asked // only the look describes the log meanwhile
				return host.DescribeAnswer{}, store.ErrPeerUnreachable
			}
		})
		east.produce("t", 0, "a")
		west.createMirrors("t")
		west.await("the failure of the Fetch is shown", 2*time.Minute, func() bool { return west.health() != nil })
	})
}

func TestAFailedLookForAStallIsLogged(t *testing.T) {
	for _, failure := range []error{nil, errDisk} {
		synctest.Test(t, func(t *testing.T) {
			var logged lockedLog
			log, began := &slowlyDescribed{asked: make(chan struct{}), err: failure}, time.Now()
			east, west := newCopying(t, func(_, west *copying) {
				log.Log, west.log = west.log, log
				west.logger = slog.New(slog.NewTextHandler(&logged, nil))
				west.line.onRead = func(context.Context, host.ReadRequest, func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
					return host.ReadAnswer{}, nil
				}
				west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
					if time.Since(began) >= time.Second && !log.isSlow.Swap(true) {
						<-log.asked // only the look describes the log meanwhile
						time.Sleep(2 * time.Second)
					}
					return next()
				}
			})
			east.produce("t", 0, "a")
			west.createMirrors("t")
			time.Sleep(2 * time.Minute)

			if warned := strings.Contains(logged.String(), "the progress of a copy was not checked"); warned != (failure != nil) {
				t.Errorf("with the error %v, the log is %s", failure, logged.String())
			}
		})
	}
}

// slowlyDescribed is a log that needs a second for the first description after isSlow is set, and closes asked before.
// That description fails with err, if it is set.
type slowlyDescribed struct {
	host.Log
	isSlow atomic.Bool
	asked  chan struct{}
	once   atomic.Bool
	err    error
}

func (l *slowlyDescribed) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	if l.isSlow.Load() && !l.once.Swap(true) {
		close(l.asked)
		time.Sleep(time.Second)
		if l.err != nil {
			return store.TopicInfo{}, l.err
		}
	}
	return l.Log.Describe(ctx, topic)
}
