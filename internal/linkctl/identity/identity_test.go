package identity

import "testing"

func TestMatch(t *testing.T) {
	for _, c := range []struct {
		name         string
		a, b         Cluster
		nameA, nameB string
		want         Match
	}{
		{"one name on one cluster", "west", "west", "dr", "dr", Same},
		{"one name on two clusters", "west", "east", "dr", "dr", Different},
		{"two names on one cluster", "west", "west", "dr", "up", Different},
		{"one unknown cluster", "west", "", "dr", "dr", Unknown},
		{"two unknown clusters", "", "", "dr", "dr", Unknown},
		{"two names on unknown clusters", "", "", "dr", "up", Different},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := c.a.Half(c.nameA).Match(c.b.Half(c.nameB)); got != c.want {
				t.Errorf("halves: got %d, want %d", got, c.want)
			}
			if got := c.b.Topic(c.nameB).Match(c.a.Topic(c.nameA)); got != c.want {
				t.Errorf("topics: got %d, want %d", got, c.want)
			}
		})
	}
}
