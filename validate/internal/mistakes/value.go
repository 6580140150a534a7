package mistakes

import (
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// valueFaults are mistakes in one value, or one additional entry.
func valueFaults() []Fault {
	list := []Fault{
		{Code: "sasl-wrong-module", Fits: says("sasl.mechanism", "PLAIN"), Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			value, _ := r.Value("sasl.jaas.config")
			return Set(r, "sasl.jaas.config", strings.ReplaceAll(value, "plain.PlainLoginModule", "scram.ScramLoginModule")).ValuePointer()
		}},
		{Code: "jaas-two-modules", Fits: has("sasl.jaas.config"), Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			return Set(r, "sasl.jaas.config", plainLogin(r)+" "+plainLogin(r)).ValuePointer()
		}},
		{Code: "several-cluster-ids", Make: func(t *rapid.T, r *link.CreateRequest) link.Pointer {
			r.SourceClusterID, r.DestinationClusterID = linktest.ClusterID().Draw(t, "source"), linktest.ClusterID().Draw(t, "destination")
			return ""
		}},
		{Code: "link-id-without-half", Fits: isHalf(link.ModeDestination, link.ConnectionOutbound), Make: func(t *rapid.T, r *link.CreateRequest) link.Pointer {
			r.ClusterLinkID = linktest.ID().Draw(t, "id").String()
			return "/cluster_link_id"
		}},
		{Code: "inbound-without-cluster-id", Fits: isInbound, Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			r.SourceClusterID, r.DestinationClusterID, r.RemoteClusterID = "", "", ""
			return ""
		}},
		{Code: "acl-sync-with-prefix", Fits: has("acl.sync.enable"), Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			Set(r, "cluster.link.prefix", "east.")
			return r.Lookup("acl.sync.enable").ValuePointer()
		}},
		{Code: "filter-switched-off", Fits: has("consumer.offset.group.filters"), Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			Set(r, "consumer.offset.sync.enable", "false")
			return r.Lookup("consumer.offset.group.filters").ValuePointer()
		}},
	}
	either := func(a, b func(*link.CreateRequest) bool) func(*link.CreateRequest) bool {
		return func(r *link.CreateRequest) bool { return a(r) && b(r) }
	}
	no := func(a func(*link.CreateRequest) bool) func(*link.CreateRequest) bool {
		return func(r *link.CreateRequest) bool { return !a(r) }
	}
	bidirectional := isMode(link.ModeBidirectional)
	list = append(list, []Fault{
		{"value-beyond-known-bounds", isReceiving, setOneOf("consumer.offset.sync.ms", "1", "999")},
		{"value-below-zero", isReceiving, setOneOf("consumer.offset.sync.ms", "-1", "-30000")},
		{"prefix-length", either(isReceiving, no(has("acl.sync.enable"))), setOneOf("cluster.link.prefix", "production.eu.", "abcdefghijklm")},
		{"start-offset-unknown", isReceiving, setOneOf("mirror.start.offset.spec", "yesterday", "begin")},
		{"bootstrap-unroutable", isOutbound, setOneOf("bootstrap.servers", "0.0.0.0:9092")},
		{"bootstrap-loopback", isOutbound, setOneOf("bootstrap.servers", "localhost:9092", "127.0.0.1:9093")},
		{"bootstrap-web-address", isOutbound, setOneOf("bootstrap.servers", "https://a.example.com:9092")},
		{"bootstrap-odd-port", isOutbound, setOneOf("bootstrap.servers", "a.example.com:8081", "a.example.com:2181")},
		{"bootstrap-odd-host", isOutbound, setOneOf("bootstrap.servers", "a..example.com:9092")},
		{"bootstrap-on-inbound", isInbound, setOneOf("bootstrap.servers", "a.example.com:9092")},
		{"remote-mode-without-bidirectional", no(bidirectional), setOneOf("remote.link.connection.mode", "INBOUND")},
		{"both-inbound", either(bidirectional, isInbound), setOneOf("remote.link.connection.mode", "INBOUND")},
		{"read-only-key", nil, func(t *rapid.T, r *link.CreateRequest) link.Pointer {
			return Set(r, "link.prefix", rapid.SampledFrom([]string{"east."}).Draw(t, "value")).NamePointer()
		}},
		{"group-prefix-bidirectional", bidirectional, setOneOf("consumer.group.prefix.enable", "true", "TRUE")},
		{"local-on-destination", isHalf(link.ModeDestination, link.ConnectionOutbound), setOneOf("local.security.protocol", "SSL", "SASL_SSL")},
		{"local-on-inbound", isInbound, setOneOf("local.security.protocol", "SASL_SSL")},
		{"jaas-empty", has("sasl.jaas.config"), setOneOf("sasl.jaas.config", "", " ")},
		{"jaas-jndi", has("sasl.jaas.config"), setOneOf("sasl.jaas.config", "com.sun.security.auth.module.JndiLoginModule required;")},
		{"sasl-mechanism-empty", has("sasl.jaas.config"), setOneOf("sasl.mechanism", "", " ")},
		{"sasl-unused", logsInOutsideCloud, func(t *rapid.T, r *link.CreateRequest) link.Pointer {
			Set(r, "security.protocol", rapid.SampledFrom([]string{"SSL", "PLAINTEXT"}).Draw(t, "value"))
			return r.Lookup("sasl.jaas.config").ValuePointer()
		}},
		{"host-check-off", isSecure, setOneOf("ssl.endpoint.identification.algorithm", "")},
	}...)
	for _, n := range []struct {
		code  link.Code
		names []string
	}{
		{"key-holds-value", []string{"acl.sync.ms: 5000"}},
		{"key-commented-out", []string{"# acl.sync.ms", "#acl.sync.ms"}},
		{"key-with-extras", []string{`"topic.config.sync.ms"`, "topic.config.sync.ms:", " topic.config.sync.ms"}},
	} {
		list = append(list, Fault{Code: n.code, Make: func(t *rapid.T, r *link.CreateRequest) link.Pointer {
			return Add(r, rapid.SampledFrom(n.names).Draw(t, "name"), "6000").NamePointer()
		}})
	}
	return list
}

