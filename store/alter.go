package store

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// MirrorResult is the result of a request that creates or changes a mirror topic.
type MirrorResult struct {
	// Mirror is the mirror topic after the request, or as it would be then. After a verb, its
	// status changes later.
	Mirror
	// Problems are all problems of the request. The slice belongs to the caller.
	Problems validate.Problems
	// Truncated is the part that truncate-and-restore will remove, nil if unknown.
	Truncated []link.PartitionTruncation
}

// AlterMirror requests a verb for one topic: a mirror topic, or an ordinary one that is
// to be restored. The status changes later, when the host reports events. For many
// topics, by name or by a pattern, see [Cluster.Do].
//
// The error matches ErrInvalidRequest, ErrLinkNotFound, ErrUnauthorized or
// [fsm.ErrRejected], and for a mirror of another link ErrMirrorNotFound or ErrTopicExists.
func (c *Cluster) AlterMirror(ctx context.Context, linkName, topic string, verb link.Verb, opts *WriteOptions) (MirrorResult, error) {
	var result MirrorResult
	var refused error
	req := &link.AlterMirrorsRequest{Names: []string{topic}}
	problems, err := c.alterMirrors(ctx, linkName, verb, req, opts, func(_ string, m MirrorResult, err error) {
		result, refused = m, err
	})
	result.Problems = problems
	return result, cmp.Or(err, refused)
}

// alterMirrors requests a verb for several topics and passes each result to tell, in
// the order of the names, or of the mirror topics that the pattern matches as a whole.
// The problems and the error concern the request as a whole.
//
// The Authorizer is asked about the link before anything is read, and then about each
// topic. A topic that it denies is only reported if the caller named it.
func (c *Cluster) alterMirrors(ctx context.Context, linkName string, verb link.Verb, req *link.AlterMirrorsRequest, opts *WriteOptions, tell func(topic string, m MirrorResult, err error)) (problems validate.Problems, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if !verb.Known() {
		return nil, badRequest("%q is not a verb of mirror topics.", string(verb))
	}
	op, counted := link.Operation(verb), false
	err = c.operation(ctx, op, linkName, "", func(ctx context.Context) error {
		l, err := c.readLink(ctx, linkName)
		if err != nil {
			return err
		}
		problems = validate.AlterMirrors(l.current(), verb, req)
		names, err := c.namesOf(ctx, &l, req)
		r := verbRequest{c: c, link: l, verb: verb, options: valueOrZero(opts)}
		for group := range slices.Chunk(names, c.groupSize()) {
			counted = true
			verbs := r.alter(ctx, group)
			for i := range verbs {
				v := &verbs[i]
				if req.Pattern == "" || !errors.Is(v.err, ErrUnauthorized) {
					tell(v.topic, v.result, v.err)
				}
			}
		}
		return err
	})
	if !counted {
		c.requested(ctx, op)
	}
	return problems, err
}

// namesOf returns the topics of a request, each once.
func (c *Cluster) namesOf(ctx context.Context, l *linkRecord, req *link.AlterMirrorsRequest) ([]string, error) {
	if err := validate.Findings(req.Findings()).Err(); err != nil {
		return nil, err
	}
	var names []string
	switch {
	case len(req.Names) > 0 && req.Pattern != "":
		return nil, badRequest("Select mirror topics by names or by a pattern, not both.")
	case len(req.Names) > 0:
		seen := make(map[string]bool, len(req.Names))
		return slices.DeleteFunc(slices.Clone(req.Names), func(name string) bool {
			again := seen[name]
			seen[name] = true
			return again
		}), nil
	case req.Pattern == "":
		return nil, badRequest("Select mirror topics by names or by a pattern.")
	}
	pattern, err := regexp.Compile(req.Pattern) // by itself, or a)|(b would close the group below
	if err == nil {
		pattern, err = regexp.Compile("^(?:" + req.Pattern + ")$")
	}
	if err != nil {
		return nil, badMember("/mirror_topic_name_pattern", "The pattern of mirror topics is not a regular expression.")
	}
	for m, err := range c.mirrorsOf(ctx, l, "", "", 0) {
		if err != nil {
			return nil, err
		}
		if pattern.MatchString(m.Topic) {
			names = append(names, m.Topic)
		}
	}
	return names, nil
}

