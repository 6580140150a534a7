package worktest

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// The methods of this file make no call. Each returns one, which has the row that is stored now.

func (t *topic) callWithRow(method string, do func(context.Context, fsm.Topic, *result) error, args ...any) call {
	row := t.row
	text := fmt.Sprintf("%s(%s", method, describeRow(row))
	for pair := range slices.Chunk(args, 2) {
		text += fmt.Sprintf(", %v %v", pair...)
	}

	return t.call(text+")", func(ctx context.Context, r *result) error {
		given := cloneRow(row)
		err := do(ctx, given, r)
		r.hasModifiedRow = !slices.Equal(given.State.StopOffsets, row.State.StopOffsets)
		return err
	})
}

func (t *topic) fetch() call {
	return t.callWithRow("Fetch", func(ctx context.Context, row fsm.Topic, r *result) (err error) {
		r.caughtUp, r.loss, err = t.Brokers.Fetch(ctx, row)
		return err
	})
}

func (t *topic) sync() call {
	return t.callWithRow("SyncMetadata", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Brokers.SyncMetadata(ctx, row)
	})
}

func (t *topic) describe() call {
	return t.callWithRow("Describe", func(ctx context.Context, row fsm.Topic, r *result) (err error) {
		r.ends, r.groupsIdle, err = t.Brokers.Describe(ctx, row)
		return err
	})
}

func (t *topic) stop() call {
	return t.callWithRow("StopMirroring", func(ctx context.Context, row fsm.Topic, r *result) (err error) {
		r.ends, err = t.Brokers.StopMirroring(ctx, row)
		return err
	})
}

func (t *topic) fence() call {
	return t.callWithRow("Fence", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Brokers.Fence(ctx, row)
	})
}

func (t *topic) truncate() call {
	return t.callWithRow("Truncate", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Brokers.Truncate(ctx, row, slices.Clone(row.State.StopOffsets))
	}, "offsets", t.row.State.StopOffsets)
}

func (t *topic) createLog() call {
	partitions := t.env.partitions
	return t.callWithRow("CreateLog", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.CreateLog(ctx, row, partitions)
	})
}

func (t *topic) deleteLog() call {
	return t.callWithRow("DeleteLog", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.DeleteLog(ctx, row)
	})
}

func (t *topic) produce(partition int, key, value string) call {
	return t.callWithRow("Produce", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Produce(ctx, row, partition, key, value)
	}, "partition", partition, "record", key+"="+value)
}

func (t *topic) commit(group string, partition int, offset int64) call {
	return t.callWithRow("Commit", func(ctx context.Context, row fsm.Topic, _ *result) error {
		return t.Commit(ctx, row, group, partition, offset)
	}, "group", group, "partition", partition, "offset", offset)
}

// view asks about the other topic.
func (t *topic) view() call {
	linkName, name := t.linkName, t.other.name
	return t.call(fmt.Sprintf("View(%s, %s)", linkName, name), func(ctx context.Context, r *result) (err error) {
		r.view, err = t.Peer.View(ctx, linkName, name)
		return err
	})
}

func (t *topic) request(verb link.Verb) call {
	return t.call(fmt.Sprintf("Worker.Request(%s, %s)", t.name, verb), func(ctx context.Context, _ *result) error {
		_, err := t.worker().Request(ctx, t.linkName, t.name, verb)
		return err
	})
}

func (t *topic) work() call {
	return t.call("Worker.Work("+t.name+")", func(ctx context.Context, _ *result) error {
		return t.worker().Work(ctx, t.name)
	})
}
