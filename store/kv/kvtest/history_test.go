package kvtest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/internal/keyhistory"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestLinearizable(t *testing.T) {
	rec := func(value string, rev kv.Revision) kv.Record {
		r := kv.Record{Key: "key", Revision: rev}
		if value != "" {
			r.Value = []byte(value)
		}
		return r
	}
	get := func(begin, end int64, value string, rev kv.Revision) keyhistory.Call {
		return keyhistory.Call{Begin: begin, End: end, Record: rec(value, rev)}
	}
	put := func(begin, end int64, after kv.Revision, value string, rev kv.Revision) keyhistory.Call {
		return keyhistory.Call{Begin: begin, End: end, Commit: true, After: after, Record: rec(value, rev)}
	}
	lost := func(begin, end int64, after kv.Revision) keyhistory.Call {
		return keyhistory.Call{Begin: begin, End: end, Commit: true, Conflict: true, After: after}
	}
	for name, c := range map[string]struct {
		calls []keyhistory.Call
		right bool
	}{
		"one after the other":               {[]keyhistory.Call{get(1, 2, "", 0), put(3, 4, 0, "a", 5), get(5, 6, "a", 5), put(7, 8, 5, "", 6), get(9, 10, "", 0)}, true},
		"a write under way is seen":         {[]keyhistory.Call{put(1, 6, 0, "a", 5), get(2, 3, "a", 5), lost(4, 5, 0)}, true},
		"a write under way is not seen yet": {[]keyhistory.Call{put(1, 6, 0, "a", 5), get(2, 3, "", 0)}, true},
		"a stale read":                      {[]keyhistory.Call{put(1, 2, 0, "a", 5), get(3, 4, "", 0)}, false},
		"a read older than one before it":   {[]keyhistory.Call{put(1, 9, 0, "a", 5), get(2, 3, "a", 5), get(4, 5, "", 0)}, false},
		"a read of what nobody wrote":       {[]keyhistory.Call{put(1, 2, 0, "a", 5), get(3, 4, "b", 5)}, false},
		"a read from the future":            {[]keyhistory.Call{get(1, 2, "a", 5), put(3, 4, 0, "a", 5)}, false},
		"a lost update":                     {[]keyhistory.Call{put(1, 2, 0, "a", 5), put(3, 4, 0, "b", 6)}, false},
		"revisions against time":            {[]keyhistory.Call{put(1, 2, 5, "b", 6), put(3, 4, 0, "a", 5)}, false},
		"a conflict for nothing":            {[]keyhistory.Call{put(1, 2, 0, "a", 5), lost(3, 4, 5)}, false},
		"a deleted record is seen":          {[]keyhistory.Call{put(1, 2, 0, "a", 5), put(3, 4, 5, "", 6), get(5, 6, "a", 5)}, false},
	} {
		if err := keyhistory.Linearizable(c.calls); (err == nil) != c.right {
			t.Errorf("%s: %v", name, err)
		}
	}
}