// groupSize returns how many topics of a request are read together.
func (c *Cluster) groupSize() int {
	if c.maxBatch() == 1 {
		return 1 // each topic is finished before the next begins
	}
	return 512
}

// verbRequest is a verb for topics of one link.
type verbRequest struct {
	c       *Cluster
	link    linkRecord
	verb    link.Verb
	options WriteOptions
	// linkOutdated is set if the link must be read again.
	linkOutdated bool
	// peerSilent is set if the peer has not answered in time. It is not asked about further topics.
	peerSilent bool
	// group has the topics in work. They are large, so the next group reuses the memory.
	group []topicVerb
}

// topicVerb is the part of a request that is about one topic.
type topicVerb struct {
	ctx    context.Context // of the topic's operation
	end    func(error)
	topic  string
	result MirrorResult
	err    error

	// These fields belong to the newest attempt. write is nil if there is nothing to write.
	change topicChange
	peer   PeerTopic
	write  *mirrorWrite
}

// alter requests the verb for topics, and returns their results in the same order. They are valid
// until the next call.
func (r *verbRequest) alter(ctx context.Context, topics []string) []topicVerb {
	r.group = slices.Grow(r.group[:0], len(topics))
	verbs := r.group
	defer func() {
		for i := range verbs {
			verbs[i].end(verbs[i].err)
		}
	}()

	open := make([]*topicVerb, 0, len(topics))
	for i, topic := range topics {
		a := Action{Operation: link.Operation(r.verb), Link: r.link.Name, Topic: topic}
		ctx, end := r.c.trace(ctx, a)
		verbs = append(verbs, topicVerb{ctx: ctx, end: end, topic: topic})

		v := &verbs[i]
		v.err = cmp.Or(r.c.admit(ctx, a), checkTopic(topic))
		if v.err == nil {
			open = append(open, v)
		}
	}

	for n := 0; n < attempts && len(open) > 0; n++ {
		r.attempt(ctx, open)
		open = slices.DeleteFunc(open, func(v *topicVerb) bool { return !lostRace(v.err) })
		r.linkOutdated = r.linkOutdated || len(open) > 0
	}
	return verbs
}

// attempt reads the topics, decides about each, and commits the changes. It sets all results.
func (r *verbRequest) attempt(ctx context.Context, verbs []*topicVerb) {
	if len(verbs) == 1 {
		ctx = verbs[0].ctx
	}
	records, err := r.read(ctx, verbs)
	if err != nil {
		for _, v := range verbs {
			v.err = err
		}
		return
	}

	stream := writeStream{open: batch{c: r.c}}
	for i, v := range verbs {
		v.err = r.decide(v, records[i])
		switch {
		case v.write == nil:
		case len(verbs) == 1: // it may share a batch with concurrent calls
			v.err = r.c.commitWrite(ctx, v.write)
			if v.err == nil {
				v.write.committed()
			}
		default:
			stream.add(ctx, v.write)
		}
		if stream.open.closed() {
			stream.flush(ctx)
		}
	}
	stream.flush(ctx)

	// A commit checks that the link is unchanged. The other results need that check, too.
	checkLink := sync.OnceValue(func() error { return r.c.checkUnchanged(ctx, &r.link, nil) })
	for _, v := range verbs {
		switch {
		case v.write == nil:
			v.err = cmp.Or(checkLink(), v.err)
		case len(verbs) > 1:
			v.err = v.write.err
		}
		if v.err != nil {
			continue
		}

		v.result.Mirror = v.change.after.Mirror
		if r.verb == link.TruncateAndRestore {
			v.result.Truncated = r.c.truncation(v.ctx, v.topic, &v.peer)
		}
	}
}

// read returns the records of the topics, and updates the link if necessary.
func (r *verbRequest) read(ctx context.Context, verbs []*topicVerb) ([]kv.Record, error) {
	if r.linkOutdated {
		l, err := r.c.readLink(ctx, r.link.Name)
		if err != nil {
			return nil, err
		}
		r.link, r.linkOutdated = l, false
	}

	id := r.link.ID.String()
	keys := make([]string, len(verbs))
	for i, v := range verbs {
		keys[i] = r.c.key(keyMirror, id, v.topic)
	}
	return r.c.reads.getAll(ctx, keys)
}

