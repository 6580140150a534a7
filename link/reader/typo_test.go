package reader

import "testing"

func TestTypos(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"tickets", "tikets", true},
		{"tickets", "ticket", true},
		{"tickets", "tikcets", true},
		{"tickets", "tickats", true},
		{"DST_ID", "DEST_ID", true},
		{"tickets", "tickets", false},
		{"tickets", "tokens", false},
		{"broker-1", "broker-2", false},
		{"broker1", "broker12", false},
		{"topicA", "topicB", false},
		{"kafka", "kafkab", false},
		{"clusterAid", "clusterBid", false},
		{"west", "test", false},
		{"use1", "usw1", false},
		{"CP_ID", "GCP_ID", false},
		{"ab", "abc", false},
	} {
		if isTypo(c.a, c.b) != c.want || isTypo(c.b, c.a) != c.want {
			t.Errorf("isTypo(%q, %q) is not %v in both directions", c.a, c.b, c.want)
		}
	}
}
