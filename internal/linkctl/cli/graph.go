package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

const graphHelp = `The definitions of all files together are a graph of clusters and links. Two definitions are halves
of one link if they have the same name and each has the id of the other's cluster. From these ids, graph also infers the
cluster of each half. To set it yourself, use --local-cluster: ID for all definitions, FILE=ID for those of one file,
FILE#N=ID for definition N of a file, counted from 0. The flag may be repeated; the most specific one applies. If a
cluster of a link is unknown, fewer rules apply. If its modes were not read, graph assumes those that fit its ids, and
an error that rests on them is a warning.

The graph includes the cluster mirrors planned for Apache Kafka 4.5 (early access): those that kafka-cluster-mirrors.sh
creates in a script, and the settings of a mirror in a file with a --local-cluster, which may also be an address. It
reports mirrors that copy a topic in a cycle, and two mirrors that copy the same topic to one cluster.

It reports problems between links, each with a topic or group as an example and its path from cluster to cluster, and
those between the two halves of a link, as check does. For halves in unrelated files, these are at most warnings. To
find the problems of each definition, use check. A definition that can't be read completely is an error. FILE has the
same meaning as for check; in a directory, files that only operate on links are skipped.

For known problems and .linkctl.yaml, see linkctl help check.
` + graphReference

func runGraph(e *env, fs *flag.FlagSet) action {
	o := reportOptions(e, fs, formatMermaid, formatDOT)
	o.Identify = lint.IdentifyGraph
	at := localFlag(fs)
	return func(files []string) int {
		if len(files) == 0 {
			return e.misuse("name a file, a directory or - for standard input")
		}
		list, _ := o.Read(files)
		g := &graph{list: lint.Links(list)}
		if err := at.resolve(g.list); err != nil {
			return e.misuse("%v", err)
		}
		e.notify(g.list)
		g.check(o, at)
		g.addRequestedMirrors(o, list)
		lint.HideSecrets(g.list)
		if drawing, drawn := drawings[*o.format]; drawn { // the problems are on stderr
			newText(&env{out: &output{w: e.errs}, errs: e.errs}).list(o, g.list)
			e.print(g.draw(&drawing))
		} else {
			e.report(o, g.list, func() any { return g.json(o) }, g.summary)
		}
		return o.exitCode(g.list)
	}
}

// locals maps a file, or a file and an index, to the cluster id of its definitions. The id
// for all definitions has the empty name.
type locals map[string]string

func localFlag(fs *flag.FlagSet) locals {
	at := locals{}
	fs.Func("local-cluster", "the id of the cluster that definitions go to: `[FILE[#N]=]ID`; may be repeated", func(s string) error {
		file, id := "", s
		if i := strings.LastIndexByte(s, '='); i >= 0 {
			if file, id = s[:i], s[i+1:]; file == "" {
				return errors.New("want ID or FILE=ID")
			}
			file = lint.CleanName(file)
		}
		if id == "" {
			return errors.New("the id is empty")
		}
		at[file] = id
		return nil
	})
	return at
}

// selector returns the name by which --local-cluster selects the definition: FILE#N.
func selector(d *lint.Definition) string {
	return lint.CleanName(d.Name) + "#" + strconv.Itoa(d.Item.Index)
}

// resolve returns an error if a name selects no definition.
func (at locals) resolve(list []*lint.Definition) error {
	unused := slices.DeleteFunc(slices.Sorted(maps.Keys(at)), func(name string) bool {
		return name == "" || slices.ContainsFunc(list, func(d *lint.Definition) bool { return name == lint.CleanName(d.Name) || name == selector(d) })
	})
	if len(unused) == 0 {
		return nil
	}
	return fmt.Errorf("--local-cluster: no definition is called %s", strings.Join(unused, ", "))
}

// of returns the id of a definition's cluster, empty if unknown.
func (at locals) of(d *lint.Definition) string {
	return cmp.Or(at[selector(d)], at[lint.CleanName(d.Name)], at[""])
}
