// Package logcheck has the decisions about a mirror topic's log and its source's, for the simulator and for package
// store/host. The logs are Kafka's: they have a start and gaps, they can shrink, and an end can be unknown.
package logcheck

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

const unknown = store.UnknownOffset

// Logs are a mirror topic and its source topic, which was read after it.
type Logs struct {
	Source, Mirror store.TopicInfo
	// WhyUnknown has what the source has told about its partitions with unknown offsets. It may be nil.
	WhyUnknown map[int]string
}

// New returns the logs. The end of a source partition becomes unknown if the epochs don't confirm it: if the source
// does not answer for the epoch, or if it has the copied records but its new leader's high watermark still lags.
func New(source, mirror store.TopicInfo) Logs {
	for p := range min(len(source.Epochs), len(mirror.Epochs), len(source.EndOffsets)) {
		theirs, ours := source.Epochs[p], mirror.Epochs[p]
		end := topics.OffsetAt(mirror.EndOffsets, p)
		lags := (theirs.Epoch == ours.Epoch || mayLackEpochs(&source, &mirror)) && theirs.End >= end && source.EndOffsets[p] < end
		if ours.Epoch >= 0 && (!isKnown(theirs) || lags) {
			source.EndOffsets = slices.Clone(source.EndOffsets)
			source.EndOffsets[p] = unknown
		}
	}
	return Logs{Source: source, Mirror: mirror}
}

// Clone returns logs that share no memory with those of a server.
func (l *Logs) Clone() Logs {
	clone := *l
	for _, t := range [...]*store.TopicInfo{&clone.Source, &clone.Mirror} {
		t.StartOffsets, t.StableOffsets, t.EndOffsets = slices.Clone(t.StartOffsets), slices.Clone(t.StableOffsets), slices.Clone(t.EndOffsets)
		t.LeaderEnds, t.Epochs = slices.Clone(t.LeaderEnds), slices.Clone(t.Epochs)
	}
	return clone
}

// mayLackEpochs reports whether the source is or was compacted. A new replica of it knows only the epochs of the batches
// that were left, and answers for any other epoch with the next lower one.
func mayLackEpochs(source, mirror *store.TopicInfo) bool {
	return source.Compacted || source.WasCompacted || mirror.Compacted || mirror.WasCompacted
}

// LowerEpoch returns a description if the source of a compacted topic answers with a lower epoch that does not end before
// the copied records, or else nil. That is a cut only if the records that both logs have differ.
func (l *Logs) LowerEpoch() error {
	for p := range min(len(l.Source.Epochs), len(l.Mirror.Epochs)) {
		if l.hasLowerEpoch(p) {
			return l.describeEpochs(p)
		}
	}
	return nil
}

func (l *Logs) hasLowerEpoch(p int) bool {
	theirs, ours := l.Source.Epochs[p], l.Mirror.Epochs[p]
	return isKnown(theirs) && theirs.Epoch < ours.Epoch && theirs.End >= ours.End && mayLackEpochs(&l.Source, &l.Mirror)
}

func (l *Logs) describeEpochs(p int) error {
	theirs, ours := l.Source.Epochs[p], l.Mirror.Epochs[p]
	return fmt.Errorf("partition %d was copied up to offset %d of leader epoch %d, but in the source topic epoch %d ends at %d",
		p, ours.End, ours.Epoch, theirs.Epoch, theirs.End)
}

func isKnown(e store.EpochEnd) bool { return e.Epoch >= 0 && e.End > unknown }

// partition has the offsets of one partition of both logs.
type partition struct{ sourceStart, sourceEnd, start, end int64 }

func (l *Logs) partition(p int) (_ partition, known bool) {
	o := partition{topics.OffsetAt(l.Source.StartOffsets, p), topics.OffsetAt(l.Source.EndOffsets, p), topics.OffsetAt(l.Mirror.StartOffsets, p), topics.OffsetAt(l.Mirror.EndOffsets, p)}
	return o, min(o.sourceStart, o.sourceEnd, o.start, o.end) > unknown
}

// Mismatch returns a reason and a description if the source can't be the topic that was copied. sourceID is the id
// that the source had, or empty. One mismatch is no proof: a broker may have given an old answer. The caller must also
// compare the records after a [Logs.LowerEpoch].
func (l *Logs) Mismatch(sourceID string) (link.MirrorError, error) {
	source, mirror := &l.Source, &l.Mirror
	switch {
	case topics.IDsDiffer(source.ID, sourceID):
		return link.MirrorSourceTopicIDChanged, fmt.Errorf("the source topic has the id %q instead of %q", source.ID, sourceID)
	case source.Partitions > 0 && source.Partitions < mirror.Partitions:
		return link.MirrorSourcePartitionsDecreased, fmt.Errorf("the source topic has %d partitions, the mirror topic %d", source.Partitions, mirror.Partitions)
	}

	for p := range topics.Beyond(mirror.EndOffsets, source.EndOffsets) {
		if end := source.EndOffsets[p]; end > unknown {
			return link.MirrorUnexpectedTruncation, fmt.Errorf("partition %d of the source topic ends at %d, of the mirror topic at %d", p, end, mirror.EndOffsets[p])
		}
	}
	for p := range min(len(source.Epochs), len(mirror.Epochs)) {
		theirs, ours := source.Epochs[p], mirror.Epochs[p]
		if isKnown(theirs) && ours.Epoch >= 0 && (theirs.Epoch < ours.Epoch || theirs.End < ours.End) && !l.hasLowerEpoch(p) {
			return link.MirrorUnexpectedTruncation, l.describeEpochs(p)
		}
	}
	return "", nil
}

