package lint

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/codes"
)

// Read reads the files and everything in them, in order, and reports the skipped
// files of directories.
func (l *Linter) Read(args []string) (list []*Definition, passed []*Document) {
	about := map[string]bool{} // by directory: whether one of its files defines a link
	configured := configs{}
	docs := l.Documents(args)
	readModules(docs)
	for _, d := range docs {
		if d.Err == nil && d.Passed == "" {
			d.Err = Protect("reading", d.parse)
		}
	}

	commands := commandsOf(docs)
	brokers := brokersOf(docs)
	for _, d := range docs {
		if script := commands.scripts[filepath.Clean(d.Name)]; script != "" && d.Dir != "" && d.Passed == "" {
			d.Passed = "it is a config file of a command in " + script
			about[d.Dir] = true
		}
		var found []*Definition
		if d.Passed == "" {
			found = d.define()
		}
		if d.Passed != "" {
			passed = append(passed, d)
			continue
		}
		about[d.Dir] = true
		var bad *Definition
		if d.Settings, bad = configured.of(d.Name); bad != nil {
			list = append(list, bad)
		}
		for _, def := range found {
			l.recognizeMirror(def)
			def.excerpt = def.Item.Context().Excerpt || def.hasDirectives() || commands.mayComplete(def)
			def.singleBroker = brokers.singleFor(def)
		}
		list = append(list, found...)
	}
	for _, arg := range args {
		if info, err := os.Stat(arg); err == nil && info.IsDir() && !about[arg] {
			why := "no file in the directory defines a link"
			if i := slices.IndexFunc(passed, func(d *Document) bool { return d.Dir == arg && d.Passed != definesNone && d.Passed != noFormat }); i >= 0 {
				why += ": in " + filepath.ToSlash(passed[i].Name) + ", " + passed[i].Passed
			}
			list = append(list, NewUnreadable(arg, errors.New(why)))
		}
	}
	return list, passed
}

// define returns the definitions of a document. The last one has no request: it contains the
// problems of the file's operations on existing links, and of their order. A file in a
// directory is skipped if it mentions links but defines something else.
func (d *Document) define() (list []*Definition) {
	if d.Err == nil {
		d.Err = Protect("reading", func() {
			d.parse()
			items := d.Read.Items
			if d.Dir != "" && len(items) == 1 && len(d.Read.Operations) == 0 && len(items[0].Findings) == 1 && items[0].Findings[0].Code == codes.MalformedNoLink {
				d.Passed = items[0].Findings[0].Detail
			}
			for _, item := range items {
				list = append(list, &Definition{Document: d, Item: item})
			}
			for i := range d.Read.Mirrors {
				if m := &d.Read.Mirrors[i]; m.Creates() {
					m.Index = len(list)
					list = append(list, &Definition{Document: d, Item: m.Item, Kind: Mirror})
				}
			}
			list = append(list, &Definition{Document: d, Item: d.Read.Rest(), Kind: Operations})
		})
	}
	if d.Err != nil {
		return []*Definition{{Document: d, Kind: Unreadable, Err: d.Err}}
	}
	return list
}
