package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Losses has what a mirror topic has missed. Copies of a [Mirror] share it, so it must not be modified.
type Losses struct {
	_ struct{}

	// List has the losses that have not passed. A partition has one of each kind at most, and one that is being skipped.
	List []Loss
	// Suspicion says why the suspected losses of List are suspected. Other describes a proved or suspected loss without
	// offsets, as earlier versions have stored it. Permanent describes the accepted losses that can't pass.
	Suspicion, Other, Permanent string
	// Found are the ends of the source when a proved or suspected loss was last found. [Cluster.AcceptLoss] makes them
	// Accepted: losses below those are accepted as soon as they are found.
	Found, Accepted SourceEnds
	// Passed has the offsets of the last loss that has passed, at PassedAt. Its Count is that of all passed losses.
	Passed   Loss
	PassedAt time.Time
}

// Loss is a range of one partition in which a mirror topic lacks records. It is a comparable value.
type Loss struct {
	// Kind is empty for offsets that are being skipped by a partition which is to start after them. They count as
	// passed once that start has been seen, and as proved otherwise.
	Kind      link.LossKind
	Partition int
	// From is the first offset, and To the offset after the last. Count is how many of them are lost; it is 0 for a
	// suspected loss.
	From, To, Count int64
	// Skipping is set until the mirror topic has been seen to end at or after To, which can still change.
	Skipping bool
}

// SourceEnds are the end offsets that a source topic had at a time. The zero value has none.
type SourceEnds struct {
	Offsets []int64
	At      time.Time
}

// LossKind returns the kind of the worst loss of a mirror topic, or "" if it has none. A text in Loss that Losses does
// not explain is a proved loss, unless it speaks of deleted keys.
func (s CopyState) LossKind() link.LossKind {
	l := cmp.Or(s.Losses, &Losses{})
	untyped := l.Other
	if !l.isOpen() {
		untyped = s.Loss
	}

	switch {
	case l.has(link.LossProved), untyped != "" && !strings.HasPrefix(untyped, textSuspected):
		return link.LossProved
	case l.has(link.LossSuspected), untyped != "":
		return link.LossSuspected
	case l.has(link.LossAccepted), l.Permanent != "":
		return link.LossAccepted
	case l.Passed.Count > 0:
		return link.LossPassed
	}
	return ""
}

func (l *Losses) has(kind link.LossKind) bool {
	return slices.ContainsFunc(l.List, func(loss Loss) bool { return loss.Kind == kind })
}

// isOpen reports whether l has a proved or suspected loss. l may be nil.
func (l *Losses) isOpen() bool {
	return l != nil && (l.Other != "" || l.has(link.LossProved) || l.has(link.LossSuspected))
}

// textSuspected is also how earlier versions began the text of a suspected loss.
const textSuspected = "it may have keys that the compacted source topic has deleted"

// openText describes the proved and suspected losses.
func (l *Losses) openText() string {
	return joinTexts(l.holesText(link.LossProved), l.Other, l.suspicionText())
}

func (l *Losses) suspicionText() string {
	i := slices.IndexFunc(l.List, func(loss Loss) bool { return loss.Kind == link.LossSuspected })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf("%s: %s; it has copied partition %d from offset %d since", textSuspected, l.Suspicion, l.List[i].Partition, l.List[i].From)
}

// holesText describes the first hole of a kind, and counts the partitions that have one.
func (l *Losses) holesText(kind link.LossKind) (text string) {
	partitions := map[int]bool{}
	for _, loss := range l.List {
		if loss.Kind != kind {
			continue
		}
		partitions[loss.Partition] = true
		if text != "" {
			continue
		}

		some := ""
		if loss.Count < loss.To-loss.From {
			some = fmt.Sprint(loss.Count, " of ")
		}
		text = fmt.Sprintf("the source topic has removed %sthe offsets %d to %d of partition %d before they were copied", some, loss.From, loss.To-1, loss.Partition)
	}

	if len(partitions) > 1 {
		text += fmt.Sprintf(" (%d partitions lack records)", len(partitions))
	}
	return text
}

func joinTexts(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), "; ")
}

// isValid reports whether a topic can have these offsets. l may be nil.
func (l *Losses) isValid() bool {
	if l == nil {
		return true
	}
	isWrong := func(loss Loss) bool {
		return !slices.Contains(storedLossKinds, loss.Kind) || !validCount(loss.Partition) || loss.From < 0 || loss.To < loss.From || loss.Count < 0
	}
	return !slices.ContainsFunc(l.List, isWrong) && !isWrong(l.Passed) && validOrUnknownOffsets(l.Found.Offsets) && validOrUnknownOffsets(l.Accepted.Offsets)
}

// asStored returns a copy of l with the texts and times that a record can have.
func (l *Losses) asStored() *Losses {
	if l == nil {
		return nil
	}
	stored := *l
	stored.List = slices.Clone(l.List)
	stored.Suspicion, stored.Other, stored.Permanent = reportedText(l.Suspicion), reportedText(l.Other), reportedText(l.Permanent)
	stored.Found = SourceEnds{slices.Clone(l.Found.Offsets), timeOf(millis(l.Found.At))}
	stored.Accepted = SourceEnds{slices.Clone(l.Accepted.Offsets), timeOf(millis(l.Accepted.At))}
	stored.PassedAt = timeOf(millis(l.PassedAt))
	return &stored
}

