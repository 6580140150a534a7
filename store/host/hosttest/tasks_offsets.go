package hosttest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

func anyGroup(string) bool { return true }

func oneOf(names ...string) func(string) bool {
	set := map[string]bool{}
	for _, name := range names {
		set[name] = true
	}
	return func(name string) bool { return set[name] }
}

func (t *topic) offset(group string, offset int64) host.GroupOffset {
	return host.GroupOffset{Group: group, Topic: t.name, Offset: offset}
}

func (s *side) commit(offsets ...host.GroupOffset) step {
	return s.writes("CommitOffsets", func(ctx context.Context) error { return tasksOf(s).Offsets.CommitOffsets(ctx, slices.Clone(offsets)) })
}

// hasOffsets fails with the message unless a read of the selected groups returns exactly these offsets.
func (s *side) hasOffsets(message string, remote *store.Link, selects func(string) bool, want ...host.GroupOffset) step {
	if tasksOf(s).Offsets == nil {
		return all()
	}
	return s.readsOffsets(message, want, func(ctx context.Context) ([]host.GroupOffset, error) {
		return tasksOf(s).Offsets.GroupOffsets(ctx, remote, selects)
	})
}

// readsOffsets is reads for offsets. It ignores their Metadata and Active, and the Offset of one that is Pending.
func (s *side) readsOffsets(message string, want []host.GroupOffset, read func(context.Context) ([]host.GroupOffset, error)) step {
	bare := func(list []host.GroupOffset) []host.GroupOffset {
		list = slices.Clone(list)
		for i := range list {
			list[i].Metadata, list[i].Active = "", false
			if list[i].Pending {
				list[i].Offset = 0
			}
		}
		return list
	}
	return reads(s, message, bare(want), func(ctx context.Context) ([]host.GroupOffset, error) {
		list, err := read(ctx)
		return bare(list), err
	})
}

// offsetsExcept returns a read of the selected groups that omits some offsets.
func (r reader) offsetsExcept(selects func(string) bool, omits func(host.GroupOffset) bool) func(context.Context) ([]host.GroupOffset, error) {
	return func(ctx context.Context) ([]host.GroupOffset, error) {
		list, err := tasksOf(r.side).Offsets.GroupOffsets(ctx, r.remote, selects)
		return slices.DeleteFunc(slices.Clone(list), omits), err
	}
}

// findsOffsets checks each function that reads the offsets of some groups, at most [hostcall.MaxTopics]. The groups have
// no other offsets than these.
func (r reader) findsOffsets(message string, want []host.GroupOffset) step {
	topics := map[string][]string{}
	for _, o := range want {
		topics[o.Group] = append(topics[o.Group], o.Topic)
	}
	for group, names := range topics {
		topics[group] = slices.Compact(slices.Sorted(slices.Values(names)))
	}

	tasks := tasksOf(r.side)
	steps := []step{r.side.hasOffsets(message, r.remote, func(group string) bool { return topics[group] != nil }, want...)}
	if r.remote != nil && tasks.NamedOffsets != nil {
		steps = append(steps, r.side.readsOffsets("NamedOffsets does not return what GroupOffsets does", want, func(ctx context.Context) ([]host.GroupOffset, error) {
			return tasks.NamedOffsets(ctx, r.remote, slices.Sorted(maps.Keys(topics)))
		}))
	}
	if r.remote != nil && tasks.PartitionOffsets != nil {
		steps = append(steps, r.side.readsOffsets("PartitionOffsets does not return what GroupOffsets does", want, func(ctx context.Context) ([]host.GroupOffset, error) {
			return tasks.PartitionOffsets(ctx, r.remote, func(group string) []string { return slices.Clone(topics[group]) })
		}))
	}
	return all(steps...)
}

// westHas reads the offsets of some groups of west in each way.
func (t taskTopics) westHas(message string, want ...host.GroupOffset) step {
	return t.ofWest(func(r reader) step { return r.findsOffsets(message, want) })
}

// logEnd is the end of a partition.
type logEnd struct {
	topic     string
	partition int
	offset    int64
}

