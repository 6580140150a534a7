package kafkamirror

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// A problem is at the name if the name is wrong, and otherwise at the value.
func TestPlaceAndCure(t *testing.T) {
	for _, c := range []struct {
		settings      []string
		code          link.Code
		pointer, cure string
	}{
		{[]string{"topics.includ", "a"}, codeUnknown, "/configs/0/name", "Rename it to topics.include."},
		{[]string{"topics.include", "a", "topics.include", "b"}, codeTwice, "/configs/1/name", ""},
		{[]string{"security.protocol", "TLS"}, codeValue, "/configs/0/value", "See the accepted values: linkctl keys --edition kafka:4.5 security.protocol"},
		{[]string{"acls.include", "TOPIC;orders;*"}, codeACL, "/configs/0/value", "Use a regular expression, in which .* matches any text."},
		{[]string{"fetch.max.bytes", "5MB"}, codeValue, "/configs/0/value", "Use only digits, without a unit."},
		{[]string{"topics.include", "a.*", "topics.exclude", ".*"}, codeNothing, "/configs/1/value", "Narrow topics.exclude."},
		{[]string{"topics.include", "__x"}, codeNothing, "/configs/0/value", "Narrow topics.exclude."},
		{[]string{"groups.include", ""}, codeBlank, "/configs/0/value", "Remove groups.include, and set groups.exclude=.* to copy no offsets."},
		{[]string{"acls.exclude", ".*"}, codeBlank, "/configs/0/value", "Remove acls.exclude, and list the ACLs that both clusters should have in acls.include. The mirror then selects more: all of those."},
		{
			[]string{"groups.include", "a{1,3}|b{2}"},
			codeNothing, "/configs/0/value",
			"Rewrite the expression without commas, because each comma begins a new one. Use xx?x? for x{1,3}, and (a|b) for (a,b).",
		},
		{[]string{"topics.include", "a b"}, codeNothing, "/configs/0/value", ""},
	} {
		found := Check(link.NewCreateRequest(c.settings...), false)[1:] // the first is about early access
		if len(found) != 1 || found[0].Code != c.code || string(found[0].Pointer) != c.pointer || found[0].Cure != c.cure {
			t.Errorf("%q: %+v, want %s at %s with the cure %q", c.settings, found, c.code, c.pointer, c.cure)
		}
	}
}

func TestCheckName(t *testing.T) {
	longest := strings.Repeat("a", 249)
	for name, valid := range map[string]bool{
		"dr": true, "a.b_c-1": true, longest: true, "${NAME}": true,
		"": false, ".": false, "..": false, longest + "a": false, "a b": false, "dr!": false,
	} {
		if found := CheckName(name, 1); (found == nil) != valid {
			t.Errorf("%q: %+v", name, found)
		}
	}
}
