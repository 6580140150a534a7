package kv_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestCheckFindsEachRepeatedKey(t *testing.T) {
	for _, size := range []int{2, 3, 128, 129, 500} {
		t.Run(fmt.Sprint(size, " operations"), func(t *testing.T) {
			ops := make([]kv.Op, size)
			for i := range ops {
				ops[i].Key = fmt.Sprint("k", i)
			}
			if err := (kv.Txn{Ops: ops}).Check(size); err != nil {
				t.Fatal(err)
			}

			for _, earlier := range ops[:size-1] {
				ops[size-1] = earlier
				err := kv.Txn{Ops: ops}.Check(size)
				if !errors.Is(err, kv.ErrMisuse) || !strings.Contains(err.Error(), fmt.Sprintf("%q", earlier.Key)) {
					t.Fatalf("with %s twice, the error is %v", earlier.Key, err)
				}
			}
		})
	}
}
