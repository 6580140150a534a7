package patches

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// KustomizationNames returns the names under which Kustomize looks for its file in a folder.
func KustomizationNames() []string {
	return []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
}

var (
	// kustomizationName also matches the names of templates and variants, which a script copies into place.
	kustomizationName = regexp.MustCompile(`^(?:Kustomization(?:\.(?:j2|te?m?pl(?:ate)?))?|kustomization(?:[._-].*)?\.ya?ml(?:\.\w+)*)$`)
	// apiGroup matches the apiVersion of a document, up to the slash.
	apiGroup = regexp.MustCompile(`(?m)^apiVersion:[ \t]*["']?([\w.-]+)`)
)

func hasKustomizationName(file string) bool { return kustomizationName.MatchString(path.Base(file)) }

// isKustomization reports whether a document of a file is for Kustomize itself, and not for example a resource of Flux.
func isKustomization(file string, text []byte) bool {
	if m := apiGroup.FindSubmatch(text); m != nil {
		return string(m[1]) == "kustomize.config.k8s.io"
	}
	return hasKustomizationName(file)
}

// kustomizationIn returns the path of a folder's kustomization, "" if it has none.
func (s *search) kustomizationIn(dir string) string {
	for _, name := range KustomizationNames() {
		if file := path.Join(dir, name); s.exists(file) {
			return file
		}
	}
	return ""
}

func (s *search) addKustomization(src source) {
	dir := path.Dir(src.file)
	entries, patched := entriesOf(src.doc), s.patchedBy(src.file, src.doc, dir)
	if !src.isParsed {
		entries, patched = entriesInText(src.text), names{wildcard: true}
	}

	var paths []string
	isInPlace := slices.Contains(KustomizationNames(), path.Base(src.file))
	for _, entry := range entries {
		if !isInPlace && strings.HasPrefix(entry, "../") && !s.exists(join(dir, entry)) { // it is rendered to another folder
			entry = "$"
		}
		paths = append(paths, pathsOf(dir, entry)...)
	}
	s.add(&includer{file: src.file, patched: patched, result: dir}, paths...)
}

// entriesOf returns the files and folders that a kustomization uses, as it spells them.
func entriesOf(doc *document.Node) (entries []string) {
	for _, field := range []string{"resources", "bases", "components"} {
		for _, entry := range doc.Get(field).Each() {
			if entry.Scalar() {
				entries = append(entries, entry.Text)
			} else if entry.Kind != document.NullKind { // an expression such as [[ base ]]
				entries = append(entries, "$")
			}
		}
	}
	for _, field := range patchFields { // a patch may be taken for a definition
		for _, entry := range doc.Get(field).Each() {
			if name := cmp.Or(entry.Get("path"), entry).String(); name != "" && !strings.ContainsAny(name, expressionSigns+"\n") {
				entries = append(entries, name)
			}
		}
	}
	for _, chart := range doc.Get("helmCharts").Each() {
		entries = append(entries, path.Join(cmp.Or(doc.Get("helmGlobals", "chartHome").String(), "charts"), chart.Get("name").String(), wildcard))
	}
	return entries
}

var (
	// pathField matches a field that has paths, up to the next field. The group has its value.
	pathField = regexp.MustCompile(`(?m)^(?:resources|bases|components):(.*(?:\n(?:[^\w\n].*|$))*)`)
	// comment matches a comment of YAML.
	comment = regexp.MustCompile(`(?m)(?:^|[ \t])#.*`)
	// word matches a text between the separators of YAML.
	word = regexp.MustCompile(`[^\s"',\[\]]+`)
)

// entriesInText is like [entriesOf] for a kustomization that can't be parsed. Its own folder counts too.
func entriesInText(text []byte) []string {
	fields := pathField.FindAllSubmatch(comment.ReplaceAll(text, nil), -1)
	if fields == nil || contains(text, linkKind) || contains(text, "chartHome") {
		return []string{"$"}
	}

	entries := []string{wildcard}
	for _, field := range fields {
		entries = append(entries, word.FindAllString(string(field[1]), -1)...)
	}
	return entries
}
