package store

import (
	"context"
	"math"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ResealOptions are options of [Cluster.Reseal]. With nil, Reseal rejects the unencrypted secrets of links.
type ResealOptions struct {
	_ struct{}

	// TakeClear also seals secrets that were stored unencrypted before there was a
	// keyring. Nothing proves that such a record was not changed by others, so the host
	// must check it.
	TakeClear bool
}

// Reseal seals all secrets with the current key of the keyring if they are sealed with another one, or if
// they have version 1 of the sealed format. It also seals unencrypted configs of mirror topics that are unknown, see [Keyring].
// It works link by link, and returns the number of links with changes. After that, the other keys are no
// longer needed, unless a process still uses one as its current key, or a backup was sealed with one.
// The error matches [ErrSealed] if a secret of a link is stored unencrypted and TakeClear is not set.
//
// It can run at any time, also in several processes, and can be interrupted and repeated.
// Watches do not show it. Afterwards no present record has the clear text of what a [Keyring] seals.
// But the backend may keep older revisions for its watches, or in free space of its files, so change
// the passwords that were stored unencrypted.
func (c *Cluster) Reseal(ctx context.Context, opts *ResealOptions) (int, error) {
	if c.sealer == nil {
		return 0, ctx.Err()
	}
	open := c.openConfigs
	if valueOrZero(opts).TakeClear {
		open = c.openTrusted
	}
	written := 0
	err := retry(ctx, func() error { // a repetition skips finished records
		current := c.sealer.keys.Current()
		var keys []kv.Record // read the keys first, so that a later use causes a conflict
		for rec, err := range c.scan(ctx, c.key(keySealKey, "")) {
			if err != nil {
				return err
			}
			if last(rec.Key) != current {
				keys = append(keys, rec)
			}
		}
		for l, err := range c.links(ctx, "") {
			did := false
			if err == nil {
				did, err = c.resealLink(ctx, l.Name, current, open)
			}
			if err == nil {
				var topics bool
				topics, err = c.resealTopics(ctx, l, current)
				did = did || topics
			}
			if err != nil {
				return err
			}
			if did {
				written++
			}
		}
		if err := c.collectSome(ctx, math.MaxInt); err != nil { // the topics of deleted links have secrets too
			return err
		}
		if err := c.clearLastNote(ctx, current); err != nil {
			return err
		}
		for _, rec := range keys {
			_, err := c.backend.Commit(ctx, kv.Txn{
				If:  []kv.Condition{{Key: rec.Key, Revision: rec.Revision}},
				Ops: []kv.Op{{Key: rec.Key, Delete: true}},
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	return written, err
}

func (c *Cluster) resealLink(ctx context.Context, name, current string, open func(context.Context, *linkRecord) ([]link.Config, error)) (did bool, err error) {
	needsSeal := func(config link.Config) bool {
		return mustSeal(config) || outdated(config) || isSealedWithOther(config, current) || hasHiddenName(config)
	}
	r, err := c.readLink(ctx, name)
	if err != nil || !slices.ContainsFunc(r.Configs, needsSeal) {
		return false, ignore(err, ErrLinkNotFound)
	}
	if r.Configs, err = open(ctx, &r); err != nil {
		return false, err
	}
	for i := range r.Configs {
		r.Configs[i].Name = shownName(r.Configs[i].Name) // a name is never sealed
	}
	t := kv.Txn{If: []kv.Condition{{Key: c.key(keyLink, name), Revision: r.Revision}}}
	if err := c.seal(ctx, &r, &t); err != nil {
		return false, err
	}
	t.Ops = append(t.Ops, kv.Op{Key: c.key(keyLink, name), Value: r.encode()})
	_, err = c.backend.Commit(ctx, t)
	return err == nil, err
}

// eventResealed is the event of a note that stands for no change, although its kind is noteReset.
const eventResealed = "resealed"

// clearLastNote replaces the note of the newest change if that has a former record of a mirror topic with secrets that are
// not sealed with the current key.
func (c *Cluster) clearLastNote(ctx context.Context, current string) error {
	var t kv.Txn
	rec, err := c.readWithCondition(ctx, &t, c.lastNoteKey)
	if err != nil || rec.Revision == 0 {
		return err
	}
	n, err := decodeNote(rec.Value)
	if err == nil && (n.kind != noteMirror || len(n.before) == 0) {
		return nil
	}
	if err == nil { // a damaged note is replaced too, because it may have anything
		if m, err := decodeMirror(n.topic, n.before); err == nil && !m.needsReseal(current) {
			return nil
		}
	}

	t.Ops = []kv.Op{c.noteOp(ctx, &changeNote{kind: noteReset, event: eventResealed})}
	_, err = c.backend.Commit(ctx, t)
	return err
}

// isSealedWithOther reports whether a config is sealed, but not with the key keyID. A damaged value counts as such.
func isSealedWithOther(config link.Config, keyID string) bool {
	value := config.Value.Reveal()
	if !isSealed(value) {
		return false
	}
	id, _, err := splitSealed(value)
	return err != nil || id != keyID
}
