package listing_test

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

const (
	ferryLine = "Link name: 'ferry', link ID: 'Hb7tQw2ZRx6vK0sYpLmN4A', remote cluster ID: 'Pq3rSt5uVw7xYz9aBc1dEf', local cluster ID: 'Gh2iJk4lMn6oPq8rSt0uVw', remote cluster available: 'true', link state: 'ACTIVE'\n"
	cargoLine = "Topic: cargo\tLinkName: ferry\tLinkId: Hb7tQw2ZRx6vK0sYpLmN4A\tSourceTopic: cargo\tState: PENDING_STOPPED\tSourceTopicId: Kd8sLm1nQ0eRtYuIoPaSdF\tStateTime: 2031-02-03 04:05:06\n" +
		"\tPartition: 0\tState: PENDING_STOPPED\tLocalLogEndOffset: 40\tLastFetchSourceHighWatermark: 47\tLag: 7\tTimeSinceLastFetchMs: 12\n"
	configsText = "Dynamic configs for cluster-link ferry are:\n  acl.sync.enable=false sensitive=false synonyms={}\n" +
		`  consumer.offset.group.filters={"groupFilters": [{"name": "crew","patternType": "LITERAL","filterType": "INCLUDE"}]} sensitive=false synonyms={}` + "\n"

	toolOutline = `ferry ACTIVE; ferry/cargo PENDING_STOPPED; ferry: acl.sync.enable=false; ferry: consumer.offset.group.filters={"groupFilters": [{"name": "crew","patternType": "LITERAL","filterType": "INCLUDE"}]}`
)

// eachLine writes something before each line.
func eachLine(before, text string) string {
	return before + strings.TrimSuffix(strings.ReplaceAll(text, "\n", "\n"+before), before)
}

// Tickets, mails, logs and consoles change a text, but not what it says.
func TestCopied(t *testing.T) {
	tools := ferryLine + cargoLine + configsText
	for _, tt := range []struct{ name, text string }{
		{"as printed", tools},
		{"quoted", eachLine("> ", tools)},
		{"quoted twice", eachLine(">> ", tools)},
		{"in a log", eachLine("2031-02-03T04:05:06.789Z ", tools)},
		{"in a log with brackets", eachLine("[2031-02-03 04:05:06,789] ", tools)},
		{"in the journal", eachLine("Feb  3 04:05:06 jump ops[12]: ", tools)},
		{"from docker compose", eachLine("ops-1  | ", tools)},
		{"from kubectl logs", eachLine("[pod/ops-0/ops] ", tools)},
		{"behind a prompt", "[paul@metz ~]$ kafka-cluster-links --list | tee links.txt\n" + tools},
		{"in a ticket", "It hangs:\n{noformat}\n" + ferryLine + "{noformat}\n{code:bash}\n" + cargoLine + configsText + "{code}\n"},
		{"from a web page", strings.ReplaceAll(strings.ReplaceAll(tools, "\t", "    "), " ", "\u00a0")},
		{"with the colours of a lost terminal", strings.ReplaceAll(tools, "ACTIVE", "^[[0;32mACTIVE^[[0m")},
		{"with colours without their first character", strings.ReplaceAll(tools, "ACTIVE", "[0;32mACTIVE[0m")},
		{"in an old code page", "C:\\Users\\J\xf6rg> type links.txt\r\n" + tools},
		{"two files of PowerShell, joined", utf16Of("\ufeff"+ferryLine+"\ufeff"+cargoLine+configsText, binary.LittleEndian)},
		{"with the line ends of an old Mac", strings.ReplaceAll(tools, "\n", "\r")},
		{"80 columns", broken(strings.ReplaceAll(tools, "\t", "    "), 80)},
		{"93 columns", broken(strings.ReplaceAll(tools, "\t", "    "), 93)},
		{"120 columns, trimmed", strings.ReplaceAll(broken(strings.ReplaceAll(tools, "\t", "    "), 120), " \n", "\n")},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil || outline(&l) != toolOutline {
			t.Errorf("%s: %s, %v", tt.name, outline(&l), err)
		} else if lags := l.Mirrors[0].MirrorLags; len(lags) != 1 || lags[0].Lag != 7 {
			t.Errorf("%s: lags %v", tt.name, lags)
		}
	}
}

// jq -s puts the pages of a list into one array.
func TestPages(t *testing.T) {
	var l listing.Listing
	err := l.Add([]byte(`[{"kind":"KafkaLinkDataList","data":[{"link_name":"ferry"}]},{"kind":"KafkaLinkDataList","data":[{"link_name":"tug"}]}]`))
	if err != nil || len(l.Links) != 2 || l.Links[1].LinkName != "tug" {
		t.Errorf("%+v, %v", l.Links, err)
	}
}

