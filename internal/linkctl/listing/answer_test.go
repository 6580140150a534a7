package listing_test

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

func listingOf(t *testing.T, document string) *listing.Listing {
	t.Helper()
	l := &listing.Listing{}
	if err := l.Add([]byte(document)); err != nil {
		t.Fatal(err)
	}
	return l
}

// The rows of one dry run add up; those of two do not.
func TestCountsOfDryRuns(t *testing.T) {
	row := func(partition, n int) string {
		return fmt.Sprintf(`{"mirror_topic_name":"orders","partition":%d,"error_message":"","error_code":"","messages_truncated":%d,"offset_truncated_to":"10"}`, partition, n)
	}
	const total = `[{"mirror_topic_name":"orders","error_message":"","error_code":"","messages_truncated":7}]`
	partitions := "[" + row(0, 3) + "," + row(1, 4) + "]"
	for name, document := range map[string]string{
		"a total":           total,
		"two totals":        total + total,
		"partitions":        partitions,
		"partitions twice":  partitions + partitions,
		"both":              total + partitions,
		"after a rejection": `[{"mirror_topic_name":"orders","partition":-1,"error_message":"no","error_code":"400","messages_truncated":0}]` + partitions,
	} {
		t.Run(name, func(t *testing.T) {
			all := listingOf(t, document).Altered
			if last := all[len(all)-1]; last.Failed() || *last.MessagesTruncated != 7 {
				t.Errorf("got %+v with %d", last, *last.MessagesTruncated)
			}
		})
	}
}

func TestColumnNamesOfTwoLines(t *testing.T) {
	const table = `  Mirror State Transition Error | Mirror State Transition Error
               Code             |            Message
--------------------------------+--------------------------------
  CONSUMER_GROUP_IN_USE_ERROR   | Group billing
                                | is in use.
`
	l := listingOf(t, table+table)
	if got := fmt.Sprint(len(l.TransitionErrors), " ", l.TransitionErrors[0].ErrorMessage); got != "2 Group billing is in use." {
		t.Errorf("got %+v", l.TransitionErrors)
	}
}

func TestClusterInConfigs(t *testing.T) {
	if l := listingOf(t, `[{"config_name":"dest.cluster.id","config_value":"lkc-west","read_only":true,"sensitive":true}]`); l.LocalCluster != "lkc-west" {
		t.Errorf("the cluster is %q", l.LocalCluster)
	}
}
