package reader

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// A mirror topic's wanted state is one of the operator's words, as they are
// written.
func TestCFKMirrorState(t *testing.T) {
	for state, want := range map[string]string{
		"ACTIVE": "", "PAUSE": "", "PROMOTE": "", "FAILOVER": "", "null": "", "{}": "", `"${STATE}"`: "", `"{{ .state }}"`: "",
		"PROMOTTE": "Use PROMOTE.", "PAUSED": "Use PAUSE.", "pause": "Use PAUSE.", "MIRROR": "Use ACTIVE, PAUSE, PROMOTE or FAILOVER.", "1": "",
	} {
		data := "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n  mirrorTopics:\n  - {name: a, state: " + state + "}\n"
		got := ""
		for _, f := range ReadFile("f.yaml", []byte(data), CFK).Links()[0].Findings {
			if f.Code == codes.MirrorState {
				got = f.Cure
				if at := link.OffsetAt(strings.LastIndex(data, state)); f.Offset != at {
					t.Errorf("%s: offset %d, want %d", state, f.Offset, at)
				}
			}
		}
		if got != want {
			t.Errorf("%s: %q, want %q", state, got, want)
		}
	}
}
