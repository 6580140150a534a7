package pgstore

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Schema returns the name of the store's schema.
func (s *Store) Schema() string { return s.schema }

// SeemSlow makes the store take its server for a slow one, until that has answered twice.
func (s *Store) SeemSlow() {
	for range 3 {
		s.answers.Note(leastPatience)
	}
}

// Compact removes all changes.
func (s *Store) Compact(ctx context.Context) error {
	if err := s.compact(ctx, 0); err != nil { // marks the newest revision
		return err
	}
	return s.compact(ctx, 0)
}

// WaitingAt returns the number of watches that wait for a change after a revision.
func (s *Store) WaitingAt(revision kv.Revision) (n int) {
	s.watches.mu.Lock()
	defer s.watches.mu.Unlock()
	for _, at := range s.watches.positions {
		if at.revision == revision {
			n++
		}
	}
	return n
}
