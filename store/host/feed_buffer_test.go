package host

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

func TestWhenAFeedKeepsWhatItHasRead(t *testing.T) {
	type call struct {
		source              *SourceTopic
		wanted              []wanted
		isUrgent, wasUrgent bool
	}
	for name, c := range map[string]struct {
		change func(*call)
		kept   []int // the partitions that still have their chunk
	}{
		"nothing changes":        {func(*call) {}, []int{0, 1}},
		"a partition is added":   {func(c *call) { c.source, c.wanted = sourceWith(5, 5, 5), fromStart(3) }, []int{0, 1}},
		"a partition is missing": {func(c *call) { c.source, c.wanted = sourceWith(5), fromStart(1) }, nil},
		"another topic":          {func(c *call) { c.source.ID = "other" }, nil},
		"a verb waits":           {func(c *call) { c.isUrgent = true }, nil},
		"a verb goes on":         {func(c *call) { c.isUrgent, c.wasUrgent = true, true }, []int{0, 1}},
		"a verb ends before it":  {func(c *call) { c.isUrgent, c.wasUrgent, c.wanted[1].until = true, true, 0 }, []int{0}},
		"another term":           {func(c *call) { c.source.Leaders[0].Term++ }, []int{1}},
		"another position":       {func(c *call) { c.wanted[1].from = 1 }, []int{0}},
		"an unknown position":    {func(c *call) { c.wanted[1].from = store.UnknownOffset }, []int{0}},
	} {
		f := feedOf(stillReader(t), "t", sourceWith(5, 5))
		arrive(f.cursors[0], 2)
		arrive(f.cursors[1], 2)

		next := call{source: sourceWith(5, 5), wanted: fromStart(2)}
		c.change(&next)
		f.wasUrgent = next.wasUrgent
		f.follow(next.source, next.wanted, next.isUrgent, 0)

		var kept []int
		taken := f.take(true)
		for _, a := range taken {
			kept = append(kept, a.cursor.partition)
		}
		wantSlice(t, name, kept, c.kept...)
		f.release(taken)
		if f.waitingBytes != 0 || f.reader.waitingBytes != 0 {
			t.Errorf("%s: %d bytes of the topic and %d of the link are still counted", name, f.waitingBytes, f.reader.waitingBytes)
		}
	}
}

func TestChunksOfAnotherLogAreDropped(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(5, 5))
	source := sourceWith(5, 5)
	if f.dropChangedLeaders(source) {
		t.Error("the same leaders count as changed")
	}

	source.Leaders[1].Broker++
	if !f.dropChangedLeaders(source) || f.cursors[0] == nil || f.cursors[1] != nil {
		t.Errorf("after a new leader of partition 1, the cursors are %v", f.cursors)
	}
	source.ID = "other"
	if !f.dropChangedLeaders(source) || f.cursors[0] != nil {
		t.Error("a topic with another id is still read")
	}
}

func TestWhichChunksNeedAnotherCheck(t *testing.T) {
	for name, c := range map[string]struct {
		hasTerms, isCompacted bool
		isCleaning            bool
		confirmed             uint64
		until                 int64
		want                  int // of the chunks up to the offsets 5 and 8, from a source that was described with 5
	}{
		"with terms":                        {hasTerms: true, until: noEnd, want: 2},
		"without terms":                     {until: noEnd},
		"read before the description":       {confirmed: 1, until: noEnd, want: 1},
		"compacted":                         {hasTerms: true, isCompacted: true, until: noEnd, want: 2},
		"beside a cleaner":                  {hasTerms: true, isCompacted: true, isCleaning: true, until: noEnd, want: 1},
		"beside a cleaner, and read before": {hasTerms: true, isCompacted: true, isCleaning: true, confirmed: 2, until: noEnd, want: 2},
		"the second lies beyond the limit":  {hasTerms: true, until: 5, want: 1},
	} {
		source := sourceWith(5)
		source.Compacted = c.isCompacted
		if !c.hasTerms {
			source.Leaders = nil
		}
		f := feedOf(stillReader(t), "t", source)
		f.follow(source, []wanted{{until: c.until}}, false, c.confirmed)
		if c.isCleaning {
			f.holdNewChunks()
		}
		arrive(f.cursors[0], 5)
		arrive(f.cursors[0], 8)

		if got := len(f.take(false)); got != c.want {
			t.Errorf("%s: %d chunks can be appended, want %d", name, got, c.want)
		}
		if got, want := f.status().wantsCheck, c.want < 2 && c.until == noEnd; got != want {
			t.Errorf("%s: wantsCheck is %v", name, got)
		}
	}
}

func TestAChunkWithAGapWaitsWithThoseBehindIt(t *testing.T) {
	f := feedOf(stillReader(t), "t", sourceWith(5))
	arrive(f.cursors[0], 1)
	f.cursors[0].add(&Chunk{Entries: entriesAt(2), Next: 3}, time.Now())
	arrive(f.cursors[0], 5)

	wantSlice(t, "without gaps", rangesOf(f.take(false)), "0-1")
	wantSlice(t, "then with gaps", rangesOf(f.take(true)), "1-5 gap")
}

