package postgres

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// Pooler is a PgBouncer that listens only on a socket in a temporary directory.
type Pooler struct {
	dir     string
	process *os.Process
	exited  chan struct{}
}

// findPooler returns the program of PgBouncer: from PATH, or where Debian's package puts it.
func findPooler() (string, error) {
	for _, name := range []string{"pgbouncer", "/usr/sbin/pgbouncer"} {
		if program, err := exec.LookPath(name); err == nil {
			return program, nil
		}
	}
	return "", errors.New("PgBouncer is not installed: install Debian's package pgbouncer, whose service need not run, or put pgbouncer on the PATH")
}

const poolerConfig = `[databases]
postgres = host=%s port=5432 user=postgres
[pgbouncer]
unix_socket_dir = %s
listen_port = 5432
auth_type = any
pool_mode = %s
server_login_retry = 1
`

// NewPooler starts a pooler for the server of a name. The mode is "session", "transaction" or "statement". The caller
// must call Close.
func NewPooler(name *Name, mode string) (*Pooler, error) {
	program, err := findPooler()
	if err != nil {
		return nil, err
	}
	dir, account, err := makeDirectory()
	if err != nil {
		return nil, err
	}

	p := &Pooler{dir: dir, exited: make(chan struct{})}
	if err := p.start(program, account, fmt.Sprintf(poolerConfig, name.dir, dir, mode)); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

func (p *Pooler) start(program string, account account, config string) error {
	configFile := filepath.Join(p.dir, "pgbouncer.ini")
	if err := os.WriteFile(configFile, []byte(config), 0o644); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(p.dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()

	cmd := exec.Command(program, configFile)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = p.dir, log, account.attributes()
	if err := cmd.Start(); err != nil {
		return err
	}
	p.process = cmd.Process
	go func() {
		_ = cmd.Wait() // the log says why it ended
		close(p.exited)
	}()

	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if conn, err := net.Dial("unix", filepath.Join(p.dir, socket)); err == nil {
			return conn.Close()
		}
		if p.hasExited() {
			break
		}
	}
	return errors.New("pgbouncer does not start")
}

func (p *Pooler) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// ConnString returns the settings with which a client connects as the superuser.
func (p *Pooler) ConnString() string { return connString(p.dir) }

// Close stops the pooler and removes its directory. If the pooler has ended by itself, the error has the end of its log.
func (p *Pooler) Close() error {
	var err error
	switch {
	case p.hasExited():
		log, unread := os.ReadFile(filepath.Join(p.dir, "log"))
		err = errors.Join(fmt.Errorf("pgbouncer has ended:\n%s", log[max(0, len(log)-2000):]), unread)
	case p.process != nil:
		err = p.process.Kill()
		<-p.exited
	}
	return errors.Join(err, os.RemoveAll(p.dir))
}