// decide applies the verb to the record of a topic, and prepares the write if there is a change.
func (r *verbRequest) decide(v *topicVerb, rec kv.Record) (err error) {
	v.change = topicChange{link: r.link, event: fsm.MirrorEvent{Name: fsm.Event(r.verb)}, options: r.options}
	v.write = nil
	ctx, a := v.ctx, &v.change

	if err := r.c.setTopic(ctx, a, v.topic, rec); err != nil {
		return err
	}
	if v.peer, err = r.verbFacts(ctx, a); err != nil {
		return err
	}
	changed, err := r.c.applyEvent(ctx, a)
	if err != nil || !changed {
		return err
	}

	v.write, err = r.c.prepareWrite(ctx, a)
	return err
}

// verbFacts asks the peer, if a verb depends on it. That it can't be reached is a fact, too.
func (r *verbRequest) verbFacts(ctx context.Context, a *topicChange) (PeerTopic, error) {
	c, verb := r.c, r.verb
	restore := verb == link.TruncateAndRestore
	if !restore && verb != link.ReverseAndStart && verb != link.ReverseAndPause || a.link.Mode != link.ModeBidirectional {
		return PeerTopic{}, nil // the answer does not depend on the peer
	}

	t, err := PeerTopic{}, errPeerSilent
	if !r.peerSilent {
		t, err = c.askPeer(ctx, a)
		r.peerSilent = errors.Is(err, errPeerSilent)
	}
	switch {
	case ctx.Err() != nil:
		return t, ctx.Err()
	case err != nil:
		// This half is bidirectional; whether the other one is, is unknown now. The verb is
		// rejected because the other half does not answer.
		a.event.Facts |= fsm.Bidirectional
		return PeerTopic{}, nil
	}
	a.event.Facts |= fsm.PeerReachable
	a.event.Sequence = t.HighSequence
	stopped := t.Status == link.MirrorStopped
	if !t.OtherLink && (stopped || t.Status == fsm.Regular) {
		a.event.Facts |= fsm.PeerWritable
	}
	if restore {
		a.event.Sequence = t.Sequence
		var mirrored bool
		if mirrored, err = c.mirroredBy(ctx, &t, a.after.Topic); mirrored && stopped && !t.OtherLink {
			a.event.Facts |= fsm.PeerStopped
		}
	}
	return t, err
}

func (c *Cluster) askPeer(ctx context.Context, a *topicChange) (PeerTopic, error) {
	peer, err := c.dial(ctx, &a.link)
	if err != nil {
		return PeerTopic{}, err
	}
	defer peer.release()

	half, both, err := otherHalf(ctx, &a.link, peer)
	if err != nil {
		return PeerTopic{}, err
	}
	if both {
		a.event.Facts |= fsm.Bidirectional
	}
	if half.Prefix != "" {
		a.event.Facts |= fsm.Prefixed // the peer would also reject it
	}
	return c.topicOfPeer(ctx, peer, &a.link, &a.after)
}

// mirroredBy reports whether the stopped topic of the peer was a mirror of this
// cluster's topic, not of a deleted one of the same name. Unknown ids match.
func (c *Cluster) mirroredBy(ctx context.Context, t *PeerTopic, topic string) (bool, error) {
	if t.SourceID == "" {
		return true, nil
	}
	info, err := c.localTopic(ctx, topic)
	return info.ID == "" || info.ID == t.SourceID, err
}

// truncation returns the part that truncate-and-restore removes, nil if the log ends
// are unknown.
func (c *Cluster) truncation(ctx context.Context, topic string, peer *PeerTopic) []link.PartitionTruncation {
	info, err := c.localTopic(ctx, topic)
	if err != nil || len(info.EndOffsets) != len(peer.StopOffsets) {
		return nil
	}
	cuts := make([]link.PartitionTruncation, len(info.EndOffsets))
	for i, end := range info.EndOffsets {
		to := min(end, peer.StopOffsets[i])
		cuts[i] = link.PartitionTruncation{PartitionID: i, OffsetTruncatedTo: to, MessagesTruncated: end - to}
	}
	return cuts
}
