package hosttest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func anyGroup(string) bool { return true }

func groupsCalled(names ...string) func(string) bool {
	return func(group string) bool { return slices.Contains(names, group) }
}

func (t *topic) offset(group string, offset int64) host.GroupOffset {
	return host.GroupOffset{Group: group, Topic: t.name, Offset: offset}
}

func (s *side) commit(offsets ...host.GroupOffset) step {
	return s.writes("CommitOffsets", func(ctx context.Context) error { return tasksOf(s).Offsets.CommitOffsets(ctx, slices.Clone(offsets)) })
}

// hasOffsets fails with the message unless a read of the selected groups returns exactly these offsets.
func (s *side) hasOffsets(message string, remote *store.Link, selects func(string) bool, want ...host.GroupOffset) step {
	return reads(s, message, offsetTexts(want), func(ctx context.Context) ([]string, error) {
		list, err := tasksOf(s).Offsets.GroupOffsets(ctx, remote, selects)
		return offsetTexts(list), err
	})
}

func offsetTexts(list []host.GroupOffset) (texts []string) {
	for _, o := range list {
		var offset any = o.Offset
		if o.Pending {
			offset = "pending"
		}
		texts = append(texts, fmt.Sprintf("(%s %s, partition %d of %s: %v)", strings.TrimSpace(string(o.Kind)+" group"), o.Group, o.Partition, o.Topic, offset))
	}
	slices.Sort(texts)
	return texts
}

func (t taskTopics) checkOffsets(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	const g, h = "hosttest-g", "hosttest-h"
	both := groupsCalled(g, h)
	ofH := t.own.offset(h, 1)

	steps := []step{
		t.own.fetchesAgain,
		t.second.pause,
		t.second.peer.produce("c", "d"),
		reads(west, "EndOffsets does not return the ends of this cluster's existing topics", map[string][]int64{t.own.name: {3}, t.second.name: {2}},
			func(ctx context.Context) (map[string][]int64, error) {
				return tasksOf(west).Offsets.EndOffsets(ctx, amongMissing(t.own.name, t.second.name))
			}),
		t.second.request(link.Resume),

		west.commit(t.own.offset(g, 2), ofH, t.second.offset(g, 1)),
		west.hasOffsets("CommitOffsets does not commit all offsets, or GroupOffsets does not read this cluster", nil, both,
			t.own.offset(g, 2), ofH, t.second.offset(g, 1)),
		west.hasOffsets("GroupOffsets does not return only the selected groups", nil, groupsCalled(h), ofH),
		west.commit(t.own.offset(g, 0)),
		west.hasOffsets("CommitOffsets does not lower an offset to 0 and keep the others", nil, both, t.own.offset(g, 0), ofH, t.second.offset(g, 1)),
		west.writes("CommitOffsets for an unchanged offset", func(ctx context.Context) error {
			return tasksOf(west).Offsets.CommitOffsets(ctx, []host.GroupOffset{ofH})
		}),
	}
	if tasksOf(east).Offsets != nil {
		steps = append(steps,
			east.commit(t.far.offset(g, 2), t.far.offset(h, 1)),
			west.hasOffsets("GroupOffsets does not read the selected groups of the cluster of remote", t.own.remote(), groupsCalled(g), t.far.offset(g, 2)),
		)
	}
	if err := inOrder(ctx, steps...); err != nil {
		return err
	}
	return together(ctx, t.checkActiveGroup, t.checkPartitions, t.checkLowering, t.checkNamedOffsets, t.checkKinds, t.checkPending)
}

func (t taskTopics) checkNamedOffsets(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	if tasksOf(west).NamedOffsets == nil || tasksOf(east).Offsets == nil {
		return nil
	}

	want := []host.GroupOffset{t.far.offset("hosttest-named", 1)}
	for _, kind := range tasksOf(east).GroupKinds {
		want = append(want, t.far.offsetOfKind("hosttest-named-", kind))
	}
	var names []string
	for _, o := range want {
		names = append(names, o.Group)
	}
	return inOrder(ctx,
		east.commit(append(slices.Clone(want), t.far.offset("hosttest-unnamed", 2))...),
		reads(west, "NamedOffsets does not return exactly the named groups of the cluster of remote", offsetTexts(want), func(ctx context.Context) ([]string, error) {
			list, err := tasksOf(west).NamedOffsets(ctx, t.own.remote(), slices.Concat([]string{"hosttest-missing-1"}, names, []string{"hosttest-missing-2"}))
			return offsetTexts(list), err
		}),
	)
}

