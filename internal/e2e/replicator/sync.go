package replicator

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Tasks returns the reads and writes by which Run does the four tasks of links. The host commits no offsets of share
// groups, because a restore would lose them, so Run names a selected one in the task's error.
func (h *Host) Tasks() *host.Tasks {
	if h.NoTasks {
		return &host.Tasks{Own: link.TaskNames()}
	}

	tasks := &host.Tasks{
		SourceTopics: h.sourceTopics, ACLs: h,
		Offsets: h, NamedOffsets: h.namedOffsets, PartitionOffsets: h.partitionOffsets,
	}
	tasks.SetConfigs(h.topicConfigs, h.alterConfigs)
	return tasks
}

// read reads a link's other cluster, or for nil the host's own.
func read[T any](h *Host, remote *store.Link, do func(*kafkasource.Cluster) (T, error)) (result T, err error) {
	if remote != nil {
		source, err := h.sources.Cluster(remote)
		if err != nil {
			return result, err
		}
		return do(source)
	}

	result, err = do(h.own.cluster)
	if errors.Is(err, store.ErrPeerUnreachable) || errors.Is(err, store.ErrPeerRefused) {
		err = fmt.Errorf("the host's own cluster: %v", err) // Run would wait for the other cluster
	}
	return result, err
}

func (h *Host) sourceTopics(ctx context.Context, remote *store.Link) ([]string, error) {
	return read(h, remote, func(c *kafkasource.Cluster) ([]string, error) { return c.TopicNames(ctx) })
}

func (h *Host) topicConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	return read(h, remote, func(c *kafkasource.Cluster) (map[string]host.TopicConfigs, error) { return c.TopicConfigs(ctx, topics) })
}

func (h *Host) alterConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	r := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for topic, configs := range changes {
		resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic}
		for name, value := range configs {
			c := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Op: kmsg.IncrementalAlterConfigOpSet, Value: value}
			if value == nil {
				c.Op = kmsg.IncrementalAlterConfigOpDelete
			}
			resource.Configs = append(resource.Configs, c)
		}
		r.Resources = append(r.Resources, resource)
	}

	answer, err := r.RequestWith(ctx, h.own.cl)
	if err != nil {
		return err
	}
	for _, resource := range answer.Resources {
		err = errors.Join(err, kerr.ErrorForCode(resource.ErrorCode))
	}
	return err
}

// ACLs and AlterACLs implement [host.ACLAdmin].
func (h *Host) ACLs(ctx context.Context, remote *store.Link) ([]validate.ACL, error) {
	return read(h, remote, func(c *kafkasource.Cluster) ([]validate.ACL, error) { return c.ACLs(ctx) })
}

func (h *Host) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	if err := h.own.createACLs(ctx, create); err != nil {
		return err
	}
	return h.own.deleteACLs(ctx, remove)
}

func (k *kafka) createACLs(ctx context.Context, acls []validate.ACL) error {
	creations, err := encodeACLs(acls)
	if err != nil || len(acls) == 0 {
		return err
	}

	answer, err := (&kmsg.CreateACLsRequest{Creations: creations}).RequestWith(ctx, k.cl)
	if err != nil {
		return err
	}
	for _, result := range answer.Results {
		err = errors.Join(err, kerr.ErrorForCode(result.ErrorCode))
	}
	return err
}

// deleteACLs sets every field of its filters, so that each matches one ACL.
func (k *kafka) deleteACLs(ctx context.Context, acls []validate.ACL) error {
	encoded, err := encodeACLs(acls)
	if err != nil || len(acls) == 0 {
		return err
	}
	r := kmsg.NewPtrDeleteACLsRequest()
	for _, a := range encoded {
		r.Filters = append(r.Filters, kmsg.DeleteACLsRequestFilter{
			ResourceType: a.ResourceType, ResourcePatternType: a.ResourcePatternType, ResourceName: &a.ResourceName,
			Principal: &a.Principal, Host: &a.Host, Operation: a.Operation, PermissionType: a.PermissionType,
		})
	}

	answer, err := r.RequestWith(ctx, k.cl)
	if err != nil {
		return err
	}
	for _, result := range answer.Results {
		err = errors.Join(err, kerr.ErrorForCode(result.ErrorCode))
		for _, matched := range result.MatchingACLs {
			err = errors.Join(err, kerr.ErrorForCode(matched.ErrorCode))
		}
	}
	return err
}

func encodeACLs(acls []validate.ACL) (list []kmsg.CreateACLsRequestCreation, _ error) {
	for _, a := range acls {
		c, err := kafkasource.EncodeACL(a)
		if err != nil {
			return nil, err
		}
		list = append(list, c)
	}
	return list, nil
}
