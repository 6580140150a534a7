package contract

import "github.com/clusterlink-go/clusterlink/link"

// TerraformLink returns the fields of the resource confluent_cluster_link, TerraformMirror those of
// confluent_kafka_mirror_topic, and TerraformConfigs the configs that the field config accepts: the
// provider rejects a plan with another one. All are from version 2.83 (TF). The results must not be
// changed.
func TerraformLink() *Field { return &terraformLink }

// TerraformMirror returns the fields of confluent_kafka_mirror_topic. See [TerraformLink].
func TerraformMirror() *Field { return &terraformMirror }

// TerraformConfigs returns the accepted configs of a link. See [TerraformLink].
func TerraformConfigs() *Field { return &terraformConfigs }

var terraformLink = Field{Type: "object", Fields: fields(`
link_name! fixed
link_mode [DESTINATION SOURCE BIDIRECTIONAL] > link.mode fixed
connection_mode [INBOUND OUTBOUND] > connection.mode fixed
config:map @1.17
source_kafka_cluster
` + terraformCluster + `
destination_kafka_cluster
` + terraformCluster + `
local_kafka_cluster @1.50
` + terraformCluster + `
remote_kafka_cluster @1.50
` + terraformCluster + "\n" + anyResource)}

// anyResource are the arguments of every resource, and the fields that the provider sets.
const anyResource = `id:any
cluster_link_id:any
count:any
for_each:any
provider:any
depends_on:any
lifecycle:any
timeouts:any
provisioner:any
connection:any
`

var terraformCluster = indent(`
id! fixed
rest_endpoint fixed
bootstrap_endpoint fixed
credentials
	key!
	secret!
`, "\t")

var terraformConfigs = Field{Type: "map", Fields: fields(`
acl.filters
acl.sync.enable
acl.sync.ms
auto.create.mirror.topics.enable
auto.create.mirror.topics.filters
cluster.link.prefix
consumer.group.prefix.enable
consumer.offset.group.filters
consumer.offset.sync.enable
consumer.offset.sync.ms
mirror.start.offset.spec @1.65
topic.config.sync.include @2.32
topic.config.sync.ms
`)}

var terraformMirror = Field{Type: "object", Fields: fields(`
kafka_cluster!
	id! fixed
	rest_endpoint fixed
	credentials
		key!
		secret!
cluster_link! fixed
	link_name! fixed
source_kafka_topic! fixed
	topic_name! fixed
mirror_topic_name fixed
status [ACTIVE PAUSED PROMOTED FAILED_OVER]
` + anyResource)}

// TerraformVerbs are the verbs that lead to the statuses that the provider accepts (TF resource_kafka_mirror_topic.go:33-42).
var TerraformVerbs = map[string]link.Verb{"ACTIVE": link.Resume, "PAUSED": link.Pause, "PROMOTED": link.Promote, "FAILED_OVER": link.Failover}

// TerraformStopped has the statuses of the provider that mean STOPPED.
var TerraformStopped = map[string]link.MirrorStatus{"PROMOTED": link.MirrorStopped, "FAILED_OVER": link.MirrorStopped}

// TerraformSlips are wrong names of fields that people write, with the correct ones.
var TerraformSlips = map[string]string{
	"name": "link_name", "mode": "link_mode", "bootstrap_servers": "bootstrap_endpoint", "bootstrap_server": "bootstrap_endpoint",
	"cluster_id": "id", "api_key": "key", "api_secret": "secret", "username": "key", "password": "secret",
}

// The texts that the provider writes (TF:556-691).
const (
	PlainModule  = "org.apache.kafka.common.security.plain.PlainLoginModule"
	BearerModule = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
	BearerLogin  = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
)

// PlainLogin returns the JAAS text of an API key as the provider and the Confluent CLI write it.
func PlainLogin(key, secret string) string {
	return PlainModule + ` required username="` + key + `" password="` + secret + `";`
}

// SameMeaning ends the description of a difference by which a tool only spells a definition in its own way.
const SameMeaning = "; the meaning stays the same"
