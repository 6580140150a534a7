package validate

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// Package validate/internal/verdicts shows that a problem is found. These tests show which, and where there is none.

// warnings returns the codes of the errors and warnings, sorted.
func warnings(problems Problems) string {
	var codes []string
	for _, p := range problems {
		if p.Severity != SeverityInfo {
			codes = append(codes, string(p.Code))
		}
	}
	slices.Sort(codes)
	return strings.Join(codes, " ")
}

func TestAmazonMSK(t *testing.T) {
	const host = "b-1.ledger.q7x2ab.c4.kafka.eu-west-1.amazonaws.com:"
	sasl := func(mechanism, login string, more ...string) []string {
		return append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", login}, more...)
	}
	scram := sasl("SCRAM-SHA-512", scramLogin)
	byIAM := sasl(iam, "software.amazon.msk.auth.iam.IAMLoginModule required;", "sasl.client.callback.handler.class", iamHandler)
	for name, c := range map[string]struct {
		address string
		login   []string
		want    string
	}{
		"no login at 9092":     {host + "9092", nil, ""},
		"TLS at 9194":          {host + "9194", []string{"security.protocol", "ssl"}, ""},
		"SCRAM at 9196":        {host + "9196", scram, ""},
		"SCRAM by IPv6":        {host + "20096", scram, ""},
		"SCRAM by PrivateLink": {host + "14001", scram, ""},
		"IAM, serverless":      {"boot-ab12.c1.kafka-serverless.eu-west-1.amazonaws.com:9098", byIAM, ""},
		"IAM by OAuth":         {host + "9098", sasl(oauth, oauthLogin, "sasl.login.callback.handler.class", "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler"), ""},
		"unknown mechanism":    {host + "9096", sasl("${mechanism}", scramLogin), ""},
		"unknown protocol":     {host + "9096", []string{"security.protocol", "${protocol}"}, ""},
		"brokers on EC2":       {"ec2-192-0-2-1.eu-west-1.compute.amazonaws.com:9096", nil, ""},

		"no login at 9096":   {host + "9096", nil, "msk-port"},
		"TLS at 9092":        {host + "9092", []string{"security.protocol", "SSL"}, "msk-port"},
		"SCRAM at 9098":      {host + "9098", scram, "msk-port"},
		"IAM at 9196":        {host + "9196", byIAM, "msk-port"},
		"the second address": {host + "9096," + host + "9094", scram, "msk-port"},
		"SCRAM without TLS":  {host + "14001", append([]string{"security.protocol", "SASL_PLAINTEXT"}, scram[2:]...), "msk-port"},
		"SCRAM-SHA-256":      {host + "9096", sasl("SCRAM-SHA-256", scramLogin), "msk-mechanism"},
		"PLAIN":              {host + "14001", sasl("PLAIN", plainLogin), "msk-mechanism"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := warnings(Create(link.NewCreateRequest(append([]string{"bootstrap.servers", c.address}, c.login...)...), asTemplate)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestProviders(t *testing.T) {
	const list, class, age = "config.providers", "config.providers.file.class", "metadata.max.age.ms"
	file := func(more ...string) []string { return append([]string{list, "file", class, fileProvider}, more...) }
	for name, c := range map[string]struct {
		configs []string
		opts    Options
		want    string
	}{
		"those of the brokers":     {configs: []string{age, "${vault:link:age}"}},
		"a class of one's own":     {configs: []string{list, "vault", "config.providers.vault.class", "com.example.Vault", age, "${vault:age}"}},
		"a variable of the shell":  {configs: file("client.id", "${NAME:-link}${NAME:0:4}${NAME}")},
		"a variable in the path":   {configs: file(age, "${file:$DIR/link.properties:age}")},
		"a path of Windows":        {configs: file(age, `${file:C:\link.properties:age}`)},
		"the list is a template":   {configs: []string{list, "${providers}", class, fileProvider, age, "${env:AGE}"}},
		"the list is elsewhere":    {configs: []string{class, fileProvider}, opts: Options{Template: true, Unknown: list}},
		"the class is elsewhere":   {configs: []string{list, "file"}, opts: Options{Template: true, Unknown: class}},
		"JSON is no reference":     {configs: file("consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups)},
		"a secret of the Platform": {configs: []string{list, "clusterlink", age, "${clusterlink:age}"}},

		"a class that is not loaded": {configs: []string{class, "no class"}, want: "provider-not-listed"},
		"no class":                   {configs: []string{list, "env", "config.providers.env.class", "no class"}, want: "value-no-class"},
		"a misspelt class":           {configs: []string{list, "file", class, fileProvider + "s"}, want: "class-of-other-kind"},
		"a relative path":            {configs: file(age, "${file:link.properties:age}"), want: "provider-reference"},
		"a variable in a request":    {configs: file("client.id", "${NAME}"), opts: Options{Literal: true}, want: "provider-reference"},
	} {
		t.Run(name, func(t *testing.T) {
			c.opts.Template = true // unless the case has Literal
			if got := warnings(Create(link.NewCreateRequest(dest(c.configs...)...), &c.opts)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// What only some releases reject is an error only in those.
func TestReleasesOfKafka(t *testing.T) {
	topic := func(name, value string) func(*Options) Problems {
		return func(o *Options) Problems {
			return CreateMirror(nil, &link.CreateMirrorRequest{SourceTopicName: "orders", Configs: []link.Config{link.NewConfig(name, value)}}, o)
		}
	}
	half := func(configs ...string) func(*Options) Problems {
		return func(o *Options) Problems { return Create(link.NewCreateRequest(dest(configs...)...), o) }
	}
	for name, c := range map[string]struct {
		check             func(*Options) Problems
		unknown, in7, in8 string
	}{
		"small segments": {topic("segment.bytes", "14"), "mirror-config-refused-by-newer", "mirror-config-refused-by-newer", "value-out-of-bounds"},
		"tiny segments":  {topic("segment.bytes", "13"), "value-out-of-bounds", "value-out-of-bounds", "value-out-of-bounds"},
		"removed config": {topic("message.format.version", "3.0"), "mirror-config-unknown", "", "mirror-config-unknown"},
		"of Confluent":   {topic("confluent.tier.cleaner.enable", "true"), "", "", ""},
		"text in a file": {topic("segment.ms", "7d"), "value-unknown", "value-unknown", "value-unknown"},
		"removed from the sync": {
			half("topic.config.sync.include", "message.timestamp.difference.max.ms"), "", "", "topic-config-not-synced",
		},
		"own retriever": {
			half("security.protocol", "SASL_SSL", "sasl.mechanism", oauth, "sasl.jaas.config", oauthLogin, keyNames[kLoginHandler], apacheHandler, retrieverKey, "com.example.Tokens"),
			"", "key-too-new oauth-endpoint-missing", "",
		},
	} {
		for edition, want := range map[link.Edition]string{
			{}: c.unknown, {Product: link.Platform, Major: 7, Minor: 9}: c.in7, {Product: link.Platform, Major: 8, Minor: 2}: c.in8,
		} {
			if got := warnings(c.check(&Options{Template: true, Edition: edition})); got != want {
				t.Errorf("%s in %q: got %q, want %q", name, edition, got, want)
			}
		}
	}
}

// Each empty config can be removed by itself, and a hidden login can be replaced, although the link stays faulty.
func TestRepairsOfOldLinks(t *testing.T) {
	empties := &Current{Configs: link.NewCreateRequest(dest("security.protocol", "SSL", "ssl.keystore.location", "", "ssl.keystore.password", "")...).Configs}
	for _, name := range []string{"ssl.keystore.location", "ssl.keystore.password"} {
		if problems := Reset(empties, name, &Options{Literal: true}); problems != nil {
			t.Errorf("%s: %v", name, problems)
		}
	}

	noMechanism := &Current{Configs: append(link.NewCreateRequest(dest("security.protocol", "SASL_SSL")...).Configs, link.Config{Name: "sasl.jaas.config", Null: true})}
	if problems := Update(noMechanism, link.SetConfig("sasl.jaas.config", plainLogin), &Options{Literal: true}); problems != nil {
		t.Error(problems)
	}
}

func TestGraphCollisions(t *testing.T) {
	asked := func(prefix string, topics ...string) GraphLink { return GraphLink{Prefix: prefix, Mirrors: topics} }
	auto := func(prefix string, rules ...filterRule) GraphLink {
		return GraphLink{Prefix: prefix, Topics: topicFilter(rules...)}
	}
	all := filterRule{Name: "*"}
	for name, c := range map[string]struct {
		a, b GraphLink
		want string
	}{
		"names":               {asked("", "a", "orders.eu"), asked("", "b", "orders_eu"), "graph-topics-collide"},
		"prefixes":            {asked("dr.", "orders"), asked("dr_", "orders"), "graph-topics-collide"},
		"a prefix and a name": {asked("dr.", "orders"), asked("", "dr_orders"), "graph-topics-collide"},
		"prefixes and all":    {auto("dr.", all), auto("dr_", all), "graph-topic-contested"},
		"a filter and a name": {auto("", filterRule{Name: "orders.eu"}), asked("", "orders_eu"), "graph-topic-contested"},
		"all and a name":      {auto("dr.", all), asked("", "dr_orders"), "graph-topic-contested"},
		"the same name":       {asked("", "a.b", "c.d"), asked("", "a.b", "c_d"), "graph-topic-taken"},
		"other topics":        {asked("dr.", "orders"), asked("dr_", "bills"), ""},
		"a hyphen":            {auto("dr.", all), auto("dr-", all), ""},
		"a longer name":       {asked("", "orders.eu"), asked("", "orders_eu_1"), ""},
	} {
		for _, links := range [][]GraphLink{{c.a, c.b}, {c.b, c.a}} {
			links[0].Name, links[0].From, links[0].To = "a", "east", "hub"
			links[1].Name, links[1].From, links[1].To = "b", "west", "hub"
			if got := warnings(Graph(links)); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}
