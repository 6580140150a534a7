package hosttest

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// syncingLog is a log whose records become readable when their sync ends, which is not in the order of their offsets.
type syncingLog struct {
	fakeplane.Stored
	style string

	mu sync.Mutex
	// syncs has the time at which each record is synced.
	syncs map[syncedRecord]time.Time
}

type syncedRecord struct {
	topic     string
	partition int
	offset    int64
}

// beginSync must be called before the record is in the log. It returns how long the sync lasts.
func (l *syncingLog) beginSync(topic string, partition int, offset int64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	lasts := time.Duration(1+offset%3*3) * time.Millisecond
	l.syncs[syncedRecord{topic, partition, offset}] = time.Now().Add(lasts)
	return lasts
}

func (l *syncingLog) isSynced(topic string, partition int, offset int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !time.Now().Before(l.syncs[syncedRecord{topic, partition, offset}])
}

func (l *syncingLog) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	info, err := l.Stored.Describe(ctx, topic)
	for p, reserved := range info.EndOffsets {
		var firstOpen, afterLastSynced int64
		for firstOpen < reserved && l.isSynced(topic, p, firstOpen) {
			firstOpen++
		}
		for afterLastSynced = reserved; afterLastSynced > 0 && !l.isSynced(topic, p, afterLastSynced-1); {
			afterLastSynced--
		}

		end := afterLastSynced
		switch {
		case l.style == "the end is the next offset", l.style == "Append sets the end first":
			end = reserved
		case strings.HasPrefix(l.style, "right"),
			l.style == "only in compacted topics" && !info.Compacted,
			l.style == "only in plain topics" && info.Compacted,
			l.style == "only beyond the first partition" && p == 0:
			end = firstOpen
		}
		info.EndOffsets[p], info.StableOffsets[p] = end, end
	}
	return info, err
}

func (l *syncingLog) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	entries, err := l.Stored.Read(ctx, topic, partition, from, maxBytes)
	isOpen := func(e host.Entry) bool { return !l.isSynced(topic, partition, e.Offset) }
	switch first := slices.IndexFunc(entries, isOpen); {
	case first < 0, l.style == "right, and Read goes beyond the end":
	case l.style == "Read stops at the record":
		entries = entries[:first]
	case l.style == "Read returns a blank for the record":
		entries[first] = (&fakeplane.Record{Offset: entries[first].Offset}).Entry()
	default:
		entries = slices.DeleteFunc(entries, isOpen)
	}
	return entries, err
}

func (l *syncingLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	if l.style == "Append sets the end first" && len(entries) > 0 {
		defer time.Sleep(l.beginSync(topic, partition, entries[0].Offset))
	}
	return l.Stored.Append(ctx, topic, partition, entries, end)
}

// syncingServer has a syncingLog. Its consumers see each record at once, so only Log.Read shows a fault.
type syncingServer struct {
	*copierServer
	log *syncingLog
}

func (s syncingServer) Produce(ctx context.Context, name, record string) error {
	return s.ProduceTo(ctx, name, 0, record)
}

func (s syncingServer) ProduceTo(ctx context.Context, name string, partition int, record string) error {
	return s.ProduceEntry(ctx, name, partition, Entry{Record: record})
}

func (s syncingServer) ProduceEntry(ctx context.Context, name string, partition int, e Entry) error {
	return s.WriteShared(ctx, name, func() error {
		var lasts time.Duration
		defer func() { time.Sleep(lasts) }()
		return s.edit(name, func(t *fakeplane.Topic) {
			if s.log.style != "Append sets the end first" {
				lasts = s.log.beginSync(name, partition, t.Partitions[partition].End)
			}
			s.plain.Append(&t.Partitions[partition], fakeplane.Record{Key: e.Key, Value: e.Record})
		})()
	})
}

func openSyncing(style string) Open {
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		var logs []*syncingLog
		east, west, err := openCopiers(func(log fakeplane.Stored) host.Log {
			logs = append(logs, &syncingLog{Stored: log, style: style, syncs: map[syncedRecord]time.Time{}})
			return logs[len(logs)-1]
		})(ctx, eastCluster, westCluster)
		return syncingServer{east.(*copierServer), logs[0]}, syncingServer{west.(*copierServer), logs[1]}, err
	}
}

