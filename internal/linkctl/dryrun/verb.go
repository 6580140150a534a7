package dryrun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// verb checks a verb, and applies it to the topics that it names.
func (w *world) verb(v link.Verb, o *operation) {
	req := cmp.Or(o.AlterMirrors, &link.AlterMirrorsRequest{})
	w.checkWithLink(o, func(current *validate.Current) validate.Problems { return validate.AlterMirrors(current, v, req) })
	w.checkLagWasRead(v, o)
	w.checkLossWasCounted(v, o)
	w.checkRelease(v, o)

	names := o.Names()
	allNamed := len(names) > 0 && req.Pattern == ""
	for _, t := range names {
		at := cmp.Or(t.Offset, o.Start)
		switch {
		case !isOneName(t.Name):
			allNamed = false
		case o.Before != "":
			w.checkProviderTransition(v, o.Operation, t.Name, at)
		default:
			w.applyVerb(v, o, t.Name, at)
		}
	}
	if !allNamed && !o.ValidateOnly {
		w.forgetStatuses(o, func(string) bool { return true })
	}
}

func irreversible(v link.Verb) bool {
	return v == link.Promote || v == link.Failover || v == link.TruncateAndRestore
}

// checkLagWasRead reports the first promotion or failover, unless something before it may have checked the lag.
func (w *world) checkLagWasRead(v link.Verb, o *operation) {
	if o.ValidateOnly {
		w.lagChecked = true
	}
	if w.lagChecked || o.declared || v != link.Promote && v != link.Failover {
		return
	}

	w.lagChecked = true
	w.addWithoutLook(o, string(v)+" can't be undone, and no command before it checks the mirror lag",
		"Describe the mirror topic and compare its lag first, or run the verb with --dry-run or validate_only=true.")
}

// checkLossWasCounted reports the first restore, unless the dry run of a restore precedes it. No lag shows how many
// records a restore deletes.
func (w *world) checkLossWasCounted(v link.Verb, o *operation) {
	if v != link.TruncateAndRestore || w.lossCounted || o.declared {
		return
	}

	w.lossCounted, w.lagChecked = true, true
	if !o.ValidateOnly {
		w.addWithoutLook(o, string(v)+" can't be undone, and no dry run before it counts the records that it deletes",
			"Run the verb with --dry-run or validate_only=true first, and read messages_truncated.")
	}
}

func (w *world) addWithoutLook(o *operation, message, hint string) {
	allShown := !o.guide && o.stretch == 0
	w.addWeighed(evidence.StateUnless(allShown), "operation-without-a-look", o.Start, "", message, hint)
}

// checkRelease reports a verb that the release lacks, or with which it may lose data.
func (w *world) checkRelease(v link.Verb, o *operation) {
	e := w.opts.Edition
	if e.Product != link.Platform || e.Major == 0 {
		return
	}
	for _, r := range contract.Releases() {
		switch {
		case r.Verb != v || !r.Has(fmt.Sprintf("%d.%d", e.Major, e.Minor)):
		case r.Missing:
			w.add("verb-not-in-release", o.Start, "", string(v)+" needs Confluent Platform "+r.Fixed+", this is "+e.String(), "Upgrade the cluster to "+r.Fixed+" or newer.")
		default:
			w.add("restore-loses-data", o.Start, "", string(v)+" "+r.Harm+" in releases "+r.First+" to "+r.Last, "Use "+r.Fixed+" or newer.")
		}
	}
}

// applyVerb applies a verb to one topic, and reports if the topic's known state does not allow it.
func (w *world) applyVerb(v link.Verb, o *operation, name string, at link.Offset) {
	after := &topic{request: o.request, name: name}
	if !hasPlaceholder(o.Link) {
		after.link = o.Link
	}
	if irreversible(v) {
		after.verb = v
	}

	before := w.known(o.request, name)
	switch {
	case before == nil:
		w.checkSpelling(o, name, at)
	case before.verb == link.TruncateAndRestore && v == link.Failover && !o.ValidateOnly:
		w.add("failover-while-restoring", at, "", "the mirror topic "+quote(name)+" is still being restored: a failover now loses the records that are not copied yet",
			"Wait until the mirror topic is ACTIVE and its lag is 0.")
	case before.status != "":
		to, refusal := next(before.status, v)
		if refusal != nil {
			message := fmt.Sprintf("%s is rejected, because mirror topic %s is %s at this point: %s", v, quote(name), before.status, refusal.Message(name, cmp.Or(o.Link, "LINK")))
			w.add("operation-refused-in-state", at, "", message, legal(before.status))
			return
		}
		after.status, after.link = to, before.link
	}
	if o.ValidateOnly {
		return
	}

	w.record(after)
	switch v {
	case link.TruncateAndRestore:
		w.restoring = append(w.restoring, after)
	case link.ReverseAndStart, link.ReverseAndPause: // they change the topic of the other cluster, too
		for _, t := range w.topics[name] {
			t.forget()
		}
	}
}

