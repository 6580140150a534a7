package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Explain knows the code of every finding, and no rule or verdict has the same one.
func TestFindingsAreExplained(t *testing.T) {
	for _, c := range doctor.FindingCodes() {
		if code, stdout, _ := call("explain", c.Name); code != exitOK || strings.Count(stdout, "(of a ") != 1 || !strings.Contains(stdout, "cure") {
			t.Errorf("%s: exit code %d, %s", c.Name, code, stdout)
		}
		if _, isRule := validate.LookupRule(link.Code(c.Name)); isRule || verdictText(link.Code(c.Name)) != "" {
			t.Errorf("%s is also the code of a rule or a verdict", c.Name)
		}
	}
	for _, words := range []string{"Cluster authorization failed", "link already exists"} {
		if _, stdout, _ := call("explain", words); !strings.Contains(stdout, "request-") {
			t.Errorf("%s: %s", words, stdout)
		}
	}
}

// The confluent command prints these for a topic without known lags.
func TestDoctorSaysThatNothingWasRead(t *testing.T) {
	for _, input := range []string{"[]\n", "None found.\n"} {
		file := filepath.Join(t.TempDir(), "now.txt")
		if err := os.WriteFile(file, []byte(input), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, format := range []string{"text", "json"} {
			if code, stdout, stderr := call("doctor", "--format", format, file); code != exitOK || !strings.Contains(stdout+stderr, "nothing was read") {
				t.Errorf("%q as %s: exit code %d, %s%s", input, format, code, stdout, stderr)
			}
		}
	}
}

func TestDoctorHidesAKeyInAPastedError(t *testing.T) {
	const pasted = "Error while executing cluster link command: org.apache.kafka.common.errors.InvalidConfigurationException: " +
		"Invalid value exampZq8Xv+Lk0ZpR7tYw2BcD5fGh9Jm/N4sUe6AiO1lKx3VbC8zQw7ErT0yUi2P for configuration bootstrap.servers\n"
	for _, format := range []string{"text", "json"} {
		if _, stdout, stderr := callWith(pasted, "doctor", "--format", format, "-"); strings.Contains(stdout+stderr, "Lk0ZpR7") || !strings.Contains(stdout, "[redacted]") {
			t.Errorf("as %s: %s%s", format, stdout, stderr)
		}
	}
}

func TestListingBeginsNoLineOfDoctor(t *testing.T) {
	const input = `[{"link_name":"dr\n::error::a","state":"FAILED","error":"TIMEOUT_ERROR","error_message":"b\n::error::c"}]`
	if _, stdout, _ := callWith(input, "doctor", "-"); strings.Contains(stdout, "\n::") || !strings.Contains(stdout, "b ::error::c") {
		t.Error(stdout)
	}
}

func TestDoctorSaysThatItHasNotComparedAForEach(t *testing.T) {
	const listing = `[{"link_name":"dr","mirror_topic_name":"orders","source_topic_name":"orders","mirror_status":"ACTIVE"}]`
	for _, name := range []string{"each.value", "each.key", `"shop.${each.value.name}"`, "local.names[each.key]"} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "main.tf")
			definition := `resource "confluent_kafka_mirror_topic" "all" {
  for_each = toset(["orders", "users"])
  source_kafka_topic { topic_name = ` + name + ` }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west" }
}`
			if err := os.WriteFile(file, []byte(definition), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, stdout, stderr := callWith(listing, "doctor", "--cluster", "lkc-west", "--wanted", file, "-"); !strings.Contains(stdout, "topics of a for_each are not compared") {
				t.Error(stdout, stderr)
			}
		})
	}
}
