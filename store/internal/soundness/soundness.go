// Package soundness checks the records of a cluster on a backend, and lets calls race for a name. Package storetest and
// the tests of backends with several processes share it.
package soundness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// patience ends a watch that would hang. No test depends on its exact value.
const patience = 10 * time.Second

// Check returns an error if the records of cluster a on a backend contradict each other, for
// example after concurrent calls. It checks that no two links own the same topic or prefix, that each
// topic is found by its name, that counts and lists by status match the mirrors, that exactly
// the unused links can be deleted, and that the changes of the watch result in the current
// state. The watch begins after revision from, at which the cluster had no records. The
// backend must have kept the changes since then, and nothing may write during the call.
func Check(ctx context.Context, b kv.Backend, from kv.Revision) error {
	c, err := Open(b)
	if err != nil {
		return err
	}
	w, snap, err := soundState(ctx, c)
	if snap != nil {
		w.watch(ctx, b, snap, from)
		err = errors.Join(w.errs...)
	}
	return err
}

// CheckState is [Check] without the watch.
func CheckState(ctx context.Context, c *store.Cluster) error {
	_, _, err := soundState(ctx, c)
	return err
}

func soundState(ctx context.Context, c *store.Cluster) (*sounding, *store.Snapshot, error) {
	snap, err := c.Snapshot(ctx)
	if err != nil {
		return nil, nil, err
	}
	w := &sounding{c: c, mirrors: map[string]store.Mirror{}, counts: map[string]map[link.StateCategory]int{}}
	for m, err := range snap.Mirrors(ctx) {
		if err != nil {
			return nil, nil, err
		}
		w.mirror(ctx, m)
	}
	prefixes := map[string]string{}
	for _, l := range snap.Links {
		if other, taken := prefixes[l.Prefix]; taken && l.Prefix != "" {
			w.bad("links %s and %s have the same prefix %q", other, l.Name, l.Prefix)
		}
		prefixes[l.Prefix] = l.Name
		w.link(ctx, &l)
	}
	return w, snap, errors.Join(w.errs...)
}

type sounding struct {
	c *store.Cluster
	// mirrors has the mirror topics by name, counts their number by link and category.
	mirrors map[string]store.Mirror
	counts  map[string]map[link.StateCategory]int
	errs    []error
}

func (w *sounding) bad(format string, args ...any) {
	w.errs = append(w.errs, fmt.Errorf("storetest: "+format, args...))
}

func (w *sounding) mirror(ctx context.Context, m store.Mirror) {
	if other, owned := w.mirrors[m.Topic]; owned {
		w.bad("links %s and %s own topic %q", other.Link, m.Link, m.Topic)
	}
	w.mirrors[m.Topic] = m
	if w.counts[m.Link] == nil {
		w.counts[m.Link] = map[link.StateCategory]int{}
	}
	w.counts[m.Link][fsm.Category(m.Status)]++
	if found, err := w.c.FindMirror(ctx, m.Topic); err != nil || found.Link != m.Link || found.Revision != m.Revision {
		w.bad("topic %q is a mirror of link %s, but reading it returns %+v, error %v", m.Topic, m.Link, found, err)
	}
}

