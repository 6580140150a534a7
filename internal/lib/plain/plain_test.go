package plain_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
)

func TestMessage(t *testing.T) {
	for text, want := range map[string]string{
		`clustertest: link: topic name "link: x" is long`: `topic name "link: x" is long`,
		"listen tcp: no address":                          "listen tcp: no address",
	} {
		if got := plain.Message(errors.New(text)); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
