package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// After a reversal or a restore, a topic is writable on exactly one cluster. Loading an earlier export or backup breaks
// that rule, although no duty fails. If the former destination loads it, the two topics mirror each other, and neither
// is writable. If the former source loads it, both topics are writable. The audit in this file finds such topics.

const (
	// whatAudit is the [Failure].What of an audit, and of the topics that it finds.
	whatAudit = "audit"
	// auditWidth is how many topics an audit asks the other cluster about at a time. It is low, so that the other
	// cluster has capacity left for the requests of duties. A lower [Options].Concurrency takes its place.
	auditWidth = 32
	// auditRounds is how many topics of one page an audit asks about, one after another, on each connection. So a page
	// has auditRounds times as many topics as the audit has connections.
	auditRounds = 4
	// auditPeriod is the pause before an audit asks again about the topics in [audit].watched, and before it tries
	// again after errProbeFails.
	auditPeriod = 10 * time.Second
	// samplePeriod is the pause between two samples. A sample is one page of the link's STOPPED topics, of which the
	// audit checks the reversed ones again, because the other cluster may have loaded an old backup since.
	samplePeriod = time.Minute
)

// errProbeFails means that the other cluster does not answer at all, or has another id than the link expects. The
// link's probe will fail too and show that in the link's state, so the audit only waits.
var errProbeFails = errors.New("host: the audit waits for the other cluster")

// audit is the scheduler action that finds the topics of a link about whose roles the two clusters disagree. It first
// asks the other cluster about each mirror topic. That cluster can load an old backup unnoticed at any later time, so
// the audit then keeps asking about reversed topics, a page at a time. It changes no role, because only an operator
// knows which cluster has all records.
type audit struct {
	*host
	link *store.Link

	// next is the token of the next page of mirror topics. listed is set when all pages have been checked.
	next   string
	listed bool
	// nextSample is the token of the next page of STOPPED topics, and sampleDue is when that page is checked.
	nextSample string
	sampleDue  time.Time

	warnings pacing.Warnings

	mu sync.Mutex
	// watched has the topics about which the audit must ask again. Err is set if the clusters disagree about the topic,
	// and nil while that is undecided.
	watched map[string]Failure
}

// auditDelay is how long after the first probe of its link an audit begins. The probe has usually ended by then, and
// the audit is not needed if it has made the link UNAVAILABLE.
const auditDelay = time.Second

// startAudit restarts the audit of a link, or ends it. Only an ACTIVE link has an audit, and only if it is
// bidirectional without a prefix: the topics of other links never change their roles while they keep their ids.
func (f *follower) startAudit(l *store.Link) {
	id := scheduler.Subject{Kind: subjectAudit, Name: l.Name}
	if l.Mode != link.ModeBidirectional || l.Prefix != "" || l.Displayed() != link.LinkActive {
		f.links.setAudit(l.Name, nil)
		f.tasks.Replace(id)
		return
	}

	a := &audit{host: f.host, link: l, watched: map[string]Failure{}}
	afterProbe := max(time.Until(f.nextProbe), 0) % shared.ProbePeriod(l)
	f.links.setAudit(l.Name, a)
	f.tasks.Replace(id, &scheduler.Task{Action: a, Delay: afterProbe + auditDelay})
}

func (u *audit) Describe() scheduler.Description {
	return scheduler.Description{What: whatAudit, Link: u.link.Name, LimitsCalls: true, Fallback: true}
}

func (u *audit) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	step := u.checkWatched
	switch {
	case !u.listed:
		step = u.checkNextPage
	case time.Until(u.sampleDue) <= 0:
		step = u.checkNextSample
	}

	switch err := step(ctx, a); {
	case err == errProbeFails:
		return scheduler.Pause(auditPeriod), nil
	case err != nil, !u.listed:
		return 0, err
	case len(u.watchedTopics()) > 0:
		return scheduler.Pause(auditPeriod), nil
	}
	return scheduler.Pause(max(time.Until(u.sampleDue), 0)), nil
}

func (u *audit) width() int { return min(auditWidth, u.opts.Concurrency) }

func (u *audit) checkNextPage(ctx context.Context, a *scheduler.Attempt) error {
	page, err := u.readPage(ctx, a, "", u.next)
	if err != nil {
		return err
	}

	err = u.check(ctx, a, page.Mirrors)
	if err != errProbeFails { // go on after an error: the failed topic stays watched, and must not block later pages
		u.next, u.listed = page.Next, page.Next == ""
		u.sampleDue = time.Now().Add(samplePeriod)
	}
	return err
}

