package listing_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

const (
	linkTable = "  Name |  ID  | Source Cluster | State  \n" +
		"-------+------+----------------+--------\n" +
		"  dr   | Id01 | lkc-west       | ACTIVE \n"
	mirrorTable = "  Link Name | Mirror Topic Name | Mirror Status  \n" +
		"------------+-------------------+----------------\n" +
		"  dr        | orders            | ACTIVE         \n"
	linkJSON = `{"kind": "KafkaLinkData", "link_name": "dr", "link_state": "ACTIVE"}`
)

// Outputs are read as people copy and save them.
func TestDocuments(t *testing.T) {
	utf16LE := "\xff\xfe"
	for _, u := range utf16.Encode([]rune(linkTable)) {
		utf16LE += string([]byte{byte(u), byte(u >> 8)})
	}
	const width = 30
	narrow := ""
	for line := range strings.Lines(linkTable) {
		narrow += line[:width] + "\n" + line[width:]
	}
	for _, tt := range []struct{ name, text, want string }{
		{"colours", "\x1b[1m" + strings.Replace(linkTable, "\n", "\x1b[0m\n", 1), "dr:ACTIVE"},
		{"UTF-16", utf16LE, "dr:ACTIVE"},
		{"a byte order mark", "\ufeff" + linkTable, "dr:ACTIVE"},
		{"the ends of lines of Windows", strings.ReplaceAll(linkTable, "\n", "\r\n"), "dr:ACTIVE"},
		{"a prompt with a pipe", "$ confluent kafka link list | tee links.txt\n" + linkTable, "dr:ACTIVE"},
		{"a prompt of a user, continued", "ops@bastion:~$ confluent kafka link list \\\n  --cluster lkc-east\n" + linkTable, "dr:ACTIVE"},
		{"a prompt of PowerShell", `PS C:\work> confluent.exe kafka link list` + "\r\n" + linkTable, "dr:ACTIVE"},
		{"a narrow terminal", narrow, "dr:ACTIVE"},
		{"two tables", linkTable + mirrorTable, "dr:ACTIVE orders:ACTIVE"},
		{"two tables with borders", border(linkTable) + border(mirrorTable), "dr:ACTIVE orders:ACTIVE"},
		{"a table and an empty list", "None found.\n" + linkTable, "dr:ACTIVE"},
		{"an empty list", "None found.\n", ""},
		{"a table of other things before", "  Topic | Size  \n-------+-------\n  a     | 1     \n" + linkTable, "dr:ACTIVE skipped a table that is not about links"},
		{"JSON in a row", linkJSON + "\n" + strings.Replace(linkJSON, "dr", "up", 1), "dr:ACTIVE up:ACTIVE"},
		{"curl -i", "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n" + linkJSON, "dr:ACTIVE"},
		{"curl -w", linkJSON + "\n200", "dr:ACTIVE"},
		{"curl -v", "* Connected to rest\n> GET /links HTTP/1.1\n>\n< HTTP/1.1 200 OK\n<\n" + linkJSON, "dr:ACTIVE"},
		{"YAML with a mark", "---\n- link_name: dr\n  state: ACTIVE\n", "dr:ACTIVE"},
		{"two documents of YAML", "---\nname: dr\nstate: ACTIVE\n---\nname: up\nstate: ACTIVE\n", "dr:ACTIVE up:ACTIVE"},
		{"YAML with a block", "- link_name: dr\n  error_message: |-\n    no route\n    to host\n  state: ACTIVE\n", "dr:ACTIVE"},
		{"a wrapped cell", "+-------+--------+\n| Name  | dr     |\n| State | ACTIVE |\n| Error | no     |\n|       | route  |\n+-------+--------+\n", "dr:ACTIVE:no route"},
		{
			"kafka-configs", "Dynamic configs for cluster-link dr are:\n  link.mode=DESTINATION sensitive=false synonyms={}\n" +
				"  acl.sync.ms=5000 sensitive=false synonyms={DEFAULT_CONFIG:acl.sync.ms=5000}\n  sasl.jaas.config=null sensitive=true synonyms={}\n",
			"dr/link.mode=DESTINATION dr/acl.sync.ms=5000(default) dr/sasl.jaas.config",
		},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil {
			t.Errorf("%s: %v", tt.name, err)
		} else if got := summary(&l); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

// border draws a table as the confluent command does since version 4.
func border(table string) string {
	lines := strings.Split(strings.TrimSuffix(table, "\n"), "\n")
	ruler := "+" + lines[1] + "+"
	for i := range lines {
		lines[i] = "|" + lines[i] + "|"
	}
	lines[1] = ruler
	return strings.Join(slices.Concat([]string{ruler}, lines, []string{ruler}), "\n") + "\n"
}

func summary(l *listing.Listing) string {
	var all []string
	for _, d := range l.Links {
		text := d.LinkName + ":" + string(d.LinkState)
		if d.LinkError != "" {
			text += ":" + string(d.LinkError)
		}
		all = append(all, text)
	}
	for _, d := range l.Mirrors {
		all = append(all, d.MirrorTopicName+":"+string(d.MirrorStatus))
	}
	for _, d := range l.Configs {
		text := d.LinkName + "/" + d.Name
		if d.Value != nil {
			text += "=" + *d.Value
		}
		if d.IsDefault {
			text += "(default)"
		}
		all = append(all, text)
	}
	if len(l.Skipped) > 0 {
		all = append(all, "skipped "+strings.Join(l.Skipped, "|"))
	}
	return strings.Join(all, " ")
}

// An error names what is wrong, and where.
func TestMalformed(t *testing.T) {
	for _, tt := range []struct{ text, want string }{
		{"[\n" + linkJSON + ",\n]", "line 3: a comma before the closing bracket"},
		{linkJSON + "\n" + linkJSON[:20], "line 2: unexpected EOF"},
		{"Name | ID | State\n-----+----\n---+-----\ndr   | Id\n", "wrapped the rows of a table after 10 columns"},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); !errors.Is(err, listing.ErrUnknown) || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%q: %v, want %q", tt.text, err, tt.want)
		}
	}
}
