package migrate

import "regexp"

// otherForms are the ways to configure MirrorMaker that are not read, each with what the user can do.
var otherForms = []struct {
	mark       *regexp.Regexp
	name, hint string
}{
	{
		regexp.MustCompile(`(?m)(?:^[ \t-]*|")kind"?[ \t]*:[ \t]*["']?KafkaMirrorMaker2\b`), "a KafkaMirrorMaker2 resource of Strimzi",
		"for each of its mirrors, add the two aliases to clusters, ALIAS.bootstrap.servers, the enabled flow, and its patterns as SOURCE->TARGET.topics and groups",
	},
	{
		regexp.MustCompile(`(?m)(?:^[ \t-]*|")kind"?[ \t]*:[ \t]*["']?KafkaMirrorMaker\b`), "a KafkaMirrorMaker resource of Strimzi, for MirrorMaker 1",
		"add clusters, ALIAS.bootstrap.servers of its consumer and producer, the enabled flow, and its include as topics",
	},
	{
		regexp.MustCompile(`(?m)^(?:[ \t]*[^#!\s].*?)??[ \t]*\bclass["']?[ \t]*[=:]\s*["']?(?:[\w.]+\.)?Mirror(?:Source|Checkpoint|Heartbeat)(?:Connector)?\b`), "the configuration of a connector for Kafka Connect",
		"add its two aliases to clusters, rename source.cluster.* and target.cluster.* to ALIAS.*, enable the flow, and keep its other settings",
	},
}

// ownForm matches a line that only the properties of connect-mirror-maker.sh have.
var ownForm = regexp.MustCompile(`(?m)^[ \t]*(?:clusters[ \t]*=|[^#!\s]+->\S+\.enabled\b)`)

// formError is the error for a form that is not read. It yields no flow, although it may have some.
type formError struct{ name, hint string }

func (e *formError) Error() string {
	return "migrate: the file is " + e.name + ", but only the properties of connect-mirror-maker.sh are read; to convert it, write such a file: " + e.hint
}

func (*formError) Unwrap() error { return ErrNoFlow }

// otherForm returns an error if a text configures MirrorMaker in a form that is not read.
func otherForm(data []byte) error {
	if ownForm.Match(data) {
		return nil
	}
	for _, form := range otherForms {
		if form.mark.Match(data) {
			return &formError{form.name, form.hint}
		}
	}
	return nil
}
