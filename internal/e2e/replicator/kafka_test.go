package replicator

import "testing"

// A topic that was deleted and created again a moment ago is described as it is now.
func TestReplacedTopic(t *testing.T) {
	w := newWorld(t, nil)
	east := w.clusters["east"]
	east.createTopic("orders", 3)
	old, err := east.client.describe(t.Context(), "orders")
	w.check(err)
	other := east.newHost("host").own
	w.check(other.deleteTopic(t.Context(), old))
	east.createTopic("orders", 5)
	now, err := east.client.describe(t.Context(), "orders")
	w.check(err)
	if now.ID == old.ID || now.Partitions != 5 || len(now.EndOffsets) != 5 {
		t.Errorf("after %+v the topic is described as %+v", old, now)
	}
}