func rangesOf(chunks []arrival) (ranges []string) {
	for _, a := range chunks {
		text := fmt.Sprint(a.from, "-", a.Next)
		if a.hasGap(a.from) {
			text += " gap"
		}
		ranges = append(ranges, text)
	}
	return ranges
}

// An entry has ten bytes, and replica.fetch.max.bytes is 50.
func TestWhichChunksAreJoined(t *testing.T) {
	upTo := func(from, next int64) Chunk { return Chunk{Entries: entriesBetween(from, next), Next: next} }
	for name, c := range map[string]struct {
		chunks []Chunk
		want   []string
	}{
		"up to the limit":          {[]Chunk{upTo(0, 2), upTo(2, 5), upTo(5, 6), upTo(6, 7)}, []string{"0-5", "5-7"}},
		"one above the limit":      {[]Chunk{upTo(0, 1), upTo(1, 8), upTo(8, 9)}, []string{"0-1", "1-8", "8-9"}},
		"a new epoch":              {[]Chunk{upTo(0, 1), {Entries: entriesAt(1), Next: 2, Epoch: 4}, {Next: 3, Hidden: 1, Epoch: 4}}, []string{"0-1", "1-3"}},
		"a batch that began below": {[]Chunk{upTo(0, 2), {Entries: []Entry{batch(1, 3, 1)}, Next: 4}, upTo(4, 5)}, []string{"0-2", "2-5"}},
		"hidden markers":           {[]Chunk{{Next: 1, Hidden: 1}, {Entries: entriesAt(1), Next: 3, Hidden: 1}}, []string{"0-3"}},
		"too many hidden offsets":  {[]Chunk{{Next: 1, Hidden: 2}, {Entries: entriesAt(2), Next: 3}}, []string{"0-3 gap"}},
	} {
		f := feedOf(stillReader(t), "t", sourceWith(9))
		for _, chunk := range c.chunks {
			f.cursors[0].add(&chunk, time.Now())
		}
		taken := f.take(true)
		wantSlice(t, name, rangesOf(taken), c.want...)

		f.putBack(taken)
		f.release(taken)
		again := f.take(true)
		f.release(again)
		wantSlice(t, name+", once put back", rangesOf(again), c.want...)
		if f.waitingBytes != 0 {
			t.Errorf("%s: %d bytes are left in the buffer", name, f.waitingBytes)
		}
	}
}

func TestJoiningLeavesTheMemoryOfTheSourceAlone(t *testing.T) {
	f, shared := feedOf(stillReader(t), "t", sourceWith(2)), entriesAt(0, 7)
	f.cursors[0].add(&Chunk{Entries: shared[:1], Next: 1}, time.Now())
	arrive(f.cursors[0], 2)
	wantSlice(t, "the joined entries", offsetsOf(f.take(true)[0].Entries), 0, 1)
	wantSlice(t, "those of the source", offsetsOf(shared), 0, 7)
}

func TestFullBuffersPauseTheReadingUntilTheyAreFreed(t *testing.T) {
	r := stillReader(t)
	late, urgent := feedOf(r, "late", sourceWith(99)), feedOf(r, "urgent", sourceWith(99))
	urgent.isUrgent = true
	backlog := &r.brokers[0].backlog

	var full []*feed
	for range maxWaitingAnswers {
		if !late.hasRoom() {
			t.Fatalf("%d full topics stop the link", len(full))
		}
		f := feedOf(r, "full", sourceWith(99))
		arrive(f.cursors[0], 9)
		if !f.hasRoom() {
			t.Error("a topic with less than one answer has no room")
		}
		arrive(f.cursors[0], 10)
		if f.hasRoom() {
			t.Error("a topic with a whole answer has room")
		}
		full = append(full, f)
	}
	if late.hasRoom() || !urgent.hasRoom() {
		t.Errorf("in a full link, a backlog has room: %v; a verb has room: %v", late.hasRoom(), urgent.hasRoom())
	}

	wantWake := func(what string, f *feed, want bool) {
		t.Helper()
		wasSignaled(backlog.changed)
		f.release(f.take(true))
		if wasSignaled(backlog.changed) != want {
			t.Errorf("%s: the queues are woken: %v", what, !want)
		}
	}
	wantWake("nothing is freed", late, false)
	wantWake("a full topic in a full link", full[0], true)
	wantWake("a full topic", full[1], true)
	arrive(late.cursors[0], 1)
	wantWake("nothing was full", late, false)
	arrive(late.cursors[0], 20)
	arrive(urgent.cursors[0], 1)
	wantWake("a verb's topic in a full link", urgent, true)
}

