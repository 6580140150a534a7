package worktest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
)

var (
	errOutdated     = errors.New("outdated revision")
	errMissing      = errors.New("no such log or partition")
	errOffline      = errors.New("a broker is offline")
	errUnreplicated = errors.New("the replicas are behind")
)

type serverLog struct {
	revision                       int64
	ids                            logIDs
	partitions                     []*serverPartition
	offsets                        map[groupPartition]int64
	configs                        map[string]string
	hasMember, isDenied, isOffline bool
	hasSuspectedGap                bool
}

type logIDs struct{ own, source string }

func (a logIDs) hasCopied(b logIDs) bool { return a.source != "" && a.source == b.own }

type groupPartition struct {
	group     string
	partition int
}

type serverPartition struct {
	entries                []entry
	start, replicated, end int64
	writtenAt              time.Time
	isLagging, isCompacted bool
	gapEnd, lastSourceEnd  int64
}

type entry struct {
	offset     int64
	key, value string
}

func (p *serverPartition) trim(before int64) {
	p.start = max(p.start, before)
	p.entries = slices.DeleteFunc(p.entries, func(e entry) bool { return e.offset < before })
}

func (p *serverPartition) cut(end int64) {
	p.end = min(p.end, end)
	p.replicated = min(p.replicated, end)
	p.entries = slices.DeleteFunc(p.entries, func(e entry) bool { return e.offset >= end })
}

// compact keeps the last record of a partition, as Kafka does.
func (l *serverLog) compact() {
	for _, p := range l.partitions {
		last := map[string]int64{}
		for _, e := range p.entries {
			last[e.key] = e.offset
		}
		p.isCompacted = true
		p.entries = slices.DeleteFunc(p.entries, func(e entry) bool {
			return e.offset < last[e.key] || e.value == "" && e.offset < p.end-1
		})
	}
}

func (l *serverLog) ends() (ends []int64) {
	for _, p := range l.partitions {
		ends = append(ends, p.end)
	}
	return ends
}

func (l *serverLog) lowerOffsets(limits []int64) {
	for key, offset := range l.offsets {
		l.offsets[key] = min(offset, limits[key.partition])
	}
}

// log returns a log after its replicas have done their work. The caller holds the lock.
func (s *server) log(name string) *serverLog {
	if s.logs[name] == nil {
		s.logs[name] = &serverLog{offsets: map[groupPartition]int64{}}
	}
	for _, p := range s.logs[name].partitions {
		if !p.isLagging && (s.has("quick-replicas") || time.Since(p.writtenAt) >= replicationTime) {
			p.replicated = p.end
		}
	}
	return s.logs[name]
}

func (s *server) grow(l *serverLog, partitions int) {
	if l.ids.own == "" {
		s.logsSoFar++
		l.ids.own = fmt.Sprint(s.id, s.logsSoFar)
	}
	for len(l.partitions) < partitions {
		l.partitions = append(l.partitions, &serverPartition{})
	}
}

// inspect is a step without the rule of revisions.
func (s *server) inspect(ctx context.Context, topic string, do func(*serverLog)) error {
	return s.step(ctx, func() error {
		do(s.log(topic))
		return nil
	})
}

// change is a step with the rule of revisions, unless a trait that begins with the step's name breaks it.
func (s *server) change(ctx context.Context, step string, t fsm.Topic, edit func(*serverLog) error) error {
	if t.Revision > 0 && !s.hasStored(t) {
		panic(fmt.Sprintf("the kit has never stored %+v", t))
	}
	if step != "fetch" && step != "append" {
		defer s.lockCall()()
	}
	err := s.checkAndWrite(ctx, step+"-in-two-steps", func() error {
		switch l := s.log(t.Name); {
		case l.isOffline:
			return errOffline
		case s.has(step + "-no-revision"):
		case t.Revision < l.revision:
			return errOutdated
		case !s.has(step + "-no-raise"):
			l.revision = t.Revision
		}
		return nil
	}, func() error { return edit(s.log(t.Name)) })
	if errors.Is(err, errOffline) && s.has(step+"-skips-offline") {
		return nil
	}
	return err
}

func (s *server) hasStored(t fsm.Topic) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return isSameRow(s.history[describeRow(t)], t)
}

func (s *server) lockCall() (unlock func()) {
	if !s.has("locks-whole-calls") {
		return func() {}
	}
	s.callLock <- struct{}{}
	return func() { <-s.callLock }
}

// awaitReplicas returns nil if all records are replicated. It waits only with the trait "waits-for-replicas".
func (s *server) awaitReplicas(ctx context.Context, topic string) error {
	for {
		err := s.step(ctx, func() error {
			isBehind := func(p *serverPartition) bool { return p.replicated < p.end }
			if slices.ContainsFunc(s.log(topic).partitions, isBehind) {
				return errUnreplicated
			}
			return nil
		})
		if !errors.Is(err, errUnreplicated) || !s.has("waits-for-replicas") {
			return err
		}
		time.Sleep(replicationTime)
	}
}

func (s *server) createLog(ctx context.Context, t fsm.Topic, partitions int) error {
	return s.change(ctx, "create", t, func(l *serverLog) error {
		if s.has("create-renews-id") {
			l.ids.own = ""
		}
		s.grow(l, partitions)
		return nil
	})
}

func (s *server) deleteLog(ctx context.Context, t fsm.Topic) error {
	return s.change(ctx, "delete", t, func(l *serverLog) error {
		kept := serverLog{revision: l.revision, offsets: map[groupPartition]int64{}}
		switch {
		case s.has("delete-keeps-offsets"):
			kept.offsets = l.offsets
		case s.has("delete-keeps-source-id"):
			kept.ids.source = l.ids.source
		case s.has("delete-drops-revision"):
			kept.revision = 0
		}
		*l = kept
		return nil
	})
}

