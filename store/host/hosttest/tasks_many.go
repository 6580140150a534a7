package hosttest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// checkMany gives the functions of the tasks more topics, groups and ACLs than a page of an answer usually has, with
// awkward names and values. One after the other, because each has the server's time to itself.
func checkMany(ctx context.Context, p *pair) error {
	tasks := tasksOf(p.west.side)
	if tasks.SourceTopics == nil && tasks.Configs == nil && tasks.Offsets == nil && tasks.ACLs == nil {
		return fmt.Errorf("%w TaskServer, or has no task", errNotOffered)
	}
	return inOrder(ctx, p.west.mirrored, p.west.readsManyTopics, p.west.keepsExtremeConfigs, p.west.readsManyGroups, p.west.readsManyACLs)
}

// inBatches calls add with new names until there are more than the 1 000 topics of Run's largest call. A slow server gets
// fewer, but more than its 100 groups.
func (s *side) inBatches(ctx context.Context, name func(int) string, add func(names []string) step) (all []string, _ error) {
	const batch, most = 110, 1100
	deadline := time.Now().Add(5 * s.Quiet)
	for len(all) == 0 || len(all) < most && time.Now().Before(deadline) {
		for range batch {
			all = append(all, name(len(all)))
		}
		if err := inOrder(ctx, add(all[len(all)-batch:])); err != nil {
			return nil, err
		}
	}
	return slices.Sorted(slices.Values(all)), nil
}

// awkwardName returns the ith name of a group or of an ACL's resource, which can be any text.
func awkwardName(i int) string {
	return fmt.Sprint("hosttest-many", []string{"-", "_", "%", ".", ",", " ", "/", ":", "=", "ü", `"`, `\`}[i%12], i/12)
}

func isOfMany(name string) bool { return strings.Contains(strings.ToLower(name), "hosttest-many") }

// sortedOfMany returns the names that inBatches may have made.
func sortedOfMany(names []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !isOfMany(name) })
}

func (t *topic) readsManyTopics(ctx context.Context) error {
	tasks := tasksOf(t.side)
	if tasks.SourceTopics == nil && tasks.Configs == nil {
		return nil
	}

	name := func(i int) string {
		return fmt.Sprintf([]string{"hosttest-many-%d", "HOSTTEST-MANY-%d", "hosttest-many.%d", "x_hosttest-many-%d"}[i%4], i/4)
	}
	names, err := t.inBatches(ctx, name, func(names []string) step {
		var steps []step
		for _, name := range names {
			steps = append(steps, (&topic{side: t.other, name: name}).createTopic)
		}
		return func(ctx context.Context) error { return inOrder(ctx, steps...) }
	})
	if err != nil {
		return err
	}

	var steps []step
	if tasks.SourceTopics != nil {
		steps = append(steps, reads(t.side, "SourceTopics does not list all topics", names, func(ctx context.Context) ([]string, error) {
			list, err := tasks.SourceTopics(ctx, t.remote())
			return sortedOfMany(list), err
		}))
	}
	if asked := names[:min(len(names), 1000)]; tasks.Configs != nil {
		steps = append(steps, reads(t.side, "TopicConfigs does not return all topics", asked, func(ctx context.Context) ([]string, error) {
			configs, err := tasks.Configs.TopicConfigs(ctx, t.remote(), slices.Clone(asked))
			return slices.Sorted(maps.Keys(configs)), err
		}))
	}
	return inOrder(ctx, steps...)
}

// keepsExtremeConfigs sets values that are lost as a float, as a zero that is omitted, or as a list.
func (t *topic) keepsExtremeConfigs(ctx context.Context) error {
	admin := tasksOf(t.side).Configs
	if admin == nil {
		return nil
	}

	want := map[string]string{"retention.ms": "9223372036854775807", "retention.bytes": "-1", "min.compaction.lag.ms": "0", "cleanup.policy": "compact,delete"}
	change := map[string]*string{}
	for key, value := range want {
		change[key] = &value
	}
	return inOrder(ctx,
		t.writes("AlterTopicConfigs", func(ctx context.Context) error {
			return admin.AlterTopicConfigs(ctx, map[string]map[string]*string{t.name: maps.Clone(change)})
		}),
		reads(t.side, "AlterTopicConfigs and TopicConfigs don't keep a value", want, func(ctx context.Context) (map[string]string, error) {
			configs, err := admin.TopicConfigs(ctx, nil, []string{t.name})
			got := maps.Clone(configs[t.name])
			maps.DeleteFunc(got, func(key, _ string) bool { return want[key] == "" })
			return got, err
		}),
	)
}

func (t *topic) readsManyGroups(ctx context.Context) error {
	if tasksOf(t.side).Offsets == nil {
		return nil
	}

	offsetsOf := func(groups []string) (list []host.GroupOffset) {
		for _, group := range groups {
			list = append(list, t.offset(group, int64(len(group)%3)))
		}
		return list
	}
	groups, err := t.inBatches(ctx, awkwardName, func(groups []string) step { return t.commit(offsetsOf(groups)...) })
	if err != nil {
		return err
	}
	return t.hasOffsets("CommitOffsets and GroupOffsets don't keep all groups and offsets", nil, isOfMany, offsetsOf(groups)...)(ctx)
}

func (t *topic) readsManyACLs(ctx context.Context) error {
	admin := tasksOf(t.side).ACLs
	if admin == nil {
		return nil
	}

	names, err := t.inBatches(ctx, awkwardName, func(names []string) step {
		var list []validate.ACL
		for _, name := range names {
			acl := similarACLs()[0]
			acl.ResourceType, acl.Name = "GROUP", name
			list = append(list, acl)
		}
		return t.writes("AlterACLs", func(ctx context.Context) error { return admin.AlterACLs(ctx, slices.Clone(list), nil) })
	})
	if err != nil {
		return err
	}
	return reads(t.side, "AlterACLs and ACLs don't keep all ACLs", names, func(ctx context.Context) (got []string, _ error) {
		list, err := admin.ACLs(ctx, nil)
		for _, acl := range list {
			got = append(got, acl.Name)
		}
		return slices.Compact(sortedOfMany(got)), err
	})(ctx)
}
