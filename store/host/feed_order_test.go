package host

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// orderOf returns the partitions of a queue's next request.
func orderOf(q *queue) (partitions []int) {
	rd, _ := q.nextRead()
	for _, span := range rd.Spans {
		partitions = append(partitions, span.Partition)
	}
	return partitions
}

// serve answers the next request of a queue with one record of one partition, and lets a second pass.
func serve(t *testing.T, q *queue, partition int) {
	t.Helper()
	f := q.cursors.Front().Value.(*cursor).feed
	deliverAs(t, q, func(rd *read) {
		for i, span := range rd.Spans {
			if span.Partition == partition {
				rd.answer.Chunks = []Chunk{{Span: i, Entries: entriesAt(span.From), Next: span.From + 1}}
			}
		}
	})
	f.release(f.take(true))
	time.Sleep(time.Second)
}

func TestPartitionsAreAskedByTheirBytesDividedByTheirWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := &feedOf(stillReader(t), "t", sourceWith(9000, 1000, 3)).reader.brokers[0].backlog
		time.Sleep(3 * time.Second)
		wantSlice(t, "with turns of 50, 50 and 3 bytes", orderOf(q), 2, 0, 1)

		serve(t, q, 2)
		wantSlice(t, "with 20 bytes after 1 s, and 50 after 4 s", orderOf(q), 0, 1, 2)
		time.Sleep(2 * time.Second)
		wantSlice(t, "with 20 bytes after 3 s, and 50 after 6 s", orderOf(q), 2, 0, 1)
	})
}

func TestAFirstReadIsSmallAndTheNextIsLarge(t *testing.T) {
	for name, isUrgent := range map[string]bool{"a Fetch": false, "a Drain": true} {
		t.Run(name, func(t *testing.T) {
			f := feedOf(stillReader(t), "t", sourceWith(9))
			f.follow(sourceWith(9), fromStart(1), isUrgent, 0)
			c, sizes := f.cursors[0], requestSizes{answer: 100, smallShare: 10, largeShare: 50}

			first := c.queue.readBytes(c, sizes)
			arrive(c, 1)
			wantSlice(t, "the bytes of two reads", []int{first, c.queue.readBytes(c, sizes)}, 10, 50)
		})
	}
}

func TestASuspectWaitsForARoundAlthoughItLacksLittle(t *testing.T) {
	for name, end := range map[string]func(*read){
		"slow":   func(rd *read) { rd.took = time.Minute },
		"failed": func(rd *read) { rd.err = store.ErrPeerUnreachable },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := feedOf(stillReader(t), "t", sourceWith(1000, 1, 1000)).reader
				q := &r.brokers[0].backlog
				for i, c := range feedOf(r, "other", sourceWith(9, 9, 9, 9)).cursors {
					c.moveTo(&q.broker.apart[i])
				}
				time.Sleep(time.Second)
				wantSlice(t, "at first", orderOf(q), 1, 0, 2)

				deliverAs(t, q, end)
				time.Sleep(time.Minute)
				wantSlice(t, "after the request", orderOf(q), 0, 2, 1)
				serve(t, q, 0)
				wantSlice(t, "after one turn", orderOf(q), 2, 1, 0)
				serve(t, q, 2)
				wantSlice(t, "after a round", orderOf(q), 1, 0, 2)
			})
		})
	}
}

func TestASuspectReturnsFromAnExtraQueueToTheBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := feedOf(stillReader(t), "t", sourceWith(1, 1000)).reader.brokers[0]
		time.Sleep(time.Second)
		deliverAs(t, &b.backlog, func(rd *read) { rd.took = time.Minute })
		time.Sleep(time.Second)
		answer(t, &b.apart[1])
		answer(t, &b.apart[0])
		wantSlice(t, "the order", orderOf(&b.backlog), 1, 0)
	})
}

func TestAnOvertakenPartitionIsStuckOnlyIfTheSourceHasSkippedIt(t *testing.T) {
	for name, tc := range map[string]struct {
		end     func(*read)
		isStuck bool
	}{
		"throttled": {func(rd *read) { rd.answer.Throttle = time.Second }, false},
		"skipped":   {func(*read) {}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := feedOf(stillReader(t), "t", sourceWith(1000, 4))
				q := &f.reader.brokers[0].backlog
				time.Sleep(time.Second)
				serve(t, q, 1)
				wantSlice(t, "the order", orderOf(q), 0, 1)
				deliverAs(t, q, tc.end)

				time.Sleep(time.Minute)
				wantSlice(t, "the order a minute later", orderOf(q), 1, 0)
				serve(t, q, 1)
				if waited := time.Since(f.delays()[0].TurnAt); (waited > time.Minute) != tc.isStuck {
					t.Errorf("partition 0 has come no nearer to its turn for %v; want it stuck: %t", waited, tc.isStuck)
				}
			})
		})
	}
}

func TestAnIdleTopicIsReadWhileTheLinksBufferIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := feedOf(stillReader(t), "t", sourceWith(0))
		f.reader.waitingBytes = maxWaitingAnswers * f.reader.limits.answerBytes
		if !f.sleep(func() {}) || !f.hasRoom() {
			t.Error("a topic that has never had a chunk is not idle, or is not read")
		}
	})
}

func TestTheBudgetOfASourcesReads(t *testing.T) {
	for _, maxWait := range []time.Duration{0, shortWait, time.Second} {
		t.Run(maxWait.String(), func(t *testing.T) {
			r := feedOf(stillReader(t), "t", sourceWith(9)).reader
			r.limits.maxWait = maxWait
			rd, _ := r.brokers[0].backlog.nextRead()
			if got := readBudget(&rd.ReadRequest); got != 300 {
				t.Errorf("a backlog with answers of 100 bytes has a budget of %d, want 300", got)
			}
		})
	}
}