func (t *topic) offsetOfKind(prefix string, kind host.GroupKind) host.GroupOffset {
	return host.GroupOffset{Group: prefix + string(kind), Topic: t.name, Offset: 1, Kind: kind}
}

func (t taskTopics) checkKinds(ctx context.Context) error {
	west := t.own.side
	var steps []step
	for _, kind := range tasksOf(west).GroupKinds {
		o := t.own.offsetOfKind("hosttest-kind-", kind)
		steps = append(steps, west.commit(o), west.hasOffsets("CommitOffsets and GroupOffsets don't keep the kind of a group", nil, groupsCalled(o.Group), o))
	}
	return inOrder(ctx, steps...)
}

func (t taskTopics) checkPending(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	server, ok := east.server.(Transactional)
	if !ok || tasksOf(east).Offsets == nil {
		return nil
	}

	const group = "hosttest-transactional"
	if err := east.commit(t.far.offset(group, 1))(ctx); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, east.Timeout)
	defer cancel()
	sent := t.far.offset(group, 2)
	commit, err := server.SendOffset(limited, sent)
	if err != nil {
		return fmt.Errorf("east does not begin a transaction: %w", err)
	}

	pending := sent
	pending.Pending = true
	return inOrder(ctx,
		t.checkFirstPending,
		west.hasOffsets("GroupOffsets does not say that an offset in an open transaction is Pending", t.own.remote(), groupsCalled(group), pending),
		commit,
		west.hasOffsets("GroupOffsets does not return the offset of a committed transaction", t.own.remote(), groupsCalled(group), sent),
	)
}

func (t taskTopics) checkActiveGroup(ctx context.Context) error {
	west := t.own.side
	server, ok := west.server.(Consumers)
	if !ok {
		return nil
	}

	const active = "hosttest-active"
	idle := []string{"hosttest-a", "hosttest-b", "hosttest-x", "hosttest-y", "hosttest-z"}
	if err := west.commit(t.own.offset(active, 1))(ctx); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, west.Timeout)
	defer cancel()
	stop, err := server.StartConsumer(limited, active, t.own.name)
	if err != nil {
		return fmt.Errorf("west does not start a consumer: %w", err)
	}
	stop = sync.OnceFunc(stop)
	defer stop()

	isActive := func(message string, reader *side, remote *store.Link, want bool) step {
		return reads(reader, message, map[string]bool{active: want, idle[0]: false}, func(ctx context.Context) (map[string]bool, error) {
			list, err := tasksOf(reader).Offsets.GroupOffsets(ctx, remote, groupsCalled(active, idle[0]))
			got := map[string]bool{}
			for _, o := range list {
				got[o.Group] = got[o.Group] || o.Active
			}
			return got, err
		})
	}
	areActive := isActive("GroupOffsets does not say which groups are Active", west, nil, true)
	if east := west.other; tasksOf(east).Offsets != nil {
		areActive = named("while a consumer runs", areActive, isActive("GroupOffsets does not say which groups of remote are Active", east, t.far.remote(), true))
	}

	var others []host.GroupOffset
	for _, group := range idle {
		others = append(others, t.own.offset(group, 2))
	}
	commitErr := tasksOf(west).Offsets.CommitOffsets(limited, slices.Insert(slices.Clone(others), 2, t.own.offset(active, 2), t.second.offset(active, 2)))
	return inOrder(ctx,
		west.hasOffsets("CommitOffsets does not go on after a group with running consumers", nil, groupsCalled(idle...), others...),
		west.hasOffsets("CommitOffsets commits to a group with running consumers", nil, groupsCalled(active), t.own.offset(active, 1)),
		areActive,
		func(context.Context) error {
			if !isStalled(commitErr) || !strings.Contains(commitErr.Error(), string(link.TaskConsumerGroupInUse)) {
				return fmt.Errorf("for a group with running consumers, CommitOffsets returns %v instead of Stalled with %s", commitErr, link.TaskConsumerGroupInUse)
			}
			stop()
			return nil
		},
		west.commit(t.own.offset(active, 2)),
		west.hasOffsets("CommitOffsets skips a group whose consumers have stopped", nil, groupsCalled(active), t.own.offset(active, 2)),
		isActive("GroupOffsets says that a group without consumers is Active", west, nil, false),
	)
}

// isStalled reports whether an error is or wraps one of host.Stalled.
func isStalled(err error) bool {
	return errors.As(err, reflect.New(reflect.TypeOf(host.Stalled("", nil))).Interface())
}

