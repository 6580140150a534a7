package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"

	"github.com/clusterlink-go/clusterlink/internal/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/migrate"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

const convertHelp = `SECRETS ARE WRITTEN AS THEY ARE: passwords, API secrets and private keys are in the
output, because a definition needs them to be applied. Send it to a file that only you
can read, never to a log.

With --from mirrormaker, FILE holds the properties of MirrorMaker 2, and each enabled
flow becomes a link on its target; settings without a counterpart are listed on stderr.

With --to mirror, the output is a script that creates cluster mirrors of Apache Kafka 4.5
(early access). The other formats convert mirrors to links. Add --from mirror if FILE has the
settings of a mirror, but none that only mirrors have.

FILE is a path or - for standard input. Every definition in it is written; json and
properties can hold only one, so select it with --item if there are several. Anything that
the format can't express, or that its tool adds, is listed on stderr, one item on each line.
The exit code is 0 if the definitions were written, 1 if one could not be read completely or
uses a file that was not read (then nothing is written) or, with --strict, if something was
lost, and 2 for a usage error or a file that can't be read.
`

func runConvert(e *env, fs *flag.FlagSet) action {
	to := new(reader.Format)
	choice(fs, to, "to", "write `"+outputs()+"|"+string(toMirror)+"`; required", append(reader.Formats(), toMirror))
	o := &options{Linter: sourceFlags(e, fs)}
	o.nameFlag(fs)
	strict := fs.Bool("strict", false, "fail if something is lost")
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
		var list []*lint.Definition
		if *other == fromMirrorMaker {
			list = e.migrated(*o.Linter, files, *to == toMirror)
		} else {
			list, _ = o.Read(files)
		}
		for _, d := range list {
			if d.Kind == lint.Link && *other == fromMirror {
				d.Kind = lint.Mirror
			}
		}
		if *to == toMirror || slices.ContainsFunc(list, func(d *lint.Definition) bool { return d.Kind == lint.Mirror }) {
			e.printEarlyAccess("")
		}
		list, err := pick(lint.Links(list), *item, *to, o.Named)
		if err != nil {
			return e.fail(fmt.Errorf("%s: %w", files[0], err))
		}
		var out []byte
		lost, broken := 0, false
		for _, d := range list {
			if o.Named {
				d.Item.Name, d.Item.NameGiven = o.Name, true
			}
			lost += e.dropped(d) + e.addMirrors(d)
			if !d.Legible() || e.refused(d) {
				broken = true
				continue
			}
			if d.Item.Name == "" && *to != reader.JSON && *to != reader.Properties { // these formats have no name
				e.tell("%s: %s: the link has no name, so the output can't be applied; add --name NAME", placeOf(d, 0), *to)
				lost++
			}
			lost += e.acrossMirrors(d, *to)
			if *to == toMirror {
				out = append(out, separate(out, reader.WriteMirror(&d.Item), *to)...)
				continue
			}
			data, losses, err := reader.Write(&d.Item, *to)
			if err != nil {
				return e.fail(err)
			}
			for i := range losses {
				e.tell("%s: %s: %s", placeOf(d, d.Item.Offset(losses[i].Pointer)), *to, lossText(&losses[i]))
			}
			lost += len(losses)
			out = append(out, separate(out, data, *to)...)
		}
		if broken {
			return exitInvalid
		}
		_, _ = e.out.Write(out) // run reports an error
		return invalidIf(lost > 0 && *strict)
	}
}

// addMirrors adds the mirror topics that other parts of the file create on the link, and returns how
// many of their settings are lost.
func (e *env) addMirrors(d *lint.Definition) (lost int) {
	if d.Document == nil || d.Read == nil {
		return 0
	}
	for i := range d.Read.Operations {
		o := &d.Read.Operations[i]
		if o.CreateMirror == nil || o.ValidateOnly || o.Link != d.Item.Name || d.Item.Name == "" {
			continue
		}
		m := reader.MirrorTopic{Name: cmp.Or(o.CreateMirror.MirrorTopicName, o.CreateMirror.SourceTopicName), Offset: o.Start}
		if o.CreateMirror.SourceTopicName != m.Name {
			m.SourceName = o.CreateMirror.SourceTopicName
		}
		if d.Item.MirrorTopics = append(slices.Clip(d.Item.MirrorTopics), m); o.CreateMirror.ReplicationFactor != 0 || len(o.CreateMirror.Configs) > 0 {
			e.tell("%s: replication factor and configs of the mirror topic %s are not written", placeOf(d, o.Start), m.Name)
			lost++
		}
	}
	return lost
}

const fromMirrorMaker = "mirrormaker"

// migrated reads links from MirrorMaker's properties, and reports settings without a
// counterpart.
func (e *env) migrated(from lint.Linter, files []string, mirrors bool) (list []*lint.Definition) {
	read, kind := migrate.MirrorMaker, lint.Link
	if mirrors {
		read, kind = migrate.MirrorMakerToMirrors, lint.Mirror
	}
	from.Input = reader.Properties
	for _, d := range from.Documents(files) {
		var items []reader.Item
		var notes []migrate.Note
		if d.Err == nil {
			items, notes, d.Err = read(d.Name, d.Data)
		}
		if d.Err != nil {
			list = append(list, lint.NewUnreadable(d.Name, d.Err))
			continue
		}
		for _, item := range items {
			list = append(list, &lint.Definition{Document: d, Item: item, Kind: kind})
		}
		e.tellNotes(list[len(list)-1], notes)
	}
	return list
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
	ps := validate.Findings(d.Item.Findings)
	for i := range ps {
		p := &ps[i]
		e.tell("%s: %s [%s]", placeOf(d, p.Offset), sentence(p), p.Code)
		if p.Code.Malformed() && p.Hint != "" { // must be corrected before anything is written
			fmt.Fprintf(e.errs, "  hint: %s\n", clean(p.Hint))
		}
	}
	return len(ps)
}

// lossText describes a loss, without a name that may be a secret.
func lossText(l *reader.Loss) string {
	switch {
	case l.Key == "":
		return l.Detail
	case !link.Secretive(l.Key):
		return l.Key + ": " + l.Detail
	}
	return string(l.Pointer) + ": " + l.Detail
}

// separate appends a definition to those before it.
func separate(before, data []byte, f reader.Format) []byte {
	if len(before) == 0 {
		return data
	}
	mark := "\n"
	if f == reader.CFK {
		mark = "---\n"
	}
	return append([]byte(mark), data...)
}
