package topics_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

func TestOnlyKnownIDsDiffer(t *testing.T) {
	for ids, want := range map[[2]string]bool{{"a", "b"}: true, {"a", "a"}: false, {"a", ""}: false, {"", "b"}: false, {"", ""}: false} {
		if got := topics.IDsDiffer(ids[0], ids[1]); got != want {
			t.Errorf("%q: %v", ids, got)
		}
	}
}

func TestAnUnknownIDMatchesNoWantedID(t *testing.T) {
	for ids, want := range map[[2]string]bool{{"a", "b"}: false, {"a", "a"}: true, {"a", ""}: true, {"", "b"}: false, {"", ""}: true} {
		if got := topics.IDMatches(ids[0], ids[1]); got != want {
			t.Errorf("%q: %v", ids, got)
		}
	}
}
