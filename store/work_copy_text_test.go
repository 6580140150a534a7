package store

import (
	"strings"
	"testing"
)

func TestAnImportKeepsAReportedText(t *testing.T) {
	for _, character := range []string{"a", "é", "…", "\x01", "\xff", "𝄞"} {
		for shift := range 4 {
			stored := reportedText(strings.Repeat("a", shift) + strings.Repeat(character, maxReportedText))
			if imported := reportedText(stored); imported != stored {
				t.Errorf("%d bytes of %q become %d", len(stored), character, len(imported))
			}
		}
	}
}
