package reader

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// effect says how long the effect of a command is certain.
type effect struct {
	// turns is the number of turns before the command, and until the end of its branch, if it is in one.
	turns int
	until link.Offset
}

// holds reports whether the effect is certain at an offset, before which the script has a number of turns.
func (e effect) holds(at link.Offset, turns int) bool {
	return e.turns == turns && (!e.until.IsValid() || at < e.until)
}

// addTopic records the ordinary topic that a command creates, if any.
func (s *script) addTopic(c *cli, name *document.Fragment) {
	cluster := s.topicCluster(&c.context)
	if name == nil || cluster == "" || hasWord(s.cmd.words, "--dry-run") || s.cmd.runsLater {
		return
	}
	s.topics[[2]string{cluster, s.symbol(name.String())}] = effect{len(s.turns), s.cmd.until}
}

// topicCluster returns the symbol of the cluster that the current command goes to. That is the selected one, unless another
// may be selected by now.
func (s *script) topicCluster(c *context) string {
	if c.Intended != "" && s.selected.holds(s.cmd.offset(), len(s.turns)) {
		return c.Intended
	}
	return c.Cluster
}

// addPrefix records a link that may put a prefix before the names of its mirror topics.
func (s *script) addPrefix(i *Item) {
	if i.Unknown() != "" || exact(i.Request, "cluster.link.prefix") != "" {
		s.prefixed[s.symbol(i.Name)] = true
	}
}

// checkNameIsFree reports the creation of a mirror topic after that of an ordinary topic with its name.
func (s *script) checkNameIsFree(o *Operation) {
	if o.CreateMirror.MirrorTopicName == "" && s.prefixed[s.symbol(o.Link)] {
		return
	}

	name := o.names[0]
	created, found := s.topics[[2]string{s.topicCluster(&o.context), s.symbol(name.Name)}]
	if found && created.holds(o.Start, len(s.turns)) && !changingValue.MatchString(name.Name) {
		s.addRest(codes.MirrorOverTopic, name.Offset, "an earlier command creates an ordinary topic with the name of this mirror topic on the same cluster",
			"Create the ordinary topic on the source cluster.")
	}
}

func hasWord(words []*document.Fragment, word string) bool {
	return slices.ContainsFunc(words, func(w *document.Fragment) bool { return w.String() == word })
}
