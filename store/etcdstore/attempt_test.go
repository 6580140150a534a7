package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// calls has one call for each way in which a store sends requests.
var calls = map[string]func(context.Context, *etcdstore.Store) error{
	"Scan": func(ctx context.Context, s *etcdstore.Store) error {
		_, err := s.Scan(ctx, kv.Range{Limit: 1})
		return err
	},
	"Commit": func(ctx context.Context, s *etcdstore.Store) error {
		_, err := s.Commit(ctx, put("k", "v"))
		return err
	},
	"Renew": func(ctx context.Context, s *etcdstore.Store) error { return s.Renew(ctx, "1") },
}

func inBubble(t *testing.T, test func(*testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // the goroutines of the client end
		test(t)
	})
}

// caller makes one of the calls under a time limit.
type caller func(s *etcdstore.Store, limit time.Duration) error

func forEachCall(t *testing.T, test func(t *testing.T, call caller)) {
	for name, call := range calls {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				test(t, func(s *etcdstore.Store, limit time.Duration) error {
					ctx, cancel := context.WithTimeout(t.Context(), limit)
					defer cancel()
					return call(ctx, s)
				})
			})
		})
	}
}

// limitBesideAStall returns the time limit for a subtest of forEachCall. A commit waits a full attempt of 3 seconds for a
// stalled member, so that only the other calls keep the short limit.
func limitBesideAStall(t *testing.T, short time.Duration) time.Duration {
	if strings.HasSuffix(t.Name(), "/Commit") {
		return 3100 * time.Millisecond
	}
	return short
}

// A host with a lease has 2 seconds for the reads and renewals that confirm its membership.
func TestCallsPassAStalledMemberInTime(t *testing.T) {
	for _, delay := range []time.Duration{2500 * time.Millisecond, time.Duration(never)} {
		t.Run(delay.String(), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 3, nil)
				for i, m := range c.members { // one of them has the stream of renewals
					m.delay.Store(int64(delay))
					for range 6 {
						if err := call(c.Store, limitBesideAStall(t, 2*time.Second)); err != nil {
							t.Fatalf("with member %d stalled, the error is %v", i, err)
						}
						time.Sleep(time.Second)
					}
					m.delay.Store(0)
				}
			})
		})
	}
}

// An etcd member with a slow network to its leader can return "no leader" at once, or let a request time out.
func TestTwoMembersAreAskedAfterSilenceDespiteRejections(t *testing.T) {
	for _, outcomes := range [][]string{
		{"silent", "silent"},
		{"rejected", "silent", "silent"},
		{"silent", "rejected", "rejected", "silent"},
	} {
		t.Run(strings.Join(outcomes, ","), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, 3, nil)
				c.client.KV = &scriptedReads{KV: c.client.KV, outcomes: outcomes}
				ctx, cancel := context.WithTimeout(t.Context(), time.Second) // too short to wait out two silences
				defer cancel()
				_, err := c.Get(ctx, "k")
				must(t, err)
			})
		})
	}
}

// scriptedReads gives its first reads these outcomes, and answers the others.
type scriptedReads struct {
	clientv3.KV
	outcomes []string
	made     atomic.Int64
}

func (r *scriptedReads) Get(ctx context.Context, key string, opts ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	switch n := int(r.made.Add(1)); {
	case n > len(r.outcomes):
		return r.KV.Get(ctx, key, opts...)
	case r.outcomes[n-1] == "rejected":
		return nil, rpctypes.ErrNoLeader
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestAttemptsFollowASlowServer(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 1, nil)
		m := c.members[0]
		for _, delay := range []time.Duration{900 * time.Millisecond, 2900 * time.Millisecond} {
			m.delay.Store(int64(delay))
			for range 2 {
				must(t, call(c.Store, time.Minute))
			}

			m.requests.Store(0)
			for range 5 {
				must(t, call(c.Store, time.Minute))
			}
			if n := m.requests.Load(); n != 5 {
				t.Errorf("at %v for an answer, 5 calls send %d requests", delay, n)
			}
		}
	})
}

func TestSlowCommitsAreNotRepeatedBesideQuickReads(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := newFakeCluster(t, 1, nil)
		m := c.members[0]
		c.log.syncTime.Store(int64(800 * time.Millisecond))
		for round := range 4 {
			m.requests.Store(0)
			for _, name := range []string{"Scan", "Scan", "Scan", "Commit"} {
				must(t, calls[name](t.Context(), c.Store))
			}
			if n := m.requests.Load(); n != 4 {
				t.Errorf("in round %d, 4 calls send %d requests", round, n)
			}
		}
	})
}

