//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The server does its duties again after its process was suspended for longer than a host's lease.
func TestSuspendedProcess(t *testing.T) {
	const childEnv = "SERVER_SUSPENDS_ITSELF"
	switch {
	case testing.Short():
		t.Skip("it lasts 10 seconds")
	case os.Getenv(childEnv) == "":
		t.Parallel()
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSuspendedProcess$")
		child.Env = append(os.Environ(), childEnv+"=1")
		if output, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		return
	}

	c := newClient(t)
	c.mirror("destination-initiated")
	if err := exec.Command("sh", "-c", fmt.Sprintf("kill -STOP %d; sleep 10; kill -CONT %[1]d", os.Getpid())).Run(); err != nil {
		t.Fatal(err)
	}

	c.produce("east", "two")
	c.has("west", "one", "two")
	c.verb("west", link.Failover)
	c.status("west", link.MirrorStopped)
}