func (e logEnd) String() string {
	return fmt.Sprintf("(partition %d of %s: %d)", e.partition, quoted(e.topic), e.offset)
}

// hasEnds fails with the message unless EndOffsets returns exactly these ends for the topics.
func (s *side) hasEnds(message string, topics []string, want map[string][]int64) step {
	list := func(ends map[string][]int64) (list []logEnd) {
		for topic, offsets := range ends {
			for partition, offset := range offsets {
				list = append(list, logEnd{topic, partition, offset})
			}
		}
		return list
	}
	return reads(s, message, list(want), func(ctx context.Context) ([]logEnd, error) {
		ends, err := tasksOf(s).Offsets.EndOffsets(ctx, slices.Clone(topics))
		return list(ends), err
	})
}

func (t taskTopics) checkOffsets(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	g, h := t.pair.groupName("g"), t.pair.groupName("h")
	both := oneOf(g, h)
	ofH := t.own.offset(h, 1)

	steps := []step{
		t.own.fetchesAgain,
		t.second.pause,
		t.second.peer.produce("c", "d"),
		west.hasEnds("EndOffsets does not return the ends of this cluster's existing topics", amongMissing(t.own.name, t.second.name),
			map[string][]int64{t.own.name: {3}, t.second.name: {2}}),
		t.second.request(link.Resume),

		west.commit(t.own.offset(g, 2), ofH, t.second.offset(g, 1)),
		west.hasOffsets("CommitOffsets does not commit all offsets, or GroupOffsets does not read this cluster", nil, both,
			t.own.offset(g, 2), ofH, t.second.offset(g, 1)),
		west.hasOffsets("GroupOffsets does not return only the selected groups", nil, oneOf(h), ofH),
		west.commit(t.own.offset(g, 0)),
		west.hasOffsets("CommitOffsets does not lower an offset to 0 and keep the others, or GroupOffsets omits that offset", nil, both, t.own.offset(g, 0), ofH, t.second.offset(g, 1)),
		west.writes("CommitOffsets for an unchanged offset", func(ctx context.Context) error {
			return tasksOf(west).Offsets.CommitOffsets(ctx, []host.GroupOffset{ofH})
		}),
	}
	if tasksOf(east).Offsets != nil {
		steps = append(steps,
			east.commit(t.far.offset(g, 2), t.far.offset(h, 1)),
			west.hasOffsets("GroupOffsets does not read the selected groups of the cluster of remote", t.own.remote(), oneOf(g), t.far.offset(g, 2)),
		)
	}
	if err := inOrder(ctx, steps...); err != nil {
		return err
	}
	return together(ctx,
		t.checkActiveGroup, t.checkPartitions, t.checkNamedOffsets, t.checkKinds, t.checkPending, t.checkMetadata, t.checkLargeOffsets,
		t.checkActiveLowering, t.checkMissingTopic,
		t.checkLowering([]string{t.pair.groupName("lowered-a"), t.pair.groupName("lowered-b"), t.pair.groupName("lowered-c")}),
	)
}

// checkMissingTopic commits offsets of one group, and of others, between those for a topic that does not exist.
func (t taskTopics) checkMissingTopic(ctx context.Context) error {
	west := t.own.side
	missing := &topic{name: "hosttest-missing-1"}
	var sent, want []host.GroupOffset
	for _, group := range []string{t.pair.groupName("missing-a"), t.pair.groupName("missing-b")} {
		sent = append(sent, missing.offset(group, 0), t.own.offset(group, 1))
		want = append(want, t.own.offset(group, 1))
	}

	west.accepts(ctx, func(ctx context.Context) error { return tasksOf(west).Offsets.CommitOffsets(ctx, sent) })
	read := reader{west, nil}.offsetsExcept(oneOf(want[0].Group, want[1].Group), func(o host.GroupOffset) bool { return o.Topic == missing.name })
	return west.readsOffsets("CommitOffsets does not go on after a missing topic", want, read)(ctx)
}

