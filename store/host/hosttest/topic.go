package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// topic is a topic of one server. Its methods are the steps of checks.
type topic struct {
	*side
	name, link string
	// tail ends each of its records; see [topic.spell].
	tail string
	// peer is the topic at the other end of the link.
	peer *topic
}

func (t *topic) calls() *calls { return t.plane.callsOf(t.name) }

// eventually adds to the error of [side.eventually] the work for the topic that fails.
func (t *topic) eventually(ctx context.Context, try func(context.Context) error) error {
	err := t.side.eventually(ctx, try)
	if err == nil {
		return nil
	}

	for _, end := range []*topic{t, t.peer} {
		if end == nil {
			continue
		}
		for _, f := range end.host.Monitor().Status().Failures {
			if f.Topic == end.name || f.Topic == "" && (f.Link == "" || f.Link == end.link) {
				err = fmt.Errorf("%w; on %s, %s fails: %w", err, end.id, f.What, f.Err)
			}
		}
	}
	return err
}

func (t *topic) createTopic(ctx context.Context) error {
	create := func(ctx context.Context) error { return t.server.CreateTopic(ctx, t.name) }
	return t.once(ctx, t.id+" does not create the topic "+quoted(t.name), create)
}

func (t *topic) createMirror(ctx context.Context) error {
	return t.createMirrorBy(ctx, &link.CreateMirrorRequest{SourceTopicName: t.peer.name})
}

func (t *topic) createMirrorBy(ctx context.Context, request *link.CreateMirrorRequest) error {
	return t.once(ctx, t.id+" does not create a mirror topic", func(ctx context.Context) error {
		_, err := t.cluster.CreateMirror(ctx, t.link, request, nil)
		return err
	})
}

func (t *topic) describe(ctx context.Context) (store.TopicInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()

	info, err := t.server.Topic(ctx, t.name)
	if err != nil {
		return info, fmt.Errorf("%s does not describe its topic: %w", t.id, err)
	}
	return info, nil
}

// pin lets the store see the topic as it is now, without asking the server.
func (t *topic) pin(ctx context.Context) (unpin func(), _ error) {
	info, err := t.describe(ctx)
	t.pinned.Store(t.name, info)
	return func() { t.pinned.Delete(t.name) }, err
}

// append makes one attempt to produce a record.
func (t *topic) append(ctx context.Context, partition int, record string) error {
	if partition == 0 {
		return t.server.Produce(ctx, t.name, record)
	}
	return t.server.(Partitioned).ProduceTo(ctx, t.name, partition, record)
}

func (t *topic) read(ctx context.Context, partition int) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()

	if partition == 0 {
		return t.server.Records(ctx, t.name)
	}
	return t.server.(Partitioned).RecordsOf(ctx, t.name, partition)
}

func (t *topic) produce(records ...string) step { return t.produceTo(0, records...) }

// produceTo appends records. It tries again, because a server may learn late that a topic is writable.
func (t *topic) produceTo(partition int, records ...string) step {
	return func(ctx context.Context) error {
		for _, record := range records {
			err := t.eventually(ctx, func(ctx context.Context) error { return t.append(ctx, partition, t.spell(record)) })
			if err != nil {
				return fmt.Errorf("%s rejects a record for a writable topic: %w", t.id, err)
			}
		}
		return nil
	}
}

// produceMany appends so many different records, and returns them. A slow server gets fewer.
func (t *topic) produceMany(ctx context.Context, partition, count int) ([]string, error) {
	return inBatches(ctx, numbered(count), 1, 5*t.Quiet, func(one []string) step { return t.produceTo(partition, one...) })
}

// setPartitions gives a new topic so many partitions. For more than one, the server must be [Partitioned].
func (t *topic) setPartitions(partitions int) step {
	return t.does("SetPartitions", func(ctx context.Context) error {
		if partitions == 1 {
			return nil
		}
		return t.server.(Partitioned).SetPartitions(ctx, t.name, partitions)
	})
}

// rejectsProducers fails with the message if the server accepts a record, for its first or its last partition.
func (t *topic) rejectsProducers(message string) step {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, t.Timeout)
		defer cancel()

		partitions := []int{0}
		if _, ok := t.server.(Partitioned); ok {
			if info, err := t.describe(ctx); err == nil && info.Partitions > 1 {
				partitions = append(partitions, info.Partitions-1)
			}
		}
		for _, p := range partitions {
			if t.append(ctx, p, "rejected") == nil {
				return errors.New(message)
			}
		}
		return nil
	}
}

