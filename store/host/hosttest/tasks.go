package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Timestamped is a [TaskServer] whose records have timestamps. Copied records must keep them, also in a topic with
// message.timestamp.type=LogAppendTime.
type Timestamped interface {
	TaskServer

	// Timestamps returns the timestamp of each record that Records returns.
	Timestamps(ctx context.Context, topic string) ([]time.Time, error)
}

// Transactional is a [TaskServer] whose clients can commit offsets in transactions. The other server must read such an
// offset as pending until its transaction ends.
type Transactional interface {
	TaskServer

	// SendOffset begins a transaction with an offset, and leaves it open. commit commits it.
	SendOffset(ctx context.Context, offset host.GroupOffset) (commit func(context.Context) error, err error)
}

// tasksOf returns the tasks of a server, which are empty if it has none.
func tasksOf(s *side) *host.Tasks {
	if server, ok := s.server.(TaskServer); ok {
		return cmp.Or(server.Tasks(), &host.Tasks{})
	}
	return &host.Tasks{}
}

// remote returns the link of a mirror topic that was fetched, as Run passes it.
func (t *topic) remote() *store.Link { return &t.calls().jobOf(fsm.Fetch).Link }

// taskTopics are mirror topics, because a server may skip writes to others. Each has the records a and b.
type taskTopics struct {
	// own and second belong to west, whose functions are checked, and far to east.
	own, second, far *topic
}

func checkTasks(ctx context.Context, p *pair) error {
	west := tasksOf(p.west.side)
	if west.SourceTopics == nil && west.Configs == nil && west.Offsets == nil && west.ACLs == nil {
		return fmt.Errorf("%w TaskServer, or has no task", errNotOffered)
	}

	var t taskTopics
	_, t.own = newTopics(p.east.side, mainRoute, "hosttest-own")
	_, t.second = newTopics(p.east.side, mainRoute, "hosttest-second")
	_, t.far = newTopics(p.west.side, mainRoute, "hosttest-far")
	if err := together(ctx, t.own.mirrored, t.second.mirrored, t.far.mirrored); err != nil {
		return err
	}

	var steps []step
	if west.SourceTopics != nil {
		steps = append(steps, t.checkSourceTopics)
	}
	if west.Configs != nil {
		steps = append(steps, func(ctx context.Context) error { return inOrder(ctx, t.checkConfigs, t.checkTimestamps) })
	}
	if west.Configs != nil && west.ConfigsWithDefaults != nil {
		steps = append(steps, t.checkFirstConfigs)
	}
	if west.ACLs != nil {
		steps = append(steps, t.checkACLs)
	}
	if west.Offsets != nil {
		steps = append(steps, t.checkOffsets)
	}
	return together(ctx, steps...)
}

// reads fails with the message unless a read has a result, soon: a write may need a moment to show.
func reads[T any](s *side, message string, want T, read func(context.Context) (T, error)) step {
	return func(ctx context.Context) error {
		deadline := time.Now().Add(10 * s.Quiet)
		return s.eventually(ctx, func(ctx context.Context) error {
			late := time.Now().After(deadline)
			got, err := read(ctx)
			switch {
			case err != nil:
				err = fmt.Errorf("%s: the read fails: %w", message, s.plane.inspect(err))
			case fmt.Sprint(got) != fmt.Sprint(want):
				err = fmt.Errorf("%s: the result %s", message, differenceOfResults(got, want))
			}
			if err != nil && late {
				return finalError{err}
			}
			return err
		})
	}
}

// writes fails if a write does not succeed.
func (s *side) writes(method string, write func(context.Context) error) step {
	return func(ctx context.Context) error {
		if err := s.eventually(ctx, write); err != nil {
			return fmt.Errorf("%s of %s fails: %w", method, s.id, s.plane.inspect(err))
		}
		return nil
	}
}

// amongMissing returns names between those of many topics that don't exist.
func amongMissing(names ...string) []string {
	var list []string
	for i := range 240 {
		list = append(list, fmt.Sprint("hosttest-missing-", i))
	}
	return slices.Insert(list, len(list)-1, names...)
}

