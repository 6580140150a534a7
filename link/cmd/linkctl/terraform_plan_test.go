package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestPlanOfWhatTerraformPrinted(t *testing.T) {
	data, err := os.ReadFile("testdata/terraform/plan.json")
	if err != nil {
		t.Fatal(err)
	}
	printed := string(data)
	const (
		dr     = `{"link_name":"dr","source_cluster":"lkc-east01","state":"ACTIVE"}`
		late   = `{"link_name":"late","source_cluster":"lkc-east01","state":"ACTIVE"}`
		topics = "link dr, topics payments, refunds: create the mirror topic\n"
		all    = "1. link backup: create the link\n2. " + topics + "3. link backup, topic audit: create the mirror topic\n"

		onlyTopics = "1. link dr, topics late-name, payments, refunds and 1 more: create the mirror topic\n"
	)

	for _, c := range []struct {
		name, plan, listed, link string
		wantCode                 int
		wantSteps, wantNote      string
	}{
		{"a link without config", printed, dr, "backup", 0, "1. link backup: create the link\n2. link backup, topic audit: create the mirror topic\n", ""},
		{"topics of a for_each", printed, dr, "dr", 0, "1. " + topics, "late-status: the mirror topic is not compared"},
		{"an unknown config", printed, dr, "*", 1, all, "link late: the link is not created"},
		{"an unknown config of a listed link", printed, dr + "," + late, "*", 1, all, "late-link: the mirror topic is not created"},
		{"no configuration", strings.Replace(printed, `"configuration"`, `"other"`, 1), dr, "*", 1, onlyTopics, "link backup: the link is not created"},
		{"a long plan", printed + strings.Repeat(" ", link.MaxBytes), dr, "*", 1, onlyTopics, "link backup: the link is not created"},
	} {
		t.Run(c.name, func(t *testing.T) {
			listing := filepath.Join(t.TempDir(), "now.json")
			if err := os.WriteFile(listing, []byte("["+c.listed+"]"), 0o600); err != nil {
				t.Fatal(err)
			}

			code, steps, notes := callWith(c.plan, "plan", "--to", "-", "--cluster", "lkc-west01", "--link", c.link, listing)
			if code != c.wantCode || steps != c.wantSteps || !strings.Contains(notes, c.wantNote) {
				t.Errorf("exit code %d with\n%s%s\nwant %d with\n%s%s", code, steps, notes, c.wantCode, c.wantSteps, c.wantNote)
			}
			if strings.Contains(notes, "terraform show") || c.wantNote != "" && !strings.Contains(notes, "Pass the .tf files") {
				t.Errorf("the hints must ask for the .tf files, and not for the plan:\n%s", notes)
			}
		})
	}
}

func TestConvertNotesOnlyTheStatusThatAPlanHides(t *testing.T) {
	_, _, notes := call("convert", "--to", "cli", "testdata/terraform/plan.json")
	if strings.Count(notes, "the status of a mirror topic is not written") != 1 || strings.Contains(notes, "the operation") {
		t.Errorf("want one note about a status, and none about an operation:\n%s", notes)
	}
}

func TestAFolderWithoutALinkGetsAHint(t *testing.T) {
	code, _, notes := call("plan", "--to", t.TempDir(), "testdata/doctor/links.txt")
	if code != exitUsage || !strings.Contains(notes, "pipe the built manifests") || !strings.Contains(notes, "add the folder of the module") {
		t.Errorf("exit code %d with %q, want 2 with the hints for Kustomize and Terraform", code, notes)
	}
}
