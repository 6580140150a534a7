package store_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

const (
	everyACL   = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
	everyGroup = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	// null stands for a config without a value.
	null = "null!"
)

// twoSteps creates a link with the configs a and changes it by b, and creates another with both at once.
// It returns the errors and warnings of the three requests, or false if a is rejected.
func twoSteps(t rapid.TB, a, b map[string]string) (first, change, once []string, ok bool) {
	ctx := context.Background()
	found := func(r store.LinkResult, _ error) (list []string) {
		for _, p := range r.Problems {
			if p.Severity != validate.SeverityInfo {
				list = append(list, string(p.Severity)+" "+string(p.Code)+" "+p.Key)
			}
		}
		slices.Sort(list)
		return list
	}
	create := func(configs map[string]string) (*store.Cluster, store.LinkResult, error) {
		c, err := store.New("lkc-aaaaa", memstore.New(nil), nil)
		if err != nil {
			t.Fatal(err)
		}
		req := &link.CreateRequest{SourceClusterID: "lkc-bbbbb"}
		if configs["bootstrap.servers"] == "" {
			req.Configs = append(req.Configs, link.NewConfig("bootstrap.servers", "b.example.com:9092"))
		}
		for _, name := range slices.Sorted(maps.Keys(configs)) {
			config := link.NewConfig(name, configs[name])
			if configs[name] == null {
				config = link.Config{Name: name, Null: true}
			}
			req.Configs = append(req.Configs, config)
		}
		result, err := c.CreateLink(ctx, "dr", req, &store.CreateLinkOptions{SkipRemote: true})
		return c, result, err
	}

	c, result, err := create(a)
	if err != nil {
		return nil, nil, nil, false
	}
	var changes []link.ConfigChange
	for _, name := range slices.Sorted(maps.Keys(b)) {
		changes = append(changes, link.SetConfig(name, b[name]))
	}
	change = found(c.AlterLinkConfigs(ctx, "dr", link.NewAlterConfigsRequest(changes...), nil))

	both := maps.Clone(a)
	maps.Copy(both, b)
	for enable, filters := range map[string]string{"acl.sync.enable": "acl.filters", "consumer.offset.sync.enable": "consumer.offset.group.filters"} {
		if _, kept := b[filters]; a[enable] == "true" && b[enable] == "false" && !kept {
			delete(both, filters) // as the change does
		}
	}
	_, atOnce, err := create(both)
	return found(result, nil), change, found(atOnce, err), true
}

func TestAlterSeesWhatIsStored(t *testing.T) {
	type configs = map[string]string
	for name, c := range map[string]struct{ a, b configs }{
		"other mechanism": {configs{"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", "sasl.jaas.config": annsLogin}, configs{"sasl.mechanism": "SCRAM-SHA-512"}},
		"empty login":     {configs{"sasl.mechanism": "PLAIN", "sasl.jaas.config": ""}, configs{"security.protocol": "SASL_SSL"}},
		"null login":      {configs{"sasl.mechanism": "PLAIN", "sasl.jaas.config": null}, configs{"security.protocol": "SASL_SSL"}},
		"null prefix":     {configs{"acl.filters": everyACL, "cluster.link.prefix": null}, configs{"acl.sync.enable": "true"}},
		"null filters":    {configs{"acl.filters": null}, configs{"acl.sync.enable": "true"}},
		"a third cluster": {configs{}, configs{"bootstrap.servers": "lkc-ccccc.eu-west-1.aws.private.confluent.cloud:9092"}},
	} {
		t.Run(name, func(t *testing.T) {
			first, change, once, ok := twoSteps(t, c.a, c.b)
			old := func(p string) bool { return slices.Contains(first, p) }
			if !ok || !slices.Equal(slices.DeleteFunc(change, old), slices.DeleteFunc(once, old)) {
				t.Errorf("create finds %q, alter finds %q", once, change)
			}
		})
	}
}

