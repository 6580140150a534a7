package store_test

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// configSet has the values of configs by their names.
type configSet map[string]string

const (
	oauthLogin = `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="ann" clientSecret="Kq3xT9";`
	allTopics  = `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
)

var (
	plainConnection = configSet{"bootstrap.servers": "b.example.com:9092", "security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", "sasl.jaas.config": annsLogin}
	scramConnection = configSet{"bootstrap.servers": "b.example.com:9093", "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512", "sasl.jaas.config": scramLogin}
	oauthConnection = configSet{
		"bootstrap.servers": "b.example.com:9094", "security.protocol": "SASL_SSL", "sasl.mechanism": "OAUTHBEARER", "sasl.jaas.config": oauthLogin,
		"sasl.oauthbearer.token.endpoint.url": "https://idp.example.com/token",
		"sasl.login.callback.handler.class":   "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
	}
	autoCreation = configSet{"auto.create.mirror.topics.enable": "true", "auto.create.mirror.topics.filters": allTopics}
	offsetSync   = configSet{"consumer.offset.sync.enable": "true", "consumer.offset.group.filters": everyGroup}
)

// provided returns a connection whose login, with the prefix "" or "local.", has its password from a config provider.
func provided(connection configSet, prefix, provider, class, reference string) configSet {
	return with(connection, configSet{
		"config.providers": provider, "config.providers." + provider + ".class": class,
		prefix + "sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="${` + provider + ":" + reference + `}";`,
	})
}

var (
	localLogin = with(plainConnection, configSet{
		"link.mode": "BIDIRECTIONAL", "local.security.protocol": "SASL_SSL", "local.sasl.mechanism": "PLAIN", "local.sasl.jaas.config": annsLogin,
	})
	fromFile  = provided(plainConnection, "", "file", "org.apache.kafka.common.config.provider.FileConfigProvider", "/etc/l:pw")
	fromEnv   = provided(plainConnection, "", "env", "org.apache.kafka.common.config.provider.EnvVarConfigProvider", "PW")
	fromVault = with(provided(plainConnection, "", "vault", "com.example.Vault", "/l:pw"), configSet{"config.providers.vault.param.role": "link"})

	// providerWays are the ways to get a password, for each mode.
	providerWays = [][]configSet{
		{plainConnection, fromFile, fromEnv, fromVault},
		{localLogin, provided(localLogin, "local.", "vault", "com.example.Vault", "/l:pw"), provided(localLogin, "local.", "safe", "com.example.Safe", "/l:pw")},
	}
)

// linkParts has the ways in which each part of a link works. A mixture of two ways does not, or does what nobody wants.
var linkParts = [][]configSet{
	{
		plainConnection, scramConnection, oauthConnection, fromEnv, fromVault,
		{"bootstrap.servers": "b.example.com:9095"},
		{"bootstrap.servers": "b.example.com:9096", "security.protocol": "SSL", "ssl.keystore.location": "/etc/a.jks", "ssl.keystore.password": "h6Wq3j"},
		{"connection.mode": "INBOUND"},
		with(plainConnection, configSet{"link.mode": "BIDIRECTIONAL", "local.security.protocol": "SSL", "local.listener.name": "INTERNAL"}),
	},
	{{}, autoCreation, {"cluster.link.prefix": "b."}, with(autoCreation, configSet{"cluster.link.prefix": "b."})},
	{{}, offsetSync, {"consumer.offset.group.filters": everyGroup}, with(offsetSync, configSet{"consumer.offset.group.filters": strings.Replace(everyGroup, "*", "billing", 1)})},
	{{}, {"acl.sync.ms": "7000"}, {"acl.sync.ms": "8000"}},
	newMirrorWays,
}

// newMirrorWays decide which records a new mirror topic gets and keeps.
var newMirrorWays = []configSet{{}, {"mirror.start.offset.spec": "latest"}, {"topic.config.sync.include": "cleanup.policy,max.message.bytes,message.timestamp.type"}}

