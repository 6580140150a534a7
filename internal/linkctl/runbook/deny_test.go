package runbook_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
)

func TestDenyEach(t *testing.T) {
	// Only t-2 is writable on west.
	const begin = "clusters east west; link dr east west; topic east t-1..3 private; mirror west dr t-1..3; settle; " +
		"do failover west dr t-2; settle; "
	const prefixed = "link p east west link.mode=DESTINATION cluster.link.prefix=p.; "

	for _, c := range []struct{ name, lines, wantError string }{
		{"read-only topics", "deny-each produce west t-1 t-3 1", ""},
		{"a topic of the other cluster", "deny-each produce west private 1", ""},
		{"a deleted topic", "delete east private; deny-each produce east private 1", ""},
		{"a new mirror topic with a prefix", prefixed + "mirror west p private; deny-each produce west p.private 1", ""},
		{"a missing source", "deny-each mirror west dr missing t-1", ""},
		{"a verb", "deny-each do pause west dr t-2 private", ""},
		{"a link in use", "deny-each unlink west dr", ""},
		{"a deleted link", prefixed + "unlink west p; deny-each unlink west p", ""},
		{"a link of the other cluster", prefixed + "deny-each unlink east p", ""},
		{"a new link", "cut east west; deny-each link other east west", ""},
		{"a config", "deny-each config west dr acl.sync.ms=soon", ""},

		{"one topic is writable", "deny-each produce west t-1..3 1", "topic t-2: the command succeeded"},
		{"one verb is accepted", "deny-each do pause west dr t-2..3", "topic t-3: the command succeeded"},
		{"one topic is mirrored", "deny-each mirror west dr t-1 private", "topic private: the command succeeded"},
		{"a config is accepted", "deny-each config west dr acl.sync.ms=6000", "the command succeeded"},
		{"mistyped topic", "deny-each produce west t-1 t3 1", `never had a topic "t3"`},
		{"mistyped topic of a verb", "deny-each do pause west dr t2", `never had a topic "t2"`},
		{"mistyped link", "deny-each unlink west rd", `never had a link "rd"`},
		{"mistyped link of a mirror", "deny-each mirror west rd t-1", `never had a link "rd"`},
		{"mistyped cluster", "deny-each produce wset t-1 1", `no cluster "wset"`},
		{"mistyped source", "deny-each link other eats west", `no cluster "eats"`},
		{"mistyped destination", "deny-each link other east wset", `no cluster "wset"`},
		{"mistyped verb", "deny-each do puase west dr t-2", "unknown verb"},
		{"a topic that was only named", "deny delete east x; deny mirror west dr x; deny-each produce west x 1", `never had a topic "x"`},
		{"a link that was only named", "deny request west x {}; deny unlink west x; deny-each unlink west x", `never had a link "x"`},
		{"no number", "deny-each produce west t-1 t-3", "is not a number"},
		{"too few words", "deny-each produce west", "want produce CLUSTER"},
		{"no command", "deny-each", "want deny-each COMMAND"},
		{"another command", "deny-each records west t-1 9", "accepts only produce"},

		{"deny needs one refusal", "deny produce west t-1..3 1", ""},
		{"deny accepts any name", "deny records west t-9 0; deny unlink west rd; deny link other eats west", ""},
		{"offset accepts any name", "offset west app t-9 0", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := runbook.Run(t.Context(), strings.ReplaceAll(begin+c.lines, ";", "\n"))
			if (err == nil) != (c.wantError == "") || err != nil && !strings.Contains(err.Error(), c.wantError) {
				t.Errorf("%s: the error is %v, want %q", c.lines, err, c.wantError)
			}
		})
	}
}
