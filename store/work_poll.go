package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// A host that polls has no [Work].Resumed. With ConfirmRestores the Cluster therefore follows the store for it: each
// poll reads the changes since the last one. Only Deliver decides about a resumed restore, because Duties must change
// nothing, and the caller of Due may hold a lock that Topics needs.

// polledRestores knows which restores a host that polls may go on with.
type polledRestores struct {
	// turn has one place, for the call that uses the other fields.
	turn pacing.Semaphore
	// followed is the revision up to which the changes were read.
	followed kv.Revision
	// confirmed has the keys of the records of these restores. The revision is 0 if the request was among the changes.
	// Otherwise it is that of a resumed restore which removes no record.
	confirmed map[string]kv.Revision
}

// beginFollowing notes from which revision on this process can have seen the request for a restore.
func (c *Cluster) beginFollowing(ctx context.Context) error {
	if !c.opts.ConfirmRestores {
		return nil
	}
	_, now, err := c.newestChange(ctx)
	c.polled = polledRestores{turn: pacing.NewSemaphore(1), followed: now, confirmed: map[string]kv.Revision{}}
	return err
}

// newestChange returns the revisions of the cluster's last change, and of the whole store.
func (c *Cluster) newestChange(ctx context.Context) (last, now kv.Revision, _ error) {
	page, err := c.backend.Scan(ctx, kv.Range{From: c.lastNoteKey, To: c.lastNoteKey + "\x00", Limit: 1})
	if len(page.Records) > 0 {
		last = page.Records[0].Revision
	}
	return last, page.At, err
}

// withPolledRestores reads the new changes, and then calls use unless that has failed.
func (c *Cluster) withPolledRestores(ctx context.Context, use func(*polledRestores)) error {
	p := &c.polled
	if err := p.turn.Acquire(ctx); err != nil {
		return err
	}
	defer p.turn.Release()

	last, now, err := c.newestChange(ctx)
	if err == nil && last > p.followed {
		err = c.followUpTo(ctx, last)
	}
	switch {
	case errors.Is(err, kv.ErrCompacted) && now != 0, err == nil && now < p.followed: // a gap, or a backup
		clear(p.confirmed)
	case err != nil:
		return err
	}

	p.followed = now
	use(p)
	return nil
}

// followUpTo reads the changes up to the note of a revision.
func (c *Cluster) followUpTo(ctx context.Context, last kv.Revision) error {
	p := &c.polled
	limited, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()

	for change, err := range c.backend.Watch(limited, c.keys, p.followed) {
		if err != nil && limited.Err() == nil {
			return err
		}
		if err != nil {
			break
		}

		c.notePolledChange(&change)
		if change.Key == c.lastNoteKey { // it ends its transaction
			p.followed = change.Revision
		}
		if p.followed >= last {
			return nil
		}
	}

	if err := ctx.Err(); err != nil {
		return err
	}
	return fmt.Errorf("%w: the store withholds its changes, so it is unknown whether a restore was requested", ErrNotYet)
}

func (c *Cluster) notePolledChange(change *kv.Change) {
	confirmed := c.polled.confirmed
	if _, known := confirmed[change.Key]; known {
		if m, err := decodeMirror(last(change.Key), change.Value); err != nil || m.State.Verb != fsm.Restoring {
			delete(confirmed, change.Key)
		}
	}

	if kind, _, _ := strings.Cut(change.Key[len(c.keys):], "/"); kind != keyNote {
		return
	}
	switch n, err := decodeNote(change.Value); {
	case err != nil, n.kind == noteReset:
		clear(confirmed)
	case n.event == string(fsm.EventTruncateAndRestore):
		confirmed[c.key(keyMirror, n.link.ID.String(), n.topic)] = 0
	}
}

func (c *Cluster) keyOfDuty(d *Duty) string { return c.key(keyMirror, d.LinkID.String(), d.Topic) }

func (p *polledRestores) isConfirmed(key string, revision kv.Revision) bool {
	only, known := p.confirmed[key]
	return known && (only == 0 || only == revision)
}

// isPolled reports whether ConfirmRestores applies to a duty that Work has not yielded.
func (c *Cluster) isPolled(d *Duty) bool { return c.opts.ConfirmRestores && d.Term == 0 }

// isResumedForPoller reports whether the restore of a duty, whose record was read before, needs [Cluster.MayResume].
func (c *Cluster) isResumedForPoller(ctx context.Context, d *Duty) (resumed bool, _ error) {
	err := c.withPolledRestores(ctx, func(p *polledRestores) { resumed = !p.isConfirmed(c.keyOfDuty(d), d.Revision) })
	return resumed, err
}

// withholdTruncations replaces each truncation of a resumed restore by a duty that the host passes to Deliver. If the
// changes can't be read, it replaces all, and Deliver returns the error: the other duties don't depend on them.
func (c *Cluster) withholdTruncations(ctx context.Context, duties []Duty) {
	if !c.opts.ConfirmRestores {
		return
	}

	withhold := func(p *polledRestores) {
		for i := range duties {
			if d := &duties[i]; d.Kind == fsm.Truncate && !p.isConfirmed(c.keyOfDuty(d), d.Revision) {
				d.Duty = fsm.Duty{Kind: fsm.FindTruncationOffsets}
			}
		}
	}
	if err := c.withPolledRestores(ctx, withhold); err != nil {
		withhold(&polledRestores{})
	}
}

// standsForTruncation reports whether withholdTruncations has put d in the place of the truncation of m.
func (c *Cluster) standsForTruncation(d *Duty, m *mirrorRecord) bool {
	return c.isPolled(d) && d.Kind == fsm.FindTruncationOffsets && m.State.Status == link.MirrorPendingRestore && m.Revision == d.Revision
}

// decideResumedRestore is the part of Deliver that Run does by calling MayResume. It reports whether d is a duty of a
// resumed restore, so that nothing is left to deliver.
func (c *Cluster) decideResumedRestore(ctx context.Context, d Duty) (resumed bool, _ error) {
	if !c.isPolled(&d) || d.Kind != fsm.FindTruncationOffsets {
		return false, nil
	}
	l, m, _, err := c.readDuty(ctx, &d)
	if err != nil || m.State.Verb != fsm.Restoring || m.State.Unfenced {
		return false, err
	}

	d.LinkID, d.Revision = l.ID, m.Revision
	if resumed, err = c.isResumedForPoller(ctx, &d); err != nil || !resumed {
		return false, err
	}
	if may, err := c.MayResume(ctx, d); err != nil || !may {
		return true, err
	}
	return true, c.withPolledRestores(ctx, func(p *polledRestores) {
		if key := c.keyOfDuty(&d); !p.isConfirmed(key, d.Revision) { // it may have been requested again by now
			p.confirmed[key] = d.Revision
		}
	})
}
