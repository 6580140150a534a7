package lint

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// programs are the extensions of files that often run or show commands, and that no reader follows.
var programs = strings.Fields(".py .rb .groovy .gradle .kts .pl .js .ts .ipynb .adoc .rst .toml .nix")

// maxUnfollowed is how many commands of such a file are named.
const maxUnfollowed = 20

// findUnfollowed records where a file of no known format seems to create links.
func (l *Linter) findUnfollowed(d *Document) {
	if !slices.Contains(programs, filepath.Ext(d.Name)) {
		return
	}

	in, err := l.open(d.Name)
	if err != nil {
		return // the file is skipped anyway
	}
	defer func() { _ = in.Close() }()
	data, err := readAtMost(in, link.MaxBytes)
	if err != nil || !bytes.Contains(data, []byte("link")) {
		return
	}

	for _, at := range createCommand.FindAllIndex(data, maxUnfollowed) {
		d.unfollowed = append(d.unfollowed, link.At(at[0]))
		d.Data = data
	}
}

// Unfollowed returns a definition for each skipped file that seems to create links. Its problems say where.
func Unfollowed(passed []*Document) (list []*Definition) {
	for _, d := range passed {
		if d.unfollowed == nil {
			continue
		}

		// Any reader yields the positions. Nothing of the text is shown, because its secrets are unknown.
		d.Read = reader.ReadFile(d.Name, d.Data, reader.Properties)
		d.ignores = newIgnores(reader.Suppressions(d.Data, reader.CLI))
		d.public = []reader.Span{}
		list = append(list, &Definition{Document: d, Kind: Operations, Item: d.Read.Rest()})
	}
	return list
}

func (d *Document) unfollowedProblems() validate.Problems {
	var found []link.Finding
	for _, at := range d.unfollowed {
		found = append(found, link.Finding{
			Code: codes.NotRead, Offset: at,
			Detail: "this seems to create a link, but files of this kind are not read",
			Cure:   "To have the link checked, put its configs in a file of properties or JSON.",
		})
	}
	return validate.Findings(found)
}
