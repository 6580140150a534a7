package reader

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// fileCopy is the text that a path has in one container or on one computer.
type fileCopy struct {
	// place has the names that lead there, such as a context, a namespace and a pod.
	place []string
	// switches counts the commands before it after which these names may lead elsewhere.
	switches int
	text     *document.Fragment
}

// switchesPlace matches a command that selects another context or namespace.
var switchesPlace = regexp.MustCompile(`\b(?:(?:use|set)-context|context use|kubectx|kubens|oc (?:project|login)|KUBECONFIG=|DOCKER_(?:HOST|CONTEXT)=)`)

// placeNames returns the names in a result of [runnerOf], without those of the programs and their commands.
func (s *script) placeNames(runner string) []string {
	names := strings.FieldsFunc(s.symbol(runner), func(r rune) bool { return strings.ContainsRune(" /@", r) })
	return slices.DeleteFunc(names, func(name string) bool {
		return slices.Contains(remoteRunners, name) || slices.Contains([]string{"exec", "compose", "pod", "pods", "sudo"}, name)
	})
}

// recordCopy records the present text of a path as that in the place of a runner. Without one, it is that of all places.
func (s *script) recordCopy(name, runner string) {
	place := s.placeNames(runner)
	if len(place) == 0 {
		delete(s.copies, name)
		return
	}

	text := s.files[name]
	if s.open[name] { // the next copy decides whether the path counts as open
		text = nil
	}
	others := slices.DeleteFunc(slices.Clone(s.copies[name]), func(c fileCopy) bool { return c.switches == s.switches && slices.Equal(c.place, place) })
	s.copies[name] = append(others[max(len(others)-maxSame, 0):], fileCopy{place, s.switches, text})
}

// copyHere returns the text of a path that was written in several places, for the place of the current command. It
// returns nil unless they are equal or the names of one copy fit best.
func (s *script) copyHere(copies []fileCopy) *document.Fragment {
	here := s.placeNames(s.runner)
	var fitting []fileCopy
	for _, c := range copies {
		switch {
		case slices.ContainsFunc(c.place, func(name string) bool { return !slices.Contains(here, name) }):
		case fitting == nil || len(c.place) > len(fitting[0].place):
			fitting = []fileCopy{c}
		case len(c.place) == len(fitting[0].place):
			fitting = append(fitting, c)
		}
	}
	if fitting == nil {
		fitting = copies
	} else if last := fitting[len(fitting)-1]; last.switches == s.switches && !slices.ContainsFunc(fitting, func(c fileCopy) bool {
		return !slices.Equal(c.place, last.place)
	}) {
		return last.text
	}

	if slices.ContainsFunc(fitting, func(c fileCopy) bool { return c.text.String() != fitting[0].text.String() }) {
		return nil
	}
	return fitting[0].text
}
