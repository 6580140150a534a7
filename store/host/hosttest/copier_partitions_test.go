package hosttest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// multiLog is a [host.LargeAppendLog] with a fault, or for "" without one. A fault shows only in a call with several
// partitions.
type multiLog struct {
	fakeplane.Stored
	fault string
}

func openMultiLogs(fault string) Open {
	open := openCopiers(func(log fakeplane.Stored) host.Log { return multiLog{log, fault} })
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := open(ctx, eastCluster, westCluster)
		for _, s := range []Server{east, west} {
			s.(*copierServer).readsLastGaps = fault == "the end follows the last entry"
		}
		return east, west, err
	}
}

// lastGapSource sends the gap at the end of a partition together with the entries before it. A Copier's own source sends
// two chunks, which share an append only by chance.
type lastGapSource struct{ host.Source }

func (s lastGapSource) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	answer, err := s.Source.Read(ctx, request)
	for i, chunk := range answer.Chunks {
		if chunk.Next >= chunk.End {
			continue
		}
		span := request.Spans[chunk.Span]
		span.From = chunk.Next
		rest, err := s.Source.Read(ctx, host.ReadRequest{Spans: []host.Span{span}, MaxBytes: request.MaxBytes})
		if err != nil {
			return host.ReadAnswer{}, err
		}
		if len(rest.Chunks) == 1 && len(rest.Chunks[0].Entries) == 0 {
			answer.Chunks[i].Next = max(chunk.Next, rest.Chunks[0].Next)
		}
	}
	return answer, err
}

func (multiLog) MaxAppendBytes() int { return 4 << 20 }

func (l multiLog) AppendPartitions(ctx context.Context, topic string, appends []host.PartitionAppend) []error {
	// The stories run at once, and the first failure is reported. So only a fault of large calls affects their story.
	fault := l.fault
	isOtherStory := strings.Contains(topic, "megabytes") && !strings.HasSuffix(fault, "MiB")
	if len(appends) == 1 || isOtherStory {
		fault = ""
	}

	errs, size := make([]error, len(appends)), 0
	for i, a := range appends {
		a.Entries = slices.Clone(a.Entries)
		for _, e := range a.Entries {
			size += len(e.Data)
		}
		switch {
		case fault == "a call is cut off at 3 MiB" && size > 3<<20:
			continue
		case fault == "a buffer wraps around at 1 MiB" && size > 1<<20:
			a.Entries[0].Data = appends[0].Entries[0].Data
		case fault == "only the first element is stored" && i > 0, fault == "an element without entries is skipped" && len(a.Entries) == 0:
			continue
		case fault == "the index is taken for the partition":
			a.Partition = i
		case fault == "all partitions get the first end":
			a.End = appends[0].End
		case fault == "the partitions share a buffer" && len(a.Entries) > 0:
			a.Entries[0].Data = appends[0].Entries[0].Data
		case fault == "the end follows the last entry" && len(a.Entries) > 0:
			a.End = a.Entries[len(a.Entries)-1].Next()
		case fault == "the entries get the last offsets":
			for n := range a.Entries {
				a.Entries[n].Offset = a.End - int64(len(a.Entries)-n)
			}
		}
		errs[i] = l.Append(ctx, topic, a.Partition, a.Entries, a.End)
	}
	return errs
}

func TestFaultsOfMultiPartitionLogs(t *testing.T) {
	t.Parallel()
	for _, p := range []planted{
		{"only the first element is stored", "logs/guards", "after Log.AppendPartitions"},
		{"the index is taken for the partition", "logs/guards", "Log.AppendPartitions"},
		{"all partitions get the first end", "logs/guards", "Log.AppendPartitions"},
		{"the partitions share a buffer", "logs/guards", "does not copy several partitions at once"},
		{"a call is cut off at 3 MiB", "logs/guards", "after Log.AppendPartitions"},
		{"a buffer wraps around at 1 MiB", "logs/guards", "does not copy megabytes at once"},
		{"an element without entries is skipped", "logs/compaction", "after Log.AppendPartitions"},
		{"the end follows the last entry", "logs/compaction", "after Log.AppendPartitions"},
		{"the entries get the last offsets", "logs/compaction", "does not copy several partitions at once"},
	} {
		t.Run(p.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { p.mustBeFound(t, openMultiLogs, optionsOfRules()) })
		})
	}
}

// Otherwise each planted fault would seem to be found.
func TestARightMultiPartitionLogPasses(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"logs/guards", "logs/compaction"} {
		synctest.Test(t, func(t *testing.T) {
			if err := checkNamed(name).runOn(t.Context(), openMultiLogs(""), optionsOfRules()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}
