package validate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// configLines has a config in each line, as key=value.
type configLines []string

func (l configLines) with(more ...string) configLines { return slices.Concat(l, more) }

func (l configLines) request() *link.CreateRequest {
	req := &link.CreateRequest{}
	for _, line := range l {
		name, value, _ := strings.Cut(line, "=")
		req.Configs = append(req.Configs, link.NewConfig(name, value))
	}
	return req
}

const (
	fileReference = "${file:/etc/link:value}"
	fileClass     = "org.apache.kafka.common.config.provider.FileConfigProvider"
	everyACL      = `{"aclFilters":[{"resourceFilter":{"resourceType":"ANY","patternType":"ANY"},"accessFilter":{"operation":"ANY","permissionType":"ANY"}}]}`
)

var (
	referringLogin = strings.Replace(plainLogin, "pear-tree", fileReference, 1)

	bothWays     = configLines{"link.mode=BIDIRECTIONAL"}
	fileProvider = configLines{"config.providers=file", "config.providers.file.class=" + fileClass}
	remoteLogin  = configLines{"security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", "sasl.jaas.config=" + plainLogin}
	localLogin   = bothWays.with("local.security.protocol=SASL_SSL", "local.sasl.mechanism=PLAIN", "local.sasl.jaas.config="+plainLogin)
	keystoreFile = configLines{"security.protocol=SSL", "ssl.keystore.location=/etc/a.jks"}
	offsetSync   = configLines{"consumer.offset.sync.enable=true", groupFiltersKey + "=" + filterOfGroup("a")}
)

// comparison is a case of Compare. The link and the request both have the configs in both, unless a later line
// replaces one.
type comparison struct {
	both, existing, wanted configLines
	opts                   validate.CompareOptions
	// omitsDefaults means that the listing has only the configs that are set, so every secret is hidden.
	omitsDefaults bool
	// want has the lists except Hidden, and after "also" the other configs that Changes sends.
	want string
}

