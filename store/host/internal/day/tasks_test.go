package day_test

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// offsetPeriod is the consumer.offset.sync.ms of allTasks.
const offsetPeriod = 5 * sec

// allTasks are the configs that switch on the four tasks. Auto-create mirrors the topics whose names begin with "auto".
var allTasks = []string{
	"consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "5000",
	"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	"auto.create.mirror.topics.enable", "true", "metadata.max.age.ms", "10000",
	"auto.create.mirror.topics.filters", `{"topicFilters":[{"name":"auto","patternType":"PREFIXED","filterType":"INCLUDE"}]}`,
	"acl.sync.enable", "true",
	"acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`,
}

func (s *server) Tasks() *host.Tasks {
	if !s.day.hasTasks {
		return &host.Tasks{Own: link.TaskNames()}
	}
	tasks := &host.Tasks{SourceTopics: s.sourceTopics, Offsets: s, ACLs: s}
	tasks.SetConfigs(s.readConfigs, s.alterConfigs)
	return tasks
}

// reach takes the time of a read of the tasks, and returns the server that answers it.
func (s *server) reach(ctx context.Context, remote *store.Link) (*server, error) {
	if remote == nil {
		return s, wait(ctx, s.day.task)
	}
	if s.day.isCutOff.Load() {
		return s.other, store.ErrPeerUnreachable
	}
	return s.other, wait(ctx, s.day.task+s.day.roundTrip)
}

func (s *server) sourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	of, err := s.reach(ctx, remote)
	return of.log.names(), err
}

func (s *server) readConfigs(ctx context.Context, remote *store.Link, names []string) (map[string]host.TopicConfigs, error) {
	of, err := s.reach(ctx, remote)
	all := map[string]host.TopicConfigs{}
	for _, name := range names {
		of.log.with(name, func(t *topic) { all[name] = host.TopicConfigs{Set: maps.Clone(t.configs)} })
	}
	return all, err
}

func (s *server) alterConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		err := s.writeTask(ctx, name, func(t *topic) {
			for key, value := range changes[name] {
				delete(t.configs, key)
				if value != nil {
					t.configs[key] = *value
				}
			}
		})
		if err != nil {
			return err
		}
	}
	return wait(ctx, s.day.task)
}

// writeTask changes a topic in memory. The caller syncs all its changes together.
func (s *server) writeTask(ctx context.Context, name string, edit func(*topic)) error {
	return s.WriteTask(ctx, name, func() error {
		defer s.log.beginChange(name)()
		return s.log.after(ctx, 20*us, name, edit)
	})
}

func (s *server) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (list []host.GroupOffset, _ error) {
	of, err := s.reach(ctx, remote)
	for _, name := range of.log.names() {
		of.log.with(name, func(t *topic) {
			for i, p := range t.partitions {
				for group, offset := range p.commits {
					if selects(group) {
						list = append(list, host.GroupOffset{Group: group, Topic: name, Partition: i, Offset: offset})
					}
				}
			}
		})
	}
	return list, err
}

func (s *server) EndOffsets(ctx context.Context, names []string) (map[string][]int64, error) {
	err := wait(ctx, s.day.task)
	all := map[string][]int64{}
	for _, name := range names {
		if ends := s.log.ends(name); ends != nil {
			all[name] = ends
		}
	}
	return all, err
}

func (s *server) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	rest := slices.SortedFunc(slices.Values(offsets), func(a, b host.GroupOffset) int { return cmp.Compare(a.Topic, b.Topic) })
	for len(rest) > 0 {
		n := 1
		for !s.day.writesEachOffset && n < len(rest) && rest[n].Topic == rest[0].Topic {
			n++
		}
		err := s.writeTask(ctx, rest[0].Topic, func(t *topic) {
			for _, o := range rest[:n] {
				t.partitions[o.Partition].commits[o.Group] = o.Offset
			}
		})
		if err != nil {
			return err
		}
		rest = rest[n:]
	}
	return wait(ctx, s.day.task)
}

func (s *server) ACLs(ctx context.Context, remote *store.Link) ([]validate.ACL, error) {
	of, err := s.reach(ctx, remote)
	of.mu.Lock()
	defer of.mu.Unlock()
	return slices.Clone(of.acls), err
}

func (s *server) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	err := wait(ctx, s.day.task)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acls = slices.DeleteFunc(append(s.acls, create...), func(a validate.ACL) bool { return slices.Contains(remove, a) })
	return err
}
