package host_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// A server that is wrapped as struct{ host.Server }, for example to count calls, still has a Copier. East lost its
// last record in a crash, and acknowledged another one at that offset. Its restore must wait, as without the wrapper.
func TestAWrappedCopierNoticesDivergedLogs(t *testing.T) {
	for name, c := range map[string]struct {
		wraps      bool
		lastShared string
		want       link.MirrorStatus
		values     []string
	}{
		"embedded":            {false, "x", link.MirrorPendingSetupForRestore, []string{"a", "x", "y", "z"}},
		"wrapped":             {true, "x", link.MirrorPendingSetupForRestore, []string{"a", "x", "y", "z"}},
		"wrapped, equal logs": {true, "b", link.MirrorActive, []string{"a", "b", "c"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, func(east, _ *copying) { east.wrapsCopier = c.wraps })
				east.produce("t", 0, "a", "b")
				west.createMirrors("t")
				west.awaitEnd("t", 0, 2, 5*time.Second)
				west.alter(link.Failover, "t")
				west.awaitStatus("t", link.MirrorStopped, 5*time.Second)
				east.must(east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Records[1].Value = c.lastShared })())
				east.produce("t", 0, "y", "z")
				west.produce("t", 0, "c")

				east.alter(link.TruncateAndRestore, "t")
				time.Sleep(2 * time.Minute)
				m := east.mirror("t")
				saysDiverged := strings.HasPrefix(m.Reason.ErrorMessage, "the logs have diverged")
				if m.Status != c.want || saysDiverged != (c.want != link.MirrorActive) {
					t.Errorf("the topic is %s (%s %s), want %s", m.Status, m.State.Error, m.Reason.ErrorMessage, c.want)
				}
				east.wantValues("t", c.values...)
			})
		})
	}
}

// A server with a data plane of its own may bind a Copier only to serve its log. That one can't read the other cluster.
func TestACopierThatOnlyServesHoldsUpNoRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := failedOverAtThree(t, false)
		host.NewCopier(fakeplane.Stored{Logs: east.Logs}, nil).Bind(east.cluster)
		east.alterAndWait(link.TruncateAndRestore)
		east.wantShown(link.MirrorActive, "")
	})
}
