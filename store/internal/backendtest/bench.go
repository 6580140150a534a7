package backendtest

import (
	"errors"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// benchRecords and benchValue are the number and the size of the records.
const (
	benchRecords = 10_000
	benchValue   = 300
)

// Bench measures a backend with 10 000 records of 300 bytes: get, put, cas, txn of 8
// operations, page of 100 records, watch from commit to change. The names of the
// benchmarks never change, so that runs can be compared.
func Bench(b *testing.B, open func(tb kvtest.TB) kv.Backend) {
	b.Helper()
	value := make([]byte, benchValue)
	keys := make([]string, benchRecords)
	for i := range keys {
		keys[i] = fmt.Sprintf("key/%06d", i)
	}
	key := func(i int) string { return keys[i%benchRecords] }
	txn := func(from, n int) kv.Txn {
		t := kv.Txn{Ops: make([]kv.Op, n)}
		for i := range t.Ops {
			t.Ops[i] = kv.Op{Key: key(from + i), Value: value}
		}
		return t
	}
	for _, c := range []struct {
		name string
		// do makes operation number i.
		do func(s kv.Backend, i int) error
	}{
		{"get", func(s kv.Backend, i int) error {
			return errorOf(s.Get(b.Context(), key(i)))
		}},
		{"put", func(s kv.Backend, i int) error {
			return errorOf(s.Commit(b.Context(), txn(i, 1)))
		}},
		{"cas", func(s kv.Backend, i int) error {
			r, err := s.Get(b.Context(), key(i))
			if err != nil {
				return err
			}
			_, err = s.Commit(b.Context(), kv.Txn{
				If:  []kv.Condition{{Key: r.Key, Revision: r.Revision}},
				Ops: []kv.Op{{Key: r.Key, Value: r.Value}},
			})
			return err
		}},
		{"txn=8", func(s kv.Backend, i int) error {
			return errorOf(s.Commit(b.Context(), txn(i, 8)))
		}},
		{"page=100", func(s kv.Backend, i int) error {
			return errorOf(s.Scan(b.Context(), kv.Range{From: key(i), To: "", Limit: 100}))
		}},
		{"watch", func(s kv.Backend, i int) error {
			rev, err := s.Commit(b.Context(), txn(i, 1))
			if err != nil {
				return err
			}
			for c, err := range s.Watch(b.Context(), "key", rev-1) {
				if err != nil || c.Revision == rev {
					return err
				}
			}
			return errors.New("the watch has ended before the change")
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			s := open(b)
			n := max(1, min(s.MaxOps(), kv.MaxTxnBytes/(2*benchValue)))
			for i := 0; i < benchRecords; i += n {
				if _, err := s.Commit(b.Context(), txn(i, min(n, benchRecords-i))); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if err := c.do(s, i*7919); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func errorOf[T any](_ T, err error) error { return err }
