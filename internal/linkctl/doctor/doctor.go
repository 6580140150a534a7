// Package doctor finds problems of the cluster links of one cluster, and plans the commands that change those links. It
// reads listings, the output of tools and of the REST API, and never connects to a cluster. So the same listing always
// has the same result.
//
//   - [Examine] returns a [Finding] for each problem or unusual state.
//   - [Plan] returns each [Step] that makes the cluster match link definitions, or leads its mirror topics to a goal.
//   - [PlanScript] writes those steps as a shell script that checks the cluster before each step.
//
// The package's example, in example_test.go, begins with a listing.
package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Examine lists problems and unusual states, links and their mirror topics in the order
// of the listing. A healthy cluster has no findings.
func Examine(l *listing.Listing) []Finding {
	l = newest(l)
	x := examiner{messages: messagesOf(l), l: l, health: healths(l)}
	x.inbound = x.inboundLinks()
	for i := range l.Mirrors {
		if isPending(l.Mirrors[i].MirrorStatus) {
			x.pending++
		}
	}
	for i := range l.Links {
		x.link(&l.Links[i])
	}
	for i := range l.Tasks {
		x.task("", &l.Tasks[i])
	}
	x.overlays()
	for i := range l.Mirrors {
		x.mirror(&l.Mirrors[i])
		x.reasons(&l.Mirrors[i])
	}
	x.kafkaMirrors()
	x.lags()
	x.syncs()
	x.unnamedReasons()
	for i := range l.Altered {
		x.answer(&l.Altered[i])
	}
	for i := range l.Errors {
		x.rejected(&l.Errors[i])
	}
	if l.LacksPage() {
		x.add(codeNextPage, validate.SeverityWarning, "", "", "a list has a next page, which no listing contains, so links or mirror topics may be missing", cureNextPage)
	}
	return x.findings
}

const cureNextPage = "Request the address in metadata.next, and add the answer to the listings."

// Gaps returns the findings of [Examine] that say why the listings of a plan may lack something: the rejected requests
// of the listed cluster, and missing pages. Other is the listing of the other cluster, or nil.
func Gaps(l, other *listing.Listing) []Finding {
	gaps := &listing.Listing{Errors: l.Errors, Pages: l.Pages}
	if other != nil && other.LacksPage() {
		gaps.Pages = other.Pages
	}
	return Examine(gaps)
}

// rejected reports the error of a request or a command.
func (x *examiner) rejected(b *link.ErrorBody) {
	text, status := "a command failed", b.ErrorCode
	if status == 0 {
		status, _ = strconv.Atoi(b.Status) // it stays 0 if there is none
	}
	if status != 0 {
		text = fmt.Sprintf("the API rejected a request with the error %d", status)
	}

	message := cmp.Or(b.Message, b.Detail, b.Title, b.Code)
	code, cure := rejection(status, message)
	x.add(code, validate.SeverityError, "", "", text+x.because(message), cure)
}

type examiner struct {
	findings
	messages
	l      *listing.Listing
	health map[string]*health
	// inbound has the links whose listed configs show an INBOUND half.
	inbound map[string]bool
	// pending is the number of mirror topics in a pending status.
	pending int
}

// nextPlan returns the sentence with which the hint for an outage ends: how to get a script for a failover.
func (x *examiner) nextPlan(linkName string) string {
	return " If the other cluster does not come back soon, this command prints a script that makes the mirror topics writable: " + x.planCommand(linkName)
}

// planCommand returns the command that plans the failover of one link. FILE stands for the files with the listings.
func (x *examiner) planCommand(linkName string) string {
	command := "linkctl plan" + flag("--link", cmp.Or(linkName, "LINK"))
	if x.l.LocalCluster != "" {
		command += flag("--cluster", x.l.LocalCluster)
	}
	return command + " --goal writable --unreachable" + scriptFlag + anyListing
}

// ownMistakes are the errors that the link's own configs cause. Their hint offers no failover: the other cluster is
// running, so a failover would lose records needlessly.
var ownMistakes = []link.LinkError{link.LinkAuthenticationError, link.LinkInvalidBootstrapInternal}

// The diagnosis and the hint for UNMANAGED_SOURCE.
const (
	isRemnant   = " is the remnant of a deleted source-initiated link, or exists only on the other cluster"
	cureRemnant = "Create its half on this cluster if the link needs one, as a bidirectional link does for a failback. Otherwise there is nothing to do"
)

