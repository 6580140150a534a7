package worktest

import (
	"context"
	"maps"
	"reflect"
	"strconv"

	"github.com/clusterlink-go/clusterlink/fsm"
)

const (
	billing, shipping = "billing", "shipping" // the consumer groups
	configKey         = "max.message.bytes"
)

// metadata is what SyncMetadata copies. What the server lacks stays zero.
type metadata struct {
	Offsets map[string]map[int]int64
	Config  string
}

// snapshot is all that clients see of a topic.
type snapshot struct {
	records  records
	metadata metadata
}

func (t *topic) offsets(group string) map[int]int64 {
	return maps.Clone(query(t.env, adapter, "Offsets", func(ctx context.Context) (map[int]int64, error) {
		return t.Offsets(ctx, t.name, group)
	}))
}

func (t *topic) metadata() metadata {
	m := metadata{Offsets: map[string]map[int]int64{}}
	if t.Offsets != nil {
		for _, group := range []string{billing, shipping} {
			if offsets := t.offsets(group); len(offsets) > 0 {
				m.Offsets[group] = offsets
			}
		}
	}
	if t.Configs != nil {
		m.Config = query(t.env, adapter, "Configs", func(ctx context.Context) (map[string]string, error) {
			return t.Configs(ctx, t.name)
		})[configKey]
	}
	return m
}

func (t *topic) snapshot() snapshot {
	s := snapshot{records: t.read()}
	if len(s.records) > 0 {
		s.metadata = t.metadata()
	}
	return s
}

func (t *topic) commitAll(group string, offsets []int64) {
	for p, offset := range offsets {
		t.commit(group, p, offset).succeed(commits)
	}
}

func (t *topic) changeConfig() {
	t.env.serial++
	value := strconv.Itoa(1<<20 + t.env.serial)
	t.callWithRow("SetConfig", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.SetConfig(ctx, row, configKey, value)
	}, configKey, value).succeed(adapter)
	if got := t.metadata().Config; got != value {
		t.env.fail(adapter, "Configs returns %q for %s, want %q", got, configKey, value)
	}
}

// changeMetadata moves one group to the ends and one to offset 1, and changes a config, as far as the server can.
func (t *topic) changeMetadata() *topic {
	if t.Commit != nil {
		t.commitAll(billing, t.ends)
		t.commitAll(shipping, t.everywhere(1))
	}
	if t.SetConfig != nil {
		t.changeConfig()
	}
	return t
}

func (t *topic) expectOffsets(demandedBy clause, group string, offsets []int64) {
	want := map[int]int64{}
	for p, offset := range offsets {
		want[p] = offset
	}
	if got := t.offsets(group); !maps.Equal(got, want) {
		t.env.fail(demandedBy, "on %s, group %s has the offsets %v by partition, want %v", t.id, group, got, want)
	}
}

func (t *topic) expectMetadata(demandedBy clause, want metadata) {
	if got := t.metadata(); !reflect.DeepEqual(got, want) {
		t.env.fail(demandedBy, "%s on %s has %+v, want %+v", t.name, t.id, got, want)
	}
}

func (t *topic) expectUnchanged(demandedBy clause, before snapshot) {
	t.expectRecords(demandedBy, before.records)
	if len(before.records) > 0 {
		t.expectMetadata(demandedBy, before.metadata)
	}
}

// expectEmpty demands a log without records and consumer offsets.
func (t *topic) expectEmpty(demandedBy clause) {
	t.expectRecords(demandedBy, make(records, len(t.ends)))
	if offsets := t.metadata().Offsets; len(offsets) > 0 {
		t.env.fail(demandedBy, "the new topic on %s has the consumer offsets %v", t.id, offsets)
	}
}
