package host_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The import lasts for minutes, so Run ticks in between.
func TestImportBesideRun(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, from := newSites(t)
		from.createMirrors("dr", numberedTopics("t", 600)...)
		var export bytes.Buffer
		from.must(from.cluster.Export(t.Context(), &export, nil))

		west := newSite(t, "west")
		west.other = from.other
		west.run(host.Options{})
		settle()
		slowly := func(ctx context.Context, txn kv.Txn) (kv.Revision, error) {
			if len(txn.Ops) > 10 && !txn.Ops[0].Delete {
				time.Sleep(20 * time.Second)
			}
			return west.backend.Backend.Commit(ctx, txn)
		}
		west.backend.commit.Store(&slowly)

		west.must(west.cluster.Import(t.Context(), &export))
		settle()
		if status := west.monitor.Status(); status.Mirrors != 600 || status.Err() != nil {
			t.Errorf("the status is %+v", status)
		}
	})
}
