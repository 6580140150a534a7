package store

import (
	"context"
	"fmt"
	"log/slog"
	"math"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// DeleteLinkOptions are options of [Cluster.DeleteLink]; nil is the API's default.
type DeleteLinkOptions struct {
	_ struct{}

	// Force also deletes a link with active mirror topics, which become ordinary topics (inferred).
	Force bool
	// ValidateOnly makes all checks and deletes nothing.
	ValidateOnly bool
	// IfRevision works like the one of [WriteOptions].
	IfRevision kv.Revision
}

// DeleteLink deletes this cluster's half of the link called name. The other half stays,
// and mirror topics become ordinary topics. Lists still show a SOURCE half without its
// name: see [Cluster.Remnants].
//
// Without Force the error matches ErrLinkInUse if a mirror topic is not STOPPED, or if
// the peer does not know yet that it is (inferred). With Force, a mirror topic
// can't be restored afterwards, and a topic that the peer fenced for it is
// released. While a topic is being truncated for a restore, the error matches ErrLinkInUse with
// Force, too. It matches ErrLinkNotFound if there is no such link.
//
// One transaction deletes the link. From then on, the records of its mirrors have no effect. They
// are deleted in chunks, if necessary by [Cluster.Collect]. The sequence numbers of topics that
// could be reversed are kept, because a new half may get the same id from its peer, and the numbers
// are needed to recognize late messages.
func (c *Cluster) DeleteLink(ctx context.Context, name string, opts *DeleteLinkOptions) error {
	o := valueOrZero(opts)
	return c.operation(ctx, link.OpDeleteLink, name, "", func(ctx context.Context) error {
		var r linkRecord
		err := retry(ctx, func() (err error) {
			r, err = c.removeLink(ctx, name, o)
			return err
		})
		if err != nil || o.ValidateOnly {
			return err
		}
		if err := c.collect(ctx, r.ID); err != nil {
			// The link is deleted, so this is not a failure of the operation.
			c.opts.Logger.LogAttrs(ctx, slog.LevelDebug, "mirrors of a deleted link are not removed yet",
				slog.String("cluster", c.id), slog.String("link", escapeInvisible(name)), slog.String("error", err.Error()))
		}
		return nil
	})
}

func (c *Cluster) removeLink(ctx context.Context, name string, o DeleteLinkOptions) (linkRecord, error) {
	r, err := c.readLink(ctx, name)
	if err != nil {
		return r, err
	}
	if err := checkRevision(o.IfRevision, r.Revision); err != nil {
		return r, err
	}
	t := kv.Txn{If: []kv.Condition{{Key: c.key(keyLink, name), Revision: r.Revision}}}
	facts := fsm.Force
	if o.Force {
		if err := c.noneTruncated(ctx, &r, &t); err != nil {
			return r, err
		}
	} else {
		live, err := c.hasLive(ctx, &r, &t)
		if err != nil {
			return r, err
		}
		if facts = 0; live {
			facts = fsm.LiveMirrors
		}
	}
	_, verdict := fsm.StepLink(r.State, fsm.LinkEvent{Name: fsm.EventDeleteLink, Facts: facts, At: c.now()})
	switch {
	case !verdict.Accepted() && facts == fsm.LiveMirrors:
		return r, linkInUse(name)
	case !verdict.Accepted():
		return r, verdict.Err(fsm.Link(), fsm.EventDeleteLink)
	case o.ValidateOnly:
		return r, nil
	}
	t.Ops = []kv.Op{{Key: c.key(keyID, r.ID.String()), Delete: true}}
	if r.Prefix != "" {
		t.Ops = append(t.Ops, kv.Op{Key: c.key(keyPrefix, r.Prefix), Delete: true})
	}
	c.unlink(&r, &t)
	_, err = c.commitLink(ctx, t, string(fsm.EventDeleteLink), &r, nil)
	return r, err
}

// noneTruncated returns an error if the host is truncating a mirror topic of r: without the
// link, producers could write to it, and their records would be lost.
func (c *Cluster) noneTruncated(ctx context.Context, r *linkRecord, t *kv.Txn) error {
	if _, err := c.readWithCondition(ctx, t, c.key(keyLive, r.ID.String())); err != nil {
		return err
	}
	for m, err := range c.mirrorsIn(ctx, r, link.MirrorPendingRestore, "", 1) {
		if err == nil {
			err = refuse(ErrLinkInUse, "Topic '%s' of cluster link '%s' is being truncated. Wait until it is a mirror topic again, or delete the topic.", m.Topic, r.Name)
		}
		return err
	}
	return nil
}

// unlink adds to t the note by which [Cluster.Collect] finds the mirrors of a deleted
// link.
func (c *Cluster) unlink(r *linkRecord, t *kv.Txn) {
	// Only topics of a link that allowed a reverse get messages, even if it has a prefix now.
	note := touched
	switch r.Mode {
	case link.ModeBidirectional:
		note = []byte(keepNumbers)
	case link.ModeSource:
		t.Ops = append(t.Ops, kv.Op{Key: c.key(keyRemnant, r.ID.String()), Value: touched})
	}
	t.Ops = append(t.Ops, kv.Op{Key: c.key(keyLive, r.ID.String()), Delete: true}, kv.Op{Key: c.key(keyDeleted, r.ID.String()), Value: note})
	for i := 0; r.hasCounters && i < counters; i++ {
		t.Ops = append(t.Ops, kv.Op{Key: c.counterKey(r.ID, i), Delete: true})
	}
}

// keepNumbers is the note of a deleted link whose topics' sequences must be kept.
const keepNumbers = "numbers stay"

// hasLive reports whether a mirror of r is not STOPPED, or the peer does not know yet that it is. It
// adds a condition to t about a key that is written whenever a mirror becomes active.
func (c *Cluster) hasLive(ctx context.Context, r *linkRecord, t *kv.Txn) (bool, error) {
	if _, err := c.readWithCondition(ctx, t, c.key(keyLive, r.ID.String())); err != nil {
		return false, err
	}
	count, err := c.countMirrors(ctx, r)
	if err != nil || count.live > 0 || r.Mode != link.ModeBidirectional || r.Prefix != "" {
		return count.live > 0, err
	}
	// A STOPPED mirror also counts until its peer knows about the stop. No further mirror can get
	// into this state, as none is active.
	for m, err := range c.mirrorsIn(ctx, r, link.MirrorStopped, "", 0) {
		if err != nil || m.State.PeerWaits {
			return err == nil, err
		}
	}
	return false, nil
}

// Collect deletes the remaining mirrors of deleted links, and the records of an
// interrupted import. New and each Tick do a part of the work, so that neither is slow.
// It may run at any time except during an import, and in several processes at once.
func (c *Cluster) Collect(ctx context.Context) error {
	if err := c.undoImport(ctx); err != nil {
		return err
	}
	return c.collectSome(ctx, math.MaxInt)
}

// fewSteps is how many transactions New and Tick spend on deleted links.
const fewSteps = 40

// collectSome deletes the mirrors of deleted links, in a limited number of steps. Remaining
// records have no effect.
func (c *Cluster) collectSome(ctx context.Context, steps int) error {
	for rec, err := range c.scan(ctx, c.key(keyDeleted, "")) {
		if err != nil || steps == 0 {
			return err
		}
		id, err := link.ParseID(last(rec.Key))
		if err != nil {
			c.logSkipped(ctx, rec.Key, fmt.Errorf("%w: its key has no link id", ErrRecord))
			continue
		}
		if err := c.collectSteps(ctx, id, &steps); err != nil {
			return err
		}
	}
	return nil
}

// collect deletes the mirrors of one deleted link, except sequences that must be kept,
// and at last the note of the deletion. Every transaction depends on the note: without it
// the mirrors may be those of a new half with the same id.
func (c *Cluster) collect(ctx context.Context, id link.ID) error {
	steps := math.MaxInt
	return c.collectSteps(ctx, id, &steps)
}

// collected is how far the mirrors of a deleted link were collected, for the note of its deletion.
type collected struct {
	note kv.Revision
	from string
}

// collectSteps is collect until no steps are left. The next call goes on where it ended.
func (c *Cluster) collectSteps(ctx context.Context, id link.ID, steps *int) error {
	for ; *steps > 0; *steps-- {
		done := false
		err := retry(ctx, func() error {
			note, err := c.backend.Get(ctx, c.key(keyDeleted, id.String()))
			if err != nil || note.Revision == 0 { // the link was not deleted, or another process has finished
				done = true
				return err
			}
			at := collected{note.Revision, c.key(keyMirror, id.String(), "")}
			if last, ok := c.collecting.Load(id); ok && last.(collected).note == note.Revision {
				at = last.(collected)
			}
			at.from, err = c.collectChunk(ctx, id, note, at.from)
			if done = at.from == ""; err == nil && !done {
				c.collecting.Store(id, at)
			}
			return err
		})
		if err != nil || done {
			c.collecting.Delete(id)
			return err
		}
	}
	return nil
}

// collectChunk deletes as many mirrors as fit into a transaction, and the note with the
// last of them. It returns the key to continue with, empty at the end. A mirror needs
// five operations: two conditions, its record, its index entry and its owner.
func (c *Cluster) collectChunk(ctx context.Context, id link.ID, note kv.Record, from string) (string, error) {
	page, err := c.backend.Scan(ctx, kv.Range{From: from, To: kv.PrefixEnd(c.key(keyMirror, id.String(), "")), Limit: (c.backend.MaxOps() - 2) / 5})
	if err != nil {
		return from, err
	}
	keys := make([]string, len(page.Records))
	for i, rec := range page.Records {
		keys[i] = c.key(keyOwner, last(rec.Key))
	}
	owners, err := kv.GetAll(ctx, c.backend, keys)
	if err != nil {
		return from, err
	}
	next := ""
	t := kv.Txn{If: []kv.Condition{{Key: note.Key, Revision: note.Revision}}}
	for i, rec := range page.Records {
		topic := last(rec.Key)
		m, err := decodeMirror(topic, rec.Value)
		// The status under which a damaged record is indexed is unknown.
		statuses := []link.MirrorStatus{m.State.Status}
		if err != nil {
			c.logSkipped(ctx, rec.Key, err)
			statuses = link.StoredMirrorStatuses()
		}
		if len(t.If)+len(t.Ops)+4+len(statuses) > c.backend.MaxOps()-1 {
			page.More = true
			break
		}
		keep := err == nil && string(note.Value) == keepNumbers && m.State.HighSequence() > 0
		t.If = append(t.If, kv.Condition{Key: rec.Key, Revision: rec.Revision})
		if keep {
			t.Ops = append(t.Ops, kv.Op{Key: rec.Key, Value: sequenceRecord(topic, m.State, fsm.Regular)})
		} else {
			t.Ops = append(t.Ops, kv.Op{Key: rec.Key, Delete: true})
		}
		for _, status := range statuses {
			t.Ops = append(t.Ops, kv.Op{Key: c.key(keyStatus, id.String(), string(status), topic), Delete: true})
		}
		if owner := owners[i]; string(owner.Value) == id.String() {
			t.If = append(t.If, kv.Condition{Key: owner.Key, Revision: owner.Revision})
			t.Ops = append(t.Ops, kv.Op{Key: owner.Key, Delete: true})
		}
		next = rec.Key + "\x00"
	}
	if !page.More {
		t.Ops = append(t.Ops, kv.Op{Key: note.Key, Delete: true})
		next = ""
	}
	if _, err = c.backend.Commit(ctx, t); err != nil {
		return from, err
	}
	return next, nil
}

// Remnants returns the ids of deleted SOURCE halves that the API still lists, without a
// name, as UNMANAGED_SOURCE. A remnant disappears when a half with
// its id is created again, or by [Cluster.DropRemnant]; the behaviour of servers is
// undocumented.
func (c *Cluster) Remnants(ctx context.Context) ([]link.ID, error) {
	var ids []link.ID
	for rec, err := range c.scan(ctx, c.key(keyRemnant, "")) {
		if err != nil {
			return nil, err
		}
		id, err := link.ParseID(last(rec.Key))
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// DropRemnant removes a deleted SOURCE half from lists. An unknown id is not an error.
func (c *Cluster) DropRemnant(ctx context.Context, id link.ID) error {
	_, err := c.backend.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: c.key(keyRemnant, id.String()), Delete: true}}})
	return err
}