// The disk of a healthy etcd has just become busy. Each repetition would cost another sync.
func TestASlowWriteIsSentOnce(t *testing.T) {
	for name, tc := range map[string]struct {
		call   func(*testing.T, *fakeCluster) error
		want   error
		writes int64
	}{
		"a commit": {writes: 1, call: func(t *testing.T, c *fakeCluster) error {
			return calls["Commit"](t.Context(), c.Store)
		}},
		"a conflict": {writes: 1, want: kv.ErrConflict, call: func(t *testing.T, c *fakeCluster) error {
			txn := put("k", "other")
			txn.If = []kv.Condition{{Key: "k", Revision: 1}}
			_, err := c.Commit(t.Context(), txn)
			return err
		}},
		"a grant": {writes: 1, call: func(t *testing.T, c *fakeCluster) error {
			_, err := c.Grant(t.Context(), time.Minute)
			return err
		}},
		"the first commit, with the grant for its marker": {writes: 2, call: func(t *testing.T, c *fakeCluster) error {
			return calls["Commit"](t.Context(), open(t, c.client, "other/"))
		}},
	} {
		for _, syncTime := range []time.Duration{600 * time.Millisecond, 1200 * time.Millisecond, 2900 * time.Millisecond} {
			t.Run(fmt.Sprint(name, "/", syncTime), func(t *testing.T) {
				inBubble(t, func(t *testing.T) {
					c := newFakeCluster(t, 3, nil)
					c.log.syncTime.Store(int64(syncTime))
					c.log.writes.Store(0)
					began := time.Now()
					err := tc.call(t, c)

					took, writes := time.Since(began), c.log.writes.Load()
					limit := time.Duration(tc.writes)*syncTime + 100*time.Millisecond
					if !errors.Is(err, tc.want) || writes != tc.writes || took > limit {
						t.Errorf("it returns %v after %d writes and %v, want %v after %d and at most %v", err, writes, took, tc.want, tc.writes, limit)
					}
				})
			})
		}
	}
}

// etcd finishes the commit whose caller has left, and the question about its outcome waits behind it.
func TestTheOutcomeOfASlowCommitIsAskedOnce(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := newFakeCluster(t, 3, nil)
		c.log.syncTime.Store(int64(800 * time.Millisecond))
		c.log.writes.Store(0)
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()

		rev, err := c.Commit(ctx, put("k", "late"))
		if writes := c.log.writes.Load(); rev != 3 || err != nil || writes != 2 {
			t.Errorf("Commit returns revision %d and error %v after %d writes, want revision 3 after 2", rev, err, writes)
		}
	})
}

func TestShortAttemptsDoNotShortenACall(t *testing.T) {
	for _, attempts := range []int{1, 2, 5} {
		t.Run(fmt.Sprint(attempts, " attempts"), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 1, &etcdstore.Options{MaxAttempts: attempts, Patience: -1})
				m := c.members[0]
				m.delay.Store(never)
				m.requests.Store(0)
				began := time.Now()
				err := call(c.Store, time.Hour)

				lasted, sent := time.Since(began), m.requests.Load()
				if want := time.Duration(attempts) * 3 * time.Second; err == nil || lasted < want || lasted > want+time.Second || sent != int64(attempts) {
					t.Errorf("the call returns %v after %v and %d requests", err, lasted, sent)
				}
			})
		})
	}
}

func TestErrorSaysWhyEtcdDoesNotAnswer(t *testing.T) {
	for want, fail := range map[string]func(*fakeCluster){
		"connection refused": func(c *fakeCluster) { c.refuse(errors.New("connection refused")) },
		"no leader":          func(c *fakeCluster) { c.members[0].lacksLeader.Store(true) },
		"no answer in time":  func(c *fakeCluster) { c.members[0].delay.Store(never) },
	} {
		t.Run(want, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, 1, nil)
				fail(c)
				for name, call := range calls {
					if name == "Renew" && want == "no leader" { // the fake rejects only single requests
						continue
					}
					if err := call(t.Context(), c.Store); err == nil || !strings.Contains(err.Error(), want) || errors.Is(err, context.DeadlineExceeded) {
						t.Errorf("without a deadline, %s returns %q", name, err)
					}
				}

				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				if _, err := c.Get(ctx, "k"); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "etcd") {
					t.Errorf("with a deadline, Get returns %q", err)
				}
			})
		})
	}
}

func TestShortCallSaysWhyEtcdIsUnreachable(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 3, nil)
		c.refuse(errors.New("connection refused"))
		time.Sleep(time.Second)
		if err := call(c.Store, 100*time.Millisecond); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "connection refused") {
			t.Errorf("the error is %q", err)
		}
	})
}

