package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestServerExitsWhenRunFails(t *testing.T) {
	const childEnv = "SERVER_CLOSES_ITS_BACKEND"
	if os.Getenv(childEnv) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestServerExitsWhenRunFails$")
		child.Env = append(os.Environ(), childEnv+"=1")
		output, err := child.CombinedOutput()
		if child.ProcessState.ExitCode() != 1 || !strings.Contains(string(output), kv.ErrClosed.Error()) {
			t.Fatalf("the process ends with %v, want the exit code 1 and the error of Run:\n%s", err, output)
		}
		return
	}

	east, _ := newBrokers()
	backend := memstore.New(nil)
	h, err := host.New(east.id, "broker-1", backend, east, nil)
	if err != nil {
		t.Fatal(err)
	}
	east.use(h.Cluster())
	if err := backend.Close(); err != nil {
		t.Fatal(err)
	}
	runOrExit(t.Context(), h)
}
