package procedure_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// A server may show a placeholder for a sensitive value, which is no prefix of the link.
func TestTheValueOfASensitiveConfigIsNotRead(t *testing.T) {
	for flag, wantsWait := range map[string]bool{`"is_sensitive":false`: true, `"is_sensitive":true`: false, `"sensitive":true`: false} {
		t.Run(flag, func(t *testing.T) {
			r := newRig(t, 1)
			r.edit = func(path string, status int, answer []byte) (int, []byte) {
				if strings.HasSuffix(path, "/configs") {
					answer = []byte(strings.TrimSuffix(strings.TrimSpace(string(answer)), "]}") +
						`,{"name":"cluster.link.prefix","value":"[hidden]",` + flag + `}]}`)
				}
				return status, answer
			}

			_, waits := procedure.Forecast(t.Context(), r.Send, specOf(procedure.SwitchOver, east), r.w.Now())
			if hasWait := len(waits) > 0; hasWait != wantsWait {
				t.Errorf("the waits are %v, want one: %t", waits, wantsWait)
			}
		})
	}
}