// link examines a link's state. If it also has a link_error, that decides: a healthy link
// may be in a state other than ACTIVE (KCP reconciler.go:326-341).
func (x *examiner) link(d *link.LinkData) {
	if d.LinkName == "" {
		if d.LinkState == link.LinkUnmanagedSource {
			x.add(codeLinkRemnant, validate.SeverityInfo, "", "", "link "+cmp.Or(d.ClusterLinkID, "without a name")+isRemnant,
				cureRemnant+": the entry has no name that a request could use.")
		}
		return
	}
	switch {
	case !d.LinkError.Healthy():
		cure := cureOf(ofLink, string(d.LinkError), d.LinkErrorMessage)
		if d.LinkState == link.LinkUnavailable && x.inbound[d.LinkName] {
			cure = cureInboundError(cure)
		}
		if !slices.Contains(ownMistakes, d.LinkError) {
			cure = strings.TrimSpace(cure + x.nextPlan(d.LinkName))
		}
		x.add(codeLinkError, validate.SeverityError, d.LinkName, "", "the link reports "+string(d.LinkError)+x.because(d.LinkErrorMessage), cure)
	case d.LinkState == link.LinkPaused:
		x.add(codeLinkPaused, validate.SeverityWarning, d.LinkName, "", "the link is paused: its mirror topics copy nothing", "To resume the link, set cluster.link.paused=false.")
	case d.LinkState == link.LinkUnavailable:
		x.add(codeLinkUnavailable, validate.SeverityError, d.LinkName, "", "the other cluster can't be reached", x.cureUnavailable(d.LinkName, "Check bootstrap.servers, the network and the credentials. The link resumes by itself once it can connect."))
	case d.LinkState == link.LinkFailed:
		x.add(codeLinkFailed, validate.SeverityError, d.LinkName, "", "the link has failed and does not continue by itself", "Correct its configuration or security settings; otherwise delete it and create it again."+x.nextPlan(d.LinkName))
	case d.LinkState == link.LinkUnmanagedSource:
		x.add(codeLinkRemnant, validate.SeverityInfo, d.LinkName, "", "the link"+isRemnant, cureRemnant+".")
	case d.LinkState != "" && d.LinkState != link.LinkActive:
		x.add(codeStateUnknown, validate.SeverityWarning, d.LinkName, "", "the link's state is "+string(d.LinkState), "List the link again: the broker that answered may not know the new state yet.")
	}
	same := d.SourceClusterID != "" && (d.SourceClusterID == d.DestinationClusterID || d.SourceClusterID == x.l.LocalCluster && d.DestinationClusterID+d.RemoteClusterID == "")
	if same || d.RemoteClusterID != "" && d.RemoteClusterID == x.l.LocalCluster {
		x.add(codeLinkToItself, validate.SeverityWarning, d.LinkName, "", "the link connects cluster "+cmp.Or(d.RemoteClusterID, d.SourceClusterID)+" to itself", "Create it again with bootstrap.servers of the other cluster.")
	}
	for i := range d.Tasks {
		x.task(d.LinkName, &d.Tasks[i])
	}

	// In an outage, IN_ERROR also counts the topics that only wait for the link.
	if h := x.health[d.LinkName]; h.inLinkList || h.inMirrorList {
		return
	}
	for _, c := range d.CategoryCounts {
		if c.StateCategory == link.CategoryInError && c.Count > 0 {
			x.add(codeMirrorFailed, validate.SeverityError, d.LinkName, "", fmt.Sprintf("mirror topics of the link that are IN_ERROR: %d", c.Count), "List its mirror topics to see which have failed.")
		}
	}
}

// task reports the errors of a task, which it can also have while it is ACTIVE.
func (x *examiner) task(linkName string, t *link.LinkTask) {
	text, severity := "task "+string(t.TaskName)+" is in error", validate.SeverityError
	switch {
	case t.TaskName == "": // an error of the link as a whole
		text, severity = "the link reports", validate.SeverityWarning
	case t.State != link.TaskInError:
		text, severity = "task "+string(t.TaskName)+" reports", validate.SeverityWarning
	}
	reports := t.State == link.TaskInError
	for _, e := range t.Errors {
		if e.ErrorCode == link.TaskNoError {
			continue
		}
		reports = true
		text += " " + x.reason(e)
	}
	if reports {
		x.add(codeTaskError, severity, linkName, "", text, exclusionCure("", t.Errors...)+cureOfAll(t.Errors))
	}
}

