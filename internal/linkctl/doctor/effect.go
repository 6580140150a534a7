package doctor

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// Effects returns lines that say what the restores and reversals among the steps of [Plan] do to clients and configs.
// Show them before an [Outline]; a script has them at its top.
func Effects(steps []Step) []string {
	lines := effects(groups(steps))
	for i := range lines {
		lines[i] = text.Printable(lines[i])
	}
	return lines
}

func effects(all []*group) (lines []string) {
	var restores, reversals []string
	for _, peer := range []bool{false, true} {
		if some := requestsOn(all, peer, (*Step).isRestore); some != nil {
			restores = append(restores, effectsOfRestore(clustersOf(some))...)
		}
		if some := requestsOn(all, peer, (*Step).isReversal); some != nil {
			mirror, source := clustersOf(some)
			reversals = append(reversals, effectsOfReversal(mirror, source, &some[0].Step)...)
		}
	}

	if restores != nil && reversals != nil {
		lines = []string{
			"MAY WAIT LONG: this plan restores and reverses, and a reversal waits until its topic has caught up. Better fail back in two stages:",
			"  first --goal source, while the clients run; then, once the lag is small, stop the clients and use --goal mirror.",
		}
	}
	return slices.Concat(lines, restores, reversals)
}

func effectsOfRestore(restored, source string) []string {
	return []string{
		"RESTORE: stop the producers and consumers on " + restored + ": nobody can write there from then on. Clients go on using " + source + ".",
		"  The topics on " + restored + " take over the retention and other configs of " + source + ", if the link syncs them, as it does by default.",
		"  A shorter retention deletes their old records. Don't rely on Confluent's service or an older server to count those: compare the retentions.",
		"  A transaction that was open at the failover becomes aborted there too, and no count includes its copied records.",
	}
}

func effectsOfReversal(mirror, source string, s *Step) []string {
	when := "only at a lag of at most " + recordCount(s.maxLag())
	if s.AnyLag {
		when = "at any lag, and nobody can write until the backlog is copied"
	}
	return []string{
		"REVERSAL: stop the producers and consumers on both clusters. Nobody can write until it ends, and a running consumer can hold it up.",
		"  A script requests it " + when + " (--max-lag). Afterwards, move the clients to " + mirror + ".",
		"  Consumers keep their place only if the link on " + mirror + " syncs their offsets. Otherwise they go back, at worst to the start of the topic.",
		"  The topics on " + source + " become read-only, and take over the retention and other synced configs of " + mirror + ".",
	}
}

func (s *Step) isRestore() bool {
	return s.kind == requestVerb && s.Event == fsm.EventTruncateAndRestore
}

// requestsOn returns the groups of one kind for the other cluster if peer is set, and else for the listed one.
func requestsOn(all []*group, peer bool, isOfKind func(*Step) bool) (some []*group) {
	for _, g := range all {
		if g.Peer == peer && isOfKind(&g.Step) {
			some = append(some, g)
		}
	}
	return some
}

// clustersOf names the cluster that gets the requests of a result of requestsOn, and the one at the far end of their links.
func clustersOf(some []*group) (own, far string) {
	name := func(withoutID string, siteOf func(*Step) site) string {
		id := siteOf(&some[0].Step).cluster
		if id == "" || slices.ContainsFunc(some, func(g *group) bool { return siteOf(&g.Step).cluster != id }) {
			return withoutID
		}
		return id
	}
	ownSite := func(s *Step) site { return s.at }
	farSite := func(s *Step) site {
		if s.at == s.guard.here {
			return s.guard.there
		}
		return s.guard.here
	}

	const listed, other = "the listed cluster", "the other cluster"
	if some[0].Peer {
		return name(other, ownSite), name(listed, farSite)
	}
	return name(listed, ownSite), name(other, farSite)
}
