package clustertest_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// allBut returns a filter that selects all names but one.
func allBut(member, name string) string {
	return fmt.Sprintf(`{%q:[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"},{"name":%q,"patternType":"LITERAL","filterType":"EXCLUDE"}]}`, member, name)
}

func TestLegalTopicNameInAFilter(t *testing.T) {
	for _, name := range []string{"payments", "customers.redacted", "change-messages", "app.todo.events", "tba"} {
		for filterType, want := range map[string][]string{"INCLUDE": {"orders", name}, "EXCLUDE": {"orders"}} {
			t.Run(filterType+" "+name, func(t *testing.T) {
				filter := strings.Replace(allBut("topicFilters", name), "EXCLUDE", filterType, 1)
				w := oneWay(t, "auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", filter)
				w.CreateTopic("east", "orders", 1)
				w.CreateTopic("east", name, 1)
				w.Settle()

				if got := w.Topics("west"); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
					t.Errorf("west has the topics %q, want %q", got, want)
				}
			})
		}
	}
}

func TestLegalGroupNameDoesNotHoldUpAPromotion(t *testing.T) {
	for _, excluded := range []string{"change-metrics", "$Default"} {
		t.Run(excluded, func(t *testing.T) {
			w := oneWay(t, "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allBut("groupFilters", excluded))
			w.CreateTopic("east", "orders", 1)
			w.Produce("east", "orders", 5)
			w.CommitOffsets("east", "billing", "orders", 3)
			w.CommitOffsets("east", excluded, "orders", 4)
			w.Mirror("west", "dr", "orders")

			w.Alter("west", "dr", "orders", link.Promote)
			w.Eventually("west", "orders", link.MirrorStopped)
			if got := w.Groups("west"); !slices.Equal(got, []string{"billing"}) {
				t.Errorf("west has the groups %q, want only billing", got)
			}
		})
	}
}

func TestPlaceholderInAFilterStopsItsTask(t *testing.T) {
	w := withStoredLink(t, "placeholder-in-a-topic")
	w.Settle()
	if got := w.Topics("west"); len(got) != 0 {
		t.Errorf("west has the topics %q, one of which was to be excluded", got)
	}

	reply := w.Cluster("west").Do(t.Context(), store.Call{Operation: link.OpGetLink, Link: "placeholder-in-a-topic", Query: map[string][]string{"include_tasks": {"true"}}})
	body := string(reply.Body)
	if !strings.Contains(body, "MISCONFIGURATION_ERROR") || !strings.Contains(body, "entry 2 can't be read") || strings.Contains(body, "${TOPIC}") {
		t.Errorf("the link is %s, want an error with the entry's number and without its text", body)
	}
}

func TestNamesOfANewMirrorTopicAreNoTemplates(t *testing.T) {
	w := oneWay(t)
	w.CreateTopic("east", "bills", 1)
	create := func(source, mirror string) error {
		_, err := w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: source, MirrorTopicName: mirror}, nil)
		return err
	}

	for _, illegal := range []string{"${TOPIC}", "../../tba"} {
		if err := create(illegal, ""); !errors.Is(err, store.ErrInvalidRequest) {
			t.Errorf("mirroring %s: %v, want ErrInvalidRequest", illegal, err)
		}
	}
	for _, renamed := range []string{"bills.old", "bills.redacted"} {
		if err := create("bills", renamed); !errors.Is(err, validate.ErrInvalid) {
			t.Errorf("mirroring bills as %s: %v, want validate.ErrInvalid", renamed, err)
		}
	}
}

// withStandIns returns clusters that were stored by a version that took plain words for placeholders. The link dr has
// values that are errors, and the link stuck has filters that this version could not read.
func withStandIns(t *testing.T) *clustertest.T {
	t.Helper()
	snapshot, err := os.ReadFile("testdata/snapshot-stand-ins.json")
	if err != nil {
		t.Fatal(err)
	}
	w := clustertest.NewT(t, "east", "west")
	w.Restore(snapshot)
	return w
}

func TestStoredLinkWithRejectedValuesWorks(t *testing.T) {
	w := withStandIns(t)
	if validate.Create(&link.CreateRequest{Configs: w.LinkConfigs("west", "dr")}, &validate.Options{Literal: true}).Valid() {
		t.Fatal("the stored configs have no error")
	}

	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "false")
	w.SetLinkConfig("west", "dr", "sasl.jaas.config", plainLoginWith("new"))
	w.Produce("east", "orders", 2)
	w.Settle()
	w.Alter("west", "dr", "orders", link.Failover)
	w.Eventually("west", "orders", link.MirrorStopped)
	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{2}) {
		t.Errorf("the topic ends at %v, want 2", got)
	}
}

func TestStuckLinkBeginsToFollowItsFilters(t *testing.T) {
	w := withStandIns(t)
	if w.Writable("west", "bills") || slices.Contains(w.Topics("west"), "customers.redacted") {
		t.Fatal("the stored link is not stuck")
	}

	w.Eventually("west", "bills", link.MirrorStopped)
	w.Eventually("west", "customers.redacted", link.MirrorActive)
}
