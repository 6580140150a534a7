package kafkasource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicConfigs is for [host.Tasks.SetConfigs]. It needs no right to describe brokers: Kafka returns their
// defaults with the configs of a topic. It returns the topics that it can read, and the error of the first other one.
// With names it reads only those configs, and omits the defaults of those that are set, which only a destination needs.
func (c *Cluster) TopicConfigs(ctx context.Context, topics []string, names ...string) (map[string]host.TopicConfigs, error) {
	resources, err := c.askConfigs(ctx, topics, names)
	if err != nil {
		return nil, err
	}

	slices.SortFunc(resources, func(a, b kmsg.DescribeConfigsResponseResource) int {
		return cmp.Compare(a.ResourceName, b.ResourceName)
	})
	all := map[string]host.TopicConfigs{}
	var first error
	for _, r := range resources {
		switch err := kerr.ErrorForCode(r.ErrorCode); {
		case err == nil:
			all[r.ResourceName] = decodeConfigs(r.Configs)
		case first == nil && isDenied(err):
			first = fmt.Errorf("describing the configs of topic '%s' needs the right DESCRIBE_CONFIGS: %w", r.ResourceName, err)
		case first == nil && !errors.Is(err, kerr.UnknownTopicOrPartition):
			first = fmt.Errorf("describing the configs of topic '%s': %w", r.ResourceName, err)
		}
	}
	return all, Explain(first)
}

func (c *Cluster) askConfigs(ctx context.Context, topics, names []string) ([]kmsg.DescribeConfigsResponseResource, error) {
	if len(topics) == 0 {
		return nil, nil
	}
	request := &kmsg.DescribeConfigsRequest{IncludeSynonyms: len(names) == 0}
	for _, topic := range topics {
		request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: names})
	}
	answer, err := askAnyBroker(ctx, c, request.RequestWith)
	if err != nil {
		return nil, err
	}
	return answer.Resources, nil
}

func decodeConfigs(list []kmsg.DescribeConfigsResponseResourceConfig) host.TopicConfigs {
	configs := host.TopicConfigs{Set: map[string]string{}, Defaults: map[string]string{}}
	for _, c := range list {
		switch {
		case c.Value == nil:
		case c.Source != kmsg.ConfigSourceDynamicTopicConfig:
			configs.Defaults[c.Name] = *c.Value
		default:
			configs.Set[c.Name] = *c.Value
			if value := hiddenDefault(&c); value != nil {
				configs.Defaults[c.Name] = *value
			}
		}
	}
	return configs
}

// hiddenDefault returns the default of a config that is set, or nil. The broker's config may have another unit, as
// log.retention.hours has for retention.ms.
func hiddenDefault(c *kmsg.DescribeConfigsResponseResourceConfig) *string {
	unit := c.Name[strings.LastIndexByte(c.Name, '.')+1:]
	for _, synonym := range c.ConfigSynonyms {
		switch {
		case synonym.Source == kmsg.ConfigSourceDynamicTopicConfig:
		case strings.HasSuffix(synonym.Name, unit):
			return synonym.Value
		default:
			return nil
		}
	}
	return nil
}
