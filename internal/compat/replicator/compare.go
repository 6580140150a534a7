package replicator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// checkFirstRecords fails a new mirror topic if a producer has created it at the same time. Its log then
// begins with that producer's records. Other records are no fault: earlier hosts did not store topic ids.
func (m *mirror) checkFirstRecords(ctx context.Context, own topic) error {
	if !slices.ContainsFunc(own.EndOffsets, func(end int64) bool { return end > 0 }) {
		return nil
	}
	starts, err := offsetsOf(m.own.ListStartOffsets(ctx, m.Mirror.Topic))
	if err != nil {
		return err
	}

	first := map[int32]span{}
	for p, start := range starts {
		if start < own.EndOffsets[p] {
			first[int32(p)] = span{start, start + 1}
		}
	}
	records, err := readSpans(ctx, m.Options.Client, m.Mirror.Topic, first)
	if slices.ContainsFunc(records, func(r *kgo.Record) bool { return r.ProducerID < MirrorIDs }) {
		return host.Failed(link.MirrorIllegalState, errors.New("a producer wrote to the topic while it became a mirror topic"))
	}
	return err
}

// comparedOffsets is how many offsets at the end of a partition are compared. Some of them may have no record.
const comparedOffsets = 100

// PrefixOfSource compares the last records of a mirror topic with the source's records at the same offsets.
func (h *Host) PrefixOfSource(ctx context.Context, job *host.Job) (bool, error) {
	m := &mirror{h, job}
	own, source, err := m.spans(ctx)
	if err != nil {
		return false, err
	}
	return m.sameRecords(ctx, lastCommonOffsets(own, source))
}

// checkCopyExists returns an error unless the source topic has the records that a truncation is to leave, as far as
// they have not expired there.
func (m *mirror) checkCopyExists(ctx context.Context) error {
	kept, source, err := m.spans(ctx)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return host.Stalled(link.TaskUnknownTopicOrPartition, err)
	}
	if err != nil {
		return err
	}

	errLastCopy := host.Stalled(link.TaskInvalidRequest, errors.New("the source topic lacks records that the restore must keep"))
	for p := range min(len(kept), len(m.Duty.Offsets)) {
		kept[p].end = min(kept[p].end, m.Duty.Offsets[p])
		if kept[p].start < kept[p].end && (p >= len(source) || source[p].end < kept[p].end) {
			return errLastCopy
		}
	}
	if same, err := m.sameRecords(ctx, lastCommonOffsets(kept, source)); err != nil || same {
		return err
	}
	return errLastCopy
}

// sameRecords reports whether the mirror topic and its source have the same records in these spans.
func (m *mirror) sameRecords(ctx context.Context, spans map[int32]span) (bool, error) {
	own, err := readSpans(ctx, m.Options.Client, m.Mirror.Topic, spans)
	if err != nil {
		return false, err
	}
	source, err := readSpans(ctx, clientOptions(&m.Link), m.Mirror.SourceTopic, spans)
	if err != nil {
		return false, err
	}

	type position struct {
		partition int32
		offset    int64
	}
	ownAt := map[position]*kgo.Record{}
	for _, r := range own {
		ownAt[position{r.Partition, r.Offset}] = r
	}
	return !slices.ContainsFunc(source, func(r *kgo.Record) bool {
		counterpart := ownAt[position{r.Partition, r.Offset}]
		return counterpart != nil && differ(r, counterpart)
	}), nil
}

// spans returns the offsets that the mirror topic and its source have.
func (m *mirror) spans(ctx context.Context) (own, source []span, _ error) {
	from, err := m.connectTo(&m.Link)
	if err != nil {
		return nil, nil, err
	}
	if own, err = m.own.spans(ctx, m.Mirror.Topic); err != nil {
		return nil, nil, err
	}
	source, err = from.spans(ctx, m.Mirror.SourceTopic)
	return own, source, err
}

// lastCommonOffsets returns the last offsets that both topics have, for the partitions that have some.
func lastCommonOffsets(own, source []span) map[int32]span {
	common := map[int32]span{}
	for p := range min(len(own), len(source)) {
		end := min(own[p].end, source[p].end)
		if start := max(own[p].start, source[p].start, end-comparedOffsets); start < end {
			common[int32(p)] = span{start, end}
		}
	}
	return common
}

// differ reports whether neither record is a copy of the other. A filler may stand for any record.
func differ(a, b *kgo.Record) bool {
	if bytes.Equal(a.Key, gapKey) || bytes.Equal(b.Key, gapKey) {
		return false
	}

	const createTime = 0 // otherwise each cluster sets its own
	timesCopied := a.Attrs.TimestampType() == createTime && b.Attrs.TimestampType() == createTime
	return !bytes.Equal(a.Key, b.Key) || !bytes.Equal(a.Value, b.Value) || timesCopied && !a.Timestamp.Equal(b.Timestamp)
}

// span has the offsets of a partition from start on, and before end.
type span struct{ start, end int64 }

// spans returns the offsets that the partitions of a topic have.
func (k *kafka) spans(ctx context.Context, topic string) ([]span, error) {
	starts, err := offsetsOf(k.ListStartOffsets(ctx, topic))
	if err != nil {
		return nil, err
	}
	ends, err := k.ends(ctx, topic)
	if err != nil {
		return nil, err
	}
	if len(starts) != len(ends) {
		return nil, fmt.Errorf("%w: the partitions of %q are changing", store.ErrNotYet, topic)
	}

	spans := make([]span, len(ends))
	for p := range spans {
		spans[p] = span{starts[p], ends[p]}
	}
	return spans, nil
}

// readSpans returns the records in these spans of a topic, also those of transactions and their markers. If the
// last one of a span was compacted, it has the next one instead.
func readSpans(ctx context.Context, client []kgo.Opt, topic string, spans map[int32]span) (records []*kgo.Record, _ error) {
	if len(spans) == 0 {
		return nil, nil
	}
	begin := map[int32]kgo.Offset{}
	for p, s := range spans {
		begin[p] = kgo.NewOffset().At(s.start)
	}
	reader, err := connect(append(slices.Clone(client), kgo.KeepControlRecords(), kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: begin}))...)
	if err != nil {
		return nil, err
	}
	defer reader.Close()

	for unread := maps.Clone(spans); len(unread) > 0; {
		fetched := reader.cl.PollFetches(ctx)
		if err := fetched.Err(); err != nil {
			return nil, err
		}
		for r := range fetched.RecordsAll() {
			s, wanted := unread[r.Partition]
			if wanted {
				records = append(records, r)
			}
			if r.Offset >= s.end-1 {
				delete(unread, r.Partition)
			}
		}
	}
	return records, nil
}
