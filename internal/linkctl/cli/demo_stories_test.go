package cli

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

// playEachStory returns what the flag --story prints for each number.
func playEachStory(t *testing.T) (told []string) {
	t.Helper()
	for _, number := range []string{"1", "2", "3", "4"} {
		code, stdout, stderr := call("demo", "--story", number)
		if code != exitOK {
			t.Fatalf("story %s: exit %d: %s\n%s", number, code, stderr, stdout)
		}
		told = append(told, stdout)
	}
	return told
}

func playAllStories(t *testing.T) string {
	t.Helper()
	return strings.Join(playEachStory(t), "\n")
}

func TestEachStoryExplainsStopped(t *testing.T) {
	for i, told := range playEachStory(t) {
		beforeTrace, _, _ := strings.Cut(told, "\n00:00:00")
		if !strings.Contains(beforeTrace, "STOPPED is not a failure") {
			t.Errorf("story %d begins without an explanation of STOPPED:\n%s", i+1, beforeTrace)
		}
	}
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
