package hosttest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func checkCompare(ctx context.Context, p *pair) error {
	if _, ok := p.east.server.(Comparer); !ok {
		return fmt.Errorf("%w Comparer", errNotOffered)
	}

	long := drawBytes(p.rand("long"), 64<<10)
	cases := map[string]divergence{
		"the source is longer":              {own: "x", others: []string{"y", "z"}},
		"the source is as long":             {own: "x", others: []string{"y"}},
		"only the case of a letter differs": {own: "x", others: []string{"X"}},
		"only white space differs":          {own: " x", others: []string{"\tx"}},
		"many equal records come first":     {common: manyRecords, own: "x", others: []string{"y"}},
	}
	if p.tail != "" {
		cases["only a byte that is not UTF-8 differs"] = divergence{own: "\xfe", others: []string{"\xff"}}
		cases["only a byte after a zero differs"] = divergence{own: "\x00x", others: []string{"\x00y"}}
		cases["only the end of a large record differs"] = divergence{own: long + "x", others: []string{long + "y"}}
	}
	if _, ok := p.east.server.(Partitioned); ok {
		cases["only the first partition differs"] = divergence{partitions: 3, own: "x", others: []string{"y"}}
		cases["only the last partition differs"] = divergence{partitions: 12, partition: 11, own: "x", others: []string{"y"}}
	}

	var steps []step
	for i, title := range slices.Sorted(maps.Keys(cases)) {
		steps = append(steps, p.diverge(fmt.Sprint(i), title, cases[title]))
	}
	if err := together(ctx, steps...); err != nil {
		return err
	}
	return named("the link has a prefix", p.divergeWithPrefix()...)(ctx)
}

// divergence is a mirror topic and its source that differ in one partition. Partition 1 stays empty.
type divergence struct {
	partitions, partition int
	// common records come first, if the server accepts them in time. Then the mirror topic has own, and the source others.
	common int
	own    string
	others []string
}

// diverge lets a topic of east become the mirror of one of west that has other records in place of its last one.
// For that, the failover of west reports one record too many, as it does after the import of an old export.
func (p *pair) diverge(name, title string, d divergence) step {
	east, west := p.newTopics(p.east.side, mainRoute, name)
	log := make([][]string, max(d.partitions, 1))
	fill := func(ctx context.Context) error {
		for _, partition := range slices.Compact([]int{0, len(log) - 1}) {
			produced, err := east.produceMany(ctx, partition, max(d.common, 1))
			if err != nil {
				return err
			}
			log[partition] = produced
		}
		return nil
	}
	// Run may notice the difference by the epochs first, so that it does not compare.
	compareNow := func(ctx context.Context) error {
		if len(d.others) > 1 { // a server need not compare a mirror topic that is longer than its source
			return nil
		}
		if err := west.differsFromSource(ctx); errors.Is(err, errUnnoticed) {
			return err
		}
		return nil
	}
	part := func(ctx context.Context) error {
		kept := slices.Clone(log)
		kept[d.partition] = append(slices.Clip(log[d.partition]), d.own)
		c := west.calls()
		c.locked(func() { c.stopOffsets = endsOf(kept) })

		return inOrder(ctx,
			west.createMirror,
			west.getsLog("Fetch does not copy the source topic", log),
			west.stopsBy(link.Failover),
			east.produceTo(d.partition, d.own),
			west.produceTo(d.partition, d.others...),
			compareNow,

			east.request(link.TruncateAndRestore),
			named(errUnnoticed.Error(), east.becomes(link.MirrorFailed)),
			east.hasLog("the mirror topic does not keep its records", kept),
		)
	}
	return east.titled(title, east.createTopic, east.setPartitions(len(log)), fill, part)
}

var (
	errUnnoticed   = errors.New("the other record is not noticed")
	errNeedsDueJob = errors.New("that is not checked, because PrefixOfSource compares only for a job that is due")
)

// differsFromSource calls PrefixOfSource with the last job of a mirror topic that has stopped, and got another record.
func (t *topic) differsFromSource(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()

	server, ok := t.server.(Comparer)
	if !ok {
		return fmt.Errorf("%s has no method PrefixOfSource", t.id)
	}
	switch same, err := server.PrefixOfSource(ctx, t.calls().jobOf(fsm.Fetch)); {
	case errors.Is(err, host.ErrOvertaken):
		return errNeedsDueJob
	case err == nil && same:
		return errUnnoticed
	default:
		return err
	}
}

// divergeWithPrefix calls PrefixOfSource itself, because a topic with a prefix can't be restored.
func (p *pair) divergeWithPrefix() []step {
	r := p.ownRoute("prefixed")
	source, mirror := p.newTopics(p.east.side, r, "prefixed")
	return []step{
		p.creates(r),
		mirror.mirrored,
		mirror.stopsBy(link.Failover),
		source.produce("y", "z"),
		mirror.produce("x"),
		mirror.differsFromSource,
	}
}
