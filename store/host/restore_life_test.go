package host_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

const (
	agedRetention, agedGroupLag = 6 * time.Minute, 5 * time.Minute
	agedPeriod                  = 5 * time.Second // between two records of a partition
	agedPartitions, agedSegment = 4, 12           // a segment has 12 records
)

// agedLife is the life of topics that are older than their retention, which is the same on both clusters.
type agedLife struct {
	t          *testing.T
	east, west *logging
	topics     []string
	// active is the cluster of the producers and consumers.
	active *logging
	// written has by offset each record that a failover has not left behind.
	written map[string]*[agedPartitions][]fakeplane.Record
}

func newAgedLife(t *testing.T) *agedLife {
	l := &agedLife{t: t, east: &logging{}, west: &logging{}, topics: []string{"a", "b"}}
	l.active, l.written = l.east, map[string]*[agedPartitions][]fakeplane.Record{}
	newCopying(t, func(east, west *copying) {
		l.east.prepare(east)
		l.west.prepare(west)
		for _, s := range []*copying{east, west} {
			s.keepFor(agedRetention)
			s.line.delay = 70 * time.Millisecond
			newSlowTasks(s, nil)
		}
	}, "consumer.offset.sync.enable", "true", "consumer.offset.group.filters",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`)

	for _, topic := range l.topics {
		l.east.produce(topic, agedPartitions-1)
		l.written[topic] = new([agedPartitions][]fakeplane.Record)
	}
	l.west.createMirrors(l.topics...)
	l.live(agedRetention + 2*time.Minute)
	return l
}

func hasExpired(r fakeplane.Record) bool { return time.Since(time.Unix(0, r.UnixNano)) > agedRetention }

// live lets producers, consumers and cleaners work.
func (l *agedLife) live(d time.Duration) {
	l.t.Helper()
	for range d / agedPeriod {
		for _, name := range l.topics {
			l.active.change(name, l.produce)
			l.active.change(name, l.consume)
			l.clean(l.east, name, 1)
			l.clean(l.west, name, 7)
		}
		time.Sleep(agedPeriod)
	}
}

func (l *agedLife) produce(topic *fakeplane.Topic) {
	written := l.written[topic.Name]
	for n := range topic.Partitions {
		p := &topic.Partitions[n]
		l.active.logs.Append(p, fakeplane.Record{Value: fmt.Sprint(l.active.id, p.End)})
		written[n] = append(written[n], p.Records[len(p.Records)-1])
	}
}

// consume lets a group that lags go on from its committed offsets.
func (l *agedLife) consume(topic *fakeplane.Topic) {
	for n, written := range l.written[topic.Name] {
		next := topic.Committed("g", n)
		if start := topic.Partitions[n].Start; next < start {
			l.t.Errorf("on %s, the group skips the offsets %d to %d of partition %d", l.active.id, next, start-1, n)
		}
		for time.Since(time.Unix(0, written[next].UnixNano)) > agedGroupLag {
			next++
		}
		topic.Commit(host.GroupOffset{Group: "g", Topic: topic.Name, Partition: n, Offset: next})
	}
}

// clean removes the expired segments. Their borders differ by partition, and by the shift.
func (l *agedLife) clean(s *logging, name string, shift int) {
	s.must(s.Expire(l.t.Context(), name, s.edit(name, func(topic *fakeplane.Topic) {
		for n := range topic.Partitions {
			p := &topic.Partitions[n]
			for _, r := range slices.Clone(p.Records) {
				if endsSegment := (int(r.Offset)+shift+3*n)%agedSegment == 0; endsSegment && hasExpired(r) {
					p.Trim(r.Offset + 1)
				}
			}
		}
	})))
}

func (l *agedLife) do(s *logging, verb link.Verb) {
	l.t.Helper()
	for _, topic := range l.topics {
		s.alter(verb, topic)
	}
	for _, topic := range l.topics {
		s.awaitStatus(topic, link.MirrorStopped, 10*time.Second)
	}
	l.active = s
}

// failOver moves the clients to west, which lacks two records of each partition.
func (l *agedLife) failOver() {
	l.west.isCutOff.Store(true)
	for _, topic := range l.topics {
		for n := range agedPartitions {
			l.east.produce(topic, n, "not", "copied")
		}
	}
	l.do(l.west, link.Failover)
	l.west.isCutOff.Store(false)
	l.live(90 * time.Second)

	for range agedSegment { // each cleaner removes a segment of each partition meanwhile
		l.live(agedPeriod)
		l.east.wantDryRun(2*agedPartitions, l.topics...)
	}
}

// restore restores east's topics, and checks that no partition is emptied.
func (l *agedLife) restore() {
	l.t.Helper()
	before, theirs := l.east.logs.Snapshot("a").Info.StartOffsets, l.west.logs.Snapshot("a").Info.StartOffsets
	var startsLater, startsEarlier bool
	for n := range before {
		startsLater = startsLater || before[n] > theirs[n]
		startsEarlier = startsEarlier || before[n] < theirs[n]
	}
	if !startsLater || !startsEarlier {
		l.t.Fatalf("the starts are %v and %v, want them out of step", before, theirs)
	}

	if counts := l.east.restore(false, l.topics...); slices.Min(counts) != 2*agedPartitions || slices.Max(counts) != 2*agedPartitions {
		l.t.Errorf("the restore counts %v, want %d for each topic", counts, 2*agedPartitions)
	}
	for _, topic := range l.topics {
		l.east.awaitStatus(topic, link.MirrorActive, 10*time.Second)
		for n, p := range l.east.logs.Snapshot(topic).Partitions {
			if p.Start < before[n] || len(p.Records) == 0 {
				l.t.Errorf("partition %d of %s was emptied", n, topic)
			}
		}
	}
}

// wantUnexpired checks that a cluster has each unexpired record below an offset, and shows no loss.
func (l *agedLife) wantUnexpired(s *logging, below int) {
	l.t.Helper()
	for _, topic := range l.topics {
		for n, p := range s.logs.Snapshot(topic).Partitions {
			wanted := slices.DeleteFunc(slices.Clone(l.written[topic][n][:below]), hasExpired)
			got := p.Between(wanted[0].Offset, p.End)
			if !slices.EqualFunc(got, wanted, func(a, b fakeplane.Record) bool { return a.Value == b.Value }) {
				l.t.Errorf("partition %d of %s on %s has %q, want the offsets %d to %d", n, topic, s.id, p.Values(), wanted[0].Offset, below-1)
			}
		}
		if copied := s.mirror(topic).Copy; copied.Loss != "" || copied.Losses != nil {
			l.t.Errorf("%s on %s shows a loss: %+v", topic, s.id, copied)
		}
	}
}

// end returns the next offset of the producers, which is the same in all partitions.
func (l *agedLife) end() int { return len(l.written["a"][0]) }

func TestAWholeLifeOnAgedTopics(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l := newAgedLife(t)
		for range 2 {
			l.failOver()
			l.restore()
			l.live(agedPeriod)
			l.wantUnexpired(l.east, l.end())

			l.do(l.east, link.ReverseAndStart)
			l.live(2 * time.Minute)
			for _, s := range []*logging{l.east, l.west} {
				l.wantUnexpired(s, l.end())
				s.must(s.health())
			}
		}
	})
}

func TestAnAgedTopicSurvivesTheDeathOfItsSourceAfterTheCut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l := newAgedLife(t)
		l.topics = l.topics[:1]
		cut := l.end()
		l.failOver()
		l.east.setHook(func(_ context.Context, method, _ string) error {
			l.east.isCutOff.CompareAndSwap(false, method == "Cut")
			return nil
		})

		l.restore()
		l.do(l.east, link.Failover)
		l.wantUnexpired(l.east, cut)
	})
}
