package pgstore

import "context"

// Schema returns the name of the store's schema.
func (s *Store) Schema() string { return s.schema }

// Compact removes all changes.
func (s *Store) Compact(ctx context.Context) error {
	if err := s.compact(ctx, 0); err != nil { // marks the newest revision
		return err
	}
	return s.compact(ctx, 0)
}
