package kvtest_test

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

type changes = iter.Seq2[kv.Change, error]

// rareFault is a wrong store that is right for small and plain data.
type rareFault struct {
	name string
	// foundBy is the case that finds it, and says is a part of its message.
	foundBy, says string
	make          func() *broken
}

func TestRareFaultsAreFound(t *testing.T) {
	for _, c := range slices.Concat(rareReads(), rareCommits(), rareWatches()) {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				wantFailure(t, firstFailure(c.foundBy, opener(c.make), kvtest.Caps{Compact: compact, Reopen: same}), c.says)
			})
		})
	}
}

// wantFailure requires a failure whose first line is short and contains a text.
func wantFailure(t *testing.T, err error, says string) {
	t.Helper()
	var f *kvtest.Failure
	if !errors.As(err, &f) {
		t.Fatal("the suite accepts this backend")
	}
	line, _, _ := strings.Cut(f.Text, "\n")
	if !strings.Contains(line, says) || len(line) > 400 {
		t.Errorf("the failure is\n\t%s\nwant at most 400 bytes with %q", line, says)
	}
	t.Log(line)
}

// readInChunks returns a store whose GetAll reorders the indexes of its keys, and reads each chunk of them at one
// revision. It needs virtual time.
func readInChunks(size int, reorder func(order []int, keys []string)) func() *broken {
	return func() *broken {
		return &broken{getAll: func(s *memstore.Store, ctx context.Context, keys []string) (_ []kv.Record, err error) {
			order := make([]int, len(keys))
			for i := range order {
				order[i] = i
			}
			reorder(order, keys)

			records := make([]kv.Record, len(keys))
			for chunk := range slices.Chunk(order, size) {
				for _, i := range chunk {
					if records[i], err = s.Get(ctx, keys[i]); err != nil {
						return nil, err
					}
				}
				time.Sleep(time.Millisecond)
			}
			return records, nil
		}, commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
			time.Sleep(time.Millisecond - 1) // between two chunks
			return s.Commit(ctx, t)
		}}
	}
}

// A batch need not be of one revision.
func TestChunksInOrderPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inOrder := readInChunks(100, func([]int, []string) {})
		if err := firstFailure("concurrent-get-all-many", opener(inOrder), kvtest.Caps{}); err != nil {
			t.Error(err)
		}
	})
}

// editPages returns a store that edits each page.
func editPages(edit func(r kv.Range, p *kv.Page)) func() *broken {
	return func() *broken {
		return &broken{scan: func(s *memstore.Store, ctx context.Context, r kv.Range) (kv.Page, error) {
			p, err := s.Scan(ctx, r)
			edit(r, &p)
			return p, err
		}}
	}
}

// editRanges returns a store that edits each range.
func editRanges(edit func(r *kv.Range)) func() *broken {
	return func() *broken {
		return &broken{scan: func(s *memstore.Store, ctx context.Context, r kv.Range) (kv.Page, error) {
			edit(&r)
			return s.Scan(ctx, r)
		}}
	}
}

// cutPage drops the records of a page after the first n, or after the first bytes.
func cutPage(p *kv.Page, n, bytes int) (isCut bool) {
	for i, r := range p.Records {
		if i == n || bytes < 0 {
			p.Records = p.Records[:i]
			return true
		}
		bytes -= len(r.Value)
	}
	return false
}

// hangingScans returns a store that answers only the first scan.
func hangingScans() *broken {
	var scans atomic.Int64
	return &broken{scan: func(s *memstore.Store, ctx context.Context, r kv.Range) (kv.Page, error) {
		if scans.Add(1) > 1 {
			<-ctx.Done()
		}
		return s.Scan(ctx, r)
	}}
}

