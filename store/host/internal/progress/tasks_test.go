package progress

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// data is what the tasks of a link copy: one group's offsets, one config of each topic, ACLs, and new topics.
type data struct {
	sync.Mutex
	version   int64
	offsets   map[string]int64
	retention map[string]string
	acls      map[validate.ACL]bool
	topics    []string // that are mirrored automatically
}

func newData() *data {
	return &data{offsets: map[string]int64{}, retention: map[string]string{}, acls: map[validate.ACL]bool{}, topics: []string{"auto0"}}
}

// taskConfigs switches offsets on for both halves, and ACLs and new topics for west.
func (s *site) taskConfigs() []string {
	configs := []string{
		"consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "5000",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	}
	if s.id == "east" {
		return configs
	}
	return append(configs,
		"auto.create.mirror.topics.enable", "true", "metadata.max.age.ms", "10000",
		"auto.create.mirror.topics.filters", `{"topicFilters":[{"name":"auto","patternType":"PREFIXED","filterType":"INCLUDE"}]}`,
		"acl.sync.enable", "true",
		"acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`)
}

// changeData is what clients do on this cluster. They use no mirror topic that is still copied.
func (s *site) changeData(byLink iter.Seq2[string, []string]) {
	var writable []string
	for _, topics := range byLink {
		writable = append(writable, slices.DeleteFunc(topics, func(topic string) bool {
			m, err := s.admin.FindMirror(s.ctx, topic)
			return err == nil && !m.Writable()
		})...)
	}

	d := s.data
	d.Lock()
	defer d.Unlock()

	d.version++
	for _, topic := range writable {
		d.offsets[topic], d.retention[topic] = d.version, fmt.Sprint(d.version*1000)
	}
	d.topics = append(d.topics, fmt.Sprint("auto", d.version))
	d.acls = map[validate.ACL]bool{{
		ResourceType: "TOPIC", PatternType: "LITERAL", Name: fmt.Sprint(s.id, d.version), Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW",
	}: true}
}

func (p *process) tasks() *host.Tasks {
	if !p.Tasks {
		return nil
	}
	return &host.Tasks{SourceTopics: p.sourceTopics, Configs: p, Offsets: p, ACLs: p}
}

// useData calls use with the data of this cluster, or of the other one, after the faults of the way there.
func (p *process) useData(ctx context.Context, remote *store.Link, use func(*data)) error {
	d := p.data
	if remote != nil {
		d = p.other.data
		if err := p.reachPeer(ctx); err != nil {
			return err
		}
	}
	if err := p.callPlane(ctx, time.Millisecond); err != nil {
		return err
	}

	d.Lock()
	defer d.Unlock()
	use(d)
	return nil
}

func (p *process) sourceTopics(ctx context.Context, remote *store.Link) (topics []string, err error) {
	err = p.useData(ctx, remote, func(d *data) { topics = slices.Clone(d.topics) })
	return topics, err
}

func (p *process) TopicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	err := p.useData(ctx, remote, func(d *data) {
		for _, topic := range topics {
			configs[topic] = map[string]string{}
			if value := d.retention[topic]; value != "" {
				configs[topic]["retention.ms"] = value
			}
		}
	})
	return configs, err
}

func (p *process) AlterTopicConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	return p.useData(ctx, nil, func(d *data) {
		for topic, configs := range changes {
			delete(d.retention, topic)
			if value := configs["retention.ms"]; value != nil {
				d.retention[topic] = *value
			}
		}
	})
}

func (p *process) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (offsets []host.GroupOffset, err error) {
	err = p.useData(ctx, remote, func(d *data) {
		for topic, offset := range d.offsets {
			if selects("readers") {
				offsets = append(offsets, host.GroupOffset{Group: "readers", Topic: topic, Offset: offset})
			}
		}
	})
	return offsets, err
}

func (p *process) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	ends := map[string][]int64{}
	err := p.useData(ctx, nil, func(*data) {
		for _, topic := range topics {
			ends[topic] = []int64{logEnd}
		}
	})
	return ends, err
}

func (p *process) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	return p.useData(ctx, nil, func(d *data) {
		for _, o := range offsets {
			d.offsets[o.Topic] = o.Offset
		}
	})
}

func (p *process) ACLs(ctx context.Context, remote *store.Link) (acls []validate.ACL, err error) {
	err = p.useData(ctx, remote, func(d *data) { acls = slices.Collect(maps.Keys(d.acls)) })
	return acls, err
}

func (p *process) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	return p.useData(ctx, nil, func(d *data) {
		for _, acl := range create {
			d.acls[acl] = true
		}
		for _, acl := range remove {
			delete(d.acls, acl)
		}
	})
}

func (d *data) of(topic string) (offset int64, retention string) {
	d.Lock()
	defer d.Unlock()
	return d.offsets[topic], d.retention[topic]
}

// checkCopies requires that an ACTIVE mirror topic has the config of its source, and the offset if that is synced.
func (s *site) checkCopies(m *store.Mirror) error {
	if !s.Tasks || m.Status != link.MirrorActive {
		return nil
	}

	offset, retention := s.data.of(m.Topic)
	wantOffset, wantRetention := s.other.data.of(m.Topic)
	if retention != wantRetention || offset != wantOffset && wantOffset > 0 && m.Link == s.link(0) {
		return fmt.Errorf("has the offset %d and the config %q instead of %d and %q", offset, retention, wantOffset, wantRetention)
	}
	return nil
}

func (d *data) ofCluster() (acls map[validate.ACL]bool, topics []string) {
	d.Lock()
	defer d.Unlock()
	return maps.Clone(d.acls), slices.Clone(d.topics)
}

// checkTasks requires that no task of the first link has an error, and that west has east's ACLs and new topics.
func (s *site) checkTasks(l *store.Link) error {
	for _, task := range l.Tasks {
		if task.Error != "" {
			return fmt.Errorf("a task of %s has an error: %+v", l.Name, l.Tasks)
		}
	}
	if !s.Tasks || s.id == "east" {
		return nil
	}

	acls, _ := s.data.ofCluster()
	wantACLs, topics := s.other.data.ofCluster()
	if !maps.Equal(acls, wantACLs) {
		return fmt.Errorf("the ACLs are %v instead of %v", acls, wantACLs)
	}
	for _, topic := range topics {
		if _, err := s.admin.FindMirror(s.ctx, topic); err != nil {
			return fmt.Errorf("%s was not created automatically: %w", topic, err)
		}
	}
	return nil
}
