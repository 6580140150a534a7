package store_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

const scramLogin = `org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="made-up";`

// withLinkL returns a cluster whose link L was created by a request.
func withLinkL(t *testing.T, req *link.CreateRequest) *store.Cluster {
	t.Helper()
	c, _ := standalone(t, store.Options{})
	if _, err := c.CreateLink(t.Context(), "L", req, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		t.Fatal(err)
	}
	return c
}

func listingsOfL(t *testing.T, c *store.Cluster) *store.Listings {
	t.Helper()
	links := c.Do(t.Context(), store.Call{Operation: link.OpListLinks})
	configs := c.Do(t.Context(), store.Call{Operation: link.OpListConfigs, Link: "L"})
	return listed(t, string(links.Body), string(configs.Body))
}

func copyByListings(t *testing.T, l *store.Listings) *store.Cluster {
	t.Helper()
	c, _ := standalone(t, store.Options{})
	if _, err := c.ImportListings(t.Context(), l); err != nil {
		t.Fatal(err)
	}
	return c
}

func copyByExport(t *testing.T, original *store.Cluster) *store.Cluster {
	t.Helper()
	c, _ := standalone(t, store.Options{})
	if err := c.Import(t.Context(), strings.NewReader(export(t, original, nil))); err != nil {
		t.Fatal(err)
	}
	return c
}

// A copy lacks the values of secrets, but knows which are set. So it accepts and rejects what its original does.
func TestImportedSecretCountsAsSet(t *testing.T) {
	scram := fromB("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", scramLogin)
	keystore := fromB("security.protocol", "SSL", "ssl.keystore.location", "/etc/old.jks", "ssl.keystore.password", "made-up")
	pem := fromB("security.protocol", "SSL", "ssl.keystore.type", "PEM",
		"ssl.keystore.key", "${file:/etc/link:key}", "ssl.keystore.certificate.chain", "${file:/etc/link:chain}")
	nullLogin := fromB("sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config")

	for name, c := range map[string]struct {
		created  *link.CreateRequest
		change   link.ConfigChange
		accepted bool
	}{
		"another mechanism":    {scram, link.SetConfig("sasl.mechanism", "SCRAM-SHA-512"), true},
		"another keystore":     {keystore, link.SetConfig("ssl.keystore.location", "/etc/new.jks"), true},
		"the key alone":        {pem, link.SetConfig("ssl.keystore.key", "${file:/etc/link:key}"), true},
		"the chain alone":      {pem, link.SetConfig("ssl.keystore.certificate.chain", "${file:/etc/link:chain}"), true},
		"the login is deleted": {scram, link.DeleteConfig("sasl.jaas.config"), false},
		"the login was null":   {nullLogin, link.SetConfig("security.protocol", "SASL_SSL"), false},
	} {
		t.Run(name, func(t *testing.T) {
			original := withLinkL(t, c.created)
			for kind, cluster := range map[string]*store.Cluster{
				"the original":             original,
				"the copy of its listings": copyByListings(t, listingsOfL(t, original)),
				"the copy of its export":   copyByExport(t, original),
				"the copy of a copy":       copyByExport(t, copyByExport(t, original)),
			} {
				_, err := cluster.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(c.change), nil)
				if (err == nil) != c.accepted {
					t.Errorf("%s answers: %v", kind, err)
				}
			}
		})
	}
}

func TestImportedNullIsUnknown(t *testing.T) {
	l := listingsOfL(t, withLinkL(t, fromB("acl.filters", everyACL)))
	i := slices.IndexFunc(l.Configs, func(d link.LinkConfigData) bool { return d.Name == "acl.filters" })
	l.Configs[i].Value = nil

	enable := link.NewAlterConfigsRequest(link.SetConfig("acl.sync.enable", "true"))
	result, err := copyByListings(t, l).AlterLinkConfigs(t.Context(), "L", enable, nil)
	if err != nil || len(result.Problems) > 0 {
		t.Errorf("the filters count as missing: %v, %v", result.Problems, err)
	}
}

func TestNullInARequestSetsNothing(t *testing.T) {
	c := withLinkL(t, fromB("sasl.jaas.config"))
	d, err := read[link.LinkConfigData](t.Context(), c, store.Call{Operation: link.OpGetConfig, Link: "L", Config: "sasl.jaas.config"})
	if err != nil || !d.IsDefault || d.Source != link.SourceDefault {
		t.Errorf("the login has the source %s: %v", d.Source, err)
	}
}