// What only looks like something that was added stays.
func TestNotAdded(t *testing.T) {
	trimmed := "Link Name | Mirror Topic Name | Mirror Status\n----------+-------------------+--------------\nferry-1   | cargo             | ACTIVE\nferry-1   | crew              | PAUSED\n"
	for _, tt := range []struct{ text, want string }{
		{trimmed, "ferry-1/cargo ACTIVE; ferry-1/crew PAUSED"},
		{`[{"link_name":"ferry","state":"ACTIVE","error_message":"“no” [15m]"}]`, "ferry ACTIVE"},
		{ferryLine + "[2031-02-03 04:05:06,789] WARN late (org.apache.kafka.Client)\n", "ferry ACTIVE"},
		{ferryLine + "Please look at it soon, as the promotion of the topic is planned for tomorrow morning.\n", "ferry ACTIVE"},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil || outline(&l) != tt.want {
			t.Errorf("%s: %s, %v", tt.text, outline(&l), err)
		}
	}
}

// A terminal also wraps the strings of JSON.
func TestWrappedJSON(t *testing.T) {
	text := broken(`[{"link_name":"ferry","state":"UNAVAILABLE","error_message":"the other cluster did not answer within thirty seconds"}]`, 80)
	var l listing.Listing
	if err := l.Add([]byte(text + text)); err != nil || outline(&l) != "ferry UNAVAILABLE; ferry UNAVAILABLE" || l.Links[1].LinkErrorMessage != "the other cluster did not answer within thirty seconds" {
		t.Errorf("%s, %+v, %v", outline(&l), l.Links, err)
	}
}

// PowerShell shows objects in its own way.
func TestPowerShell(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{
			"answers of the API", "\r\n\r\nkind                 : KafkaMirrorData\r\nmetadata             : @{self=https://pier.example/kafka/v3/clusters/lkc-pier1/links/ferry/mirrors/cargo}\r\nlink_name            : ferry\r\nmirror_topic_name    : cargo\r\nmirror_lags          : {@{partition=0; lag=7; last_source_fetch_offset=9}, \r\n                       @{partition=1; lag=0; last_source_fetch_offset=9}}\r\nmirror_status        : ACTIVE\r\n\r\nlink_name            : ferry\r\nmirror_topic_name    : crew\r\nmirror_status        : PAUSED\r\n\r\n\r\nNone found.\r\n",
			"ferry/cargo ACTIVE; ferry/crew PAUSED",
		},
		{"configs of the API", "\nname                 : acl.sync.ms\nvalue                : 5000\nis_default           : False\nlink_name            : ferry\n", "ferry: acl.sync.ms=5000"},
		{
			"a table", "\nlink_name link_id                source_cluster remote_cluster state       error\n--------- -------                -------------- -------------- -----       -----\nferry     Hb7tQw2ZRx6vK0sYpLmN4A lkc-pier1                     ACTIVE\nbarge     Jd9uRx3ARy7wL1tZqMnO5B                lkc-pier2      UNAVAILABLE TIMEOUT_ERROR\n\n",
			"ferry ACTIVE; barge UNAVAILABLE",
		},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil || outline(&l) != tt.want || len(l.Skipped) > 0 {
			t.Errorf("%s: %s, want %s; skipped %q, %v", tt.name, outline(&l), tt.want, l.Skipped, err)
		}
		if len(l.Mirrors) > 0 && len(l.Mirrors[0].MirrorLags) != 2 {
			t.Errorf("%s: lags %v", tt.name, l.Mirrors[0].MirrorLags)
		}
	}
}

// Tables of any width are read from terminals of any width.
func TestWidths(t *testing.T) {
	answer := "  Mirror Topic Name | Partition | Error Message  | Error Code  \n" +
		"--------------------+-----------+----------------+-------------\n" +
		"  cargo             |        -1 | Not authorized | 401         \n" +
		"  crew              |         0 |                |             \n"
	for columns := 60; columns < 140; columns++ {
		for _, text := range []string{ferryTable + cargoTable + answer, "$ confluent kafka link list\n" + ferryTable + "$ confluent kafka mirror list\n" + cargoTable + "$ sh plan.sh\n" + answer + "$ "} {
			var l listing.Listing
			want := `ferry ACTIVE; barge UNAVAILABLE; ferry/cargo ACTIVE; cargo: 401 "Not authorized"; crew: 0 ""`
			if err := l.Add([]byte(broken(text, columns))); err != nil || outline(&l) != want || l.Links[1].LinkErrorMessage != "Please check your API key and secret." {
				t.Errorf("%d columns: %s, %v", columns, outline(&l), err)
			}
		}
	}
}
