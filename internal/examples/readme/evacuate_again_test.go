package readme_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func FuzzEvacuate(f *testing.F) {
	f.Fuzz(func(t *testing.T, data []byte) { checkEvacuate(t, clustertest.HistoryOf(data)) })
}

func TestEvacuatePausedTopic(t *testing.T) {
	checkEvacuate(t, clustertest.History{{Kind: clustertest.MovePause}})
}
