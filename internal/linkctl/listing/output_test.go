package listing_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

const ferryTable = `  Name  |           ID           | Source Cluster | Destination Cluster | Remote Cluster |    State    |        Error         |         Error Message
--------+------------------------+----------------+---------------------+----------------+-------------+----------------------+---------------------------------
  ferry | Hb7tQw2ZRx6vK0sYpLmN4A | lkc-pier1      |                     |                | ACTIVE      |                      |
  barge | Jd9uRx3ARy7wL1tZqMnO5B | lkc-pier2      |                     |                | UNAVAILABLE | AUTHENTICATION_ERROR | Please check your API key and
        |                        |                |                     |                |             |                      | secret.
`

const cargoTable = `  Link Name | Mirror Topic Name | Source Topic Name | Mirror Status | Status Time (ms) | Num Partition | Max Per Partition Mirror Lag
------------+-------------------+-------------------+---------------+------------------+---------------+-------------------------------
  ferry     | cargo             | cargo             | ACTIVE        | 1767225600000    | 1             | 7
`

// outline returns what a listing says in short: links with their states, topics with their
// statuses, and the numbers of the rest.
func outline(l *listing.Listing) string {
	var parts []string
	for i := range l.Links {
		parts = append(parts, l.Links[i].LinkName+" "+string(l.Links[i].LinkState))
	}
	for i := range l.Mirrors {
		parts = append(parts, l.Mirrors[i].LinkName+"/"+l.Mirrors[i].MirrorTopicName+" "+string(l.Mirrors[i].MirrorStatus))
	}
	for i := range l.Configs {
		value := "null"
		if l.Configs[i].Value != nil {
			value = *l.Configs[i].Value
		}
		parts = append(parts, l.Configs[i].LinkName+": "+l.Configs[i].Name+"="+value)
	}
	for i := range l.Tasks {
		parts = append(parts, fmt.Sprintf("%s %s %v", l.Tasks[i].TaskName, l.Tasks[i].State, problems(l.Tasks[i].Errors)))
	}
	for i := range l.Altered {
		parts = append(parts, fmt.Sprintf("%s: %d %q", l.Altered[i].MirrorTopicName, l.Altered[i].ErrorCode, l.Altered[i].ErrorMessage))
	}
	for i := range l.Errors {
		parts = append(parts, fmt.Sprintf("error %d %q", l.Errors[i].ErrorCode, l.Errors[i].Message))
	}
	return strings.Join(append(parts, problems(l.TransitionErrors)...), "; ")
}

func problems(list []link.LinkTaskError) []string {
	var all []string
	for _, e := range list {
		all = append(all, fmt.Sprintf("%s %q", e.ErrorCode, e.ErrorMessage))
	}
	return all
}

// broken returns a text as a terminal shows it that has so many columns.
func broken(text string, columns int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\n")
		for len(line) > columns {
			b.WriteString(line[:columns] + "\n")
			line = line[columns:]
		}
		b.WriteString(line + "\n")
	}
	return b.String()
}

// utf16Of encodes a text.
func utf16Of(text string, order binary.AppendByteOrder) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

// The same table is read in each form in which people keep it.
func TestFormsOfTables(t *testing.T) {
	const want = "ferry ACTIVE; barge UNAVAILABLE"
	for name, text := range map[string]string{
		"as printed":           ferryTable,
		"Windows":              strings.ReplaceAll(ferryTable, "\n", "\r\n"),
		"PowerShell":           utf16Of("\ufeff"+ferryTable, binary.LittleEndian),
		"the other way round":  utf16Of("\ufeff"+ferryTable, binary.BigEndian),
		"coloured":             "\x1b[1;36m" + strings.Replace(ferryTable, "\n", "\x1b[0m\n", 1),
		"after its command":    "$ confluent kafka link list\n" + ferryTable + "$ \n",
		"no-break spaces":      strings.ReplaceAll(ferryTable, " | ", "\u00a0|\u00a0"),
		"80 columns":           broken(ferryTable, 80),
		"60 columns":           broken(ferryTable, 60),
		"100 columns, trimmed": strings.ReplaceAll(broken(ferryTable, 100), "  \n", "\n"),
	} {
		var l listing.Listing
		if err := l.Add([]byte(text)); err != nil || outline(&l) != want || l.Links[1].LinkErrorMessage != "Please check your API key and secret." || len(l.Skipped) > 0 {
			t.Errorf("%s: %s, %+v, skipped %q, %v", name, outline(&l), l.Links, l.Skipped, err)
		}
	}
}

