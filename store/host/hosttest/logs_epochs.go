package hosttest

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

func checkEpochs(ctx context.Context, p *pair) error {
	// story begins with a mirror topic that has a and b, and a source that also has c.
	story := func(name, title string, steps func(source, mirror log) []step) step {
		return p.logStory(name, title, func(source, mirror log) []step {
			return append([]step{
				source.create("a"), mirror.skipComparison, mirror.mirrors(from(0, "a")), mirror.copiesB, mirror.pause, source.produce("c"),
			}, steps(source, mirror)...)
		})
	}
	const unnoticed = "CheckSource does not get the Epochs of both logs"
	return together(ctx,
		story("replaced", "an election replaces a record that was copied", func(source, mirror log) []step {
			return []step{source.elect(1, "x", "y", "z"), mirror.request(link.Resume), mirror.failsWith(unnoticed, from(0, "a", "b"))}
		}),
		story("promoted", "an election replaces the last record before a promotion", func(source, mirror log) []step {
			return []step{source.elect(1, "x"), mirror.request(link.Promote), mirror.failsWith(unnoticed, from(0, "a", "b"))}
		}),
		story("unchecked", "an election comes between CheckSource and the read", func(source, mirror log) []step {
			return []step{
				mirror.resumeAndMeanwhile(source.elect(1, "x", "y", "z")),
				mirror.failsWith("Fetch appends a record of another epoch without a check", from(0, "a", "b", "c")),
			}
		}),
		p.restoresUnderAnotherLink(), p.writesAfterARestore(1), p.writesAfterARestore(2), p.findsEpochs(),
		story("harmless", "elections replace only records that were not copied", func(source, mirror log) []step {
			return []step{
				source.elect(2, "x"), mirror.request(link.Resume), mirror.gets("Fetch does not continue", from(0, "a", "b", "x")),
				source.elect(3), source.elect(3, "y"), mirror.gets("Fetch does not continue", from(0, "a", "b", "x", "y")),
				mirror.stops(link.Promote, 4),
			}
		}),
	)
}

// restoresUnderAnotherLink restores a topic that a second link mirrors. Its name leaves room for the prefix of that link.
func (p *pair) restoresUnderAnotherLink() step {
	r := p.ownRoute("restored")
	_, other := p.logsOf(r, "restored")
	source, mirror := other, other
	source.topic, mirror.topic = p.topicsCalled(p.east.side, mainRoute, other.peer.name)
	return source.titled("a restore replaces a record that another link has copied",
		p.creates(r), source.create("a"), mirror.mirrors(from(0, "a")), mirror.stops(link.Failover, 1),
		other.skipComparison, other.mirrors(from(0, "a")), other.copiesB, other.skipFetch,
		mirror.produce("x", "y"), source.isRestored(from(0, "a", "x", "y")), other.allowFetch,
		other.failsWith("Truncate does not begin a new leader epoch", from(0, "a", "b")),
	)
}

// writesAfterARestore lets a restore remove the only record of an epoch, which a second link has copied. Then producers
// write at its offset. The record comes after some elections, because servers raise their epochs by different steps.
func (p *pair) writesAfterARestore(elections int) step {
	name := fmt.Sprint("rewritten-", elections)
	r := p.ownRoute(name)
	_, other := p.logsOf(r, name)
	source, mirror := other, other
	source.topic, mirror.topic = p.topicsCalled(p.east.side, mainRoute, other.peer.name)
	return source.titled("producers replace a record that another link has copied before a restore",
		p.creates(r), source.create("a"), mirror.mirrors(from(0, "a")), mirror.stops(link.Failover, 1),
		all(slices.Repeat([]step{source.elect(1)}, elections)...),
		other.skipComparison, other.mirrors(from(0, "a")), other.copiesB, other.skipFetch,
		source.isRestored(from(0, "a")), source.stops(link.Failover, 1), source.produce("x", "y"), other.allowFetch,
		other.failsWith("a leader epoch is used twice: after Truncate, a log must begin one that it has never had", from(0, "a", "b")),
	)
}

// elect cuts the log by an unclean election, and appends other records.
func (l log) elect(end int64, records ...string) step {
	elect := func(ctx context.Context) error { return l.server.(Elector).ElectUnclean(ctx, l.name, l.index, end) }
	return all(l.does("ElectUnclean", elect), l.produce(records...))
}

// failsWith waits until the mirror topic is FAILED. It may have only the first of these entries meanwhile.
func (l log) failsWith(message string, allowed []Entry) step {
	allowed = l.spellEntries(allowed)
	return func(ctx context.Context) error {
		if err := l.awaitVerdict(ctx); err != nil {
			return err
		}
		return l.eventually(ctx, func(ctx context.Context) error {
			m, err := l.cluster.FindMirror(ctx, l.name)
			if err != nil {
				return err
			}
			got, err := l.entries(ctx)
			switch {
			case err != nil:
				return err
			case !isPrefix(got, allowed):
				return finalError{fmt.Errorf("%s: %s %s", message, l.id, differenceOfEntries(got, allowed))}
			case m.Status == link.MirrorStopped:
				return finalError{fmt.Errorf("%s: the topic of %s is promoted", message, l.id)}
			case m.Status != link.MirrorFailed:
				return fmt.Errorf("%s: the topic of %s stays %s", message, l.id, m.Status)
			}
			return nil
		})
	}
}
