package validate

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// outsideRules are about versions of tools and services, and about what commands do to topics that
// other commands have changed. Packages internal/linkctl/reader and internal/linkctl/dryrun find these problems.
var outsideRules = []*Rule{
	{
		Code: codes.OlderTool, Severity: SeverityInfo, Confidence: link.Documented, Source: "CLI",
		Title:   "Newer versions of the tool don't have this command or flag.",
		Why:     "They reject the command.",
		Cure:    "Replace it with its newer name, if there is one.",
		Example: `{"format":"cli","text":"confluent kafka link create west --source-cluster-id lkc-a --source-bootstrap-server broker-a.example.com:9092 --source-api-key K --source-api-secret S\n"}`,
	},
	{
		Code: codes.ToolTooOld, Severity: SeverityWarning, Confidence: link.Documented, Source: "TF resource_cluster_link.go",
		Title:   "The required version of the Terraform provider lacks a field or config.",
		Why:     "It rejects the plan.",
		Cure:    "Require the newer version that the message names.",
		Example: `{"format":"terraform","text":"terraform {\n  required_providers {\n    confluent = {\n      source  = \"confluentinc/confluent\"\n      version = \"2.30.0\"\n    }\n  }\n}\nresource \"confluent_cluster_link\" \"west\" {\n  link_name = \"west\"\n  source_kafka_cluster {\n    id                 = \"lkc-a\"\n    bootstrap_endpoint = \"broker-a.example.com:9092\"\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n  destination_kafka_cluster {\n    id            = \"lkc-b\"\n    rest_endpoint = \"https://rest-b.example.com\"\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n  config = {\n    \"topic.config.sync.include\" = \"cleanup.policy\"\n  }\n}\n"}`,
	},
	{
		Code: codes.ClustersMixed, Severity: SeverityWarning, Confidence: link.Inferred, Source: "TF resource_cluster_link.go; CRD",
		Title:   "An endpoint, an API key or a KafkaRestClass is used for another cluster than its own.",
		Why:     "The request goes to the wrong cluster, or the login fails.",
		Cure:    "Use the id, the endpoint and the API key of one cluster together.",
		Example: `{"format":"terraform","text":"resource \"confluent_cluster_link\" \"west\" {\n  link_name = \"west\"\n  source_kafka_cluster {\n    id                 = confluent_kafka_cluster.a.id\n    bootstrap_endpoint = confluent_kafka_cluster.b.bootstrap_endpoint\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n  destination_kafka_cluster {\n    id            = confluent_kafka_cluster.b.id\n    rest_endpoint = confluent_kafka_cluster.b.rest_endpoint\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n}\n"}`,
	},
	{
		Code: codes.WrongReference, Severity: SeverityWarning, Confidence: link.Inferred, Source: "TF resource_cluster_link.go, resource_kafka_cluster.go, resource_api_key.go",
		Title:   "A field gets an attribute, a variable or a value that stands for something else.",
		Why:     "The request or the login fails, but only when the file is applied.",
		Cure:    "Use the attribute or the variable that the field needs.",
		Example: `{"format":"terraform","text":"resource \"confluent_cluster_link\" \"west\" {\n  link_name = \"west\"\n  source_kafka_cluster {\n    id                 = confluent_environment.a.id\n    bootstrap_endpoint = confluent_kafka_cluster.a.bootstrap_endpoint\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n  destination_kafka_cluster {\n    id            = confluent_kafka_cluster.b.id\n    rest_endpoint = confluent_kafka_cluster.b.rest_endpoint\n    credentials {\n      key    = \"K\"\n      secret = \"S\"\n    }\n  }\n}\n"}`,
	},
	{
		Code: codes.MirrorOverTopic, Severity: SeverityWarning, Confidence: link.Documented, Source: "OAS 9621",
		Title:   "The file creates a mirror topic and another topic with the same name on one cluster.",
		Why:     "The name of a mirror topic must be free, so the later request fails.",
		Cure:    "Create the ordinary topic only on the source cluster, and the mirror topic once.",
		Example: `{"format":"cli","text":"confluent kafka topic create orders --cluster lkc-b\nconfluent kafka mirror create orders --link west --cluster lkc-b\n"}`,
	},
	{
		Code: codes.NotJSON, Severity: SeverityWarning, Confidence: link.Inferred, Source: "OAS",
		Title:   "A request sends JSON with another Content-Type.",
		Why:     "The API lists only application/json, and curl sends a body as a form unless a header says otherwise.",
		Cure:    "Add -H 'Content-Type: application/json'.",
		Example: `{"format":"cli","text":"curl https://rest-b.example.com/kafka/v3/clusters/lkc-b/links/west/mirrors -d '{\"source_topic_name\":\"orders\"}'\n"}`,
	},
	{
		Code: codes.LinkDeleted, Severity: SeverityWarning, Confidence: link.Documented, Source: "TF resource_cluster_link.go",
		Title:   "The plan deletes a link.",
		Why:     "Its mirror topics stop, even if the plan creates the link again.",
		Cure:    "Undo the change that replaces the link, or promote its mirror topics first.",
		Example: `{"format":"terraform","text":"{\"resource_changes\":[{\"type\":\"confluent_cluster_link\",\"change\":{\"actions\":[\"delete\",\"create\"],\"before\":{\"link_name\":\"west\"},\"after\":{\"link_name\":\"west\",\"source_kafka_cluster\":[{\"id\":\"lkc-a\",\"bootstrap_endpoint\":\"broker-a.example.com:9092\",\"credentials\":[{\"key\":\"K\",\"secret\":\"S\"}]}]}}}]}"}`,
	},
	{
		Code: "verb-not-in-release", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB13",
		Title:   "This release probably doesn't have the verb.",
		Why:     "The service would reject the request. Only a third party names the first release.",
		Cure:    "Upgrade the cluster.",
		Example: `{"format":"cli","edition":"platform:7.5","text":"kafka-mirrors --bootstrap-server b:9092 --describe --links west\nkafka-mirrors --bootstrap-server b:9092 --reverse-and-start --topics orders\n"}`,
	},
	{
		Code: "restore-loses-data", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB1",
		Title:   "In this release, truncate-and-restore can lose data.",
		Why:     "Topics with Tiered Storage can lose or corrupt records without a message.",
		Cure:    "Upgrade the cluster first.",
		Example: `{"format":"cli","edition":"platform:8.0","text":"kafka-mirrors --bootstrap-server b:9092 --truncate-and-restore --topics orders --link west --validate-only\n"}`,
	},
	{
		Code: "mirror-over-stopped-topic", Severity: SeverityWarning, Confidence: link.Observed, Source: "LAB1",
		Title:   "A mirror topic is created, but a topic of this name still exists.",
		Why:     "After a promote or failover, the topic remains as an ordinary one, so the service rejects the request.",
		Cure:    "Delete the topic first if its records are not needed, or use truncate-and-restore on a bidirectional link.",
		Example: `{"format":"cli","text":"confluent kafka mirror describe orders --link west --cluster lkc-b\nconfluent kafka mirror promote orders --link west --cluster lkc-b\nconfluent kafka mirror create orders --link west --cluster lkc-b\n"}`,
	},
	{
		Code: "failover-while-restoring", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB1; OAS 12160",
		Title:   "A mirror topic fails over while it is being restored.",
		Why:     "Records that were not copied yet are lost.",
		Cure:    "Wait until the mirror topic is ACTIVE and its lag is 0.",
		Example: `{"format":"cli","text":"confluent kafka mirror truncate-and-restore orders --link west --cluster lkc-b --dry-run\nconfluent kafka mirror truncate-and-restore orders --link west --cluster lkc-b\nconfluent kafka mirror failover orders --link west --cluster lkc-b\n"}`,
	},
	{
		Code: codes.StoppedTopicDeleted, Severity: SeverityWarning, Confidence: link.Documented, Source: "TF resource_kafka_mirror_topic.go",
		Title:   "The plan deletes a topic that was promoted or failed over.",
		Why:     "The provider deletes the topic itself, with the records written since then, which exist nowhere else.",
		Cure:    "Take the resource out of the state instead, with terraform state rm, or a removed block with destroy = false.",
		Example: `{"format":"terraform","text":"{\"resource_changes\":[{\"type\":\"confluent_kafka_mirror_topic\",\"change\":{\"actions\":[\"delete\"],\"before\":{\"mirror_topic_name\":\"orders\",\"status\":\"STOPPED\"}}}]}"}`,
	},
	{
		Code: codes.SingleBroker, Severity: SeverityWarning, Confidence: link.Observed, Source: "ISS vdesabou/kafka-docker-playground issue 7419",
		Title: "A link is created on a cluster with KRaft and a single broker.",
		Why:   "Links need a metadata topic, which has 3 replicas by default, so they fail.",
		Cure:  "Set confluent.cluster.link.metadata.topic.replication.factor to 1 on the broker.",
		Example: `{"format":"cli","text":"docker run -d --name b -e KAFKA_PROCESS_ROLES=broker,controller confluentinc/cp-server:8.0.0\n` +
			`kafka-cluster-links --bootstrap-server b:9092 --create --link west --config bootstrap.servers=broker-a.example.com:9092\n"}`,
	},
}

// ruleMirrorMaybeSynced is about configs of mirror topics, which package internal/linkctl/reader and this one find.
var ruleMirrorMaybeSynced = &Rule{
	Code: codes.MirrorSynced, Severity: SeverityWarning, Confidence: link.Inferred, Source: "KCP; OAS 9874",
	Title:   "A mirror topic is created with a config that the link probably copies.",
	Why:     "Confluent Platform rejects such a request.",
	Cure:    "Remove it from the request, or change it on the source topic.",
	Example: `{"act":{"current":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"}],"of":"mirror"},"body":{"source_topic_name":"orders","configs":[{"name":"retention.ms","value":"86400000"}]}}`,
}
