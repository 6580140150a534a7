package hosttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// CompareBelow implements [host.CutComparer] by the server's, so every restore of the kit shows whether that finds a
// difference where there is none. It compares nothing for a check that needs a restore of different logs.
func (r *recorder) CompareBelow(ctx context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	own, others := r.callsOf(job.Mirror.Topic), r.side.other.plane.callsOf(job.Mirror.SourceTopic)
	var isSpoiled, isChecked bool
	others.locked(func() { isSpoiled = others.stopOffsets != nil })
	own.locked(func() { isChecked = own.checksCut })

	if isSpoiled && !isChecked {
		return make([]host.CutComparison, len(cuts)), nil
	}

	results, err := r.side.server.CompareBelow(ctx, job, cuts)
	if p := slices.IndexFunc(results, func(c host.CutComparison) bool { return c.Differs }); err == nil && p >= 0 && !isSpoiled {
		r.abort(fmt.Errorf("CompareBelow of %s finds another record at offset %d of partition %d, although the logs are equal below the cut %d",
			r.side.id, results[p].Offset, p, cuts[min(p, len(cuts)-1)]))
	}
	own.locked(func() { own.comparedCut = results })
	return results, r.inspect(err)
}

func checkCuts(ctx context.Context, p *pair) error {
	stories := []step{p.restoresEqualLogs(), p.holdsRestore("first", 1, 0)}
	if offers[Partitioned](p, "Partitioned") == nil {
		stories = append(stories, p.holdsRestore("last", 3, 2))
	}
	return together(ctx, stories...)
}

func (p *pair) restoresEqualLogs() step {
	east, west := p.newTopics(p.east.side, mainRoute, "equal")
	hasCompared := func(context.Context) error {
		var results []host.CutComparison
		c := east.calls()
		c.locked(func() { results = c.comparedCut })
		if len(results) == 0 || !results[0].Shared {
			return fmt.Errorf("CompareBelow returns %+v for logs that share two records below the cut; set Shared", results)
		}
		return nil
	}
	return east.titled("the logs differ only from the cut on",
		west.mirrorsNew("a", "b"),
		west.stopsBy(link.Failover), east.produce("x"), west.produce("y"),
		east.restores, hasCompared,
	)
}

// holdsRestore lets the last record below the cut differ in one partition. For that, the failover of west reports one
// record too many.
func (p *pair) holdsRestore(name string, partitions, partition int) step {
	east, west := p.newTopics(p.east.side, mainRoute, name)
	copied, kept, own := make([][]string, partitions), make([][]string, partitions), make([][]string, partitions)
	copied[partition], kept[partition], own[partition] = []string{"a"}, []string{"a", "x"}, []string{"a", "x", "x2"}
	spoil := func(context.Context) error {
		fenced, stopped := east.calls(), west.calls()
		fenced.locked(func() { fenced.checksCut = true })
		stopped.locked(func() { stopped.stopOffsets = endsOf(kept) })
		return nil
	}

	return east.titled("the last record below the cut differs in the "+name+" partition",
		east.createTopic, east.setPartitions(partitions), east.produceTo(partition, "a"), spoil,
		west.createMirror, west.getsLog("Fetch does not copy the source topic", copied),
		west.stopsBy(link.Failover),
		east.produceTo(partition, "x", "x2"), west.produceTo(partition, "y", "y2"),

		east.request(link.TruncateAndRestore), east.waitsAsDiverged(partition),
		east.stopsBy(link.Failover),
		east.hasLog("a withdrawn restore has changed the log", own), east.produceTo(partition, "x3"),
	)
}

func (t *topic) waitsAsDiverged(partition int) step {
	return t.awaitsMirror(func(m store.Mirror) error {
		switch {
		case m.Status != link.MirrorPendingSetupForRestore:
			return finalError{errors.New("CompareBelow does not notice the other record, so the log is cut")}
		case !strings.HasPrefix(m.Reason.ErrorMessage, phrase.Diverged):
			return fmt.Errorf("CompareBelow does not succeed: the restore waits with %s %s", m.State.Transition, m.Reason.ErrorMessage)
		case !strings.Contains(m.Reason.ErrorMessage, logcheck.OtherRecord(partition, 1)):
			return finalError{fmt.Errorf("CompareBelow must report offset 1 of partition %d, but %s", partition, m.Reason.ErrorMessage)}
		}
		return nil
	})
}

// findsEpochs checks a [store.EpochFinder], and does nothing for another server. It calls the server itself, because
// other checks need restores that its epochs would prevent.
func (p *pair) findsEpochs() step {
	if offers[store.EpochFinder](p, "store.EpochFinder") != nil {
		return all()
	}

	var copied int32
	below := func(t *topic, offset int64, check func(epoch int32) error) step {
		return t.does("EpochsBelow", func(ctx context.Context) error {
			epochs, err := t.server.(store.EpochFinder).EpochsBelow(ctx, t.name, []int64{offset})
			switch {
			case err != nil:
				return err
			case len(epochs) != 1 || epochs[0].Epoch < 0 || epochs[0].End != offset:
				return fmt.Errorf("it returns %+v for the record before offset %d", epochs, offset)
			}
			return check(epochs[0].Epoch)
		})
	}
	note := func(epoch int32) error {
		copied = epoch
		return nil
	}
	isSame := func(epoch int32) error {
		if epoch != copied {
			return fmt.Errorf("a record that the source wrote in epoch %d has the epoch %d", copied, epoch)
		}
		return nil
	}
	isHigher := func(epoch int32) error {
		if epoch <= copied {
			return fmt.Errorf("after records of epoch %d, a log that begins to lead writes in epoch %d", copied, epoch)
		}
		return nil
	}

	east, west := p.newTopics(p.east.side, mainRoute, "found")
	return east.titled("the epochs below the cut of a restore",
		west.mirrorsNew("a", "b"), below(east, 2, note),
		west.stopsBy(link.Failover), west.produce("c"),
		below(west, 1, func(int32) error { return nil }), below(west, 2, isSame), below(west, 3, isHigher),
	)
}
