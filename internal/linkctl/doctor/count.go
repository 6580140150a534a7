package doctor

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// counting is what a plan knows about the records that a failback deletes on the other cluster. A count is a dry run of
// truncate-and-restore, which returns the number of those records.
type counting struct {
	// dryRuns has the last listed answer to a verb for each topic name. An answer does not say which cluster gave it,
	// so a script counts again before it truncates.
	dryRuns map[string]*link.AlterMirrorData
	// counts has a dry run for each topic of the failback. That includes topics that were counted before, because the
	// new output replaces the whole earlier output.
	counts []Step
	// onlyCounts is set if the plan has only those dry runs, and changes nothing.
	onlyCounts bool
}

// readDryRuns reads the answers of dry runs in the listing, unless the caller wants new ones.
func (p *planner) readDryRuns() {
	p.dryRuns = map[string]*link.AlterMirrorData{}
	p.onlyCounts = p.options.Count
	if p.options.Count {
		return
	}

	for i := range p.l.Altered {
		switch a := &p.l.Altered[i]; {
		case a.Failed() && !isAlreadyStopped(a), !a.Failed() && a.MessagesTruncated != nil:
			p.dryRuns[a.MirrorTopicName] = a
		}
	}
}

// isMirrored reports whether the other cluster is listed, and already mirrors the writable topic m.
func (p *planner) isMirrored(m *mirror, pair fsm.TopicPair) bool {
	return p.isOtherListed(m.link) && !fsm.Writable(pair.Peer.Status)
}

// lacksOtherMirrors reports whether the other cluster is listed, but without the list that would show the source of m as
// a mirror topic.
func (p *planner) lacksOtherMirrors(m *mirror) bool {
	if !p.isOtherListed(m.link) || p.peerOf(m).status != "" {
		return false
	}
	if h := p.otherHealth[m.link]; h != nil && h.topicNames != nil {
		return h.topicNames[cmp.Or(m.source, m.topic)]
	}
	return !p.options.Other.ListsMirrors()
}

// recordsAtRisk returns how many records a dry run found that a failback deletes on the other cluster. Counted is
// false if no such output is listed, or if a script could not count again.
func (p *planner) recordsAtRisk(m *mirror) (n int64, counted bool) {
	a := p.dryRuns[cmp.Or(m.source, m.topic)]
	if a == nil || a.Failed() || *a.MessagesTruncated < 0 || p.platform {
		return 0, false
	}
	return *a.MessagesTruncated, true
}

// mayTruncate reports whether the topic of the other cluster may be truncated: a dry run has counted the loss, and the
// user accepts it. A count of 0 is no exception, because the confluent command prints 0 for a missing count.
func (p *planner) mayTruncate(m *mirror) bool {
	_, counted := p.recordsAtRisk(m)
	return counted && p.options.AcceptLoss
}

// checkLoss reports whether the topic of the other cluster may become a mirror of the local one. If not, it adds
// a finding, or makes the plan count the records that would be lost.
func (p *planner) checkLoss(m *mirror) bool {
	if p.mayTruncate(m) {
		p.addCount(m)
		return true
	}
	if !p.checkCountable(m) {
		return false
	}
	p.addCount(m)

	const needs = "the topic is writable on this cluster; before the other cluster can mirror it, its own topic must be truncated to the offsets where this one was stopped"
	switch lost, counted := p.recordsAtRisk(m); {
	case counted && p.lacksOtherMirrors(m):
		p.add(codeNotListed, validate.SeverityError, m.link, m.topic,
			"the topic is writable on this cluster, and the listing of --other does not show whether the other cluster mirrors it already",
			"Add to the file of --other the output of: "+p.otherSite(m.link).listMirrors(m.link))
	case counted && lost == 0:
		p.add(codeLosesRecords, validate.SeverityError, m.link, m.topic, needs+`; the dry run shows 0 records, which may mean "not counted"`,
			"Compare the end offsets of the topic there with those that were copied. Then plan again with --accept-loss.")
	case counted:
		p.add(codeLosesRecords, validate.SeverityError, m.link, m.topic, fmt.Sprintf("%s, which deletes %s there", needs, recordCount(lost)),
			"Save them first if they are needed: the dry run with --include-partitions shows their offsets. Then plan again with --accept-loss.")
	case !p.options.Count:
		p.onlyCounts = true
		p.add(codeLosesRecords, validate.SeverityError, m.link, m.topic, needs+", unless it is already a mirror topic",
			"Run the dry run in the plan, and plan again with the listing and its output. To find out whether the other cluster mirrors the topic already, add a listing of it with --other.")
	}
	return false
}

