package kafkamirror

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// copying returns a mirror of some topics between two clusters, which syncs only one ACL.
func copying(from, to, topics string) Place {
	return Place{Name: from + "-" + to, Cluster: to, Request: link.NewCreateRequest("source.cluster.id", from, "topics.include", topics, "acls.include", "TOPIC;a")}
}

// withDefaults returns a mirror of all topics and ACLs.
func withDefaults(from, to string) Place {
	return Place{Name: from + "-" + to, Cluster: to, Request: link.NewCreateRequest("source.cluster.id", from)}
}

func TestGraph(t *testing.T) {
	const detected, undetected = "Kafka detects the loop", "does not detect a cycle"
	// found is a problem of the last mirror. Its place is the setting key, or all settings if key is empty.
	type found struct {
		code      link.Code
		key, text string
	}
	for _, c := range []struct {
		name    string
		mirrors []Place
		want    []found
	}{
		{"a chain", []Place{copying("a", "b", "x"), copying("b", "c", "x")}, nil},
		{"other topics in each direction", []Place{copying("a", "b", "x"), copying("b", "a", "y")}, nil},
		{"unknown ends", []Place{copying("", "b", "x"), copying("b", "", "x")}, nil},
		{"an unknown middle", []Place{copying("a", "", "x"), copying("", "a", "x")}, nil},
		{"a loop", []Place{copying("a", "b", "x"), copying("b", "a", "x")}, []found{{codeLoop, "topics.include", detected}}},
		{"a loop by default", []Place{withDefaults("a", "b"), withDefaults("b", "a")}, []found{{codeLoop, "", detected}}},
		{"a cycle", []Place{copying("a", "b", "x"), copying("b", "c", "x"), copying("c", "a", "x")}, []found{{codeLoop, "topics.include", undetected}}},
		{"one topic from two sources", []Place{copying("a", "c", "x"), copying("b", "c", "x|y")}, []found{{codeShared, "topics.include", "such as x"}}},
		{"all ACLs from one of two sources", []Place{withDefaults("a", "c"), copying("b", "c", "__x")}, []found{{codeACLs, "", "removes the ACLs"}}},
	} {
		_, all, complete := Graph(c.mirrors)
		last := len(all) - 1
		same := slices.EqualFunc(all[last], c.want, func(f link.Finding, want found) bool {
			return f.Code == want.code && f.Key == want.key && (f.Pointer == link.ConfigsPointer) == (want.key == "") && strings.Contains(f.Detail, want.text)
		})
		if !complete || !same || len(slices.Concat(all[:last]...)) > 0 {
			t.Errorf("%s: %+v, complete: %v; want %+v", c.name, all, complete, c.want)
		}
	}
}

// A mirror without a partner is one path, so exactly maxWays of them can be compared.
func TestGraphAtItsLimit(t *testing.T) {
	apart := func(n int) (list []Place) {
		for i := range n {
			list = append(list, copying(fmt.Sprint("from", i), fmt.Sprint("to", i), ""))
		}
		list[0] = copying("from0", "to0", "x")
		return list
	}
	for _, c := range []struct {
		name     string
		mirrors  []Place
		problems int
		complete bool
	}{
		{"the last path is a loop", append(apart(maxWays-1), copying("a", "a", "x")), 1, true},
		{"the last pair shares a topic", append(apart(maxWays-2), copying("a", "to0", "x")), 1, true},
		{"one path too many", append(apart(maxWays), copying("a", "a", "x")), 0, false},
	} {
		_, found, complete := Graph(c.mirrors)
		if n := len(slices.Concat(found...)); n != c.problems || complete != c.complete {
			t.Errorf("%s: %d problems, complete: %v", c.name, n, complete)
		}
	}
}
