package listing_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// Where one output ends and the next begins, and outputs that were changed in rare ways.
func TestMixedOutputs(t *testing.T) {
	const (
		tug      = `[{"link_name":"tug","state":"PAUSED"}]`
		ferry    = `[{"link_name":"ferry","state":"ACTIVE"}]`
		wrapped  = "Link Name | Mirror Topic Name | Mir\nror Status\n----------+-------------------+----\n----------\n"
		mirrored = "ferry     | cargo             | ACT\nIVE\n"
	)
	for _, tt := range []struct{ name, text, want string }{
		{"a command that ends with a flag", "$ confluent kafka link list --include-topics\n" + ferry, "ferry ACTIVE"},
		{"a zero byte first", "\x00" + ferryLine, "ferry ACTIVE"},
		{"a time before the last line, which has no end", ferry + "\n04:05:06 done", "ferry ACTIVE"},
		{"a quoted document of several lines", eachLine("> ", "[\n{\"link_name\":\"ferry\",\n\"state\":\"ACTIVE\"}]\n"), "ferry ACTIVE"},
		{"indented YAML, then JSON", "  link_name: ferry\n  state: ACTIVE\n" + tug, "ferry ACTIVE; tug PAUSED"},
		{"a wrapped string with an escape", "[{\"link_name\":\"ferry\",\"error_message\":\"a \\\"b\\\" wr\napped\",\"state\":\"ACTIVE\"}]", "ferry ACTIVE"},
		{"a list of PowerShell, then JSON", "link_name  : ferry\nlink_state : ACTIVE\n\n" + tug, "ferry ACTIVE; tug PAUSED"},
		{"the API in YAML", "kind: KafkaLinkDataList\ndata:\n- link_name: ferry\n  cluster_link_id: x\n  link_state: ACTIVE\n", "ferry ACTIVE"},
		{"the API in YAML, without a kind", "data:\n- link_name: ferry\n  cluster_link_id: x\n  link_state: ACTIVE\n", "ferry ACTIVE"},
		{"one item of the API in YAML", "kind: KafkaLinkData\nlink_name: ferry\nlink_state: ACTIVE\ntasks:\n- task_name: AclSync\n  state: ACTIVE\n", "ferry ACTIVE"},
		{"a title without configs", ferry + "\nDynamic configs for cluster-link ferry are:\n", "ferry ACTIVE"},
		{"a wrapped table, then a prompt", wrapped + mirrored + "$\n", "ferry/cargo ACTIVE"},
		{"a wrapped row without its last part, then a prompt", wrapped + "ferry     | cargo             | X\n$\n", "ferry/cargo X"},
		{"a wrapped row without its last part, then a command", wrapped + "ferry     | cargo             | X\n$ confluent kafka link list\n" + tug, "tug PAUSED; ferry/cargo X"},
	} {
		var l listing.Listing
		err := l.Add([]byte(tt.text))
		if err != nil || outline(&l) != tt.want {
			t.Errorf("%s: %s, %v; want %s", tt.name, outline(&l), err, tt.want)
		}
	}
}

// The error names what is wrong with the document, not with a part that only looks like an output.
func TestCauseOfARefusal(t *testing.T) {
	const comma = "a comma before the closing bracket"
	for _, tt := range []struct{ text, want string }{
		{`[{"link_name":"ferry"},]`, comma},
		{`[{"link_name":"ferry",,"state":"ACTIVE"}]`, "invalid character ','"},
		{`[{"link_name":}]`, "invalid character '}'"},
		{ferryLine + "<html><title>502 Bad Gateway</title></html>", "it is an HTML page"},
		{"Topic: cargo\tPartitionCount: 1\n", "links"},
	} {
		var l listing.Listing
		err := l.Add([]byte(tt.text))
		if !errors.Is(err, listing.ErrUnknown) || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v, want %q", tt.text, err, tt.want)
		}
	}
}

// A command names the topic of the reasons in its output, but adds no topic if there are none.
func TestCommandAloneAddsNoTopic(t *testing.T) {
	var l listing.Listing
	err := l.Add([]byte("$ confluent kafka mirror state-transition-error list cargo --link ferry\n[]"))
	if err != nil || len(l.Mirrors) > 0 {
		t.Errorf("%+v, %v", l.Mirrors, err)
	}
}

func TestUnknownColumnIsNotMistaken(t *testing.T) {
	var l listing.Listing
	err := l.Add([]byte("Name  | State  | Z State\n------+--------+--------\nferry | ACTIVE | PAUSED\n"))
	if err != nil || outline(&l) != "ferry ACTIVE" || len(l.Skipped) != 1 {
		t.Errorf("%s, skipped %q: %v", outline(&l), l.Skipped, err)
	}
}

// A row without a partition is about the whole topic, and has no lag.
func TestAnswerWithoutPartitions(t *testing.T) {
	for _, text := range []string{
		`[{"mirror_topic_name":"cargo","partition":-1,"partition_mirror_lag":-1,"error_code":"40002","error_message":"no"}]`,
		`[{"mirror_topic_name":"cargo","error_code":"40002","error_message":"no"}]`,
	} {
		var l listing.Listing
		err := l.Add([]byte(text))
		if err != nil || len(l.Altered) != 1 || len(l.Altered[0].MirrorLags) > 0 {
			t.Errorf("%s: %+v, %v", text, l.Altered, err)
		}
	}
}
