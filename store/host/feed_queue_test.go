package host

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestAPartitionMovesFromTheBacklogToLiveAndIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := sourceWith(2)
		f := feedOf(stillReader(t), "t", source)
		b, c := f.reader.brokers[0], f.cursors[0]
		wantIn := func(what string, q *queue, maxWait time.Duration) {
			t.Helper()
			if rd, _ := q.nextRead(); c.queue != q || rd.MaxWait != maxWait {
				t.Fatalf("%s: the partition is in another queue, or the request %v does not wait %v", what, rd, maxWait)
			}
		}

		answer(t, &b.backlog, Chunk{Entries: entriesAt(0), Next: 1})
		wantIn("with a lag", &b.backlog, 5*time.Second)
		answer(t, &b.backlog, Chunk{Entries: entriesAt(1), Next: 2})
		f.release(f.take(true))
		time.Sleep(idleAfter - 1)
		b.live.collectIdle()
		wantIn("caught up", &b.live, shortWait)

		time.Sleep(time.Nanosecond)
		b.backlog.collectIdle()
		b.idle.isRunning = true
		b.live.collectIdle()
		wantIn("while the request for idle partitions waits", &b.live, shortWait)
		b.idle.collectIdle()
		answer(t, &b.idle)
		f.follow(source, []wanted{{from: 2, until: noEnd}}, false, 0)
		wantIn("idle", &b.idle, 5*time.Second)

		answer(t, &b.idle, Chunk{Entries: entriesAt(2), Next: 3})
		wantIn("after a record", &b.live, shortWait)
		f.follow(sourceWith(6), []wanted{{from: 2, until: noEnd}}, false, 0)
		answer(t, &b.live, Chunk{Entries: entriesAt(3), Next: 4, End: 4})
		wantIn("behind a newer description", &b.live, 5*time.Second)
		answer(t, &b.live, Chunk{Entries: entriesAt(4), Next: 5, End: 9})
		wantIn("after one short read", &b.live, 5*time.Second)
		answer(t, &b.live, Chunk{Entries: entriesAt(5), Next: 6, End: 9})
		wantIn("with a new lag", &b.fallenBehind, 5*time.Second)
	})
}

func TestAFullTopicShortensTheWaitOfIdlePartitions(t *testing.T) {
	r := stillReader(t)
	full, _ := feedOf(r, "full", sourceWith(0)), feedOf(r, "empty", sourceWith(0))
	b := r.brokers[0]
	b.live.collectIdle()
	full.waitingBytes = r.limits.answerBytes

	if rd, _ := b.idle.nextRead(); len(rd.Spans) != 1 || rd.Spans[0].Topic != "empty" || rd.MaxWait != shortWait {
		t.Errorf("the request is %+v", rd.ReadRequest)
	}
}

func TestAVerbReadsUpToItsLimit(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(9, 9, 9))
	f.follow(sourceWith(9, 9, 9), []wanted{{until: 2, maxBytes: 1}, {until: 3, maxBytes: 999}, {from: 4, until: 4}}, true, 0)
	urgent := &f.reader.brokers[0].urgent

	rd, _ := urgent.nextRead()
	if len(rd.Spans) != 2 || rd.Spans[0].MaxBytes != 1 || rd.Spans[1].MaxBytes != 50 {
		t.Errorf("the spans are %+v", rd.Spans)
	}
	answer(t, urgent, Chunk{Entries: entriesAt(0, 1), Next: 2}, Chunk{Span: 1, Entries: entriesAt(0, 1), Next: 2})
	wantSlice(t, "the partitions that are still read", partitionsOf(urgent), 1)
}

func TestARequestIsCanceledWithItsLastPartition(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(5, 5))
	canceled := 0
	f.reader.brokers[0].backlog.cancel = func() { canceled++ }
	for p := range 2 {
		f.drop(f.cursors[p])
		if canceled != p {
			t.Errorf("without %d of 2 partitions, the request was canceled %d times", p+1, canceled)
		}
	}
}

