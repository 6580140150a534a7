package postgres

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// account is the user as whom the server runs, since it refuses to run as root. The zero account is the caller.
type account struct{ credential *syscall.Credential }

// attributes also end the server if the tests crash.
func (a account) attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Credential: a.credential, Pdeathsig: syscall.SIGQUIT}
}

// makeDirectory returns a new directory that only the server's account can use. It ignores TMPDIR, which may be
// closed to that account, or too long for the path of a socket.
func makeDirectory() (string, account, error) {
	var a account
	if os.Geteuid() == 0 {
		nobody, err := user.Lookup("nobody")
		if err != nil {
			return "", a, fmt.Errorf("postgres can't run as root: %w", err)
		}
		uid, badUID := strconv.ParseUint(nobody.Uid, 10, 32)
		gid, badGID := strconv.ParseUint(nobody.Gid, 10, 32)
		if err := errors.Join(badUID, badGID); err != nil {
			return "", a, err
		}
		a.credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	}

	dir, err := os.MkdirTemp("/tmp", "postgres-")
	if err != nil || a.credential == nil {
		return dir, a, err
	}
	if err := os.Chown(dir, int(a.credential.Uid), int(a.credential.Gid)); err != nil {
		return "", a, errors.Join(err, os.Remove(dir))
	}
	return dir, a, nil
}
