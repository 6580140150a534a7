package kvtest

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/store/internal/keyhistory"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// concurrentHistory checks the calls of clients that read, write and delete
// the same few keys.
func concurrentHistory(e *env) {
	const clients, each, keys = 6, 40, 3
	var clock atomic.Int64
	var mu sync.Mutex
	history := map[string][]keyhistory.Call{}
	note := func(key string, c keyhistory.Call) {
		c.End = clock.Add(1)
		mu.Lock()
		defer mu.Unlock()
		history[key] = append(history[key], c)
	}
	e.parallel(clients, func(n int) error {
		for i := range each {
			// The order is mixed, but the same in each run.
			key := fmt.Sprint("key ", (i*7+n*3+i/5)%keys)
			begin := clock.Add(1)
			r, err := e.Get(e.ctx, key)
			if err != nil {
				return fmt.Errorf("Get: error %w", err)
			}
			note(key, keyhistory.Call{Begin: begin, Record: r})
			op := set(key, fmt.Sprint(n, " ", i))
			if i%4 == 3 {
				op = del(key)
			}
			c := keyhistory.Call{Begin: clock.Add(1), Commit: true, After: r.Revision, Record: kv.Record{Key: key, Value: op.Value}}
			c.Record.Revision, err = e.Commit(e.ctx, kv.Txn{If: []kv.Condition{{Key: key, Revision: r.Revision}}, Ops: []kv.Op{op}})
			switch c.Conflict = errors.Is(err, kv.ErrConflict); {
			case c.Conflict:
				c.Record = kv.Record{}
			case err != nil:
				return fmt.Errorf("Commit: error %w", err)
			case op.Delete && r.Revision == 0:
				continue // it changed nothing
			}
			note(key, c)
		}
		return nil
	})
	for key, calls := range history {
		if err := keyhistory.Linearizable(calls); err != nil {
			e.fail("the history of %q is not linearizable: %v", key, err)
		}
	}
}
