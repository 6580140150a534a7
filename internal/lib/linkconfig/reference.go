package linkconfig

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// Reference returns the reference of config keys in Markdown: a table for each category.
func Reference() string {
	var b strings.Builder
	b.WriteString("# Config keys of a cluster link\n\n")
	fmt.Fprintf(&b, "%d keys. ", len(link.Keys()))
	b.WriteString("Type and default are the service's own; *CC* is Confluent Cloud and *CP* Confluent Platform: whether the key may be changed on an existing link\n" +
		"(`?`: the sources do not say), and whether the product's published listing shows it (`ro`: as read-only).\n")
	category := link.Category("")
	for _, k := range link.Keys() {
		if k.Category != category {
			category = k.Category
			fmt.Fprintf(&b, "\n## %s\n\n", category)
			b.WriteString("| key | type | default | takes | modes | connection | change CC/CP | listed CC/CP | what it does | confidence | source |\n|---|---|---|---|---|---|---|---|---|---|---|\n")
		}
		writeRow(&b, &k)
	}
	return b.String()
}

// writeRow writes the key as one row of the Markdown reference.
func writeRow(b *strings.Builder, k *link.Key) {
	doc := k.Doc
	if k.Since != "" {
		doc += " [" + k.Since + "]"
	}
	cells := []string{
		"`" + k.Name + "`", string(k.Type), k.DefaultText(), k.Takes(),
		joinText(k.Modes), joinText(k.Connections),
		string(cmp.Or(k.MutableCloud, "?") + "/" + cmp.Or(k.MutablePlatform, "?")),
		listed(k.ListedCloud, k.ReadOnlyCloud) + "/" + listed(k.ListedPlatform, false),
		doc, string(k.Confidence), string(k.Source),
	}
	for i := range cells {
		cells[i] = strings.ReplaceAll(cells[i], "|", `\|`)
	}
	fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
}

// joinText joins strings of any type with commas.
func joinText[T ~string](list []T) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = string(v)
	}
	return strings.Join(texts, ", ")
}

// listed returns the table cell for whether a product lists the key.
func listed(is, readOnly bool) string {
	switch {
	case readOnly:
		return "ro"
	case is:
		return "yes"
	}
	return "no"
}
