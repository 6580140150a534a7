package storetest

import (
	"context"
	"reflect"
	"testing"
)

// A run with 120 topics takes seconds, and shrinking makes about a hundred runs.
func TestShrinkingDropsManyTopicsFirst(t *testing.T) {
	opensWithMany := 0
	isDoneAtOnce := func(env *Env) (Pass, error) {
		if env.Scenario.Topics > fewTopics {
			opensWithMany++
		}
		return func(context.Context) (bool, error) { return true, nil }, nil
	}

	failed := Scenario{Procedure: Failover, Prefix: true, OffsetSync: true, Topics: 11}.run(isDoneAtOnce)
	shrunk := shrink(failed, isDoneAtOnce).scenario
	if want := (Scenario{Procedure: Failover}); !reflect.DeepEqual(shrunk, want) || opensWithMany != 1 {
		t.Errorf("the failure shrinks to %#v, after %d runs with many topics; want %#v after 1", shrunk, opensWithMany, want)
	}
}
