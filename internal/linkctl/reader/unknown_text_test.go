package reader

import (
	"fmt"
	"strings"
	"testing"
)

// findingsIn returns the details of all findings of a script.
func findingsIn(script string) string {
	f := ReadFile("f.sh", []byte(script), CLI)
	details := fmt.Sprint(f.Rest().Findings)
	for i := range f.Items {
		details += fmt.Sprint(f.Items[i].Findings)
	}
	for i := range f.Operations {
		details += fmt.Sprint(f.Operations[i].Findings)
	}
	return details
}

// A slip is reported, and what only looks like it is not.
func TestSlipsAndTheirLookalikes(t *testing.T) {
	const (
		create    = "confluent kafka link create dr --cluster lkc-b --source-cluster lkc-a --source-bootstrap-server "
		continued = "the command ended on the line before"
	)
	for _, c := range []struct {
		script, detail string
		want           bool
	}{
		{"confluent kafka mirror pause orders --cluster lkc-b", "has no --link", true},
		{"confluent kafka mirror pause orders --cluster lkc-b --help", "has no --link", false},
		{"confluent kafka mirror pause orders --cluster lkc-b $FLAGS", "has no --link", false},
		{"confluent kafka mirror pause orders --cluster lkc-b --lnk dr", "has no --link", false},
		{"confluent kafka mirror pause --cluster lkc-b", "has no --link", false},
		{"kafka-mirrors --bootstrap-server b:9092\n--list --link dr", continued, true},
		{"echo kafka-mirrors --bootstrap-server b:9092\n--list --link dr", continued, false},
		{"ls /tmp\n--list --link dr", continued, false},
		{"confluent kafka mirror list --cluster env-abc123", "needs", true},
		{"confluent kafka mirror list --link env-abc123", "needs", false},
		{"confluent kafka mirror pause lkc-abc123 --link dr", "needs", false},
		{"confluent kafka mirror list --cluster {{ id }}.confluent.cloud", "needs", false},
		{"SOURCE_SERVERS=a:9092\n" + create + "$SOURCE_SERVRES", "does not set the variable", false},
	} {
		if got := findingsIn(c.script); strings.Contains(got, c.detail) != c.want {
			t.Errorf("%s\nhas the findings %s; want %q: %v", c.script, got, c.detail, c.want)
		}
	}
}

// The configs of a link are known if the script shows what its config file holds.
func TestWhenAConfigFileIsKnown(t *testing.T) {
	const (
		write  = "echo acl.sync.ms=7 > a.config\n"
		create = "confluent kafka link create dr --source-cluster lkc-a --config-file a.config\n"
	)
	for script, want := range map[string]bool{
		write + create: true,
		write + "cp a.config b.config\n" + create:                         true,
		"(true && echo acl.sync.ms=7) > a.config\n" + create:              false,
		"{ false || echo acl.sync.ms=7; } > a.config\n" + create:          false,
		"if test -f x; then echo acl.sync.ms=7; fi > a.config\n" + create: false,
	} {
		item := ReadFile("f.sh", []byte(script), CLI).Links()[0]
		value, _ := item.Request.Value("acl.sync.ms")
		if got := value == "7" && item.Unknown() == ""; got != want {
			t.Errorf("%s\nhas the value %q; unknown: %q", script, value, item.Unknown())
		}
	}
}

func TestInstancesAreAllOrNone(t *testing.T) {
	item := Item{instances: make([]Item, maxInstances+1)}
	item.settleInstances(&budget{})
	if item.instances != nil {
		t.Errorf("%d instances are kept", len(item.instances))
	}
}
