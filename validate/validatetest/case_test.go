package validatetest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestCases(t *testing.T) {
	t.Parallel()
	validatetest.Run(t, (*validatetest.Case).Problems)
	for name, c := range validatetest.Cases() {
		if !strings.HasSuffix(c.Why, ".") && !strings.HasSuffix(c.Why, "?") {
			t.Errorf("%s does not say why: %q", name, c.Why)
		}
	}
}

// noCase says which codes have no case, and why.
var noCase = map[link.Code]string{
	codes.MalformedTooMany:           "it takes a thousand findings",
	codes.MalformedProperties:        "it is about properties files",
	codes.MalformedYAML:              "it is about YAML files",
	codes.MalformedTerraform:         "it is about Terraform files",
	codes.MalformedCommand:           "it is about command lines",
	codes.MalformedNoLink:            "it is about files of other formats",
	codes.StrayArgument:              "it is about command lines",
	codes.UnusedSetting:              "it is about command lines",
	codes.Elsewhere:                  "it is about command lines",
	codes.UnknownField:               "it is about Terraform and Kubernetes",
	codes.NotRead:                    "it is about Terraform and Kubernetes",
	codes.MissingField:               "it is about Terraform files",
	codes.FixedByTool:                "it is about Terraform files",
	codes.BackslashLost:              "it is about properties files",
	codes.LetterMisread:              "it is about properties files",
	codes.HalvesAtOnce:               "it is about Terraform files",
	codes.ClustersMixed:              "it is about Terraform and Kubernetes",
	codes.MirrorState:                "it is about Terraform and Kubernetes",
	"provider-refuses-transition":    "it is about what scripts do: internal/linkctl/dryrun",
	"mirror-of-two-links":            "it is about what scripts do: internal/linkctl/dryrun",
	codes.HalvesOrder:                "it is about Terraform files, and what scripts do: internal/linkctl/dryrun",
	"link-created-twice":             "it is about what scripts do: internal/linkctl/dryrun",
	"operation-on-unknown-link":      "it is about what scripts do: internal/linkctl/dryrun",
	"operation-on-unknown-mirror":    "it is about what scripts do: internal/linkctl/dryrun",
	"operation-before-its-link":      "it is about what scripts do: internal/linkctl/dryrun",
	"operation-refused-in-state":     "it is about what scripts do: internal/linkctl/dryrun",
	"operation-without-a-look":       "it is about what scripts do: internal/linkctl/dryrun",
	codes.OlderTool:                  "it is about command lines",
	codes.ToolTooOld:                 "it is about Terraform files",
	codes.StoppedTopicDeleted:        "it is about Terraform files",
	codes.SingleBroker:               "it is about scripts and the containers beside them",
	codes.WrongReference:             "it is about Terraform files and scripts",
	codes.MirrorOverTopic:            "it is about Terraform files and scripts",
	codes.NotJSON:                    "it is about scripts",
	codes.LinkDeleted:                "it is about Terraform files",
	"verb-not-in-release":            "it is about what scripts do: internal/linkctl/dryrun",
	"restore-loses-data":             "it is about what scripts do: internal/linkctl/dryrun",
	"mirror-over-stopped-topic":      "it is about what scripts do: internal/linkctl/dryrun",
	"failover-while-restoring":       "it is about what scripts do: internal/linkctl/dryrun",
	"kafka-mirror-name":              "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-unknown-setting":   "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-setting-twice":     "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-value":             "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-expression":        "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-acl-rule":          "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-no-bootstrap":      "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-glob":              "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-matches-nothing":   "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-blank-filter":      "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-default-mechanism": "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-takes-everything":  "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-early-access":      "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-loop":              "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-topic-taken":       "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-acls-undone":       "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-command":           "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-refused-in-state":  "it is about cluster mirrors: internal/linkctl/cli runs its example",
	"kafka-mirror-needs-state":       "it is about cluster mirrors: internal/linkctl/cli runs its example",
	codes.GraphTooLarge:              "it takes thousands of links",
	"too-many-problems":              "it takes a thousand problems",
}

// Each rule has a case.
func TestEveryRuleHasACase(t *testing.T) {
	seen := map[link.Code]bool{}
	for _, c := range validatetest.Cases() {
		for _, w := range c.Want {
			seen[w.Code] = true
		}
	}
	for _, r := range validate.Rules() {
		if !seen[r.Code] && noCase[r.Code] == "" {
			t.Errorf("%s has no case", r.Code)
		}
	}
	for code := range seen {
		if _, ok := validate.LookupRule(code); !ok {
			t.Errorf("no rule has the code %s", code)
		}
	}
}

// The files hold no member that the reader passes over.
func TestCaseFilesAreStrict(t *testing.T) {
	names, err := filepath.Glob("cases/*.json")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		file, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		d := json.NewDecoder(file)
		d.DisallowUnknownFields()
		var c validatetest.Case
		if err := d.Decode(&c); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := file.Close(); err != nil {
			t.Error(err)
		}
	}
}