func with(sets ...configSet) configSet {
	all := configSet{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return all
}

func (s configSet) request() *link.CreateRequest {
	r := link.NewCreateRequest()
	for _, name := range slices.Sorted(maps.Keys(s)) {
		r.Configs = append(r.Configs, link.NewConfig(name, s[name]))
	}
	r.SetRemote(r.Mode(), "b")
	return r
}

// part returns the configs of s that some of the ways have.
func (s configSet) part(ways ...configSet) configSet {
	part, names := maps.Clone(s), with(ways...)
	maps.DeleteFunc(part, func(name, _ string) bool { return names[name] == "" })
	return part
}

// reconcile creates a link, sends nothing but the changes of a comparison, and returns its configs afterwards.
func reconcile(t rapid.TB, has, wanted configSet, isTemplate bool) (configSet, *validate.Difference) {
	r, err := newReconciler(t, link.Edition{}, has.request())
	if err != nil {
		t.Fatal(err)
	}
	r.isTemplate = isTemplate
	d := r.compare(wanted.request())
	if _, err := r.cluster.AlterLinkConfigs(context.Background(), "L", link.NewAlterConfigsRequest(d.Changes()...), nil); err != nil {
		t.Fatalf("the changes of %v are rejected: %v", namesOf(d.Changes()), err)
	}
	if again := r.compare(wanted.request()).Changes(); len(again) > 0 {
		t.Fatalf("after %v there are %v", namesOf(d.Changes()), namesOf(again))
	}

	l, err := r.cluster.GetLink(context.Background(), "L")
	if err != nil {
		t.Fatal(err)
	}
	sent, after := configSet{}, configSet{}
	for _, change := range d.Changes() {
		sent[change.Name] = change.Value.Reveal()
	}
	for _, c := range l.Configs {
		after[c.Name] = cmp.Or(c.Value.Reveal(), sent[c.Name], has[c.Name]) // a secret can't be read back
	}
	return after, d
}

// withFault returns a copy of a part in which one config is a placeholder, invalid or misspelt.
func withFault(t *rapid.T, part configSet) configSet {
	faulty := maps.Clone(part)
	name := rapid.SampledFrom(slices.Sorted(maps.Keys(part))).Draw(t, "faulty config")
	faults := []string{"placeholder", "invalid"}
	if !strings.Contains(name, ".param.") { // a parameter may have any name
		faults = append(faults, "misspelt", "another name")
	}

	switch rapid.SampledFrom(faults).Draw(t, "fault") {
	case "placeholder":
		faulty[name] = "${VALUE}"
	case "invalid":
		faulty[name] = "[redacted]"
		if name == "sasl.jaas.config" {
			faulty[name] = strings.TrimSuffix(part[name], ";")
		}
	case "misspelt":
		faulty[name[:len(name)-1]] = part[name]
		delete(faulty, name)
	case "another name":
		faulty[rapid.SampledFrom(otherNames(name)).Draw(t, "name")] = part[name]
		delete(faulty, name)
	}
	return faulty
}

// otherNames returns names that other tools have for a key, or that remain from copying it.
func otherNames(key string) []string {
	if strings.HasPrefix(key, "config.providers.") { // the key table has no settings of providers
		return []string{key[:len(key)-1]}
	}
	names := map[string][]string{
		"cluster.link.prefix":      {"link.prefix", "topic.rename.format"},
		"mirror.start.offset.spec": {"auto.offset.reset"},
		"sasl.jaas.config":         {"source-api-secret"},
	}[key]
	for _, prefix := range []string{"consumer.", "source.", "source.cluster.", "src.consumer.", "spring.kafka.properties."} {
		names = append(names, prefix+key)
	}
	return append(names, "KAFKA_"+strings.ToUpper(strings.ReplaceAll(key, ".", "_")))
}

// Whatever is faulty, unresolved or fixed in the wanted request, each part of the link afterwards works in its old way or
// in the wanted one. It is the wanted one if nothing hinders that, and nothing that is withheld has changed.
func TestChangesLeaveALinkThatWorks(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 3000)
	rapid.Check(t, func(t *rapid.T) {
		has, meant, wanted := configSet{}, configSet{}, configSet{}
		isFaulty := make([]bool, len(linkParts))
		for i, ways := range linkParts {
			part := rapid.SampledFrom(ways).Draw(t, "wanted")
			has, meant = with(has, rapid.SampledFrom(ways).Draw(t, "has")), with(meant, part)
			isFaulty[i] = len(part) > 0 && rapid.Bool().Draw(t, "faulty")
			if isFaulty[i] {
				part = withFault(t, part)
			}
			wanted = with(wanted, part)
		}

		after, d := reconcile(t, has, wanted, true)
		if err := validate.Create(after.request(), nil).Err(); err != nil {
			t.Fatalf("the link has new errors: %v", err)
		}
		withheld := slices.Concat(d.Unresolved, namesOf(d.Fixed))
		for _, p := range d.Invalid {
			withheld = append(withheld, p.Key)
		}
		for _, name := range withheld {
			if after[name] != has[name] {
				t.Fatalf("%s is withheld, but has changed", name)
			}
		}

		const creates = "auto.create.mirror.topics.enable"
		for name, value := range meant.part(newMirrorWays...) {
			if has[creates] == "" && after[creates] == "true" && after[name] != value {
				t.Fatalf("mirror topics are created without the wanted %s", name)
			}
		}

		for i, ways := range linkParts {
			now, old, target := after.part(ways...), has.part(ways...), meant.part(ways...)
			names := with(ways...)
			isHindered := isFaulty[i] || isFaulty[0] || len(d.Fixed) > 0 || i == 0 && meant["config.providers"] != "" // a reference is a placeholder
			isHindered = isHindered || names[creates] != "" && isFaulty[len(linkParts)-1]
			onlyStopsSyncs := !slices.ContainsFunc(slices.Collect(maps.Keys(names)), func(name string) bool {
				return now[name] == "true" || now[name] != old[name] && now[name] != "" && now[name] != target[name]
			})
			switch {
			case maps.Equal(now, target):
			case !isHindered:
				t.Fatalf("nothing hinders %v, but the link has %v", target, now)
			case !maps.Equal(now, old) && (i == 0 || !onlyStopsSyncs):
				t.Fatalf("the link has %v, a mixture of %v and %v", now, old, target)
			}
		}
	})
}

