package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/doctor"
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
