package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// operator runs the blocks that the outage guide has for one's own server.
type operator struct {
	*client
	server     *httptest.Server
	shell, dir string

	definitions, failover, dryRun, restore, reverse string
}

// forEachShell runs a test on a server whose cluster west mirrors the topics orders and users.
func forEachShell(t *testing.T, test func(o *operator)) {
	t.Parallel()
	guide, err := os.ReadFile("../../docs/OUTAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(guide), "\n## On your own server")
	blocks := regexp.MustCompile("(?s)```sh(.*?)```").FindAllStringSubmatch(section, -1)
	if len(blocks) != 5 {
		t.Fatalf("the section has %d blocks, want 5", len(blocks))
	}

	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			needPrograms(t, shell, "curl", "jq")
			c := newClient(t)
			c.mirror("bidirectional")
			c.check(c.clusters["east"].create(t.Context(), "users", 2, nil))
			c.call(http.MethodPost, "west/links/dr/mirrors", `{"source_topic_name":"users"}`)
			server := httptest.NewServer(c.mux)
			defer server.Close()

			o := &operator{
				client: c, server: server, shell: shell, dir: t.TempDir(),
				definitions: strings.ReplaceAll(blocks[0][1], "http://127.0.0.1:8090", server.URL),
				failover:    blocks[1][1], dryRun: blocks[2][1], restore: blocks[3][1], reverse: blocks[4][1],
			}
			o.await("west", "ACTIVE lags=[0")
			test(o)
		})
	}
}

// needPrograms skips a test if a program is missing. In CI, the test fails instead.
func needPrograms(t *testing.T, names ...string) {
	for _, name := range names {
		_, err := exec.LookPath(name)
		if err != nil && os.Getenv("CI") == "true" {
			t.Fatal(err)
		}
		if err != nil {
			t.Skip(err)
		}
	}
}

func (o *operator) run(block string) (output string, err error) {
	cmd := exec.CommandContext(o.Context(), o.shell, "-c", o.definitions+block)
	cmd.Dir = o.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + o.dir}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (o *operator) succeeds(block, want string) {
	o.Helper()
	if got, err := o.run(block); err != nil || got != want {
		o.Fatalf("%sprints %q, %v; want %q", block, got, err, want)
	}
}

func (o *operator) fails(block, want string) {
	o.Helper()
	if got, err := o.run(block); err == nil || !strings.Contains(got, want) {
		o.Fatalf("%sprints %q, %v; want a failure with %q", block, got, err, want)
	}
}

// await repeats the guide's command statuses until both topics show a text.
func (o *operator) await(cluster, text string) {
	o.Helper()
	o.until("the topics of "+cluster+" show "+text, func() bool {
		got, err := o.run(`statuses "$` + cluster + `"`)
		o.check(err)
		return strings.Contains(got, "orders "+text) && strings.Contains(got, "users "+text)
	})
}

func TestTheOutageGuideFailsOverAndBack(t *testing.T) {
	forEachShell(t, func(o *operator) {
		o.succeeds(o.failover, "orders accepted\nusers accepted\n")
		o.await("west", "STOPPED")
		o.produce("west", "two")
		o.produce("east", "not-copied")

		o.fails(o.restore, "lost.txt")
		o.succeeds(o.dryRun, "orders accepted, loses 1\nusers accepted, loses 0\n")
		o.produce("east", "not-counted")
		o.fails(o.restore, "loses 2\nNOT DONE")
		o.produce("east", "still-writable")

		const losses = "orders accepted, loses 3\nusers accepted, loses 0\n"
		o.succeeds(o.dryRun, losses)
		o.succeeds(o.restore, losses)
		o.await("east", "ACTIVE lags=[0")

		o.succeeds(o.reverse, "orders accepted\nusers accepted\n")
		o.await("east", "STOPPED")
		o.await("west", "ACTIVE")
		o.produce("east", "three")
		o.has("east", "one", "two", "three")
		o.has("west", "one", "two", "three")
	})
}

func TestTheOutageGuideNoticesEachRejection(t *testing.T) {
	forEachShell(t, func(o *operator) {
		o.verb("west", link.Failover)
		o.status("west", link.MirrorStopped)
		for _, block := range []string{o.dryRun, o.restore, o.reverse} {
			o.fails(block, "REJECTED users: ")
		}
		o.produce("east", "still-writable")

		o.fails(`west="$west-unknown"`+o.failover, "dr-unknown")
		o.fails(`west="$west-unknown"`+o.reverse, "dr-unknown")
		o.fails(`west="$east"`+o.failover, "no topics")
		o.fails(o.failover, "REJECTED orders: ")
		o.server.Close()
		o.fails(o.failover, "no answer in JSON")
	})
}
