package patches

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// A deployment is a resource of Flux or Argo CD that applies a kustomization of its own to a folder of the repository.

// fluxVersion is the beginning of the apiVersion of Flux's Kustomization.
const fluxVersion = "kustomize.toolkit.fluxcd.io/v"

// argoWord is in each source of Argo CD.
const argoWord = "repoURL"

// deploymentKinds are the kinds of deployments.
var deploymentKinds = []string{"Kustomization", "HelmRelease", "Application", "ApplicationSet"}

var (
	// changingField matches a field of a kustomization that may change a link, or a place where a template may insert one.
	changingField = regexp.MustCompile(`(?m)\b(?:patches\w*|namePrefix|nameSuffix|components)"?:|(?:^|\bkustomize:|\bspec:)[ \t]*\$`)
	// folderField matches a field that names the folder of a deployment. The path of a JSON patch begins with a slash.
	folderField = regexp.MustCompile(`\b(?:path|chart)"?:[ \t]*["']?([^\s"',{}/][^\s"',}]*)`)
	// linkTarget matches the target of a patch, up to its kind, if that is ClusterLink.
	linkTarget = regexp.MustCompile(`\btarget"?:[\s{]*(?:"?\w+"?:[^,}\n]*[,\s]+){0,6}"?kind"?:[ \t]*["']?` + linkKind)
	// deploymentVersion matches the apiVersion of a deployment.
	deploymentVersion = regexp.MustCompile(`apiVersion"?:[ \t]*["']?(?:argoproj\.io|(?:helm|kustomize)\.toolkit\.fluxcd\.io)/`)
)

// mayBeDeployment reports whether a document has the fields of a deployment, and is not their schema.
func mayBeDeployment(text []byte) bool {
	hasWord := func(word string) bool { return contains(text, word) }
	return slices.ContainsFunc([]string{fluxVersion, "kustomize:", `"kustomize":`, argoWord}, hasWord) && !hasWord("\nkind: CustomResourceDefinition")
}

// addDeployments adds the deployments at any depth of a document, which may have the values of a chart.
func (s *search) addDeployments(src source) {
	if !src.isParsed || changingField.MatchString(src.doc.Get("spec", "templatePatch").String()) {
		s.addUnreadDeployment(src)
		return
	}

	all := s.deploymentsNamed(wildcard)
	pathsBefore := len(all.paths)
	if isArgoSource(src.file) {
		s.addDeployment(src, path.Dir(src.file), src.doc.Get("kustomize"))
	}
	for n := range src.doc.Within() {
		switch chart := n.Get("chart", "spec", "chart"); {
		case strings.HasPrefix(n.Get("apiVersion").String(), fluxVersion):
			s.addDeployment(src, n.Get("spec", "path").String(), n.Get("spec"))
		case n.Get("path") != nil && cmp.Or(n.Get("kustomize"), n.Get(argoWord)) != nil: // a source of Argo CD
			s.addDeployment(src, n.Get("path").String(), n.Get("kustomize"))
		case chart != nil: // a HelmRelease of Flux
			for _, renderer := range n.Get("postRenderers").Each() {
				s.addDeployment(src, chart.String(), renderer.Get("kustomize"))
			}
		case n.Scalar() && deploymentVersion.MatchString(n.Text) && strings.Contains(n.Text, linkKind): // a resource as a text
			s.addUnreadDeployment(source{file: src.file, text: []byte(n.Text)})
		}
	}

	if len(all.paths) == pathsBefore {
		s.addLooseTargets(src)
	}
}

func mayTargetLinks(text []byte) bool { return contains(text, linkKind) && contains(text, "target") }

// addLooseTargets adds the patches of links in a document that shows no folder, such as the values of a chart.
func (s *search) addLooseTargets(src source) {
	if src.doc.Get("apiVersion").String() == "builtin" { // a transformer counts through its kustomization
		return
	}

	patched := names{}
	for n := range src.doc.Within() {
		if kind := n.Get("target", "kind"); kind.String() == linkKind {
			patched.addTarget(kind, n.Get("target", "name"))
		}
	}
	if len(patched) > 0 {
		s.add(&includer{file: src.file, patched: patched}, wildcard)
	}
}

// isArgoSource reports whether a file has the settings of Argo CD for its own folder.
func isArgoSource(file string) bool { return strings.HasPrefix(path.Base(file), ".argocd-source") }

func (s *search) addDeployment(src source, dir string, kustomization *document.Node) {
	patched, paths := s.patchedBy(src.file, kustomization, path.Join(".", dir)), s.deployedPaths(dir)
	s.add(&includer{file: src.file, patched: patched}, paths...)

	own := src.doc.Get("metadata", "name").String()
	if strings.ContainsAny(own, expressionSigns) {
		own = ""
	}
	for _, name := range []string{wildcard, own} {
		group := s.deploymentsNamed(name)
		maps.Copy(group.patched, patched)
		group.paths = append(group.paths, paths...)
	}
}

// addUnreadDeployment records that a document which was not parsed may change all links in the folders that it names.
// If a patch in it has links as its target, it counts for every folder.
func (s *search) addUnreadDeployment(src source) {
	text := comment.ReplaceAll(src.text, nil)
	if linkTarget.Match(text) {
		s.addUnread(src.file+notParsed, wildcard)
		return
	}
	if !contains(text, "kustomize") || !changingField.Match(text) {
		return
	}

	folders := folderField.FindAllSubmatch(text, -1)
	switch {
	case isArgoSource(src.file):
		s.addUnread(src.file+notParsed, s.deployedPaths(path.Dir(src.file))...)
	case deploymentVersion.Match(text) && (folders == nil || contains(text, linkKind)):
		s.addUnread(src.file+notParsed, wildcard)
	}
	for _, folder := range folders {
		s.addUnread(src.file+notParsed, s.deployedPaths(string(folder[1]))...)
	}
}

// deployedPaths returns what a deployment of a folder includes: its kustomization or, without one, all its files.
func (s *search) deployedPaths(dir string) []string {
	if strings.ContainsAny(dir, expressionSigns) {
		return pathsOf(".", "./"+dir)
	}

	dir = path.Join(".", dir)
	if file := KustomizationIn(s.repository, dir); file != "" && s.exists(file) {
		return []string{dir}
	}
	return []string{dir, path.Join(dir, wildcard)}
}
