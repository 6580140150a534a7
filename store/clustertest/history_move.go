package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// makeMoves makes moves that await no request.
func (p *player) makeMoves(ctx context.Context, h History) error {
	for _, m := range h {
		err := ctx.Err()
		if err == nil {
			err = p.makeMove(ctx, m)
		}
		if err != nil {
			return fmt.Errorf("clustertest: move %s: %w", m.literal(), err)
		}
	}
	return nil
}

func (p *player) makeMove(ctx context.Context, m Move) error {
	if m.Kind == MoveWait {
		_, err := p.w.Advance(ctx, time.Duration(m.Seconds)*time.Second)
		return err
	}

	targets, err := p.targets(ctx)
	if err != nil || len(targets) == 0 {
		return err
	}
	return targets[m.Topic%len(targets)].makeMove(ctx, m)
}

// topicAt is a topic of a cluster.
type topicAt struct{ cluster, topic string }

// mirroring identifies a mirror topic and its source, whichever way the records flow: a has the lesser cluster id.
type mirroring struct {
	link string
	a, b topicAt
}

// target is the mirror topic that a move selects.
type target struct {
	w              *World
	link           string
	mirror, source topicAt
	status         link.MirrorStatus
	stopSequence   uint32
	// first is the direction in which the history first saw the topic. It does not change in a reversal.
	first pair
}

func (t *target) mirroring() mirroring {
	if t.mirror.cluster < t.source.cluster {
		return mirroring{t.link, t.mirror, t.source}
	}
	return mirroring{t.link, t.source, t.mirror}
}

// isMirrorOf reports whether t, and not the other topic of its mirroring, counts as the mirror topic. That is the one
// that copies, else the read-only one, else the one that has stopped last.
func (t *target) isMirrorOf(other *target) bool {
	switch {
	case fsm.Fetching(t.status) != fsm.Fetching(other.status):
		return fsm.Fetching(t.status)
	case fsm.Writable(t.status) != fsm.Writable(other.status):
		return !fsm.Writable(t.status)
	}
	return t.stopSequence > other.stopSequence
}

