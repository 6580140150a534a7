package cli

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

func playAllStories(t *testing.T) string {
	t.Helper()
	told, err := playStories(t.Context(), 0)
	if err != nil {
		t.Fatalf("%v\n%s", err, told)
	}
	return told
}

func TestStories(t *testing.T) {
	first := playAllStories(t)
	golden.File(t, "internal/linkctl/cli/testdata/stories.golden", first)
	if playAllStories(t) != first {
		t.Error("a second run prints something else")
	}
}

// TestStoriesTell looks for what a reader must come across.
func TestStoriesTell(t *testing.T) {
	told := playAllStories(t)
	for _, want := range []string{
		"does not have a link named", "read-only mirror topic", "has already stopped its mirror",
		string(link.MirrorLinkPaused), string(link.MirrorSourceUnavailable), string(link.MirrorPendingSynchronize),
		string(link.MirrorPendingMirror), "cluster.link.prefix",
	} {
		if !strings.Contains(told, want) {
			t.Errorf("nothing is told of %q", want)
		}
	}
}

func TestStoriesTellNoSecret(t *testing.T) {
	told := playAllStories(t)
	for _, secret := range []string{"LoginModule", "Kafka API", "password", "username", "required"} {
		if strings.Contains(told, secret) {
			t.Errorf("prints %q", secret)
		}
	}
	list, err := demoFiles.ReadDir("demo/bodies")
	if err != nil || len(list) != 5 {
		t.Fatalf("%d bodies, %v", len(list), err)
	}
	for _, file := range list {
		name := file.Name()
		raw, err := demoFiles.ReadFile("demo/bodies/" + name)
		if err != nil {
			t.Fatal(err)
		}
		req := link.DecodeCreateRequest(raw)
		findings := req.Findings()
		if len(findings) > 0 {
			t.Errorf("%s: %v", name, findings)
		}
		for _, c := range req.Configs {
			if k, ok := link.LookupKey(c.Name); ok && k.Sensitive && strings.Contains(told, c.Value.Reveal()) {
				t.Errorf("%s: prints the value of %s", name, c.Name)
			}
		}
	}
}