func (t taskTopics) checkSourceTopics(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	here, there := &topic{side: west, name: "hosttest-only-west"}, &topic{side: east, name: "hosttest-only-east"}
	list := func(ctx context.Context) ([]string, error) {
		names, err := tasksOf(west).SourceTopics(ctx, t.own.remote())
		known := []string{here.name, there.name, t.own.name, t.second.name}
		return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !slices.Contains(known, name) }), err
	}

	const message = "SourceTopics does not list the topics of the other cluster"
	return inOrder(ctx,
		here.createTopic,
		reads(west, message, []string{t.own.name, t.second.name}, list),
		there.createTopic,
		reads(west, message, []string{there.name, t.own.name, t.second.name}, list),
	)
}

func (t taskTopics) checkConfigs(ctx context.Context) error {
	const retention, size = "retention.ms", "max.message.bytes"
	type (
		configs = map[string]map[string]string
		changes = map[string]map[string]*string
	)
	west, east := t.own.side, t.far.side
	own, second, far := t.own.name, t.second.name, t.far.name

	alter := func(s *side, c changes) step {
		return s.writes("AlterTopicConfigs", func(ctx context.Context) error { return tasksOf(s).Configs.AlterTopicConfigs(ctx, c) })
	}
	has := func(message string, remote *store.Link, want configs) step {
		ours := func(set map[string]string) map[string]string {
			set = maps.Clone(set)
			maps.DeleteFunc(set, func(key, _ string) bool { return key != retention && key != size })
			return set
		}
		plain := reads(west, message, want, func(ctx context.Context) (configs, error) {
			all, err := tasksOf(west).Configs.TopicConfigs(ctx, remote, amongMissing(own, second, far))
			got := configs{}
			for name, set := range all {
				got[name] = ours(set)
			}
			return got, err
		})
		if tasksOf(west).ConfigsWithDefaults == nil {
			return plain
		}

		withDefaults := reads(west, "ConfigsWithDefaults does not return as Set what TopicConfigs does", want, func(ctx context.Context) (configs, error) {
			all, err := tasksOf(west).ConfigsWithDefaults(ctx, remote, amongMissing(own, second, far))
			got := configs{}
			for name, c := range all {
				got[name] = ours(c.Set)
				if value, set := c.Set[retention]; set && c.Defaults[retention] == value { // no broker has these odd values
					err = fmt.Errorf("ConfigsWithDefaults returns %s=%s, which is set on %s, as a default", retention, value, name)
				}
			}
			return got, err
		})
		return func(ctx context.Context) error { return inOrder(ctx, plain, withDefaults) }
	}
	alterSome := func(ctx context.Context) error {
		c := changes{second: {size: new("3000000")}}
		for _, name := range amongMissing()[:40] {
			c[name] = c[second]
		}
		ctx, cancel := context.WithTimeout(ctx, west.Timeout)
		defer cancel()
		west.plane.inspect(tasksOf(west).Configs.AlterTopicConfigs(ctx, c)) // it may report the missing topics
		return nil
	}

	steps := []step{
		has("TopicConfigs does not return each existing topic, with only the configs that are set", nil, configs{own: {}, second: {}, far: {}}),
		alter(west, changes{own: {retention: new("86400001"), size: new("2000000")}, second: {retention: new("86400002")}}),
		has("AlterTopicConfigs does not set configs, or TopicConfigs does not read this cluster", nil,
			configs{own: {retention: "86400001", size: "2000000"}, second: {retention: "86400002"}, far: {}}),
	}
	if tasksOf(east).Configs != nil {
		steps = append(steps,
			alter(east, changes{far: {retention: new("86400003")}}),
			has("TopicConfigs does not read the cluster of remote", t.own.remote(), configs{own: {}, second: {}, far: {retention: "86400003"}}),
		)
	}
	return inOrder(ctx, append(steps,
		alter(west, changes{own: {retention: new("86400004")}, second: {retention: nil, size: nil}}),
		has("AlterTopicConfigs does not change and remove exactly the named configs", nil,
			configs{own: {retention: "86400004", size: "2000000"}, second: {}, far: {}}),
		alterSome,
		reads(west, "AlterTopicConfigs does not go on after a missing topic", "3000000", func(ctx context.Context) (string, error) {
			all, err := tasksOf(west).Configs.TopicConfigs(ctx, nil, []string{second})
			return all[second][size], err
		}),
	)...)
}

