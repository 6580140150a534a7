package cli

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

// mirrorChange explains how to change a setting, by its category.
var mirrorChange = map[link.Category]string{
	"mirror":          "while the mirror runs, with incrementalAlterConfigs",
	"mirror-security": "while the mirror runs, with incrementalAlterConfigs",
	"mirror-broker":   "in server.properties; it is unknown whether it can also be changed at run time",
	"mirror-topic":    "at run time",
	"mirror-feature":  "with kafka-features.sh upgrade --feature mirror.version=1",
}

// onlyOfMirrors reports whether mirrors have a setting of this name, and links don't.
func onlyOfMirrors(name string) bool {
	_, ofLink := link.LookupKey(name)
	return !ofLink && slices.ContainsFunc(kafkamirror.Keys(), func(k link.Key) bool { return k.Name == name })
}

// mirrorKeys prints the settings of mirrors that match a text, or all if the text is empty.
func (e *env) mirrorKeys(text, format string) int {
	if format != formatText && format != formatJSON {
		return e.misuse("--format %s works only for cluster links; want text or json", format)
	}
	list := kafkamirror.Keys()
	one := slices.IndexFunc(list, func(k link.Key) bool { return k.Name == text })
	if text != "" && one < 0 {
		var names []string
		for _, k := range list {
			names = append(names, k.Name)
		}
		list = slices.DeleteFunc(list, func(k link.Key) bool { return !mentions(k.Name+" "+k.Doc, text) })
		switch near := spelling.Nearest(text, names...); {
		case len(list) > 0:
		case near != "":
			return e.misuse("mirrors have no setting %q; did you mean %s?", text, near)
		default:
			return e.misuse("mirrors have no setting %q; linkctl keys --edition kafka:4.5 lists them", text)
		}
	}
	e.printEarlyAccess(format)
	switch {
	case one >= 0 && format == formatJSON:
		return e.printJSON(newJSONKey(&list[one]))
	case one >= 0:
		return e.print(keyText(&list[one]))
	}
	return e.printKeys(list, format)
}