// checkSpelling reports a name that is that of a mirror topic which the file creates, with swapped letters. Other similar
// names, such as carts and cards, are often right.
func (w *world) checkSpelling(o *operation, name string, at link.Offset) {
	if len(w.topics[name]) > 0 || o.Link == "" {
		return
	}

	letters := func(s string) string { return string(slices.Sorted(slices.Values([]byte(s)))) }
	var names []string
	mirrors := w.mirrorsOf[o.Link]
	for _, t := range mirrors[:min(len(mirrors), maxSameName)] {
		if t.status != "" && letters(t.name) == letters(name) && stem(t.name) != stem(name) && w.mayShare(o.request, t.request) {
			names = append(names, t.name)
		}
	}
	if near := spelling.Nearest(name, names...); near != "" {
		w.add("operation-on-unknown-mirror", at, "", "the file creates no mirror topic "+quote(name)+"; did you mean "+quote(near)+"?", "Change the name to "+near+".")
	}
}

// providerAllows are the changes of status that Terraform's provider makes
// (TF resource_kafka_mirror_topic.go).
var providerAllows = map[link.MirrorStatus][]link.Verb{
	link.MirrorActive: {link.Pause, link.Promote, link.Failover},
	link.MirrorPaused: {link.Resume, link.Promote, link.Failover},
}

// checkProviderTransition checks a change whose status before is in the plan.
func (w *world) checkProviderTransition(v link.Verb, o *reader.Operation, name string, at link.Offset) {
	if slices.Contains(providerAllows[o.Before], v) {
		return
	}
	message := "Terraform's provider can't run " + string(v) + " on a mirror topic that is " + string(o.Before)
	hint := "Leave the status as it is."
	stored := o.Before
	if stored.Overlay() {
		stored = link.MirrorActive
	}

	switch _, refusal := next(stored, v); {
	case o.Before.Overlay() && v != link.Failover: // only a failover needs no working link
		message += ", which shows the state of its link"
		hint = "Resume or repair the link, and plan again when the topic is ACTIVE."
	case refusal == nil:
		message += ", although the service accepts it"
		hint = "Run: " + verbCommand(v, o, name) + "; then update Terraform's state with terraform apply -refresh-only."
	default:
		message += ", and the service rejects it: " + refusal.Message(name, cmp.Or(o.Link, "LINK"))
	}
	w.add("provider-refuses-transition", at, reader.StatusPointer, message, hint)
}

// verbCommand returns the command of the Confluent CLI that runs a verb on one topic.
func verbCommand(v link.Verb, o *reader.Operation, topic string) string {
	word := func(name, otherwise string) string {
		if name == "" || len(name) > link.MaxTopicLength || !kafkaname.IsPlain(name) {
			return otherwise
		}
		return name
	}

	command := "confluent kafka mirror " + string(v) + " " + word(topic, "TOPIC") + " --link " + word(o.Link, "LINK")
	if o.LocalCluster != "" {
		command += " --cluster " + word(o.LocalCluster, "CLUSTER")
	}
	return command
}

// next returns the status after a verb, under any facts that allow it, or the rejection
// if there are none. An empty status is unknown.
func next(status link.MirrorStatus, v link.Verb) (to link.MirrorStatus, refusal *fsm.Verdict) {
	states := []link.MirrorStatus{status}
	if status == link.MirrorPendingStopped { // a stop goes on by itself, and the file may wait for it
		states = []link.MirrorStatus{link.MirrorStopped, status}
	}
	for _, s := range states {
		cell := rowsOfService(s, v)
		for i := range cell {
			switch cell[i].Verdict {
			case fsm.Accept:
				switch to := link.MirrorStatus(cell[i].To); to {
				case link.MirrorActive, link.MirrorPaused, link.MirrorPendingStopped:
					return to, nil
				}
				return "", nil // it goes on by itself
			case fsm.Noop:
				return status, nil
			}
		}
	}
	refused := fsm.Mirror().Next(fsm.State(states[0]), fsm.Event(v), 0)
	return status, &refused
}

// rowsOfService returns the rows of a verb without those for an interrupted restore and for giving up a reverse, which only
// package store has.
func rowsOfService(s link.MirrorStatus, v link.Verb) []fsm.Outcome {
	cell := fsm.Mirror().Cell(fsm.State(s), fsm.Event(v))
	return slices.DeleteFunc(cell, func(o fsm.Outcome) bool { return o.Guard.Need&(fsm.Interrupted|fsm.Stalled) != 0 })
}

func legal(status link.MirrorStatus) string {
	var names []string
	for _, v := range link.Verbs() {
		if slices.ContainsFunc(rowsOfService(status, v), func(o fsm.Outcome) bool { return o.Verdict == fsm.Accept }) {
			names = append(names, string(v))
		}
	}
	return "Remove the verb, or wait until the topic has a status that allows it. Possible in this status: " + strings.Join(names, ", ") + "."
}