// Rows that can't be joined are not read as others.
func TestTornTable(t *testing.T) {
	text := strings.Replace(broken(ferryTable, 80), "  ferry | ", " ferry | ", 1)
	var l listing.Listing
	if err := l.Add([]byte(text)); !errors.Is(err, listing.ErrUnknown) || !strings.Contains(err.Error(), "after 80 columns") {
		t.Errorf("%s, %v", outline(&l), err)
	}
}

func TestOutputs(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"none", "None found.\n", ""},
		{"tables", ferryTable + cargoTable, "ferry ACTIVE; barge UNAVAILABLE; ferry/cargo ACTIVE"},
		{"tables broken by a terminal", broken(ferryTable+cargoTable, 80), "ferry ACTIVE; barge UNAVAILABLE; ferry/cargo ACTIVE"},
		{"a table, none, JSON", cargoTable + "None found.\n" + `[{"link_name":"ferry","state":"PAUSED"}]`, "ferry PAUSED; ferry/cargo ACTIVE"},
		{"JSON and JSON", `[{"link_name":"ferry","state":"PAUSED"}] {"kind":"KafkaMirrorData","link_name":"ferry","mirror_topic_name":"cargo","mirror_status":"FAILED"}`, "ferry PAUSED; ferry/cargo FAILED"},
		{"descriptions", "+-------+--------+\n| Name  | ferry  |\n| State | ACTIVE |\n+-------+--------+\n+---------------+-----------+\n| Name          | barge     |\n| State         | PAUSED    |\n| Error Message | a long    |\n|               | text      |\n+---------------+-----------+\n", "ferry ACTIVE; barge PAUSED"},
		{"YAML with a mark", "---\n# today\n- link_name: ferry\n  state: ACTIVE\n", "ferry ACTIVE"},
		{"YAML with a block", "- link_name: ferry\n  state: UNAVAILABLE\n  error_message: |-\n    no | way\n    there\n- link_name: barge\n  state: ACTIVE\n", "ferry UNAVAILABLE; barge ACTIVE"},
		{"documents in YAML", "link_name: ferry\nstate: ACTIVE\n---\nlink_name: barge\nstate: PAUSED\n", "ferry ACTIVE; barge PAUSED"},
		{"YAML with a directive", "%YAML 1.2\n---\nlink_name: ferry\nstate: ACTIVE\n---\nlink_name: barge\nstate: PAUSED\n", "ferry ACTIVE; barge PAUSED"},
		{"YAML and a table", "- link_name: ferry\n  state: ACTIVE\n" + cargoTable, "ferry ACTIVE; ferry/cargo ACTIVE"},
		{"the API in YAML", "kind: KafkaLinkDataList\ndata:\n- link_name: ferry\n  link_state: ACTIVE\n", "ferry ACTIVE"},
		{"kafka-configs", "Dynamic configs for cluster-link ferry are:\n  acl.filters={\"aclFilters\": [ ]} sensitive=false synonyms={DYNAMIC_CLUSTER_LINK_CONFIG:acl.filters={}}\n  sasl.jaas.config=null sensitive=true synonyms={}\n", `ferry: acl.filters={"aclFilters": [ ]}; ferry: sasl.jaas.config=null`},
		{"a failed command", "Error: the server is busy\n\nSuggestions:\n    Try again.\n", `error 0 "the server is busy"`},
		{"tasks", `[{"task_name":"ConsumerOffsetSync","state":"ACTIVE","errors":[{"error_code":"CONSUMER_GROUP_IN_USE_ERROR","error_message":"Group 'crew' is in use."},{"error_code":"INTERNAL_ERROR","error_message":""}]}]`, `ConsumerOffsetSync ACTIVE [CONSUMER_GROUP_IN_USE_ERROR "Group 'crew' is in use." INTERNAL_ERROR ""]`},
		{"tasks in a table", "  Task Name | State    | Errors\n------------+----------+-------\n  AclSync   | IN_ERROR | AUTHORIZATION_ERROR: \"no: READ\", INTERNAL_ERROR: \"odd\"\n", `AclSync IN_ERROR [AUTHORIZATION_ERROR "no: READ" INTERNAL_ERROR "odd"]`},
		{"transition errors", `[{"error_code":"AUTHENTICATION_ERROR","error_message":"no"}]`, `AUTHENTICATION_ERROR "no"`},
		{"transition errors in a table", "  Mirror State Transition Error Code | Mirror State Transition Error Message\n-------------------------------------+----------------------------------------\n  AUTHENTICATION_ERROR               | no\n", `AUTHENTICATION_ERROR "no"`},
		{"an answer", `[{"mirror_topic_name":"cargo","partition":0,"partition_mirror_lag":0,"last_source_fetch_offset":5,"error_message":"","error_code":""},{"mirror_topic_name":"cargo","partition":1,"partition_mirror_lag":0,"last_source_fetch_offset":5,"error_message":"","error_code":""},{"mirror_topic_name":"crew","partition":-1,"partition_mirror_lag":-1,"last_source_fetch_offset":-1,"error_message":"no","error_code":"400"}]`, `cargo: 0 ""; crew: 400 "no"`},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil || outline(&l) != tt.want {
			t.Errorf("%s: %s, want %s; %v", tt.name, outline(&l), tt.want, err)
		}
	}
}

