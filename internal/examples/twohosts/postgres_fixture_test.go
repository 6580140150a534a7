//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
)

var testKey = strings.Repeat("5a", 32)

// instance is one process of a cluster on PostgreSQL.
type instance struct {
	*process
	exited chan struct{}
	stderr strings.Builder // complete after the exit
}

func (i *instance) signal(s syscall.Signal) { i.check(i.cmd.Process.Signal(s)) }

func (i *instance) hasExited() bool {
	select {
	case <-i.exited:
		return true
	default:
		return false
	}
}

// exits waits for an exit with this code, after a message with this text.
func (i *instance) exits(code int, text string) {
	i.Helper()
	select {
	case <-i.exited:
	case <-time.After(time.Minute):
		i.Fatalf("a process of %s does not exit", i.id)
	}
	if got := i.cmd.ProcessState.ExitCode(); got != code || !strings.Contains(i.stderr.String(), text) {
		i.Fatalf("a process of %s exits with %d, want %d and %q:\n%s", i.id, got, code, text, &i.stderr)
	}
}

func (p *process) get(path string) error {
	_, err := p.send("GET", path, "")
	return err
}

func (p *process) passes(path string) {
	p.Helper()
	p.eventually(func() error { return p.get(path) })
}

// pair is a cluster with slots for two processes. Its url leads to the one that passes /active. Its address lists both
// slots, and stays the same when a process is replaced.
type pair struct {
	*process
	database string
	slots    [2]atomic.Pointer[instance]
}

func newPair(t *testing.T, server *postgres.Server, id string) *pair {
	p := &pair{process: &process{T: t, id: id}}
	var err error
	p.database, err = createDatabase(t.Context(), server)
	p.check(err)

	router := httptest.NewServer(http.HandlerFunc(p.route))
	t.Cleanup(router.Close)
	p.url, p.address = router.URL, p.forward(0)+","+p.forward(1)
	return p
}

// startPair returns a cluster with its active process in slot 0, and a standby in slot 1.
func startPair(t *testing.T, server *postgres.Server, id string) *pair {
	p := newPair(t, server, id)
	p.start(0).passes("/active")
	p.start(1)
	return p
}

// launch starts a process without standard input. It has no url if it exits before it listens.
func (p *pair) launch(id string, env ...string) *instance {
	cmd := exec.CommandContext(p.Context(), os.Args[0], id)
	i := &instance{process: &process{T: p.T, id: id, cmd: cmd}, exited: make(chan struct{})}
	cmd.Env = append(os.Environ(), childEnv+"=plain", urlVariable+"="+p.database, passwordVariable+"=password of "+id, keyVariable+"="+testKey)
	cmd.Env = append(cmd.Env, env...)
	cmd.Stderr = io.MultiWriter(&i.stderr, p.Output())
	stdout, err := cmd.StdoutPipe()
	p.check(err)
	p.check(cmd.Start())

	if _, err := fmt.Fscan(stdout, &i.url, &i.address); !errors.Is(err, io.EOF) {
		p.check(err)
	}
	go func() {
		_ = cmd.Wait() // exits checks the code
		close(i.exited)
	}()
	p.Cleanup(func() { <-i.exited })
	return i
}

// start fills a slot, and waits as a deployment does.
func (p *pair) start(slot int, env ...string) *instance {
	i := p.launch(p.id, env...)
	p.slots[slot].Store(i)
	i.passes("/live")
	return i
}

// running returns the process of a slot, or nil.
func (p *pair) running(slot int) *instance {
	if i := p.slots[slot].Load(); i != nil && !i.hasExited() {
		return i
	}
	return nil
}

// supervise replaces the processes that have exited.
func (p *pair) supervise() {
	for slot := range p.slots {
		if p.running(slot) == nil {
			p.start(slot)
		}
	}
}

// activeSlot asks both processes at once, because one may be frozen.
func (p *pair) activeSlot() (int, error) {
	ctx, cancel := context.WithTimeout(p.Context(), 10*time.Second)
	defer cancel()

	answers := make(chan int, len(p.slots))
	for slot := range p.slots {
		go func() {
			if i := p.running(slot); i == nil || i.get("/active") != nil {
				slot = -1
			}
			answers <- slot
		}()
	}
	for range p.slots {
		select {
		case slot := <-answers:
			if slot >= 0 {
				return slot, nil
			}
		case <-ctx.Done():
		}
	}
	return 0, errors.New("no process is active")
}

// roles waits until a process is active and both run.
func (p *pair) roles() (active, standby *instance) {
	p.Helper()
	p.eventually(func() error {
		p.supervise()
		slot, err := p.activeSlot()
		active, standby = p.slots[slot].Load(), p.slots[1-slot].Load()
		return err
	})
	return active, standby
}

func (p *pair) route(w http.ResponseWriter, r *http.Request) {
	slot, err := p.activeSlot()
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	proxy := httputil.ReverseProxy{ErrorLog: log.New(p.Output(), "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, _ = strings.Cut(p.slots[slot].Load().url, "://")
	}}
	proxy.ServeHTTP(w, r)
}

// forward returns an address that leads other clusters to the process of a slot.
func (p *pair) forward(slot int) string {
	l, err := net.Listen("tcp", freePort)
	p.check(err)
	p.Cleanup(func() { l.Close() })

	go acceptAll(l, func(near net.Conn) error {
		i := p.running(slot)
		if i == nil {
			return near.Close()
		}
		far, err := net.Dial("tcp", i.address)
		if err != nil {
			return err
		}

		go func() {
			io.Copy(far, near)
			far.Close()
		}()
		io.Copy(near, far)
		return near.Close()
	})
	return l.Addr().String()
}

// linkBothWays creates the link dr.
func linkBothWays(east, west *process) {
	east.createLink("dr", west, west.connection("link.mode", "BIDIRECTIONAL")...)
	west.createLink("dr", east, east.connection("link.mode", "BIDIRECTIONAL")...)
}

// mirrored returns a topic of the link dr and its mirror topic, both with the record "one".
func mirrored(east, west *process, name string) (source, mirror topic) {
	source, mirror = topic{east, "dr", name}, topic{west, "dr", name}
	source.produce("one")
	mirror.mirror(name)
	mirror.gets("one")
	return source, mirror
}

// freezeBeforeRun is the output of a child's logger. It stops the process at the last message before Run.
type freezeBeforeRun struct{}

func (freezeBeforeRun) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "this process is active") {
		woken := make(chan os.Signal, 1)
		signal.Notify(woken, syscall.SIGCONT)
		if err := syscall.Kill(os.Getpid(), syscall.SIGSTOP); err != nil {
			return 0, err
		}
		<-woken
	}
	return os.Stderr.Write(line)
}
