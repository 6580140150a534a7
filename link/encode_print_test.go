package link_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// rapid prints each draw with %#v.
func TestAPrintedRequestShowsAllButItsSecrets(t *testing.T) {
	for _, paused := range []string{"true", "false"} {
		change := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", paused), link.SetConfig("ssl.key.password", "s3cret"))
		create := link.NewCreateRequest("cluster.link.paused", paused, "ssl.key.password", "s3cret")
		for _, request := range []any{change, *change, create, *create} {
			if got := fmt.Sprintf("%#v", request); !strings.Contains(got, `"value":"`+paused+`"`) || strings.Contains(got, "s3cret") {
				t.Errorf("got %s, want the value %s and no password", got, paused)
			}
		}
	}
}
