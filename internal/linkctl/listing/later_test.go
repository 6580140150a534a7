package listing_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// description is what a tool prints about the mirror topic cargo. All partitions have the same lag.
type description struct {
	status     link.MirrorStatus
	lag        int
	partitions []int
}

// rows returns a text for each partition, in which STATUS, PARTITION and LAG are replaced.
func (d description) rows(row, separator string) string {
	var rows []string
	for _, p := range d.partitions {
		rows = append(rows, strings.NewReplacer("STATUS", string(d.status), "PARTITION", fmt.Sprint(p), "LAG", fmt.Sprint(d.lag)).Replace(row))
	}
	return strings.Join(rows, separator)
}

const describedRow = `{"link_name":"ferry","mirror_topic_name":"cargo","mirror_status":"STATUS","status_time_ms":1,"partition":PARTITION,"partition_mirror_lag":LAG}`

// descriptionForms print a description with the lag of each partition.
var descriptionForms = map[string]func(description) string{
	"table": func(d description) string {
		return "  Link Name | Mirror Topic Name | Partition | Partition Mirror Lag | Mirror Status\n------------+-------------------+-----------+----------------------+--------------\n" +
			d.rows("  ferry     | cargo             | PARTITION | LAG | STATUS\n", "")
	},
	"JSON": func(d description) string { return "[" + d.rows(describedRow, ",") + "]\n" },
	"jq":   func(d description) string { return d.rows(describedRow+"\n", "") },
	"YAML": func(d description) string {
		return d.rows("- link_name: ferry\n  mirror_topic_name: cargo\n  mirror_status: STATUS\n  partition: PARTITION\n  partition_mirror_lag: LAG\n", "")
	},
	"API": func(d description) string {
		return `{"kind":"KafkaMirrorData","link_name":"ferry","mirror_topic_name":"cargo","mirror_status":"` + string(d.status) + `","mirror_lags":[` +
			d.rows(`{"partition":PARTITION,"lag":LAG}`, ",") + "]}\n"
	},
	"PowerShell": func(d description) string {
		return "link_name         : ferry\nmirror_topic_name : cargo\nmirror_status     : " + string(d.status) + "\nmirror_lags       : {" +
			d.rows("@{partition=PARTITION; lag=LAG; last_source_fetch_offset=9}", ", ") + "}\n\n"
	},
	"kafka-mirrors": func(d description) string {
		return "Topic: cargo\tLinkName: ferry\tState: " + string(d.status) + "\tStateTime: 2031-02-03 04:05:06\n" + d.rows("\tPartition: PARTITION\tLag: LAG\n", "")
	},
	"kafka-replica-status": func(d description) string {
		return "Topic Partition Replica ClusterLink IsLeader LogEndOffset\n" + d.rows("cargo PARTITION 1 - true 0\ncargo PARTITION 2 ferry true LAG\n", "")
	},
}

// listForms print a list, which has no row for a partition.
var listForms = map[string]func(description) string{
	"listed in a table": func(d description) string {
		return "  Link Name | Mirror Topic Name | Mirror Status | Num Partition | Max Per Partition Mirror Lag\n------------+-------------------+---------------+---------------+---\n" +
			fmt.Sprintf("  ferry     | cargo             | %s | %d | %d\n", d.status, len(d.partitions), d.lag)
	},
	"listed in JSON": func(d description) string {
		return fmt.Sprintf(`[{"link_name":"ferry","mirror_topic_name":"cargo","mirror_status":%q,"num_partition":%d,"max_per_partition_mirror_lag":%d}]`+"\n", d.status, len(d.partitions), d.lag)
	},
}

func mirrorsOf(t *testing.T, documents ...string) (mirrors []string) {
	t.Helper()
	var l listing.Listing
	for _, document := range documents {
		if err := l.Add([]byte(document)); err != nil {
			t.Fatalf("%v for\n%s", err, document)
		}
	}
	for i := range l.Mirrors {
		d := &l.Mirrors[i]
		mirrors = append(mirrors, fmt.Sprint(d.MirrorStatus, " ", d.NumPartitions, d.MirrorLags))
	}
	return mirrors
}

func TestTwoDescriptionsInOneDocumentAreReadLikeTwoDocuments(t *testing.T) {
	const prompt = "$ confluent kafka mirror describe cargo --link ferry\n"
	earlier := description{link.MirrorActive, 7, []int{0, 1}}
	for _, c := range []struct {
		name  string
		later description
		// needsBoundary is set if the rows alone don't show where the later description begins.
		needsBoundary bool
	}{
		{"failed", description{link.MirrorFailed, 3, []int{1, 0}}, false},
		{"failed, with a new partition first", description{link.MirrorFailed, 3, []int{2, 0, 1}}, false},
		{"another lag", description{link.MirrorActive, 3, []int{0, 1}}, false},
		{"another lag, with a new partition first", description{link.MirrorActive, 3, []int{2, 0, 1}}, true},
	} {
		for _, forms := range [][2]map[string]func(description) string{{descriptionForms, descriptionForms}, {listForms, descriptionForms}, {descriptionForms, listForms}} {
			for firstName, first := range forms[0] {
				for secondName, second := range forms[1] {
					want := mirrorsOf(t, first(earlier), second(c.later))
					if len(want) != 2 {
						t.Fatalf("%s, then %s: two documents give %q, want two items", firstName, secondName, want)
					}

					for _, between := range []string{"", "\n", prompt} {
						if c.needsBoundary && between != prompt && firstName == secondName && (firstName == "jq" || firstName == "YAML") {
							continue
						}
						if got := mirrorsOf(t, first(earlier)+between+second(c.later)); !slices.Equal(got, want) {
							t.Errorf("%s: %s, %q, then %s: %q, want %q", c.name, firstName, between, secondName, got, want)
						}
					}
				}
			}
		}
	}
}

func TestLaterOutputsAboutClusterMirrorsAreRead(t *testing.T) {
	forms := map[string]string{
		"table": "MIRROR TOPIC PARTITION SOURCE-OFFSET DESTINATION-OFFSET LAG STATE\ndr cargo 0 9 9 0 %s\n",
		"JSON":  "[ {\n  \"mirror\" : \"dr\", \"topic\" : \"cargo\", \"partition\" : 0, \"state\" : %q\n} ]\n",
		"jq":    `{"mirror":"dr","topic":"cargo","partition":0,"state":%q}` + "\n",
	}
	for firstName, first := range forms {
		for secondName, second := range forms {
			for _, between := range []string{"", "[me@host ~]$ kafka-cluster-mirrors.sh --describe\n", "[2031-02-03 04:05:06] WARN slow\n"} {
				var l listing.Listing
				err := l.Add([]byte(between + fmt.Sprintf(first, "MIRRORING") + between + fmt.Sprintf(second, "FAILED")))
				if p := l.ClusterMirrors.Partitions; err != nil || len(p) != 2 || p[0].State != "MIRRORING" || p[1].State != "FAILED" {
					t.Errorf("%s, %q, then %s: %+v, %v; want MIRRORING, then FAILED", firstName, between, secondName, p, err)
				}
			}
		}
	}
}