// checkCountable reports whether a dry run can count the records that a topic's failback deletes, and adds a finding if not.
func (p *planner) checkCountable(m *mirror) bool {
	if a := p.dryRuns[cmp.Or(m.source, m.topic)]; a != nil && a.Failed() {
		p.add(codeDryRunRejected, validate.SeverityError, m.link, m.topic, "the dry run of truncate-and-restore was rejected"+p.because(a.ErrorMessage),
			cureOfDryRun(a.ErrorMessage))
		return false
	}
	if _, err := p.route(m, p.pair(m)); err != nil {
		p.reportNoWay(m, err)
		return false
	}
	if c := p.conditions(m.link, m.goal); c.Never.Has(fsm.Bidirectional) || c.Never.Has(fsm.PeerReachable) || c.Always.Has(fsm.Prefixed) {
		p.reportLoss(m, "Compare the topics on both clusters first; "+p.wholeWay(m)+" shows the way.")
		return false
	}
	return true
}

// dryRunCures has the hint for a rejected dry run by words of its message. The first row that matches counts.
var dryRunCures = []struct {
	message *regexp.Regexp
	cure    string
}{
	{anyOf(phrase.Diverged), cureNoRestore + " Afterwards list both clusters, and count again."},
	{notAuthorized, cureNotAuthorized},
	{regexp.MustCompile(`(?i)bi-?directional|prefix`), "It needs a bidirectional link without a prefix. " + cureNoRestore},
	{anyOf(phrase.DoesNotExist, phrase.DoesntExist), "The other cluster has no such topic: create it there as a mirror topic. Then list both clusters, and count again."},
	{wrongDirection, "The topic on the other cluster may have the newer records. " + cureTwoWriters},
	{anyOf(phrase.AlreadyMirror, phrase.Is+"PENDING_"), "The other cluster mirrors the topic already, or is about to: add a new listing of it with --other, and count again."},
	{anyOf(phrase.HasFailed), "Examine the FAILED topic on the other cluster first. " + cureNoRestore},
}

// wrongDirection matches the rejections of a restore that may delete the records which matter.
var wrongDirection = anyOf(phrase.EarlierTopic, phrase.WasReplaced, phrase.NotStoppedLater, phrase.RestoreWithdrawn)

func cureOfDryRun(message string) string {
	for _, row := range dryRunCures {
		if row.message.MatchString(message) {
			return row.cure
		}
	}
	return "Remove the cause that the message names, and count again. If the other cluster mirrors the topic already, add a listing of it with --other."
}

func (p *planner) addCount(m *mirror) {
	there := p.otherSite(m.link)
	p.counts = append(p.counts, Step{
		Cluster: there.cluster, Peer: true, Link: m.link, Topic: cmp.Or(m.source, m.topic), Event: fsm.EventTruncateAndRestore,
		Text: "count the records that a failback deletes on the other cluster; this changes nothing",
		kind: countLoss, at: there, guard: p.guards.of(guard{here: p.site(m.assumed)}),
	})
}

// keepOnlyCounts replaces the steps by the counts: a script that is run to count must change nothing. It names
// the other links and topics that had steps.
func (p *planner) keepOnlyCounts() {
	named := map[linkTopic]bool{}
	for i := range p.counts {
		named[linkTopic{p.counts[i].Link, p.counts[i].Topic}] = true
	}

	for i := range p.steps {
		if s := (linkTopic{p.steps[i].Link, p.steps[i].Topic}); !named[s] {
			named[s] = true
			p.add(codeCountsFirst, validate.SeverityInfo, s.link, s.topic, "its steps are in the next plan, because this one only counts",
				"Plan again with the output of the count, or select other topics with --topic.")
		}
	}
	p.steps = p.counts
}

// recordCount returns a number of records in words.
func recordCount(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return fmt.Sprint(n, " records")
}