func rareReads() []rareFault {
	return []rareFault{
		{"a page of 1000 records is the last", "scan-many", "only 1000 of 2048 records", editPages(func(_ kv.Range, p *kv.Page) {
			p.More = !cutPage(p, 1000, math.MaxInt) && p.More
		})},
		{"a page of a megabyte is the last", "scan-large", "More false returns only 8 of", editPages(func(_ kv.Range, p *kv.Page) {
			p.More = !cutPage(p, math.MaxInt, 1<<20) && p.More
		})},
		{"the limit has 16 bits", "scan-large", "Limit", editRanges(func(r *kv.Range) { r.Limit = int(uint16(r.Limit)) })},
		{"a bound is cut like a key", "scan-any-bound", "(1025 bytes)", editRanges(func(r *kv.Range) {
			r.From = r.From[:min(len(r.From), kv.MaxKeyBytes)]
		})},
		{"the end 0x00 means no end", "scan-any-bound", `To "\x00"`, editRanges(func(r *kv.Range) {
			if r.To == "\x00" {
				r.To = ""
			}
		})},
		{"a revision has 32 bits", "compacted-scan-ahead", "does not exist yet", editRanges(func(r *kv.Range) { r.At = kv.Revision(uint32(r.At)) })},
		{"a large page ignores its snapshot", "snapshot-many", "At ", editRanges(func(r *kv.Range) {
			if r.Limit > 1000 {
				r.At = 0
			}
		})},
		{"a large page is read in pieces", "atomic-large", "Scan(", func() *broken {
			return &broken{scan: func(s *memstore.Store, ctx context.Context, r kv.Range) (kv.Page, error) {
				p, err := s.Scan(ctx, r)
				time.Sleep(time.Microsecond)
				if later, _ := s.Scan(ctx, r); len(p.Records) > 1000 {
					p.Records = append(p.Records[:1000], later.Records[1000:]...)
				}
				return p, err
			}, commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				time.Sleep(3 * time.Microsecond / 2)
				return s.Commit(ctx, t)
			}}
		}},
		{"a batch reads 1000 keys", "get-all-many", "as record 1001 of", func() *broken {
			return &broken{getAll: func(s *memstore.Store, ctx context.Context, keys []string) ([]kv.Record, error) {
				records, err := kv.GetAll(ctx, s, keys)
				for i := 1000; i < len(keys); i++ {
					records[i] = kv.Record{Key: keys[i]}
				}
				return records, err
			}}
		}},
		{"the chunks of a batch are read backwards", "concurrent-get-all-many", "and the older", readInChunks(100, func(order []int, _ []string) {
			slices.Reverse(order)
		})},
		{"a large batch is read in two chunks, backwards", "concurrent-get-all-many", "and the older", readInChunks(2000, func(order []int, _ []string) {
			slices.Reverse(order)
		})},
		{"a batch is sorted and read in chunks", "concurrent-get-all-many", "and the older", readInChunks(100, func(order []int, keys []string) {
			slices.SortFunc(order, func(a, b int) int { return strings.Compare(keys[a], keys[b]) })
		})},
		{"a cache is filled after a commit has cleared it", "concurrent-counter", "its revision is at least", func() *broken {
			var cache sync.Map
			var reads atomic.Int64
			return &broken{get: func(s *memstore.Store, ctx context.Context, key string) (kv.Record, error) {
				if r, ok := cache.Load(key); ok {
					return r.(kv.Record), nil
				}
				r, err := s.Get(ctx, key)
				time.Sleep(time.Duration(reads.Add(1)) * time.Microsecond)
				cache.Store(key, r)
				return r, err
			}, commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				rev, err := s.Commit(ctx, t)
				if err == nil {
					cache.Clear()
				}
				return rev, err
			}}
		}},
		{"a scan hangs", "scan-order", "Scan does not end", hangingScans},
		{"a scan hangs beside commits", "concurrent-atomic", "concurrent calls does not end", hangingScans},
		{"an empty store forgets its revision", "compacted-any-key", "after Compact: Scan(Limit 2101) is at revision 0", editPages(func(_ kv.Range, p *kv.Page) {
			if len(p.Records) == 0 {
				p.At = 0
			}
		})},
		{"large values share a buffer", "isolation-any-value", "as record", func() *broken {
			var buffer []byte
			return &broken{get: func(s *memstore.Store, ctx context.Context, key string) (kv.Record, error) {
				r, err := s.Get(ctx, key)
				if len(r.Value) > 4096 {
					buffer = append(buffer[:0], r.Value...)
					r.Value = buffer
				}
				return r, err
			}}
		}},
	}
}

