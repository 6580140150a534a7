package cli

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestGoodExample(t *testing.T) {
	for code, want := range map[string]string{
		"sync-without-filter": `{"name":"consumer.offset.group.filters","value":"{\"groupFilters\":`,
		"sasl-jaas-missing":   `PlainLoginModule required`,
		"bootstrap-missing":   `{"name":"bootstrap.servers","value":"broker-1.example.com:9092,`,

		"unknown-link-mode":           `{"name":"link.mode","value":"DESTINATION"}`,
		"sasl-mechanism-empty":        `"SASL_SSL"},{"name":"sasl.mechanism","value":"PLAIN"}`,
		"sasl-jaas-not-here":          `"GSSAPI"`,
		"store-in-tmp":                `{"name":"ssl.truststore.location","value":"/etc/kafka/trust.jks"}`,
		"truststore-without-password": `trust.p12"},{"name":"ssl.truststore.password"`,
		"cloud-protocol":              `confluent.cloud:9092"},{"name":"security.protocol","value":"SASL_SSL"}`,
		"duplicate-key":               `9092"},{"name":"acl.sync.ms","value":"5000"}]}`,
		"bootstrap-on-inbound":        `"configs":[{"name":"connection.mode","value":"INBOUND"}]}`,
		"filter-unknown-value":        `\"PREFIXED\"`,
		"change-without-value":        `{"name":"acl.sync.ms","operation":"DELETE"}`,
	} {
		exit, stdout, stderr := call("explain", code)
		_, good, _ := strings.Cut(stdout, "without the problem\n")
		if exit != 0 || !strings.Contains(good, want) {
			t.Errorf("%s: exit %d, want %s in\n%s%s", code, exit, want, stdout, stderr)
		}
	}
}

// The hints of these rules ask for something that one document can't show.
func TestNoUnrelatedExample(t *testing.T) {
	for _, code := range []string{
		"bidirectional-too-old", "source-initiated-too-old", "half-alone", "credentials-on-inbound", "local-on-inbound", "behaviour-on-source",
		"immutable-key", "immutable-prefix", "change-of-identity", "change-of-default", "cloud-read-only-change", "mirror-of-internal-topic",
	} {
		if exit, stdout, _ := call("explain", code); exit != 0 || !strings.Contains(stdout, "\nexample\n") || strings.Contains(stdout, "without the problem") {
			t.Errorf("%s: exit %d, want only the wrong example:\n%s", code, exit, stdout)
		}
	}
}

// Each edit changes its example. The result lacks the rule's problem, and has no error or warning.
func TestCorrections(t *testing.T) {
	for _, code := range slices.Sorted(maps.Keys(corrections)) {
		t.Run(string(code), func(t *testing.T) {
			r, _ := validate.LookupRule(code)
			var e example
			if err := json.Unmarshal([]byte(r.Example), &e); err != nil {
				t.Fatalf("there is no such rule, or it has no example: %v", err)
			}

			text := e.document()
			for i, change := range corrections[code] {
				if change(text) == text {
					t.Errorf("edit %d changes nothing in %s", i, text)
				}
				text = change(text)
			}

			for _, p := range problemsOfExample(t, &r, text) {
				if p.Code == code || p.Severity != validate.SeverityInfo {
					t.Errorf("%v in %s", &p, text)
				}
			}
		})
	}
}

// A correction drops a config only if the hint says so, and changes a mode, a protocol or a mechanism only to one that
// the hint names.
func TestCorrectionsAgreeWithHints(t *testing.T) {
	dropsConfig := regexp.MustCompile(`(?i)\b(?:remove|move)\b`)

	for _, r := range validate.Rules() {
		var e example
		if json.Unmarshal([]byte(r.Example), &e) != nil || e.Body == nil || e.Act != nil || e.corrected(&r) == "" {
			continue
		}
		hint := r.Cure
		for _, p := range problemsOfExample(t, &r, e.document()) {
			if p.Code == r.Code {
				hint += " " + p.Hint
			}
		}

		bad, good := link.DecodeCreateRequest(e.Body), link.DecodeCreateRequest([]byte(e.corrected(&r)))
		if len(good.Configs) < len(bad.Configs) && !dropsConfig.MatchString(hint) {
			t.Errorf("%s: the correction drops a config, but the hint is %q", r.Code, hint)
		}
		checkChange := func(key, was, is string) {
			if was != "" && is != was && (is == "" || !strings.Contains(hint, is)) {
				t.Errorf("%s: the correction changes %s from %q to %q, but the hint is %q", r.Code, key, was, is, hint)
			}
		}
		checkChange("link.mode", string(bad.Mode()), string(good.Mode()))
		checkChange("connection.mode", string(bad.ConnectionMode()), string(good.ConnectionMode()))
		for _, key := range []string{"security.protocol", "sasl.mechanism"} {
			was, _ := bad.Value(key)
			is, _ := good.Value(key)
			checkChange(key, was, is)
		}
	}
}

// problemsOfExample checks another document in the place of a rule's example, with the example's options.
func problemsOfExample(t *testing.T, r *validate.Rule, document string) validate.Problems {
	t.Helper()
	var c struct {
		validatetest.Case
		Format string
	}
	if err := json.Unmarshal([]byte(r.Example), &c); err != nil {
		t.Fatal(err)
	}
	if c.Format != "" {
		return problemsOfFile(t, c.Format, c.Edition, document)
	}

	c.Body = []byte(document)
	problems, err := c.Problems()
	if err != nil {
		t.Fatal(err)
	}
	return problems
}

// problemsOfFile returns the codes and severities that check prints for a file.
func problemsOfFile(t *testing.T, format, edition, text string) (problems validate.Problems) {
	t.Helper()
	args := []string{"check", "--input", format}
	if edition != "" {
		args = append(args, "--edition", edition)
	}
	exit, stdout, stderr := callWith(text, append(args, "-")...)
	if exit != exitOK {
		t.Errorf("exit %d, %s%s of\n%s", exit, stdout, stderr, text)
	}

	for _, m := range regexp.MustCompile(`(?m): (error|warning|info): (.*) \[([a-z0-9-]+)\]$`).FindAllStringSubmatch(stdout, -1) {
		problems = append(problems, validate.Problem{Severity: validate.Severity(m[1]), Message: m[2], Code: link.Code(m[3])})
	}
	return problems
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
			for _, p := range problemsOfFile(t, formatOf(e.text), "", e.text) {
				if p.Code == link.Code(code) || p.Severity != validate.SeverityInfo {
					t.Errorf("%s: %v in\n%s", code, &p, e.text)
				}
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
