package doctor

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Finding is a problem of a link or a mirror topic, or something unusual about it. An
// error stops the copying of data, a warning may soon stop it, an info is a remark.
// It contains no secret.
type Finding struct {
	Severity validate.Severity `json:"severity"`
	// Link and Topic name the mirror topic. Topic is empty for a finding about a link, and
	// both are for one about the cluster.
	Link  string `json:"link,omitempty"`
	Topic string `json:"topic,omitempty"`
	// Text describes the finding, Cure is a hint. Both may change between versions.
	Text string `json:"text"`
	Cure string `json:"cure,omitempty"`
	// Code is the stable name of its kind, one of [FindingCodes].
	Code link.Code `json:"code,omitempty"`
}

// flagOfPlan matches the advice to use a flag that the command doctor lacks, in a hint that it shares with plan.
var flagOfPlan = regexp.MustCompile(`\b(?:with|add) --(?:other|accept-loss|unreachable|topic)\b`)

// ReferToPlan completes a hint that names a flag of the command plan, for the user of another command.
func (f *Finding) ReferToPlan() {
	if flagOfPlan.MatchString(f.Cure) && !strings.Contains(f.Cure, "linkctl plan") {
		f.Cure += " Use linkctl plan for that."
	}
}

// The end of the command plan in a hint.
const (
	scriptFlag = " --format commands "
	anyListing = "FILE"
)

// NameListings puts the files of the listings, as words of a shell, into the command plan in a hint.
func (f *Finding) NameListings(files string) {
	f.Cure = strings.Replace(f.Cure, scriptFlag+anyListing, scriptFlag+files, 1)
}

type findings []Finding

func (x *findings) add(code link.Code, s validate.Severity, linkName, topic, text, cure string) {
	*x = append(*x, Finding{Severity: s, Link: hideInName(linkName), Topic: hideInName(topic), Text: text, Cure: cure, Code: code})
}

func (x *findings) addOnce(f Finding) {
	if !slices.Contains(*x, f) {
		*x = append(*x, f)
	}
}

// FindingCodes lists the codes of findings, with their meanings. The result is a fresh slice.
func FindingCodes() []Code { return slices.Clone(findingCodes) }

const (
	ofFinding = "finding of doctor or plan"

	ownRule   link.Source = "own rule"
	linkState link.Source = "OAS ListLinksResponseData"
	statuses  link.Source = "OAS MirrorTopicStatus"
)

// Hints that a finding and its code have in common.
const (
	cureNotAuthorized = "Repeat the command with an account that may alter this cluster's links and mirror topics. " +
		"If it creates a link or a mirror topic, check also that the link's principal may describe the other cluster and read its topics."
	cureLinkExists = "Describe the existing link. If it is the wanted one, update its configs instead: linkctl plan --to prints the commands. Otherwise choose another name."
)

// The codes of [Examine].
const (
	codeLinkError       link.Code = "link-reports-error"
	codeLinkPaused      link.Code = "link-is-paused"
	codeLinkUnavailable link.Code = "link-is-unavailable"
	codeLinkFailed      link.Code = "link-has-failed"
	codeLinkRemnant     link.Code = "link-is-remnant"
	codeLinkToItself    link.Code = "link-leads-to-itself"
	codeStateUnknown    link.Code = "listed-state-unknown"
	codeTaskError       link.Code = "task-reports-error"
	codeSyncIdle        link.Code = "sync-selects-nothing"
	codeMirrorPaused    link.Code = "mirror-is-paused"
	codeMirrorFailed    link.Code = "mirror-has-failed"
	codeMirrorPending   link.Code = "mirror-is-pending"
	codeMirrorLoss      link.Code = "mirror-is-incomplete"
	codeMirrorReason    link.Code = "mirror-reports-reason"
	codeMirrorLags      link.Code = "mirror-lags"
	codeLagUnknown      link.Code = "mirror-lag-unknown"
	codeKafkaMirror     link.Code = "listed-kafka-mirror"
	codeNextPage        link.Code = "listed-first-page"
	codeRejected        link.Code = "request-was-rejected"
	codeNotAuthorized   link.Code = "request-not-authorized"
	codeLinkExists      link.Code = "request-for-existing-link"
)

