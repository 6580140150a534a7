package rest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"

	cmk "github.com/confluentinc/ccloud-sdk-go-v2/cmk/v2"
	kafkarest "github.com/confluentinc/ccloud-sdk-go-v2/kafkarest/v3"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
)

// terraformTests are the live acceptance tests that Confluent's Terraform provider has for links and
// mirror topics. The provider itself is not run: each test here makes the calls of one through the
// provider's own SDKs, and checks the members that the provider stores or compares.
var terraformTests = map[string]func(*provider){
	"TestAccClusterLinkLive": func(p *provider) {
		l := p.link("copy", nil)
		p.step(nil, l.create, l.read)
		l.destroy()
	},
	"TestAccClusterLinkUpdateLive": func(p *provider) {
		l := p.link("tuned", nil)
		p.step(nil, l.create, l.read)
		l.configs = map[string]string{"acl.sync.ms": "5100"}
		p.step(l.unchanged(nil), l.update, l.read)
		l.destroy()
	},
	"TestAccClusterLinkDataSourceLive": func(p *provider) {
		l := p.link("seen", nil)
		p.step(nil, func() { l.create(); l.data() }, func() { l.read(); l.data() })
		l.destroy()
	},
	"TestAccKafkaMirrorTopicLive": func(p *provider) {
		topic, l := p.topic("parts", 3, map[string]string{"cleanup.policy": "delete", "retention.ms": "604800000"}), p.link("copy", nil)
		m := p.mirror(l, topic)
		p.step(nil, func() { topic.create(); l.create(); m.create() }, func() { topic.read(); l.read(); m.read("ACTIVE") })
		m.destroy()
		l.destroy()
		topic.destroy()
	},
}

// moreTerraformTests do what the provider can do besides, in the same way.
var moreTerraformTests = map[string]func(*provider){
	"topic": func(p *provider) {
		topic := p.topic("keys", 2, map[string]string{"retention.ms": "600000", "cleanup.policy": "compact"})
		topic.create()
		topic.partitions = 4
		_, resp, err := p.kafka.TopicV3Api.UpdatePartitionCountKafkaTopic(p.ctx, topic.cluster, topic.name).
			UpdatePartitionCountRequestData(kafkarest.UpdatePartitionCountRequestData{PartitionsCount: 4}).Execute()
		p.ok(200, resp, err)
		topic.configs["retention.ms"] = "700000"
		resp, err = p.kafka.ConfigsV3Api.UpdateKafkaTopicConfigBatch(p.ctx, topic.cluster, topic.name).
			AlterConfigBatchRequestData(alteration(map[string]string{"retention.ms": "700000"})).Execute()
		p.ok(204, resp, err)
		topic.read()
		topic.destroy()
	},
	"bidirectional link": func(p *provider) {
		east, west := p.link("both", nil), p.link("both", nil)
		east.cluster = "east"
		east.request = kafkarest.CreateLinkRequestData{RemoteClusterId: new("west"), Configs: configData(
			"connection.mode", "INBOUND", "link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west.example.com:9092")}
		west.request = kafkarest.CreateLinkRequestData{RemoteClusterId: new("east"), Configs: configData(append([]string{
			"connection.mode", "OUTBOUND", "remote.link.connection.mode", "INBOUND", "link.mode", "BIDIRECTIONAL",
			"local.security.protocol", "SASL_SSL", "local.sasl.mechanism", "PLAIN", "local.sasl.jaas.config", login("west"),
			"bootstrap.servers", "east.example.com:9092",
		}, security("east")...)...)}
		east.create()
		west.create()
		west.destroy()
		east.destroy()
	},
	"status of a mirror topic": func(p *provider) {
		topic, l := p.topic("parts", 3, nil), p.link("copy", nil)
		m := p.mirror(l, topic)
		topic.create()
		l.create()
		api, names := p.kafka.ClusterLinkingV3Api, kafkarest.AlterMirrorsRequestData{MirrorTopicNames: &[]string{topic.name}}
		promote := func() (any, *http.Response, error) {
			return api.UpdateKafkaMirrorTopicsPromote(p.ctx, l.cluster, l.name).AlterMirrorsRequestData(names).Execute()
		}
		failover := func() (any, *http.Response, error) {
			p.control("cut?from=east&to=west")
			return api.UpdateKafkaMirrorTopicsFailover(p.ctx, l.cluster, l.name).AlterMirrorsRequestData(names).Execute()
		}
		for _, stop := range []func() (any, *http.Response, error){promote, failover} {
			m.create()
			_, resp, err := api.UpdateKafkaMirrorTopicsPause(p.ctx, l.cluster, l.name).AlterMirrorsRequestData(names).Execute()
			p.ok(200, resp, err)
			m.wait("PAUSED")
			_, resp, err = api.UpdateKafkaMirrorTopicsResume(p.ctx, l.cluster, l.name).AlterMirrorsRequestData(names).Execute()
			p.ok(200, resp, err)
			m.wait("ACTIVE")
			_, resp, err = stop()
			p.ok(200, resp, err)
			m.wait("STOPPED")
			m.destroy()
		}
	},
}

