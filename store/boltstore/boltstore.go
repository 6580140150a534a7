// Package boltstore stores records in one file: a durable [kv.Backend] on bbolt, for one
// process at a time. Commit returns after the data was synced to disk; concurrent commits
// share a sync, and may wait about 2 ms for each other.
package boltstore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/clusterlink-go/clusterlink/store/internal/leases"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// maxOps is etcd's default limit, so that a transaction which fits here fits there.
const maxOps = 128

// Errors that package kv does not have.
var (
	// ErrLocked: another process, or another Store in this process, uses the file.
	ErrLocked = errors.New("boltstore: locked")
	// ErrCorrupt: the file is truncated or damaged.
	ErrCorrupt = errors.New("boltstore: corrupt")
	// ErrFormat: the file is not a store, or a later version of this package wrote it.
	ErrFormat = errors.New("boltstore: unknown format")
	// ErrFailed: an earlier commit may not have reached the disk. All calls fail until
	// the file is opened again, which shows whether it did. It matches [kv.ErrFailed].
	ErrFailed = fmt.Errorf("boltstore: %w", kv.ErrFailed)
)

// Options of a [Store]. The zero value, like nil, means the defaults.
type Options struct {
	_ struct{}
	// Timeout is how long Open waits for the lock on the file; 0 means one second, and
	// a negative value means that it does not wait.
	Timeout time.Duration
	// MaxHistory is the number of transactions whose changes are kept, for watches and
	// for the later pages of scans; 0 means 16384. A few more may be kept. Readers that
	// need older ones get ErrCompacted.
	MaxHistory int
	// MaxHistoryBytes limits the space of these changes in the file, which is about
	// twice the size of the written records; 0 means 64 MiB. The newest transactions
	// are always kept.
	MaxHistoryBytes int64

	// noSync disables every sync; a test shows that other tests notice it.
	noSync bool
}

// Store is a [kv.Backend] in a file. Make one with [Open]; the zero Store is not usable. It
// is safe for concurrent use and has one goroutine while it commits, which does the
// work of all callers. Results belong to the caller.
type Store struct {
	db   *bbolt.DB
	file *os.File // of db
	path string

	maxHistory      uint64
	maxHistoryBytes int64

	// newest is the newest revision that is on disk. Readers ignore later ones, even if
	// the file already shows changes that are still being synced.
	newest  atomic.Uint64
	failed  atomic.Pointer[error]
	queue   queue
	watches kv.Watches
	leases  leases.Table

	// Only commitAll uses these fields; the queue runs one at a time.
	callers     int       // how many works the last batch and the queue had together
	gatherUntil time.Time // the next batch waits for as many until then
	logBytes    int64
	// commit is (*bbolt.Tx).Commit; tests make it fail.
	commit func(*bbolt.Tx) error

	closing sync.Once
}

var _ kv.Backend = (*Store)(nil)

// Open opens the store in the file at path, and creates the file if it is missing. The
// directory must exist, on a file system with locks and hard links. opts may be nil.
//
// The whole file is read and checked first. Open fails with an error that matches
// [ErrLocked] if another process has opened the file, [ErrCorrupt] if it is damaged,
// [ErrFormat] if it is not a store, and otherwise with the error of the operating
// system. If the last commit was interrupted, the store has the records from before it.
//
// A file that is renamed while open stays in use; another Open with the old path then creates
// a new, empty store. If the file is deleted or replaced, Commit fails with an error that
// matches [fs.ErrNotExist], but the records can still be read until Close.
func Open(path string, opts *Options) (*Store, error) {
	o := *cmp.Or(opts, &Options{})
	o.Timeout = cmp.Or(o.Timeout, time.Second)
	o.Timeout = max(o.Timeout, 1) // bbolt would wait for ever with 0
	if o.MaxHistory <= 0 {
		o.MaxHistory = 16384
	}
	if o.MaxHistoryBytes <= 0 {
		o.MaxHistoryBytes = 64 << 20
	}
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		if err := create(path); err != nil {
			return nil, fmt.Errorf("boltstore: create: %w", err)
		}
	case err != nil:
		return nil, fmt.Errorf("boltstore: open: %w", err)
	case info.Size() == 0: // not made by create; bbolt would turn it into an empty store
		return nil, fmt.Errorf("%w: %q is empty", ErrCorrupt, path)
	}
	if err := checkLocked(path, o.Timeout); err != nil {
		return nil, err
	}
	var file *os.File
	db, err := bbolt.Open(path, fileMode, &bbolt.Options{
		Timeout: o.Timeout, NoSync: o.noSync, NoFreelistSync: true,
		OpenFile: func(name string, flag int, mode os.FileMode) (_ *os.File, err error) {
			file, err = os.OpenFile(name, flag, mode)
			return file, err
		},
	})
	if err != nil {
		return nil, openError(path, err)
	}
	s := &Store{
		db: db, file: file, path: path, maxHistory: uint64(o.MaxHistory), maxHistoryBytes: o.MaxHistoryBytes,
		commit: (*bbolt.Tx).Commit,
	}
	if err := s.load(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

// load reads the data that the store keeps in memory.
func (s *Store) load() error {
	return s.db.View(func(tx *bbolt.Tx) error {
		b, err := open(tx)
		if err != nil {
			return err
		}
		s.newest.Store(b.records.Sequence())
		c := b.changes.Cursor()
		for k, v := c.First(); k != nil; k, v = c.Next() {
			s.logBytes += entryBytes(v)
		}
		return nil
	})
}

// checkLocked locks the file at path against writers, and checks it.
func checkLocked(path string, timeout time.Duration) (err error) {
	// In read-only mode, bbolt reads only the meta pages.
	db, err := bbolt.Open(path, fileMode, &bbolt.Options{ReadOnly: true, Timeout: timeout})
	if err != nil {
		return openError(path, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("boltstore: open: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return fmt.Errorf("boltstore: open: %w", err)
	}
	if err := verify(f, info.Size()); err != nil {
		return fmt.Errorf("%w: %q", err, path)
	}
	return nil
}

// openError converts an error of bbolt to one of this package.
func openError(path string, err error) error {
	var sys *fs.PathError
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("%w: %q is in use by another process or another store", ErrLocked, path)
	case errors.As(err, &sys):
		return fmt.Errorf("boltstore: open: %w", err)
	case errors.Is(err, bolterrors.ErrVersionMismatch):
		return fmt.Errorf("%w: %q: %w", ErrFormat, path, err)
	}
	return fmt.Errorf("%w: %q: %w", ErrCorrupt, path, err)
}

// MaxOps implements [kv.Backend]; it is 128.
func (s *Store) MaxOps() int { return maxOps }

// Close implements [kv.Backend]. It waits for the current commit, even if its callers have left;
// queued commits get ErrClosed.
func (s *Store) Close() (err error) {
	s.closing.Do(func() {
		s.queue.close()
		s.watches.Wake()
		err = s.db.Close()
	})
	return err
}

// usable returns an error if the store was closed or has failed.
func (s *Store) usable() error {
	if s.queue.closed.Load() {
		return kv.ErrClosed
	}
	if err := s.failed.Load(); err != nil {
		return *err
	}
	return nil
}
