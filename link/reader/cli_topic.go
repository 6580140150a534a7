package reader

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/codes"
	"github.com/clusterlink-go/clusterlink/internal/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// createdTopic is the command that has created an ordinary topic.
type createdTopic struct {
	// turns is the number of turns before it, and until the end of its branch, if it is in one.
	turns int
	until link.Offset
}

// addTopic records the ordinary topic that a command creates, if any.
func (s *script) addTopic(c *cli, name *document.Fragment) {
	if name == nil || c.context.Cluster == "" || hasWord(s.cmd.words, "--dry-run") || s.cmd.runsLater {
		return
	}
	if s.topics == nil {
		s.topics = map[[2]string]createdTopic{}
	}
	s.topics[[2]string{c.context.Cluster, s.symbol(name.String())}] = createdTopic{len(s.turns), s.cmd.until}
}

// checkNameIsFree reports the creation of a mirror topic after that of an ordinary topic with its name.
func (s *script) checkNameIsFree(o *Operation) {
	name := o.names[0]
	created, found := s.topics[[2]string{o.context.Cluster, s.symbol(name.Name)}]
	if found && created.turns == len(s.turns) && (!created.until.IsValid() || o.Start < created.until) && !changingValue.MatchString(name.Name) {
		s.rest = append(s.rest, link.Finding{
			Code: codes.MirrorOverTopic, Offset: name.Offset,
			Detail: "an earlier command creates an ordinary topic with the name of this mirror topic on the same cluster",
			Cure:   "Create the ordinary topic on the source cluster.",
		})
	}
}

func hasWord(words []*document.Fragment, word string) bool {
	return slices.ContainsFunc(words, func(w *document.Fragment) bool { return w.String() == word })
}
