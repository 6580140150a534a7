//go:build !linux

package postgres

import (
	"os"
	"syscall"
)

// account is the user as whom the server runs: the caller.
type account struct{}

func (account) attributes() *syscall.SysProcAttr { return nil }

func makeDirectory() (string, account, error) {
	dir, err := os.MkdirTemp("", "postgres-")
	return dir, account{}, err
}