// checkLargeOffsets commits offsets that neither 32 bits nor a float can hold. A server may reject them, or commit the
// end of its log in their place.
func (t taskTopics) checkLargeOffsets(ctx context.Context) error {
	west := t.own.side
	var want []host.GroupOffset
	for i, offset := range []int64{1<<31 + 1, 1<<32 + 1, 1<<53 + 1} {
		o := t.own.offset(t.pair.groupName(fmt.Sprint("large-", i)), offset)
		if west.accepts(ctx, func(ctx context.Context) error {
			return tasksOf(west).Offsets.CommitOffsets(ctx, []host.GroupOffset{o})
		}) {
			want = append(want, o)
		}
	}

	const message = "CommitOffsets and GroupOffsets don't keep a large offset"
	err := t.westHas(message, want...)(ctx)
	if err == nil {
		return nil
	}
	for i := range want {
		want[i].Offset = 3
	}
	if t.westHas(message, want...)(ctx) == nil {
		return nil
	}
	return err
}

// checkMetadata changes only the metadata of an offset. A server whose own read has no metadata is taken to have none.
func (t taskTopics) checkMetadata(ctx context.Context) error {
	west := t.own.side
	o := t.own.offset(t.pair.groupName("metadata"), 1)
	o.Metadata = "plain"
	if err := inOrder(ctx, west.commit(o), t.westHas("CommitOffsets does not commit an offset with metadata", o)); err != nil {
		return err
	}

	type read = func(context.Context) ([]host.GroupOffset, error)
	var ways []read
	for _, r := range []reader{{west, nil}, {t.far.side, t.far.remote()}} {
		tasks := tasksOf(r.side)
		if tasks.Offsets != nil {
			ways = append(ways, func(ctx context.Context) ([]host.GroupOffset, error) {
				return tasks.Offsets.GroupOffsets(ctx, r.remote, oneOf(o.Group))
			})
		}
		if r.remote != nil && tasks.NamedOffsets != nil {
			ways = append(ways, func(ctx context.Context) ([]host.GroupOffset, error) {
				return tasks.NamedOffsets(ctx, r.remote, []string{o.Group})
			})
		}
		if r.remote != nil && tasks.PartitionOffsets != nil {
			topics := map[string][]string{o.Group: {o.Topic}}
			ways = append(ways, func(ctx context.Context) ([]host.GroupOffset, error) {
				return tasks.PartitionOffsets(ctx, r.remote, func(group string) []string { return topics[group] })
			})
		}
	}

	var own []host.GroupOffset
	err := west.does("GroupOffsets", func(ctx context.Context) (err error) {
		own, err = ways[0](ctx)
		return err
	})(ctx)
	if err != nil || len(own) == 1 && own[0].Metadata == "" {
		return err
	}

	const longest = 4096 // Kafka's default
	var steps []step
	for _, metadata := range []string{"plain", " Aü😀,;:=%41\"\\\n", "", strings.Repeat("m", longest-1) + "z", "null"} {
		sent := o
		sent.Metadata = metadata
		steps = append(steps, west.commit(sent))
		for _, read := range ways {
			steps = append(steps, reads(west, "CommitOffsets and the reads don't keep the Metadata", []host.GroupOffset{sent}, read))
		}
	}
	return inOrder(ctx, steps...)
}

func (t taskTopics) checkNamedOffsets(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	if tasksOf(west).NamedOffsets == nil || tasksOf(east).Offsets == nil {
		return nil
	}

	want := []host.GroupOffset{t.far.offset(t.pair.groupName("named"), 1)}
	for _, kind := range tasksOf(east).GroupKinds {
		want = append(want, t.far.offsetOfKind(t.pair.groupName("named-"+string(kind)), kind))
	}
	var names []string
	for _, o := range want {
		names = append(names, o.Group)
	}
	return inOrder(ctx,
		east.commit(append(slices.Clone(want), t.far.offset(want[0].Group+"0", 2))...),
		west.readsOffsets("NamedOffsets does not return exactly the named groups of the cluster of remote", want, func(ctx context.Context) ([]host.GroupOffset, error) {
			return tasksOf(west).NamedOffsets(ctx, t.own.remote(), slices.Concat([]string{"hosttest-missing-1"}, names, []string{"hosttest-missing-2"}))
		}),
	)
}

