package store

import (
	"context"
	"fmt"
	"math"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Collect deletes the remaining mirrors of deleted links, and the records of an
// interrupted import. New and a running host do parts of the work, so that neither is slow.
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