// targets lists the mirror topics whose other cluster is in the world, in the order of [Move].Topic.
func (p *player) targets(ctx context.Context) ([]*target, error) {
	w := p.w
	if err := w.refreshRunning(ctx); err != nil {
		return nil, err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	targets := map[mirroring]*target{}
	for _, n := range w.order {
		for _, h := range n.halves {
			other := w.nodes[cmp.Or(w.remote(&h.Link), w.target(n.id, &h.Link))]
			if other == nil || other == n {
				continue
			}
			for _, m := range h.mirrors {
				t := &target{
					w: w, link: h.name, mirror: topicAt{n.id, m.Topic}, source: topicAt{other.id, m.SourceTopic},
					status: m.State.Status, stopSequence: m.State.Sequence,
				}
				if known := targets[t.mirroring()]; known == nil || t.isMirrorOf(known) {
					targets[t.mirroring()] = t
				}
			}
		}
	}

	for id, t := range targets {
		t.first = cmp.Or(p.firstDirections[id], pair{from: t.source.cluster, to: t.mirror.cluster})
		p.firstDirections[id] = t.first
	}
	return slices.SortedFunc(maps.Values(targets), func(a, b *target) int {
		return cmp.Or(cmp.Compare(a.mirror.topic, b.mirror.topic), cmp.Compare(a.first.to, b.first.to),
			cmp.Compare(a.first.from, b.first.from), cmp.Compare(a.link, b.link))
	}), nil
}

func (t *target) makeMove(ctx context.Context, m Move) error {
	w := t.w
	switch m.Kind {
	case MoveProduce:
		return t.produce(ctx, m.Count)
	case MoveStartConsumers:
		return t.startConsumers()
	case MoveStopConsumers:
		return t.stopConsumers()
	case MoveRecreateSource:
		return t.recreateSource()
	case MovePause:
		return t.request(ctx, t.mirror, link.Pause)
	case MoveResume:
		return t.request(ctx, t.mirror, link.Resume)
	case MovePromote:
		return t.request(ctx, t.mirror, link.Promote)
	case MoveFailover:
		return t.request(ctx, t.mirror, link.Failover)
	case MoveReverse:
		return t.request(ctx, t.mirror, link.ReverseAndStart)
	case MoveReverseAndPause:
		return t.request(ctx, t.mirror, link.ReverseAndPause)
	case MoveRestore:
		return t.request(ctx, t.source, link.TruncateAndRestore)
	case MovePauseLink:
		return t.setPaused(ctx, t.mirror.cluster, true)
	case MoveResumeLink:
		return errors.Join(t.setPaused(ctx, t.mirror.cluster, false), t.setPaused(ctx, t.source.cluster, false))
	case MoveCut:
		return w.Cut(t.mirror.cluster, t.source.cluster)
	case MoveRefuseLogin:
		return t.setRefused(true)
	case MoveCrashSource:
		return w.Crash(t.first.from)
	case MoveHeal:
		return t.heal(ctx)
	}
	return errors.New("unknown kind")
}

// hasSource reports whether the source topic exists on a running cluster.
func (t *target) hasSource() bool {
	return lookAt(t.w, t.source.cluster, t.source.topic, func(n *node, _ *topic) bool { return !n.down })
}

func (t *target) produce(ctx context.Context, records int) error {
	if !t.hasSource() {
		return nil
	}
	return ignoreRejection(t.w.Produce(ctx, t.source.cluster, t.source.topic, records))
}

func (t *target) group() string { return "history-" + t.source.topic }

func (t *target) startConsumers() error {
	if !t.hasSource() {
		return nil
	}
	cluster, topic := t.source.cluster, t.source.topic
	if err := t.w.CommitOffsets(cluster, t.group(), topic, t.w.EndOffsets(cluster, topic)...); err != nil {
		return err
	}
	return t.w.SetGroupActive(cluster, t.group(), true)
}

// stopConsumers looks at both clusters, because the source may have become the mirror topic since the group started.
func (t *target) stopConsumers() error {
	for _, cluster := range []string{t.source.cluster, t.mirror.cluster} {
		if !t.w.GroupActive(cluster, t.group()) {
			continue
		}
		if err := t.w.SetGroupActive(cluster, t.group(), false); err != nil {
			return err
		}
	}
	return nil
}

func (t *target) recreateSource() error {
	isOrdinary := look(t.w, t.source.cluster, func(n *node) bool { return n.ordinary(t.source.topic) == nil })
	if !t.hasSource() || !isOrdinary {
		return nil
	}
	return t.w.RecreateTopic(t.source.cluster, t.source.topic)
}

func (t *target) request(ctx context.Context, at topicAt, verb link.Verb) error {
	_, err := t.w.Cluster(at.cluster).AlterMirror(ctx, t.link, at.topic, verb, nil)
	return ignoreRejection(err)
}

// setPaused sets no config of a half that is as wanted already.
func (t *target) setPaused(ctx context.Context, cluster string, paused bool) error {
	differs := look(t.w, cluster, func(n *node) bool {
		at, ok := n.half(t.link)
		return ok && n.halves[at].State.Paused != paused
	})
	if !differs {
		return nil
	}
	change := link.SetConfig("cluster.link.paused", strconv.FormatBool(paused))
	_, err := t.w.Cluster(cluster).AlterLinkConfigs(ctx, t.link, link.NewAlterConfigsRequest(change), nil)
	return ignoreRejection(err)
}

func (t *target) setRefused(refused bool) error {
	a, b := t.mirror.cluster, t.source.cluster
	return errors.Join(t.w.SetRefused(a, b, refused), t.w.SetRefused(b, a, refused))
}

func (t *target) heal(ctx context.Context) error {
	if err := errors.Join(t.w.Heal(t.mirror.cluster, t.source.cluster), t.setRefused(false)); err != nil {
		return err
	}
	for _, cluster := range []string{t.source.cluster, t.mirror.cluster} {
		if !look(t.w, cluster, func(n *node) bool { return n.down }) {
			continue
		}
		if err := ignoreRejection(t.w.Restart(ctx, cluster)); err != nil {
			return err
		}
	}
	return nil
}