func (u *audit) checkNextSample(ctx context.Context, a *scheduler.Attempt) error {
	page, err := u.readPage(ctx, a, link.MirrorStopped, u.nextSample)
	if err != nil {
		return err
	}
	u.nextSample, u.sampleDue = page.Next, time.Now().Add(samplePeriod)

	known := len(u.failures())
	err = u.check(ctx, a, page.Mirrors)
	if len(u.failures()) > known { // an old backup usually affects more than one page, so all topics are checked again
		u.listed = false
	}
	return err
}

func (u *audit) readPage(ctx context.Context, a *scheduler.Attempt, status link.MirrorStatus, after string) (store.MirrorPage, error) {
	page, err := scheduler.Result(ctx, a, u.opts.storeTimeout(), func(ctx context.Context) (store.MirrorPage, error) {
		query := store.MirrorQuery{Link: u.link.Name, Status: status, After: after, Limit: auditRounds * u.width()}
		return u.seam.ReadMirrors(ctx, query)
	})
	return page, shared.MarkOvertaken(err)
}

func (u *audit) checkWatched(ctx context.Context, a *scheduler.Attempt) error {
	for topics := range slices.Chunk(u.watchedTopics(), auditRounds*u.width()) {
		mirrors := make([]store.Mirror, len(topics))
		err := shared.Worst(a.ForEach(ctx, len(topics), u.width(), func(i int) (err error) {
			mirrors[i], err = u.readMirror(ctx, topics[i])
			return err
		}))
		if err == nil {
			err = u.check(ctx, a, mirrors)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readMirror reads a mirror topic of the link from the store. If there is none, the result has only the topic's name.
func (u *audit) readMirror(ctx context.Context, topic string) (store.Mirror, error) {
	ctx, cancel := context.WithTimeout(ctx, u.opts.storeTimeout())
	defer cancel()

	m, err := u.seam.ReadMirror(ctx, u.link.Name, topic)
	if errors.Is(err, store.ErrMirrorNotFound) {
		return store.Mirror{Topic: topic}, nil
	}
	return m, shared.MarkOvertaken(err)
}

// check asks the other cluster about the source topic of each of mirrors that is a mirror topic or was reversed, and
// compares the roles of the two topics. A topic stays in u.watched, so that the audit asks again, if the clusters
// disagree about it, if its role is just changing, or if there was no answer.
func (u *audit) check(ctx context.Context, a *scheduler.Attempt, mirrors []store.Mirror) error {
	var open []store.Mirror
	for _, m := range mirrors {
		switch status := m.State.Status; {
		case m.LinkID == u.link.ID && (isMirror(status) || m.State.Cause == fsm.Reversed):
			u.watch(m.Topic, nil)
			open = append(open, m)
		case m.LinkID == u.link.ID && becomesMirror(status):
			u.watch(m.Topic, nil)
		default:
			u.forget(m.Topic)
		}
	}
	if len(open) == 0 {
		return nil
	}

	sources := make([]store.PeerTopic, len(open))
	errs, err := u.askAboutEach(ctx, a, u.link, len(open), u.width(), func(ctx context.Context, peer store.Peer, i int) (err error) {
		sources[i], err = peer.PeerTopic(ctx, u.link.ID, open[i].SourceTopic)
		return err
	})
	if err != nil {
		return errProbeFails
	}

	return shared.Worst(a.ForEach(ctx, len(open), u.width(), func(i int) error {
		if errs[i] != nil {
			return fmt.Errorf("%w: the other cluster does not answer about topic %q: %s", store.ErrNotYet, open[i].Topic, errs[i].Error())
		}
		if open[i].State.Cause == fsm.Reversed {
			u.compareReversed(ctx, a, &open[i], &sources[i])
			return nil
		}
		return u.compareMirror(ctx, a, &open[i], &sources[i])
	}))
}

var (
	errReversalLost  = errors.New("the topic was reversed, but is writable on both clusters: the other cluster's store is older than the reversal")
	errFenceReleased = errors.New("the topic was reversed, but is writable on both clusters: the other cluster has released its fence")
)

// compareReversed checks a topic m that a reversal has made writable; source is its former source. It reports a
// disagreement if that topic is writable too, and has never become the mirror topic of m. A lower sequence number than
// that of m shows this: a mirror topic gets the number of its source, and keeps it even if the topic or its half is
// deleted.
func (u *audit) compareReversed(ctx context.Context, a *scheduler.Attempt, m *store.Mirror, source *store.PeerTopic) {
	switch {
	case !isWritableSource(m, source) || source.Sequence >= m.State.Sequence:
		u.forget(m.Topic)
	case source.HighSequence >= m.State.Sequence:
		u.report(ctx, a, m.Topic, errFenceReleased)
	default:
		u.report(ctx, a, m.Topic, errReversalLost)
	}
}

// isWritableSource reports whether source is the topic that m mirrors or mirrored, and accepts records of producers.
func isWritableSource(m *store.Mirror, source *store.PeerTopic) bool {
	return source.LinkID == m.LinkID && fsm.Writable(source.Status) && !source.OtherLink && !topics.IDsDiffer(source.ID, m.SourceID)
}

// compareMirror checks the mirror topic m against its source topic, which was read after m. It reports a disagreement
// if the two topics mirror each other. If the roles agree but the source has a higher sequence number, m gets that
// number.
func (u *audit) compareMirror(ctx context.Context, a *scheduler.Attempt, m *store.Mirror, source *store.PeerTopic) error {
	switch {
	case isWritableSource(m, source) && source.Sequence > m.State.HighSequence():
		return u.adoptSequence(ctx, a, m, max(source.Sequence, source.HighSequence))
	case source.LinkID != m.LinkID, source.Source != m.Topic, !isMirror(source.Status) && !becomesMirror(source.Status):
		u.forget(m.Topic)
		return nil
	case becomesMirror(source.Status):
		return nil
	}

	now, err := u.readMirror(ctx, m.Topic)
	if err != nil || now.Revision != m.Revision { // the topic may have been reversed between the two reads
		return err
	}

	u.report(ctx, a, m.Topic, errorOfCycle(m, source))
	return nil
}

// adoptSequence gives a mirror topic the sequence number of its source. It is for a topic from an old backup whose role
// has since changed and changed back, so that only its number is outdated.
func (u *audit) adoptSequence(ctx context.Context, a *scheduler.Attempt, m *store.Mirror, sequence uint32) error {
	_, err := scheduler.Result(ctx, a, u.opts.Timeout, func(ctx context.Context) (store.Mirror, error) {
		return u.seam.AdoptSequence(ctx, m, sequence)
	})
	if err == nil {
		u.forget(m.Topic)
	}
	return shared.MarkOvertaken(err)
}

func (u *audit) report(ctx context.Context, a *scheduler.Attempt, topic string, finding error) {
	u.watch(topic, finding)
	if u.warnings.AllowOnce("") {
		a.Log(ctx, slog.LevelWarn, "the two clusters disagree about the roles of topics", slog.String("example", topic), slog.Any("error", finding))
	}
}

// isMirror reports whether a topic with that stored status is a mirror topic, and has not begun to stop.
func isMirror(s link.MirrorStatus) bool {
	return s == link.MirrorActive || s == link.MirrorPaused || s == link.MirrorFailed || s == link.MirrorPendingSynchronize
}

// becomesMirror reports whether a topic with that stored status was a source, and is being reversed or restored.
func becomesMirror(s link.MirrorStatus) bool {
	return s == link.MirrorPendingMirror || s == link.MirrorPendingSetupForRestore || s == link.MirrorPendingRestore
}

func errorOfCycle(m *store.Mirror, source *store.PeerTopic) error {
	const cycle = "the topic and its source mirror each other, so neither is writable"
	switch own := m.State.HighSequence(); {
	case own < source.HighSequence:
		return errors.New(cycle + ": this cluster's store is older than a reversal or a restore")
	case own > source.HighSequence:
		return errors.New(cycle + ": the other cluster's store is older than a reversal or a restore")
	}
	return errors.New(cycle)
}

// watch makes the audit ask about a topic again. finding is the disagreement that was just found, or nil.
func (u *audit) watch(topic string, finding error) {
	u.mu.Lock()
	defer u.mu.Unlock()

	f := u.watched[topic]
	if finding != nil {
		f = Failure{What: whatAudit, Link: u.link.Name, Topic: topic, Since: cmp.Or(f.Since, time.Now()), Attempts: f.Attempts + 1, Err: finding}
	}
	u.watched[topic] = f
}

func (u *audit) forget(topic string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.watched, topic)
}

// watchedTopics returns the topics about which the audit must ask again, in the random order of a map. checkWatched
// stops at the first error, so in a fixed order a topic whose check fails would always block the same other topics.
func (u *audit) watchedTopics() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.watched))
}

func (u *audit) failures() (found []Failure) {
	u.mu.Lock()
	defer u.mu.Unlock()

	for _, f := range u.watched {
		if f.Err != nil {
			found = append(found, f)
		}
	}
	return found
}
