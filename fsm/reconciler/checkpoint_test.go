package reconciler

import (
	"bytes"
	"errors"
	"runtime"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

func TestOnlyALargeCheckpointIsCompressed(t *testing.T) {
	for size, wantStart := range map[int]string{4096: "{{", 4097: "\x1f\x8b"} {
		value := bytes.Repeat([]byte("{"), size)
		checkpoint := pack(value)
		if got, err := unpack(checkpoint); !bytes.Equal(got, value) || string(checkpoint[:2]) != wantStart {
			t.Errorf("a value of %d bytes is stored as %.2q…, and opens with %d bytes, %v", size, checkpoint, len(got), err)
		}
	}
}

func TestACutCheckpointIsDamaged(t *testing.T) {
	checkpoint := pack(bytes.Repeat([]byte("{"), 5000))
	for n := range len(checkpoint) {
		if _, err := open(checkpoint[:n]); !errors.Is(err, procedure.ErrValue) {
			t.Errorf("its first %d bytes open with %v, want ErrValue", n, err)
		}
	}
}

// A checkpoint that fits into any store must not need gigabytes, because a process that is killed fails no link over.
func TestACheckpointThatUnpacksToTooMuchIsDamaged(t *testing.T) {
	s := newSite(t)
	s.stored.Status.Checkpoint = bytes.Repeat(pack(make([]byte, 1<<20)), 300)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s.run(1)
	runtime.ReadMemStats(&after)
	s.want("east", "can't be loaded", "larger than 32 MiB")
	if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > 250 {
		t.Errorf("a checkpoint of %d bytes has needed %d MiB", len(s.stored.Status.Checkpoint), used)
	}
}

func TestNoCheckpointIsStoredThatCouldNotBeOpened(t *testing.T) {
	s := newSite(t)
	value := make([]byte, maxUnpacked+1)
	for name, env := range map[string]procedure.Env{"a decision": &draft{Site: s}, "a step": &pass{Site: s, Resource: s.stored}} {
		err := env.Save(t.Context(), value)
		if err == nil || !strings.Contains(err.Error(), "larger than 32 MiB") || s.stored.Status.HasProcedure() {
			t.Errorf("the Save of %s returns %v, want an error with the limit, and no checkpoint", name, err)
		}
	}
}