// isReadOnly fails if a client can change the topic in its present status.
func (t *topic) isReadOnly(ctx context.Context) error {
	m, err := t.cluster.FindMirror(ctx, t.name)
	if err != nil {
		return err
	}
	when := fmt.Sprint("for a topic that is ", m.Status)
	return inOrder(ctx, t.rejectsProducers(t.id+" accepts a record of a producer "+when), t.rejectsClients(when))
}

func (t *topic) request(verb link.Verb) step {
	return func(ctx context.Context) error {
		return t.once(ctx, t.id+" rejects "+string(verb), func(ctx context.Context) error {
			_, err := t.cluster.AlterMirror(ctx, t.link, t.name, verb, nil)
			return err
		})
	}
}

// stopsBy requests a verb that ends the mirroring, and waits for that end.
func (t *topic) stopsBy(verb link.Verb) step {
	return all(t.request(verb), t.becomes(link.MirrorStopped))
}

// restores lets a former source become a mirror topic.
func (t *topic) restores(ctx context.Context) error {
	return inOrder(ctx, t.request(link.TruncateAndRestore), t.becomes(link.MirrorActive))
}

// awaitsMirror waits until the mirror topic in the store passes a check.
func (t *topic) awaitsMirror(check func(store.Mirror) error) step {
	return func(ctx context.Context) error {
		return t.eventually(ctx, func(ctx context.Context) error {
			m, err := t.cluster.FindMirror(ctx, t.name)
			if err != nil {
				return err
			}
			return check(m)
		})
	}
}

func (t *topic) becomes(want link.MirrorStatus) step {
	return t.awaitsMirror(func(m store.Mirror) error {
		if m.Status == want {
			return nil
		}

		err := fmt.Errorf("the topic of %s is %s %s, and does not become %s", t.id, m.Status, cmp.Or(string(m.State.Error), string(m.State.Transition), "without a reason"), want)
		if m.Status == link.MirrorFailed {
			return t.explainFailure(err)
		}
		return err
	})
}

// explainFailure returns the final error for a mirror topic that is FAILED against expectation. That is err, unless the
// server's comparison is the cause.
func (t *topic) explainFailure(err error) error {
	c := t.calls()
	c.locked(func() {
		if c.differed {
			err = fmt.Errorf("PrefixOfSource has returned false, so the topic of %s has failed with %s: it compares wrongly, or records were copied wrongly", t.id, link.MirrorUnexpectedTruncation)
		}
	})
	return finalError{err}
}

