package host

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// notingLog is a log with one topic. It has entries only to be read, and notes the calls that change it.
type notingLog struct {
	Log
	info    store.TopicInfo
	entries []Entry // of every partition
	state   []byte
	calls   []string
	// saveErr and stateErr are returned by SaveState, which stores nonetheless, and by State.
	saveErr, stateErr error
}

// newChange returns the access of a duty to a topic whose partitions all have this start and end.
func newChange(t *testing.T, partitions int, start, end int64) (*change, *notingLog) {
	log := &notingLog{info: sourceWith(slices.Repeat([]int64{end}, partitions)...).TopicInfo}
	log.info.StartOffsets = slices.Repeat([]int64{start}, partitions)
	ch := &change{localTopic: &localTopic{name: "t"}, copier: NewCopier(log, nil)}
	if err := ch.refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	return ch, log
}

func (l *notingLog) Describe(context.Context, string) (store.TopicInfo, error) {
	info := l.info
	info.StartOffsets, info.EndOffsets = slices.Clone(info.StartOffsets), slices.Clone(info.EndOffsets)
	return info, nil
}

func (l *notingLog) Read(_ context.Context, _ string, _ int, from int64, maxBytes int) ([]Entry, error) {
	after := slices.DeleteFunc(slices.Clone(l.entries), func(e Entry) bool { return e.Next() <= from })
	return entriesWithin(after, maxBytes, true), nil
}

func (l *notingLog) Append(_ context.Context, _ string, p int, _ []Entry, end int64) error {
	l.calls, l.info.EndOffsets[p] = append(l.calls, fmt.Sprint("Append ", end)), end
	return nil
}

func (l *notingLog) Trim(_ context.Context, _ string, p int, start int64) error {
	l.calls = append(l.calls, fmt.Sprint("Trim ", start))
	l.info.StartOffsets[p], l.info.EndOffsets[p] = start, max(l.info.EndOffsets[p], start)
	return nil
}

func (l *notingLog) Cut(_ context.Context, _ string, p int, end int64) error {
	l.calls = append(l.calls, fmt.Sprint("Cut ", end))
	l.info.StartOffsets[p], l.info.EndOffsets[p] = min(l.info.StartOffsets[p], end), end
	return nil
}

func (l *notingLog) SaveState(_ context.Context, _ string, state []byte) error {
	l.calls, l.state = append(l.calls, "SaveState"), state
	return l.saveErr
}

func (l *notingLog) State(context.Context, string) ([]byte, error) { return l.state, l.stateErr }

func TestEachChangeOfAStateIsSavedOnce(t *testing.T) {
	ch, log := newChange(t, 1, 0, 5)
	for i, edit := range []func(*topicState){
		func(s *topicState) { s.WasCompacted = true },
		func(s *topicState) { s.HasSkipped = true },
		func(s *topicState) { s.Copying = true },
		func(s *topicState) { s.OwnEpochs = []ownEpoch{{Epoch: 1, Starts: []int64{2}}} },
		func(s *topicState) { s.OwnEpochs = []ownEpoch{{Epoch: 2, Starts: []int64{2}}} },
		func(s *topicState) { s.OwnEpochs = []ownEpoch{{Epoch: 2, Starts: []int64{3}}} },
		func(s *topicState) { s.SourceEpochs = []sourceEpoch{{Epoch: 1, MinEnd: 5}} },
		func(s *topicState) { s.StopEnds = []int64{5} },
	} {
		edit(&ch.saved)
		if err := errors.Join(ch.save(t.Context()), ch.save(t.Context())); err != nil || len(log.calls) != i+1 {
			t.Fatalf("after %d changes, the state was saved %d times: %v", i+1, len(log.calls), err)
		}
	}

	want := ch.saved
	ch.forget()
	if err := ch.refresh(t.Context()); err != nil || !reflect.DeepEqual(ch.saved, want) || !ch.info.WasCompacted {
		t.Errorf("the state comes back as %+v, want %+v: %v", ch.saved, want, err)
	}
	log.info.ID = "successor"
	if err := ch.refresh(t.Context()); err != nil || !reflect.DeepEqual(ch.saved, topicState{Version: 1, TopicID: "successor"}) || ch.info.WasCompacted {
		t.Errorf("a new topic of that name has the state %+v: %v", ch.saved, err)
	}
}

func TestAStateIsLoadedAgainAfterAnUncertainSave(t *testing.T) {
	broken := errors.New("broken")
	for name, errs := range map[string][2]error{"SaveState fails": {broken, nil}, "State fails": {nil, broken}} {
		ch, log := newChange(t, 1, 0, 5)
		ch.saved.HasSkipped, log.saveErr, log.stateErr = true, errs[0], errs[1]
		if err := ch.save(t.Context()); !errors.Is(err, broken) {
			t.Errorf("%s: the error is %v", name, err)
		}
		if err := ch.refresh(t.Context()); !errors.Is(err, errs[1]) {
			t.Errorf("%s: the next use returns %v", name, err)
		}

		log.stateErr = nil
		if err := ch.refresh(t.Context()); err != nil || !ch.saved.HasSkipped {
			t.Errorf("%s: the state is %+v, unlike that of the log: %v", name, ch.saved, err)
		}
	}
}