// editTxns returns a store that edits a copy of each transaction that is well-formed.
func editTxns(edit func(s *memstore.Store, t *kv.Txn)) func() *broken {
	return func() *broken {
		return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
			if t.Check(s.MaxOps()) == nil {
				t = kv.Txn{If: slices.Clone(t.If), Ops: slices.Clone(t.Ops)}
				edit(s, &t)
			}
			return s.Commit(ctx, t)
		}}
	}
}

func editOps(edit func(op *kv.Op)) func() *broken {
	return editTxns(func(_ *memstore.Store, t *kv.Txn) {
		for i := range t.Ops {
			edit(&t.Ops[i])
		}
	})
}

func editConditions(edit func(c *kv.Condition)) func() *broken {
	return editTxns(func(_ *memstore.Store, t *kv.Txn) {
		for i := range t.If {
			edit(&t.If[i])
		}
	})
}

func rareCommits() []rareFault {
	return []rareFault{
		{"values are text", "get-any-value", `, want "value/`, editOps(func(op *kv.Op) { op.Value = bytes.ToValidUTF8(op.Value, []byte("?")) })},
		{"a column has 65535 bytes", "get-any-value", "differ from byte 65535 on", editOps(func(op *kv.Op) {
			op.Value = op.Value[:min(len(op.Value), math.MaxUint16)]
		})},
		{"a value is the mark of a delete", "get-any-value", "tombstone", editOps(func(op *kv.Op) {
			op.Delete = op.Delete || string(op.Value) == "tombstone"
		})},
		{"a delete with a value is a write", "keys-any", `"ignored"`, editOps(func(op *kv.Op) { op.Delete = op.Delete && op.Value == nil })},
		{"a delete pads its key", "no-change-any-key", "", editOps(func(op *kv.Op) {
			if op.Delete && strings.HasSuffix(op.Key, " ") {
				op.Key += " "
			}
		})},
		{"conditions ignore case", "condition-any-key", "conflict", editConditions(func(c *kv.Condition) {
			c.Key = strings.ReplaceAll(c.Key, "A", "a")
		})},
		{"conditions have 32 bits", "condition-each-state", "@4294967296", editConditions(func(c *kv.Condition) {
			c.Revision = kv.Revision(uint32(c.Revision))
		})},
		{"100 conditions are checked", "condition-each-place", "condition 101 is not met", editTxns(func(_ *memstore.Store, t *kv.Txn) {
			t.If = t.If[:min(len(t.If), 100)]
		})},
		{"an empty value meets the condition of absence", "condition-each-state", "conflict", editTxns(func(s *memstore.Store, t *kv.Txn) {
			t.If = slices.DeleteFunc(t.If, func(c kv.Condition) bool {
				r, _ := s.Get(context.Background(), c.Key)
				return c.Revision == 0 && len(r.Value) == 0
			})
		})},
		{"conditions on other keys are checked before the lock", "concurrent-skew", "2 succeed, want 1", func() *broken {
			return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				if _, err := s.Commit(ctx, kv.Txn{If: t.If}); err != nil {
					return 0, err
				}
				time.Sleep(time.Microsecond)
				t.If = slices.DeleteFunc(slices.Clone(t.If), func(c kv.Condition) bool { return c.Key != t.Ops[0].Key })
				return s.Commit(ctx, t)
			}}
		}},
		{"a busy engine is a conflict", "concurrent-crowd", "beside others", func() *broken {
			var busy sync.Mutex
			return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				if !busy.TryLock() {
					return 0, kv.ErrConflict
				}
				defer busy.Unlock()
				time.Sleep(time.Microsecond)
				return s.Commit(ctx, t)
			}}
		}},
		{"deletes don't count", "limits-each-kind", "MaxOps+1 deletes", func() *broken {
			return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				if len(t.Ops) > s.MaxOps() && t.Ops[0].Delete {
					t.Ops = t.Ops[:s.MaxOps()]
				}
				return s.Commit(ctx, t)
			}}
		}},
		{"the context is checked afterwards too", "context-ending", "is applied, but", func() *broken {
			return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				rev, err := s.Commit(ctx, t)
				return rev, errors.Join(err, ctx.Err())
			}}
		}},
		{"an empty commit ignores its context", "context-done", "Commit of []", func() *broken {
			return &broken{commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				if len(t.Ops) == 0 {
					ctx = context.WithoutCancel(ctx)
				}
				return s.Commit(ctx, t)
			}}
		}},
	}
}

