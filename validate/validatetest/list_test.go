package validatetest_test

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// shortening returns a value of a config with only the first element of its list.
type shortening func(value string) string

func firstBefore(separator string) shortening {
	return func(value string) string {
		first, _, _ := strings.Cut(value, separator)
		return first
	}
}

func firstFilter(value string) string {
	var lists map[string][]json.RawMessage
	if json.Unmarshal([]byte(value), &lists) != nil || len(lists) != 1 {
		return value
	}
	for name, entries := range lists {
		if len(entries) > 1 {
			return `{"` + name + `":[` + string(entries[0]) + `]}`
		}
	}
	return value
}

func firstBlock(value string) string {
	const end = "-----END CERTIFICATE-----"
	if first, _, found := strings.Cut(value, end); found {
		return first + end
	}
	return value
}

// inConfig returns the edit of a document that shortens the values of a config.
func inConfig(name string, shorten shortening) func(map[string]any) bool {
	return func(document map[string]any) (changed bool) {
		configs, _ := document["configs"].([]any)
		for _, entry := range configs {
			entry, _ := entry.(map[string]any)
			if value, ok := entry["value"].(string); ok && entry["name"] == name && shorten(value) != value {
				entry["value"], changed = shorten(value), true
			}
		}
		return changed
	}
}

// inMember returns the edit of a document that keeps only the first element of an array.
func inMember(name string) func(map[string]any) bool {
	return func(document map[string]any) bool {
		list, _ := document[name].([]any)
		if len(list) > 1 {
			document[name] = list[:1]
		}
		return len(list) > 1
	}
}

// For each list, the corpus has a case whose only fault is in a later element. So it finds a validator that skips those,
// and is otherwise right.
func TestCorpusFindsValidatorThatChecksOnlyTheFirstElement(t *testing.T) {
	cases := maps.Collect(validatetest.Cases())
	for name, shorten := range map[string]func(map[string]any) bool{
		"list-second-topic-filter": inConfig("auto.create.mirror.topics.filters", firstFilter),
		"list-second-group-filter": inConfig("consumer.offset.group.filters", firstFilter),
		"list-second-acl-filter":   inConfig("acl.filters", firstFilter),
		"list-second-address":      inConfig("bootstrap.servers", firstBefore(",")),
		"list-second-tls-version":  inConfig("ssl.enabled.protocols", firstBefore(",")),
		"list-second-cipher-suite": inConfig("ssl.cipher.suites", firstBefore(",")),
		"list-second-class":        inConfig("metric.reporters", firstBefore(",")),
		"list-second-change":       inMember("data"),
		"list-second-topic-name":   inMember("mirror_topic_names"),
		"topic-config-unknown":     inConfig("topic.config.sync.include", firstBefore(",")),
		"provider-whitespace":      inConfig("config.providers", firstBefore(",")),
		"pem-one-block-joined":     inConfig("ssl.truststore.certificates", firstBlock),
		"mirror-config-synced":     inMember("configs"),
		"store-in-tmp":             inMember("configs"),
	} {
		t.Run(name, func(t *testing.T) {
			c := cases[name]
			var document map[string]any
			err := json.Unmarshal(c.Document(), &document)
			if err != nil || !shorten(document) {
				t.Fatalf("the case has no such list; error %v", err)
			}
			if c.Body, err = json.Marshal(document); err != nil {
				t.Fatal(err)
			}
			problems, err := c.Problems()
			if err != nil {
				t.Fatal(err)
			}

			var r recorder
			validatetest.Match(&r, problems, c.Want...)
			if !strings.Contains(r.text, "missing") {
				t.Errorf("Match says %q", r.text)
			}
		})
	}
}
