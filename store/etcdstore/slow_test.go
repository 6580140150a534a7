package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// A consumer that does not read gets each change once it does, or ErrCompacted if etcd has
// compacted them: they do not wait in this process.
func TestWatchThatDoesNotRead(t *testing.T) {
	client := newClient(t, startServer(t))
	for _, compacted := range []bool{false, true} {
		t.Run(fmt.Sprint("compacted ", compacted), func(t *testing.T) {
			b, err := etcdstore.Open(client, &etcdstore.Options{Prefix: fmt.Sprint(compacted, "/")})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { b.Close() })
			write := func(n int) kv.Revision {
				rev, err := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "k", Value: fmt.Append(nil, n)}}})
				if err != nil {
					t.Fatal(err)
				}
				return rev
			}
			from := write(0)
			const changes = 500
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			begun, release, result := make(chan bool), make(chan bool), make(chan error)
			got := 0
			go func() {
				for c, err := range b.Watch(ctx, "", from) {
					if err != nil {
						result <- err
						return
					}
					if got++; string(c.Value) != fmt.Sprint(got) {
						result <- fmt.Errorf("change %d is %s", got, c.Value)
						return
					}
					if got == 1 {
						begun <- true
						<-release
					}
					if got == changes {
						result <- nil
						return
					}
				}
				result <- ctx.Err()
			}()
			time.Sleep(100 * time.Millisecond) // the watch has probably begun
			for n := 1; n <= changes; n++ {
				rev := write(n)
				if n == 1 {
					<-begun
				}
				if n == changes && compacted {
					if _, err := client.Compact(ctx, int64(rev)); err != nil {
						t.Fatal(err)
					}
				}
			}
			close(release)
			if err := <-result; compacted != errors.Is(err, kv.ErrCompacted) || !compacted && err != nil {
				t.Errorf("after %d of %d changes: %v", got, changes, err)
			}
		})
	}
}
