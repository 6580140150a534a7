package released

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// checkTaskShares checks that the errors of tasks hold for the same shares after their link was written again. It is only
// for whole stores, because an export has no shares.
func checkTaskShares(t *testing.T, want *expected, keys store.Keyring, load func() kv.Backend) {
	t.Helper()
	for id, answers := range want.Clusters {
		if len(answers.TaskShares) == 0 {
			continue
		}

		b := load()
		c := opened(t, b, want, keys).clusters[id]
		for name, shares := range answers.TaskShares {
			key := "c/" + id + "/l/" + name
			before, err := b.Get(t.Context(), key)
			must(t, err)
			_, err = c.AlterLinkConfigs(t.Context(), name, link.NewAlterConfigsRequest(link.SetConfig("availability.check.ms", "61000")), nil)
			must(t, err)
			after, err := b.Get(t.Context(), key)
			must(t, err)

			if after.Revision == before.Revision {
				t.Errorf("%s: link %s was not written again", id, name)
			}
			if diff := cmp.Diff(shares, taskShares(t, after.Value)); diff != "" {
				t.Errorf("%s: shares of link %s (-want +got):\n%s", id, name, diff)
			}
		}
	}
}

// shareFields names the fields of a link's record that have the bits of shares.
var shareFields = map[uint64]string{
	18: "ConsumerOffsetSync in_error", 19: "ConsumerOffsetSync in_use",
	20: "AutoCreateMirror in_error", 21: "AutoCreateMirror in_use",
	22: "AclSync in_error", 23: "AclSync in_use",
	24: "TopicConfigsSync in_error", 25: "TopicConfigsSync in_use",
}

// taskShares returns those fields as expected.json has them. After its version, a record has a tag, a length and the content
// for each field.
func taskShares(t *testing.T, record []byte) []string {
	t.Helper()
	readNumber := func(from *bytes.Buffer) uint64 {
		n, err := binary.ReadUvarint(from)
		must(t, err)
		return n
	}

	shares := []string{}
	for fields := bytes.NewBuffer(record[1:]); fields.Len() > 0; {
		tag := readNumber(fields)
		length := readNumber(fields)
		content := bytes.NewBuffer(fields.Next(int(length)))
		if name, ok := shareFields[tag]; ok {
			shares = append(shares, fmt.Sprintf("%s %016x", name, readNumber(content)))
		}
	}
	return shares
}
