package dryrun_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// The prefix of one link can't separate two of its own topics.
func TestHintForCollidingTopics(t *testing.T) {
	const create = "kafka-mirrors --bootstrap-server b:9092 --create --mirror-topic "
	var edition link.Edition
	for second, want := range map[string]string{"west": "only one of the two topics", "south": "one of the links"} {
		f := reader.ReadFile("file", []byte(create+"a.b --link west\n"+create+"a_b --link "+second), reader.CLI)
		if found := dryrun.Check(f, edition); len(found) != 1 || !strings.Contains(found[0].Hint, want) {
			t.Errorf("on %s: got %v, want a hint with %q", second, found, want)
		}
	}
}
