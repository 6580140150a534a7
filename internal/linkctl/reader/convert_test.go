package reader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

// converted are definitions that each format writes in its own way.
func converted() []*Item {
	define := func(name string, pairs ...string) *Item {
		return &Item{Name: name, NameGiven: name != "", Request: link.NewCreateRequest(pairs...)}
	}
	all := define(
		"Orders_${var.env}",
		"link.mode", "BIDIRECTIONAL",
		"connection.mode", "OUTBOUND",
		"bootstrap.servers", "kafka.east.example.com:9092",
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN",
		"sasl.jaas.config", contract.PlainLogin("${confluent_api_key.east.id}", "pa$$word"),
		"local.security.protocol", "SASL_PLAINTEXT",
		"local.sasl.mechanism", "PLAIN",
		"local.sasl.jaas.config", "${secret:near:jaas}",
		"consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
		"acl.filters", " {}\n",
		"cluster.link.prefix",
	)
	all.Request.RemoteClusterID = "$EAST_ID"
	all.Request.ClusterLinkID = "AAAAAAAAAAAAAAAAAAAAAA"
	all.ValidateOnly, all.NoValidate = true, true
	all.MirrorTopics = []MirrorTopic{{Name: "orders", SourceName: "orders", State: "ACTIVE"}, {Name: "payments"}}

	source := define(
		"west",
		"link.mode", "SOURCE", "connection.mode", "OUTBOUND", "bootstrap.servers", "a:1",
		"security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", "${secret:west:cacerts.pem}",
		"local.security.protocol", "SASL_SSL", "local.sasl.mechanism", "PLAIN", "local.sasl.jaas.config", contract.PlainLogin("k", "s"),
		"auto.create.mirror.topics.enable", "false", "cluster.link.prefix", "west.",
		"auto.create.mirror.topics.filters", `{"topicFilters":[{"name":"a","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
		"acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any"}}]}`,
	)
	source.Request.DestinationClusterID, source.LocalCluster, source.ValidateOnly = "${kafkaRestClass:west.status.kafkaClusterID}", "lkc-east", true

	inbound := define("-1 é/W", "link.mode", "DESTINATION", "connection.mode", "INBOUND", "auto.create.mirror.topics.enable", "maybe")
	inbound.Request.SourceClusterID, inbound.NoValidate = "lkc-west", true

	odd := define(
		"a\u0085b\u2028c\u2029d\x7fe\ufefff\x01g\ufffeh\uffffi  ",
		"bootstrap.servers", "a:1", "bootstrap.servers", "b:1",
		" a b:c=d#e!f\\g", "  a b\t\f\r\n\\ :=#! ", "\u00e9", "\ta", "true", "yes", "null", "1", "acl.sync.enable", "true", "acl.sync.enable", "true",
		"a.reference", "${ var.a }", "auto.create.mirror.topics.filters", `{"topicFilters": []}`, "acl.filters", `{"aclFilters":{}}`, "consumer.offset.group.filters", `{"groupFilters":[{"name":"a"}]}`,
	)
	odd.Request.RemoteClusterID = "lkc-1"

	mutual := define(
		"1", "link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND", "security.protocol", "SSL",
		"ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", "${secret:west:fullchain.pem}", "ssl.keystore.key", "${secret:west:privkey.pem}",
		"ssl.truststore.type", "PEM", "ssl.truststore.certificates", "${secret:west:cacerts.pem}",
		"acl.filters", `{"aclFilters":[{},1,true,null,[],["a"],{"a":{"b":[{}]}}]}`,
	)
	mutualOut := define("mutual", "connection.mode", "OUTBOUND", "link.mode", "DESTINATION", "bootstrap.servers")
	mutualOut.Request.Configs = append(mutualOut.Request.Configs, mutual.Request.Configs[2:]...)
	return []*Item{all, source, inbound, odd, mutual, mutualOut, define("", "acl.sync.ms", "1")}
}

// TestConverted shows how each definition looks in every format.
func TestConverted(t *testing.T) {
	for _, f := range Formats() {
		t.Run(string(f), func(t *testing.T) {
			var b strings.Builder
			for _, item := range converted() {
				data, lost, err := Write(item, f)
				if err != nil {
					t.Fatal(err)
				}
				b.Write(data)
				for _, l := range lost {
					fmt.Fprintf(&b, "lost: %q %s: %s\n", l.Pointer, l.Key, l.Detail)
				}
			}
			golden.File(t, "internal/linkctl/reader/testdata/convert/"+string(f)+".golden", strings.ReplaceAll(b.String(), "\r", "<CR>"))
		})
	}
}
