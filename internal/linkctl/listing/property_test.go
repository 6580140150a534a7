package listing_test

import (
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// Whatever outputs a text has, and however they were copied, it says the same.
func TestCopiesSayTheSame(t *testing.T) {
	outputs := []string{
		ferryTable, cargoTable, strings.ReplaceAll(ferryLine+cargoLine, "\t", "    "), configsText, "None found.\n", "- link_name: barge\n  state: PAUSED\n",
		"[\n  {\n    \"link_name\": \"skiff\",\n    \"state\": \"ACTIVE\",\n    \"error_message\": \"a text that is long enough to be wrapped by every terminal there is\"\n  }\n]\n",
		"  Task Name | State    | Errors                           \n------------+----------+----------------------------------\n  AclSync   | IN_ERROR | AUTHORIZATION_ERROR: \"no: READ\"  \n",
	}
	between := []string{"", "\n", "$ confluent kafka link list\n", "--- next ---\n"}
	copies := map[string]func(string) string{
		"quoted":       func(s string) string { return eachLine("> ", s) },
		"in a log":     func(s string) string { return eachLine("2031-02-03T04:05:06Z ", s) },
		"of a pod":     func(s string) string { return eachLine("[pod/ops-0/ops] ", s) },
		"indented":     func(s string) string { return eachLine("    ", s) },
		"coloured":     func(s string) string { return "\x1b[1m" + s + "\x1b[0m" },
		"of a page":    func(s string) string { return strings.ReplaceAll(s, " ", "\u00a0") },
		"of Windows":   func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		"of Windows 5": func(s string) string { return utf16Of("\ufeff"+s, binary.LittleEndian) },
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 60 {
		var parts []string
		for _, i := range random.Perm(len(outputs))[:1+random.IntN(3)] {
			parts = append(parts, outputs[i])
		}
		text := strings.Join(parts, between[random.IntN(len(between))])
		var whole listing.Listing
		if err := whole.Add([]byte(text)); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		columns := 70 + random.IntN(80)
		for name, change := range copies {
			var l listing.Listing
			if err := l.Add([]byte(change(broken(text, columns)))); err != nil || outline(&l) != outline(&whole) {
				t.Fatalf("%s, %d columns:\n%s\n%s\nwant %s, %v", name, columns, text, outline(&l), outline(&whole), err)
			}
		}
	}
}