func TestTerraform(t *testing.T) {
	for _, tests := range []map[string]func(*provider){terraformTests, moreTerraformTests} {
		for _, name := range slices.Sorted(maps.Keys(tests)) {
			t.Run(name, func(t *testing.T) { tests[name](newProvider(t)) })
		}
	}
}

// provider makes the calls of Confluent's Terraform provider.
type provider struct {
	*served
	ctx   context.Context
	kafka *kafkarest.APIClient
	cloud *cmk.APIClient
}

func newProvider(t *testing.T) *provider {
	p := &provider{served: serveTLS(t, "cloud")} // for a data source, the provider accepts only https
	k, c := kafkarest.NewConfiguration(), cmk.NewConfiguration()
	k.Servers[0].URL, c.Servers[0].URL = p.url, p.url
	k.HTTPClient, c.HTTPClient = p.client, p.client
	p.kafka, p.cloud = kafkarest.NewAPIClient(k), cmk.NewAPIClient(c)
	p.ctx = context.WithValue(t.Context(), kafkarest.ContextBasicAuth, kafkarest.BasicAuth{UserName: "key", Password: "secret"})
	return p
}

// ok fails the test if a call did not end as the provider needs it.
func (p *provider) ok(status int, resp *http.Response, err error) {
	p.t.Helper()
	if resp == nil || resp.StatusCode != status || (err != nil) != (status >= 400) {
		p.t.Fatalf("want %d, got %+v: %v", status, resp, err)
	}
}

// step does what Terraform's test framework does with a configuration: refresh, plan, apply, plan,
// refresh, plan. Each of them reads the source cluster, which is a data source of all these tests.
// The functions read what is there before, make the change, and read what is there afterwards.
func (p *provider) step(before, change, after func()) {
	for _, phase := range []func(){before, nil, change, nil, after, nil} {
		p.sourceCluster()
		if phase != nil {
			phase()
		}
	}
}

// sourceCluster reads the data source confluent_kafka_cluster.
func (p *provider) sourceCluster() {
	p.t.Helper()
	ctx := context.WithValue(p.t.Context(), cmk.ContextBasicAuth, cmk.BasicAuth{UserName: "cloud-key", Password: "cloud-word"})
	c, resp, err := p.cloud.ClustersCmkV2Api.GetCmkV2Cluster(ctx, "east").Environment("env-1").Execute()
	p.ok(200, resp, err)
	if c.GetId() != "east" || c.Spec.GetKafkaBootstrapEndpoint() != "east.example.com:9092" || c.Spec.GetHttpEndpoint() != p.url ||
		c.Spec.Environment.GetId() != "env-1" || c.Spec.Config.CmkV2Dedicated == nil || c.Status.GetCku() != 1 ||
		c.Metadata.GetResourceName() != "crn://confluent.cloud/organization=simulated/environment=env-1/cloud-cluster=east/kafka=east" {
		p.t.Fatalf("cluster: %+v %+v", c, c.Spec)
	}
}

// tfTopic is a resource confluent_kafka_topic.
type tfTopic struct {
	*provider
	cluster, name string
	partitions    int32
	configs       map[string]string
}

func (p *provider) topic(name string, partitions int32, configs map[string]string) *tfTopic {
	return &tfTopic{p, "east", name, partitions, configs}
}