// editChanges returns a store whose watches read all keys, and yield what keep accepts. Each has a keep of its own.
func editChanges(newKeep func(prefix string) (keep func(c *kv.Change) bool)) func() *broken {
	return func() *broken {
		return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, from kv.Revision) changes {
			return func(yield func(kv.Change, error) bool) {
				keep := newKeep(prefix)
				for c, err := range s.Watch(ctx, "", from) {
					if (err != nil || keep(&c)) && !yield(c, err) {
						return
					}
				}
			}
		}}
	}
}

func matchingBy(matches func(prefix, key string) bool) func() *broken {
	return editChanges(func(prefix string) func(*kv.Change) bool {
		return func(c *kv.Change) bool { return matches(prefix, c.Key) }
	})
}

// likePrefix is "key LIKE pattern || '%'".
func likePrefix(pattern, key string) bool {
	switch {
	case pattern == "":
		return true
	case pattern[0] == '%':
		return likePrefix(pattern[1:], key) || key != "" && likePrefix(pattern, key[1:])
	}
	return key != "" && (pattern[0] == '_' || pattern[0] == key[0]) && likePrefix(pattern[1:], key[1:])
}

// dropping returns a store whose watches count changes under their prefix, and drop some.
func dropping(drop func(ofWatch, ofRevision int, c *kv.Change) bool) func() *broken {
	return editChanges(func(prefix string) func(*kv.Change) bool {
		var ofWatch, ofRevision int
		var last kv.Revision
		return func(c *kv.Change) bool {
			if c.Revision != last {
				last, ofRevision = c.Revision, 0
			}
			ofWatch++
			ofRevision++
			return strings.HasPrefix(c.Key, prefix) && !drop(ofWatch, ofRevision, c)
		}
	})
}

func rareWatches() []rareFault {
	return []rareFault{
		{"a watch begins at the newest revision", "watch-cancel", "does not end", func() *broken {
			return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, _ kv.Revision) changes {
				newest, _ := s.Scan(ctx, kv.Range{Limit: 1})
				return s.Watch(ctx, prefix, newest.At)
			}}
		}},
		{"the prefix is put into LIKE", "watch-any-prefix", `Watch("%"`, matchingBy(likePrefix)},
		{"a prefix ends at 0xFF", "watch-any-prefix", `\xff`, matchingBy(func(prefix, key string) bool {
			return key >= prefix && key < prefix+"\xff"
		})},
		{"a prefix ignores case", "watch-any-prefix", "yields as change", matchingBy(func(prefix, key string) bool {
			return strings.HasPrefix(key, prefix) || strings.HasPrefix(strings.ToLower(key), prefix)
		})},
		{"a transaction has 100 changes", "watch-any-key", "yields as change", dropping(func(_, n int, _ *kv.Change) bool { return n > 100 })},
		{"a change is lost between two reads", "watch-many-changes", "as change 2049 ", dropping(func(n, _ int, _ *kv.Change) bool { return n == 2049 })},
		{"a notification has 8000 bytes", "watch-any-value", "(8001 bytes)", dropping(func(_, _ int, c *kv.Change) bool { return len(c.Value) == 8001 })},
		{"a delete has an empty value", "watch-any-key", `with the value ""`, dropping(func(_, _ int, c *kv.Change) bool {
			c.Value = append([]byte{}, c.Value...)
			return false
		})},
		{"a sequence continues", "watch-again", "use 2 of one sequence of Watch yields as change 1", func() *broken {
			return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, from kv.Revision) changes {
				return func(yield func(kv.Change, error) bool) {
					for c, err := range s.Watch(ctx, prefix, from) {
						from = c.Revision
						if !yield(c, err) {
							return
						}
					}
				}
			}}
		}},
		{"a long poll ends", "watch-quiet", "ends without an error", func() *broken {
			return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, from kv.Revision) changes {
				ctx, cancel := context.WithCancel(ctx)
				time.AfterFunc(50*time.Millisecond, cancel)
				return s.Watch(ctx, prefix, from)
			}}
		}},
		{"a watch holds one of 20 connections", "watch-slow-crowd", "no further change in time", func() *broken {
			pool := make(chan struct{}, 20)
			return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, from kv.Revision) changes {
				return func(yield func(kv.Change, error) bool) {
					select {
					case pool <- struct{}{}:
						defer func() { <-pool }()
						s.Watch(ctx, prefix, from)(yield)
					case <-ctx.Done():
					}
				}
			}}
		}},
		{"a commit is lost between history and subscription", "concurrent-watch-begin", "from the At of a scan", func() *broken {
			return &broken{watch: func(s *memstore.Store, ctx context.Context, prefix string, from kv.Revision) changes {
				return func(yield func(kv.Change, error) bool) {
					history, _ := s.Commit(ctx, kv.Txn{})
					time.Sleep(time.Millisecond)
					subscribed, _ := s.Commit(ctx, kv.Txn{})
					for c, err := range s.Watch(ctx, prefix, from) {
						if (err != nil || c.Revision <= history || c.Revision > subscribed) && !yield(c, err) {
							return
						}
					}
				}
			}, commit: func(s *memstore.Store, ctx context.Context, t kv.Txn) (kv.Revision, error) {
				time.Sleep(time.Millisecond / 2)
				return s.Commit(ctx, t)
			}}
		}},
	}
}

