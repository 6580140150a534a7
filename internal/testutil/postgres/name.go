package postgres

import (
	"errors"
	"os"
	"path/filepath"
)

// Name leads new connections to one server after another, as a host name or a virtual address does.
type Name struct{ dir string }

// NewName returns a name of a server. The caller must call Close.
func NewName(s *Server) (*Name, error) {
	dir, _, err := makeDirectory()
	if err != nil {
		return nil, err
	}

	n := &Name{dir}
	if err := n.MoveTo(s); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// MoveTo leads later connections to a server.
func (n *Name) MoveTo(s *Server) error {
	next := filepath.Join(n.dir, "next")
	if err := os.Symlink(filepath.Join(s.dir, socket), next); err != nil {
		return err
	}
	return os.Rename(next, filepath.Join(n.dir, socket))
}

// ConnString returns the settings with which a client connects as the superuser.
func (n *Name) ConnString() string { return connString(n.dir) }

// Close removes the name.
func (n *Name) Close() error { return os.RemoveAll(n.dir) }
