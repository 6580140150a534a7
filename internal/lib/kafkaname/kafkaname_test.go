package kafkaname

import (
	"testing"
)

func TestIsPlain(t *testing.T) {
	for text, want := range map[string]bool{"": true, "aZ09._-": true, "a b": false, "ä": false, "a/b": false, "\xff": false} {
		if IsPlain(text) != want {
			t.Errorf("IsPlain(%q) = %v", text, !want)
		}
	}
}
