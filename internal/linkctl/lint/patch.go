package lint

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// markOverlays calls [reader.MarkOverlays] for the documents, and returns those that patch the mirror topics of a link.
// Such a document is skipped unless it also defines something.
func markOverlays(docs []*Document) (patching []*Document) {
	var read []*reader.File
	texts := map[string][]byte{}
	for _, d := range docs {
		if d.Err == nil && d.Read != nil && d.Format == reader.CFK {
			read = append(read, d.Read)
		}
		if d.patch != nil {
			texts[filepath.ToSlash(d.Name)] = d.patch
		}
	}

	used := reader.MarkOverlays(read, texts)
	for _, d := range docs {
		if _, found := slices.BinarySearch(used, filepath.ToSlash(d.Name)); !found {
			continue
		}
		patching = append(patching, d)
		if d.Read != nil && (d.lacksLink() || !reader.AboutLinks(d.Name, d.patch, d.Format)) {
			d.Passed = definesNone
		}
	}
	return patching
}

// isPipe reports whether a name stands for a program's output, to which no file beside it applies.
func isPipe(name string) bool {
	info, err := os.Stat(name)
	return name == StdinName || err == nil && !info.Mode().IsRegular()
}
