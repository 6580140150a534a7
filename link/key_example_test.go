package link_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// An example that repeats the default would show nothing.
func TestExampleDiffersFromTheDefault(t *testing.T) {
	for _, c := range []struct {
		key  link.Key
		want string
	}{
		{link.Key{Type: link.TypeBoolean, Default: "true"}, "false"},
		{link.Key{Type: link.TypeBoolean, Default: "false"}, "true"},
		{link.Key{Type: link.TypeString, Default: "a", Values: []string{"a", "b"}}, "b"},
	} {
		if got := c.key.Example(); got != c.want {
			t.Errorf("%+v: %q, want %q", c.key, got, c.want)
		}
	}
}