func (t taskTopics) checkPartitions(ctx context.Context) error {
	west := t.own.side
	server, ok := west.other.server.(Partitioned)
	if !ok {
		return nil
	}

	const group = "hosttest-partitions"
	source, mirror := newTopics(west.other, mainRoute, "hosttest-partitions")
	at := func(partition int, offset int64) host.GroupOffset {
		return host.GroupOffset{Group: group, Topic: mirror.name, Partition: partition, Offset: offset}
	}
	lower := west.hasOffsets("Stop does not lower the offset of each partition to its end", nil, groupsCalled(group), at(0, 1), at(2, 3))
	return inOrder(ctx,
		source.createTopic,
		func(ctx context.Context) error { return server.SetPartitions(ctx, source.name, 3) },
		source.produce("a"),
		source.produceTo(2, "b", "c", "d"),
		mirror.createMirror,
		mirror.getsLog("Fetch does not copy the source topic", [][]string{{"a"}, nil, {"b", "c", "d"}}),
		reads(west, "EndOffsets does not return the end of each partition", []int64{1, 0, 3}, func(ctx context.Context) ([]int64, error) {
			ends, err := tasksOf(west).Offsets.EndOffsets(ctx, []string{mirror.name})
			return ends[mirror.name], err
		}),
		west.commit(at(0, 1), at(2, 2)),
		west.hasOffsets("CommitOffsets and GroupOffsets don't keep the partitions apart", nil, groupsCalled(group), at(0, 1), at(2, 2)),
		west.commit(at(0, 9), at(2, 9)),
		mirror.request(link.Failover),
		mirror.becomes(link.MirrorStopped),
		lower,
	)
}

// checkLowering commits offsets while a topic is mirrored. It is failed over, and later truncated.
func (t taskTopics) checkLowering(ctx context.Context) error {
	west := t.own.side
	const ahead, behind = "hosttest-ahead", "hosttest-behind"
	both := groupsCalled(ahead, behind)
	_, stopped := newTopics(west.other, mainRoute, "hosttest-stopped")
	first, truncated := newTopics(west.other, mainRoute, "hosttest-truncated")
	elsewhere := t.own.offset(ahead, 3)

	if err := together(ctx, stopped.mirrored, truncated.mirrored); err != nil {
		return err
	}
	return inOrder(ctx,
		west.commit(stopped.offset(ahead, 9), stopped.offset(behind, 1), elsewhere),
		stopped.request(link.Failover),
		stopped.becomes(link.MirrorStopped),
		west.hasOffsets("Stop does not lower exactly the offsets beyond the end of its log", nil, both,
			stopped.offset(ahead, 2), stopped.offset(behind, 1), elsewhere),

		// West becomes the source, so that a restore truncates its topic.
		west.commit(truncated.offset(ahead, 9), truncated.offset(behind, 1)),
		truncated.request(link.ReverseAndStart),
		truncated.becomes(link.MirrorStopped),
		first.becomes(link.MirrorActive),
		first.request(link.Failover),
		first.becomes(link.MirrorStopped),
		truncated.produce("c", "d"),
		truncated.request(link.TruncateAndRestore),
		truncated.becomes(link.MirrorActive),
		west.hasOffsets("Truncate does not lower exactly the offsets beyond its own", nil, both,
			stopped.offset(ahead, 2), stopped.offset(behind, 1), elsewhere, truncated.offset(ahead, 2), truncated.offset(behind, 1)),
	)
}

// checkFirstPending sends an offset for a partition without a committed one.
func (t taskTopics) checkFirstPending(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	sent := t.far.offset("hosttest-first-transaction", 1)
	limited, cancel := context.WithTimeout(ctx, east.Timeout)
	defer cancel()
	commit, err := east.server.(Transactional).SendOffset(limited, sent)
	if err != nil {
		return fmt.Errorf("east does not begin a transaction: %w", err)
	}

	pending := sent
	pending.Pending = true
	read := func(ctx context.Context) ([]string, error) {
		tasks := tasksOf(west)
		if tasks.PartitionOffsets == nil {
			list, err := tasks.Offsets.GroupOffsets(ctx, t.own.remote(), groupsCalled(sent.Group))
			return offsetTexts(list), err
		}
		topics := map[string][]string{sent.Group: {"hosttest-missing-1", t.far.name}}
		list, err := tasks.PartitionOffsets(ctx, t.own.remote(), func(group string) []string { return topics[group] })
		return offsetTexts(list), err
	}
	return inOrder(ctx,
		reads(west, "PartitionOffsets, or GroupOffsets without it, does not return the first offset of a group as Pending", offsetTexts([]host.GroupOffset{pending}), read),
		commit,
	)
}
