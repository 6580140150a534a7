package hosttest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func checkCompare(ctx context.Context, p *pair) error {
	if _, ok := p.east.server.(Comparer); !ok {
		return fmt.Errorf("%w Comparer", errNotOffered)
	}

	cases := []step{
		named("the source is longer", p.diverge("longer", 1, "y", "z")...),
		named("the source is as long", p.diverge("as-long", 1, "y")...),
	}
	if _, ok := p.east.server.(Partitioned); ok {
		cases = append(cases, named("only the last partition differs", p.diverge("last", 3, "y", "z")...))
	}
	if err := together(ctx, cases...); err != nil {
		return err
	}
	return named("the link has a prefix", p.divergeWithPrefix()...)(ctx)
}

// diverge lets a topic of east that ends with x become the mirror of one of west that has other records in its place.
// For that, the failover of west reports one record too many, as it does after the import of an old export.
func (p *pair) diverge(name string, partitions int, others ...string) []step {
	east, west := newTopics(p.east.side, mainRoute, "hosttest-"+name)
	last := partitions - 1
	common := slices.Repeat([][]string{{"a"}}, partitions)
	kept := append(slices.Clone(common[:last]), []string{"a", "x"})
	west.calls().stopOffsets = endsOf(kept)

	steps := []step{east.createTopic}
	if partitions > 1 {
		steps = append(steps, func(ctx context.Context) error {
			return east.server.(Partitioned).SetPartitions(ctx, east.name, partitions)
		})
	}
	for partition := range partitions {
		steps = append(steps, east.produceTo(partition, "a"))
	}
	return append(steps,
		west.createMirror,
		west.getsLog("Fetch does not copy the source topic", common),
		west.request(link.Failover),
		west.becomes(link.MirrorStopped),
		east.produceTo(last, "x"),
		west.produceTo(last, others...),

		east.request(link.TruncateAndRestore),
		named("the other record is not noticed", east.becomes(link.MirrorFailed)),
		east.hasLog("the mirror topic does not keep its records", kept),
	)
}

var errNeedsDueJob = errors.New("that is not checked, because PrefixOfSource compares only for a job that is due")

// divergeWithPrefix calls PrefixOfSource itself, because a topic with a prefix can't be restored.
func (p *pair) divergeWithPrefix() []step {
	r := route{link: "hosttest-compare", prefix: "compared.", oneWay: true}
	source, mirror := newTopics(p.east.side, r, "hosttest-prefixed")
	compare := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, p.Timeout)
		defer cancel()

		server, ok := mirror.server.(Comparer)
		if !ok {
			return fmt.Errorf("%s has no method PrefixOfSource", mirror.id)
		}
		switch same, err := server.PrefixOfSource(ctx, mirror.calls().jobOf(fsm.Fetch)); {
		case errors.Is(err, host.ErrOvertaken):
			return errNeedsDueJob
		case err == nil && same:
			return errors.New("the other record is not noticed")
		default:
			return err
		}
	}

	return []step{
		func(ctx context.Context) error { return p.createLink(ctx, r) },
		mirror.mirrored,
		mirror.request(link.Failover),
		mirror.becomes(link.MirrorStopped),
		source.produce("y", "z"),
		mirror.produce("x"),
		compare,
	}
}
