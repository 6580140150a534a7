package hosttest

import (
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

var checks = []check{
	{"fetch", checkFetch},
	{"drain", checkDrain},
	{"stop", checkStop},
	{"create/drain", checkCreateByDrain},
	{"create/stop", checkCreateByStop},
	{"fence", checkFence},
	{"truncate", checkTruncate},
}

// mirror lets west mirror a topic of east with the records a and b.
func (p *pair) mirror(ctx context.Context) error {
	return inOrder(ctx,
		p.east.createTopic,
		p.east.produce("a", "b"),
		p.west.createMirror,
		p.west.gets("Fetch does not copy the source topic", "a", "b"),
	)
}

func checkFetch(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	return inOrder(ctx,
		p.mirror,
		west.keeps("Fetch copies a record twice", "a", "b"),
		east.produce("c"),
		west.gets("Fetch does not copy a record that is produced later", "a", "b", "c"),
		west.rejectsProducers("a mirror topic accepts a record of a producer"),

		west.pause,
		east.produce("d"),
		west.keeps("a record is appended after Fetch has returned", "a", "b", "c"),
		west.request(link.Resume),
		west.gets("Fetch does not continue after a pause", "a", "b", "c", "d"),
	)
}

func checkDrain(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	return inOrder(ctx,
		p.mirror,
		west.pause,
		east.produce("c", "d"),
		west.request(link.Promote),
		west.becomes(link.MirrorStopped),
		west.has("Drain has returned before it had copied all records", "a", "b", "c", "d"),
		west.stoppedAt("Drain", 4),

		east.produce("too late"),
		west.keeps("a record is appended after Drain has returned", "a", "b", "c", "d"),
		west.callLate(fsm.Fetch),
		west.has("a late Fetch appends to a promoted topic", "a", "b", "c", "d"),
		west.callLate(fsm.Drain),
		west.has("a late Drain appends to a promoted topic", "a", "b", "c", "d"),

		west.produce("e"),
		west.has("a promoted topic does not store a record", "a", "b", "c", "d", "e"),
	)
}

func checkStop(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	return inOrder(ctx,
		p.mirror,
		west.request(link.Failover),
		west.becomes(link.MirrorStopped),
		west.stoppedAt("Stop", 2),

		east.produce("too late"),
		west.keeps("a record is appended after Stop has returned", "a", "b"),
		west.callLate(fsm.Fetch),
		west.has("a late Fetch appends to a topic after its failover", "a", "b"),

		west.produce("c"),
		west.callLate(fsm.StopLocally),
		west.has("a late Stop changes the log", "a", "b", "c"),
	)
}

func checkCreateByDrain(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	return inOrder(ctx,
		east.createTopic,
		east.produce("a", "b"),
		west.skipFetch,
		west.createMirror,
		west.request(link.Promote),
		west.becomes(link.MirrorStopped),
		west.has("Drain does not copy a topic that was never fetched", "a", "b"),
	)
}

func checkCreateByStop(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	exists := func(ctx context.Context) error {
		info, err := west.server.Topic(ctx, topic)
		if err == nil && !info.Exists {
			err = fmt.Errorf("after a failover, %s has no topic: Stop must create one that was never fetched", west.id)
		}
		return err
	}
	return inOrder(ctx,
		east.createTopic,
		west.skipFetch,
		west.createMirror,
		west.request(link.Failover),
		west.becomes(link.MirrorStopped),
		func(ctx context.Context) error { return west.eventually(ctx, exists) },
		west.stoppedAt("Stop", 0),
		west.produce("a"),
		west.has("a topic does not store a record after its failover", "a"),
	)
}

func checkTruncate(ctx context.Context, p *pair) error {
	east, west := p.east, p.west
	return inOrder(ctx,
		p.mirror,
		west.request(link.Failover),
		west.becomes(link.MirrorStopped),
		east.produce("given up 1", "given up 2"),
		west.produce("c"),

		east.request(link.TruncateAndRestore),
		east.becomes(link.MirrorActive),
		east.gets("after Truncate, the topic does not become a copy of the other one", "a", "b", "c"),
		east.callLate(fsm.Truncate),
		east.has("a repeated Truncate removes records that were copied since", "a", "b", "c"),

		east.request(link.Promote),
		east.becomes(link.MirrorStopped),
		east.produce("d"),
		east.callLate(fsm.Truncate),
		east.has("a repeated Truncate removes records of producers", "a", "b", "c", "d"),
	)
}
