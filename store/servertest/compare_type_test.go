package servertest

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/store"
)

// reportWith returns what Run says of a right server that replaces a pattern in its answers.
func reportWith(t *testing.T, pattern, replacement string) string {
	old := regexp.MustCompile(pattern)
	system := &wrong{right(t), func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		reply := do(call)
		reply.Body = old.ReplaceAll(reply.Body, []byte(replacement))
		return reply
	}}
	return fails(t, func(tb rapid.TB) { Run(tb, system, nil) })
}

func TestAWrongTypeIsADifference(t *testing.T) {
	settings(t, "seed", "1")
	for _, c := range []struct{ member, value, replacement, want string }{
		{"data", `\[\]`, "null", "is null, want a list"},
		{"topic_names", `\[\]`, "null", "is null, want a list"},
		{"mirror_lags", `\[\]`, "null", "is null, want a list"},
		{"errors", `\[\]`, "null", "is null, want a list"},
		{"synonyms", `\[\]`, "null", "is null, want a list"},
		{"partition_level_truncation_data", `\[\]`, "null", "is null, want a list"},
		{"num_partitions", `(\d+)`, "${1}.0", ".0, want an integer"},
		{"lag", `(\d+)`, "${1}e0", "e0, want an integer"},
		{"error_code", `(\d+)`, "${1}.0", ".0, want an integer"},
		{"last_source_fetch_offset", `(-?\d+)`, `"${1}"`, `", want an integer`},
		{"state_time_ms", `\d+`, `"2026-01-01T00:00:00Z"`, `Z", want an integer`},
		{"state_time_ms", `\d+`, "null", "is null, want an integer"},
	} {
		t.Run(c.member+" "+c.replacement, func(t *testing.T) {
			got := reportWith(t, `"`+c.member+`":`+c.value, `"`+c.member+`":`+c.replacement)
			if first, _, _ := strings.Cut(got, "\n"); !strings.Contains(first, c.member+" of ") || !strings.Contains(first, c.want) {
				t.Errorf("Run says %q, want it to say that %s %s", got, c.member, c.want)
			}
		})
	}
}

func TestAMissingListIsADifference(t *testing.T) {
	settings(t, "seed", "1")
	if got := reportWith(t, `,"topic_names":\[\]`, ""); !strings.Contains(got, "is missing, want a list") {
		t.Errorf("Run says %q, want a missing list", got)
	}
}

// These members are optional in the specification, or were seen to be absent in answers of real servers.
func TestOptionalMembersMayBeOmitted(t *testing.T) {
	settings(t, "seed", "1", "checks", "10")
	const optional = `,"(source_cluster_id|destination_cluster_id|messages_truncated)":null|` +
		`,"(partition_level_truncation_data|mirror_state_transition_errors|synonyms)":\[\]|,"(state_time_ms|last_source_fetch_offset)":-?\d+`
	if got := reportWith(t, optional, ""); !strings.Contains(got, "OK, passed") {
		t.Error(got)
	}
}

func TestNoChecksIsAFailure(t *testing.T) {
	settings(t, "checks", "0")
	if got := reportWith(t, `^$`, ""); !strings.Contains(got, "nothing was checked") || !strings.Contains(got, "-rapid.checks") {
		t.Errorf("Run says %q, want a failure that names -rapid.checks", got)
	}
}
