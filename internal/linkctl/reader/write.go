package reader

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/link"
)

// Write returns a definition as a file in the format f, and a Loss for each difference: if
// there is none, [ReadFile] returns the same name and request, with configs in any order. IT
// REVEALS SECRETS: the result is for a file, never for a log. The error says that the
// format is unknown or that the item has no request. The item is not changed.
//
// A value is a reference only if it was one in the file that the item was read from; any other
// dollar sign is written as text, with a Loss in Terraform and in a script if it looks like a
// variable of a template. A reference of another tool is a Loss, and becomes a declared
// variable in Terraform and in a script. So does what Terraform's provider needs and the
// definition lacks, which is a Loss only if it changes the request.
func Write(i *Item, f Format) ([]byte, []Loss, error) {
	data, losses, err := WriteAll([]*Item{i}, f)
	if err != nil {
		return nil, nil, err
	}
	return data, losses[0], nil
}

// WriteAll is like [Write] for several definitions in one file, and returns the losses of each. Resources, Secrets
// and variables get names that differ, and Terraform creates the halves of a link in the right order. In a script,
// links get a variable for each id of a cluster that they lack, which must be set only if there are [SeveralClusters].
// A reference that may have another value in each definition becomes a variable for each. Properties can hold only one definition.
func WriteAll(items []*Item, f Format) ([]byte, [][]Loss, error) {
	if slices.ContainsFunc(items, func(i *Item) bool { return i == nil || i.Request == nil }) {
		return nil, nil, errors.New("reader: write: the item has no request")
	}

	var w fileWriter
	switch f {
	case JSON:
		w = plainWriter(writeJSON)
	case Properties:
		if len(items) > 1 {
			return nil, nil, errors.New("reader: write: properties can hold only one definition")
		}
		w = plainWriter(writeProperties)
	case CFK:
		w = newManifestWriter(items)
	case Terraform:
		w = newModuleWriter(items)
	case CLI:
		w = newScriptWriter(items)
	default:
		return nil, nil, fmt.Errorf("reader: write: %q is not a format", string(f))
	}

	texts, losses := make([][]byte, len(items)), make([][]Loss, len(items))
	for k, i := range items {
		item := *i
		if len(items) > 1 {
			item.ordinal = k + 1
		}
		report := &lossReport{item: &item, explained: map[string]bool{}}
		texts[k] = w.definition(k, report)
		losses[k] = report.compare(texts[k], f)
	}
	return w.file(texts), losses, nil
}

// fileWriter writes one format. It need not report what it leaves out: that is found when the text is read again.
type fileWriter interface {
	// definition returns the text for the item of a report, which has this index.
	definition(index int, r *lossReport) []byte
	// file joins the texts of all definitions.
	file(texts [][]byte) []byte
}

// plainWriter writes a format without references or names of its own.
type plainWriter func(*Item) []byte

func (w plainWriter) definition(_ int, r *lossReport) []byte {
	r.references(func(part) string { return writtenAsText })
	return w(r.item)
}

func (plainWriter) file(texts [][]byte) []byte { return bytes.Join(texts, []byte("\n")) }

// uniqueNames has the names that are taken, each with the number of clashes so far.
type uniqueNames map[string]int

// claim returns name or, if that is taken, name with a separator and a number.
func (u uniqueNames) claim(name, separator string) string {
	free := name
	for u[free] > 0 {
		u[name]++
		free = name + separator + strconv.Itoa(u[name])
	}
	u[free] = 1
	return free
}

var notInVariables = regexp.MustCompile(`[^A-Za-z0-9]+`)

// variableFor returns the words in a reference as the name of a variable.
func variableFor(reference string) string {
	const longest = 60
	name := notInVariables.ReplaceAllString(strings.Replace(reference, "${var.", "", 1), "_")
	return strings.Trim(name[:min(len(name), longest)], "_")
}

// writeJSON writes the request, in an envelope where there is a name.
func writeJSON(i *Item) []byte {
	text := i.Request.AppendJSON(nil)
	if i.NameGiven || i.ValidateOnly || i.NoValidate {
		around := []byte("{")
		if i.NameGiven {
			around, _ = jsontext.AppendQuote(append(around, `"link_name":`...), i.Name) // invalid UTF-8 is replaced
			around = append(around, ',')
		}
		var query []string
		if i.ValidateOnly {
			query = append(query, `"validate_only":"true"`)
		}
		if i.NoValidate {
			query = append(query, `"validate_link":"false"`)
		}
		if query != nil {
			around = append(around, `"query":{`+strings.Join(query, ",")+"},"...)
		}
		text = slices.Concat(around, []byte(`"request":`), text, []byte("}"))
	}
	v := jsontext.Value(text)
	if err := v.Indent(jsontext.WithIndent("  "), jsontext.AllowDuplicateNames(true)); err != nil { // never: it was just made
		return text
	}
	return append(v, '\n')
}

// writeProperties writes the configs; name and ids are comments.
func writeProperties(i *Item) []byte {
	var b bytes.Buffer
	b.WriteString("# " + quote.Comment("cluster link "+i.Name) + "\n")
	for k, id := range ids(i.Request) {
		if id != "" {
			b.WriteString("# " + quote.Comment(requestWords[k]+" "+id) + "\n")
		}
	}
	writeConfigs(&b, i.Request)
	return b.Bytes()
}

// writeConfigs writes the configs that have a value, each as a property.
func writeConfigs(b *bytes.Buffer, r *link.CreateRequest) {
	for k := range r.Configs {
		if c := &r.Configs[k]; !c.Null {
			quote.Property(b, c.Name, true)
			b.WriteByte('=')
			quote.Property(b, c.Value.Reveal(), false)
			b.WriteByte('\n')
		}
	}
}

// otherID is the id of the other cluster that a request of its mode carries.
func otherID(r *link.CreateRequest) string {
	if k := slices.Index(requestWords, sides[r.Mode()].remote+"_cluster_id"); k >= 0 {
		return ids(r)[k]
	}
	return ""
}
