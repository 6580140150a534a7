package host_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestAHostAcceptsOnePartitionAndTheLongestID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := newHosted(t, func(east, _ *hosted) {
			east.topic = func(store.TopicInfo) store.TopicInfo { return logWithID(strings.Repeat("x", 64)) }
		})
		_, err := seam.Of(east.cluster).Topics().Topic(t.Context(), "t")
		east.must(err)
	})
}
