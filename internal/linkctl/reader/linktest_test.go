package reader_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// texts lists the configs of a request in one order, without those that a
// format adds of itself.
func texts(r *link.CreateRequest, but ...string) []string {
	list := make([]string, 0, len(r.Configs))
	for _, c := range r.Configs {
		if !slices.Contains(but, c.Name) {
			list = append(list, fmt.Sprintf("%s=%q %v", c.Name, c.Value.Reveal(), c.Null))
		}
	}
	slices.Sort(list)
	return list
}

// asCFKHasIt returns a request with the spellings that typed fields of Kubernetes leave: those of booleans, protocols
// and filters.
func asCFKHasIt(r *link.CreateRequest) *link.CreateRequest {
	r = r.Clone()
	for i, c := range r.Configs {
		value := c.Value.Reveal()
		switch key, _ := link.LookupKey(c.Name); {
		case key.Type == link.TypeBoolean, strings.HasSuffix(c.Name, "security.protocol"):
			value = strings.ToLower(value)
		case key.Type == link.TypeJSON:
			value = filterWord.ReplaceAllStringFunc(filterLayout.ReplaceAllString(value, "$1"), strings.ToLower)
		}
		r.Configs[i].Value = link.NewSecret(value)
	}
	return r
}

var (
	filterLayout = regexp.MustCompile(`\n\s*|(":) `)
	filterWord   = regexp.MustCompile(`"(\w+Type|operation)":"\w+"`)
)

// changedByCommand returns the configs whose values the confluent command can't be given. Each must be reported as lost.
func changedByCommand(t *rapid.T, r *link.CreateRequest, lost []reader.Loss) []string {
	var names []string
	for _, l := range lost {
		if c := r.Lookup(l.Key); c != nil {
			if !strings.ContainsAny(c.Value.Reveal(), "\\\r") {
				t.Fatalf("lost without need: %v", l)
			}
			names = append(names, l.Key)
		}
	}
	return names
}

// refusedByProvider reports whether the Terraform provider refuses a config, by its name.
func refusedByProvider(config string) bool {
	name, _, _ := strings.Cut(config, "=")
	accepted := "acl.filters acl.sync.enable acl.sync.ms auto.create.mirror.topics.enable auto.create.mirror.topics.filters cluster.link.prefix " +
		"consumer.group.prefix.enable consumer.offset.group.filters consumer.offset.sync.enable consumer.offset.sync.ms mirror.start.offset.spec topic.config.sync.include topic.config.sync.ms"
	return !slices.Contains(strings.Fields(accepted), name)
}

// TestRoundTripOfValidRequests writes requests that are right and reads them
// again: the test lists what each format loses.
func TestRoundTripOfValidRequests(t *testing.T) {
	testsize.Checks(t, 20)
	testsize.Soak(t, 1000)
	// Added: a mode that the tool always says.
	added := map[reader.Format][]string{
		reader.Terraform: {"link.mode", "connection.mode", "remote.link.connection.mode", "bootstrap.servers"},
		reader.CLI:       {"link.mode"},
	}
	for _, f := range reader.Formats() {
		t.Run(string(f), func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				r := linktest.CreateRequest().Draw(t, "request")
				item := reader.Item{Name: linktest.Name().Draw(t, "name"), NameGiven: true, Request: r}
				data, lost, err := reader.Write(&item, f)
				if err != nil {
					t.Fatal(err)
				}
				items := reader.ReadFile("f", data, f).Links()
				if len(items) != 1 {
					t.Fatalf("%d items in\n%s", len(items), data)
				}
				is := items[0].Request
				for _, x := range items[0].Findings {
					// What the provider misses and never changes is the request's.
					if x.Code != codes.MissingField && x.Code != codes.FixedByTool {
						t.Fatalf("%v in\n%s", x, data)
					}
				}
				got, want := texts(is, added[f]...), texts(r, added[f]...)
				switch f {
				case reader.Terraform:
					got, want = slices.DeleteFunc(got, refusedByProvider), slices.DeleteFunc(want, refusedByProvider)
				case reader.CFK:
					got, want = texts(asCFKHasIt(is)), texts(asCFKHasIt(r))
				case reader.CLI:
					but := append(changedByCommand(t, r, lost), added[f]...)
					got, want = texts(is, but...), texts(r, but...)
				}
				if !slices.Equal(got, want) {
					t.Fatalf("%s\ngot  %q\nwant %q\nlost %v", data, got, want, lost)
				}
				if f == reader.Properties {
					return
				}
				if items[0].Name != item.Name || is.SourceClusterID != r.SourceClusterID || is.DestinationClusterID != r.DestinationClusterID ||
					is.RemoteClusterID != r.RemoteClusterID {
					t.Fatalf("name or id differs in\n%s", data)
				}
				if said := is.ClusterLinkID == r.ClusterLinkID; said != (f == reader.JSON || r.ClusterLinkID == "") {
					t.Fatalf("link id said: %v", said)
				}
			})
		})
	}
}
