package host

import (
	"errors"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestWhichEntriesAreCompared(t *testing.T) {
	large := entriesBetween(0, 9)
	for i := range large {
		large[i].Data = make([]byte, comparedBytes/2)
	}
	for name, c := range map[string]struct {
		log           []Entry
		lowest, until int64
		want          []Entry
	}{
		"a short log":           {entriesBetween(0, 9), 0, 9, entriesBetween(0, 9)},
		"between two offsets":   {entriesBetween(0, 9), 3, 7, entriesBetween(3, 7)},
		"no offsets":            {entriesBetween(0, 9), 3, 3, nil},
		"a long log":            {entriesBetween(0, 999), 0, 999, entriesBetween(999-comparedEntries, 999)},
		"large entries":         {large, 0, 9, entriesAt(7, 8)},
		"before a very big gap": {entriesAt(1, 2), 0, 1 << 62, entriesAt(1, 2)},
		"batches, each once":    {[]Entry{batch(0, 9, 1), batch(10, 19, 1)}, 5, 15, entriesAt(0, 10)},
	} {
		rc := &recordComparison{calls: &calls{}, log: &notingLog{entries: c.log}}
		got := newTail(c.until, 1)
		if err := rc.findEntries(t.Context(), 0, c.lowest, got); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		wantSlice(t, name, offsetsOf(got.entries), offsetsOf(c.want)...)
	}

	rc := &recordComparison{calls: &calls{}, log: &notingLog{entries: entriesAt(2, 2)}}
	if err := rc.findEntries(t.Context(), 0, 0, newTail(3, 1)); !errors.Is(err, kv.ErrMisuse) {
		t.Errorf("a log with an offset twice causes %v", err)
	}
}

// The offsets from 2 up to 8 are compared.
func TestComparingEntries(t *testing.T) {
	one := func(offset int64, record byte) Entry { return batch(offset, offset, record) }
	shared := CutComparison{Shared: true}
	differsAt := func(offset int64) CutComparison { return CutComparison{Shared: true, Differs: true, Offset: offset} }

	for name, c := range map[string]struct {
		ours, theirs []Entry
		want         CutComparison
	}{
		"equal":                       {[]Entry{one(2, 1), one(3, 2)}, []Entry{one(2, 1), one(3, 2)}, shared},
		"the first of two differs":    {[]Entry{one(2, 1), one(3, 2), one(4, 2)}, []Entry{one(2, 1), one(3, 3), one(4, 3)}, differsAt(3)},
		"the source's entries end":    {[]Entry{one(2, 1), one(3, 2), one(4, 2)}, []Entry{one(2, 1)}, shared},
		"no offset in common":         {[]Entry{one(2, 1), one(4, 1)}, []Entry{one(3, 2), one(5, 2)}, CutComparison{}},
		"after gaps on both sides":    {[]Entry{one(2, 1), one(5, 1)}, []Entry{one(3, 1), one(4, 1), one(5, 2)}, differsAt(5)},
		"only outside of the offsets": {[]Entry{one(1, 1), one(8, 1)}, []Entry{one(1, 2), one(8, 2)}, CutComparison{}},
		"other bounds of batches":     {[]Entry{batch(0, 5, 1)}, []Entry{batch(0, 3, 1), batch(4, 5, 2)}, differsAt(4)},
		"a batch that began below":    {[]Entry{batch(0, 5, 1)}, []Entry{batch(1, 5, 2)}, differsAt(2)},
		"an empty batch at the end":   {[]Entry{batch(2, 3, 1), batch(4, 5, 0)}, []Entry{batch(2, 3, 1), batch(4, 5, 0)}, shared},
		"only empty batches":          {[]Entry{batch(4, 5, 0)}, []Entry{batch(4, 5, 0)}, CutComparison{}},
	} {
		hasBatches := slices.ContainsFunc(c.ours, func(e Entry) bool { return e.LastDelta > 0 })
		for _, log := range []Log{batchLog{}, &notingLog{}} {
			compared := partitionComparison{tail: &tail{entries: c.ours, from: 2, until: 8}}
			err := (&recordComparison{log: log}).compareEntries(&compared, c.theirs)
			got := compared.result
			if _, canCompare := log.(BatchLog); hasBatches && !canCompare {
				if !errors.Is(err, kv.ErrMisuse) {
					t.Errorf("%s: without a BatchLog, the error is %v", name, err)
				}
			} else if err != nil || got != c.want {
				t.Errorf("%s in a %T: the result is %+v, want %+v: %v", name, log, got, c.want, err)
			}
		}
	}

	if got, err := (&recordComparison{log: &notingLog{}}).comparePair(one(2, 1), one(2, 2), 2, 3); got != differsAt(2) || err != nil {
		t.Errorf("two records that differ give %+v: %v", got, err)
	}
	for _, pair := range [][2]Entry{{batch(2, 3, 1), one(2, 1)}, {one(2, 1), batch(2, 3, 1)}} {
		if _, err := (&recordComparison{log: &notingLog{}}).comparePair(pair[0], pair[1], 2, 3); !errors.Is(err, kv.ErrMisuse) {
			t.Errorf("a batch in one log causes %v", err)
		}
	}
}