func (r *tfTopic) create() {
	r.t.Helper()
	configs := []kafkarest.CreateTopicRequestDataConfigs{}
	for _, name := range slices.Sorted(maps.Keys(r.configs)) {
		configs = append(configs, kafkarest.CreateTopicRequestDataConfigs{Name: name, Value: *kafkarest.NewNullableString(new(r.configs[name]))})
	}
	_, resp, err := r.kafka.TopicV3Api.CreateKafkaTopic(r.ctx, r.cluster).
		CreateTopicRequestData(kafkarest.CreateTopicRequestData{TopicName: r.name, PartitionsCount: &r.partitions, Configs: &configs}).Execute()
	r.ok(201, resp, err)
	r.read()
}

func (r *tfTopic) read() {
	r.t.Helper()
	topic, resp, err := r.kafka.TopicV3Api.GetKafkaTopic(r.ctx, r.cluster, r.name).Execute()
	r.ok(200, resp, err)
	list, resp, err := r.kafka.ConfigsV3Api.ListKafkaTopicConfigs(r.ctx, r.cluster, r.name).Execute()
	r.ok(200, resp, err)
	configs := map[string]string{}
	for _, c := range list.Data {
		if c.Source == "DYNAMIC_TOPIC_CONFIG" && c.Value.IsSet() {
			configs[c.Name] = *c.Value.Get()
		}
	}
	if topic.TopicName != r.name || topic.PartitionsCount != r.partitions || !maps.Equal(configs, r.configs) {
		r.t.Fatalf("topic: %+v, configs %v, want %d partitions and %v", topic, configs, r.partitions, r.configs)
	}
}

func (r *tfTopic) destroy() {
	r.t.Helper()
	resp, err := r.kafka.TopicV3Api.DeleteKafkaTopic(r.ctx, r.cluster, r.name).Execute()
	r.ok(204, resp, err)
	_, resp, err = r.kafka.TopicV3Api.GetKafkaTopic(r.ctx, r.cluster, r.name).Execute()
	r.ok(404, resp, err)
}

// tfLink is a resource confluent_cluster_link.
type tfLink struct {
	*provider
	cluster, name string
	request       kafkarest.CreateLinkRequestData
	configs       map[string]string
	id            string
}

// link returns a link from east to west.
func (p *provider) link(name string, configs map[string]string) *tfLink {
	return &tfLink{provider: p, cluster: "west", name: name, configs: configs, request: kafkarest.CreateLinkRequestData{
		SourceClusterId: new("east"),
		Configs: configData(append([]string{
			"connection.mode", "OUTBOUND", "link.mode", "DESTINATION", "bootstrap.servers", "east.example.com:9092",
		}, security("east")...)...),
	}}
}

func (r *tfLink) create() {
	r.t.Helper()
	resp, err := r.kafka.ClusterLinkingV3Api.CreateKafkaLink(r.ctx, r.cluster).CreateLinkRequestData(r.request).LinkName(r.name).Execute()
	r.ok(204, resp, err)
	r.read()
}

func (r *tfLink) read() { r.t.Helper(); r.get() }

// get reads the link and its configs, which must be those of the resource: others would be a change
// in the next plan.
func (r *tfLink) get() kafkarest.ListLinksResponseData {
	r.t.Helper()
	l, resp, err := r.kafka.ClusterLinkingV3Api.GetKafkaLink(r.ctx, r.cluster, r.name).Execute()
	r.ok(200, resp, err)
	list, resp, err := r.kafka.ClusterLinkingV3Api.ListKafkaLinkConfigs(r.ctx, r.cluster, r.name).Execute()
	r.ok(200, resp, err)
	editable, configs := contract.TerraformConfigs().Names(), map[string]string{}
	for _, c := range list.Data {
		if c.Source == "DYNAMIC_CLUSTER_LINK_CONFIG" && slices.Contains(editable, c.Name) {
			configs[c.Name] = c.Value
		}
		if c.Name == "sasl.jaas.config" && c.Value != "" {
			r.t.Errorf("the login of the link is shown: %q", c.Value)
		}
	}
	if l.LinkName != r.name || l.ClusterLinkId == "" || r.id != "" && l.ClusterLinkId != r.id || !maps.Equal(configs, r.configs) {
		r.t.Fatalf("link: %+v, configs %v, want %v", l, configs, r.configs)
	}
	r.id = l.ClusterLinkId
	return l
}

