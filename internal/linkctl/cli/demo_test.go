package cli

import (
	"strings"
	"testing"
)

func TestDemo(t *testing.T) {
	code, stdout, stderr := call("demo")
	if code != exitOK {
		t.Errorf("exit %d: %s", code, stderr)
	}

	first, _, hasStories := strings.Cut(stdout, "\n1. ")
	if !hasStories || !strings.Contains(first, "1 definition: 0 valid, 1 error, 2 warnings") {
		t.Errorf("it begins with %s", first)
	}
	if strings.Contains(first, "[redacted]") {
		t.Errorf("it hides a value that it has just printed: %s", first)
	}
}
