package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
)

const keysHelp = `Without arguments, it lists all config keys of a cluster link, by category, with type and default.
With the name of a key, it prints everything known about it, with the sources. With other words, it lists the keys that
have all of them in their name or description. --format markdown prints the whole reference, json an array with an
object for each key (for a single key, only its object), and schema the same as linkctl schema.

With --edition kafka:4.5 it shows the settings of Apache Kafka's cluster mirrors (early access). The flag is not needed
for the name of a setting that only mirrors have.
`

const schemaHelp = `An editor that checks JSON against schemas can read it from a file:

  linkctl schema > create-request.schema.json

linkctl check finds more: a schema can't check whether values fit together.
`

func runSchema(e *env, _ *flag.FlagSet) action {
	return func([]string) int { return e.print(string(link.CreateRequestSchema())) }
}

// Formats of keys besides text and json.
const (
	formatMarkdown = "markdown"
	formatSchema   = "schema"
)

func runKeys(e *env, fs *flag.FlagSet) action {
	format := oneOf(fs, "format", "print as", formatText, formatMarkdown, formatJSON, formatSchema)
	var edition link.Edition
	fs.Func("edition", "show the settings of Apache Kafka's cluster mirrors: `kafka:4.5`; default: the keys of cluster links", func(s string) (err error) {
		if edition, err = link.ParseEdition(s); err == nil && edition != (link.Edition{}) && !lint.HasMirrors(edition) {
			return errors.New("want kafka:4.5 or newer")
		}
		return err
	})
	return func(names []string) int {
		list := link.Keys()
		switch text := strings.Join(names, " "); {
		case lint.HasMirrors(edition):
			return e.mirrorKeys(text, *format)
		case len(names) > 0 && *format != formatMarkdown && *format != formatSchema && onlyOfMirrors(text):
			return e.mirrorKeys(text, *format)
		case len(names) > 0 && (*format == formatMarkdown || *format == formatSchema):
			return e.misuse("--format %s prints all keys; remove the name", *format)
		case *format == formatMarkdown:
			return e.print(linkconfig.Reference())
		case *format == formatSchema:
			return e.print(string(link.CreateRequestSchema()))
		case len(names) > 0:
			if k, ok := link.LookupKey(text); ok {
				if *format == formatJSON {
					return e.printJSON(newJSONKey(k))
				}
				return e.print(keyText(k))
			}
			near, slip := link.SuggestKey(text)
			slip = slip && strings.Contains(text, ".") // the name of a key, not just a word to search for
			list = slices.DeleteFunc(list, func(k link.Key) bool { return !mentions(k.Name+" "+k.Doc, text) })
			switch {
			case len(list) > 0 && !slip:
			case near != "":
				return e.misuse("there is no key %q; did you mean %s?", text, near)
			default:
				return e.misuse("there is no key %q; linkctl keys lists them", text)
			}
		}
		return e.printKeys(list, *format)
	}
}

func (e *env) printKeys(list []link.Key, format string) int {
	if format != formatJSON {
		return e.print(keyList(list))
	}
	objects := make([]jsonKey, len(list))
	for i := range list {
		objects[i] = newJSONKey(&list[i])
	}
	return e.printJSON(objects)
}

// mentions reports whether a text contains all of the words, in any letter case. It is false
// if there are no words.
func mentions(text, words string) bool {
	list := strings.Fields(strings.ToLower(words))
	text = strings.ToLower(text)
	return len(list) > 0 && !slices.ContainsFunc(list, func(w string) bool { return !strings.Contains(text, w) })
}

func keyList(keys []link.Key) string {
	var b strings.Builder
	category := link.Category("")
	for _, k := range keys {
		if k.Category != category {
			if category != "" {
				b.WriteString("\n")
			}
			category = k.Category
			fmt.Fprintf(&b, "%s\n", category)
		}
		fmt.Fprintf(&b, "  %-58s %-8s %s\n", k.Name, k.Type, k.DefaultText())
	}
	return b.String()
}

func keyText(k *link.Key) string {
	return k.Name + "\n" + rows(
		"", k.Doc, "type", string(k.Type), "default", k.DefaultText(), "takes", k.Takes(),
		"modes", join(k.Modes), "connections", join(k.Connections), "products", join(k.Products), "changeable", changeable(k),
		"depends on", k.DependsOn, "required", k.RequiredWhen, "since", k.Since,
		"confidence", string(k.Confidence), "source", string(k.Source),
		"example", configExample(k),
	)
}

// configExample returns an example to paste: entries of configs or, for a mirror, a line of its settings. It is
// empty if there is no example.
func configExample(k *link.Key) string {
	if k.Example() == "" {
		return ""
	}
	if slices.Contains(k.Products, link.Kafka) {
		return k.Name + "=" + k.Example()
	}
	entries := []string{configEntry(k.Name, k.Example())}
	for _, need := range keyneeds.All(k.Name) {
		if other, ok := link.LookupKey(need.Key); ok {
			entries = append(entries, configEntry(need.Key, cmp.Or(need.Value, need.Example, other.Example())))
		}
	}
	return strings.Join(entries, ", ")
}

func configEntry(name, value string) string {
	return `{"name": ` + quoted(name) + `, "value": ` + quoted(value) + `}`
}

func quoted(text string) string {
	b, _ := json.Marshal(text) // can't fail for a string
	return string(b)
}

// rows writes a line for each name and its value, without empty values.
func rows(pairs ...string) string {
	var b strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			fmt.Fprintf(&b, "  %-14s%s\n", pairs[i], pairs[i+1])
		}
	}
	return b.String()
}

// changeable names the products in which the key can be changed on an existing link.
func changeable(k *link.Key) string {
	if slices.Contains(k.Products, link.Kafka) {
		return mirrorChange[k.Category]
	}
	const unknown = link.Tri("unknown")
	return string("cloud: " + cmp.Or(k.MutableCloud, unknown) + ", platform: " + cmp.Or(k.MutablePlatform, unknown))
}

func join[T ~string](list []T) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = string(v)
	}
	return strings.Join(texts, ", ")
}
