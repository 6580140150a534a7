package store

import (
	"context"
	"hash/fnv"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The mirrors of a link are counted in up to counters records. Each counts a part of
// the topics, so that concurrent writers rarely conflict. A transaction only changes
// one if a topic becomes a mirror of the link or no longer is one, or if it stops or
// starts again; an import writes them with everything else. A link whose record has
// hasCounters unset was written by an older program: its mirrors are counted one by
// one.

const counters = 16

// counter is a number of mirrors; live is the number that are not STOPPED.
type counter struct{ total, live int }

func (t counter) encode(extra []field) []byte {
	c := newWriter(16)
	c.number(1, &t.total)
	c.number(2, &t.live)
	record, _ := c.record(extra)
	return record
}

func decodeCounter(record []byte) (t counter, extra []field, err error) {
	c := newReader(record)
	c.number(1, &t.total)
	c.number(2, &t.live)
	extra, err = c.unknown()
	return t, extra, err
}

func counterOf(topic string) int {
	h := fnv.New32a()
	_, _ = h.Write([]byte(topic)) // a hash never fails
	return int(h.Sum32() % counters)
}

func (t *counter) add(n int, status link.MirrorStatus) {
	if belongsToLink(status) {
		t.total += n
	}
	if isLive(status) {
		t.live += n
	}
}

// counterStep is a change of one counter of a link. The zero value changes none.
type counterStep struct {
	counter
	key    string
	linkID link.ID
	number int
}

// counterStep returns the change of the link's count when a topic changes its status.
func (c *Cluster) counterStep(l *linkRecord, topic string, was, is link.MirrorStatus) counterStep {
	var step counter
	step.add(1, is)
	step.add(-1, was)
	if !l.hasCounters || step == (counter{}) {
		return counterStep{}
	}

	number := counterOf(topic)
	return counterStep{counter: step, key: c.counterKey(l.ID, number), linkID: l.ID, number: number}
}

// count adds steps of different counters to t. A damaged counter is counted again.
func (c *Cluster) count(ctx context.Context, steps []counterStep, t *kv.Txn) error {
	records, err := c.readCounters(ctx, steps)
	if err != nil {
		return err
	}

	for i, step := range steps {
		var sum counter
		var extra []field
		if records[i].Revision != 0 {
			sum, extra, err = decodeCounter(records[i].Value)
		}
		if err != nil {
			sum, err = c.countEach(ctx, &linkRecord{Link: Link{ID: step.linkID}}, step.number)
		}
		if err != nil {
			return err
		}

		sum.total += step.total
		sum.live += step.live
		t.If = append(t.If, kv.Condition{Key: step.key, Revision: records[i].Revision})
		t.Ops = append(t.Ops, kv.Op{Key: step.key, Value: sum.encode(extra)})
	}
	return nil
}

func (c *Cluster) readCounters(ctx context.Context, steps []counterStep) ([]kv.Record, error) {
	switch len(steps) {
	case 0:
		return nil, nil
	case 1:
		rec, err := c.backend.Get(ctx, steps[0].key)
		return []kv.Record{rec}, err
	}

	keys := make([]string, len(steps))
	for i := range steps {
		keys[i] = steps[i].key
	}
	return kv.GetAll(ctx, c.backend, keys)
}

func (c *Cluster) countMirrors(ctx context.Context, l *linkRecord) (sum counter, err error) {
	if !l.hasCounters {
		return c.countEach(ctx, l, counters)
	}
	prefix := c.key(keyCounter, l.ID.String(), "")
	for page, err := range c.pages(ctx, kv.Range{From: prefix, To: kv.PrefixEnd(prefix), Limit: counters}, counters) {
		if err != nil {
			return sum, err
		}
		for _, rec := range page.Records {
			t, _, err := decodeCounter(rec.Value)
			if err != nil { // count the mirrors themselves
				return c.countEach(ctx, l, counters)
			}
			sum.total, sum.live = sum.total+t.total, sum.live+t.live
		}
	}
	return sum, nil
}

// countEach counts the mirrors of a link by reading them: those of the counter with this number, or all.
func (c *Cluster) countEach(ctx context.Context, l *linkRecord, number int) (sum counter, err error) {
	for m, err := range c.mirrorsOf(ctx, l, "", "", 0) {
		if err != nil {
			return sum, err
		}
		if number == counters || counterOf(m.Topic) == number {
			sum.add(1, m.State.Status)
		}
	}
	return sum, nil
}

// recount adds to t a new count of the mirrors in the same counter as a topic.
func (c *Cluster) recount(ctx context.Context, id link.ID, topic string, t *kv.Txn) error {
	rec, err := c.readWithCondition(ctx, t, c.counterKey(id, counterOf(topic)))
	if err != nil || rec.Revision == 0 {
		return err
	}
	_, extra, _ := decodeCounter(rec.Value)
	sum, err := c.countEach(ctx, &linkRecord{Link: Link{ID: id}}, counterOf(topic))
	t.Ops = append(t.Ops, kv.Op{Key: rec.Key, Value: sum.encode(extra)})
	return err
}

// CategoryCounts returns how many mirror topics of a link are in each state_category,
// in the order of [link.StateCategories] and without zeros. It reads only the topics
// that are not ACTIVE. A topic that changes meanwhile may be counted with its old
// status.
func (c *Cluster) CategoryCounts(ctx context.Context, linkName string) (counts []link.LinkCategory, err error) {
	err = c.operation(ctx, link.OpGetLink, linkName, "", func(ctx context.Context) error {
		return c.onLink(ctx, linkName, func(l *linkRecord) (err error) {
			counts, err = c.categories(ctx, l)
			return err
		})
	})
	return counts, err
}

func (c *Cluster) categories(ctx context.Context, l *linkRecord) ([]link.LinkCategory, error) {
	total, err := c.countMirrors(ctx, l)
	if err != nil {
		return nil, err
	}
	byStatus, active := map[link.MirrorStatus]int{}, total.total // minus those in the index
	prefix := c.key(keyStatus, l.ID.String(), "")
	for rec, err := range c.scan(ctx, prefix) {
		if err != nil {
			return nil, err
		}
		status, _, _ := strings.Cut(rec.Key[len(prefix):], "/")
		byStatus[link.MirrorStatus(status)]++
		active--
	}
	byStatus[link.MirrorActive] = max(active, 0)
	counts := map[link.StateCategory]int{}
	for status, n := range byStatus {
		counts[fsm.Category(fsm.DisplayMirror(status, l.State))] += n
	}
	list := []link.LinkCategory{}
	for _, category := range link.StateCategories() {
		if n := counts[category]; n > 0 {
			list = append(list, link.LinkCategory{StateCategory: category, Count: n})
		}
	}
	return list, nil
}