// checkFirstConfigs passes a config in the request. Run passes those of the source in the same way.
func (t taskTopics) checkFirstConfigs(ctx context.Context) error {
	west := t.own.side
	source, mirror := newTopics(west.other, mainRoute, "hosttest-first-configs")
	create := func(ctx context.Context) error {
		request := &link.CreateMirrorRequest{SourceTopicName: source.name, Configs: []link.Config{link.NewConfig("retention.ms", "86400005")}}
		if _, err := west.cluster.CreateMirror(ctx, mirror.link, request, nil); err != nil {
			return fmt.Errorf("west does not create a mirror topic: %w", err)
		}
		return nil
	}
	return inOrder(ctx,
		source.createTopic,
		source.produce("a"),
		create,
		mirror.gets("Fetch does not copy the source topic", "a"),
		reads(west, "Fetch does not create the topic with job.Mirror.Configs", "86400005", func(ctx context.Context) (string, error) {
			all, err := tasksOf(west).Configs.TopicConfigs(ctx, nil, []string{mirror.name})
			return all[mirror.name]["retention.ms"], err
		}),
	)
}

func (t taskTopics) checkTimestamps(ctx context.Context) error {
	west := t.own.side
	here, ok := west.server.(Timestamped)
	there, both := west.other.server.(Timestamped)
	if !ok || !both {
		return nil
	}

	source, mirror := newTopics(west.other, mainRoute, "hosttest-timestamps")
	return inOrder(ctx,
		mirror.mirrored,
		west.writes("AlterTopicConfigs", func(ctx context.Context) error {
			return tasksOf(west).Configs.AlterTopicConfigs(ctx, map[string]map[string]*string{mirror.name: {"message.timestamp.type": new("LogAppendTime")}})
		}),
		mirror.pause,
		source.produce("c"),
		func(ctx context.Context) error { return sleep.For(ctx, max(west.Quiet, 2*time.Millisecond)) },
		mirror.request(link.Resume),
		mirror.gets("Fetch does not copy the source topic", "a", "b", "c"),
		func(ctx context.Context) error {
			want, sourceErr := there.Timestamps(ctx, source.name)
			got, err := here.Timestamps(ctx, mirror.name)
			if err := errors.Join(sourceErr, err); err != nil {
				return fmt.Errorf("the timestamps can't be read: %w", err)
			}
			if len(want) != 3 || !slices.EqualFunc(got, want, time.Time.Equal) {
				return fmt.Errorf("three copied records don't keep their timestamps: they have %v instead of %v", got, want)
			}
			return nil
		},
	)
}

// similarACLs returns an ACL, and others that differ from it in one field each. As a filter it would select some.
func similarACLs() []validate.ACL {
	first := validate.ACL{
		ResourceType: "TOPIC", PatternType: "LITERAL", Name: "hosttest-acl", Principal: "User:hosttest", Host: "*", Operation: "READ", Permission: "ALLOW",
	}
	list := slices.Repeat([]validate.ACL{first}, 9)
	list[1].ResourceType = "GROUP"
	list[2].PatternType = "PREFIXED"
	list[3].Name = "hosttest-acl2"
	list[4].Principal = "User:hosttest2"
	list[5].Host = "192.0.2.1"
	list[6].Operation = "WRITE"
	list[7].Permission = "DENY"
	list[8].Name = "*"
	return list
}