func TestOnlyAFeedWithNothingToDoSleeps(t *testing.T) {
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		change func(*feed)
		want   feedStatus
	}{
		"at the end":                   {func(*feed) {}, feedStatus{}},
		"with a lag":                   {func(f *feed) { f.cursors[0].end = 1 }, feedStatus{isReading: true}},
		"with a lag, but at its limit": {func(f *feed) { f.cursors[0].end, f.cursors[0].until = 1, 0 }, feedStatus{}},
		"a chunk waits":                {func(f *feed) { arrive(f.cursors[0], 1) }, feedStatus{isReading: true}},
		"without a leader":             {func(f *feed) { f.drop(f.cursors[0]) }, feedStatus{lacksLeader: true}},
		"a read has failed once":       {func(f *feed) { f.cursors[0].wantsCheck = true }, feedStatus{wantsCheck: true}},
		"with a lag, and failing":      {func(f *feed) { f.cursors[0].end, f.cursors[0].problem = 1, broken }, feedStatus{problem: broken}},
		"outdated, then broken":        {func(f *feed) { f.cursors[0].problem, f.cursors[1].problem = errOutdated, broken }, feedStatus{problem: broken}},
		"broken, then outdated":        {func(f *feed) { f.cursors[0].problem, f.cursors[1].problem = broken, errOutdated }, feedStatus{problem: broken}},
		"closed":                       {(*feed).close, feedStatus{isClosed: true}},
	} {
		f := feedOf(stillReader(t), "t", sourceWith(0, 0))
		c.change(f)

		got := f.status()
		got.problem = errors.Unwrap(got.problem)
		if got != c.want {
			t.Errorf("%s: the status is %+v, want %+v", name, got, c.want)
		}
		if sleeps := f.sleep(func() {}); sleeps != (c.want == feedStatus{}) {
			t.Errorf("%s: the feed sleeps: %v", name, sleeps)
		}
	}
}

func TestAThrottleDelaysOnlyThePartitionsThatAreBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := feedOf(stillReader(t), "t", sourceWith(5, 0, 5, 5))
		f.cursors[2].problem = errOutdated
		f.drop(f.cursors[3])
		wantSlice(t, "without a throttle", causesOf(f), nil, nil, errOutdated, nil)

		deliverAs(t, &f.reader.brokers[0].live, func(rd *read) { throttled(rd) })
		time.Sleep(condition.DelayLasts - 1)
		wantSlice(t, "after a throttle", causesOf(f), ErrThrottled, nil, errOutdated, nil)
		time.Sleep(time.Nanosecond)
		wantSlice(t, "later", causesOf(f), nil, nil, errOutdated, nil)
	})
}

func TestAFailedAppendIsReadAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := feedOf(stillReader(t), "t", sourceWith(5))
		c, backlog, full := f.cursors[0], &f.reader.brokers[0].backlog, errors.New("the disk is full")
		arrive(c, 4)
		f.rewind(c, 2, full)
		if s := f.status(); !s.wantsCheck || s.isReading || !errors.Is(s.problem, full) || f.waitingBytes != 0 {
			t.Errorf("the status is %+v, with %d bytes", s, f.waitingBytes)
		}
		if rd, retryAt := backlog.nextRead(); rd != nil || time.Until(retryAt) != time.Second {
			t.Errorf("the request is %v, and the pause %v", rd, time.Until(retryAt))
		}
		time.Sleep(time.Second)
		if rd, _ := backlog.nextRead(); rd == nil || rd.Spans[0].From != 2 {
			t.Errorf("after the pause the request is %v", rd)
		}

		f.reset()
		f.rewind(c, 0, full)
		f.follow(sourceWith(5), fromStart(1), false, 0)
		f.rewind(c, 0, full)
		wantSlice(t, "after a dropped cursor was rewound", partitionsOf(backlog), 0)
	})
}

func TestHowLongAFailedAppendIsTheCauseOfADelay(t *testing.T) {
	full := errors.New("the disk is full")
	records := Chunk{Entries: entriesBetween(0, 5), Next: 5}
	for name, c := range map[string]struct {
		nextAnswer []Chunk
		then       func(*feed)
		want       error
	}{
		"the records are read again":    {nextAnswer: []Chunk{records}, want: full},
		"an answer omits the partition": {want: full},
		"the read fails too":            {nextAnswer: []Chunk{{Outdated: true}}, want: errOutdated},
		"a duty is cancelled just after its append": {nextAnswer: []Chunk{records}, then: func(f *feed) {
			f.release(f.take(true))
			f.follow(sourceWith(5), []wanted{{from: 5, until: noEnd}}, false, 0)
		}},
		"the source has lost the records": {then: func(f *feed) { f.follow(sourceWith(0), fromStart(1), false, 0) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := feedOf(stillReader(t), "t", sourceWith(5))
				f.rewind(f.cursors[0], 0, full)
				time.Sleep(time.Second)

				answer(t, f.cursors[0].queue, c.nextAnswer...)
				if c.then != nil {
					c.then(f)
				}
				wantSlice(t, "the causes", causesOf(f), c.want)
			})
		})
	}
}