// overlays reports the links that are paused, failed or unavailable, if only the status of their mirror topics shows
// that.
func (x *examiner) overlays() {
	type seen struct {
		status link.MirrorStatus
		topics []string
	}
	byLink, order := map[string]*seen{}, []string{}
	reported := map[string]bool{}
	for _, f := range x.findings {
		isTaskWarning := f.Code == codeTaskError && f.Severity == validate.SeverityWarning // it explains no outage
		if f.Severity != validate.SeverityInfo && !isTaskWarning {
			reported[f.Link] = true
		}
	}
	for i := range x.l.Mirrors {
		d := &x.l.Mirrors[i]
		if !d.MirrorStatus.Overlay() || d.LinkName != "" && reported[d.LinkName] {
			continue
		}
		if byLink[d.LinkName] == nil {
			byLink[d.LinkName] = &seen{status: d.MirrorStatus}
			order = append(order, d.LinkName)
		}
		byLink[d.LinkName].topics = append(byLink[d.LinkName].topics, d.MirrorTopicName)
	}
	for _, name := range order {
		s := byLink[name]
		text := "mirror topics are " + string(s.status) + " and copy nothing: " + listNames(s.topics)
		switch s.status {
		case link.MirrorLinkPaused:
			x.add(codeLinkPaused, validate.SeverityWarning, name, "", text, "To resume the link, set cluster.link.paused=false.")
		case link.MirrorLinkFailed:
			x.add(codeLinkFailed, validate.SeverityError, name, "", text, "Describe the link to see its error; a failed link does not continue by itself."+x.nextPlan(name))
		default:
			x.add(codeLinkUnavailable, validate.SeverityError, name, "", text, x.cureUnavailable(name, "Describe the link to see its error; it continues by itself when the other cluster can be reached."))
		}
	}
}