func TestAnEndThatPassesARecordIsFound(t *testing.T) {
	t.Parallel()
	const rule = "an end must never pass a record that Log.Read can't return yet: "
	ends := check{run: func(ctx context.Context, p *pair) error { return p.checkEnds(ctx) }}
	for style, want := range map[string]string{
		"right":                               "",
		"right, and Read goes beyond the end": "",
		"each producer raises the end":        rule + "east does not return offset",
		"the end is the next offset":          rule + "east does not return offset",
		"Read stops at the record":            rule + "east does not return offset",
		"Read returns a blank for the record": rule + "west has",
		"only in compacted topics":            rule + "east does not return offset",
		"only in plain topics":                rule + "east does not return offset",
		"only beyond the first partition":     rule + "east does not return offset",
		"Append sets the end first":           rule + "west does not return offset",
	} {
		t.Run(style, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				err := ends.runOn(t.Context(), openSyncing(style), &Options{Timeout: time.Second, Quiet: 20 * time.Millisecond, Host: true})
				if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
					t.Errorf("the result is %v, want %q", err, cmp.Or(want, "none"))
				}
			})
		})
	}
}

func TestTheCheckOfTheFenceChecksEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		planted{"only in compacted topics", "fence", "an end must never pass a record"}.mustBeFound(t, openSyncing, optionsOfRules())
	})
}

// hidingLog has a Cut that leaves records behind the end, until Append overwrites them or passes them.
type hidingLog struct {
	fakeplane.Stored
	keeps func(cut, offset int64) bool
	// hidden has the []fakeplane.Record of each syncedRecord with the offset 0.
	hidden sync.Map
}

func (l *hidingLog) Cut(ctx context.Context, topic string, partition int, end int64) error {
	p := l.Logs.Snapshot(topic).Partitions[partition]
	kept := slices.DeleteFunc(slices.Clone(p.Between(end, p.End)), func(r fakeplane.Record) bool { return !l.keeps(end, r.Offset) })
	l.hidden.Store(syncedRecord{topic, partition, 0}, kept)
	return l.Stored.Cut(ctx, topic, partition, end)
}

func (l *hidingLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	hidden, _ := l.hidden.Load(syncedRecord{topic, partition, 0})
	records, _ := hidden.([]fakeplane.Record)
	from := l.Logs.Snapshot(topic).Partitions[partition].End
	for _, r := range records {
		i, isOverwritten := slices.BinarySearchFunc(entries, r.Offset, func(e host.Entry, offset int64) int { return cmp.Compare(e.Offset, offset) })
		if !isOverwritten && from <= r.Offset && r.Offset < end {
			entries = slices.Insert(slices.Clone(entries), i, r.Entry())
		}
	}
	return l.Stored.Append(ctx, topic, partition, entries, end)
}

func TestACutThatHidesItsRecordsIsFound(t *testing.T) {
	t.Parallel()
	openHiding := func(keeps func(cut, offset int64) bool) Open {
		return openCopiers(func(log fakeplane.Stored) host.Log { return &hidingLog{Stored: log, keeps: keeps} })
	}
	mustPass(t, openHiding(func(_, _ int64) bool { return false }), *optionsOfRules(), "logs/compaction")

	for name, keeps := range map[string]func(cut, offset int64) bool{
		"all":                        func(_, _ int64) bool { return true },
		"the one at the cut":         func(cut, offset int64) bool { return offset == cut },
		"all but the one at the cut": func(cut, offset int64) bool { return offset > cut },
		"only if it empties the log": func(cut, _ int64) bool { return cut == 0 },
		"unless it empties the log":  func(cut, _ int64) bool { return cut > 0 },
	} {
		t.Run(name, func(t *testing.T) {
			open := func(string) Open { return openHiding(keeps) }
			synctest.Test(t, func(t *testing.T) {
				planted{name, "logs/compaction", "a cut must remove the records"}.mustBeFound(t, open, optionsOfRules())
			})
		})
	}
}
