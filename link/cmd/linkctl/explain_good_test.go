package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestGoodExample(t *testing.T) {
	for code, want := range map[string]string{
		"sync-without-filter": `{"name":"consumer.offset.group.filters","value":"{\"groupFilters\":`,
		"sasl-jaas-missing":   `PlainLoginModule required`,
		"bootstrap-missing":   `{"name":"bootstrap.servers","value":"broker-1.example.com:9092,`,
	} {
		exit, stdout, stderr := call("explain", code)
		_, good, _ := strings.Cut(stdout, "without the problem\n")
		if exit != 0 || !strings.Contains(good, want) {
			t.Errorf("%s: exit %d, want %s in\n%s%s", code, exit, want, stdout, stderr)
		}
	}
}

// Most rules about configs show how it is right.
func TestGoodExamples(t *testing.T) {
	bad, good := 0, 0
	for _, r := range validate.Rules() {
		var e example
		if json.Unmarshal([]byte(r.Example), &e) != nil || e.Act != nil || e.Other != nil || !strings.Contains(r.Example, `"configs"`) {
			continue
		}
		bad++
		if e.corrected(&r) != "" {
			good++
		}
	}
	t.Logf("%d of %d", good, bad)
	if good*10 < bad*7 {
		t.Errorf("%d of %d examples have a good one beside them, want most", good, bad)
	}
}

// The example of a key can be pasted into configs: together with what the key needs, it has no problem.
func TestExamplesOfKeys(t *testing.T) {
	for _, k := range link.Keys() {
		example := configExample(&k)
		if example == "" {
			continue
		}
		if !strings.Contains(example, `"bootstrap.servers"`) {
			example += `, {"name": "bootstrap.servers", "value": "broker-1.example.com:9092"}`
		}
		for _, p := range validate.Create(link.DecodeCreateRequest([]byte(`{"configs": [`+example+`]}`)), nil) {
			if p.Severity == validate.SeverityError || keyneeds.Of(k.Name) != nil {
				t.Errorf("%s: %v in %s", k.Name, p, example)
			}
		}
	}
}

// A written example passes check, as it is pasted.
func TestWrittenExamples(t *testing.T) {
	for _, e := range writtenExamples {
		for code := range strings.FieldsSeq(e.codes) {
			if _, ok := validate.LookupRule(link.Code(code)); !ok {
				t.Errorf("there is no rule %s", code)
			}
			args := []string{"check", "--format", "json"}
			switch {
			case strings.HasPrefix(code, "kafka-mirror"):
				args = append(args, "--edition", "kafka:4.5", "--input", "properties")
			case strings.HasPrefix(code, "cloud-"):
				args = append(args, "--edition", "cloud")
			}
			if !strings.Contains(strings.Join(args, " "), "--input") {
				args = append(args, "--input", formatOf(e.text))
			}
			exit, stdout, stderr := callWith(e.text, append(args, "-")...)
			if exit != 0 || strings.Contains(stdout, `"`+code+`"`) {
				t.Errorf("%s: exit %d, %s%s of\n%s", code, exit, stdout, stderr, e.text)
			}
		}
	}
}

func formatOf(text string) string {
	for start, format := range map[string]string{"{": "json", "resource": "terraform", "confluent": "cli", "apiVersion": "cfk"} {
		if strings.HasPrefix(text, start) {
			return format
		}
	}
	return "properties"
}