// listNames returns the first names of a list, and the number of the others.
func listNames(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// mirror examines the stored status of a mirror topic.
func (x *examiner) mirror(d *link.MirrorData) {
	s := d.MirrorStatus
	add := func(code link.Code, severity validate.Severity, text, cure string) {
		x.add(code, severity, d.LinkName, d.MirrorTopicName, text, cure)
	}
	switch blockers := withoutLosses(d.TransitionErrors); {
	case s == "" && len(blockers) > 0:
		text := "the mirror topic does not reach its next status"
		for _, e := range blockers {
			text += "; blocked by " + x.reason(e)
		}
		add(codeMirrorPending, validate.SeverityWarning, text, exclusionCure(s, blockers...)+cureOfAll(blockers))
	case s == link.MirrorActive, s == link.MirrorStopped, s == "", s.Overlay():
	case s == link.MirrorPaused:
		add(codeMirrorPaused, validate.SeverityInfo, "the mirror topic is paused and copies nothing", "To continue, resume it.")
	case isInterrupted(d):
		add(codeMirrorFailed, validate.SeverityError, "the restore of the topic was interrupted, and its order may be from an old export or backup", cureInterrupted)
	case s == link.MirrorFailed:
		text, cure := "the mirror topic has failed", ""
		if why := d.MirrorTopicError; why != "" && why != link.MirrorNoError && why != link.MirrorErrorNotSet {
			text += " with " + string(why)
			cure = cureOf(ofMirror, string(why), "")
		}
		for _, e := range withoutLosses(d.TransitionErrors) {
			text += "; it reports " + x.reason(e)
		}
		if mayBeInterrupted(d, x.health[d.LinkName]) {
			cure = cureIfInterrupted + " Otherwise: " + cure
		}
		add(codeMirrorFailed, validate.SeverityError, text, strings.TrimSpace(cure+" "+cureFailed))
	case isPending(s):
		text, errors := "the mirror topic is changing state: "+string(s), x.waitsFor(d)
		for _, e := range errors {
			text += "; blocked by " + x.reason(e)
		}
		cure := cureOfAll(errors)
		if s == link.MirrorPendingSetupForRestore && slices.ContainsFunc(errors, isOtherHalfOrTopicLost) {
			cure = cureLostRestore
		}
		if cure == "" && lossOf(d.TransitionErrors, link.Promote) == nil { // a loss has a finding and a hint of its own
			cure = x.waitCure(d)
		}
		add(codeMirrorPending, validate.SeverityWarning, text, exclusionCure(s, errors...)+cure+x.reverseCure(d, errors))
	default:
		add(codeStateUnknown, validate.SeverityWarning, "the mirror topic has the status "+string(s)+", which is unknown", "")
	}
}

// waitsFor returns the errors that keep a mirror topic pending, except for losses.
func (x *examiner) waitsFor(d *link.MirrorData) []link.LinkTaskError {
	switch {
	case len(d.TransitionErrors) > 0:
		return withoutLosses(d.TransitionErrors)
	case x.pending == 1 && len(x.l.TransitionErrors) > 0:
		return withoutLosses(x.l.TransitionErrors)
	case d.MirrorStatus != link.MirrorPendingStopped:
		return nil
	}
	// The task that syncs offsets names the consumer groups that a promotion waits for.
	var tasks []link.LinkTask
	for i := range x.l.Links {
		if x.l.Links[i].LinkName == d.LinkName {
			tasks = x.l.Links[i].Tasks
		}
	}
	if len(x.health) == 1 {
		tasks = slices.Concat(tasks, x.l.Tasks)
	}
	var inUse []link.LinkTaskError
	for i := range tasks {
		for _, e := range tasks[i].Errors {
			if e.ErrorCode == link.TaskConsumerGroupInUse {
				inUse = append(inUse, e)
			}
		}
	}
	return inUse
}

// reverseCure returns an addition to the hint for a topic that waits for a consumer group, if the topic may be in a
// reversal. The status does not tell: a promotion and a reversal both lead through PENDING_STOPPED.
func (x *examiner) reverseCure(d *link.MirrorData, errors []link.LinkTaskError) string {
	inUseHere := slices.ContainsFunc(errors, isGroupInUseHere)
	mayBeReversed := d.MirrorStatus == link.MirrorPendingStopped || d.MirrorStatus == link.MirrorPendingMirror
	if !inUseHere || !mayBeReversed || x.health[d.LinkName].oneWay {
		return ""
	}
	return " In a reverse, stop them on the other cluster too: until then, nobody can write to either topic."
}

// waitCure returns the hint for a pending mirror topic without a listed error.
func (x *examiner) waitCure(d *link.MirrorData) string {
	other := x.health[d.LinkName]
	switch {
	case other != nil && other.state == link.LinkFailed && d.MirrorStatus != link.MirrorPendingStopped:
		return "It waits for its link, which has failed: describe the link for its error."
	case other != nil && (other.state == link.LinkUnavailable || other.state == link.LinkFailed):
		if d.MirrorStatus == link.MirrorPendingStopped {
			return "It waits for the other cluster, which can't be reached (" + other.why + "). A failover ends that, but loses the records that were not copied. This command prints a script for it: " + x.planCommand(d.LinkName)
		}
		if isReversing(d.MirrorStatus) {
			return "It waits for the other cluster, which can't be reached (" + other.why + "). " + cureReversal
		}
		if d.MirrorStatus == link.MirrorPendingSetupForRestore {
			return "It waits for the other cluster, which can't be reached (" + other.why + "). " + cureLostRestore
		}
		return "It waits for the other cluster, which can't be reached (" + other.why + ")."
	case other != nil && other.state == link.LinkPaused:
		return "It waits for its link, which is paused: set cluster.link.paused=false."
	}
	noCause := "The listing does not show what it waits for; a partition may have no leader. "
	if d.MirrorStatus == link.MirrorPendingStopped {
		noCause += cureMovedGroup
	}
	text := noCause + "If it is the offset sync, stop the consumers on this cluster whose groups are synced."
	switch {
	case d.MirrorStatus == link.MirrorPendingSynchronize:
		text = "It copies the last records before the two topics change places: wait, and list it again."
	case d.MirrorStatus == link.MirrorPendingMirror:
		text = "It becomes a mirror topic when the topic on the other cluster is STOPPED: list that one too. Until then, nobody can write to either: stop the consumers of both."
	case d.MirrorStatus == link.MirrorPendingSetupForRestore:
		text = noCause + "If consumer groups are in use, stop the consumers of this topic on this cluster."
	case d.MirrorStatus == link.MirrorPendingRestore:
		text = "It is being truncated, which usually takes less than a minute: wait, and list it again."
	case len(d.MirrorLags) == 0:
		text = noCause + "If it is the last records or the offset sync, stop the producers of the source topic, and the consumers on this cluster whose groups are synced."
	case lagOf(d) > 0:
		text = fmt.Sprintf("It waits until the last records are copied, up to %d when they were listed: stop the producers of the source topic.", lagOf(d))
	}
	if d.MirrorStatus == link.MirrorPendingStopped && (other == nil || !other.oneWay) {
		text += " In a reversal, stop the consumers on both clusters."
	}
	if isPlatform(x.l) {
		return text + " If that does not help, the REST API of the brokers shows the reason: GET /kafka/v3/clusters/" + cmp.Or(x.l.LocalCluster, "ID") + "/links/" + cmp.Or(d.LinkName, "LINK") + "/mirrors/" + cmp.Or(d.MirrorTopicName, "TOPIC") + "?include_state_transition_errors=true"
	}
	cluster := ""
	if inCloud(x.l) || x.l.LocalCluster == "" {
		cluster = cmp.Or(x.l.LocalCluster, "CLUSTER")
	}
	return text + " If that does not help, ask the cluster of this listing; this command shows the reason: " + listTransitionErrors(cmp.Or(d.MirrorTopicName, "TOPIC"), cmp.Or(d.LinkName, "LINK"), cluster)
}

// answer adds a finding if a, the API's answer to a verb for one mirror topic, is a rejection.
func (x *examiner) answer(a *link.AlterMirrorData) {
	if !a.Failed() {
		return
	}
	text := "the request was rejected"
	if a.ErrorCode != 0 {
		text += " with " + strconv.Itoa(a.ErrorCode)
	}
	code, cure := rejection(a.ErrorCode, a.ErrorMessage)
	switch {
	case isAlreadyStopped(a):
		cure = "Nothing to do: the topic is STOPPED, and producers may write to it."
	case isDiverged(a.ErrorMessage):
		cure = cureNoRestore
	case wrongDirection.MatchString(a.ErrorMessage):
		cure = cureTwoWriters
	case isRejectedForReversal(a.ErrorMessage):
		cure = cureReversal
	case cure == "":
		cure = "List the mirror topic again, correct the cause that the message names, and make a new plan with linkctl plan."
	}
	x.add(code, validate.SeverityError, "", a.MirrorTopicName, text+x.because(a.ErrorMessage), cure)
}

func isAlreadyStopped(a *link.AlterMirrorData) bool {
	return strings.Contains(a.ErrorMessage, phrase.AlreadyStopped)
}

var (
	notAuthorized = regexp.MustCompile(`(?i)authorization ?(?:failed|exception)|not authorized`)
	linkExists    = regexp.MustCompile(`(?i)link (?:\S+ )?` + phrase.AlreadyExists + `|ClusterLinkExistsException`)
)

// rejection returns the code of the finding about a rejected request, and its hint if the cause is a known one.
func rejection(errorCode int, message string) (code link.Code, cure string) {
	switch {
	case linkExists.MatchString(message):
		return codeLinkExists, cureLinkExists
	case notAuthorized.MatchString(message), errorCode == 401, errorCode == 403, errorCode == 40301:
		return codeNotAuthorized, cureNotAuthorized
	}
	return codeRejected, ""
}

// lags reports the mirror topic of each link with the greatest lag: a promote waits for it,
// and a failover loses that many records. It also reports the topics whose lag is unknown.
func (x *examiner) lags() {
	type far struct {
		topic   string
		lag     int64
		n       int
		unknown []string
	}
	byLink := map[string]*far{}
	for i := range x.l.Mirrors {
		d := &x.l.Mirrors[i]
		var most int64
		unknown := false
		for _, lag := range d.MirrorLags {
			most = max(most, lag.Lag)
			unknown = unknown || lag.Unknown || lag.Lag < 0
		}
		// FAILED and PAUSED topics fetch nothing, so an unknown lag is normal for them.
		unknown = unknown && d.MirrorStatus != link.MirrorFailed && d.MirrorStatus != link.MirrorPaused
		if most == 0 && !unknown || d.MirrorStatus == link.MirrorStopped {
			continue
		}
		f := byLink[d.LinkName]
		if f == nil {
			f = &far{}
			byLink[d.LinkName] = f
		}
		if unknown {
			f.unknown = append(f.unknown, d.MirrorTopicName)
		}
		if most > 0 {
			f.n++
		}
		if most > f.lag {
			f.topic, f.lag = d.MirrorTopicName, most
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byLink)) {
		f := byLink[name]
		if f.n > 0 {
			x.add(codeMirrorLags, validate.SeverityInfo, name, f.topic, fmt.Sprintf("mirror topics that lag: %d; this one most, by %s in one partition", f.n, recordCount(f.lag)),
				"A promote waits for them; a failover loses them.")
		}
		if len(f.unknown) > 0 {
			x.add(codeLagUnknown, validate.SeverityInfo, name, "", "the lag of some partitions is unknown, as nothing was fetched: "+listNames(f.unknown), "List them again in a minute; if it stays so, check the link.")
		}
	}
}
