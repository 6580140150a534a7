package clustertest_test

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// beforeAFailback returns clusters after a failover of orders on west. East has 4 records that west lacks, and a mirror
// topic could be made of prices. The link "spare" on west is unused.
func beforeAFailback(t *testing.T) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.Link("spare", "east", "west", "link.mode", "DESTINATION", "topic.config.sync.include", "cleanup.policy")
	w.CreateTopic("east", "orders", 1)
	w.CreateTopic("east", "prices", 1)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.Cut("east", "west")
	w.Produce("east", "orders", 4)
	w.Alter("west", "dr", "orders", link.Failover)
	w.Settle()
	w.Heal("east", "west")
	w.Settle()
	return w
}

func TestNoWishForADryRunChangesAnything(t *testing.T) {
	const synced = "topic.config.sync.include"
	restore := link.Operation(link.TruncateAndRestore)
	for name, c := range map[string]struct {
		cluster string
		call    store.Call
		// members are those of the body, without a wish.
		members   string
		hasDryRun bool
	}{
		"a restore":      {"east", store.Call{Operation: restore, Link: "dr"}, `"mirror_topic_names":["orders"],`, true},
		"a new link":     {"west", store.Call{Operation: link.OpCreateLink}, `"configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}],`, true},
		"a deletion":     {"west", store.Call{Operation: link.OpDeleteLink, Link: "spare"}, "", true},
		"a batch":        {"west", store.Call{Operation: link.OpAlterConfigs, Link: "spare"}, `"data":[{"name":"` + synced + `","operation":"DELETE"}],`, true},
		"a config":       {"west", store.Call{Operation: link.OpAlterConfig, Link: "spare", Config: synced}, `"value":"retention.ms",`, false},
		"a reset":        {"west", store.Call{Operation: link.OpResetConfig, Link: "spare", Config: synced}, "", false},
		"a mirror topic": {"west", store.Call{Operation: link.OpCreateMirror, Link: "dr"}, `"source_topic_name":"prices",`, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := beforeAFailback(t)
			send := func(query, wish string, isAccepted bool) {
				t.Helper()
				call := c.call
				values, err := url.ParseQuery("link_name=new&" + query)
				if err != nil {
					t.Fatal(err)
				}
				call.Query, call.Body = values, []byte("{"+strings.TrimSuffix(c.members+wish, ",")+"}")
				reply := w.Cluster(c.cluster).Do(t.Context(), call)
				if isAccepted && reply.Err != nil || !isAccepted && (reply.Status != 400 || !strings.Contains(string(reply.Body), "dry run")) {
					t.Errorf("with ?%s and %s, the answer is %d %s; want it accepted: %t", query, wish, reply.Status, reply.Body, isAccepted)
				}
			}
			for _, query := range []string{"validateOnly=true", "dry_run=true", "dry-run", "dryRun=All", "validate_only=false&validate_only=true", "x=1?validate_only=true"} {
				send(query, "", false)
			}
			for _, wish := range []string{`"dry_run":true`, `"validateOnly" : "true"`, `"dry-run":1`, `"options":{"a":[1],"dry_run":true}`} {
				send("", wish, false)
				send("validate_only=false", wish, false)
				send("validate_only=true", wish, c.hasDryRun)
			}
			send("validate_only=true&dry_run=true", "", c.hasDryRun)
			send("validate_only=true", `"validate_only":true`, c.hasDryRun)
			send("", `"validate_only":true`, c.call.Operation == link.OpAlterConfigs)

			w.Settle()
			stored := link.CreateRequest{Configs: w.LinkConfigs("west", "spare")}
			list, _ := stored.Value(synced)
			_, err := w.Cluster("west").GetLink(t.Context(), "new")
			end, topics := w.EndOffsets("east", "orders")[0], w.Topics("west")
			if end != 104 || list != "cleanup.policy" || slices.Contains(topics, "prices") || !errors.Is(err, store.ErrLinkNotFound) {
				t.Errorf("something has changed: orders ends at %d, the list is %q, west has %v, and the new link the error %v", end, list, topics, err)
			}
		})
	}
}

func TestAFailoverThatAsksForNoDryRunIsAccepted(t *testing.T) {
	for _, no := range []string{`false`, `"false"`, `"False"`, `null`, `0`, `"no"`} {
		w := clustertest.NewT(t, "east", "west")
		w.Link("dr", "east", "west")
		w.CreateTopic("east", "orders", 1)
		w.Mirror("west", "dr", "orders")
		w.Settle()

		reply := w.Cluster("west").Do(t.Context(), store.Call{
			Operation: link.Operation(link.Failover), Link: "dr", Query: url.Values{"dry_run": {strings.Trim(no, `"`)}},
			Body: []byte(`{"mirror_topic_names":["orders"],"validate_only":` + no + `}`),
		})
		w.Settle()
		if got := w.Partitions("west", "orders")[0].Status; reply.Err != nil || got != link.MirrorStopped {
			t.Errorf("with %s, the error is %v and the topic is %s, want STOPPED", no, reply.Err, got)
		}
	}
}
