package host

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestDutiesShareOneCopyOfEachVersionOfALink(t *testing.T) {
	first := store.Link{Name: "dr", ID: link.ID{1}, Revision: 1}
	for name, c := range map[string]struct {
		next     store.Link
		isShared bool
	}{
		"the same version": {first, true},
		"a later revision": {store.Link{Name: "dr", ID: link.ID{1}, Revision: 2}, false},
		"another id":       {store.Link{Name: "dr", ID: link.ID{2}, Revision: 1}, false},
	} {
		f := &follower{shared: map[string]*store.Link{}}
		known := f.share(&first)
		f.share(&store.Link{Name: "other"})
		if got := f.share(&c.next); (got == known) != c.isShared || got.ID != c.next.ID || got.Revision != c.next.Revision {
			t.Errorf("%s: the link is %+v, and shared: %t", name, got, got == known)
		}
	}
}

func TestSharedLinksDoNotPileUp(t *testing.T) {
	f := &follower{shared: map[string]*store.Link{}}
	for i := range maxShared + 1 {
		f.share(&store.Link{Name: fmt.Sprint(i)})
	}
	if len(f.shared) > maxShared {
		t.Errorf("%d links are kept", len(f.shared))
	}
}
