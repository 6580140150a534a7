package validate_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// linkParts are groups of configs from which links are drawn. Some contradict each other.
var linkParts = []configLines{
	bothWays, fileProvider, remoteLogin, localLogin, offsetSync,
	keystoreFile.with("ssl.keystore.password=h6Wq3j"),
	{"bootstrap.servers=b.example.com:9092"},
	{"link.mode=SOURCE"},
	{"connection.mode=INBOUND"},
	{"remote.link.connection.mode=INBOUND"},
	{"sasl.jaas.config=" + referringLogin},
	{"acl.sync.enable=true", "acl.filters=" + everyACL},
	{"cluster.link.prefix=a.", "consumer.group.prefix.enable=true"},
	{"metadata.max.age.ms=60000", "request.timeout.ms=60000"},
	{"client.id=" + fileReference},
	{"security.protocl=SSL"},
	{"own.option=1"},
}

// drawnComparison has a link, and a request that differs from it in a few configs.
type drawnComparison struct {
	existing []link.Config
	wanted   *link.CreateRequest
	opts     *validate.CompareOptions
}

func drawComparison(t *rapid.T) drawnComparison {
	parts := rapid.SliceOfN(rapid.SampledFrom(linkParts), 0, 4)
	existing := configLines{"bootstrap.servers=a.example.com:9092"}.with(slices.Concat(parts.Draw(t, "existing")...)...)

	var wanted configLines
	for _, line := range existing.with(slices.Concat(parts.Draw(t, "added")...)...) {
		name, _, _ := strings.Cut(line, "=")
		switch rapid.IntRange(0, 19).Draw(t, name) {
		case 10, 11: // it is left out
		case 12:
			wanted = append(wanted, name+"=${X}")
		case 13:
			wanted = append(wanted, name+"=not valid")
		default:
			wanted = append(wanted, line)
		}
	}

	opts := &validate.CompareOptions{Partial: rapid.Bool().Draw(t, "partial")}
	opts.Edition.Product = rapid.SampledFrom([]link.Product{"", link.Cloud, link.Platform}).Draw(t, "product")
	return drawnComparison{existing.request().Configs, wanted.request(), opts}
}

func (c drawnComparison) compare() *validate.Difference {
	return validate.Compare(validate.ListConfigs(c.existing, c.opts.Edition), c.wanted, c.opts)
}

func TestTheListsOfADifferenceAreSortedAndDisjoint(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawComparison(t).compare()

		listOf, lastOf := map[string]string{}, map[string]string{}
		for _, entry := range listsOf(d) {
			list, name, _ := strings.Cut(entry, " ")
			if listOf[name] != "" || name < lastOf[list] {
				t.Fatalf("%s is repeated or out of order in %q", name, listsOf(d))
			}
			listOf[name], lastOf[list] = list, name
		}
		for _, name := range d.Unlisted {
			if listOf[name] != "unresolved" || d.WaitsFor[name] != "" {
				t.Fatalf("%s is unlisted, but the lists are %q, and it waits for %q", name, listsOf(d), d.WaitsFor[name])
			}
		}
		for name, cause := range d.WaitsFor {
			if listOf[name] != "unresolved" || cause == name || slices.Contains([]string{"set", "reset", "hidden"}, listOf[cause]) {
				t.Fatalf("%s waits for %s, but the lists are %q", name, cause, listsOf(d))
			}
		}
	})
}

func TestAnInvalidChangePointsIntoTheWantedRequest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawComparison(t)
		sent := link.DecodeCreateRequest(c.wanted.AppendJSON(nil))

		for _, p := range c.compare().Invalid {
			want := link.ConfigsPointer
			if entry := sent.Lookup(p.Key); entry != nil {
				want = entry.ValuePointer()
			}
			if p.Pointer != want {
				t.Fatalf("%s of %s points at %q, want %q", p.Code, p.Key, p.Pointer, want)
			}
		}
	})
}

// Whatever is withheld, the service accepts the other changes. Sending them again and again changes nothing more.
func TestTheChangesOfADifferenceAreAcceptedAndEnd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawComparison(t)
		d := c.compare()
		if len(d.Changes()) == 0 {
			return
		}

		// A client knows no more of the link than its listing shows.
		current := &validate.Current{}
		for _, listed := range validate.ListConfigs(c.existing, c.opts.Edition) {
			switch {
			case listed.Source != link.SourceDynamicClusterLink:
			case listed.Value == nil:
				current.Configs = append(current.Configs, link.Config{Name: listed.Name, Null: true})
			default:
				current.Configs = append(current.Configs, link.NewConfig(listed.Name, *listed.Value))
			}
		}
		if err := validate.Alter(current, link.NewAlterConfigsRequest(d.Changes()...), &validate.Options{Edition: c.opts.Edition}).Err(); err != nil {
			t.Fatalf("the changes of %q are rejected: %v", listsOf(d), err)
		}

		c.existing = validate.ApplyChanges(c.existing, d.Changes())
		if again := c.compare(); len(again.Changes()) > 0 {
			t.Fatalf("after %q there are %q", listsOf(d), listsOf(again))
		}
	})
}