// create(A) and alter(B) find what create(A+B) finds, and alter finds nothing else. The exception is a link that already
// lacks its mechanism: a client may send the login first, and the mechanism next.
func TestAlterFindsWhatCreateFinds(t *testing.T) {
	const oauth = "org.apache.kafka.common.security.oauthbearer."
	const certificate = "-----BEGIN CERTIFICATE-----\nMIIDdzCCAl8wDQYJ\n-----END CERTIFICATE-----\n"
	values := map[string][]string{
		"bootstrap.servers": {"b.example.com:9092", "localhost:9092", "lkc-ccccc.eu-west-1.aws.private.confluent.cloud:9092"},
		"security.protocol": {"SASL_SSL", "SASL_SSL", "SSL", "SASL_PLAINTEXT", "PLAINTEXT", "$PROTOCOL"},
		"sasl.mechanism":    {"PLAIN", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI", ""},
		"sasl.jaas.config": {
			annsLogin, strings.Replace(annsLogin, "plain.Plain", "scram.Scram", 1), "", "x", "${file:/etc/login:jaas}", "[redacted]",
			oauth + `OAuthBearerLoginModule required clientId="a" clientSecret="blue-horse" extension_logicalCluster="lkc-ccccc";`,
		},
		"sasl.login.callback.handler.class":   {oauth + "OAuthBearerLoginCallbackHandler"},
		"sasl.oauthbearer.token.endpoint.url": {"https://idp.example.com/token", "idp"},
		"ssl.truststore.type":                 {"PEM", "JKS"},
		"ssl.truststore.certificates":         {certificate, "/etc/ca.pem", ""},
		"ssl.truststore.location":             {"/etc/trust.jks", "/etc/ca.pem"},
		"ssl.truststore.password":             {"blue-horse", ""},
		"ssl.keystore.type":                   {"PEM", "JKS"},
		"ssl.keystore.key":                    {certificate, ""},
		"ssl.keystore.location":               {"/etc/key.jks"},
		"ssl.keystore.password":               {"blue-horse", ""},
		"acl.sync.enable":                     {"true", "false"},
		"acl.filters":                         {everyACL, ""},
		"consumer.offset.sync.enable":         {"true", "false"},
		"consumer.offset.group.filters":       {everyGroup, "{"},
		"acl.sync.ms":                         {"5000", "5s"},
		"cluster.link.prefix":                 {"b.", ""},
	}
	keys := slices.Sorted(maps.Keys(values))

	rapid.Check(t, func(t *rapid.T) {
		a, b := map[string]string{}, map[string]string{}
		for _, key := range keys {
			likely := strings.HasPrefix(key, "sasl.") || key == "security.protocol"
			if n := rapid.IntRange(0, 7).Draw(t, key); n > 5 || (likely && n > 2) {
				a[key] = rapid.SampledFrom(values[key]).Draw(t, "value")
			} else if n == 2 && key != "bootstrap.servers" {
				a[key] = null
			}
		}
		for _, key := range rapid.SliceOfN(rapid.SampledFrom(keys), 1, 3).Draw(t, "changed") {
			if key != "cluster.link.prefix" { // its change has a warning of its own
				b[key] = rapid.SampledFrom(values[key]).Draw(t, "value")
			}
		}

		first, change, once, ok := twoSteps(t, a, b)
		for !ok { // make A valid by removing configs, so that no draw is lost
			delete(a, rapid.SampledFrom(slices.Sorted(maps.Keys(a))).Draw(t, "removed"))
			first, change, once, ok = twoSteps(t, a, b)
		}
		if slices.Contains(first, "warning sasl-mechanism-missing sasl.mechanism") {
			first = append(first, "error sasl-mechanism-missing-for-login sasl.mechanism")
		}
		missed := slices.ContainsFunc(once, func(p string) bool { return !slices.Contains(first, p) && !slices.Contains(change, p) })
		invented := slices.ContainsFunc(change, func(p string) bool { return !slices.Contains(once, p) })
		if missed || invented {
			t.Fatalf("A %q\nB %q\ncreate(A) finds %q\nalter(B) finds %q\ncreate(A+B) finds %q", a, b, first, change, once)
		}
	})
}

// Both halves of a pair that is reported valid can be created, the INBOUND one first, and are one link.
func TestValidPairsCanBeCreated(t *testing.T) {
	ids := []string{"east", "west"}
	modes := [][2][]string{
		{{"connection.mode", "INBOUND"}, {"link.mode", "SOURCE"}},
		{{"link.mode", "BIDIRECTIONAL"}, {"link.mode", "BIDIRECTIONAL"}},
		{{"link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND"}, {"link.mode", "BIDIRECTIONAL"}},
	}
	slips := [][]string{
		{"link.mode", "DESTINATION"},
		{"link.mode", "SOURCE"},
		{"link.mode", "$MODE"},
		{"connection.mode", "INBOUND"},
		{"cluster.link.prefix", "p."},
		{"cluster.link.prefix", "<site>"},
		{"acl.sync.ms", "$PERIOD"},
	}

	valid := 0
	rapid.Check(t, func(t *rapid.T) {
		var halves [2]*validate.Definition
		var clusters [2]*store.Cluster
		mode := rapid.SampledFrom(modes).Draw(t, "modes")
		for i, id := range ids {
			configs := slices.Concat([]string{"bootstrap.servers", ids[1-i] + ".example.com:9092"}, mode[i])
			if rapid.IntRange(0, 7).Draw(t, "slip") == 7 {
				configs = append(configs, rapid.SampledFrom(slips).Draw(t, "config")...)
			}
			req := link.NewCreateRequest(configs...)
			for _, member := range []*string{&req.SourceClusterID, &req.DestinationClusterID, &req.RemoteClusterID} {
				if rapid.IntRange(0, 2).Draw(t, "has the member") == 2 {
					*member = rapid.SampledFrom([]string{ids[1-i], ids[1-i], id, "north", "$CLUSTER", "a/b"}).Draw(t, "id")
				}
			}
			name := rapid.SampledFrom([]string{"dr", "dr", "dr", "dr", "dr", "DR", "$NAME"}).Draw(t, "name")
			halves[i] = &validate.Definition{Request: req, Options: validate.Options{Name: name, LocalCluster: id, Literal: true}}

			var err error
			other := dialFunc(func(store.Link) (store.Peer, error) { return clusters[1-i], nil })
			if clusters[i], err = store.New(id, memstore.New(nil), &store.Options{Dialer: other}); err != nil {
				t.Fatal(err)
			}
		}

		order := rapid.Permutation([]int{0, 1}).Draw(t, "order of the arguments")
		shape, problems := validate.CheckPair(halves[order[0]], halves[order[1]])
		if !problems.Valid() || shape == validate.TwoDestinationInitiated { // those are two links, which may lead anywhere
			return
		}

		valid++
		if halves[order[1]].Request.ConnectionMode() == link.ConnectionInbound {
			slices.Reverse(order)
		}
		var created [2]store.LinkResult
		for _, i := range order {
			var err error
			if created[i], err = clusters[i].CreateLink(t.Context(), halves[i].Name, halves[i].Request, nil); err != nil {
				t.Fatalf("%s: %v\neast: %+v\nwest: %+v", ids[i], err, halves[0], halves[1])
			}
		}
		if halves[0].Name == halves[1].Name && created[0].ID != created[1].ID {
			t.Fatalf("the halves have the ids %s and %s", created[0].ID, created[1].ID)
		}
	})
	t.Logf("%d pairs were valid", valid)
	if valid == 0 {
		t.Error("no pair was valid")
	}
}