func (s *server) produce(ctx context.Context, t fsm.Topic, partition int, key, value string) error {
	if !fsm.Writable(t.State.Status) && (fsm.Fetching(t.State.Status) || !s.has("produce-unless-fetching")) {
		return errors.New("not writable")
	}
	err := s.change(ctx, "produce", t, func(l *serverLog) error {
		if partition >= len(l.partitions) {
			return errMissing
		}
		p := l.partitions[partition]
		p.entries = append(p.entries, entry{p.end, key, value})
		p.end++
		p.writtenAt = time.Now()
		return nil
	})
	if err != nil || !s.has("waits-for-replicas") {
		return err
	}
	return s.awaitReplicas(ctx, t.Name)
}

func (s *server) read(ctx context.Context, topic string) (log []map[int64]string, err error) {
	err = s.inspect(ctx, topic, func(l *serverLog) {
		for _, p := range l.partitions {
			values := map[int64]string{}
			for _, e := range p.entries {
				if e.offset < p.replicated {
					values[e.offset] = e.value
				}
			}
			log = append(log, values)
		}
	})
	return log, err
}

func (s *server) commit(ctx context.Context, t fsm.Topic, group string, partition int, offset int64) error {
	return s.change(ctx, "commit", t, func(l *serverLog) error {
		l.offsets[groupPartition{group, partition}] = offset
		return nil
	})
}

func (s *server) offsets(ctx context.Context, topic, group string) (map[int]int64, error) {
	offsets := map[int]int64{}
	return offsets, s.inspect(ctx, topic, func(l *serverLog) {
		for key, offset := range l.offsets {
			if key.group == group {
				offsets[key.partition] = offset
			}
		}
	})
}

func (s *server) SyncMetadata(ctx context.Context, t fsm.Topic) error {
	if err := s.change(ctx, "sync", t, func(*serverLog) error { return nil }); err != nil {
		return err
	}
	var offsets map[groupPartition]int64
	if err := s.askSource(ctx, t, func(l *serverLog) { offsets = maps.Clone(l.offsets) }); err != nil {
		return err
	}
	var configs map[string]string
	err := s.askSource(ctx, t, func(l *serverLog) { configs = l.configs })
	if err != nil && !s.has("sync-ignores-config-error") {
		return err
	}

	return s.change(ctx, "sync-write", t, func(l *serverLog) error {
		if !s.has("sync-no-configs") {
			l.configs = configs
		}
		for key, offset := range offsets {
			if key.partition >= len(l.partitions) {
				return errMissing
			}
			if s.has("sync-never-rewinds") {
				offset = max(offset, l.offsets[key])
			}
			l.offsets[key] = offset
		}
		if !s.has("sync-beyond-end") {
			l.lowerOffsets(l.ends())
		}
		return nil
	})
}

func (s *server) Describe(ctx context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error) {
	err = s.change(ctx, "describe", t, func(l *serverLog) error {
		if l.ids.own == "" {
			return errMissing
		}
		ends = l.ends()
		if s.has("describe-replicated") {
			for i, p := range l.partitions {
				ends[i] = p.replicated
			}
		}
		groupsIdle = !l.hasMember || s.has("groups-always-idle")
		return nil
	})
	return ends, groupsIdle, err
}

func (s *server) StopMirroring(ctx context.Context, t fsm.Topic) (ends []int64, err error) {
	if s.has("stop-calls-peer") {
		if err := s.SyncMetadata(ctx, t); err != nil {
			return nil, err
		}
	}
	err = s.change(ctx, "stop", t, func(l *serverLog) error {
		if l.ids.own == "" && s.has("stop-creates-no-log") {
			ends = []int64{0}
			return nil
		}
		s.grow(l, 1)
		ends = l.ends()
		if !s.has("stop-keeps-offsets") {
			l.lowerOffsets(ends)
		}
		return nil
	})
	return ends, err
}

func (s *server) Fence(ctx context.Context, t fsm.Topic) error {
	if err := s.change(ctx, "fence", t, func(*serverLog) error { return nil }); err != nil || s.has("fence-early") {
		return err
	}
	if s.has("fence-only-sleeps") {
		time.Sleep(replicationTime)
		return nil
	}
	return s.awaitReplicas(ctx, t.Name)
}

func (s *server) Truncate(ctx context.Context, t fsm.Topic, offsets []int64) error {
	if s.has("truncate-sorts-row") {
		defer slices.Sort(t.State.StopOffsets)
	}
	return s.change(ctx, "truncate", t, func(l *serverLog) error {
		for i, p := range l.partitions {
			switch {
			case p.start >= offsets[i] && !s.has("truncate-keeps-trimmed"),
				p.isCompacted && !s.has("truncate-keeps-compacted"),
				p.start > 0 && s.has("truncate-empties-trimmed"):
				*p = serverPartition{}
			case p.start > 0 && s.has("truncate-moves-start"):
				p.cut(offsets[i])
				p.trim(offsets[i] - 1)
			case s.has("truncate-counts-from-start"):
				p.cut(p.start + offsets[i])
			case s.has("truncate-off-by-one"):
				p.cut(offsets[i] + 1)
			default:
				p.cut(offsets[i])
			}
		}
		if !s.has("truncate-keeps-offsets") {
			l.lowerOffsets(offsets)
		}
		return nil
	})
}