// An operator is waiting to fail over when etcd comes back.
func TestCallsWorkSoonAfterALongOutage(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 3, nil)
		for round := range testsize.Of(4, 20) { // the pauses of gRPC are random
			c.refuse(errors.New("connection refused"))
			outage := 10*time.Minute + time.Duration(round)*7*time.Second
			back := time.Now().Add(outage)
			time.AfterFunc(outage, func() { c.refuse(nil) })
			if round > 0 { // only the first round has calls throughout
				time.Sleep(9 * time.Minute)
			}

			for call(c.Store, time.Hour) != nil {
				time.Sleep(100 * time.Millisecond)
			}
			if waited := time.Since(back); waited > 10*time.Second {
				t.Errorf("the first call succeeds %v after etcd is back", waited)
			}
		}
	})
}

// With two other calls between its attempts, the client's next server is the silent one again.
func TestSecondAttemptAvoidsAStalledMemberBesideOtherCalls(t *testing.T) {
	for others := range 3 {
		t.Run(fmt.Sprint(others, " other calls"), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 3, nil)
				c.members[0].delay.Store(never)
				for range 6 {
					for range others {
						time.AfterFunc(100*time.Millisecond, func() { _ = calls["Scan"](t.Context(), c.Store) })
					}
					must(t, call(c.Store, limitBesideAStall(t, 1400*time.Millisecond)))
					time.Sleep(5 * time.Second)
				}
			})
		})
	}
}

func withPassword(c *clientv3.Config) { c.Username, c.Password = "links", "second" }

// A new stream needs a login first, and each of the two can go to the member that is stalled.
func TestFirstRenewalPassesAStalledMember(t *testing.T) {
	for i := range 9 { // the client begins at a random member
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, 3, nil, withPassword)
				c.members[i%3].delay.Store(never)
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				must(t, c.Renew(ctx, "1"))
			})
		})
	}
}

// Either the login or the stream can meet the stalled member, and a healthy follower can reject the new token. These
// sequences come from real servers.
func TestRenewalPassesUnluckyStreams(t *testing.T) {
	for _, outcomes := range [][]string{
		{"silent", "silent", "silent", "silent"},
		{"silent", "silent", "rejected", "silent"},
		{"silent", "silent", "rejected", "silent", "silent", "rejected"},
	} {
		t.Run(strings.Join(outcomes, ","), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				var opened atomic.Int64
				var armed atomic.Bool
				script := func(ctx context.Context, d *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
					if !armed.Load() {
						return open(ctx, d, cc, method, opts...)
					}
					switch n := int(opened.Add(1)); {
					case n > len(outcomes):
						return open(ctx, d, cc, method, opts...)
					case outcomes[n-1] == "rejected":
						return nil, rpctypes.ErrGRPCInvalidAuthToken
					}
					<-ctx.Done()
					return nil, ctx.Err()
				}
				c := newFakeCluster(t, 3, nil, withPassword, func(c *clientv3.Config) {
					c.DialOptions = append(c.DialOptions, grpc.WithChainStreamInterceptor(script))
				})
				c.log.loginTime.Store(int64(5 * time.Millisecond))
				armed.Store(true)

				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // what a host has
				defer cancel()
				must(t, c.Renew(ctx, "1"))
			})
		})
	}
}

// It runs in real time, because the watches of etcd's client wait on a global channel.
func TestNewWatchPassesAStalledMember(t *testing.T) {
	t.Parallel()
	c := newFakeCluster(t, 3, nil, withPassword)
	for i, m := range c.members {
		m.delay.Store(never)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		next, stop := iter.Pull2(c.Watch(ctx, "", 0))
		if change, err, _ := next(); change.Key != "k" {
			t.Errorf("with member %d stalled, the watch yields %+v and error %v", i, change, err)
		}
		stop()
		cancel()
		m.delay.Store(0)
	}
}

// Watches begin together at the start of a server. This test, too, runs in real time.
func TestWatchesShareALogin(t *testing.T) {
	t.Parallel()
	// One login is enough, but on a busy machine, a watch that is late begins a further stream.
	const watches, mostLogins = 100, 10
	c := newFakeCluster(t, 3, nil, withPassword)
	c.log.loginTime.Store(int64(70 * time.Millisecond)) // bcrypt at etcd's default cost
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	for _, when := range []string{"at the start", "after the token of the running watches has expired"} {
		c.log.logins.Store(0)
		var begun sync.WaitGroup
		for range watches {
			next, stop := iter.Pull2(c.Watch(ctx, "", 0))
			t.Cleanup(stop)
			begun.Go(func() {
				if change, err, _ := next(); change.Key != "k" {
					t.Errorf("%s, a watch yields %+v and error %v", when, change, err)
				}
			})
		}
		begun.Wait()

		logins := c.log.logins.Load()
		t.Logf("%s, %d watches need %d logins", when, watches, logins)
		if logins == 0 || logins > mostLogins {
			t.Fatalf("want 1 to %d logins", mostLogins)
		}
		c.log.expiries.Add(1)
	}
}