func TestOnlyNewConfigsOfALinkCancelItsRequests(t *testing.T) {
	r := feedOf(stillReader(t), "t", sourceWith(5)).reader
	canceled := 0
	r.brokers[0].backlog.cancel = func() { canceled++ }
	corrected := link.NewCreateRequest("replica.fetch.max.bytes", "70").Configs

	for _, c := range []struct {
		what                     string
		link                     store.Link
		canceled, partitionBytes int
	}{
		{"the same configs", store.Link{Revision: 2}, 0, 50},
		{"an older version", store.Link{Revision: 1, Configs: corrected}, 0, 50},
		{"new configs", store.Link{Revision: 3, Configs: corrected}, 1, 70},
	} {
		r.use(&c.link)
		if canceled != c.canceled || r.limits.partitionBytes != c.partitionBytes {
			t.Errorf("after %s, the request was canceled %d times, and the limits are %+v", c.what, canceled, r.limits)
		}
	}
}

func TestALateAnswerChangesNoOtherCursor(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(5, 5))
	dropped, moved := f.cursors[0], f.cursors[1]
	deliverAs(t, &f.reader.brokers[0].backlog, func(rd *read) {
		f.drop(dropped)
		arrive(moved, 1)
		rd.answer.Chunks = []Chunk{{Entries: entriesAt(0, 1), Next: 2}, {Span: 1, Entries: entriesAt(0, 1), Next: 2}}
	})
	if dropped.next != 0 || moved.next != 1 || moved.problem != nil {
		t.Errorf("the cursors are at %d and %d, with the problem %v", dropped.next, moved.next, moved.problem)
	}
}

func TestPauseBetweenRequests(t *testing.T) {
	const rest = 700 * time.Millisecond
	for name, c := range map[string]struct {
		answer ReadAnswer
		err    error
		want   time.Duration
	}{
		"empty":               {want: rest},
		"a chunk that stands": {answer: ReadAnswer{Chunks: []Chunk{{Next: 3}}}, want: rest},
		"unknown spans":       {answer: ReadAnswer{Chunks: []Chunk{{Span: -1, Next: 4}, {Span: 1, Next: 4}}}, want: rest},
		"records":             {answer: ReadAnswer{Chunks: []Chunk{{Next: 4}}}},
		"outdated":            {answer: ReadAnswer{Chunks: []Chunk{{Outdated: true}}}},
		"a reason":            {answer: ReadAnswer{Chunks: []Chunk{{Reason: link.LinkTaskError{ErrorCode: link.TaskInternalError}}}}},
		"failed":              {err: store.ErrPeerUnreachable},
		"throttled":           {answer: ReadAnswer{Throttle: 2 * time.Second}, want: 2 * time.Second},
		"throttled for long":  {answer: ReadAnswer{Throttle: time.Hour}, want: maxThrottle},
	} {
		rd := read{ReadRequest: ReadRequest{Spans: []Span{{From: 3}}, MaxWait: time.Second}, answer: c.answer, err: c.err, took: time.Second - rest}
		if got := rd.pause(); got != c.want {
			t.Errorf("%s: the pause is %v, want %v", name, got, c.want)
		}
	}
}

func TestProblemsOfARead(t *testing.T) {
	for name, c := range map[string]struct {
		chunks []Chunk
		err    error
		want   string // empty for no problem
	}{
		"nothing new":          {},
		"an empty chunk":       {chunks: []Chunk{{}}},
		"a timeout":            {err: lateError{time.Minute}, want: "raise replica.socket.timeout.ms"},
		"an error with chunks": {err: errors.New("reset"), chunks: []Chunk{{Span: 9}}, want: "reset"},
		"a reason":             {chunks: []Chunk{{Reason: link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: "denied"}}}, want: "denied"},
		"outdated":             {chunks: []Chunk{{Outdated: true}}, want: "has another leader"},
		"a negative span":      {chunks: []Chunk{{Span: -1}}, want: "set Chunk.Span"},
		"a span too many":      {chunks: []Chunk{{Span: 1}}, want: "set Chunk.Span"},
		"a span twice":         {chunks: []Chunk{{}, {}}, want: "set Chunk.Span"},
		"entries without Next": {chunks: []Chunk{{Entries: entriesAt(0)}}, want: "Next is 0"},
	} {
		f := feedOf(stillReader(t), "t", sourceWith(0))
		changed := f.listen()
		deliverAs(t, &f.reader.brokers[0].live, func(rd *read) { rd.answer.Chunks, rd.err = c.chunks, c.err })

		s, fails := f.status(), c.want != ""
		if (s.problem != nil) != fails || fails && !strings.Contains(s.problem.Error(), c.want) {
			t.Errorf("%s: the problem is %v, want %q", name, s.problem, c.want)
		}
		if isWoken := wasSignaled(changed); s.wantsCheck != fails || isWoken != fails || s.isReading {
			t.Errorf("%s: the status is %+v, and the Fetch is woken: %v", name, s, isWoken)
		}
		if isMisuse := strings.Contains(c.want, "Span") || strings.Contains(c.want, "Next"); errors.Is(s.problem, kv.ErrMisuse) != isMisuse {
			t.Errorf("%s: %v is a misuse: %v", name, s.problem, !isMisuse)
		}
	}
}

func TestFailedPartitionsAreReadAgainInTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := feedOf(stillReader(t), "t", sourceWith(0, 0, 0))
		live := &f.reader.brokers[0].live
		for _, span := range []int{1, 0, 0} {
			answer(t, live, Chunk{Span: span, Outdated: true})
			time.Sleep(100 * time.Millisecond)
		}
		rd, retryAt := live.nextRead()
		if rd != nil || time.Until(retryAt) != 700*time.Millisecond {
			t.Fatalf("the request is %v, and the pause %v", rd, time.Until(retryAt))
		}

		time.Sleep(time.Until(retryAt))
		changed := f.listen()
		answer(t, live)
		wantSlice(t, "the problems", causesOf(f), errOutdated, nil, errOutdated)
		if !wasSignaled(changed) {
			t.Error("the Fetch does not learn that a problem has ended")
		}
	})
}

func TestSlowRequestsAreDividedUntilThePartitionIsFound(t *testing.T) {
	source := sourceWith(9, 9, 9, 9, 9, 9, 9, 9)
	f := feedOf(stillReader(t), "t", source)
	b := f.reader.brokers[0]
	slow := func(rd *read) { rd.took = time.Minute }
	want := func(what string, queues ...[]int) {
		t.Helper()
		for i := range b.apart {
			wantSlice(t, what, partitionsOf(&b.apart[i]), queues[i]...)
		}
	}

	deliverAs(t, &b.backlog, slow)
	want("after one slow answer", []int{4, 5, 6, 7}, []int{0, 1, 2, 3}, nil, nil)
	deliverAs(t, &b.apart[0], slow)
	want("after two", []int{5, 4}, []int{0, 1, 2, 3}, []int{6, 7}, nil)
	deliverAs(t, &b.apart[0], slow)
	deliverAs(t, &b.apart[0], slow)
	deliverAs(t, &b.apart[2], slow)
	want("without a free queue", []int{5}, []int{0, 1, 2, 3}, []int{7, 6}, []int{4})

	f.follow(source, fromStart(8), false, 0)
	deliverAs(t, &b.apart[1], func(rd *read) { throttled(rd) })
	want("after a check and a throttle", []int{5}, []int{0, 1, 2, 3}, []int{7, 6}, []int{4})
	answer(t, &b.apart[1])
	deliverAs(t, &b.apart[0], slow)
	want("after a quick answer", []int{5}, nil, []int{7, 6}, []int{4})
	wantSlice(t, "the backlog", partitionsOf(&b.backlog), 0, 1, 2, 3)
}

// A comparison of records reads a partition that a Fetch reads too.
func TestAnExtraQueueAsksForAPartitionOnce(t *testing.T) {
	r := stillReader(t)
	fetch, comparison := feedOf(r, "t", sourceWith(9)), feedOf(r, "t", sourceWith(9))
	extra := &r.brokers[0].apart[0]
	fetch.cursors[0].moveTo(extra)
	comparison.cursors[0].moveTo(extra)

	if rd, _ := extra.nextRead(); len(rd.Spans) != 1 {
		t.Errorf("the spans are %+v", rd.Spans)
	}
}

func TestAnEmptyChunkNeedNotHaveAnOffset(t *testing.T) {
	if err := new(read).problemOf(&Chunk{}, 3, nil); err != nil {
		t.Error(err)
	}
}

func TestOneSlowPartitionGetsOneQueue(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(9))
	b := f.reader.brokers[0]
	deliverAs(t, &b.backlog, func(rd *read) { rd.took = time.Minute })
	wantSlice(t, "the first extra queue", partitionsOf(&b.apart[0]), 0)

	f.follow(sourceWith(9), []wanted{{until: 0}}, false, 0)
	wantSlice(t, "at its limit", partitionsOf(&b.apart[0]))
}
