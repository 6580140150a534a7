package validate_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestKeysFor(t *testing.T) {
	for _, c := range []struct{ mode, connection, edition, key, want string }{
		{"DESTINATION", "OUTBOUND", "", "bootstrap.servers", "required bootstrap-missing false "},
		{"DESTINATION", "OUTBOUND", "", "link.mode", "allowed  true immutable-key"},
		{"SOURCE", "OUTBOUND", "", "link.mode", "required  true immutable-key"},
		{"SOURCE", "OUTBOUND", "", "acl.sync.enable", "ignored  false "},
		{"DESTINATION", "INBOUND", "", "ssl.keystore.password", "ignored  false "},
		{"BIDIRECTIONAL", "OUTBOUND", "", "consumer.group.prefix.enable", "rejected group-prefix-bidirectional false "},
		{"DESTINATION", "OUTBOUND", "", "cluster.link.prefix", "allowed  false immutable-prefix"},
		{"DESTINATION", "OUTBOUND", "platform:7.9", "cluster.link.prefix", "allowed  true immutable-key"},
		{"DESTINATION", "OUTBOUND", "platform:7.4", "mirror.start.offset.spec", "unknown key-too-new false "},
		{"DESTINATION", "OUTBOUND", "cloud", "request.timeout.ms", "unknown cloud-read-only-key true cloud-read-only-change"},
		{"BIDIRECTIONAL", "INBOUND", "", "cluster.link.id", "rejected link-id-on-inbound false immutable-key-likely"},
		{"DESTINATION", "OUTBOUND", "", "sasl.login.class", "allowed  false "},
		{"SOURCE", "INBOUND", "", "", "source-inbound"},
		{"BIDIRECTIONAL", "OUTBOUND", "platform:7.4", "", "bidirectional-too-old"},
	} {
		t.Run(fmt.Sprint(c.mode, " ", c.connection, " ", c.edition, " ", c.key), func(t *testing.T) {
			edition, _ := link.ParseEdition(c.edition)
			keys, err := validate.KeysFor(link.Mode(c.mode), link.ConnectionMode(c.connection), edition)
			var got string
			if p, ok := errors.AsType[*validate.Problem](err); ok {
				got = string(p.Code)
			} else if i := slices.IndexFunc(keys, func(u validate.KeyUse) bool { return u.Key.Name == c.key }); i >= 0 {
				got = fmt.Sprintf("%s %s %t %s", keys[i].Use, keys[i].Rule, keys[i].Fixed, keys[i].ChangeRule)
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// allEditions returns each product, each type of Confluent Cloud, and each release in which a rule may change.
func allEditions() []link.Edition {
	all := []link.Edition{{}, {Product: link.Cloud}, {Product: link.Platform}, {Product: link.Kafka}, {Product: link.MSK}}
	for _, kind := range []link.ClusterType{link.Basic, link.Standard, link.Enterprise, link.Dedicated, link.Freight} {
		all = append(all, link.Edition{Product: link.Cloud, Type: kind})
	}
	for major := 6; major <= 8; major++ {
		for minor := range 10 {
			all = append(all, link.Edition{Product: link.Platform, Major: major, Minor: minor})
		}
	}
	return all
}

// Each key, on each half of each edition, does with Create and Alter what its KeyUse says.
func TestKeysForAgreesWithTheRules(t *testing.T) {
	for i, edition := range allEditions() {
		if i >= 3 && !testsize.Includes(i, 14) {
			continue
		}
		for _, mode := range link.Modes() {
			for _, connection := range link.ConnectionModes() {
				t.Run(fmt.Sprint(edition, " ", mode, " ", connection), func(t *testing.T) {
					least := requestToEast("link.mode", string(mode), "connection.mode", string(connection))
					keys, err := validate.KeysFor(mode, connection, edition)
					if created := createOn(edition, least); created.Valid() != (err == nil) {
						t.Fatalf("Create returns %v, but KeysFor %v", created, err)
					}
					if err == nil && len(keys) != len(link.Keys()) {
						t.Fatalf("got %d keys, want %d", len(keys), len(link.Keys()))
					}
					for _, u := range keys {
						checkRequired(t, &u, least, edition)
						for _, value := range slices.Concat(u.Key.Values, []string{otherValue(&u.Key)}) {
							checkFixed(t, &u, least, value, edition)
						}
						checkRejected(t, &u, least, edition)
					}
				})
			}
		}
	}
}

// KeysFor looks at the smallest half of its kind. Its results must hold beside any other configs too.
func TestKeysForHoldsForDrawnHalves(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 2000)
	editions := slices.DeleteFunc(allEditions(), func(e link.Edition) bool {
		return !createOn(e, requestToEast()).Valid() || e.Before(7, 0)
	})
	rapid.Check(t, func(t *rapid.T) {
		edition := rapid.SampledFrom(editions).Draw(t, "edition")
		half := linktest.CreateRequestFor(edition).Draw(t, "half")
		keys, err := validate.KeysFor(half.Mode(), half.ConnectionMode(), edition)
		if err != nil {
			t.Fatal(err)
		}
		for _, u := range keys {
			if u.Use == validate.UseRequired {
				checkRequired(t, &u, half, edition)
			}
			if u.Use == validate.UseRejected {
				checkRejected(t, &u, half, edition)
			}
			checkFixed(t, &u, half, otherValue(&u.Key), edition)
		}
	})
}

func createOn(edition link.Edition, request *link.CreateRequest) validate.Problems {
	draft, _ := validate.Cluster{ID: "local", Edition: edition}.Create(request, link.Query{LinkName: "dr"}, link.ID{1}) // Problems has the error
	return draft.Problems
}

// otherValue returns a well-formed value that is not the default.
func otherValue(key *link.Key) string {
	if example := key.Example(); example != "" && example != key.Default {
		return example
	}
	if key.Type == link.TypeClass {
		return "org.example.Other"
	}

	number, err := strconv.Atoi(key.Default)
	switch {
	case err != nil:
		return key.Default + "2" // a text, or a fraction
	case key.Bounds.HasMax && float64(number) == key.Bounds.Max:
		return strconv.Itoa(number - 1)
	}
	return strconv.Itoa(number + 1)
}

func withoutKey(request *link.CreateRequest, name string) *link.CreateRequest {
	request = request.Clone()
	request.Configs = slices.DeleteFunc(request.Configs, func(c link.Config) bool { return c.Name == name })
	return request
}

func checkRequired(t rapid.TB, u *validate.KeyUse, half *link.CreateRequest, edition link.Edition) {
	without := withoutKey(half, u.Key.Name)
	isAnotherKind := without.Mode() != half.Mode() || without.ConnectionMode() != half.ConnectionMode()
	if isNeeded := isAnotherKind || !createOn(edition, without).Valid(); isNeeded != (u.Use == validate.UseRequired) {
		t.Errorf("%s is %s, but the half needs it: %t", u.Key.Name, u.Use, isNeeded)
	}
}

// checkRejected checks that a key is rejected if, and only if, Create finds an error in each value but the default.
func checkRejected(t rapid.TB, u *validate.KeyUse, half *link.CreateRequest, edition link.Edition) {
	if u.Use != validate.UseRejected && half.Lookup(u.Key.Name) != nil {
		return
	}

	isAlwaysAnError := true
	for _, value := range slices.Concat(u.Key.Values, []string{otherValue(&u.Key)}) {
		with := withoutKey(half, u.Key.Name)
		with.Configs = append(with.Configs, link.NewConfig(u.Key.Name, value))
		hasError := slices.ContainsFunc(createOn(edition, with), func(p validate.Problem) bool {
			return p.Severity == validate.SeverityError && p.Key == u.Key.Name && (u.Use != validate.UseRejected || p.Code == u.Rule)
		})
		isAlwaysAnError = isAlwaysAnError && (hasError || value == u.Key.Default)
	}
	if isAlwaysAnError != (u.Use == validate.UseRejected) {
		t.Errorf("%s is %s, but each of its values is an error: %t", u.Key.Name, u.Use, isAlwaysAnError)
	}
}

func checkFixed(t rapid.TB, u *validate.KeyUse, half *link.CreateRequest, value string, edition link.Edition) {
	if present, _ := half.Value(u.Key.Name); value == cmp.Or(present, u.Key.Default) {
		return
	}

	change := link.NewAlterConfigsRequest(link.SetConfig(u.Key.Name, value))
	draft, _ := validate.Cluster{ID: "local", Edition: edition}.Alter(validate.Identity{Name: "dr"}, half.Configs, change, link.Query{}) // Problems has the error
	isFixed := slices.ContainsFunc(draft.Problems, func(p validate.Problem) bool {
		return p.Code == "immutable-key" || p.Code == "cloud-read-only-change"
	})
	hasRule := slices.ContainsFunc(draft.Problems, func(p validate.Problem) bool { return p.Code == u.ChangeRule })
	if isFixed != u.Fixed || hasRule != (u.ChangeRule != "") {
		t.Errorf("%s has Fixed %t and ChangeRule %q, but for the value %q, Alter returns %v", u.Key.Name, u.Fixed, u.ChangeRule, value, draft.Problems)
	}
}