// unchanged returns a read of the link with other configs, those of the step before.
func (r *tfLink) unchanged(configs map[string]string) func() {
	was := *r
	was.configs = configs
	return was.read
}

func (r *tfLink) update() {
	r.t.Helper()
	resp, err := r.kafka.ClusterLinkingV3Api.UpdateKafkaLinkConfigBatch(r.ctx, r.cluster, r.name).AlterConfigBatchRequestData(alteration(r.configs)).Execute()
	r.ok(204, resp, err)
	r.read()
}

// data reads the data source confluent_cluster_link, which also needs the state.
func (r *tfLink) data() {
	r.t.Helper()
	if l := r.get(); l.GetLinkState() != "ACTIVE" {
		r.t.Fatalf("link: %+v", l)
	}
}

func (r *tfLink) destroy() {
	r.t.Helper()
	resp, err := r.kafka.ClusterLinkingV3Api.DeleteKafkaLink(r.ctx, r.cluster, r.name).Execute()
	r.ok(200, resp, err)
	_, resp, err = r.kafka.ClusterLinkingV3Api.GetKafkaLink(r.ctx, r.cluster, r.name).Execute()
	r.ok(404, resp, err)
}

// tfMirror is a resource confluent_kafka_mirror_topic.
type tfMirror struct {
	*provider
	link  *tfLink
	topic string
}

func (p *provider) mirror(l *tfLink, topic *tfTopic) *tfMirror { return &tfMirror{p, l, topic.name} }

func (r *tfMirror) create() {
	r.t.Helper()
	resp, err := r.kafka.ClusterLinkingV3Api.CreateKafkaMirrorTopic(r.ctx, r.link.cluster, r.link.name).
		CreateMirrorTopicRequestData(kafkarest.CreateMirrorTopicRequestData{SourceTopicName: r.topic}).Execute()
	r.ok(204, resp, err)
	r.read("ACTIVE")
}

func (r *tfMirror) read(status string) {
	r.t.Helper()
	m, resp, err := r.kafka.ClusterLinkingV3Api.ReadKafkaMirrorTopic(r.ctx, r.link.cluster, r.link.name, r.topic).Execute()
	r.ok(200, resp, err)
	if got := fmt.Sprint(m.LinkName, m.SourceTopicName, m.MirrorTopicName, m.MirrorStatus); got != fmt.Sprint(r.link.name, r.topic, r.topic, status) {
		r.t.Fatalf("mirror topic: %+v, want %s", m, status)
	}
}

// wait reads the status after the time for which the provider waits.
func (r *tfMirror) wait(status string) {
	r.t.Helper()
	r.control("settle")
	r.read(status)
}

func (r *tfMirror) destroy() {
	r.t.Helper()
	resp, err := r.kafka.TopicV3Api.DeleteKafkaTopic(r.ctx, r.link.cluster, r.topic).Execute()
	r.ok(204, resp, err)
	_, resp, err = r.kafka.ClusterLinkingV3Api.ReadKafkaMirrorTopic(r.ctx, r.link.cluster, r.link.name, r.topic).Execute()
	r.ok(404, resp, err)
}

// configData returns names and values as configs of a link.
func configData(pairs ...string) *[]kafkarest.ConfigData {
	list := []kafkarest.ConfigData{}
	for pair := range slices.Chunk(pairs, 2) {
		list = append(list, kafkarest.ConfigData{Name: pair[0], Value: *kafkarest.NewNullableString(&pair[1])})
	}
	return &list
}

func alteration(configs map[string]string) kafkarest.AlterConfigBatchRequestData {
	data := kafkarest.AlterConfigBatchRequestData{}
	for name, value := range configs {
		data.Data = append(data.Data, kafkarest.AlterConfigBatchRequestDataData{Name: name, Value: *kafkarest.NewNullableString(&value)})
	}
	return data
}

// security has the configs with which a link logs in at a cluster.
func security(cluster string) []string {
	return []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login(cluster)}
}

func login(cluster string) string {
	return `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + cluster + `-key" password="` + cluster + `-word";`
}
