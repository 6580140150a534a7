package cli

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const convertHelp = `SECRETS ARE WRITTEN AS THEY ARE: passwords, API secrets and private keys are in the output, because
a definition needs them to be applied. Send it to a file that only you can read, never to a log.

FILE is a path or - for standard input. Every definition in it is written; json and properties can hold only one, so
select it with --item if there are several. Each setting is carried over with the same meaning, or a note on stderr
names it; so does anything that the tool of the format adds, except a default mode. A filter without an exact
counterpart selects less, not more.

A value is a reference only if it was one in FILE; any other dollar sign is written as text, with a note if it looks
like a variable. In Terraform and in a script, references become declared variables.

With --from mirrormaker, FILE holds the properties of MirrorMaker 2, and each enabled flow becomes a link on its target.
The configuration of a connector and Strimzi's resources are not read.

With --to mirror, the output is a script that creates cluster mirrors, which are planned for Apache Kafka 4.5 as early
access. The other formats convert mirrors to links. Add --from mirror if FILE has the settings of a mirror, but none
that only mirrors have.

Nothing is written if a definition or its config file can't be read completely, if a command may edit that file, or if
the output would lack the definition's dry run. Only json and cli keep a dry run.

The exit code is 0 if the definitions were written, 1 if nothing is written or, with --strict, if there is a note, and 2
for a usage error or a file that can't be read. A line with "remark:" is no note.
` + convertReference

func runConvert(e *env, fs *flag.FlagSet) action {
	to := new(reader.Format)
	choice(fs, to, "to", "write `"+outputs()+"|"+string(toMirror)+"`; required", append(reader.Formats(), toMirror))
	o := &options{Linter: sourceFlags(e, fs)}
	o.nameFlag(fs)
	strict := fs.Bool("strict", false, "fail if something is lost or changed")
	item := itemFlag(fs)
	other := oneOf(fs, "from", "FILE contains", "links", fromMirrorMaker, fromMirror)
	return func(files []string) int {
		switch {
		case *to == "":
			return e.misuse("--to is missing: want %s", outputs())
		case len(files) != 1:
			return e.misuse("name one file, or - for standard input")
		case *other == fromMirrorMaker && o.Input != "":
			return e.misuse("--input can't be used with --from mirrormaker, which always reads properties")
		}

		c := &converter{env: e, to: *to}
		all := c.read(o.Linter, files, *other)
		list, err := pick(all, *item, *to, o.Named)
		if err != nil {
			return e.fail(fmt.Errorf("%s: %w", files[0], err))
		}

		c.addOperations(all, list)
		if *item < 0 {
			c.noteUnfollowed(list[0])
		}
		c.severalClusters, c.unknownClusters = showsSeveralClusters(all, *other), mayHaveSeveralClusters(all)
		if o.Named {
			list[0].Item.Name, list[0].Item.NameGiven = o.Name, true
		}
		if !c.complete(list) {
			return exitInvalid
		}

		out, err := c.write(list)
		if err != nil {
			return e.fail(err)
		}
		if *other == fromMirrorMaker && *to == reader.CLI && len(all) == 1 {
			c.note(list[0], list[0].Item.Start, "cli: the command goes to the active cluster, so select the target of the flow before you run it")
		}
		_, _ = e.out.Write(out) // run reports an error
		return invalidIf(c.notes > 0 && *strict)
	}
}

// The values of --from and --to that are no formats of package reader.
const (
	toMirror        reader.Format = "mirror"
	fromMirror                    = string(toMirror)
	fromMirrorMaker               = "mirrormaker"
)

// converter is one run of convert.
type converter struct {
	*env
	to reader.Format
	// notes counts the differences between the input and the output, on which --strict fails.
	notes int
	// severalClusters is set if the file has links for different clusters, even if only one is written, and
	// unknownClusters if it may have.
	severalClusters, unknownClusters bool
}

// note reports a difference between the input and the output.
func (c *converter) note(d *lint.Definition, at link.Offset, text string) {
	c.notes++
	c.tell("%s: %s", placeOf(d, at), d.Secrets().Hide(text))
}

// read returns the definitions of links and cluster mirrors in a file.
func (c *converter) read(linter *lint.Linter, files []string, from string) (list []*lint.Definition) {
	if from == fromMirrorMaker {
		list = c.readMirrorMaker(*linter, files)
	} else {
		list, _ = linter.Read(files)
	}

	hasMirrors := c.to == toMirror
	for _, d := range list {
		if d.Kind == lint.Link && from == fromMirror {
			d.Kind = lint.Mirror
		}
		hasMirrors = hasMirrors || d.Kind == lint.Mirror
	}
	if hasMirrors {
		c.printEarlyAccess("")
	}
	return lint.Links(list)
}

