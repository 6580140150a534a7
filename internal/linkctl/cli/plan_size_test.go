package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

// A plan has several steps for each topic, and a script is made from them.
func TestMemoryOfPlan(t *testing.T) {
	if testing.Short() {
		t.Skip("reads a long listing")
	}

	const topics, mostForEach = 3000, 6 << 10
	var listing strings.Builder
	for i := range topics {
		fmt.Fprintf(&listing, `{"link_name":"dr","mirror_topic_name":"orders.%d","mirror_status":"ACTIVE"},`, i)
	}
	allocated := func(args ...string) int {
		in := strings.NewReader("[" + strings.TrimSuffix(listing.String(), ",") + "]")
		made, _ := testutil.Memory(func() {
			if code := run(append(args, "-"), in, io.Discard, io.Discard); code != exitOK {
				t.Errorf("%s: exit code %d", args[0], code)
			}
		})
		return int(made)
	}

	more := allocated("plan", "--goal", "writable", "--format", "commands") - allocated("doctor")
	if more > topics*mostForEach {
		t.Errorf("plan allocates %d bytes more than doctor for each topic", more/topics)
	}
}
