package host

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// served returns a source whose partitions have entries of ten bytes from 2 up to 6, and a span for each partition.
func served(t *testing.T, partitions int) (ownSource, *notingLog, []Span) {
	_, log := newChange(t, partitions, 2, 6)
	log.entries = entriesBetween(2, 6)
	s := ownSource{NewCopier(log, nil)}
	topic, err := s.describeTopic(t.Context(), &TopicQuery{Name: "t"})
	if err != nil {
		t.Fatal(err)
	}

	spans := make([]Span, partitions)
	for p := range spans {
		spans[p] = Span{Topic: "t", TopicID: topic.ID, Partition: p, Leader: topic.Leaders[p], From: 2, MaxBytes: 100}
	}
	return s, log, spans
}

func TestAnAnswerKeepsItsLimits(t *testing.T) {
	for name, c := range map[string]struct {
		answerBytes int
		spanBytes   [3]int
		want        string
	}{
		"all fits":                    {120, [3]int{40, 40, 40}, "0[2 3 4 5] 1[2 3 4 5] 2[2 3 4 5]"},
		"the answer is full":          {69, [3]int{40, 40, 40}, "0[2 3 4 5] 1[2 3]"},
		"the spans are full":          {120, [3]int{20, 9, 10}, "0[2 3] 2[2]"},
		"the first entry is too much": {0, [3]int{0, 40, 40}, "0[2]"},
	} {
		s, _, spans := served(t, 3)
		for p := range spans {
			spans[p].MaxBytes = c.spanBytes[p]
		}

		var got []string
		for _, chunk := range s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: c.answerBytes}, nil, nil) {
			got = append(got, fmt.Sprintf("%d%v", chunk.Span, offsetsOf(chunk.Entries)))
			if chunk.Next != chunk.Entries[len(chunk.Entries)-1].Next() || chunk.End != 6 {
				t.Errorf("%s: a chunk is %+v", name, chunk)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: the chunks are %q, want %q", name, got, c.want)
		}
	}
}

func TestAnOutdatedSpanLeavesTheFirstEntryToTheNext(t *testing.T) {
	for name, outdate := range map[string]func(*Span){
		"another id":           func(s *Span) { s.TopicID = "other" },
		"another term":         func(s *Span) { s.Leader.Term += 2 },
		"a negative partition": func(s *Span) { s.Partition = -1 },
		"a partition too many": func(s *Span) { s.Partition = 2 },
		"below the start":      func(s *Span) { s.From = 1 },
		"beyond the end":       func(s *Span) { s.From = 7 },
		"a missing topic":      func(s *Span) { s.Topic = "other" },
	} {
		s, _, spans := served(t, 2)
		outdate(&spans[0])
		chunks := s.readSpans(t.Context(), &ReadRequest{Spans: spans}, nil, nil)
		if len(chunks) != 2 || !chunks[0].Outdated || len(chunks[1].Entries) != 1 {
			t.Errorf("%s: the chunks are %+v", name, chunks)
		}
	}
}

// changingLog calls during in each Read, and returns its error.
type changingLog struct {
	*notingLog
	during func() error
}

func (l changingLog) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]Entry, error) {
	err := l.during()
	entries, _ := l.notingLog.Read(ctx, topic, partition, from, maxBytes)
	return entries, err
}

func TestWhatHappensDuringAReadIsNotServed(t *testing.T) {
	for name, c := range map[string]struct {
		during func(*notingLog, *localTopic) error
		want   string
	}{
		"a producer": {want: "[2 3 4 5] up to 6", during: func(log *notingLog, _ *localTopic) error {
			log.entries, log.info.EndOffsets[0] = entriesBetween(2, 8), 8
			return nil
		}},
		"retention": {want: "outdated", during: func(log *notingLog, _ *localTopic) error {
			log.entries, log.info.StartOffsets[0] = entriesBetween(3, 6), 3
			return nil
		}},
		"a cut": {want: "outdated", during: func(_ *notingLog, t *localTopic) error {
			return t.shorten(func() error { return errors.New("the file is gone") })
		}},
		"a bad disk": {want: "INTERNAL_ERROR", during: func(*notingLog, *localTopic) error { return errors.New("bad sector") }},
		"a reason": {want: "AUTHORIZATION_ERROR", during: func(*notingLog, *localTopic) error {
			return Stalled(link.TaskAuthorizationError, errors.New("no key"))
		}},
		"a damaged description": {want: "INTERNAL_ERROR", during: func(log *notingLog, _ *localTopic) error {
			log.info.ID = ""
			return nil
		}},
	} {
		s, log, spans := served(t, 1)
		s.log = changingLog{log, func() error { return c.during(log, s.topics.byName["t"]) }}

		chunk := s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: 100}, nil, nil)[0]
		got := fmt.Sprint(offsetsOf(chunk.Entries), " up to ", chunk.Next)
		if chunk.Outdated {
			got = "outdated"
		} else if chunk.Reason.ErrorCode != "" {
			got = string(chunk.Reason.ErrorCode)
		}
		if got != c.want {
			t.Errorf("%s: the chunk is %s, want %s", name, got, c.want)
		}
	}
}