func runComparisons(t *testing.T, cases map[string]comparison) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			existing := validate.ListConfigs(c.both.with(c.existing...).request().Configs, c.opts.Edition)
			if c.omitsDefaults {
				existing = slices.DeleteFunc(existing, func(d link.LinkConfigData) bool { return d.IsDefault })
			}
			d := validate.Compare(existing, c.both.with(c.wanted...).request(), &c.opts)

			lists := slices.DeleteFunc(listsOf(d), func(entry string) bool { return strings.HasPrefix(entry, "hidden ") })
			for _, change := range d.Changes() {
				if !slices.Contains(lists, "set "+change.Name) && !slices.Contains(lists, "reset "+change.Name) {
					lists = append(lists, "also "+change.Name)
				}
			}
			if got := strings.Join(lists, ", "); got != c.want {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

func TestThePartsOfAConnectionChangeTogether(t *testing.T) {
	runComparisons(t, map[string]comparison{
		"the two connections are independent": {
			both: localLogin, wanted: configLines{"local.security.protocol=${X}", "ssl.protocol=TLSv1.2"},
			want: "set ssl.protocol, unresolved local.security.protocol",
		},
		"they don't wait for other configs": {
			wanted: configLines{"client.id=${X}", "ssl.protocol=TLSv1.2"},
			want:   "set ssl.protocol, unresolved client.id",
		},
		"a secret waits for its own login": {
			both: remoteLogin, wanted: configLines{"sasl.mechanism=${X}"},
			want: "unresolved sasl.jaas.config, unresolved sasl.mechanism",
		},
		"a secret does not wait for a reset": {
			both: keystoreFile.with("ssl.keystore.password=h6Wq3j"), existing: configLines{"ssl.keystore.type=PKCS12"},
			wanted: configLines{"bootstrap.servers=${X}"},
			want:   "unresolved bootstrap.servers, unresolved ssl.keystore.type",
		},
		"a rejected reset holds back its own store": {
			both: keystoreFile, existing: configLines{"ssl.keystore.password=h6Wq3j"}, wanted: configLines{"ssl.keystore.type=PKCS12"},
			want: "unresolved ssl.keystore.type, invalid ssl.keystore.password",
		},
		"everything waits for a missing address": {
			existing: configLines{"bootstrap.servers=a.example.com:9092"}, wanted: configLines{"ssl.protocol=TLSv1.2"},
			want: "unresolved ssl.protocol, invalid bootstrap.servers",
		},
		"a doubtful value waits, and is not invalid": {
			wanted: configLines{"bootstrap.servers=${X}", "ssl.protocol=TLSv9"},
			want:   "unresolved bootstrap.servers, unresolved ssl.protocol",
		},
		"an unknown key is no part of a connection": {
			both: remoteLogin.with("sasl.own.option=1"), wanted: configLines{"bootstrap.servers=b.example.com:9092"},
			want: "set bootstrap.servers, also sasl.jaas.config",
		},
		"nor does it wait for another config": {
			both: configLines{"own.option=1"}, wanted: configLines{"acl.sync.ms=${X}"},
			want: "unresolved acl.sync.ms",
		},
	})
}

func TestConfigsWaitForTheModesThatGiveThemAnEffect(t *testing.T) {
	runComparisons(t, map[string]comparison{
		"another link.mode": {
			wanted: configLines{"link.mode=SOURCE", "consumer.offset.sync.ms=7000", "client.id=a"},
			want:   "set client.id, fixed link.mode, unresolved consumer.offset.sync.ms",
		},
		"the default link.mode": {
			existing: bothWays, wanted: configLines{"consumer.offset.sync.ms=7000"},
			want: "set consumer.offset.sync.ms, fixed link.mode",
		},
		"two configs that need a new link": {
			existing: configLines{"cluster.link.prefix=a."}, wanted: bothWays,
			want: "fixed cluster.link.prefix, fixed link.mode",
		},
		"another connection.mode": {
			wanted: configLines{"connection.mode=INBOUND", "socket.connection.setup.timeout.ms=7000", "client.id=a"},
			want:   "set client.id, fixed connection.mode, unresolved socket.connection.setup.timeout.ms",
		},
		"a new INBOUND half lacks no address": {
			existing: configLines{"bootstrap.servers=a.example.com:9092"}, wanted: configLines{"connection.mode=INBOUND"},
			want: "fixed connection.mode, unresolved bootstrap.servers",
		},
		"an unknown mode of the other half": {
			both: bothWays, wanted: configLines{"remote.link.connection.mode=${X}", "local.security.protocol=SSL", "security.protocol=SSL"},
			want: "set security.protocol, unresolved local.security.protocol, unresolved remote.link.connection.mode",
		},
		"a mode of the other half that the link may have": {
			both: bothWays, wanted: configLines{"remote.link.connection.mode=INBOUND", "local.security.protocol=SSL"},
			want: "set local.security.protocol, unresolved remote.link.connection.mode",
		},
	})
}

func TestASyncChangesWithItsOwnFilters(t *testing.T) {
	const enable, clamp = "consumer.offset.sync.enable", "consumer.offset.sync.clamp.offsets"
	otherGroup := groupFiltersKey + "=" + filterOfGroup("b")
	runComparisons(t, map[string]comparison{
		"a start sends no unchanged filters": {both: offsetSync[1:], wanted: offsetSync, want: "set " + enable},
		"a stop without filters":             {existing: offsetSync[:1], want: "reset " + enable},
		"the filters of a sync that is off": {
			wanted: configLines{otherGroup, clamp + "=${X}"},
			want:   "set " + groupFiltersKey + ", unresolved " + clamp,
		},
		"another sync stops": {
			both: offsetSync, existing: configLines{"acl.sync.enable=true"}, wanted: configLines{otherGroup, clamp + "=${X}"},
			want: "reset acl.sync.enable, unresolved " + groupFiltersKey + ", unresolved " + clamp,
		},
		"other configs don't wait for the prefix of the groups": {
			both: configLines{"consumer.group.prefix.enable=true"}, wanted: configLines{"cluster.link.prefix=${X}", "client.id=a"},
			want: "set client.id, unresolved cluster.link.prefix",
		},
		"a reference may start a sync": {
			both: fileProvider.with(offsetSync[1]), wanted: configLines{enable + "=" + fileReference, groupFiltersKey + "=${X}"},
			want: "unresolved " + groupFiltersKey + ", unresolved " + enable,
		},
		"a reference may have started a sync": {
			both: fileProvider.with(offsetSync[1], enable+"="+fileReference), wanted: configLines{otherGroup, clamp + "=${X}"},
			want: "unresolved " + groupFiltersKey + ", unresolved " + clamp,
		},
		"a reference may prefix the groups": {
			both: fileProvider.with("consumer.group.prefix.enable=" + fileReference), wanted: offsetSync.with("cluster.link.prefix=${X}"),
			want: "unresolved cluster.link.prefix, unresolved " + groupFiltersKey + ", unresolved " + enable,
		},
		"a reference may stop a sync": {
			both: fileProvider.with(offsetSync...), wanted: configLines{enable + "=" + fileReference},
			want: "set " + enable + ", also config.providers, also config.providers.file.class, also " + groupFiltersKey,
		},
	})
}

func TestProvidersWaitForTheirUsers(t *testing.T) {
	const waiting, reset = "unresolved config.providers, unresolved config.providers.file.class", "reset config.providers, reset config.providers.file.class"
	runComparisons(t, map[string]comparison{
		"the address":        {existing: fileProvider, wanted: configLines{"bootstrap.servers=${X}", "client.id=a"}, want: "set client.id, unresolved bootstrap.servers, " + waiting},
		"a wanted reference": {existing: fileProvider, wanted: configLines{"client.id=" + fileReference}, want: "unresolved client.id, " + waiting},
		"an existing one":    {existing: fileProvider.with("client.id=" + fileReference), wanted: configLines{"client.id=${X}"}, want: "unresolved client.id, " + waiting},
		"a new secret": {
			both: bothWays, existing: fileProvider, wanted: configLines{"local.ssl.key.password=${X}"},
			want: waiting + ", unresolved local.ssl.key.password",
		},
		"but not a plain value": {
			both: bothWays, existing: fileProvider.with("local.ssl.protocol=TLSv1.2"), wanted: configLines{"local.ssl.protocol=${X}"},
			want: reset + ", unresolved local.ssl.protocol",
		},
		"nor an unknown key": {existing: fileProvider, wanted: configLines{"own.option=" + fileReference}, want: reset + ", unresolved own.option"},
		"nor a config of the service": {
			existing: fileProvider, wanted: configLines{storedSecretKey + "=" + fileReference},
			want: reset + ", unresolved " + storedSecretKey,
		},
		"nor a secret outside the connections": {
			existing: fileProvider, wanted: configLines{"dest.cluster.i=lkc-a1b2c3"}, want: reset,
		},
		"nor a secret from before them": {
			both: keystoreFile, existing: configLines{"ssl.keystore.password=h6Wq3j"}, wanted: fileProvider,
			want: "set config.providers, set config.providers.file.class, invalid ssl.keystore.password",
		},
	})
}

func TestReferencesWaitForTheirProviders(t *testing.T) {
	const (
		class   = "config.providers.file.class"
		waiting = "unresolved config.providers, unresolved " + class
	)
	partial, filling := validate.CompareOptions{Partial: true}, validate.CompareOptions{FillsInSecrets: true}
	runComparisons(t, map[string]comparison{
		"an unknown class": {
			both: fileProvider, wanted: configLines{class + "=${X}", "client.id=" + fileReference, "acl.sync.ms=7000"},
			want: "set acl.sync.ms, unresolved client.id, " + waiting,
		},
		"a class whose reset waits": {
			existing: fileProvider, wanted: fileProvider[:1].with("link.mode=SOURCE"),
			want: "fixed link.mode, " + waiting,
		},
		"an unknown parameter": {both: fileProvider, wanted: configLines{"config.providers.file.param.token=${X}"}, want: waiting + ", unresolved config.providers.file.param.token"},
		"an unwanted parameter": {
			both: fileProvider, existing: configLines{"config.providers.file.param.token=a"},
			want: "reset config.providers.file.param.token, also config.providers, also " + class,
		},
		"a hidden reference": {
			both: fileProvider.with("own.option=" + fileReference), wanted: configLines{class + "=${X}"},
			want: waiting + ", unresolved own.option",
		},
		"among other unknown values": {
			both: fileProvider.with(localLogin...), wanted: configLines{"acl.sync.ms=${X}", class + "=${X}", "local.sasl.mechanism=${X}"},
			want: "unresolved acl.sync.ms, " + waiting + ", unresolved local.sasl.jaas.config, unresolved local.sasl.mechanism",
		},
		"an invalid class": {both: fileProvider, wanted: configLines{class + "=no class"}, want: "unresolved config.providers, invalid " + class},
		"a misspelt class": {
			wanted: configLines{"config.providers=file", "config.providers.file.clas=" + fileClass}, opts: filling,
			want: "unresolved config.providers, unresolved config.providers.file.clas",
		},
		"a parameter that the caller fills in": {
			both: fileProvider, wanted: configLines{"config.providers.file.param.token=${X}"}, opts: filling,
			want: "unresolved config.providers.file.param.token",
		},
		"no provider resolves a class":        {both: fileProvider, wanted: configLines{class + "=" + fileReference}, want: waiting},
		"nor link.mode":                       {both: fileProvider, wanted: configLines{"link.mode=" + fileReference}, want: "unresolved link.mode"},
		"nor connection.mode":                 {both: fileProvider, wanted: configLines{"connection.mode=" + fileReference}, want: "unresolved connection.mode"},
		"a part without a provider":           {wanted: configLines{"client.id=" + fileReference}, opts: partial, want: "unresolved client.id"},
		"a part on a link with only a class":  {existing: fileProvider[1:], wanted: configLines{"client.id=" + fileReference}, opts: partial, want: "unresolved client.id"},
		"a part on a link with only the list": {existing: fileProvider[:1], wanted: configLines{"client.id=" + fileReference}, opts: partial, want: "unresolved client.id"},
		"a part with a new provider": {
			wanted: fileProvider.with("client.id=" + fileReference), opts: partial,
			want: "set client.id, set config.providers, set " + class,
		},
	})
}

// A hidden value may be outdated on the link, so a change that depends on it sends it again.
func TestChangesSendTheHiddenValuesThatTheyNeed(t *testing.T) {
	const (
		providers    = "also config.providers, also config.providers.file.class"
		newProviders = "set config.providers, set config.providers.file.class"
	)
	referring := "own.option=" + fileReference
	runComparisons(t, map[string]comparison{
		"a new reference": {
			both: fileProvider.with("own.option=1"), wanted: configLines{"client.id=" + fileReference},
			want: "set client.id, " + providers,
		},
		"a reference to new providers": {
			wanted: fileProvider.with("client.id=" + fileReference), omitsDefaults: true,
			want: "set client.id, " + providers,
		},
		"a new secret has not referred to old providers": {
			both: bothWays, existing: fileProvider, wanted: configLines{"local.ssl.key.password=h6Wq3j"}, omitsDefaults: true,
			want: "reset config.providers, reset config.providers.file.class",
		},
		"a new address": {
			both: fileProvider.with(referring), wanted: configLines{"bootstrap.servers=b.example.com:9092"},
			want: "set bootstrap.servers, " + providers + ", also own.option",
		},
		"a new address without providers": {
			both: configLines{referring}, wanted: configLines{"bootstrap.servers=b.example.com:9092"}, opts: validate.CompareOptions{Literal: true},
			want: "set bootstrap.servers",
		},
		"a local login with a reference": {
			both: fileProvider.with(localLogin...).with("local.sasl.jaas.config=" + referringLogin), wanted: configLines{"local.ssl.protocol=TLSv1.2"},
			want: "set local.ssl.protocol, " + providers + ", also local.sasl.jaas.config",
		},
		"a local login without one": {
			both: fileProvider.with(localLogin...).with("client.id=" + fileReference), wanted: configLines{"local.ssl.protocol=TLSv1.2"},
			want: "set local.ssl.protocol, also local.sasl.jaas.config",
		},
		"an unrelated change": {
			both: fileProvider.with(localLogin...).with("local.sasl.jaas.config=" + referringLogin), wanted: configLines{"client.id=a"},
			want: "set client.id",
		},
		"new providers": {
			both: localLogin.with(referring), wanted: fileProvider,
			want: newProviders + ", also own.option",
		},
		"one secret takes the others of its connection along": {
			both: localLogin.with("local.ssl.key.password=" + fileReference), wanted: fileProvider,
			want: newProviders + ", also local.sasl.jaas.config, also local.ssl.key.password",
		},
		"any secret may have referred to old providers": {
			both: localLogin.with("own.option=1"), existing: fileProvider,
			want: "reset config.providers, reset config.providers.file.class, also local.sasl.jaas.config",
		},
	})
}

// A config that the request means by another name keeps its value, and so does what is coupled with it.
func TestCompareResetsNothingThatIsMisspelt(t *testing.T) {
	tls := configLines{"security.protocol=SSL"}
	const kept, heldBack = "unresolved security.protocol", "unresolved ssl.protocol"
	runComparisons(t, map[string]comparison{
		"beside the right name": {both: remoteLogin, wanted: configLines{"sasl.jaas.confg=" + plainLogin}},
		"two names, the first with another value": {
			wanted: configLines{"security.protocl=SSL", "consumer.security.protocol=PLAINTEXT", "ssl.protocol=TLSv1.2"}, want: heldBack,
		},
		"two names, the second with another value": {
			wanted: configLines{"security.protocl=PLAINTEXT", "consumer.security.protocol=SSL", "ssl.protocol=TLSv1.2"}, want: heldBack,
		},
		"a prefix that is a provider's name": {
			both: configLines{"config.providers=consumer", "config.providers.consumer.class=" + fileClass}, existing: tls,
			wanted: configLines{"consumer.security.protocol=SSL"}, want: "unresolved config.providers, unresolved config.providers.consumer.class, " + kept,
		},
		"a name like a template":       {existing: tls, wanted: configLines{"$security.protocol=SSL"}, want: kept},
		"a name that is commented out": {existing: configLines{"retries=3"}, wanted: configLines{"// old.retries=3"}, want: "reset retries"},
		"inside a number":              {existing: tls, wanted: configLines{"acl.sync.ms=7000 security.protocol=SSL"}, want: kept + ", invalid acl.sync.ms"},
		"inside a doubtful but valid login": {
			both: remoteLogin, existing: configLines{"ssl.protocol=TLSv1.2"},
			wanted: configLines{"sasl.jaas.config=" + strings.Replace(plainLogin, ";", ` ssl.protocol="TLSv1.3" username="v";`, 1)},
			want:   "reset ssl.protocol, also sasl.jaas.config",
		},
	})
}

func TestCompareBlamesTheChangeThatTheServiceWouldReject(t *testing.T) {
	scram := strings.Replace(plainLogin, "plain.Plain", "scram.Scram", 1)
	runComparisons(t, map[string]comparison{
		"the first of two changes": {
			both: configLines{"acl.sync.enable=true", "acl.filters=" + everyACL}, wanted: configLines{"cluster.link.prefix=a.", "metadata.max.age.ms=60000"},
			want: "set metadata.max.age.ms, invalid cluster.link.prefix",
		},
		"a reset that only the hidden login needs": {
			both: configLines{"security.protocol=SASL_SSL", "sasl.jaas.config=" + scram}, existing: configLines{"sasl.mechanism=SCRAM-SHA-256", "acl.sync.ms=7000"},
			want: "reset acl.sync.ms, invalid sasl.mechanism",
		},
		"the same with a new protocol": {
			both: configLines{"sasl.jaas.config=" + scram}, existing: configLines{"sasl.mechanism=SCRAM-SHA-256", "ssl.truststore.type=PEM"},
			wanted: configLines{"security.protocol=SASL_SSL"},
			want:   "set security.protocol, reset ssl.truststore.type, invalid sasl.mechanism, also sasl.jaas.config",
		},
		"and what waits for that reset": {
			both: configLines{"security.protocol=SASL_SSL", "sasl.jaas.config=" + scram}, existing: configLines{"sasl.mechanism=SCRAM-SHA-256"},
			wanted: configLines{"sasl.login.refresh.buffer.seconds=100"},
			want:   "unresolved sasl.jaas.config, unresolved sasl.login.refresh.buffer.seconds, invalid sasl.mechanism",
		},
		"a hidden login that a change needs": {
			both: configLines{"sasl.jaas.config=" + plainLogin}, wanted: configLines{"security.protocol=SASL_SSL"},
			want: "unresolved security.protocol, invalid sasl.jaas.config",
		},
		"the same on both connections": {
			both:   bothWays.with("sasl.jaas.config="+plainLogin, "local.sasl.jaas.config="+plainLogin),
			wanted: configLines{"security.protocol=SASL_SSL", "local.security.protocol=SASL_SSL"},
			want:   "unresolved local.security.protocol, unresolved security.protocol, invalid local.sasl.jaas.config, invalid sasl.jaas.config",
		},
		"a misspelt mode, with which the local connection may be used": {
			wanted: configLines{"link.mod=DESTINATION", "local.security.protocol=SSL", "local.ssl.keystore.location=/etc/a.jks"},
			want:   "set local.security.protocol, set local.ssl.keystore.location, invalid link.mod",
		},
		"two causes, although one alone has another problem with that key": {
			both:   configLines{"ssl.keystore.key=abc"},
			wanted: configLines{"security.protocol=SSL", "ssl.keystore.certificate.chain=abc"},
			want:   "unresolved ssl.keystore.key, invalid security.protocol, invalid ssl.keystore.certificate.chain",
		},
	})
}

// Both connections get a keystore without a password, one by a new protocol and one by a reset. Each is reported as if
// it were the only one.
func TestEachInvalidChangeHasItsOwnReason(t *testing.T) {
	for one, other := range map[string]string{"": "local.", "local.": ""} {
		both := bothWays.with(one+"ssl.keystore.location=/etc/a.jks", other+"ssl.keystore.location=/etc/b.jks", other+"security.protocol=SSL")
		protocol, password := one+"security.protocol=SSL", other+"ssl.keystore.password=h6Wq3j"
		existing := validate.ListConfigs(both.with(password).request().Configs, link.Edition{})
		reasonsFor := func(wanted ...string) (reasons []string) {
			for _, p := range validate.Compare(existing, both.with(wanted...).request(), nil).Invalid {
				reasons = append(reasons, p.Key+": "+p.Message)
			}
			return reasons
		}

		want := slices.Concat(reasonsFor(protocol, password), reasonsFor())
		slices.Sort(want)
		if got := reasonsFor(protocol); len(want) != 2 || !slices.Equal(got, want) {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

// The filters of a sync that stays on name the config that the user must resolve, also if its switch is rewritten.
func TestTheFiltersOfARunningSyncNameWhatHoldsThemBack(t *testing.T) {
	const enable, filters, prefix = "auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters", "cluster.link.prefix"
	topic := func(name string) string {
		return filters + `={"topicFilters":[{"name":"` + name + `","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	}
	running := fileProvider.with(enable+"=true", topic("a"))
	existing := validate.ListConfigs(running.request().Configs, link.Edition{})
	for _, value := range []string{"true", fileReference} {
		d := validate.Compare(existing, fileProvider.with(enable+"="+value, topic("b"), prefix+"=${X}").request(), nil)
		if got := d.WaitsFor[filters]; got != prefix {
			t.Errorf("with the switch %s, the filters wait for %q, want %q", value, got, prefix)
		}
	}
}
