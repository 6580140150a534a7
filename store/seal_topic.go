package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func secretOfTopic(name string) bool { return !topicconfig.Known(name) }

// topicAAD returns the data that sealed configs of a mirror topic are bound to, with
// the key and the config.
func (c *Cluster) topicAAD(id link.ID, topic, keyID, name string) []byte {
	b := []byte("clusterlink topic 2")
	for _, part := range []string{c.id, id.String(), topic} {
		b = append(binary.AppendUvarint(b, uint64(len(part))), part...)
	}
	return valueAAD(b, keyID, name)
}

// stored returns the configs of a mirror topic in their stored form, some of them sealed.
func (r *mirrorRecord) stored() []link.Config {
	if r.sealed != nil {
		return r.sealed
	}
	return r.Configs
}

func mustSealOfTopic(config link.Config) bool {
	return !config.Null && secretOfTopic(config.Name) && !isSealed(config.Value.Reveal())
}

// sealTopicConfigs seals the unknown configs of a mirror topic that is to be stored, and notes
// their key in t.
func (c *Cluster) sealTopicConfigs(ctx context.Context, m *mirrorRecord, t *kv.Txn) error {
	if c.sealer == nil || !slices.ContainsFunc(m.stored(), mustSealOfTopic) {
		return nil
	}
	keyID := c.sealer.keys.Current()
	k, err := c.noteKey(ctx, keyID, t)
	if err != nil {
		return err
	}
	head := slices.Clip(append(binary.AppendUvarint([]byte(sealMark), uint64(len(keyID))), keyID...))
	m.sealed = slices.Clone(m.stored())
	for i, config := range m.sealed {
		if mustSealOfTopic(config) {
			sealed := k.Seal(head, nil, []byte(config.Value.Reveal()), c.topicAAD(m.LinkID, m.Topic, keyID, config.Name))
			m.sealed[i].Value = link.NewSecret(string(sealed))
		}
	}
	return nil
}

// openTopicConfigs opens the configs that sealTopicConfigs has sealed, and hides values
// in names. A config that can't be opened is null, but stays in the record, and the
// first error is returned.
func (c *Cluster) openTopicConfigs(ctx context.Context, m *mirrorRecord) (failed error) {
	if !slices.ContainsFunc(m.Configs, func(config link.Config) bool { return isSealed(config.Value.Reveal()) || hasHiddenName(config) }) {
		return nil
	}
	m.sealed, m.Configs = m.Configs, slices.Clone(m.Configs)
	for i, config := range m.sealed {
		m.Configs[i].Name = shownName(config.Name)
		if isSealed(config.Value.Reveal()) {
			plain, err := c.openTopicConfig(ctx, m, config)
			m.Configs[i] = newConfig(m.Configs[i].Name, plain, err != nil, config.Index)
			failed = cmp.Or(failed, err)
		}
	}
	return failed
}

func (c *Cluster) openTopicConfig(ctx context.Context, m *mirrorRecord, config link.Config) (link.Secret, error) {
	if c.sealer == nil {
		return link.Secret{}, fmt.Errorf("%w: there is no keyring", ErrSealed)
	}
	keyID, box, err := splitSealed(config.Value.Reveal())
	if err != nil {
		return link.Secret{}, err
	}
	k, err := c.sealer.key(ctx, keyID)
	if err != nil {
		return link.Secret{}, err
	}
	plain, err := k.Open(nil, nil, box, c.topicAAD(m.LinkID, m.Topic, keyID, config.Name))
	if err != nil {
		return link.Secret{}, fmt.Errorf("%w: key %q does not open config %q of mirror topic %q", ErrSealed, keyID, shownName(config.Name), m.Topic)
	}
	return link.NewSecret(string(plain)), nil
}

// needsReseal reports whether a record, as it was decoded, has a secret that is not sealed with the current key.
func (r *mirrorRecord) needsReseal(current string) bool {
	return slices.ContainsFunc(r.Configs, func(config link.Config) bool {
		return mustSealOfTopic(config) || isSealedWithOther(config, current) || hasHiddenName(config)
	})
}

// resealTopics seals with the current key all secrets in the mirror topics of a link
// that are unencrypted or sealed with another key.
func (c *Cluster) resealTopics(ctx context.Context, l *linkRecord, current string) (did bool, err error) {
	for rec, err := range c.scan(ctx, c.key(keyMirror, l.ID.String(), "")) {
		if err != nil {
			return did, err
		}
		m, err := decodeMirror(last(rec.Key), rec.Value)
		if err != nil {
			c.logSkipped(ctx, rec.Key, err)
			continue
		}
		if !m.needsReseal(current) {
			continue
		}
		m.setFromLink(l)
		if err := c.openTopicConfigs(ctx, &m); err != nil {
			return did, err
		}
		m.sealed = nil // names that hide a value are stored as they are shown
		t := kv.Txn{If: []kv.Condition{{Key: rec.Key, Revision: rec.Revision}}}
		if err := c.sealTopicConfigs(ctx, &m, &t); err != nil {
			return did, err
		}
		record := m.encode()
		t.Ops = append(t.Ops, kv.Op{Key: rec.Key, Value: record})
		if indexed(m.State.Status) {
			t.Ops = append(t.Ops, c.statusEntry(l.ID, m.State.Status, m.Topic, record))
		}
		if _, err := c.backend.Commit(ctx, t); err != nil {
			return did, err
		}
		did = true
	}
	return did, nil
}
