package kvtest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// lostCommits is how many commits the copy of a store lacks.
const lostCommits = 3

func lostWrite(key string) kv.Op { return set("lost "+key, "") }

// otherHistory returns a case in which a watch has yielded changes that a copy of the store lacks. The copy gets some
// other commits, and then replaces the store.
func otherHistory(otherCommits int, lost func(key string) kv.Op) func(*env) {
	return func(e *env) {
		var start kv.Revision
		common := numbered(lostCommits, "common")
		for _, op := range common {
			start = e.must(op)
		}
		fork := *e
		var promote func()
		fork.Backend, promote = e.caps.Fork(e.TB, e.Backend)
		for i := range otherCommits {
			fork.must(set(fmt.Sprint("other ", i), ""))
		}
		var last kv.Revision
		for _, op := range common {
			last = e.must(lost(op.Key))
		}

		ctx, cancel := context.WithCancel(e.ctx)
		defer cancel()
		ended := e.idle(func(begun func()) error {
			seenLast := false
			for c, err := range e.Watch(ctx, "", start) {
				switch {
				case err != nil:
					return fmt.Errorf("it ends with error: %w", err)
				case seenLast:
					return fmt.Errorf("it yields %s", changeText(c))
				case c.Revision == last:
					seenLast = true
					begun()
				}
			}
			if ctx.Err() == nil {
				return errEnded
			}
			return fmt.Errorf("it is still running when kvtest stops waiting after %v", 3*patience)
		})
		time.Sleep(settleTime)

		promote()
		defer time.AfterFunc(3*patience, cancel).Stop() // the backend may have to connect again
		if err := <-ended; !errors.Is(err, kv.ErrCompacted) {
			e.fail("after %d commits were replaced by %d others, a Watch must end with ErrCompacted, but %v", lostCommits, otherCommits, err)
		}
		e.wantAbsent(lostWrite(common[0].Key).Key)
		e.wantRecord(common[len(common)-1].Key, "common", start)
	}
}
