package servertest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Admin is a [System] whose consumer groups, topic configs and ACLs can be changed and read, so that the work of
// tasks is compared too. Its Reset also removes these, and it appends produced records to partition 0. A change is
// made only if the model accepts it, so every error ends the test: these methods can't skip.
//
// A method with a wrong signature switches these comparisons off, which [Run] only logs. So let the compiler check it:
//
//	var _ servertest.Admin = (*system)(nil)
type Admin interface {
	System

	// CommitOffsets commits an offset for each partition, as the group's own consumers do. It creates the group.
	CommitOffsets(ctx context.Context, cluster, group, topic string, offsets []int64) error
	// SetGroupActive starts or stops the consumers of a group.
	SetGroupActive(ctx context.Context, cluster, group string, active bool) error
	// SetTopicConfig sets a config of a topic; an empty value removes it.
	SetTopicConfig(ctx context.Context, cluster, topic, key, value string) error
	// SetACL adds or removes an ACL.
	SetACL(ctx context.Context, cluster string, acl validate.ACL, present bool) error

	// Offsets returns the offsets of a group by partition, nil if it has none. Missing partitions count as 0.
	Offsets(ctx context.Context, cluster, group, topic string) ([]int64, error)
	// TopicConfigs returns the configs that are set on a topic. Only the keys that are drawn are compared.
	TopicConfigs(ctx context.Context, cluster, topic string) (map[string]string, error)
	// ACLs returns all ACLs of a cluster.
	ACLs(ctx context.Context, cluster string) ([]validate.ACL, error)
}

// opAdmin is the operation of a call whose body is an adminCall. In a trace it has adminPath, which is no route.
const (
	opAdmin   link.Operation = "admin"
	adminPath string         = "/servertest/admin"
)

// adminCall is a call of a method of Admin.
type adminCall struct {
	Method  string       `json:"admin"`
	Cluster string       `json:"cluster"`
	Group   string       `json:"group,omitzero"`
	Topic   string       `json:"topic,omitzero"`
	Offsets []int64      `json:"offsets,omitzero"`
	Key     string       `json:"key,omitzero"`
	Value   string       `json:"value,omitzero"`
	ACL     validate.ACL `json:"acl,omitzero"`
	On      bool         `json:"on,omitzero"`
}

func (a adminCall) call() store.Call {
	return store.Call{Operation: opAdmin, Body: []byte(text(a))}
}

// decodeAdminCall returns the zero adminCall if the body is none.
func decodeAdminCall(body []byte) (a adminCall) {
	if json.Unmarshal(body, &a) != nil {
		return adminCall{}
	}
	return a
}

func (a adminCall) reads() bool {
	return a.Method == "Offsets" || a.Method == "TopicConfigs" || a.Method == "ACLs"
}

// offsetList has the offsets of a group by partition. It is compared and shown as one value.
type offsetList []int64

func (l offsetList) MarshalText() ([]byte, error) { return fmt.Append(nil, []int64(l)), nil }

// at returns 0 for a missing partition.
func (l offsetList) at(partition int) int64 {
	if partition < len(l) {
		return l[partition]
	}
	return 0
}

// ask makes the call. Only a read has a result.
func (a adminCall) ask(ctx context.Context, admin Admin) (result object, err error) {
	switch a.Method {
	case "CommitOffsets":
		err = admin.CommitOffsets(ctx, a.Cluster, a.Group, a.Topic, a.Offsets)
	case "SetGroupActive":
		err = admin.SetGroupActive(ctx, a.Cluster, a.Group, a.On)
	case "SetTopicConfig":
		err = admin.SetTopicConfig(ctx, a.Cluster, a.Topic, a.Key, a.Value)
	case "SetACL":
		err = admin.SetACL(ctx, a.Cluster, a.ACL, a.On)
	case "Offsets":
		var offsets []int64
		offsets, err = admin.Offsets(ctx, a.Cluster, a.Group, a.Topic)
		for len(offsets) > 0 && offsets[len(offsets)-1] == 0 {
			offsets = offsets[:len(offsets)-1]
		}
		result = object{"offsets": offsetList(offsets)}
	case "TopicConfigs":
		var configs map[string]string
		configs, err = admin.TopicConfigs(ctx, a.Cluster, a.Topic)
		result = object{}
		for key := range topicConfigs {
			result[key] = configs[key]
		}
	case "ACLs":
		var acls []validate.ACL
		acls, err = admin.ACLs(ctx, a.Cluster)
		result = object{"acls": append([]validate.ACL{}, acls...)}
	default:
		err = errors.New("no such method of Admin")
	}
	return result, err
}