func (t *topic) offsetOfKind(group string, kind host.GroupKind) host.GroupOffset {
	return host.GroupOffset{Group: group, Topic: t.name, Offset: 1, Kind: kind}
}

func (t taskTopics) checkKinds(ctx context.Context) error {
	west := t.own.side
	var steps []step
	for _, kind := range tasksOf(west).GroupKinds {
		o := t.own.offsetOfKind(t.pair.groupName("kind-"+string(kind)), kind)
		steps = append(steps, west.commit(o), west.hasOffsets("CommitOffsets and GroupOffsets don't keep the kind of a group", nil, oneOf(o.Group), o))
	}
	return inOrder(ctx, steps...)
}

func (t taskTopics) checkPending(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	server, ok := east.server.(Transactional)
	if !ok || tasksOf(east).Offsets == nil {
		return nil
	}

	group := t.pair.groupName("transactional")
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
		reader{west, t.own.remote()}.findsOffsets("GroupOffsets does not say that an offset in an open transaction is Pending", []host.GroupOffset{pending}),
		commit,
		west.hasOffsets("GroupOffsets does not return the offset of a committed transaction", t.own.remote(), oneOf(group), sent),
	)
}

// checkPartitions commits offsets for partitions whose numbers have one and two digits, over a link with a prefix.
func (t taskTopics) checkPartitions(ctx context.Context) error {
	west := t.own.side
	if _, ok := west.other.server.(Partitioned); !ok {
		return nil
	}

	r, group := t.pair.ownRoute("partitions"), t.pair.groupName("partitions")
	source, mirror := t.pair.newTopics(west.other, r, "partitions")
	at := func(partition int, offset int64) host.GroupOffset {
		return host.GroupOffset{Group: group, Topic: mirror.name, Partition: partition, Offset: offset}
	}
	log := make([][]string, 12)
	log[0], log[2], log[11] = []string{"a"}, []string{"b", "c", "d"}, []string{"e", "f"}
	return inOrder(ctx,
		t.pair.creates(r), source.createTopic, source.setPartitions(len(log)),
		source.produce(log[0]...), source.produceTo(2, log[2]...), source.produceTo(11, log[11]...),
		mirror.createMirror,
		mirror.getsLog("Fetch does not copy the source topic", log),
		west.hasEnds("EndOffsets does not return the end of each partition", []string{mirror.name}, map[string][]int64{mirror.name: endsOf(log)}),
		west.commit(at(11, 1), at(2, 2), at(1, 0)),
		west.commit(at(0, 1)),
		t.westHas("CommitOffsets and GroupOffsets don't keep the partitions apart", at(0, 1), at(1, 0), at(2, 2), at(11, 1)),
		west.commit(at(0, 9), at(1, 9), at(11, 9)),
		mirror.stopsBy(link.Failover),
		west.hasOffsets("Stop does not lower the offset of each partition to its end", nil, oneOf(group), at(0, 1), at(1, 0), at(2, 2), at(11, 2)),
	)
}

