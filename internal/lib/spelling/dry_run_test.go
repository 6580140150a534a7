package spelling

import (
	"net/url"
	"strings"
	"testing"
)

func TestAsksForDryRun(t *testing.T) {
	for flag, want := range map[string]bool{
		"validate_only=true": true, "validateOnly=True": true, "--dry-run=": true, "DRYRUN=All": true, "validate_onyl=1": true, "dry_run=0.5": true,
		"validate_only=false": false, "dry_run= FALSE ": false, "dry_run=0": false, "dry_run=no": false, "dry-run=none": false, "dry_run=null": false,
		"validate_link=true": false, "validate=true": false, "force=true": false, "run=true": false,
	} {
		if name, value, _ := strings.Cut(flag, "="); AsksForDryRun(name, value) != want {
			t.Errorf("%s asks for a dry run: %t, want %t", flag, !want, want)
		}
	}
}

func TestDryRunParameter(t *testing.T) {
	for query, want := range map[string]string{
		"force=true&dry_run": "dry_run", "x=1?validate_only=true": "validate_only", "validate_only=false&validate_only=true": "validate_only",
		"": "", "x=1?validate_only=false": "", "link_name=dry_run": "",
	} {
		values, err := url.ParseQuery(query)
		if got := DryRunParameter(values); got != want || err != nil {
			t.Errorf("in %q, the parameter %q asks for a dry run, want %q; error %v", query, got, want, err)
		}
	}
}
