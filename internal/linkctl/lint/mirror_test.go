package lint

import (
	"os"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// alikeKeys returns the client settings that links and mirrors define alike.
func alikeKeys() (list []link.Key) {
	for _, m := range kafkamirror.Keys() {
		k, ok := link.LookupKey(m.Name)
		if ok && k.Category != link.CategoryLink && k.Type == m.Type && k.Bounds == m.Bounds && k.Pattern == m.Pattern && slices.Equal(k.Values, m.Values) {
			list = append(list, m)
		}
	}
	return list
}

func drawValue(t *rapid.T, k *link.Key) string {
	usual := append([]string{k.Default, "true", "TRUE", "yes", "30s", "1.5", "1e3", "+7", "a,b", "a.B", "/a/b", "", "${NAME}", "<%= @name %>", "{{ name }}"}, k.Values...)
	near := func(bound float64) *rapid.Generator[string] {
		return rapid.Map(rapid.Float64Range(-2, 2), func(d float64) string { return strconv.FormatFloat(bound+d, 'f', 0, 64) })
	}
	return rapid.OneOf(rapid.SampledFrom(usual), rapid.SampledFrom(usual), near(k.Bounds.Min), near(k.Bounds.Max), near(1<<15), near(1<<31)).Draw(t, "value")
}

// A client setting that both tables define alike is reported for a link and for a mirror, or for neither.
func TestAlikeSettingsAgree(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 3000)
	keys := alikeKeys()
	if len(keys) < 30 {
		t.Fatalf("only %d keys are alike", len(keys))
	}
	inFolder(t, nil)

	rapid.Check(t, func(t *rapid.T) {
		base := "bootstrap.servers=oslo.example.com:9092\n" + oneOf(t, "protocol", "", "security.protocol=SSL\n")
		for _, k := range rapid.SliceOfN(rapid.SampledFrom(keys), 3, 3).Draw(t, "keys") {
			setting := k.Name + "=" + drawValue(t, &k) + "\n"
			ofLink := reportedFor(t, k.Name, base+setting+"link.mode=DESTINATION\n")
			ofMirror := reportedFor(t, k.Name, base+setting+"topics.include=orders\n")
			if (ofLink == nil) != (ofMirror == nil) {
				t.Fatalf("%q: link %v, mirror %v", setting, ofLink, ofMirror)
			}
		}
	})
}

// reportedFor returns the codes of the errors and warnings about a key in a file of properties.
func reportedFor(t *rapid.T, key, text string) (found []link.Code) {
	if err := os.WriteFile("a.properties", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, p := range check(&Linter{}, "a.properties")[0].Problems {
		// Only links have rules about values that Kafka's parser accepts, and with which its client fails later.
		if p.Key == key && p.Severity != validate.SeverityInfo && p.Code != "client-cannot-start" {
			found = append(found, p.Code)
		}
	}
	return found
}
