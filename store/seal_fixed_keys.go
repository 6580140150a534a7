package store

import (
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/link"
)

// FixedKeys returns a [Keyring] with copies of keys, which has 32 random bytes for each id. It seals with the key whose
// id is current. The other keys open what was sealed before a change of the key; see [Cluster.Reseal]. [New] fails if a
// key that it needs is missing, or has another length.
//
// The keyring is safe for concurrent use, and printing it shows no key.
func FixedKeys(current string, keys map[string][]byte) Keyring {
	ring := fixedKeys{current: current, byID: make(map[string]link.Secret, len(keys))}
	for id, key := range keys {
		ring.byID[id] = link.NewSecret(string(key))
	}
	return ring
}

type fixedKeys struct {
	current string
	byID    map[string]link.Secret
}

func (k fixedKeys) Current() string { return k.current }

func (k fixedKeys) Key(_ context.Context, id string) ([]byte, error) {
	key, ok := k.byID[id]
	if !ok {
		return nil, errors.New("FixedKeys got no key with that id")
	}
	return []byte(key.Reveal()), nil
}