func TestAStateThatCannotBeReadIsAnError(t *testing.T) {
	for state, want := range map[string]string{`{`: "is damaged", `{"version":2}`: "use a later version"} {
		ch, log := newChange(t, 1, 0, 5)
		ch.forget()
		log.state = []byte(state)
		if err := ch.refresh(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %q", state, err, want)
		}
	}
}

func TestOwnEpochs(t *testing.T) {
	var s topicState
	want := func(what, epochs string) {
		t.Helper()
		if got := fmt.Sprint(s.OwnEpochs); got != epochs {
			t.Errorf("%s: the epochs are %s, want %s", what, got, epochs)
		}
	}

	s.beginEpoch([]int64{2}, time.Time{})
	s.beginEpoch([]int64{5, 1}, epochOrigin.Add(time.Minute))
	want("with a new partition", "[{1 [2 0]} {60 [5 1]}]")
	wantSlice(t, "the epochs of offsets", []int32{s.epochOf(0, 1), s.epochOf(0, 2), s.epochOf(0, 4), s.epochOf(0, 5)}, 0, 1, 1, 60)
	wantSlice(t, "the ends of epochs", []int64{s.endOfEpoch(0, 0, 9), s.endOfEpoch(0, 1, 9), s.endOfEpoch(0, 1, 4), s.endOfEpoch(0, 60, 9)}, 2, 5, 4, 9)

	s.beginEpoch([]int64{3, 1}, epochOrigin)
	want("after a cut, with a clock that was set back", "[{1 [2 0]} {61 [3 1]}]")
	s.beginEpoch([]int64{4, 1}, epochOrigin.AddDate(35, 0, 0))
	want("with a clock far ahead", "[{1 [2 0]} {61 [3 1]} {62 [4 1]}]")

	for end := range int64(maxOwnEpochs) {
		s.beginEpoch([]int64{10 + end, 1}, epochOrigin)
	}
	if len(s.OwnEpochs) != maxOwnEpochs || s.OwnEpochs[0].Epoch != 63 {
		t.Errorf("after many epochs, these are kept: %v", s.OwnEpochs)
	}
}

func TestASourceEpochCountsOnceItsChunkIsAppended(t *testing.T) {
	s := topicState{StopEnds: []int64{0, 0}}
	want := func(what string, end int64, epoch int32) {
		t.Helper()
		wantSlice(t, what, s.copiedEpochs([]int64{7, end}), store.EpochEnd{Epoch: -1, End: 7}, store.EpochEnd{Epoch: epoch, End: end})
	}
	want("before a copy", 3, -1)

	s.noteCopy(1, 0, 1, 0)
	if !s.Copying || s.StopEnds != nil || len(s.SourceEpochs) != 2 {
		t.Errorf("after a copy the state is %+v", s)
	}
	want("the append has failed", 0, -1)
	want("the append has succeeded", 1, 0)

	before := s
	s.noteCopy(1, 1, 5, 0)
	if !s.equal(&before) {
		t.Error("a chunk of the same epoch changes the state")
	}
	s.noteCopy(1, 5, 8, 4)
	want("a part of the chunk is appended", 7, -1)
	want("the next epoch", 8, 4)
	if before.copiedEpoch(1, 8) != 0 {
		t.Error("a copy of the state has changed")
	}
	s.noteCopy(1, 8, 9, -1)
	want("an unknown epoch", 9, -1)
}

// eachLeaf calls visit with each field and element of a value that has no parts. It gives an empty slice one element.
func eachLeaf(path string, v reflect.Value, visit func(path string, leaf reflect.Value)) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			eachLeaf(path+"."+v.Type().Field(i).Name, v.Field(i), visit)
		}
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		eachLeaf(path+"[0]", v.Index(0), visit)
	default:
		visit(path, v)
	}
}

func TestEachFieldMakesAStateUnequal(t *testing.T) {
	var saved, changed topicState
	for _, s := range []*topicState{&saved, &changed} {
		eachLeaf("", reflect.ValueOf(s).Elem(), func(string, reflect.Value) {})
	}
	if !saved.equal(&changed) {
		t.Fatalf("%+v differs from its copy", saved)
	}

	eachLeaf("topicState", reflect.ValueOf(&changed).Elem(), func(path string, leaf reflect.Value) {
		switch {
		case leaf.Kind() == reflect.Bool:
			leaf.SetBool(true)
		case leaf.Kind() == reflect.String:
			leaf.SetString("other")
		case leaf.CanInt():
			leaf.SetInt(1)
		default:
			t.Fatalf("this test can't change %s; add a case for %v", path, leaf.Type())
		}
		if saved.equal(&changed) {
			t.Errorf("equal ignores %s, so a change of it would not be saved", path)
		}
		leaf.SetZero()
	})
}
