package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAListingPastTheLimitIsNotSkippedSilently(t *testing.T) {
	dir := t.TempDir()
	const row = "- link_name: dr\n  mirror_topic_name: orders\n  mirror_status: FAILED\n"
	for name, text := range map[string]string{
		"small.yaml": row, "large.yaml": row + "#" + strings.Repeat("x", 4<<20), "notes.txt": "no listing",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	var stdout, stderr strings.Builder
	run([]string{"doctor", dir}, strings.NewReader(""), &stdout, &stderr)
	if got := stderr.String(); !strings.Contains(got, `large.yaml" is skipped`) || strings.Count(got, "\n") != 1 {
		t.Errorf("standard error has %q, want one line about large.yaml", got)
	}
}