// readMirrorMaker converts the flows in MirrorMaker's properties.
func (c *converter) readMirrorMaker(linter lint.Linter, files []string) (list []*lint.Definition) {
	read, kind := migrate.MirrorMaker, lint.Link
	if c.to == toMirror {
		read, kind = migrate.MirrorMakerToMirrors, lint.Mirror
	}

	linter.Input = reader.Properties
	for _, d := range linter.Documents(files) {
		var items []reader.Item
		var notes []migrate.Note
		switch {
		case d.Read != nil: // it is too long
			items = d.Read.Items
		case d.Err == nil:
			items, notes, d.Err = read(d.Name, d.Data)
		}
		if d.Err != nil {
			list = append(list, lint.NewUnreadable(d.Name, d.Err))
			continue
		}

		for _, item := range items {
			list = append(list, &lint.Definition{Document: d, Item: item, Kind: kind})
		}
		last := list[len(list)-1]
		c.noteMigration(last, notes)
		c.tell("%s: remark: the topics that MirrorMaker has written on the target block mirror topics of the same names", clean(last.Name))
	}
	return list
}

func (c *converter) noteMigration(d *lint.Definition, notes []migrate.Note) {
	for _, n := range notes {
		of := about(n.Link, "")
		if d.Kind == lint.Mirror && of != "" {
			of = "mirror " + strings.TrimPrefix(of, "link ")
		}
		c.note(d, n.Offset, of+n.Setting+": "+n.Detail)
	}
}

// noteUnfollowed notes what looks like a link in the file of a definition, but was not read.
func (c *converter) noteUnfollowed(d *lint.Definition) {
	for _, p := range d.UnfollowedProblems() {
		c.note(d, p.Offset, p.Message+", so it is not written")
	}
}

// complete notes the parts of the file that did not become part of the definitions, and reports whether enough was
// read to write them.
func (c *converter) complete(list []*lint.Definition) bool {
	complete := true
	for _, d := range list {
		c.notes += c.dropped(d)
		switch context := d.Item.Context(); {
		case !d.Legible(), c.refused(d):
			complete = false
		case d.Item.HasLostBytes():
			c.note(d, d.Item.Start, "not written, because a value has bytes that are not UTF-8")
			fmt.Fprintf(c.errs, "  hint: %s\n", reader.CureLatin1)
			complete = false
		case context.FileEditedBy != "":
			c.note(d, d.Item.Start, "not written, because "+clean(context.FileEditedBy)+" may edit the config file; convert the finished file")
			complete = false
		case c.dropsDryRun(d):
			c.note(d, d.Item.Start, "not written, because it is a dry run, and "+string(c.to)+" output would really create the link; remove the dry run, or select another definition with --item")
			complete = false
		case context.ChangedBy != "":
			c.note(d, d.Item.Start, clean(context.ChangedBy)+" may change the definition, which is written without that change")
		case context.GuessedFile != "":
			c.note(d, d.Item.Start, "the configs are from "+clean(context.GuessedFile)+", which is a guess: the command may get another file")
		}
	}
	return complete
}

// dropsDryRun reports whether a definition asks for a dry run that the output would lack. Only a link in JSON or in a
// script has a place for one.
func (c *converter) dropsDryRun(d *lint.Definition) bool {
	isIgnored := func(f link.Finding) bool { return f.Code == codes.DryRunIgnored }
	if slices.ContainsFunc(d.Item.Findings, isIgnored) || d.Read != nil && slices.ContainsFunc(d.Read.Rest().Findings, isIgnored) {
		return true // it is where the API ignores it, and no output keeps it
	}
	if d.Item.MayBeDryRun {
		return true
	}
	return d.Item.ValidateOnly && c.to != reader.JSON && c.to != reader.CLI
}

