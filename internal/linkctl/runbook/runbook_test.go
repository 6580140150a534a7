package runbook_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
)

// looks are the commands that change nothing.
var looks = []string{"expect", "copy", "records", "offset", "deny", "deny-each"}

// TestNames: every runbook comes true, and no line of it can be left out.
func TestNames(t *testing.T) {
	for _, name := range runbook.Names() {
		t.Run(name, func(t *testing.T) {
			text, ok := runbook.Text(name)
			trace, err := runbook.Run(t.Context(), text)
			if !ok || err != nil {
				t.Fatalf("%s:%v\n%s", name, err, trace.Text())
			}
			lines := strings.SplitAfter(text, "\n")
			for i, line := range lines {
				words := strings.Fields(line)
				if len(words) == 0 || words[0] == "#" || slices.Contains(looks, words[0]) {
					continue
				}
				if _, err := runbook.Run(t.Context(), strings.Join(lines[:i], "")+"\n"+strings.Join(lines[i+1:], "")); err == nil {
					t.Errorf("%s:%d can be left out: %s", name, i+1, line)
				}
			}
		})
	}
}

// TestErrors: a line that does not come true says why, and one that is not a command how it
// is written.
func TestErrors(t *testing.T) {
	const begin = "clusters a b\ntopic a t1..3 # three\nproduce a t1..3 2\nlink l a b\nmirror b l t1..3\nsettle\n"
	for line, want := range map[string]string{
		"":                          "",
		"dance":                     "unknown command",
		"deny":                      "want deny COMMAND",
		"deny dance":                "unknown command",
		"topic a":                   "want topic CLUSTER TOPIC…",
		"request a m {}":            "bootstrap.servers is missing",
		"request a m {":             "ends too early",
		"topic c t":                 `no cluster "c"`,
		"topic a t3..5":             `"t3" exists`,
		"produce a t1 many":         `"many" is not a number`,
		"produce b t1 1":            "read-only",
		"deny produce a t1 1":       "the command succeeded",
		"link m a b link.mode":      "want KEY=VALUE",
		"config b none x=1":         "link not found",
		"config c l x=1":            `no cluster "c"`,
		"unlink b l":                "not stopped",
		"unlink c l":                `no cluster "c"`,
		"deny unlink c l":           `no cluster "c"`,
		"mirror c l t1":             `no cluster "c"`,
		"do dance b l t1":           "unknown verb",
		"do pause c l t1":           `no cluster "c"`,
		"do resume a l t1":          "not a mirror",
		"group a app perhaps":       "running or stopped",
		"expect b t1..3 GONE":       `no status "GONE"`,
		"expect b t1..3 STOPPED":    "t1 is ACTIVE",
		"expect b t1..3 writable":   "writable: false",
		"expect c t1 ACTIVE":        `no cluster "c"`,
		"records b t1..3 3":         "t1 has 2 records",
		"copy c t1":                 `no cluster "c"`,
		"copy a t1":                 "not found",
		"offset a app t1 1":         "has read 0 records",
		"produce a t1 1\ncopy b t1": "topic t1 (2 records) differs from its source t1 on a (3 records)",
	} {
		_, err := runbook.Run(t.Context(), begin+line)
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}

func TestRanges(t *testing.T) {
	for _, tt := range []struct{ name, lines, wantError string }{
		{"four digits", "topic a t-998..1001\nrecords a t-998 t-1000 t-1001 0", ""},
		{"a thousand", "topic a t-1..1000\nrecords a t-1 t-500 t-1000 0\ndeny records a t-1001 0", ""},
		{"leading zeros", "topic a t-08..10\nrecords a t-08 t-09 t-10 0", ""},
		{"many records", "topic a t\nproduce a t 1000000000\nrecords a t 1000000000", ""},
		{"backwards", "expect a t-5..1 ACTIVE", "the lower number first"},
		{"too long", "topic a t-1..10001", "1 to 10000 names"},
		{"too long for deny", "deny topic a t-1..99999999999999999999", "1 to 10000 names"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := runbook.Run(t.Context(), "clusters a b\n"+tt.lines)
			if (err == nil) != (tt.wantError == "") || (err != nil && !strings.Contains(err.Error(), tt.wantError)) {
				t.Errorf("%v, want %q", err, tt.wantError)
			}
		})
	}
}

func TestARunbookMayBeginWithAByteOrderMark(t *testing.T) {
	const text = "\ufeffclusters a b\n"
	if _, err := runbook.Run(t.Context(), text); err != nil || !runbook.Is(text) {
		t.Errorf("Run returns %v and Is %t, want nil and true", err, runbook.Is(text))
	}
}

func FuzzRun(f *testing.F) {
	for _, name := range runbook.Names() {
		text, _ := runbook.Text(name)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if trace, _ := runbook.Run(t.Context(), text); trace == nil {
			t.Error("no trace")
		}
	})
}
