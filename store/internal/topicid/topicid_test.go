package topicid_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/internal/topicid"
)

func TestOnlyKnownIDsDiffer(t *testing.T) {
	for ids, want := range map[[2]string]bool{{"a", "b"}: true, {"a", "a"}: false, {"a", ""}: false, {"", "b"}: false, {"", ""}: false} {
		if got := topicid.Differ(ids[0], ids[1]); got != want {
			t.Errorf("%q: %v", ids, got)
		}
	}
}

func TestAnUnknownIDMatchesNoWantedID(t *testing.T) {
	for ids, want := range map[[2]string]bool{{"a", "b"}: false, {"a", "a"}: true, {"a", ""}: true, {"", "b"}: false, {"", ""}: true} {
		if got := topicid.Matches(ids[0], ids[1]); got != want {
			t.Errorf("%q: %v", ids, got)
		}
	}
}