// setLossText makes Loss describe the open losses of a reported state, which follows the stored one. A text that does not
// come from the stored Losses stays open until an operator accepts it.
func (s *CopyState) setLossText(stored *CopyState) {
	if stored.Losses.isOpen() && s.Losses != nil && s.Loss == stored.Loss {
		s.Loss = ""
	}
	if s.Losses.isOpen() {
		s.Losses.Other = cmp.Or(s.Losses.Other, s.Loss)
		s.Loss = reportedText(s.Losses.openText())
	}
}

// AcceptLoss accepts the proved and suspected losses of a mirror topic. The topic can then be promoted with its last sync,
// and a promotion that waits for a loss goes on. It can't be reversed, unless each accepted loss passes.
//
// revision is the [Mirror].Revision at which the operator has seen the losses; if the topic has changed since, the error
// matches [kv.ErrConflict]. The call covers the offsets up to the ends that the source had when those losses were found.
// A loss beyond them holds up verbs again. Without a proved or suspected loss, the call changes nothing.
//
// The [Authorizer] is asked as for a failover, and every [fsm.Policy] allows the call. The API has no such operation, so
// offer it in your server's own administration. The error also matches ErrInvalidRequest, ErrLinkNotFound,
// ErrMirrorNotFound, ErrUnauthorized or [fsm.ErrRejected].
func (c *Cluster) AcceptLoss(ctx context.Context, linkName, topic string, revision kv.Revision) (m Mirror, err error) {
	action := Action{Operation: link.Operation(link.Failover), Link: linkName, Topic: topic}
	ctx, end := c.trace(ctx, action)
	defer func() { end(err) }()

	for _, a := range [...]Action{{Operation: action.Operation, Link: linkName}, action} {
		if err := c.authorize(ctx, a); err != nil {
			return Mirror{}, err
		}
	}
	if err := checkTopic(topic); err != nil {
		return Mirror{}, err
	}
	if revision <= 0 {
		return Mirror{}, badRequest("Name the revision of topic '%s' whose losses are to be accepted.", topic)
	}

	e := fsm.MirrorEvent{Name: fsm.EventAcceptLoss}
	err = c.onTopic(ctx, c.byLinkName(linkName, topic), e, &WriteOptions{IfRevision: revision}, func(a *topicChange) error {
		_, err := c.applyEvent(ctx, a)
		if err != nil || a.after.Copy.Loss == "" {
			m = a.after.Mirror
			return err
		}
		a.after.Copy.accept()
		m, err = c.writeMirror(ctx, a)
		return err
	})
	if err != nil {
		return Mirror{}, err
	}
	return m, nil
}

// accept makes the open losses accepted ones.
func (s *CopyState) accept() {
	l := cmp.Or(s.Losses.asStored(), &Losses{})
	if !l.isOpen() {
		l.Other = s.Loss
	} else if l.Found.Offsets != nil {
		l.Accepted = l.Found
	}

	l.Permanent = reportedText(joinTexts(l.Other, l.suspicionText(), l.Permanent))
	l.List = slices.DeleteFunc(l.List, func(loss Loss) bool { return loss.Kind == link.LossSuspected })
	for i := range l.List {
		if l.List[i].Kind == link.LossProved {
			l.List[i].Kind = link.LossAccepted
		}
	}
	l.Suspicion, l.Other, l.Found = "", "", SourceEnds{}
	s.Loss, s.Losses = "", l
}

// lossReasons returns the messages of the API about the losses of a mirror topic.
func (c *Cluster) lossReasons(m *Mirror) (reasons []link.LinkTaskError) {
	add := func(kind link.LossKind, format string, args ...any) {
		reasons = append(reasons, link.LinkTaskError{ErrorCode: link.TaskErrorUnknown, ErrorMessage: string(kind) + ": " + fmt.Sprintf(format, args...)})
	}
	if m.Copy.Loss != "" {
		add(m.Copy.LossKind(), "The mirror topic is incomplete: %s.%s", m.Copy.Loss, c.wayOutOfLoss(&m.State))
	}

	l := cmp.Or(m.Copy.Losses, &Losses{})
	if accepted := joinTexts(l.holesText(link.LossAccepted), l.Permanent); accepted != "" {
		add(link.LossAccepted, "The mirror topic can be promoted, but not reversed: %s.", accepted)
	}
	if p := l.Passed; p.Count > 0 {
		add(link.LossPassed, "Consumers of the mirror topic have missed %d offsets that the source removed before they were copied, "+
			"last the offsets %d to %d of partition %d at %s. The topic now starts after them, so no verb is held up.",
			p.Count, p.From, p.To-1, p.Partition, l.PassedAt.UTC().Format(time.RFC3339))
	}
	return reasons
}

// wayOutOfLoss returns the sentence that follows the text of a proved or suspected loss.
func (c *Cluster) wayOutOfLoss(s *fsm.MirrorState) string {
	switch {
	case s.Status == link.MirrorFailed, s.Verb == fsm.FailingOver:
		return ""
	case s.Verb == fsm.Promoting && c.opts.Policy.Strict: // it rejects the failover
		return " Accept the loss on the server, or delete the mirror topic and create it again."
	}
	return " Accept the loss on the server, request a failover, or delete the mirror topic and create it again."
}
