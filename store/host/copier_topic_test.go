package host

import (
	"maps"
	"slices"
	"testing"
)

func TestOnlyTopicsThatAreKnownOrInUseStayInMemory(t *testing.T) {
	var all topicLocks
	for name, remember := range map[string]func(*localTopic){
		"missing":  func(*localTopic) {},
		"existing": func(t *localTopic) { t.state.Store(&topicState{}) },
		"admitted": func(t *localTopic) { t.gate.producers = true },
		"in use":   func(t *localTopic) { all.use(t.name) },
		"deleted": func(t *localTopic) {
			t.state.Store(&topicState{})
			t.gate.producers = true
			t.forget()
		},
	} {
		err := all.with(t.Context(), name, func(topic *localTopic) error {
			remember(topic)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	wantSlice(t, "the topics", slices.Sorted(maps.Keys(all.byName)), "admitted", "existing", "in use")
}
