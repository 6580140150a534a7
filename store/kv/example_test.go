package kv_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A transaction is applied only if its conditions are met, so only one of two writers creates a key.
func Example() {
	var backend kv.Backend = memstore.New(nil)
	defer backend.Close()

	create := kv.Txn{
		If:  []kv.Condition{{Key: "links/dr", Revision: 0}},
		Ops: []kv.Op{{Key: "links/dr", Value: []byte("east")}},
	}
	fmt.Println(backend.Commit(context.Background(), create))

	_, err := backend.Commit(context.Background(), create)
	fmt.Println(errors.Is(err, kv.ErrConflict))
	// Output:
	// 1 <nil>
	// true
}
