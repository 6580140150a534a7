package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// checkRoles lets two logs change their roles again and again. What a server keeps beside the records, such as epochs and
// the index of aborted transactions, must not outlast the records or the role that it belongs to.
func checkRoles(ctx context.Context, p *pair) error {
	features := []roles{{title: "a plain topic"}}
	elects := offers[Elector](p, "Elector") == nil
	if elects {
		features = append(features, roles{title: "a topic with elections", elects: true})
	}
	if offers[Compactor](p, "Compactor") == nil {
		features = append(features, roles{title: "a compacted topic", compacted: true})
		if elects {
			features = append(features, roles{title: "a compacted topic with elections", compacted: true, elects: true})
		}
	}
	if offers[Transactor](p, "Transactor") == nil {
		features = append(features, roles{title: "a topic with transactions", aborts: true})
	}

	var stories []step
	for _, feature := range features {
		for _, verbs := range [][]link.Verb{
			{link.Failover, link.ReverseAndStart, link.ReverseAndStart, link.Promote},
			{link.ReverseAndStart, link.Failover, link.Failover, link.ReverseAndStart},
		} {
			// The writer gets records after each verb, or only after every other one: then its last batch is a copy.
			for _, period := range []int{1, 2} {
				r := feature
				r.writer, r.mirror = p.logsOf(mainRoute, fmt.Sprint(len(stories)))
				stories = append(stories, r.writer.titled(r.title, r.play(verbs, period)))
			}
		}
	}
	return together(ctx, stories...)
}

// roles is a topic and its mirror topic, which change places with each verb.
type roles struct {
	title                     string
	compacted, elects, aborts bool

	writer, mirror log
	// records are those that a consumer must get, and written is the number of calls of write.
	records []string
	written int
}

func (r *roles) play(verbs []link.Verb, period int) step {
	steps := []step{r.writer.create()}
	if r.compacted {
		steps = []step{r.writer.createCompacted(24 * time.Hour)}
	}
	steps = append(steps, r.write(), r.mirror.createMirror, r.isCopied())

	for i, verb := range verbs {
		former, promoted := r.writer, r.mirror
		r.writer, r.mirror = promoted, former
		round := []step{promoted.stopsBy(verb)}
		if (i+1)%period == 0 {
			round = append(round, r.write())
		}
		if verb != link.ReverseAndStart {
			round = append(round, r.giveUp(former), former.request(link.TruncateAndRestore))
		}
		round = append(round, former.becomes(link.MirrorActive), r.isCopied())
		steps = append(steps, named(fmt.Sprint("after ", verbs[:i+1]), round...))
	}
	return all(append(steps, r.mirror.showsNoLoss("a loss is shown for a complete copy"))...)
}

// write appends records that stay. They reach beyond the offsets of those that giveUp appends.
func (r *roles) write() step {
	l := r.writer
	r.written++
	var steps []step
	for i := range 6 {
		record := fmt.Sprint("r", r.written, "-", i)
		r.records = append(r.records, record)
		steps = append(steps, r.produce(l, record))
	}

	switch {
	case r.elects:
		return all(l.electCleanly, steps[0], l.electCleanly, all(steps[1:]...))
	case r.aborts:
		r.records = append(r.records, "committed")
		steps = append(steps, l.transact("aborted", false), l.transact("committed", true))
	}
	return all(steps...)
}

// giveUp appends what a restore removes.
func (r *roles) giveUp(l log) step {
	switch {
	case r.elects:
		return all(l.electCleanly, l.electCleanly, l.electCleanly, r.produce(l, "given up"))
	case r.aborts:
		return all(l.transact("given up", false), l.transact("given up", true))
	}
	return r.produce(l, "given up")
}

func (r *roles) produce(l log, record string) step {
	if r.compacted {
		return l.produceEntries(Entry{Key: record, Record: record})
	}
	return l.produce(record)
}

func (r *roles) isCopied() step { return r.mirror.isCopyOf(r.writer, slices.Clone(r.records)...) }

// electCleanly begins a new leader epoch, and removes no record.
func (l log) electCleanly(ctx context.Context) error {
	return l.writes("ElectUnclean", func(ctx context.Context) error {
		info, err := l.describe(ctx)
		if err != nil || l.index >= len(info.EndOffsets) {
			return cmp.Or(err, errors.New("the topic lacks the partition"))
		}
		return l.server.(Elector).ElectUnclean(ctx, l.name, l.index, info.EndOffsets[l.index])
	})(ctx)
}

// transact appends a record in a transaction, and ends that.
func (l log) transact(record string, commit bool) step {
	return l.writes("a transaction", func(ctx context.Context) error { return l.tryTransaction(ctx, record, commit) })
}

func (l log) tryTransaction(ctx context.Context, record string, commit bool) error {
	end, err := l.server.(Transactor).BeginTransaction(ctx, l.name, l.index, l.spell(record))
	if err != nil {
		return err
	}
	return end(ctx, commit)
}
