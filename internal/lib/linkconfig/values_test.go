package linkconfig

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

func valuesOf(pairs ...string) Values { return link.NewCreateRequest(pairs...).Configs }

func TestDuration(t *testing.T) {
	const day, tenYears = 24 * time.Hour, 87600 * time.Hour
	const long, integer = "metadata.max.age.ms", "consumer.offset.sync.ms"
	for name, c := range map[string]struct {
		key, value string
		want       time.Duration
	}{
		"plain":                      {integer, "7000", 7 * time.Second},
		"with a sign and zeros":      {integer, "+007000", 7 * time.Second},
		"between Unicode spaces":     {integer, "\u00a07000\n", 7 * time.Second},
		"digits of another script":   {integer, "٧٠٠٠", 7 * time.Second},
		"a long above 32 bits":       {long, "2592000000", 30 * day},
		"an int above 32 bits":       {integer, "2592000000", 30 * time.Second},
		"the greatest long":          {long, "9223372036854775807", tenYears},
		"negative as nanoseconds":    {long, "9223372036855", tenYears},
		"small as nanoseconds":       {long, "18446744073710", tenYears},
		"above 64 bits":              {long, "9223372036854775808", 5 * time.Minute},
		"zero":                       {long, "0", 5 * time.Minute},
		"negative":                   {long, "-1", 5 * time.Minute},
		"empty":                      {long, "", 5 * time.Minute},
		"a reference":                {long, "${file:/etc/link:age}", 5 * time.Minute},
		"with a control character":   {integer, "7000\x01", 30 * time.Second},
		"an unknown key":             {"my.timeout.ms", "2592000000", 30 * day},
		"an unknown key, unreadable": {"my.timeout.ms", "soon", 0},
	} {
		t.Run(name, func(t *testing.T) {
			if got := valuesOf(c.key, c.value).Duration(c.key); got != c.want {
				t.Errorf("%s=%q is %v, want %v", c.key, c.value, got, c.want)
			}
		})
	}
}

func TestNumberOrDefaultKeepsTheLeastValue(t *testing.T) {
	const key = "cluster.link.retry.timeout.ms"
	for value, want := range map[string]int64{"0": 0, "-1": 300000} {
		if got := valuesOf(key, value).NumberOrDefault(key, 0); got != want {
			t.Errorf("%q is %d, want %d", value, got, want)
		}
	}
}

func TestIsOn(t *testing.T) {
	const paused = "cluster.link.paused"
	for value, want := range map[string]struct{ paused, clamps bool }{
		"true": {true, true}, " TRUE\u00a0": {true, true}, "False": {false, false},
		"": {false, true}, "${file:/etc/link:on}": {false, true}, "true\x01": {false, true}, "false\x01": {false, true},
	} {
		v := valuesOf(paused, value, ClampOffsets, value)
		if v.IsOn(paused) != want.paused || v.IsOn(ClampOffsets) != want.clamps {
			t.Errorf("with %q, paused is %t and the clamp %t, want %+v", value, v.IsOn(paused), v.IsOn(ClampOffsets), want)
		}
	}
}

func TestTheLastEntryCounts(t *testing.T) {
	const key = "mirror.start.offset.spec"
	v := valuesOf(key, "2025-01-31", key, "latest")
	if got := v.Text(key); got != "latest" {
		t.Errorf("the value is %q, want latest", got)
	}

	v = append(v, link.Config{Name: key, Null: true})
	if got := v.TextOrDefault(key); got != "earliest" {
		t.Errorf("after null, the value is %q, want the default", got)
	}
}

func TestSyncs(t *testing.T) {
	for list, want := range map[string]bool{
		"retention.ms": true, "cleanup.policy, retention.ms": true, "cleanup.policy\nretention.ms": true, "": true, " ": true,
		"cleanup.policy": false, "delete.retention.ms": false, ",": false, "${CONFIGS}": false, "retention.ms\x01": false,
	} {
		if got := valuesOf(SyncedConfigs, list).Syncs("retention.ms"); got != want {
			t.Errorf("%q syncs retention.ms: %t, want %t", list, got, want)
		}
	}
}

func TestParseTimestamp(t *testing.T) {
	for value, want := range map[string]string{
		"2025-01-31":                   "2025-01-31T00:00:00Z",
		"2025-01-31+01:00":             "2025-01-30T23:00:00Z",
		"2025-01-31T08":                "2025-01-31T08:00:00Z",
		"2025-01-31 08:30":             "2025-01-31T08:30:00Z",
		"2025-01-31T08:30:15.5Z":       "2025-01-31T08:30:15.5Z",
		"2025-01-31T08:30:15+0100":     "2025-01-31T07:30:15Z",
		"2025-01-31T08:30-02":          "2025-01-31T10:30:00Z",
		"2025-01-31T08:30:15 UTC":      "",
		"2025-01-31T08:30:15Z[UTC]":    "",
		"2025-01-31T25:00:00Z":         "",
		"20250131T083015Z":             "",
		"2025-01-31T08:30:15Z and all": "",
	} {
		parsed, ok := ParseTimestamp(value)
		if got := parsed.UTC().Format(time.RFC3339Nano); ok != (want != "") || ok && got != want {
			t.Errorf("%q is %s, %t; want %q", value, got, ok, want)
		}
	}
}

// No value makes a duration negative or too long, and a timestamp has the date that it begins with.
func FuzzValues(f *testing.F) {
	for _, seed := range []string{"7000", "٧", "-9223372036854775808", "9223372036854775807", "2025-01-31 08:30-02"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		const key = "metadata.max.age.ms"
		if d := valuesOf(key, value).Duration(key); d <= 0 || d > longestDuration {
			t.Errorf("%q is %v", value, d)
		}
		if parsed, ok := ParseTimestamp(value); ok && !strings.HasPrefix(value, parsed.Format(time.DateOnly)) {
			t.Errorf("%q is %v", value, parsed)
		}
	})
}
