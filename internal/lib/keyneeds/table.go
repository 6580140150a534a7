package keyneeds

// table has the needs by the name of the key.
var table = map[string][]Need{
	"remote.link.connection.mode": {{Key: "link.mode", Value: "BIDIRECTIONAL"}},

	"acl.sync.enable": {filters("acl.filters", "the sync task fails",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`+
			" for all ACLs. The sync deletes the selected ACLs that the source lacks")},
	"acl.filters": {syncOfFilters("acl.sync.enable")},
	"acl.sync.ms": {{Key: "acl.sync.enable", Value: "true"}},

	"auto.create.mirror.topics.enable": {filters("auto.create.mirror.topics.filters", "the task fails and no mirror is made",
		`{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)},
	"auto.create.mirror.topics.filters": {syncOfFilters("auto.create.mirror.topics.enable")},

	"consumer.offset.sync.enable": {filters("consumer.offset.group.filters", "no group is copied",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)},
	"consumer.offset.group.filters":      {syncOfFilters("consumer.offset.sync.enable")},
	"consumer.offset.sync.ms":            {{Key: "consumer.offset.sync.enable", Value: "true"}},
	"consumer.offset.sync.clamp.offsets": {{Key: "consumer.offset.sync.enable", Value: "true"}},
	"consumer.group.prefix.enable": {
		{Key: "cluster.link.prefix", Missing: Problem{Code: "group-prefix-without-prefix"}},
		{Key: "consumer.offset.sync.enable", Value: "true"},
	},

	"sasl.jaas.config":        {{Key: "security.protocol", Example: "SASL_SSL"}, {Key: "sasl.mechanism", Example: "PLAIN"}},
	"sasl.mechanism":          {{Key: "security.protocol", Example: "SASL_SSL"}, {Key: "sasl.jaas.config"}},
	"ssl.keystore.location":   {{Key: "security.protocol", Example: "SSL"}, {Key: "ssl.keystore.password", Example: "SECRET"}},
	"ssl.truststore.location": {{Key: "security.protocol", Example: "SSL"}, {Key: "ssl.truststore.password", Example: "SECRET"}},

	"sasl.oauthbearer.assertion.claim.iss": {{Key: "sasl.oauthbearer.assertion.private.key.file", HasOwnRule: true}},
	"sasl.oauthbearer.jwks.endpoint.url":   expectedClaims(""),

	"local.security.protocol":       {connectsLocally},
	"local.sasl.jaas.config":        {connectsLocally, {Key: "local.security.protocol", Example: "SASL_SSL"}, {Key: "local.sasl.mechanism", Example: "PLAIN"}},
	"local.sasl.mechanism":          {connectsLocally, {Key: "local.security.protocol", Example: "SASL_SSL"}, {Key: "local.sasl.jaas.config"}},
	"local.ssl.keystore.location":   {connectsLocally, {Key: "local.security.protocol", Example: "SSL"}, {Key: "local.ssl.keystore.password", Example: "SECRET"}},
	"local.ssl.truststore.location": {connectsLocally, {Key: "local.security.protocol", Example: "SSL"}, {Key: "local.ssl.truststore.password", Example: "SECRET"}},

	"local.sasl.oauthbearer.jwks.endpoint.url": expectedClaims("local."),
}

// connectsLocally is the need of a config for the connection to the local cluster.
var connectsLocally = Need{Key: "link.mode", Example: "SOURCE"}

// filters is the need of a sync. everything ends the hint, and begins with a value that selects all.
func filters(key, without, everything string) Need {
	return Need{Key: key, Missing: Problem{Code: "sync-without-filter", Effect: without, Hint: "Add " + key + ", such as " + everything + "."}}
}

// syncOfFilters is the need of filters.
func syncOfFilters(enable string) Need {
	return Need{
		Key: enable, Value: "true",
		Missing: Problem{Code: "filter-without-sync"}, Other: Problem{Code: "filter-switched-off", Effect: "selects nothing"},
	}
}

// expectedClaims are the needs of a client that verifies its own tokens.
func expectedClaims(prefix string) []Need {
	return []Need{
		{Key: prefix + "sasl.oauthbearer.expected.audience", Example: "kafka", HasOwnRule: true},
		{Key: prefix + "sasl.oauthbearer.expected.issuer", Example: "kafka", HasOwnRule: true},
	}
}
