package worktest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

func (s *server) askSource(ctx context.Context, t fsm.Topic, read func(*serverLog)) error {
	if s.has("source-by-local-name") {
		t.Source = t.Name
	}
	return s.callOther(ctx, func() error {
		return s.other.step(ctx, func() error {
			l := s.other.log(t.Source)
			if l.ids.own == "" {
				return errMissing
			}
			if l.isOffline {
				return errOffline
			}
			read(l)
			return nil
		})
	})
}

func (s *server) Fetch(ctx context.Context, t fsm.Topic) (isCaughtUp bool, loss link.LossKind, err error) {
	defer s.lockCall()()
	if s.has("own-timeout") {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Second)
		defer cancel()
	}

	partitions, err := s.prepareLog(ctx, t)
	if errors.Is(err, errMissing) && s.has("missing-source-fails") {
		err = work.Failed(link.MirrorSourceTopicIDChanged)
	}
	if err != nil {
		return false, "", fmt.Errorf("topic %s: %w", t.Name, err)
	}

	isCaughtUp = true
	for i := range partitions {
		isDone, found, err := s.fetchPartition(ctx, t, i)
		if errors.Is(err, errDropped) && s.has("caughtup-skips-errors") {
			continue
		}
		if err != nil {
			return false, loss, err
		}
		isCaughtUp = isDone && (isCaughtUp || s.has("caughtup-last-partition"))
		if found != "" && loss != link.LossProved {
			loss = found
		}
	}

	if loss == "" && (s.has("ends-losses") || s.has("loss-passed-early")) {
		err = s.inspect(ctx, t.Name, func(l *serverLog) {
			hasGap := slices.ContainsFunc(l.partitions, func(p *serverPartition) bool { return p.start < p.gapEnd })
			if t.Loss == link.LossProved && !l.hasSuspectedGap && (!hasGap || s.has("loss-passed-early")) {
				loss = link.LossPassed
			}
		})
	}
	if err != nil || s.has("caughtup-unreplicated") {
		return isCaughtUp, loss, err
	}
	return isCaughtUp, loss, s.awaitReplicas(ctx, t.Name)
}

// prepareLog creates the log and its partitions, and returns their number.
func (s *server) prepareLog(ctx context.Context, t fsm.Topic) (partitions int, err error) {
	if err := s.change(ctx, "fetch", t, func(*serverLog) error { return nil }); err != nil {
		return 0, err
	}
	var source logIDs
	if err := s.askSource(ctx, t, func(l *serverLog) { source, partitions = l.ids, len(l.partitions) }); err != nil {
		return 0, err
	}

	err = s.change(ctx, "append", t, func(l *serverLog) error {
		if err := s.checkIDs(l.ids, source); err != nil {
			return err
		}
		if l.ids.own != "" && s.has("fetch-no-new-partitions") {
			partitions = len(l.partitions)
		}
		s.grow(l, partitions)
		keepsOldID := l.ids.source != "" && s.has("source-id-never-replaced")
		if !keepsOldID && !s.has("source-id-after-log") {
			l.ids.source = source.own
		}
		return nil
	})
	if err == nil && s.has("source-id-after-log") {
		err = s.inspect(ctx, t.Name, func(l *serverLog) { l.ids.source = source.own })
	}
	return partitions, err
}

func (s *server) checkIDs(local, source logIDs) error {
	isRelated := local.hasCopied(source) || source.hasCopied(local)
	if s.has("fetch-ids-one-way") {
		isRelated = local.source == "" || local.hasCopied(source)
	}
	if local.own == "" || isRelated || s.has("fetch-no-ids") {
		return nil
	}
	return work.Failed(link.MirrorSourceTopicIDChanged)
}

func (s *server) fetchPartition(ctx context.Context, t fsm.Topic, i int) (isDone bool, loss link.LossKind, err error) {
	var end int64
	err = s.change(ctx, "fetch", t, func(l *serverLog) error {
		end = l.partitions[i].end
		return nil
	})
	if err != nil {
		return false, "", err
	}

	var ids logIDs
	var source serverPartition
	err = s.askSource(ctx, t, func(l *serverLog) {
		ids = l.ids
		source = *l.partitions[i]
		source.entries = slices.Clone(source.entries)
		if !s.has("fetch-unreplicated") {
			source.cut(source.replicated)
		}
	})
	if err != nil {
		return false, "", err
	}

	err = s.change(ctx, "append", t, func(l *serverLog) error {
		if err := s.checkIDs(l.ids, ids); err != nil && !s.has("ids-before-records") {
			return err
		}
		p := l.partitions[i]
		if p.end != end && !s.has("local-end-read-last") {
			return nil
		}
		if source.end < p.end && !s.has("fetch-ignores-shorter") || s.isRewritten(p, &source) {
			return work.Failed(link.MirrorUnexpectedTruncation)
		}

		loss = s.copyBatch(l, p, &source, t.Loss)
		isDone = p.end >= source.end || s.has("caughtup-stale-end") && p.lastSourceEnd > 0 && p.end >= p.lastSourceEnd
		p.lastSourceEnd = source.end
		return nil
	})
	return isDone, loss, err
}

func (s *server) isRewritten(local, source *serverPartition) bool {
	isLast := func(e entry) bool { return e.offset == local.end-1 }
	mine, theirs := slices.IndexFunc(local.entries, isLast), slices.IndexFunc(source.entries, isLast)
	if mine < 0 || theirs < 0 {
		return mine >= 0 && s.has("removed-is-rewritten")
	}
	return local.entries[mine] != source.entries[theirs] && !s.has("fetch-ignores-rewritten")
}

func (s *server) copyBatch(l *serverLog, p, source *serverPartition, stored link.LossKind) link.LossKind {
	isFirst := p.end == 0 && !s.has("first-copy-is-loss") || len(p.entries) == 0 && s.has("empty-is-first-copy")
	mayPass := stored == link.LossProved || stored != "" && s.has("any-loss-passes") || s.has("append-past-gap")
	if source.start > p.end {
		switch {
		case isFirst:
			p.start = source.start
		case !mayPass:
			return link.LossProved
		}
		p.end = source.start
		p.gapEnd = source.start
	}
	if s.has("follows-source-start") {
		p.trim(source.start)
	}

	size := 100
	if s.has("tiny-batches") && source.end < 20 {
		size = 1
	}
	batch := slices.DeleteFunc(source.entries, func(e entry) bool { return e.offset < p.end })
	for _, e := range batch[:min(size, len(batch))] {
		if e.offset > p.end && !isFirst {
			if !mayPass && stored != link.LossSuspected && !s.has("compaction-unreported") {
				return link.LossSuspected
			}
			l.hasSuspectedGap = true
		}
		p.entries = append(p.entries, e)
		p.end = e.offset + 1
		p.writtenAt = time.Now()
	}
	return ""
}
