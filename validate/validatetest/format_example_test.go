package validatetest_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ofOperations are the rules about operations; package internal/linkctl/dryrun, which finds
// what they say, runs their examples.
var ofOperations = map[link.Code]bool{
	"operation-on-unknown-link": true, "operation-on-unknown-mirror": true, "operation-before-its-link": true,
	"operation-refused-in-state": true, "provider-refuses-transition": true, "operation-without-a-look": true,
	"link-created-twice": true, "mirror-of-two-links": true, "halves-in-wrong-order": true, "mirror-state-unknown": true,
	"verb-not-in-release": true, "restore-loses-data": true, "mirror-over-stopped-topic": true, "failover-while-restoring": true,
}

// The examples in other formats than JSON trigger their rule, too, and no
// other error.
func TestExamplesOfOtherFormats(t *testing.T) {
	n := 0
	for _, r := range validate.Rules() {
		var example struct {
			Format reader.Format
			Text   string
		}
		if r.Code == codes.SingleBroker || r.Code == codes.StoppedTopicDeleted || r.Code == codes.MirrorOverTopic || r.Code == codes.NotJSON {
			continue // package internal/linkctl/lint runs their examples
		}
		if r.Example == "" || ofOperations[r.Code] || strings.HasPrefix(string(r.Code), "kafka-mirror-") { // whose examples internal/linkctl/kafkamirror runs
			continue
		}
		if err := json.Unmarshal([]byte(r.Example), &example); err != nil {
			t.Fatal(err)
		}
		if example.Format == "" {
			continue
		}
		n++
		t.Run(string(r.Code), func(t *testing.T) {
			found := false
			for _, item := range reader.ReadFile("example", []byte(example.Text), example.Format).Links() {
				for _, p := range validate.ProblemsOf(item.Findings) {
					found = found || p.Code == r.Code && p.Severity == r.Severity
					if p.Code != r.Code && p.Severity == validate.SeverityError {
						t.Errorf("finds %s besides", p.Code)
					}
				}
			}
			if !found {
				t.Errorf("does not trigger %s", r.Code)
			}
		})
	}
	if n < 8 {
		t.Errorf("%d rules have an example in another format, want at least 8", n)
	}
}
