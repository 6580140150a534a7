// Package postgres runs a PostgreSQL server for tests and benchmarks, in a temporary directory. The server listens
// only on a socket in that directory.
package postgres

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// RequiredVariable is the environment variable that turns a missing server into a failure of tests.
const RequiredVariable = "CLUSTERLINK_REQUIRE_POSTGRES"

// patience ends a start that would hang.
const patience = 2 * time.Minute

// TB is the part of a test that [SkipIfMissing] and [NewForTest] need.
type TB interface {
	Cleanup(func())
	Helper()
	Fatal(args ...any)
	Skip(args ...any)
}

// SkipIfMissing skips a test if PostgreSQL is not installed, or fails it if [RequiredVariable] is set.
func SkipIfMissing(tb TB) {
	tb.Helper()
	switch _, err := findPrograms(); {
	case err == nil:
	case os.Getenv(RequiredVariable) != "":
		tb.Fatal(err)
	default:
		tb.Skip(err)
	}
}

// findPrograms returns the directory with initdb and postgres: from PATH, or where Debian's package puts them.
func findPrograms() (string, error) {
	if initdb, err := exec.LookPath("initdb"); err == nil {
		initdb, err = filepath.EvalSymlinks(initdb)
		return filepath.Dir(initdb), err
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // can't fail: the pattern is valid
	if len(found) == 0 {
		return "", errors.New("PostgreSQL is not installed: install Debian's package postgresql, or put initdb on the PATH")
	}
	return filepath.Dir(found[len(found)-1]), nil
}

// Server is a server with its data. Its methods must not be called concurrently.
type Server struct {
	programs, dir string
	settings      []string
	account       account

	process *os.Process
	exited  chan struct{}
}

// New creates a database and starts its server, with settings such as "fsync=off". The caller must call Close.
func New(settings ...string) (*Server, error) {
	programs, err := findPrograms()
	if err != nil {
		return nil, err
	}
	return create(programs, settings, "initdb", "--username=postgres", "--auth=trust", "--no-sync", "--no-locale", "--encoding=UTF8")
}

// create lets a program fill the data directory of a new server, and starts the server.
func create(programs string, settings []string, program string, args ...string) (*Server, error) {
	dir, account, err := makeDirectory()
	if err != nil {
		return nil, err
	}
	s := &Server{programs: programs, dir: dir, settings: settings, account: account}

	fill := s.command(program, append([]string{"--pgdata", s.DataDir()}, args...)...)
	if out, err := fill.CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w\n%s", program, err, out), s.Close())
	}
	if err := s.Start(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// NewForTest is [SkipIfMissing] and [New]. It closes the server when the test ends.
func NewForTest(tb TB, settings ...string) *Server {
	tb.Helper()
	SkipIfMissing(tb)
	s, err := New(settings...)
	if err != nil {
		tb.Fatal(err)
	}

	tb.Cleanup(func() {
		if err := s.Close(); err != nil {
			tb.Fatal(err)
		}
	})
	return s
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.programs, program), args...)
	cmd.Dir = s.dir
	cmd.Env = []string{"LC_ALL=C", "PATH=" + os.Getenv("PATH")}
	cmd.SysProcAttr = s.account.attributes()
	return cmd
}

// DataDir returns the directory of the database's files.
func (s *Server) DataDir() string { return filepath.Join(s.dir, "data") }

// ConnString returns the settings with which a client connects as the superuser.
func (s *Server) ConnString() string { return connString(s.dir) }

// socket is the name of the socket in the directory of a server, a name or a pooler.
const socket = ".s.PGSQL.5432"

func connString(dir string) string {
	return fmt.Sprintf("host='%s' port=5432 user=postgres dbname=postgres sslmode=disable", dir)
}

// Start starts the server after Stop or Kill, and returns when it accepts connections.
func (s *Server) Start() error {
	for deadline := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		log, err := s.startOnce(deadline)
		// After a kill, the old server's other processes need a moment to end.
		if err == nil || !bytes.Contains(log, []byte("is still in use")) || time.Now().After(deadline) {
			return err
		}
	}
}

// startOnce returns what the server has logged during its start.
func (s *Server) startOnce(deadline time.Time) (log []byte, err error) {
	file, err := os.CreateTemp(s.dir, "log-")
	if err != nil {
		return nil, err
	}
	defer file.Close()

	args := []string{"-D", s.DataDir(), "-k", s.dir, "-p", "5432", "-c", "listen_addresses=", "-c", "dynamic_shared_memory_type=mmap"}
	for _, setting := range s.settings {
		args = append(args, "-c", setting)
	}
	cmd := s.command("postgres", args...)
	cmd.Stderr = file
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	exited := make(chan struct{})
	s.process, s.exited = cmd.Process, exited
	go func() {
		_ = cmd.Wait() // the log says why it ended
		close(exited)
	}()

	for ended := false; ; {
		select {
		case <-exited:
			ended = true
		case <-time.After(10 * time.Millisecond):
		}
		if log, err = os.ReadFile(file.Name()); err != nil {
			return nil, err
		}
		if ended || time.Now().After(deadline) {
			return log, fmt.Errorf("postgres does not start:\n%s", log)
		}
		if bytes.Contains(log, []byte("database system is ready to accept")) {
			return log, nil
		}
	}
}

// Stop shuts the server down in good order.
func (s *Server) Stop() error { return s.signal(os.Interrupt) }

// Kill ends the server without any cleanup, so its next start recovers from the log.
func (s *Server) Kill() error { return s.signal(os.Kill) }

func (s *Server) signal(signal os.Signal) error {
	if s.process == nil {
		return nil
	}
	if err := s.process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	<-s.exited
	return nil
}

// Close stops the server and removes its directory.
func (s *Server) Close() error { return errors.Join(s.Stop(), os.RemoveAll(s.dir)) }
