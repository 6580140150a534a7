package linktest_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestLifecycleChangesAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		created := linktest.CreateRequest().Draw(t, "half")
		for range 3 {
			change := linktest.LifecycleChanges(created).Draw(t, "change")
			if err := validate.Alter(&validate.Current{Configs: created.Configs}, change, &validate.Options{Literal: true}).Err(); err != nil {
				t.Fatal(err)
			}
			created.Configs = validate.ApplyChanges(created.Configs, change.Changes)
		}
	})
}

func TestLifecycleChangesHaveEveryKind(t *testing.T) {
	var printed strings.Builder
	changes := linktest.LifecycleChanges(link.NewCreateRequest("bootstrap.servers", "east.example.com:9092"))
	for seed := range 100 {
		fmt.Fprintf(&printed, "%#v\n", changes.Example(seed))
	}
	for _, want := range []string{
		`paused","value":"true"`, `paused","value":"false"`, `paused","value":null,"operation":"DELETE"`, `threshold","value":"1"`,
		`"east.example.com:9092"`, `"moved-1.example.com:9092"`,
	} {
		if !strings.Contains(printed.String(), want) {
			t.Errorf("no change has %s", want)
		}
	}
}

func TestAPairBetweenGivenClustersFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		drawn := linktest.Pair().Draw(t, "pair")
		before := drawn.GoString()
		p := drawn.Between("dr", "west", "east")
		if p.A.Remote("west") != "east" || p.B != nil && p.B.Remote("east") != "west" || drawn.GoString() != before {
			t.Fatalf("got %#v, and the original is now %#v", p, drawn)
		}

		a := &validate.Definition{Request: p.A, Options: validate.Options{Name: p.Name, LocalCluster: p.ClusterA}}
		var b *validate.Definition
		if p.B != nil {
			b = &validate.Definition{Request: p.B, Options: validate.Options{Name: p.Name, LocalCluster: p.ClusterB}}
		}
		if shape, problems := validate.CheckPair(a, b); string(shape) != p.Shape || !problems.Valid() {
			t.Fatalf("got the shape %s and %v", shape, problems)
		}
	})
}
