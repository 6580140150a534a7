package store_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// reconciler gives the link L of a cluster the wanted configs.
type reconciler struct {
	t       rapid.TB
	cluster *store.Cluster
	edition link.Edition
	// isTemplate is set if the wanted values may have placeholders.
	isTemplate bool
}

func newReconciler(t rapid.TB, edition link.Edition, created *link.CreateRequest) (reconciler, error) {
	c, err := store.New("here", newBackend(), &store.Options{Edition: edition})
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.CreateLink(context.Background(), "L", created, &store.CreateLinkOptions{SkipRemote: true})
	return reconciler{t: t, cluster: c, edition: edition}, err
}

func (r reconciler) compare(wanted *link.CreateRequest) *validate.Difference {
	var list link.List[link.LinkConfigData]
	reply := r.cluster.Do(context.Background(), store.Call{Operation: link.OpListConfigs, Link: "L"})
	if err := json.Unmarshal(reply.Body, &list); err != nil {
		r.t.Fatal(err)
	}
	return validate.Compare(list.Data, wanted, &validate.CompareOptions{Edition: r.edition, Literal: !r.isTemplate})
}

// converge sends changes, and checks that they are accepted and that no more are needed.
func (r reconciler) converge(wanted *link.CreateRequest, changes []link.ConfigChange) {
	if _, err := r.cluster.AlterLinkConfigs(context.Background(), "L", link.NewAlterConfigsRequest(changes...), nil); err != nil {
		r.t.Fatalf("the changes of %v are rejected: %v", namesOf(changes), err)
	}
	if again := r.compare(wanted); len(again.Changes())+len(again.Fixed)+len(again.Invalid) > 0 {
		r.t.Fatalf("after %v: changes %v, fixed %v, invalid %v", namesOf(changes), namesOf(again.Changes()), namesOf(again.Fixed), again.Invalid)
	}
}

func namesOf(changes []link.ConfigChange) (names []string) {
	for _, c := range changes {
		names = append(names, c.Name)
	}
	return names
}

func TestChangesOfCompareTakeOnePass(t *testing.T) {
	tls := []string{"security.protocol", "SSL", "ssl.truststore.type", "PEM"}
	for name, c := range map[string]struct {
		has, wants []string
		changed    string
	}{
		"a first login": {tls, []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", annsLogin}, "sasl.jaas.config"},
		"a private CA":  {tls, append([]string{"ssl.truststore.certificates", "${file:/etc/link:ca}"}, tls...), "ssl.truststore.certificates"},
		"a sync is switched off": {
			[]string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", everyGroup},
			[]string{"consumer.offset.sync.enable", "false", "consumer.offset.group.filters", everyGroup},
			"consumer.offset.group.filters",
		},
		"a sync is omitted": {[]string{"acl.sync.enable", "true", "acl.filters", everyACL}, []string{"acl.filters", everyACL}, "acl.filters"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := newReconciler(t, link.Edition{Product: link.Cloud}, fromB(c.has...))
			if err != nil {
				t.Fatal(err)
			}
			changes := r.compare(fromB(c.wants...)).Changes()
			if !slices.Contains(namesOf(changes), c.changed) {
				t.Errorf("the changes are %v", namesOf(changes))
			}
			r.converge(fromB(c.wants...), changes)
		})
	}
}

// drawWanted returns the body of a request that mixes the configs of two, has others, and may be damaged.
func drawWanted(t *rapid.T, created *link.CreateRequest) []byte {
	wanted := created.Clone()
	other := linktest.ConfigFor(created.Mode(), created.ConnectionMode()).Draw(t, "other configs")
	if rapid.Bool().Draw(t, "all others") {
		wanted.Configs = other
	}
	if rapid.IntRange(0, 3).Draw(t, "only some") == 3 {
		wanted.Configs = slices.DeleteFunc(slices.Clone(wanted.Configs), func(link.Config) bool { return rapid.Bool().Draw(t, "left out") })
	}

	keys := link.Keys()
	values := rapid.SampledFrom([]string{"false", "true", "", "7000", "x", "SSL", "PLAIN", "PEM", "${file:/etc/link:a}", "$X", "[redacted]", annsLogin, everyGroup})
	for range rapid.IntRange(0, 3).Draw(t, "edits") {
		var entry link.Config
		switch kind := rapid.IntRange(0, 5).Draw(t, "edit"); {
		case kind == 0 && len(other) > 0:
			entry = rapid.SampledFrom(other).Draw(t, "entry")
		case kind <= 2 && len(created.Configs) > 0:
			entry = link.NewConfig(rapid.SampledFrom(created.Configs).Draw(t, "entry").Name, values.Draw(t, "value"))
			entry.Null = kind == 2
		case kind == 3:
			entry = link.NewConfig(rapid.SampledFrom([]string{"my.key", "link.prefix", "dest.cluster.id", "a=b", "link_name", ""}).Draw(t, "name"), values.Draw(t, "value"))
		default:
			entry = link.NewConfig(keys[rapid.IntRange(0, len(keys)-1).Draw(t, "key")].Name, values.Draw(t, "value"))
		}
		wanted.Configs = slices.DeleteFunc(slices.Clone(wanted.Configs), func(c link.Config) bool { return c.Name == entry.Name })
		wanted.Configs = append(wanted.Configs, entry)
	}

	body := wanted.AppendJSON(nil)
	switch at := rapid.IntRange(0, len(body)-1).Draw(t, "place"); rapid.IntRange(0, 12).Draw(t, "damage") {
	case 8:
		return body[:at]
	case 9:
		return slices.Delete(body, at, at+1)
	case 10:
		body[at] = rapid.Byte().Draw(t, "byte")
	case 11:
		return bytes.Replace(body, []byte(`"value"`), []byte(`"vaule"`), 1)
	case 12:
		return []byte(rapid.SampledFrom([]string{`{}`, `[]`, `null`, `{"configs":null}`, `{"configs":[]}`, `{"configs":[null]}`, `{"data":[]}`}).Draw(t, "empty"))
	}
	return body
}