// The codes of [Plan] and [ScriptWarnings].
const (
	codeNothingSelected link.Code = "plan-name-not-found"
	codeNotListed       link.Code = "plan-needs-listing"
	codeWhichOutage     link.Code = "plan-outage-unclear"
	codeLinkWithoutID   link.Code = "plan-lacks-link-id"
	codeNoWay           link.Code = "plan-has-no-way"
	codeBrokenHalf      link.Code = "plan-has-broken-half"
	codeLateInbound     link.Code = "plan-inbound-comes-second"
	codeACLSyncStaysOff link.Code = "plan-keeps-acl-sync-off"
	codeStartsACLSync   link.Code = "plan-starts-acl-sync"
	codeLosesRecords    link.Code = "plan-loses-records"
	codeFailoverUnasked link.Code = "plan-failover-not-asked"
	codeUnscriptable    link.Code = "plan-name-breaks-script"
	codeDamaged         link.Code = "plan-has-damaged-topic"
	codeSourceAnswers   link.Code = "plan-source-answers"
	codeCountsFirst     link.Code = "plan-counts-first"
	codeDryRunRejected  link.Code = "plan-dry-run-rejected"
	codeOtherCluster    link.Code = "wanted-on-other-cluster"
	codeWhichCluster    link.Code = "wanted-cluster-unclear"
	codeWhichLink       link.Code = "wanted-link-unclear"
	codeNotDefined      link.Code = "listed-not-wanted"
	codeNotCompared     link.Code = "wanted-not-compared"
	codeUnresolved      link.Code = "wanted-unresolved"
	codeNotApplied      link.Code = "wanted-not-applied"
	codeInvalid         link.Code = "wanted-invalid"
)