// checkLowering commits offsets of groups before, at and beyond the ends of two mirror topics. One is failed over, and one
// truncated. Their last partition ends at 2; a server with partitions also has an empty one.
func (t taskTopics) checkLowering(groups []string) step {
	west := t.own.side
	_, stopped := t.pair.logsOf(mainRoute, "lowered-stopped")
	first, truncated := t.pair.logsOf(mainRoute, "lowered-truncated")

	// commitsOf has the offsets of groups for a topic, as they are committed or lowered.
	commitsOf := func(l log, groups []string, lowered bool) (list []host.GroupOffset) {
		for i, group := range groups {
			o := host.GroupOffset{Group: group, Topic: l.name, Partition: l.index, Offset: []int64{9, 1, 3, 2}[i%4]}
			end := int64(2)
			if i%3 == 2 && l.index > 0 {
				o.Partition, end = 0, 0
			}
			if lowered {
				o.Offset = min(o.Offset, end)
			}
			list = append(list, o)
		}
		return list
	}

	var lowered, cut []host.GroupOffset
	commit := func(ctx context.Context) (err error) {
		groups, err = inBatches(ctx, groups, hostcall.MaxGroups, 5*west.Quiet, func(groups []string) step {
			lowered, cut = append(lowered, commitsOf(stopped, groups, true)...), append(cut, commitsOf(truncated, groups, true)...)
			return west.commit(slices.Concat(commitsOf(stopped, groups, false), commitsOf(truncated, groups, false))...)
		})
		return err
	}
	elsewhere := t.own.offset(groups[0], 3) // the caller has let that topic get a third record
	has := func(message string, want *[]host.GroupOffset, of log) step {
		return lazily(func() step {
			read := reader{west, nil}.offsetsExcept(oneOf(groups...), func(o host.GroupOffset) bool { return o.Topic != of.name && o.Topic != elsewhere.Topic })
			return all(named(message, of.hasNoOffsetBelow(*want, read)), west.readsOffsets(message, append(slices.Clip(*want), elsewhere), read))
		})
	}
	mirrors := func(l log) step {
		records := append(make([][]string, l.index), []string{"a", "b"})
		return all(log{l.peer, l.index}.create("a", "b"), l.createMirror, l.getsLog("Fetch does not copy the source topic", records), l.quiet)
	}

	return all(
		func(ctx context.Context) error { return together(ctx, mirrors(stopped), mirrors(truncated)) },
		commit, west.commit(elsewhere),
		stopped.stopsBy(link.Failover),
		has("Stop does not lower exactly the offsets beyond the end of its log", &lowered, stopped),

		// West becomes the source, so that a restore truncates its topic.
		truncated.stopsBy(link.ReverseAndStart),
		first.becomes(link.MirrorActive),
		first.stopsBy(link.Failover),
		truncated.produce("c", "d"),
		truncated.restores,
		has("Truncate does not lower exactly the offsets beyond its own", &cut, truncated),
	)
}

// hasNoOffsetBelow fails if an offset is lowered too far, which no waiting heals. It ignores offsets that the log has not
// reached: a Truncate may have emptied it, and a read may be limited by its end.
func (l log) hasNoOffsetBelow(want []host.GroupOffset, read func(context.Context) ([]host.GroupOffset, error)) step {
	return func(ctx context.Context) error {
		end, least := l.endOrUnknown(ctx), map[string]int64{}
		for _, o := range want {
			if o.Partition == l.index && o.Offset <= end {
				least[o.Group] = o.Offset
			}
		}

		ctx, cancel := context.WithTimeout(ctx, l.Timeout)
		defer cancel()
		got, err := read(ctx)
		if l.plane.inspect(err) != nil {
			return nil // the next step repeats the read
		}
		for _, o := range got {
			if o.Topic == l.name && o.Partition == l.index && !o.Pending && o.Offset >= 0 && o.Offset < least[o.Group] {
				return fmt.Errorf("%s is below %d", describeItem(o), least[o.Group])
			}
		}
		return nil
	}
}

// checkFirstPending sends an offset for a partition without a committed one.
func (t taskTopics) checkFirstPending(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	sent := t.far.offset(t.pair.groupName("first-transaction"), 1)
	limited, cancel := context.WithTimeout(ctx, east.Timeout)
	defer cancel()
	commit, err := east.server.(Transactional).SendOffset(limited, sent)
	if err != nil {
		return fmt.Errorf("east does not begin a transaction: %w", err)
	}

	pending := sent
	pending.Pending = true
	read := func(ctx context.Context) ([]host.GroupOffset, error) {
		tasks := tasksOf(west)
		if tasks.PartitionOffsets == nil {
			return tasks.Offsets.GroupOffsets(ctx, t.own.remote(), oneOf(sent.Group))
		}
		topics := map[string][]string{sent.Group: {"hosttest-missing-1", t.far.name}}
		return tasks.PartitionOffsets(ctx, t.own.remote(), func(group string) []string { return topics[group] })
	}
	return inOrder(ctx,
		west.readsOffsets("PartitionOffsets, or GroupOffsets without it, does not return the first offset of a group as Pending", []host.GroupOffset{pending}, read),
		commit,
	)
}