// For any link and any bytes as the wanted request, the changes of Compare are accepted. Unless it reports something as
// invalid or fixed, a second pass has none. It resets nothing for a request that can't be read, or that has no address.
//
// Compare assumes nothing about the server, so it passes on a value that only this library can't follow. Create finds those.
func TestCompareConvergesOnACluster(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 5000)
	editions := rapid.SampledFrom([]link.Edition{{}, {Product: link.Cloud}, {Product: link.Platform}})
	outcomes := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		created := linktest.CreateRequest().Draw(t, "created")
		r, err := newReconciler(t, editions.Draw(t, "edition"), created)
		if err != nil {
			t.Skip("the edition has no such link")
		}
		wanted := link.DecodeCreateRequest(drawWanted(t, created))

		d := r.compare(wanted)
		if !validate.ProblemsOf(wanted.Findings()).Valid() && (d.Invalid.Valid() || len(d.Reset) > 0) {
			t.Fatalf("findings %v, invalid %v, reset %v", wanted.Findings(), d.Invalid, namesOf(d.Reset))
		}
		if lacksAddress(wanted) && len(d.Reset) > 0 {
			t.Fatalf("a request without an address resets %v", namesOf(d.Reset))
		}
		if isChangeNotFollowed(d, wanted) {
			outcomes["not followed"]++
			return
		}
		if len(d.Invalid)+len(d.Fixed) > 0 {
			outcomes["invalid or fixed"]++
			if _, err := r.cluster.AlterLinkConfigs(context.Background(), "L", link.NewAlterConfigsRequest(d.Changes()...), nil); err != nil {
				t.Fatalf("the other changes, of %v, are rejected: %v", namesOf(d.Changes()), err)
			}
			return
		}

		changes := d.Changes()
		if slices.ContainsFunc(changes, isOfConnection) || rapid.Bool().Draw(t, "new secrets") {
			changes = append(changes, d.Hidden...)
		}
		r.converge(wanted, changes)
		outcomes["converged"]++
	})
	t.Log(outcomes)
}

func isChangeNotFollowed(d *validate.Difference, wanted *link.CreateRequest) bool {
	return slices.ContainsFunc(validate.Create(wanted, &validate.Options{Literal: true}), func(p validate.Problem) bool {
		return p.Code == "value-not-followed" && slices.Contains(namesOf(d.Changes()), p.Key)
	})
}

func lacksAddress(req *link.CreateRequest) bool {
	return slices.ContainsFunc(validate.Create(req, &validate.Options{Literal: true}), func(p validate.Problem) bool { return p.Code == "bootstrap-missing" })
}

func isOfConnection(c link.ConfigChange) bool {
	key, known := link.LookupKey(c.Name)
	return c.Name == "bootstrap.servers" || known && slices.Contains([]link.Category{link.CategorySecurity, link.CategoryLocalSecurity, link.CategoryOAuthKafka4}, key.Category)
}

// The time grows like the number of configs.
func BenchmarkAlterUnknownConfigs(b *testing.B) {
	for _, n := range []int{1000, 4000, 16000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			r, err := newReconciler(b, link.Edition{}, fromB())
			if err != nil {
				b.Fatal(err)
			}
			var changes []link.ConfigChange
			for i := range n {
				changes = append(changes, link.SetConfig(fmt.Sprint("my.key.", i), "1"))
			}
			for b.Loop() {
				_, _ = r.cluster.AlterLinkConfigs(b.Context(), "L", link.NewAlterConfigsRequest(changes...), &store.WriteOptions{ValidateOnly: true})
			}
		})
	}
}