// From each way to get a password to each other, with each fault, the link has all of the old way or all of the wanted one.
func TestProvidersChangeWithTheirReferences(t *testing.T) {
	for _, ways := range providerWays {
		for i, has := range ways {
			for j, meant := range ways {
				if i == j {
					continue
				}
				if after, _ := reconcile(t, has, meant, false); !maps.Equal(after, meant) {
					t.Errorf("from %v the link has %v, want %v", has, after, meant)
				}

				check := func(wanted configSet, isTemplate bool) {
					if after, _ := reconcile(t, has, wanted, isTemplate); !maps.Equal(after, has) && !maps.Equal(after, meant) {
						t.Errorf("for %v the link has %v, a mixture with %v", wanted, after, has)
					}
				}
				check(meant, true)
				for name, value := range meant {
					if !strings.HasPrefix(name, "config.providers") && !strings.HasSuffix(name, "jaas.config") {
						continue
					}
					check(with(meant, configSet{name: "${VALUE}"}), true)
					check(with(meant, configSet{name: "[redacted]"}), false)
					if !strings.Contains(name, ".param.") { // a parameter may have any name
						misspelt := with(meant, configSet{name[:len(name)-1]: value})
						delete(misspelt, name)
						check(misspelt, false)
					}
				}
			}
		}
	}
}

// If all configs of a connection but its address have the prefix of another tool, none is reset.
func TestChangesKeepALoginWithOtherNames(t *testing.T) {
	for _, prefix := range []string{"consumer.", "source.", "source.cluster.", "src.consumer."} {
		wanted := configSet{"bootstrap.servers": plainConnection["bootstrap.servers"]}
		for _, name := range []string{"security.protocol", "sasl.mechanism", "sasl.jaas.config"} {
			wanted[prefix+name] = plainConnection[name]
		}
		if after, _ := reconcile(t, plainConnection, wanted, true); !maps.Equal(after, plainConnection) {
			t.Errorf("with %s the link has %v", prefix, after)
		}
	}
}

func TestChangesThatWait(t *testing.T) {
	withoutURL := maps.Clone(oauthConnection)
	delete(withoutURL, "sasl.oauthbearer.token.endpoint.url")
	for name, c := range map[string]struct {
		has, wanted configSet
		// changed has the configs that get another value.
		changed          configSet
		waiting, invalid string
	}{
		"another mode":            {plainConnection, configSet{"connection.mode": "INBOUND"}, nil, "bootstrap.servers:connection.mode", ""},
		"a new login":             {plainConnection, scramConnection, scramConnection, "", ""},
		"a login without its end": {plainConnection, with(scramConnection, configSet{"sasl.jaas.config": strings.TrimSuffix(scramLogin, ";")}), nil, "sasl.mechanism:sasl.jaas.config", "sasl.jaas.config"},
		"a login needs its URL":   {oauthConnection, withoutURL, nil, "", "sasl.oauthbearer.token.endpoint.url"},
		"an unknown prefix": {
			plainConnection, with(plainConnection, autoCreation, configSet{"cluster.link.prefix": "${PREFIX}"}), nil, "auto.create.mirror.topics.enable:cluster.link.prefix", "",
		},
		"misspelt filters of a sync that stops": {
			with(plainConnection, offsetSync), with(plainConnection, configSet{"consumer.offset.sync.enable": "false", "consumer.offset.group.filter": everyGroup}),
			configSet{"consumer.offset.sync.enable": "false"},
			"", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			after, d := reconcile(t, c.has, c.wanted, true)
			if want := with(c.has, c.changed); !maps.Equal(after, want) {
				t.Errorf("the link has %v, want %v", after, want)
			}
			if waiting, cause, _ := strings.Cut(c.waiting, ":"); d.WaitsFor[waiting] != cause {
				t.Errorf("these wait: %v, want %s", d.WaitsFor, c.waiting)
			}
			if len(d.Invalid) > 1 || len(d.Invalid) == 1 && d.Invalid[0].Key != c.invalid || len(d.Invalid) == 0 && c.invalid != "" {
				t.Errorf("these are invalid: %v, want %q", d.Invalid, c.invalid)
			}
		})
	}
}