// awaitVerdict waits while Run gives a source that has diverged time to answer otherwise. That does not count for the Timeout.
func (t *topic) awaitVerdict(ctx context.Context) error {
	const patience, tick = 5 * time.Second, 50 * time.Millisecond
	for range patience / tick {
		if m, err := t.cluster.FindMirror(ctx, t.name); err != nil || m.Status == link.MirrorFailed || m.Writable() {
			return err
		}
		if err := inOrder(ctx, func(ctx context.Context) error { return sleep.For(ctx, tick) }); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) has(message string, want ...string) step { return t.hasLog(message, [][]string{want}) }

// hasLog fails with the message unless the partitions of the topic have exactly these records now. The error is final
// unless records are missing only at the end.
func (t *topic) hasLog(message string, want [][]string) step {
	return func(ctx context.Context) error {
		var incomplete error
		for p := range want {
			got, err := t.read(ctx, p)
			records := t.spellAll(want[p])
			switch {
			case err != nil:
				incomplete = fmt.Errorf("%s: the records of %s can't be read: %w", message, t.id, err)
			case !isPrefix(got, records):
				return finalError{fmt.Errorf("%s: %s %s", message, t.partition(p, len(want)), difference(got, records))}
			case len(got) < len(records):
				incomplete = fmt.Errorf("%s: %s %s", message, t.partition(p, len(want)), difference(got, records))
			}
		}
		return incomplete
	}
}

func (t *topic) partition(p, of int) string {
	if of == 1 {
		return t.id
	}
	return fmt.Sprintf("partition %d of %s", p, t.id)
}

func isPrefix[T comparable](short, long []T) bool {
	return len(short) <= len(long) && slices.Equal(short, long[:len(short)])
}

func (t *topic) gets(message string, want ...string) step {
	return t.getsLog(message, [][]string{want})
}

// getsLog is hasLog, with time for copying.
func (t *topic) getsLog(message string, want [][]string) step {
	return t.unlessFailed(message, t.hasLog(message, want))
}

// unlessFailed is eventually, but fails with the message as soon as the mirror topic is FAILED.
func (t *topic) unlessFailed(message string, try step) step {
	return func(ctx context.Context) error {
		return t.eventually(ctx, func(ctx context.Context) error {
			if m, err := t.cluster.FindMirror(ctx, t.name); err == nil && m.Status == link.MirrorFailed {
				return t.explainFailure(fmt.Errorf("%s: the topic of %s has failed with %s", message, t.id, m.State.Error))
			}
			return try(ctx)
		})
	}
}

// keeps is has, after the time in which a wrong record would arrive.
func (t *topic) keeps(message string, want ...string) step {
	return all(t.quiet, t.has(message, want...))
}

// stoppedAt checks the offsets that a method has returned.
func (t *topic) stoppedAt(method string, want int64) step {
	return func(ctx context.Context) error {
		m, err := t.cluster.FindMirror(ctx, t.name)
		if err == nil && !slices.Equal(m.State.StopOffsets, []int64{want}) {
			err = fmt.Errorf("%s has returned the end offsets %v for a log with %d records", method, m.State.StopOffsets, want)
		}
		return err
	}
}

// pause pauses the mirror topic, and waits until Fetch has returned.
func (t *topic) pause(ctx context.Context) error {
	return inOrder(ctx, t.request(link.Pause), t.stopsFetching)
}

// resume resumes the mirror topic, and waits until Run has called Fetch, which is late on a busy machine.
func (t *topic) resume(ctx context.Context) error {
	paused, err := t.cluster.FindMirror(ctx, t.name)
	if err != nil {
		return err
	}
	if err := t.request(link.Resume)(ctx); err != nil {
		return err
	}

	return t.eventually(ctx, func(context.Context) error {
		if job := t.calls().jobOf(fsm.Fetch); job == nil || job.Mirror.Revision <= paused.Revision {
			return fmt.Errorf("the topic of %s is resumed, and Fetch is not called", t.id)
		}
		return nil
	})
}

// stopsFetching ends the Fetch of a topic that is not to be fetched any more, which Run may not know yet.
func (t *topic) stopsFetching(ctx context.Context) error {
	t.calls().endFetch()
	return t.awaitFetch(ctx)
}

// awaitFetch waits for a call of Fetch whose context is done.
func (t *topic) awaitFetch(ctx context.Context) error {
	return awaitReturn(ctx, "Fetch", returnsWithin, t.calls().fetching)
}

// returnsWithin is how long a call may outlast its context. The contract of the data plane has one second.
const returnsWithin = 2 * time.Second

// awaitReturn waits for a call whose context is done. It counts short sleeps, which last longer on a busy machine.
func awaitReturn(ctx context.Context, method string, limit time.Duration, isRunning func() bool) error {
	const tick = 5 * time.Millisecond
	for range limit / tick {
		if !isRunning() {
			return nil
		}
		if err := sleep.For(ctx, tick); err != nil {
			return err
		}
	}
	return fmt.Errorf("a call of %s does not return when its context is done", method)
}

// skipFetch ends Fetch and lets further calls do nothing, as if the host were too busy to make them.
func (t *topic) skipFetch(ctx context.Context) error {
	t.calls().skip()
	return t.awaitFetch(ctx)
}

// allowFetch undoes skipFetch.
func (t *topic) allowFetch(context.Context) error {
	t.calls().allow()
	return nil
}

// awaitSkippedFetch waits until Run has tried to fetch the topic in its present state.
func (t *topic) awaitSkippedFetch(ctx context.Context) error {
	return t.eventually(ctx, func(ctx context.Context) error {
		return cmp.Or(t.calls().jobOf(fsm.Fetch), &host.Job{}).Check(ctx)
	})
}