// modelAdmin is the model as an Admin.
type modelAdmin struct{ *model }

func (m modelAdmin) CommitOffsets(_ context.Context, cluster, group, topic string, offsets []int64) error {
	return m.world.CommitOffsets(cluster, group, topic, offsets...)
}

func (m modelAdmin) SetGroupActive(_ context.Context, cluster, group string, active bool) error {
	return m.world.SetGroupActive(cluster, group, active)
}

func (m modelAdmin) SetTopicConfig(_ context.Context, cluster, topic, key, value string) error {
	return m.world.SetTopicConfig(cluster, topic, key, value)
}

func (m modelAdmin) SetACL(_ context.Context, cluster string, acl validate.ACL, present bool) error {
	m.usedACLs[acl] = true
	return m.world.SetACL(cluster, acl, present)
}

func (m modelAdmin) Offsets(_ context.Context, cluster, group, topic string) ([]int64, error) {
	return m.world.Offsets(cluster, group, topic), m.checkTopic(cluster, topic)
}

func (m modelAdmin) TopicConfigs(_ context.Context, cluster, topic string) (map[string]string, error) {
	return m.world.TopicConfigs(cluster, topic), m.checkTopic(cluster, topic)
}

func (m modelAdmin) ACLs(_ context.Context, cluster string) ([]validate.ACL, error) {
	return m.world.ACLs(cluster), nil
}

func (m modelAdmin) checkTopic(cluster, topic string) error {
	if m.world.EndOffsets(cluster, topic) == nil {
		return fmt.Errorf("%s has no topic %q", cluster, topic)
	}
	return nil
}

// The data that is drawn. Links copy the first two topic configs by default, and never the last.
var (
	groups       = []string{"g", "g2", "h"}
	topicConfigs = map[string][]string{"retention.ms": {"", "86400000", "172800000"}, "max.message.bytes": {"", "2000000"}, "segment.ms": {"", "3600000"}}
	acls         = []validate.ACL{
		{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "T", Principal: "User:a", Host: "*", Operation: "READ", Permission: "ALLOW"},
		{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "T", Principal: "User:b", Host: "*", Operation: "WRITE", Permission: "DENY"},
		{ResourceType: "GROUP", PatternType: "LITERAL", Name: "g", Principal: "User:a", Host: "*", Operation: "READ", Permission: "ALLOW"},
	}
)

// changeData draws a change by an Admin, mostly of a source topic.
func (d *drawer) changeData() store.Call {
	a := adminCall{Cluster: pick(d, d.opts.Clusters[:]...)}
	a.Topic = d.topicOf(a.Cluster)
	if mirrors := sorted(d.model.mirrors); len(mirrors) > 0 && d.chance(65) {
		at := pick(d, mirrors...)
		a.Cluster, a.Topic = d.other(at.cluster), d.model.mirrors[at].SourceTopic
	}

	switch d.rand.IntN(8) {
	case 0, 1, 2:
		a.Method, a.Group = "CommitOffsets", pick(d, groups...)
		for _, end := range d.model.world.EndOffsets(a.Cluster, a.Topic) {
			a.Offsets = append(a.Offsets, d.rand.Int64N(end+3)) // also beyond the end, where a copy is lowered
		}
	case 3:
		cluster := pick(d, d.opts.Clusters[:]...)
		a = adminCall{Method: "SetGroupActive", Cluster: cluster, Group: pick(d, append(d.model.world.Groups(cluster), groups[0])...), On: d.chance(65)}
	case 4, 5:
		a.Method, a.Key = "SetTopicConfig", pick(d, slices.Sorted(maps.Keys(topicConfigs))...)
		a.Value = pick(d, topicConfigs[a.Key]...)
	default:
		a = adminCall{Method: "SetACL", Cluster: a.Cluster, ACL: pick(d, acls...), On: d.chance(75)}
	}
	return a.call()
}

// dataReads returns the calls that read the data of some topics of a cluster.
func dataReads(cluster string, topics []string) []adminCall {
	list := []adminCall{{Method: "ACLs", Cluster: cluster}}
	for _, topic := range topics {
		list = append(list, adminCall{Method: "TopicConfigs", Cluster: cluster, Topic: topic})
		for _, group := range groups {
			for _, prefix := range []string{"", prefixes[0]} {
				list = append(list, adminCall{Method: "Offsets", Cluster: cluster, Group: prefix + group, Topic: topic})
			}
		}
	}
	return list
}
