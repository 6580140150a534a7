package reader

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

// MirrorCommand is a command of kafka-cluster-mirrors.sh, Apache Kafka's tool for cluster mirrors, which are
// EARLY ACCESS.
type MirrorCommand struct {
	// Item has the name of the mirror, the settings in the file of --mirror-config and, as LocalCluster, the
	// address of the destination.
	Item
	// Flags are in the order of the command; their names have the dashes.
	Flags []MirrorFlag
}

// MirrorFlag is a flag of a command with its value.
type MirrorFlag struct {
	Name, Value string
	Offset      link.Offset
}

// Flag returns the flag of that name, nil if the command does not have it.
func (m *MirrorCommand) Flag(name string) *MirrorFlag {
	if i := slices.IndexFunc(m.Flags, func(f MirrorFlag) bool { return f.Name == name }); i >= 0 {
		return &m.Flags[i]
	}
	return nil
}

// Creates reports whether the command creates a mirror.
func (m *MirrorCommand) Creates() bool {
	return m.Flag("--create") != nil && m.Flag("--mirror-config") != nil
}

// clusterMirrors reads a command of kafka-cluster-mirrors.
func (s *script) clusterMirrors(w *document.Fragment, rest []*document.Fragment) {
	c := s.cli(w, rest, "kafka-cluster-mirrors", nil)
	c.strayWords(c.words)
	for _, a := range c.flags {
		if text := s.expand(cmp.Or(a.value, &document.Fragment{})); a.value != nil && text != nil {
			a.value = &document.Fragment{Text: text.Text, From: a.value.From}
		}
	}
	if name := c.value("--mirror"); name != nil {
		c.name(name.String(), name.From)
	}
	c.LocalCluster = c.value("--bootstrap-server").String()
	if a := c.flags["--mirror-config"]; a != nil && a.value != nil {
		if body := s.settingsFile(a.value); body != nil {
			c.properties(body)
		} else if lines := s.knownLines(a.value); lines != nil {
			c.properties(lines)
			c.addUnread(a, "a part of the configuration")
		} else {
			c.addUnread(a, "the configuration")
		}
	}
	m := MirrorCommand{Item: c.Item}
	for _, a := range slices.SortedFunc(maps.Values(c.flags), func(a, b *argument) int { return cmp.Compare(a.at, b.at) }) {
		m.Flags = append(m.Flags, MirrorFlag{a.flag, a.value.String(), a.at})
	}
	s.mirrors = append(s.mirrors, m)
}

// WriteMirror returns a script that writes the settings of a cluster mirror of Apache Kafka to a file and creates
// the mirror, which is EARLY ACCESS. LocalCluster is the address of the destination. IT REVEALS SECRETS: the
// result is for a file, never for a log.
func WriteMirror(i *Item) []byte {
	var b bytes.Buffer
	variable := "DESTINATION"
	if i.Index > 0 { // the mirrors of one file may be for different clusters
		variable += "_" + strconv.Itoa(i.Index+1)
	}
	file, destination := label(cmp.Or(i.Name, "mirror"))+".properties", `"$`+variable+`"`
	b.WriteString("# " + quote.Comment("Cluster mirror "+i.Name+", "+kafkamirror.EarlyAccess) + ".\n")
	w := newScriptWriter(nil)
	if i.LocalCluster != "" {
		destination = w.word(i.split(i.LocalCluster), notEmpty)
	} else {
		b.WriteString("# Set " + variable + " to an address of the cluster that the mirror is for.\n")
		w.declare(variable, notEmpty)
	}

	name, settings := w.word(i.split(i.Name), isSet), w.settingsDocument(i)
	b.WriteString(strings.Join(w.head, "") + "umask 077\ncat > " + file + " " + settings)
	b.WriteString("kafka-cluster-mirrors.sh --bootstrap-server " + destination + " --create --mirror " + name + " --mirror-config " + file + "\n")
	return b.Bytes()
}

// namedVariable matches a reference to a variable without braces.
var namedVariable = regexp.MustCompile(`^\$([A-Za-z_]\w*)$`)

// inDocument escapes the characters that a shell replaces in a here-document.
var inDocument = strings.NewReplacer(`\`, `\\`, "$", `\$`, "`", "\\`")

// settingsDocument returns the configs as a here-document. The shell replaces only its own references in it.
func (w *scriptWriter) settingsDocument(i *Item) string {
	var plain bytes.Buffer
	writeConfigs(&plain, i.Request)

	var expanded strings.Builder
	hasReference := false
	for _, p := range i.split(plain.String()) {
		if p.origin == fromShell {
			hasReference = true
			for _, name := range p.neededVariables() {
				w.declare(name, isSet)
			}
			expanded.WriteString(namedVariable.ReplaceAllString(p.text, "$${$1}"))
		} else {
			expanded.WriteString(inDocument.Replace(p.text))
		}
	}

	if hasReference {
		return "<<END\n" + expanded.String() + "END\n"
	}
	return "<<'END'\n" + plain.String() + "END\n"
}