// What a truncation removes is summed up over the partitions.
func TestTruncation(t *testing.T) {
	var l listing.Listing
	err := l.Add([]byte(`[{"mirror_topic_name":"cargo","partition":0,"error_message":"","error_code":"","offset_truncated_to":"40","messages_truncated":2},{"mirror_topic_name":"cargo","partition":1,"error_message":"","error_code":"","offset_truncated_to":"30","messages_truncated":5}]`))
	want := []link.PartitionTruncation{{PartitionID: 0, OffsetTruncatedTo: 40, MessagesTruncated: 2}, {PartitionID: 1, OffsetTruncatedTo: 30, MessagesTruncated: 5}}
	if err != nil || len(l.Altered) != 1 || *l.Altered[0].MessagesTruncated != 7 || !slices.Equal(l.Altered[0].Partitions, want) {
		t.Errorf("%+v, %v", l.Altered, err)
	}
}

// An answer of the API names its cluster; two clusters are not mixed.
func TestCluster(t *testing.T) {
	answer := func(cluster string) string {
		return `{"kind":"KafkaLinkDataList","metadata":{"self":"https://example.com/kafka/v3/clusters/` + cluster + `/links"},"data":[{"link_name":"ferry","link_state":"ACTIVE"}]}`
	}
	var l listing.Listing
	if err := l.Add([]byte(answer("lkc-pier1"))); err != nil || l.LocalCluster != "lkc-pier1" {
		t.Errorf("cluster %q, %v", l.LocalCluster, err)
	}
	if err := l.Add([]byte(answer("lkc-pier2"))); !errors.Is(err, listing.ErrUnknown) || len(l.Links) != 1 {
		t.Errorf("two clusters are mixed: %s, %v", outline(&l), err)
	}
	if err := l.Add([]byte(answer("lkc-pier1") + answer("lkc-pier2"))); !errors.Is(err, listing.ErrUnknown) || len(l.Links) != 1 {
		t.Errorf("two clusters are mixed: %s, %v", outline(&l), err)
	}
}

// What can't be read beside a listing is noted.
func TestOtherThings(t *testing.T) {
	var l listing.Listing
	if err := l.Add([]byte(cargoTable + `[{"colour":"red"}]` + "\n[2026-01-01 10:00:00] WARN late\n")); err != nil || outline(&l) != "ferry/cargo ACTIVE" || len(l.Skipped) != 2 {
		t.Errorf("%s, skipped %q, %v", outline(&l), l.Skipped, err)
	}
	if err := l.Add([]byte(cargoTable + `[{"link_name":"ferry",`)); err == nil {
		t.Error("a listing without its end is read")
	}
}