func TestAGapIsServedOnlyIfTheLogCanHaveOne(t *testing.T) {
	for name, c := range map[string]struct {
		state       string
		isCompacted bool
	}{
		"never compacted":   {},
		"compacted":         {isCompacted: true},
		"compacted before":  {state: `"was_compacted":true,`},
		"copied with a gap": {state: `"has_skipped":true,`},
	} {
		s, log, spans := served(t, 1)
		s.topics.byName["t"].state.Store(&topicState{})
		log.entries, log.info.Compacted = entriesAt(3), c.isCompacted
		log.state = []byte(`{` + c.state + `"version":1,"topic_id":"id","own_epochs":[{"epoch":7,"starts":[3]},{"epoch":9,"starts":[4]}]}`)

		first := s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: 100}, nil, nil)[0]
		spans[0].From = 4
		last := s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: 100}, nil, nil)[0]
		if name == "never compacted" {
			if !strings.Contains(first.Reason.ErrorMessage, "has skipped") || !strings.Contains(last.Reason.ErrorMessage, "has skipped") {
				t.Errorf("%s: the chunks are %+v and %+v", name, first, last)
			}
		} else if first.Next != 4 || first.Epoch != 7 || last.Next != 6 || last.Epoch != 9 || len(last.Entries) > 0 {
			t.Errorf("%s: the chunks are %+v and %+v", name, first, last)
		}
	}
}

func TestATopicIsNotDescribedWhileItIsCut(t *testing.T) {
	s, _, spans := served(t, 2)
	query := &TopicQuery{Name: "t", Epochs: []int32{-1, 0, 0}}
	err := s.topics.byName["t"].shorten(func() error {
		_, err := s.describeTopic(t.Context(), query)
		return err
	})
	if !errors.Is(err, errTermEnded) {
		t.Errorf("during the cut, the error is %v", err)
	}

	after, err := s.describeTopic(t.Context(), query)
	if err != nil || after.Leaders[0] == spans[0].Leader {
		t.Errorf("after the cut, the leader is %v as before: %v", after.Leaders, err)
	}
	wantSlice(t, "the epochs", after.Epochs, store.EpochEnd{Epoch: -1, End: store.UnknownOffset}, store.EpochEnd{Epoch: 0, End: 6})
}

func TestHiddenOffsetsOfALogWithoutStableOnes(t *testing.T) {
	topic := sourceWith(5, 6)
	topic.hideOffsets([]int{0})
	wantSlice(t, "the starts", topic.StartOffsets, store.UnknownOffset, 0)
	wantSlice(t, "the ends", topic.EndOffsets, store.UnknownOffset, 6)
}

func TestTheLogIsNotReadForAFullAnswer(t *testing.T) {
	s, log, spans := served(t, 3)
	reads := 0
	s.log = changingLog{log, func() error {
		reads++
		return nil
	}}
	if chunks := s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: 40}, nil, nil); len(chunks) != 1 || reads != 1 {
		t.Errorf("after %d reads, the chunks are %+v", reads, chunks)
	}
}

func TestWhichChunksAreValid(t *testing.T) {
	for name, c := range map[string]struct {
		entries []Entry
		next    int64
		isValid bool
	}{
		"empty":                    {nil, 5, true},
		"with gaps":                {entriesAt(6, 8), 11, true},
		"a batch that began below": {[]Entry{batch(3, 5, 1), batch(6, 7, 1)}, 8, true},
		"backwards":                {nil, 4, false},
		"an entry below":           {entriesAt(4), 5, false},
		"an entry twice":           {entriesAt(5, 5), 6, false},
		"batches that overlap":     {[]Entry{batch(5, 6, 1), batch(6, 7, 1)}, 8, false},
		"a negative length":        {[]Entry{batch(7, 6, 1)}, 8, false},
		"Next inside an entry":     {[]Entry{batch(5, 6, 1)}, 6, false},
	} {
		chunk := Chunk{Entries: c.entries, Next: c.next}
		if err := chunk.check(5); (err == nil) != c.isValid {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

// slowLog needs 800 ms for each Describe and each Read.
type slowLog struct {
	*notingLog
	reads *atomic.Int64
}

func (l slowLog) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	time.Sleep(800 * time.Millisecond)
	return l.notingLog.Describe(ctx, topic)
}

func (l slowLog) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]Entry, error) {
	l.reads.Add(1)
	time.Sleep(800 * time.Millisecond)
	return l.notingLog.Read(ctx, topic, partition, from, maxBytes)
}

func TestASlowReadingIsNotRepeatedBetweenItsCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, log, spans := served(t, 1)
		var reads atomic.Int64
		s.log = slowLog{log, &reads}

		request := &ReadRequest{Spans: spans, MaxBytes: 100}
		for len(s.readSpans(t.Context(), request, nil, nil)) == 0 {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(5 * time.Second)
		if reads.Load() != 1 {
			t.Errorf("the span was read %d times, want once", reads.Load())
		}
	})
}

func TestAReadingThatEndsDuringTheNextRequestIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, log, spans := served(t, 2)
		var reads atomic.Int64
		s.log = slowLog{log, &reads}

		// The reading of partition 1 ends after 2.4 s, while the second request describes the topic for partition 0.
		s.readSpans(t.Context(), &ReadRequest{Spans: spans[1:], MaxBytes: 100}, nil, nil)
		time.Sleep(time.Second)
		spans[0].From = 6
		chunks := s.readSpans(t.Context(), &ReadRequest{Spans: spans, MaxBytes: 100}, nil, nil)
		time.Sleep(5 * time.Second)

		if len(chunks) != 1 || chunks[0].Span != 1 || len(chunks[0].Entries) != 4 || reads.Load() != 1 {
			t.Errorf("after %d reads, the chunks are %+v, want the four entries of partition 1 after one", reads.Load(), chunks)
		}
	})
}
