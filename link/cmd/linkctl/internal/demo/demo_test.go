package demo

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

func play(t *testing.T) string {
	t.Helper()
	told, err := Run(t.Context(), 0)
	if err != nil {
		t.Fatalf("%v\n%s", err, told)
	}
	return told
}

func TestDemo(t *testing.T) {
	first := play(t)
	golden.File(t, "link/cmd/linkctl/internal/demo/testdata/demo.golden", first)
	if play(t) != first {
		t.Error("a second run prints something else")
	}
}

// TestTold looks for what a reader must come across.
func TestTold(t *testing.T) {
	told := play(t)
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

func TestNoSecret(t *testing.T) {
	told := play(t)
	for _, secret := range []string{"LoginModule", "Kafka API", "password", "username", "required"} {
		if strings.Contains(told, secret) {
			t.Errorf("prints %q", secret)
		}
	}
	list, err := files.ReadDir("bodies")
	if err != nil || len(list) != 5 {
		t.Fatalf("%d bodies, %v", len(list), err)
	}
	for _, file := range list {
		name := file.Name()
		raw, err := files.ReadFile("bodies/" + name)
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