// EpochsShowCuts reports whether [Logs.Mismatch] would find a cut of the source by the epochs. That needs an epoch of both
// logs for each partition with records. A former source has none until it has copied a batch.
func (l *Logs) EpochsShowCuts() bool {
	for p, end := range l.Mirror.EndOffsets {
		hasEpochs := p < min(len(l.Source.Epochs), len(l.Mirror.Epochs)) && l.Mirror.Epochs[p].Epoch >= 0
		if !hasEpochs && end > topics.OffsetAt(l.Mirror.StartOffsets, p) {
			return false
		}
	}
	return l.Source.Epochs != nil && l.LowerEpoch() == nil
}

// Unknown returns the partitions of which an offset is unknown.
func (l *Logs) Unknown() (partitions []int) {
	for p := range l.Source.EndOffsets {
		if _, known := l.partition(p); !known {
			partitions = append(partitions, p)
		}
	}
	return partitions
}

// HasRecords reports whether the mirror topic may have a record.
func (l *Logs) HasRecords() bool {
	if l.Mirror.EndOffsets == nil {
		return l.Mirror.Exists
	}
	for p, end := range l.Mirror.EndOffsets {
		if end == unknown || end > topics.OffsetAt(l.Mirror.StartOffsets, p) {
			return true
		}
	}
	return false
}

// Lags appends the lags that are known. Records that the source has removed, or that are not wanted, are no lag.
func (l *Logs) Lags(lags []link.MirrorLag, s *store.CopyState) []link.MirrorLag {
	if l.Mirror.Exists && l.Mirror.EndOffsets == nil {
		return lags
	}

	for p := range l.Source.EndOffsets {
		o, known := l.partition(p)
		if !known {
			continue
		}
		lag := link.MirrorLag{Partition: p, Lag: max(o.sourceEnd-max(o.end, o.sourceStart, topics.OffsetAt(s.FirstOffsets, p)), 0), LastSourceFetchOffset: o.end}
		if p >= len(l.Mirror.EndOffsets) {
			lag.LastSourceFetchOffset = -1
		}
		lags = append(lags, lag)
	}
	return lags
}

// Readable returns the offsets up to which a reader of committed records can copy.
func (l *Logs) Readable() []int64 {
	ends := slices.Clone(l.Source.EndOffsets)
	for p := range min(len(ends), len(l.Source.StableOffsets)) {
		ends[p] = min(ends[p], l.Source.StableOffsets[p])
	}
	return ends
}

// Reason is an error with the code that the API shows. The API has no code for a transaction or for missing records,
// so these have UNKNOWN.
type Reason struct {
	Code link.TaskErrorCode
	Text string
}

func (r *Reason) Error() string { return r.Text }

func reason(code link.TaskErrorCode, format string, args ...any) *Reason {
	return &Reason{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Unreadable returns the reason for a partition whose offsets are unknown on one of the two clusters.
func Unreadable(partition int) *Reason {
	return reason(link.TaskUnknownTopicOrPartition, "the offsets of partition %d are unknown; it may have "+phrase.NoLeader, partition)
}

// UnreadableHere is [Unreadable] for a partition of the mirror topic's own cluster.
func UnreadableHere(partition int) *Reason {
	r := Unreadable(partition)
	r.Text += phrase.OnThisCluster
	return r
}

// UnreadableThere is [Unreadable] for a partition of the source.
func UnreadableThere(partition int) *Reason {
	r := Unreadable(partition)
	r.Text += " on the other cluster"
	return r
}

// Unreadable is the function [Unreadable], with the cluster, and the cause that the source has told.
func (l *Logs) Unreadable(partition int) *Reason {
	if topics.OffsetAt(l.Mirror.StartOffsets, partition) == unknown || topics.OffsetAt(l.Mirror.EndOffsets, partition) == unknown {
		return UnreadableHere(partition)
	}

	r := UnreadableThere(partition)
	if why := l.WhyUnknown[partition]; why != "" {
		r.Text += ", or none that can be reached: " + why
	}
	return r
}

// Untruncated returns why a log with these ends is not known to be truncated to cuts, or nil.
func Untruncated(ends, cuts []int64) *Reason {
	for p := range min(len(ends), len(cuts)) {
		switch {
		case ends[p] == unknown:
			return UnreadableHere(p)
		case ends[p] > cuts[p]:
			return reason(link.TaskInternalError, "partition %d ends at %d after its truncation to %d", p, ends[p], cuts[p])
		}
	}
	return nil
}