var findingCodes = []Code{
	{string(codeLinkError), ofFinding, "a link reports an error", "Run linkctl explain with the error's code.", linkState},
	{string(codeLinkPaused), ofFinding, "a link is paused, and copies nothing", "To resume it, set cluster.link.paused=false.", linkState},
	{string(codeLinkUnavailable), ofFinding, "a link can't reach the other cluster", "Repair the connection, or fail its mirror topics over. An INBOUND half also needs the other half, with the same id.", linkState},
	{string(codeLinkFailed), ofFinding, "a link has failed, and does not continue by itself", "Correct its configs, or create it again.", linkState},
	{string(codeLinkRemnant), ofFinding, "a deleted source-initiated link has left a remnant, or a link exists only on the other cluster", "Create the half on this cluster if the link needs one.", linkState},
	{string(codeLinkToItself), ofFinding, "a link connects a cluster to itself", "Create it again with the other cluster's address.", ownRule},
	{string(codeStateUnknown), ofFinding, "a link, mirror topic or partition has a state that is not known here", "List it again, or update linkctl.", ownRule},
	{string(codeTaskError), ofFinding, "a task of a link reports an error", "Run linkctl explain with the error's code.", taskEnum},
	{string(codeSyncIdle), ofFinding, "a sync is enabled, but its filters select nothing", "Set the filters, or disable the sync.", "ISS confluentinc/cli#3072"},
	{string(codeMirrorPaused), ofFinding, "a mirror topic is paused", "To continue, resume it.", statuses},
	{string(codeMirrorFailed), ofFinding, "a mirror topic or partition has failed", "Remove the cause. A failover makes the topic writable.", statuses},
	{string(codeMirrorPending), ofFinding, "a mirror topic has not reached its next status yet", "List its state transition errors.", statuses},
	{string(codeMirrorLoss), ofFinding, "a mirror topic has missed records or deletions, so it can't be promoted or reversed", cureLoss, ownRule},
	{string(codeMirrorReason), ofFinding, "a mirror topic reports why it is not up to date, or a loss that holds up no promotion", "Read the text of the finding.", ownRule},
	{string(codeMirrorLags), ofFinding, "a mirror topic has not copied all records", "Wait, or stop the producers of the source topic.", ownRule},
	{string(codeLagUnknown), ofFinding, "nothing was fetched for a partition, so its lag is unknown", "List it again in a minute.", ownRule},
	{string(codeKafkaMirror), ofFinding, "a remark about a cluster mirror of Apache Kafka", "Read the text of the finding.", ownRule},
	{string(codeNextPage), ofFinding, "a list has a next page, which no listing contains", cureNextPage, "OAS 20239-20280"},
	{string(codeRejected), ofFinding, "the API rejected a request, or a command failed", "Correct the cause that the message names.", ownRule},
	{string(codeNotAuthorized), ofFinding, `a request was rejected with "Not authorized" or "Cluster authorization failed"`, cureNotAuthorized, "TF issue #287; DOC-CL"},
	{string(codeLinkExists), ofFinding, `a new link was rejected with "link already exists"`, cureLinkExists, "OAS 19753"},
	{string(codeNothingSelected), ofFinding, "a name or pattern of an option matches nothing", "Use a name from the listings or definitions.", ownRule},
	{string(codeNotListed), ofFinding, "the listings lack something that a plan needs", "Add the output of the command in the hint.", ownRule},
	{string(codeWhichOutage), ofFinding, "it is unknown whether a link can reach the other cluster", "If it can't, add --unreachable=LINK.", ownRule},
	{string(codeLinkWithoutID), ofFinding, "no listing has the id of a link, so a script recognizes the cluster only by its topics", "Add the list of links to the listings.", ownRule},
	{string(codeNoWay), ofFinding, "no allowed steps lead to the goal", "Remove the obstacle in the hint, or choose another goal.", ownRule},
	{string(codeBrokenHalf), ofFinding, "a topic is not reversed, because the half on the other cluster is paused, unavailable or failed", "Resume or repair that half, list both clusters, and plan again.", "KCP2 linkhealth_e2e_test.go"},
	{string(codeLateInbound), ofFinding, "a plan creates an INBOUND half, although its OUTBOUND half exists", cureLateInbound, ownRule},
	{string(codeACLSyncStaysOff), ofFinding, "a plan does not turn the ACL sync of a link on, because a mirror topic is not listed as ACTIVE, so production may run on the listed cluster", "If clients run on that cluster, set acl.sync.enable=false in the definition. If the other cluster has the right ACLs, set acl.sync.enable and acl.filters manually.", ownRule},
	{string(codeStartsACLSync), ofFinding, "a plan creates a link whose ACL sync replaces ACLs of the listed cluster", "If clients run on that cluster, as after a failover, set acl.sync.enable=false in the definition.", ownRule},
	{string(codeLosesRecords), ofFinding, "the way to the goal deletes records", "Count them with the dry run, save them, and add --accept-loss.", "OAS 12160"},
	{string(codeFailoverUnasked), ofFinding, "only a failover makes a topic writable now, and nobody has asked for one", "To fail over, add --unreachable=LINK. To wait for the link and promote, add --no-failover.", ownRule},
	{string(codeUnscriptable), ofFinding, "a script could not find the name of a link in the output of its tool", cureUnscriptable, ownRule},
	{string(codeDamaged), ofFinding, "a plan makes a topic writable that has FAILED or has missed records", "Note the topic: afterwards no listing may show that.", ownRule},
	{string(codeSourceAnswers), ofFinding, "a plan fails over although the other cluster answers, and only rejects the link's credentials", cureSourceAnswers, ownRule},
	{string(codeCountsFirst), ofFinding, "a plan that counts records has no steps that change anything", "Plan again with the output of the count.", ownRule},
	{string(codeDryRunRejected), ofFinding, "the dry run of a truncation was rejected", "Correct the cause that the message names.", "OAS 12160"},
	{string(codeOtherCluster), ofFinding, "a definition is for another cluster than the listings", "Run a separate plan for that cluster.", ownRule},
	{string(codeWhichCluster), ofFinding, "it is unknown whether a definition is for the listed cluster", "Add --cluster, and --resolve for an expression or an address; or pass only the definitions of that cluster.", ownRule},
	{string(codeWhichLink), ofFinding, "a definition does not name its link", "Name it with --link.", ownRule},
	{string(codeNotDefined), ofFinding, "a link, config or status is in no definition, and stays as it is", "Add it to a definition, or change it yourself.", ownRule},
	{string(codeNotCompared), ofFinding, "a wanted value is not compared, because listings hide it or Terraform ignores it", "Set it yourself if it has changed.", ownRule},
	{string(codeUnresolved), ofFinding, "a definition has an expression instead of a value, or a part that was not read", "Fill in the values; for Terraform, pass the output of terraform show -json for a plan.", ownRule},
	{string(codeNotApplied), ofFinding, "arguments or other files might change a definition, or a plan of Terraform deletes a link or a mirror topic", "For a deletion, read Terraform's own output before you apply its plan. Otherwise pass " + finishedDefinition, ownRule},
	{string(codeInvalid), ofFinding, "a wanted value would be rejected, or the tool can't send it", "Correct it: linkctl check shows all problems of a definition.", ownRule},
}
