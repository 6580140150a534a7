package host

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/tasksync"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// newCopyCall returns a call for a mirror topic whose partitions all have this start and end. Its store is empty.
func newCopyCall(t *testing.T, kind fsm.DutyKind, partitions int, start, end int64) (*copyCall, *notingLog) {
	ch, log := newChange(t, partitions, start, end)
	cluster, err := store.New("west", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	ch.copier.Bind(cluster)
	job := &Job{Mirror: store.Mirror{Topic: "t"}, duty: newIdleDuty(kind)}
	job.Duty.Kind = kind
	return &copyCall{Copier: ch.copier, job: job, feed: feedOf(stillReader(t), "t", sourceWith(9))}, log
}

// The last description was asked for 30 ms after a multiple of all periods, and 10 ms ago.
func TestWhenAFetchDescribesItsSourceAgain(t *testing.T) {
	const passed = 40 * time.Millisecond
	for name, c := range map[string]struct {
		hasChecked bool
		status     feedStatus
		period     time.Duration
	}{
		"idle":                       {true, feedStatus{}, 2 * time.Second},
		"reading":                    {true, feedStatus{isReading: true}, 2 * time.Second},
		"woken, and all is appended": {false, feedStatus{}, 2 * time.Second},
		"woken, with more to read":   {false, feedStatus{isReading: true}, 100 * time.Millisecond},
		"a chunk waits for a check":  {true, feedStatus{wantsCheck: true}, 100 * time.Millisecond},
		"a partition fails":          {true, feedStatus{problem: errOutdated}, 500 * time.Millisecond},
		"a partition has no leader":  {true, feedStatus{lacksLeader: true}, 500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			k, _ := newCopyCall(t, fsm.Fetch, 1, 0, 0)
			k.hasChecked, k.hasAppended = c.hasChecked, true
			k.feed.copy.askedAt = k.feed.reader.now() + moment(30*time.Millisecond)
			time.Sleep(passed)
			if got := k.untilNextCheck(c.status); got != c.period-passed {
				t.Errorf("%s: the next check is in %v, want %v", name, got, c.period-passed)
			}
		})
	}
}

func TestChunksWaitUntilTheSourceIsAcceptedForTheirDuty(t *testing.T) {
	for name, c := range map[string]struct {
		kind                             fsm.DutyKind
		isOtherDuty, isThisCall, isTaken bool
	}{
		"a Fetch, in an earlier call": {kind: fsm.Fetch, isTaken: true},
		"a Fetch, for another duty":   {kind: fsm.Fetch, isOtherDuty: true},
		"a Drain, in an earlier call": {kind: fsm.Drain},
		"a Drain, in this call":       {kind: fsm.Drain, isThisCall: true, isTaken: true},
	} {
		k, _ := newCopyCall(t, c.kind, 1, 0, 0)
		k.hasChecked, k.feed.copy.checkedBy = c.isThisCall, k.job.dutyID()
		if c.isOtherDuty {
			k.feed.copy.checkedBy = &tasksync.Duty{}
		}
		arrive(k.feed.cursors[0], 3)

		// The append of a chunk that was taken fails with this context, before it needs the store.
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := k.appendArrivals(canceled); errors.Is(err, context.Canceled) != c.isTaken {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestAnEmptyPartitionAsksForNoEpoch(t *testing.T) {
	k, log := newCopyCall(t, fsm.Fetch, 2, 2, 5)
	log.info.StartOffsets[1] = 5
	log.state = []byte(`{"version":1,"topic_id":"id","source_epochs":[{"epoch":7,"min_end":5},{"epoch":7,"min_end":5}]}`)

	mirror, _, err := k.describeMirror(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	wantSlice(t, "the epochs", mirror.Epochs, store.EpochEnd{Epoch: 7, End: 5}, store.EpochEnd{Epoch: -1, End: 5})
}

// The mirror topic ended at 3 when the source was asked, and ends at 5 now.
func TestACheckCountsTheRecordsThatWereAppendedMeanwhile(t *testing.T) {
	for name, c := range map[string]struct {
		change func(now *store.TopicInfo)
		want   error
	}{
		"only records":    {func(*store.TopicInfo) {}, nil},
		"another topic":   {func(now *store.TopicInfo) { now.ID = "other" }, errLogChanged},
		"a new partition": {func(now *store.TopicInfo) { *now = sourceWith(5, 5, 5, 0).TopicInfo }, errLogChanged},
	} {
		k, log := newCopyCall(t, fsm.Fetch, 3, 0, 5)
		c.change(&log.info)
		got, err := k.withAppended(t.Context(), sourceWith(3, 3, 3).TopicInfo, sourceWith(9, 4, 2))
		if !errors.Is(err, c.want) {
			t.Errorf("%s: the error is %v, want %v", name, err, c.want)
		}
		if c.want == nil {
			wantSlice(t, name, got.EndOffsets, 5, 4, 3)
		}
	}
}

// Records were appended while the source was asked, and the mirror topic has been replaced since.
func TestAnAnswerOfANewLeaderSaysNothingAboutAppendedRecords(t *testing.T) {
	for name, c := range map[string]struct {
		term        int64
		mustRecheck bool
		want        error
	}{
		"a new leader is asked again":        {term: 1, mustRecheck: true},
		"the same leader's answer is judged": {want: errLogChanged},
	} {
		k, log := newCopyCall(t, fsm.Fetch, 1, 0, 5)
		asked := &check{mirror: log.info, question: &question{topic: *sourceWith(9), done: make(chan struct{})}}
		asked.question.topic.Leaders[0].Term = c.term
		close(asked.question.done)
		k.hasAppended, log.info.ID = true, "other"

		if err := k.finishCheck(t.Context(), asked); !errors.Is(err, c.want) || k.mustRecheck != c.mustRecheck || k.hasChecked {
			t.Errorf("%s: the error is %v, and another check follows: %t", name, err, k.mustRecheck)
		}
	}
}

func TestADrainReadsUpToTheLowestEndThatItHasSeen(t *testing.T) {
	const unknown = store.UnknownOffset
	k, _ := newCopyCall(t, fsm.Drain, 4, 0, 1)
	positions, ends := []Position{{Next: 1}, {Next: 1}, {Next: unknown}, {Next: 1}}, []int64{1, 1, 1, 1}
	k.wanted(sourceWith(5, 7, 5, unknown), positions, ends)

	got := k.wanted(sourceWith(6, 4, 5, unknown), positions, ends)
	notRead := wanted{from: unknown, until: noEnd}
	wantSlice(t, "the ranges", got, wanted{from: 1, until: 5}, wanted{from: 1, until: 4}, notRead, notRead)
	wantSlice(t, "the targets", k.targets, 5, 4)
}