func (w *sounding) link(ctx context.Context, l *store.Link) {
	list, err := w.c.CategoryCounts(ctx, l.Name)
	if err != nil {
		w.bad("link %s: %w", l.Name, err)
		return
	}
	counts := map[link.StateCategory]int{} // a category without mirrors is omitted
	for _, count := range list {
		counts[count.StateCategory] = count.Count
	}
	if has := w.counts[l.Name]; !maps.Equal(counts, has) {
		w.bad("link %s has the counts %v, but its mirrors are %v", l.Name, counts, has)
	}
	live := 0
	for _, m := range w.mirrors {
		owes := m.State.PeerWaits && l.Mode == link.ModeBidirectional && l.Prefix == ""
		if m.Link == l.Name && (m.State.Status != link.MirrorStopped || owes) {
			live++
		}
	}
	err = w.c.DeleteLink(ctx, l.Name, &store.DeleteLinkOptions{ValidateOnly: true})
	if errors.Is(err, store.ErrLinkInUse) != (live > 0) || err != nil && live == 0 {
		w.bad("link %s has %d mirrors in use, but deleting it returns error %v", l.Name, live, err)
	}
	for _, status := range link.MirrorStatuses() {
		page, err := w.c.ListMirrors(ctx, store.MirrorQuery{Link: l.Name, Status: status, Limit: 1 << 20})
		var want []store.Mirror
		for _, topic := range slices.Sorted(maps.Keys(w.mirrors)) {
			if m := w.mirrors[topic]; m.Link == l.Name && m.Status == status {
				want = append(want, m)
			}
		}
		if err != nil || !reflect.DeepEqual(page.Mirrors, want) {
			w.bad("the list of mirrors that are %s of link %s is %+v, error %v; want %+v", status, l.Name, page.Mirrors, err, want)
		}
	}
}

// watch follows the changes after a revision to the newest one.
func (w *sounding) watch(ctx context.Context, b kv.Backend, snap *store.Snapshot, last kv.Revision) {
	links, mirrors := map[string]store.Link{}, map[string]store.Mirror{}
	note, err := b.Get(ctx, "c/a/w")
	if err != nil {
		w.bad("%w", err)
	}
	if note.Revision == 0 {
		return // there were no changes
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for e, err := range w.c.Watch(ctx, last) {
		if err != nil || e.Revision <= last {
			w.bad("the watch yields revision %d after %d, error %w", e.Revision, last, err)
			return
		}
		if e.Kind == store.KindLink {
			w.linkChange(e, links, mirrors)
		} else {
			w.mirrorChange(e, mirrors)
		}
		if last = e.Revision; last == note.Revision {
			break
		}
	}
	if last != note.Revision {
		w.bad("the watch yields nothing after revision %d, but the last change has revision %d", last, note.Revision)
		return
	}
	right := len(links) == len(snap.Links) && len(mirrors) == len(w.mirrors)
	for _, l := range snap.Links {
		right = right && links[l.Name].Revision == l.Revision
	}
	for topic, m := range w.mirrors {
		right = right && mirrors[topic].Revision == m.Revision
	}
	if !right {
		w.bad("the changes of the watch result in %d links and %d mirrors, want %d and %d, or their contents differ", len(links), len(mirrors), len(snap.Links), len(w.mirrors))
	}
}

func (w *sounding) linkChange(e store.WatchEvent, links map[string]store.Link, mirrors map[string]store.Mirror) {
	was, known := links[e.Link]
	if known != (e.OldLink != nil) || known && (e.OldLink.ID != was.ID || LinkText(e.OldLink) != LinkText(&was)) {
		w.bad("revision %d: link %s was %+v, but the watch reports that it was %+v", e.Revision, e.Link, was, e.OldLink)
	}
	if e.NewLink != nil {
		links[e.Link] = *e.NewLink
		return
	}
	delete(links, e.Link)
	maps.DeleteFunc(mirrors, func(_ string, m store.Mirror) bool { return m.LinkID == e.LinkID })
}

func (w *sounding) mirrorChange(e store.WatchEvent, mirrors map[string]store.Mirror) {
	was, known := mirrors[e.Topic]
	if known != (e.OldMirror != nil) || known && (e.OldMirror.LinkID != was.LinkID || e.OldMirror.State.Status != was.State.Status) {
		w.bad("revision %d: topic %q was %+v, but the watch reports that it was %+v", e.Revision, e.Topic, was, e.OldMirror)
	}
	if e.NewMirror != nil {
		mirrors[e.Topic] = *e.NewMirror
	} else {
		delete(mirrors, e.Topic)
	}
}
