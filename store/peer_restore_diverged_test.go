package store

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// epochLog is a topic with one partition, whose records have these epochs from offset 0 on.
type epochLog struct {
	Topics
	epochs []int32
}

func (l epochLog) EpochsBelow(_ context.Context, _ string, offsets []int64) ([]EpochEnd, error) {
	if end := min(offsets[0], int64(len(l.epochs))); end > 0 {
		return []EpochEnd{{Epoch: l.epochs[end-1], End: end}}, nil
	}
	return []EpochEnd{{Epoch: -1}}, nil
}

// The peer has stopped at offset 3, and ends at 9.
func TestWhichEpochsShowADivergence(t *testing.T) {
	unknown := EpochEnd{Epoch: -1}
	for name, c := range map[string]struct {
		ours              []int32
		belowStop, oldest EpochEnd // of the peer
		want              string   // empty if the logs may be the same
	}{
		"the same":                          {[]int32{0, 0, 0, 7}, EpochEnd{Epoch: 0, End: 3}, unknown, ""},
		"ours is newer":                     {[]int32{0, 0, 1}, EpochEnd{Epoch: 0, End: 3}, unknown, "epoch 1 at offset 2, but the other cluster one of epoch 0 at offset 2"},
		"ours is older":                     {[]int32{0, 0, 0}, EpochEnd{Epoch: 1, End: 3}, unknown, "epoch 0 at offset 2, but the other cluster one of epoch 1 at offset 2"},
		"ours is shorter":                   {[]int32{0, 0}, EpochEnd{Epoch: 1, End: 3}, unknown, ""},
		"ours is shorter and newer":         {[]int32{0, 2}, EpochEnd{Epoch: 1, End: 3}, unknown, "epoch 2 at offset 1"},
		"ours is empty":                     {nil, EpochEnd{Epoch: 1, End: 3}, unknown, ""},
		"ours is unknown":                   {[]int32{-1, -1, -1}, EpochEnd{Epoch: 1, End: 3}, unknown, ""},
		"theirs is unknown":                 {[]int32{0, 0, 1}, unknown, unknown, ""},
		"theirs ends with a gap":            {[]int32{0, 0, 1}, EpochEnd{Epoch: 0, End: 2}, unknown, ""},
		"their oldest is after ours":        {[]int32{0, 0, 1, 5}, unknown, EpochEnd{Epoch: 2, End: 6}, ""},
		"their oldest is older than ours":   {[]int32{0, 0, 3}, unknown, EpochEnd{Epoch: 2, End: 6}, "one of epoch 2 at offset 5"},
		"the record below the stop decides": {[]int32{0, 0, 3}, EpochEnd{Epoch: 3, End: 3}, EpochEnd{Epoch: 0, End: 1}, ""},
	} {
		cluster := &Cluster{opts: Options{Topics: epochLog{epochs: c.ours}}}
		peer := &PeerTopic{StopOffsets: []int64{3}, EndOffsets: []int64{9}, StopEpochs: []EpochEnd{c.belowStop}, StartEpochs: []EpochEnd{c.oldest}}
		err := cluster.checkBelowStops(t.Context(), "t", &TopicInfo{EndOffsets: []int64{int64(len(c.ours))}}, peer)
		if _, differs := errors.AsType[divergence](err); differs != (c.want != "") || err != nil && (!differs || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: the error is %v, want %q", name, err, c.want)
		}
	}
}

func TestTheOldestEpochIsToldOnlyIfRetentionHasPassedTheStop(t *testing.T) {
	cluster := &Cluster{opts: Options{Topics: epochLog{epochs: []int32{0, 1, 2, 3, 4}}}}
	for _, c := range []struct {
		start, stop int64
		want        []EpochEnd
	}{{0, 0, nil}, {2, 3, nil}, {3, 3, []EpochEnd{{Epoch: 3, End: 4}}}, {4, 1, []EpochEnd{{Epoch: 4, End: 5}}}} {
		got, err := cluster.startEpochs(t.Context(), "t", &PeerTopic{StartOffsets: []int64{c.start}, StopOffsets: []int64{c.stop}})
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("from %d on, with a stop at %d: the epochs are %v, want %v: %v", c.start, c.stop, got, c.want, err)
		}
	}
}

// setEpochs is a faulty EpochFinder, which has one answer for all offsets.
type setEpochs struct {
	Topics
	answer []EpochEnd
}

func (s setEpochs) EpochsBelow(context.Context, string, []int64) ([]EpochEnd, error) {
	return s.answer, nil
}

func TestAnEpochMustBeOfARecordBelowItsOffset(t *testing.T) {
	for _, c := range []struct {
		answer []EpochEnd
		want   error
	}{
		{[]EpochEnd{{Epoch: 0, End: 1}}, nil},
		{[]EpochEnd{{Epoch: 0, End: 3}}, nil},
		{[]EpochEnd{{Epoch: -1, End: 9}}, nil},
		{[]EpochEnd{{Epoch: 0, End: 0}}, kv.ErrMisuse},
		{[]EpochEnd{{Epoch: 0, End: 4}}, kv.ErrMisuse},
		{[]EpochEnd{{Epoch: 0, End: 3}, {Epoch: -1, End: 0}}, kv.ErrMisuse},
	} {
		cluster := &Cluster{opts: Options{Topics: setEpochs{answer: c.answer}}}
		if _, err := cluster.epochsBelow(t.Context(), "t", []int64{3}); !errors.Is(err, c.want) {
			t.Errorf("%v below offset 3: the error is %v, want %v", c.answer, err, c.want)
		}
	}
}

// The peer has stopped at offset 3.
func TestWhatIsComparedBehindTheFence(t *testing.T) {
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		ends, below []int64
		difference  string
		err, want   error
	}{
		"a longer log":  {ends: []int64{5}, below: []int64{3}},
		"a shorter log": {ends: []int64{2}, below: []int64{2}},
		"unknown ends":  {below: []int64{3}},
		"a difference":  {ends: []int64{5}, below: []int64{3}, difference: "at 1", want: divergence("at 1")},
		"a failed read": {ends: []int64{5}, below: []int64{3}, difference: "at 1", err: broken, want: broken},
	} {
		var below []int64
		err := new(Cluster).checkFencedLog(t.Context(), "t", &TopicInfo{EndOffsets: c.ends}, &PeerTopic{StopOffsets: []int64{3}, EndOffsets: []int64{9}},
			func(_ context.Context, _ TopicInfo, offsets []int64) (string, error) {
				below = offsets
				return c.difference, c.err
			})
		if !errors.Is(err, c.want) || !slices.Equal(below, c.below) {
			t.Errorf("%s: the comparison is below %v, and the error %v; want %v and %v", name, below, err, c.below, c.want)
		}
	}
}
