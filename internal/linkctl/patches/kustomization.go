package patches

import (
	"cmp"
	"io/fs"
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
	kustomizationName = regexp.MustCompile(`^(?:.*[._-])?[Kk]ustomization(?:(?:[._-].*)?\.ya?ml)?` + templateEndings + `$`)
	// apiGroup matches the apiVersion of a document, up to the slash.
	apiGroup = regexp.MustCompile(`(?m)^apiVersion:[ \t]*["']?([\w.-]+)/`)
)

func hasKustomizationName(file string) bool {
	name := path.Base(file)
	return name == "Kustomization" || path.Ext(name) != "" && kustomizationName.MatchString(name)
}

// isKustomization reports whether a text is for Kustomize itself, and not for example a resource of Flux. If the text has no
// API group, it returns otherwise.
func isKustomization(text []byte, otherwise bool) bool {
	if m := apiGroup.FindSubmatch(text); m != nil {
		return contains(m[1], "kustomize") && !contains(m[1], "fluxcd")
	}
	return otherwise
}

// KustomizationIn returns the path of a folder's kustomization, "" if it has none. A symbolic link counts even if it
// can't be followed, because its content is then unknown.
func KustomizationIn(folder fs.FS, dir string) string {
	for _, name := range KustomizationNames() {
		file := path.Join(dir, name)
		if _, err := fs.Lstat(folder, file); err == nil {
			return file
		}
	}
	return ""
}

func (s *search) addKustomization(src source) {
	dir := path.Dir(src.file)
	entries := entriesOf(src.doc)
	in := &includer{file: src.file, patched: s.patchedBy(src.file, src.doc, dir), result: dir}
	if !src.isParsed {
		entries = entriesInText(src.text)
		in.file += notParsed
		in.patched[wildcard] = true
	}

	var paths []string
	isInPlace := slices.Contains(KustomizationNames(), path.Base(src.file))
	for _, entry := range entries {
		if name := join(dir, entry); !isInPlace && s.templates[name] == "" && !s.exists(name) {
			paths = append(paths, path.Join(dir, wildcard)) // any template beside it may be rendered to that name
			if strings.HasPrefix(entry, "../") {            // the kustomization is rendered to another folder
				paths = append(paths, wildcard)
			}
		}
		paths = append(paths, pathsOf(dir, entry)...)
	}
	s.add(in, paths...)
}

// get returns the value of a field of a kustomization, nil if it has none. Kustomize accepts any letter case.
func get(doc *document.Node, field string) *document.Node {
	if doc == nil {
		return nil
	}
	for _, f := range doc.Fields {
		if strings.EqualFold(f.Name, field) {
			return doc.Get(f.Name)
		}
	}
	return nil
}

// entriesOf returns the files and folders that a kustomization uses, as it spells them.
func entriesOf(doc *document.Node) (entries []string) {
	for _, field := range []string{"resources", "bases", "components"} {
		for _, entry := range get(doc, field).Each() {
			if entry.Scalar() {
				entries = append(entries, entry.Text)
			} else if entry.Kind != document.NullKind { // an expression such as [[ base ]]
				entries = append(entries, "$")
			}
		}
	}
	for _, field := range patchFields { // a patch may be taken for a definition
		for _, entry := range get(doc, field).Each() {
			if name := cmp.Or(entry.Get("path"), entry).String(); name != "" && !strings.ContainsAny(name, expressionSigns+"\n") {
				entries = append(entries, name)
			}
		}
	}
	for _, chart := range get(doc, "helmCharts").Each() {
		entries = append(entries, path.Join(cmp.Or(get(get(doc, "helmGlobals"), "chartHome").String(), "charts"), chart.Get("name").String(), wildcard))
	}
	return entries
}

var (
	// pathField matches a field that has paths, up to the next field. The group has its value.
	pathField = regexp.MustCompile(`(?m)^(?:resources|bases|components):(.*(?:\n(?:[^\w\n].*|$))*)`)
	// comment matches a comment of YAML, or Git's mark of a conflict.
	comment = regexp.MustCompile(`(?m)(?:^#|[ \t]#|^[<=>]{7}).*`)
	// outerPath matches a path that leaves the folder, in any field.
	outerPath = regexp.MustCompile(`\.\./[\w./-]*`)
	// word matches a text between the separators of YAML.
	word = regexp.MustCompile(`[^\s"',\[\]]+`)
)

// entriesInText is like [entriesOf] for a kustomization that can't be parsed. Its own folder counts too.
func entriesInText(text []byte) []string {
	text = comment.ReplaceAll(text, nil)
	fields := pathField.FindAllSubmatch(text, -1)
	isInserted := fields == nil && contains(text, "$")
	if isInserted || contains(text, linkKind) || contains(text, "chartHome") {
		return []string{"$"}
	}

	entries := append(outerPath.FindAllString(string(text), -1), wildcard)
	for _, field := range fields {
		entries = append(entries, word.FindAllString(string(field[1]), -1)...)
	}
	return entries
}