// filterFaults are mistakes in topic filters.
func filterFaults() []Fault {
	const all, orders = `{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}`, `{"name":"orders","patternType":"PREFIXED","filterType":"INCLUDE"}`
	topics := func(entries ...string) string { return `{"topicFilters":[` + strings.Join(entries, ",") + `]}` }
	var list []Fault
	for _, v := range []struct {
		code  link.Code
		value string
	}{
		{"filter-not-object", `[` + all + `]`},
		{"filter-wrong-member", `{"groupFilters":[` + all + `]}`},
		{"filter-unknown-member", topics(strings.Replace(all, "{", `{"comment":"all",`, 1))},
		{"filter-member-twice", topics(strings.Replace(all, "{", `{"name":"*",`, 1))},
		{"filter-wrong-type", topics(strings.Replace(all, `"*"`, "7", 1))},
		{"filter-incomplete", topics(strings.Replace(all, `,"filterType":"INCLUDE"`, "", 1))},
		{"filter-unknown-value", topics(strings.Replace(orders, "PREFIXED", "PREFIX", 1))},
		{"filter-letter-case", topics(strings.Replace(all, "LITERAL", "literal", 1))},
		{"filter-blank-name", topics(strings.Replace(orders, "orders", " ", 1))},
		{"filter-name-is-pattern", topics(strings.Replace(orders, "orders", "orders.*", 1))},
		{"filter-selects-nothing", topics(strings.Replace(all, "INCLUDE", "EXCLUDE", 1))},
		{"filter-dead-include", topics(all, strings.Replace(orders, "PREFIXED", "LITERAL", 1), strings.Replace(orders, "INCLUDE", "EXCLUDE", 1))},
		{"filter-idle-exclude", topics(orders, strings.Replace(strings.Replace(orders, "orders", "bills", 1), "INCLUDE", "EXCLUDE", 1))},
		{"filter-redundant", topics(all, orders)},
		{"filter-impossible-name", topics(orders, strings.Replace(orders, "orders", "my orders", 1))},
		{"filter-internal-topic", topics(strings.Replace(orders, "orders", "_confluent", 1))},
	} {
		list = append(list, Fault{Code: v.code, Fits: has("auto.create.mirror.topics.filters"), Make: func(_ *rapid.T, r *link.CreateRequest) link.Pointer {
			return Set(r, "auto.create.mirror.topics.filters", v.value).ValuePointer()
		}})
	}
	return list
}

func says(key, want string) func(*link.CreateRequest) bool {
	return func(r *link.CreateRequest) bool { v, ok := r.Value(key); return ok && v == want }
}

func isSecure(r *link.CreateRequest) bool {
	v, _ := r.Value("security.protocol")
	return strings.HasSuffix(strings.ToUpper(v), "SSL")
}
