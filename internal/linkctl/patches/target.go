package patches

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

const linkKind = "ClusterLink"

// patchFields are the fields of a kustomization whose entries are patches.
var patchFields = []string{"patches", "patchesStrategicMerge", "patchesJson6902"}

// patchedBy returns the links that a kustomization may change among those that it includes. Its paths begin at dir.
func (s *search) patchedBy(file string, doc *document.Node, dir string) names {
	patched := names{}
	renames := get(doc, "namePrefix").String()+get(doc, "nameSuffix").String() != ""
	if renames || len(get(doc, "transformers").Each()) > 0 || isComputed(doc) {
		patched[wildcard] = true
	}

	for _, field := range patchFields {
		for _, entry := range get(doc, field).Each() {
			p := s.patchOf(entry, dir)
			maps.Copy(patched, p.own)
			if len(p.inserted) > 0 { // the deployment that gets them may be of any folder
				s.add(&includer{file: file, patched: p.inserted}, wildcard)
			}
			for _, e := range p.edits {
				e.file = file
				e.target = cmp.Or(entry.Get("target"), e.target)
				s.edits = append(s.edits, e)
			}
		}
	}
	for _, entry := range get(doc, "replacements").Each() {
		if entry.Get("targets") == nil { // they are in another file
			patched[wildcard] = true
		}
		for _, target := range entry.Get("targets").Each() {
			patched.addTarget(target.Get("select", "kind"), target.Get("select", "name"))
		}
	}
	for _, entry := range get(doc, "components").Each() {
		if isComputed(entry) {
			patched[wildcard] = true
		}
		maps.Copy(patched, s.patchedByComponent(s.symlinks.resolve(join(dir, entry.String()))))
	}
	return patched
}

// isComputed reports whether a template decides a value, or which fields it has.
func isComputed(doc *document.Node) bool {
	if doc == nil {
		return false
	}
	isExpression := func(f document.Field) bool { return strings.ContainsAny(f.Name, expressionSigns) }
	return strings.ContainsAny(doc.String(), expressionSigns) || slices.ContainsFunc(doc.Fields, isExpression)
}

// patchedByComponent is like [search.patchedBy] for the component in a folder.
func (s *search) patchedByComponent(dir string) names {
	if patched, isRead := s.components[dir]; isRead {
		return patched
	}
	s.components[dir] = names{wildcard: true} // the result in a circle, and if the component can't be read

	file := KustomizationIn(s.repository, dir)
	text, err := readText(s.repository, file)
	if err != nil {
		return s.components[dir]
	}
	patched, aliased := names{}, 0
	for _, part := range document.SplitYAML(text) {
		src := parseTemplate(file, part.Text, &aliased)
		if !src.isParsed {
			return s.components[dir]
		}
		maps.Copy(patched, s.patchedBy(file, src.doc, dir))
	}
	s.components[dir] = patched
	return patched
}

// patch has the links that an entry of patches may change.
type patch struct {
	// own are its targets. A patch without a target is for the resources with its own kind and name.
	own names
	// inserted are the targets of the patches that it adds to a deployment.
	inserted names
	// edits are its other changes of deployments.
	edits []edit
	// isUnread is set if its content is missing or malformed.
	isUnread bool
}

func (s *search) patchOf(entry *document.Node, dir string) patch {
	target := entry.Get("target")
	if target == nil {
		return s.readPatch(entry, dir)
	}

	p := patch{own: names{}}
	p.own.addTarget(target.Get("kind"), target.Get("name"))
	if kind := target.Get("kind").String(); slices.Contains(deploymentKinds, kind) || !literalName.MatchString(kind) {
		content := s.readPatch(entry, dir)
		p.inserted, p.edits = content.inserted, content.edits
		if content.isUnread && slices.Contains(deploymentKinds, kind) {
			p.edits = append([]edit{{addsChanges: true}}, p.edits...)
		}
	}
	return p
}

// readPatch reads the content of a patch, which is in the entry or in a file.
func (s *search) readPatch(entry *document.Node, dir string) patch {
	if text := entry.Get("patch"); text.Scalar() {
		return parsePatch([]byte(text.Text))
	}
	name := cmp.Or(entry.Get("path"), entry)
	if !name.Scalar() {
		p := patch{own: names{}, inserted: names{}}
		p.add(entry)
		return p
	}

	if strings.Contains(name.Text, "\n") {
		return parsePatch([]byte(name.Text))
	}

	file := join(dir, name.Text)
	if p, isRead := s.patchFiles[file]; isRead {
		return p
	}
	text, err := readText(s.repository, file)
	if template := s.templates[file]; errors.Is(err, fs.ErrNotExist) && template != "" {
		text, err = readText(s.repository, template)
		text = withoutExpressions(text)
	}
	if err != nil {
		return patch{own: names{wildcard: true}, isUnread: true}
	}
	s.patchFiles[file] = parsePatch(text)
	return s.patchFiles[file]
}

func parsePatch(text []byte) patch {
	p, aliased := patch{own: names{}, inserted: names{}}, 0
	for _, part := range document.SplitYAML(text) {
		switch doc, _, bad := document.ParseYAML(&aliased, part); {
		case bad != nil:
			p.own[wildcard], p.isUnread = true, true
			if contains(part.Text, "target:") && contains(part.Text, linkKind) {
				p.inserted[wildcard] = true
			}
		case doc != nil && doc.Kind != document.NullKind:
			p.add(doc)
		}
	}
	return p
}

// add adds the targets of a document of the patch.
func (p *patch) add(doc *document.Node) {
	p.own.addTarget(doc.Get("kind"), doc.Get("metadata", "name"))
	if e := editOf(doc); e.addsChanges || len(e.dirs) > 0 {
		p.edits = append(p.edits, e)
	}
	for n := range doc.Within() {
		switch text, target := n.Get("patch"), n.Get("target"); {
		case !text.Scalar():
		case target != nil:
			p.inserted.addTarget(target.Get("kind"), target.Get("name"))
		case strings.Contains(text.Text, linkKind):
			p.inserted[wildcard] = true
		}
	}
}

// literalName matches a kind or a name that is not a regular expression.
var literalName = regexp.MustCompile(`^[\w-]+$`)

// addTarget adds the links that a kind and a name select. Each may be missing, or be a regular expression.
func (n names) addTarget(kind, name *document.Node) {
	switch {
	case literalName.MatchString(kind.String()) && kind.Text != linkKind:
	case literalName.MatchString(name.String()):
		n[name.Text] = true
	default:
		n[wildcard] = true
	}
}