// write returns the definitions in the wanted format, and notes the differences.
func (c *converter) write(list []*lint.Definition) ([]byte, error) {
	var items []*reader.Item
	for _, d := range list {
		c.noteMissingName(d)
		if c.to == toMirror {
			c.notePlaceholders(d)
		}

		var notes []migrate.Note
		switch {
		case c.to == toMirror && d.Kind != lint.Mirror:
			d.Item, notes = migrate.LinkToMirror(&d.Item)
		case c.to != toMirror && d.Kind == lint.Mirror:
			d.Item, notes = migrate.MirrorToLink(&d.Item)
		}
		c.noteMigration(d, notes)
		d.Item.AskForCluster, d.Item.AllowCluster = c.severalClusters, c.unknownClusters
		items = append(items, &d.Item)
	}

	if c.to == toMirror {
		var scripts [][]byte
		for i, item := range items {
			item.Index = i // it numbers the variables
			scripts = append(scripts, reader.WriteMirror(item))
		}
		return bytes.Join(scripts, []byte("\n")), nil
	}

	out, losses, err := reader.WriteAll(items, c.to)
	for i, d := range list[:len(losses)] {
		for _, loss := range losses[i] {
			if !strings.HasSuffix(loss.Detail, contract.SameMeaning) {
				c.note(d, d.Item.Offset(loss.Pointer), string(c.to)+": "+lossText(&loss))
			}
		}
	}
	if c.to == reader.Properties && bytes.Contains(out, []byte(`\`)) {
		c.tell("%s: remark: the output has escapes for Java, which the Confluent CLI does not read; for that tool, use --to cli", clean(list[0].Name))
	}
	return out, err
}

// noteMissingName says what becomes of a link without a name. JSON and properties need none, and Terraform asks for it.
func (c *converter) noteMissingName(d *lint.Definition) {
	asked := c.to == reader.Terraform && !d.Item.NameGiven
	switch {
	case d.Item.Name != "", asked, c.to == reader.JSON, c.to == reader.Properties:
	case c.to == reader.CFK && !d.Item.NameGiven:
		c.note(d, 0, string(c.to)+": the link has no name, so it gets that of its resource; add --name NAME")
	default:
		c.note(d, 0, string(c.to)+": the link has no name, so the output can't be applied; add --name NAME")
	}
}

// variableLike matches what a shell would replace, if it were not quoted.
var variableLike = regexp.MustCompile(`\$\{[A-Za-z_][\w.]*\}|[\s=:,"']\$[A-Z_][A-Z0-9_]*\b`)

// notePlaceholders tells the author of a template that the script for a cluster mirror will not fill it in. For the other
// formats, that is a [reader.Loss].
func (c *converter) notePlaceholders(d *lint.Definition) {
	if d.Format != reader.JSON && d.Format != reader.Properties {
		return
	}
	if at := variableLike.FindIndex(d.Data); at != nil {
		c.note(d, link.OffsetAt(at[0]), string(c.to)+": this looks like a variable, but is written as text; fill in a template before you convert it")
	}
}

// showsSeveralClusters reports whether a file shows that its definitions are for different clusters.
func showsSeveralClusters(all []*lint.Definition, from string) bool {
	var items []*reader.Item
	targets := map[string]bool{}
	for _, d := range all {
		items = append(items, &d.Item)
		if from == fromMirrorMaker { // the link of a flow is named SOURCE-to-TARGET
			_, target, _ := strings.Cut(d.Item.Name, "-to-")
			targets[target] = true
		}
	}
	return len(targets) > 1 || reader.SeveralClusters(items)
}

// mayHaveSeveralClusters reports whether the definitions of a file may be for different clusters.
func mayHaveSeveralClusters(all []*lint.Definition) bool {
	first := all[0].Item.Context().Cluster
	return slices.ContainsFunc(all[1:], func(d *lint.Definition) bool { return first == "" || d.Item.Context().Cluster != first })
}

// itemFlag declares the flag for the index of one definition in its file; a value below 0
// means all.
func itemFlag(fs *flag.FlagSet) *int {
	item := new(-1)
	fs.Func("item", "write only definition `N` of the file, counted from 0", func(s string) error {
		n, err := strconv.Atoi(s)
		if err != nil || n < 0 {
			return errors.New("want a number from 0")
		}
		*item = n
		return nil
	})
	return item
}

func pick(list []*lint.Definition, item int, to reader.Format, named bool) ([]*lint.Definition, error) {
	for _, d := range list {
		if d.Err != nil {
			return nil, d.Err
		}
	}
	switch n := len(list); {
	case n == 0:
		return nil, errors.New("no definition found")
	case item >= n:
		return nil, fmt.Errorf("there is no definition %d: the file has %s, counted from 0", item, plural(n, "definition"))
	case item >= 0:
		return list[item : item+1], nil
	case n > 1 && (to == reader.JSON || to == reader.Properties):
		return nil, fmt.Errorf("the file has %d definitions, but %s output holds only one; select it with --item 0 to %d", n, to, n-1)
	case n > 1 && named:
		return nil, fmt.Errorf("--name needs a single definition, but the file has %d; select one with --item 0 to %d", n, n-1)
	}
	return list, nil
}

// dropped reports the parts of the file that did not become part of the definition, and
// returns their number.
func (e *env) dropped(d *lint.Definition) int {
	ps := validate.ProblemsOf(d.Item.Findings)
	for i := range ps {
		p := &ps[i]
		e.tell("%s: %s [%s]", placeOf(d, p.Offset), d.Secrets().Hide(sentence(p)), p.Code)
		if p.Code.Malformed() && p.Hint != "" { // must be corrected before anything is written
			fmt.Fprintf(e.errs, "  hint: %s\n", clean(d.Secrets().Hide(p.Hint)))
		}
	}
	return len(ps)
}

// lossText describes a loss, without a name that may be a secret.
func lossText(l *reader.Loss) string {
	key, _ := userinfo.CutName(l.Key)
	switch {
	case l.Key == "":
		return l.Detail
	case key == l.Key && !link.Secretive(key):
		return key + ": " + l.Detail
	}
	return string(l.Pointer) + ": " + l.Detail
}
