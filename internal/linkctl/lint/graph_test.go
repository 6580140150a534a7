package lint

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

func TestAssumedModesDoNotExcuseAnIncompleteGraph(t *testing.T) {
	links := make([]validate.GraphLink, 2000)
	for i := range links {
		links[i] = validate.GraphLink{Name: fmt.Sprint("l", i), From: fmt.Sprint("c", i), To: "hub", Mirrors: []string{fmt.Sprint("orders.", i)}}
	}

	problems := GraphProblems(links, func(validate.GraphLink) bool { return true })
	if len(problems) != 1 || problems[0].Code != "graph-too-large" || problems.Valid() {
		t.Errorf("the problems are %v, want the error graph-too-large", problems)
	}
}
