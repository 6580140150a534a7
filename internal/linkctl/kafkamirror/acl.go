package kafkamirror

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// aclFields are the fields of a rule in acls.include, in order, with the words that each accepts; a field
// without words is a name.
var aclFields = []struct {
	name  string
	words []string
}{
	{"resource type", strings.Fields("ANY TOPIC GROUP CLUSTER TRANSACTIONAL_ID DELEGATION_TOKEN USER CLUSTER_MIRROR")},
	{"resource name", nil},
	{"host", nil},
	{"operation", strings.Fields("ANY ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CREATE_TOKENS DESCRIBE_TOKENS TWO_PHASE_COMMIT")},
	{"permission type", strings.Fields("ANY ALLOW DENY")},
	{"principal", nil},
}

// acls checks the rules of a filter for ACLs.
func (c *checker) acls(config *link.Config, value string) {
	const order = "Use resourceType;resourceName;host;operation;permissionType;principal. Fields that are missing at the end match everything."
	for rule := range strings.SplitSeq(value, "||") {
		if rule = strings.TrimSpace(rule); rule == ".*" {
			continue
		}
		for i, text := range strings.SplitN(rule, ";", len(aclFields)) { // the principal may contain semicolons
			text = strings.TrimSpace(text)
			field := aclFields[i]
			if field.words != nil && text != "" && !slices.Contains(field.words, strings.ToUpper(text)) {
				c.atPart(codeACL, config, text+" is not a valid "+field.name, order)
				break
			}
			if _, err := regexp.Compile(text); err != nil && (i == 1 || i == 2) {
				c.atPart(codeACL, config, "the "+field.name+" "+text+" is not a regular expression", "Use a regular expression, in which .* matches any text.")
				break
			}
			if i == 1 && strings.Contains(text, ",") {
				c.atPart(codeNothing, config, "a comma does not separate rules, so "+text+" is read as one name, which matches nothing", "Separate the rules with ||.")
			}
			if i == 5 && strings.Contains(text, ".*") {
				c.atPart(codeNothing, config, "the principal is compared as plain text, not as a regular expression, so "+text+" matches no principal", "Remove the principal to match all.")
			}
		}
	}
}
