package linktask

import (
	"fmt"
	"testing"
)

func TestMarksThatDoNotFitAreCounted(t *testing.T) {
	var all []Mark
	for i := range 1030 {
		all = append(all, Mark{Group: fmt.Sprintf("%020d", i), Source: map[int]int64{0: 0, 1: 0, 2: 0, 3: 0, 4: 0, 5: 0, 6: 0, 7: 0}})
	}
	var h History
	h.NoteStored(all)
	marks, areNew, omitted := h.Marks()
	if len(marks) != 1024 || !areNew || omitted != 6 {
		t.Errorf("got %d marks, new: %t, and %d omitted; want 1024, true and 6", len(marks), areNew, omitted)
	}

	h.NoteStored(marks)
	if _, areNew, _ := h.Marks(); areNew {
		t.Error("the stored marks count as new")
	}
}
