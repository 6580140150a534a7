package kvtest_test

import (
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// forgetful is a backend that some day lost its conditions.
type forgetful struct{ kv.Backend }

func (b forgetful) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	t.If = nil
	return b.Backend.Commit(ctx, t)
}

// Check says whether a backend keeps the contract, and else which clause it breaks. In
// a test call Run, which has a subtest for each clause.
func ExampleCheck() {
	good := func(kvtest.TB) kv.Backend { return memstore.New(nil) }
	bad := func(kvtest.TB) kv.Backend { return forgetful{memstore.New(nil)} }

	ofBad := make(chan error)
	go func() { ofBad <- kvtest.Check(bad, kvtest.Caps{}) }() // a check mostly waits
	fmt.Println("memstore:", kvtest.Check(good, kvtest.Caps{}))
	fmt.Println("forgetful is sound:", <-ofBad == nil)
	// Output:
	// memstore: <nil>
	// forgetful is sound: false
}
