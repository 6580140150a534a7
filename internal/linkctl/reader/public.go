package reader

import (
	"regexp"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/redact"
	"github.com/clusterlink-go/clusterlink/link"
)

// Span is a part of a file: its bytes from Start up to End, counted from 0.
type Span struct{ Start, End int }

// Public returns the parts of [File.Kept] that anybody who sees a report may read: signs and
// words of the format, names, and values that are not secrets, such as modes and addresses.
// It leaves out the values of sensitive and unknown keys, users and passwords in addresses,
// comments, and anything that looks like a part of a secret in the wrong place. A file with
// mistakes is read as far as possible. The spans are in order and do not touch.
func (f *File) Public() (list []Span) {
	t := redact.New(f.data)
	for k := range f.Items {
		f.Items[k].show(t)
	}
	for k := range f.Mirrors {
		f.Mirrors[k].show(t)
	}
	for k := range f.Operations {
		f.Operations[k].show(t)
	}
	for _, s := range f.secrets {
		t.Config("", s.value, 0, s.at)
	}
	for _, s := range t.Spans() {
		list = append(list, Span{s[0], s[1]})
	}
	return list
}

// Secrets returns the known values of the variables whose names suggest a secret, in a script or in Terraform. A file may
// pass one in the wrong place, so a report must remove them from its messages.
func (f *File) Secrets() (values []string) {
	for _, s := range f.secrets {
		values = append(values, referenceLike.ReplaceAllString(s.value, ""))
	}
	return values
}

type secretValue struct {
	value string
	at    link.Offset
}

var (
	secretName = regexp.MustCompile(`(?i)secret|passw|passphrase|pwd|token|jaas|credential|(?:pass|pw|creds?)(?:[^a-z]|$)|(?:api|access|private).?key`)
	idName     = regexp.MustCompile(`(?i)(?:cluster|link)_?id$`)
)

// addSecret records the value of a variable if its name suggests a secret.
func (n *notes) addSecret(name string, value *document.Fragment) {
	if value != nil && secretName.MatchString(name) && !idName.MatchString(name) && !text.Wholly(value.String()) {
		n.secrets = append(n.secrets, secretValue{value.String(), value.From})
	}
}

// show shows the name, the ids and the configs of a link.
func (i *Item) show(t *redact.Text) {
	t.Show(i.NameOffset, i.Name, "name")
	for k, id := range ids(i.Request) {
		t.Show(i.Offset(link.Pointer("/"+requestWords[k])), id, requestWords[k])
	}
	t.Findings(i.Findings)
	showConfigs(t, i.Request.Configs)
}

func showConfigs(t *redact.Text, configs []link.Config) {
	for k := range configs {
		c := &configs[k]
		if _, ofMirror := kafkamirror.LookupKey(c.Name); !ofMirror && linkconfig.MayBeSecret(configs, k) {
			t.Config("", c.Name, 0, c.NameOffset) // as the value of an unknown key, it is hidden
			t.Config("", c.Value.Reveal(), 0, c.ValueOffset)
			continue
		}
		t.Config(c.Name, c.Value.Reveal(), c.NameOffset, c.ValueOffset)
	}
}

// show shows the names and the configs of another request.
func (o *Operation) show(t *redact.Text) {
	t.Show(o.Offset(LinkPointer), o.Link, "name")
	for _, n := range o.names {
		t.Show(n.Offset, n.Name, "name")
	}
	if o.AlterMirrors != nil {
		t.Pattern(o.Offset(patternPointer), o.AlterMirrors.Pattern)
	}
	t.Findings(o.Findings)
	configs := make([]link.Config, len(o.Changes))
	for k, c := range o.Changes {
		configs[k] = link.Config{Name: c.Name, Value: c.Value, NameOffset: c.NameOffset, ValueOffset: c.ValueOffset}
	}
	showConfigs(t, configs)
}