func (t taskTopics) checkACLs(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	sorted := func(list []validate.ACL) (texts []string) {
		for _, acl := range list {
			if strings.HasPrefix(acl.Principal, "User:hosttest") {
				texts = append(texts, fmt.Sprint(acl))
			}
		}
		slices.Sort(texts)
		return slices.Compact(texts)
	}
	alter := func(s *side, create, remove []validate.ACL) step {
		return s.writes("AlterACLs", func(ctx context.Context) error {
			return tasksOf(s).ACLs.AlterACLs(ctx, slices.Clone(create), slices.Clone(remove))
		})
	}
	has := func(message string, remote *store.Link, want []validate.ACL) step {
		return reads(west, message, sorted(want), func(ctx context.Context) ([]string, error) {
			list, err := tasksOf(west).ACLs.ACLs(ctx, remote)
			return sorted(list), err
		})
	}

	all := similarACLs()
	steps := []step{
		alter(west, all[:5], nil),
		alter(west, all[5:], nil),
		has("AlterACLs does not create ACLs, or ACLs does not read this cluster", nil, all),
	}
	if tasksOf(east).ACLs != nil {
		steps = append(steps, alter(east, all[:2], nil), has("ACLs does not read the cluster of remote", t.own.remote(), all[:2]))
	}
	return inOrder(ctx, append(steps,
		alter(west, nil, all[:1]),
		has("AlterACLs does not remove exactly the named ACL", nil, all[1:]),
		alter(west, all[:1], all[7:]),
		has("AlterACLs does not create and remove exactly the named ACLs", nil, all[:7]),
		west.writes("AlterACLs for an ACL that it has already created or removed", func(ctx context.Context) error {
			return tasksOf(west).ACLs.AlterACLs(ctx, slices.Clone(all[:1]), slices.Clone(all[7:]))
		}),
		func(ctx context.Context) error {
			newest := all[0]
			newest.ResourceType, newest.Operation = "TRANSACTIONAL_ID", "TWO_PHASE_COMMIT"
			limited, cancel := context.WithTimeout(ctx, west.Timeout)
			defer cancel()
			if west.plane.inspect(tasksOf(west).ACLs.AlterACLs(limited, []validate.ACL{newest}, nil)) != nil {
				return nil // a server may reject an operation that it does not have
			}
			return has("AlterACLs accepts the operation TWO_PHASE_COMMIT, but ACLs does not return it", nil, append(all[:7:7], newest))(ctx)
		},
	)...)
}

// checkReadsFail calls the reads of the other cluster while that is cut off. An empty result would remove the copies.
func checkReadsFail(ctx context.Context, t *topic) error {
	tasks, remote := tasksOf(t.side), t.remote()
	var steps []step
	fails := func(method string, read func(context.Context) (any, error)) {
		steps = append(steps, func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, t.Quiet)
			defer cancel()
			if got, err := read(ctx); t.plane.inspect(err) == nil {
				return fmt.Errorf("%s returns %v and no error while the other cluster is cut off", method, got)
			}
			return nil
		})
	}

	if tasks.SourceTopics != nil {
		fails("SourceTopics", func(ctx context.Context) (any, error) { return tasks.SourceTopics(ctx, remote) })
	}
	if tasks.Configs != nil {
		fails("TopicConfigs", func(ctx context.Context) (any, error) {
			return tasks.Configs.TopicConfigs(ctx, remote, []string{t.peer.name})
		})
	}
	if tasks.Offsets != nil {
		fails("GroupOffsets", func(ctx context.Context) (any, error) { return tasks.Offsets.GroupOffsets(ctx, remote, anyGroup) })
	}
	if tasks.ConfigsWithDefaults != nil {
		fails("ConfigsWithDefaults", func(ctx context.Context) (any, error) {
			return tasks.ConfigsWithDefaults(ctx, remote, []string{t.peer.name})
		})
	}
	if tasks.NamedOffsets != nil {
		fails("NamedOffsets", func(ctx context.Context) (any, error) { return tasks.NamedOffsets(ctx, remote, []string{"hosttest-g"}) })
	}
	if tasks.PartitionOffsets != nil {
		fails("PartitionOffsets", func(ctx context.Context) (any, error) {
			return tasks.PartitionOffsets(ctx, remote, func(string) []string { return []string{t.peer.name} })
		})
	}
	if tasks.ACLs != nil {
		fails("ACLs", func(ctx context.Context) (any, error) { return tasks.ACLs.ACLs(ctx, remote) })
	}
	return together(ctx, steps...)
}
