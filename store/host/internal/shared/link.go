package shared

import (
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// ProbePeriod returns the time between two probes of a link.
func ProbePeriod(l *store.Link) time.Duration { return l.Duration("availability.check.ms") }

// LacksOtherHalf reports whether a task of a link shows that its other half is missing.
func LacksOtherHalf(l *store.Link) bool {
	return slices.ContainsFunc(l.Tasks[:], func(t fsm.TaskStatus) bool { return t.Error == link.TaskRemoteLinkNotFound })
}

// SameConfigs reports whether two versions of a link have equal configs, secrets included, and expect the same cluster.
func SameConfigs(a, b *store.Link) bool {
	return a.RemoteClusterID == b.RemoteClusterID && slices.EqualFunc(a.Configs, b.Configs, func(x, y link.Config) bool {
		return x.Name == y.Name && x.Null == y.Null && x.Value.Reveal() == y.Value.Reveal()
	})
}

// LinkAction is an action that passes a link with its secrets to the server, whose errors may repeat them.
type LinkAction interface {
	OpenedLink() *store.Link
}

// SameStep reports whether two states differ at most in the code of their reason.
func SameStep(a, b fsm.MirrorState) bool {
	a.Transition = b.Transition
	return a.Equal(b)
}