// The contract allows short pages and a short history.
func TestModestBackendPasses(t *testing.T) {
	err := checkSome(t, func(tb kvtest.TB) kv.Backend {
		b := editPages(func(_ kv.Range, p *kv.Page) { p.More = cutPage(p, 1000, 1<<20) || p.More })()
		b.Store = memstore.New(&memstore.Options{MaxHistory: 1200, MaxSnapshots: 8})
		tb.Cleanup(func() { b.Close() })
		return b
	}, kvtest.Caps{Compact: compact, Reopen: same, Skipped: func(string) {}}, "scan-large", "snapshot-many", "watch-any-key", "C20")
	if err != nil {
		t.Error(err)
	}
}

// wrongLeases is a store that edits the ttl of each lease, or renews it in its own way.
type wrongLeases struct {
	*memstore.Store
	ttl   func(time.Duration) time.Duration
	renew func(s *memstore.Store, ctx context.Context, l kv.Lease) error
}

func (b wrongLeases) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	if b.ttl != nil {
		ttl = b.ttl(ttl)
	}
	return b.Store.Grant(ctx, ttl)
}

func (b wrongLeases) Renew(ctx context.Context, l kv.Lease) error {
	if b.renew != nil {
		return b.renew(b.Store, ctx, l)
	}
	return b.Store.Renew(ctx, l)
}

func TestWrongLeasesAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("under -short, no lease lasts a second")
	}
	renewed := map[kv.Lease]bool{}
	for _, c := range []struct {
		name, says string
		leases     wrongLeases
	}{
		{"seconds are rounded", "a lease of 1.25s has expired", wrongLeases{ttl: func(ttl time.Duration) time.Duration {
			return max(ttl.Round(time.Second), time.Second)
		}}},
		{"milliseconds have 32 bits", "is not alive", wrongLeases{ttl: func(ttl time.Duration) time.Duration {
			return time.Duration(int32(ttl.Milliseconds())) * time.Millisecond
		}}},
		{"only the first renewal counts", "has expired", wrongLeases{renew: func(s *memstore.Store, ctx context.Context, l kv.Lease) error {
			if alive, _ := s.Alive(ctx, l); alive && renewed[l] {
				return nil
			}
			renewed[l] = true
			return s.Renew(ctx, l)
		}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				wantFailure(t, firstFailure("C21", func(tb kvtest.TB) kv.Backend {
					c.leases.Store = open(tb).(*memstore.Store)
					return c.leases
				}, kvtest.Caps{}), c.says)
			})
		})
	}
}
