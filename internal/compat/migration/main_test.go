package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/kafka"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// expectCommand runs the command, whose output must match the patterns.
func expectCommand(t *testing.T, args []string, code int, patterns ...string) {
	t.Helper()
	var out strings.Builder
	got := command(t.Context(), args, &out, &out)
	if got != code {
		t.Errorf("the exit code is %d, want %d", got, code)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(out.String()) {
			t.Errorf("the output lacks %s", pattern)
		}
	}
	t.Log("\n" + out.String())
}

// TestMigrationFromKafka runs the command of the README.
func TestMigrationFromKafka(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts Apache Kafka")
	}
	kafka.SkipIfMissing(t)
	t.Parallel()
	expectCommand(t, nil, 0,
		`orders +ACTIVE, lag 0`, `orders +STOPPED`,
		`customers +equal: 1001 records from the offsets \[0\] to \[2001\]`,
		`orders +equal: 87000 records from the offsets \[1000 1000 1000\] to \[30000 30000 30000\]`,
		`payments +equal: 600 records from the offsets \[0 0\] to \[459 459\]`,
		`All topics are promoted and equal.\n$`)
}

func TestCommand(t *testing.T) {
	t.Parallel()
	source := func(t *testing.T) (*fakeSource, []string) {
		t.Parallel()
		f := newFakeSource(t, 1, nil)
		f.produce(0, "a", "b")
		return f, []string{"-bootstrap", f.ListenAddrs()[0]}
	}

	t.Run("configs from a file", func(t *testing.T) {
		f, _ := source(t)
		file := filepath.Join(t.TempDir(), "link.properties")
		must(t, os.WriteFile(file, []byte("bootstrap.servers="+f.ListenAddrs()[0]+"\ncluster.link.prefix=old.\n"), 0o600))
		expectCommand(t, []string{"-config", file}, 0, `orders +equal: 2 records`)
	})
	t.Run("open transaction", func(t *testing.T) {
		f, args := source(t)
		f.begin("open")
		expectCommand(t, append(args, "-patience", "6s"), 1, `PENDING_STOPPED: a transaction is open`, `not promoted: orders`)
	})
	t.Run("source grows afterwards", func(t *testing.T) {
		f, args := source(t)
		var out strings.Builder
		code := command(t.Context(), args, writerFunc(func(text []byte) (int, error) {
			if strings.HasPrefix(string(text), "Comparing") {
				f.produce(0, "late")
			}
			return out.Write(text)
		}), &out)
		if code != 1 || !strings.Contains(out.String(), "NOT EQUAL: partition 0 ends at 2, but at the source at 3") {
			t.Errorf("exit code %d after\n%s", code, &out)
		}
	})
	t.Run("no permission", func(t *testing.T) {
		f, args := source(t)
		f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		expectCommand(t, append(args, "-patience", "4s"), 1, `TOPIC_AUTHORIZATION_FAILED`)
	})
	t.Run("missing topic", func(t *testing.T) {
		_, args := source(t)
		expectCommand(t, append(args, "-topics", "orders,typo"), 1, `topic typo: `)
	})
	t.Run("wrong arguments", func(t *testing.T) {
		expectCommand(t, []string{"orders"}, 2, `Usage`)
		expectCommand(t, []string{"-config", filepath.Join(t.TempDir(), "missing")}, 2, `no such file`)
	})
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
