package linktask

import (
	"fmt"
	"testing"
)

func TestTheDigestOfAMarkKeepsItsValue(t *testing.T) {
	const want = 1446013539302835655 // FNV-1a of the bytes 00 06 02 d8 04
	if got := digestOf(map[int]int64{0: 3, 1: 300}); got != want {
		t.Errorf("the digest is %d, want %d", got, want)
	}
}

func TestMarksThatDoNotFitAreCounted(t *testing.T) {
	var all []Mark
	for i := range 1030 {
		all = append(all, Mark{Group: fmt.Sprintf("%020d", i), Source: 1})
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
