package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestAReasonIsWrittenIfItDiffers(t *testing.T) {
	first := link.LinkTaskError{ErrorCode: link.TaskInvalidRequest, ErrorMessage: "first"}
	for name, c := range map[string]struct {
		next    link.LinkTaskError
		written bool
	}{
		"the same":        {first, false},
		"another code":    {link.LinkTaskError{ErrorCode: link.TaskUnknownTopicOrPartition, ErrorMessage: "first"}, true},
		"another message": {link.LinkTaskError{ErrorCode: link.TaskInvalidRequest, ErrorMessage: "second"}, true},
		"none":            {link.LinkTaskError{}, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := pair(t)
			stored := func() store.Mirror {
				m, err := w.a.GetMirror(t.Context(), "L", "T")
				w.must(err)
				return m
			}
			report := func(reason link.LinkTaskError) store.Mirror {
				duty := store.Duty{Link: "L", Topic: "T", Revision: stored().Revision}
				w.must(second(seam.Of(w.a).ReportReason(t.Context(), duty, reason)))
				return stored()
			}

			before, after := report(first), report(c.next)
			if after.Reason.ErrorCode != c.next.ErrorCode || after.Reason.ErrorMessage != c.next.ErrorMessage {
				t.Errorf("the reason is %+v, want %+v", after.Reason, c.next)
			}
			if written := after.Revision != before.Revision; written != c.written {
				t.Errorf("written is %v, want %v", written, c.written)
			}
		})
	}
}
