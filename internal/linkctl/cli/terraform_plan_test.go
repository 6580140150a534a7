package cli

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

func TestTheLogOfTerraformIsRejected(t *testing.T) {
	const log = `{"@level":"info","@message":"Terraform 1.15.5","@module":"terraform.ui","terraform":"1.15.5","type":"version","ui":"1.3"}
{"@level":"info","@message":"confluent_cluster_link.dr: Plan to delete","@module":"terraform.ui","change":{"resource":{"resource_type":"confluent_cluster_link"},"action":"delete"},"type":"planned_change"}
`
	long := strings.Repeat(log, link.MaxBytes/len(log)+1)
	inUTF16 := func(ascii string) string { return "\xff\xfe" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00" }
	listed := writeListing(t)

	for name, text := range map[string]string{
		"as printed":       log,
		"of OpenTofu":      strings.ReplaceAll(log, "terraform.ui", "tofu.ui"),
		"one line":         log[:strings.IndexByte(log, '\n')],
		"indented":         strings.NewReplacer(`":`, `": `, `,"`, ",\n  \"").Replace(log),
		"as a list":        "[" + strings.Replace(log, "\n", ",", 1) + "]",
		"after other text": "Acquiring state lock.\n" + log,
		"lines of Windows": "\ufeff" + strings.ReplaceAll(log, "\n", "\r\n"),
		"UTF-16":           inUTF16(log),
		"long":             long,
		"long, in UTF-16":  inUTF16(long),
	} {
		t.Run(name, func(t *testing.T) {
			file, asText := writeTemporary(t, "plan.json", text), writeTemporary(t, "plan.txt", text)
			for _, args := range [][]string{{"plan", "--to", "-", listed}, {"doctor", "--wanted", file, listed}, {"check", asText}, {"convert", "--to", "cli", "-"}} {
				if code, out, notes := callWith(text, args...); code == exitOK || !strings.Contains(out+notes, "terraform show -json tfplan") {
					t.Errorf("%s exits with %d, want a failure that names terraform show -json:\n%s%s", args[0], code, out, notes)
				}
			}
		})
	}

	for _, text := range []string{log, long} {
		if code, out, _ := call("check", writeTemporary(t, "plan.log", text)); code == exitOK || !strings.Contains(out, "terraform show -json tfplan") {
			t.Errorf("%d bytes in plan.log: exit code %d, want a failure that names terraform show -json:\n%s", len(text), code, out)
		}
		if code, out, _ := callWith(text, "check", "--input", "terraform", "-"); code == exitOK || !strings.Contains(out, "terraform show -json tfplan") {
			t.Errorf("%d bytes with --input: exit code %d, want a failure that names terraform show -json:\n%s", len(text), code, out)
		}
	}

	quoting := `{"variables":{"last":{"value":{"@module":"terraform.ui"}}},"resource_changes":[` + plannedChange("create", "", plannedLink("dr", "lkc-west")) + `]}`
	inBothSizes(t, "a plan that quotes a log", quoting, func(t *testing.T, plan string) {
		if code, out, _ := callWith(plan, "check", "-"); code != exitOK {
			t.Errorf("exit code %d, want 0:\n%s", code, out)
		}
	})
}

func TestAStatusThatShowsTheStateOfTheLink(t *testing.T) {
	topic := strings.Repeat("orders.", 12) + "eu"
	command := "confluent kafka mirror failover " + topic + " --link dr --cluster lkc-west"
	for _, before := range []string{"SOURCE_UNAVAILABLE", "LINK_FAILED", "LINK_PAUSED"} {
		for wanted, wantHint := range map[string]string{"FAILED_OVER": command, "PROMOTED": "repair the link", "PAUSED": "repair the link", "ACTIVE": "repair the link"} {
			t.Run(before+" to "+wanted, func(t *testing.T) {
				change := plannedChange("update", plannedTopic(topic, topic, "lkc-west", before), plannedTopic(topic, topic, "lkc-west", wanted))
				code, out, _ := callWith(terraformPlan(change), "check", "-")
				if code != exitInvalid || !strings.Contains(out, "provider-refuses-transition") || !strings.Contains(out, wantHint) || strings.Contains(out, "service rejects") {
					t.Errorf("exit code %d, want 1, the hint %q, and no claim that the service rejects it:\n%s", code, wantHint, out)
				}
			})
		}
	}
}
