package patches

import (
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// edit is a patch that gives a deployment another folder, or makes it rename or change more resources.
type edit struct {
	file string
	// target has the name of the deployment.
	target *document.Node
	dirs   []string
	// addsChanges is set if the deployment gets a prefix, a suffix or a component.
	addsChanges bool
}

var (
	// folderPointer matches the JSON pointer of a deployment's folder.
	folderPointer = regexp.MustCompile(`^/spec(?:/template/spec)?(?:/source|/sources/[^/]+)?/path$`)
	// changePointer matches the JSON pointer of a field for [edit.addsChanges].
	changePointer = regexp.MustCompile(`(?:^/spec|/kustomize)/(?:namePrefix|nameSuffix|components)(?:/|$)`)
)

// editOf returns what a JSON patch or a patch for merging does to a deployment.
func editOf(doc *document.Node) edit {
	e := edit{target: doc.Get("metadata")}
	if slices.Contains(deploymentKinds, doc.Get("kind").String()) {
		e.set("", doc)
	}
	for _, operation := range doc.Items {
		e.set(operation.Get("path").String(), operation.Get("value"))
	}
	return e
}

// set records that the patch sets a value at a JSON pointer.
func (e *edit) set(pointer string, value *document.Node) {
	switch {
	case value == nil || len(pointer) > maxPath:
	case folderPointer.MatchString(pointer):
		e.dirs = append(e.dirs, value.String())
	case changePointer.MatchString(pointer):
		e.addsChanges = true
	default:
		for _, f := range value.Fields {
			e.set(pointer+"/"+f.Name, f.Value)
		}
		for _, item := range value.Items {
			e.set(pointer+"/-", item)
		}
	}
}

// deploymentGroup has the patched links and the paths of all deployments that one edit may be for.
type deploymentGroup struct {
	patched names
	paths   []string
}

func (s *search) deploymentsNamed(name string) *deploymentGroup {
	if s.deployments[name] == nil {
		s.deployments[name] = &deploymentGroup{patched: names{}}
	}
	return s.deployments[name]
}

// addEdit combines an edit with each deployment that it may be for.
func (s *search) addEdit(e edit) {
	var paths []string
	for _, dir := range e.dirs {
		paths = append(paths, s.deployedPaths(dir)...)
	}

	name := e.target.Get("name").String()
	if !literalName.MatchString(name) {
		name = wildcard
	}
	for _, group := range []*deploymentGroup{s.deploymentsNamed(name), s.deploymentsNamed("")} { // an unknown name may be any
		s.addPaths(&includer{file: e.file, patched: group.patched}, paths...)
		if e.addsChanges {
			s.addUnread(e.file, group.paths...)
			group.paths = nil // later edits can't add to that
		}
	}

	if e.addsChanges {
		s.addUnread(e.file, paths...)
	}
}
