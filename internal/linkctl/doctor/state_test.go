package doctor_test

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestStates(t *testing.T) {
	states := doctor.States(listed(t, `[{"link_name":"calm","state":"ACTIVE"},{"link_name":"new","state":"PAUSED"}]`, outage))
	if got, want := fmt.Sprint(states), "[{calm ACTIVE map[ACTIVE:1 HALF:1]} {new PAUSED map[]} {dr  map[SOURCE_UNAVAILABLE:2 STOPPED:1]}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A listing may have any number of links. One large listing costs about as much as a hundred small ones with as many
// links together. If each link were compared with each, it would cost a hundred times as much.
func TestManyStates(t *testing.T) {
	cost := func(listings, links int) time.Duration {
		l := &listing.Listing{Links: make([]link.LinkData, links)}
		for i := range l.Links {
			l.Links[i].LinkName = strconv.Itoa(i)
		}
		return testutil.CPUTime(t, func() {
			for range listings {
				if n := len(doctor.States(l)); n != links {
					t.Fatalf("%d states of %d links", n, links)
				}
			}
		})
	}
	if small, large := cost(100, 1000), cost(1, 100_000); large > 20*small {
		t.Errorf("100 000 links need %v of CPU time in one listing, and %v in 100 listings", large, small)
	}
}

// The hint for a pending topic names what it waits for.
func TestPending(t *testing.T) {
	const inUse = `[{"task_name":"ConsumerOffsetSync","state":"ACTIVE","errors":[{"error_code":"CONSUMER_GROUP_IN_USE_ERROR","error_message":"Group 'crew' is in use."}]}]`
	for _, tt := range []struct{ status, more, want string }{
		{`PENDING_STOPPED","mirror_lags":[{"partition":0,"lag":0,"last_source_fetch_offset":5}],"x":"`, "", "stop the consumers on this cluster whose groups are synced"},
		{`PENDING_STOPPED","mirror_lags":[{"partition":0,"lag":7,"last_source_fetch_offset":5}],"x":"`, "", "up to 7 when they were listed: stop the producers of the source topic"},
		{"PENDING_STOPPED", "", "stop the producers of the source topic, and the consumers"},
		{"PENDING_STOPPED", inUse, "Stop the consumers of group crew on this cluster."},
		{"PENDING_SYNCHRONIZE", inUse, "wait, and list it again"},
		{"PENDING_MIRROR", "", "when the topic on the other cluster is STOPPED"},
		{"PENDING_SETUP_FOR_RESTORE", "", "stop the consumers of this topic"},
		{"PENDING_RESTORE", "", "It is being truncated"},
	} {
		found := doctor.Examine(listed(t, `{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"`+tt.status+`"}`, cmp.Or(tt.more, "None found.")))
		if i := slices.IndexFunc(found, func(f doctor.Finding) bool { return f.Topic == "orders" }); i < 0 || !strings.Contains(found[i].Cure, tt.want) {
			t.Errorf("%s: %+v, want %q", tt.status, found, tt.want)
		}
	}
}

func TestHintNamesTheClusterOfTheGroup(t *testing.T) {
	const mirror = `{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"PENDING_STOPPED"}`
	for message, want := range map[string]string{
		"consumer group 'billing' is in use on the other cluster; stop its consumers":      "Stop the consumers of group billing on the other cluster.",
		"consumer group 'billing' has offsets in an open transaction on the other cluster": "Commit or abort the transaction that has offsets of group billing on the other cluster.",
		"a consumer group is in use on the other cluster":                                  "Stop the consumers of the topic on the other cluster. The reason names no group, so list the consumer groups.",
	} {
		reason := `[{"error_code":"CONSUMER_GROUP_IN_USE_ERROR","error_message":"` + message + `"}]`
		for _, l := range []*listing.Listing{listed(t, reason), listed(t, mirror, reason)} {
			if found := doctor.Examine(l); len(found) != 1 || found[0].Cure != want {
				t.Errorf("for %q, got %v, want the hint %q", message, found, want)
			}
		}
	}

	if found := doctor.Examine(listed(t, mirror)); len(found) != 1 || !strings.Contains(found[0].Cure, "stop the consumers on both clusters") {
		t.Errorf("without a reason, got %v, want a hint that names both clusters", found)
	}
}

func TestAnOutageIsNoFailedTopic(t *testing.T) {
	const (
		active      = `"link_state":"ACTIVE"`
		unavailable = `"link_state":"UNAVAILABLE"`
		unreachable = `"link_error":"BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR"`
		taskWarns   = `"tasks":[{"task_name":"ConsumerOffsetSync","state":"ACTIVE","errors":[{"error_code":"UNKNOWN"}]}]`
	)
	for name, tt := range map[string]struct {
		link, topic string
		wantFailed  bool
	}{
		"an outage":                      {unavailable + "," + unreachable, "SOURCE_UNAVAILABLE", false},
		"only the link is listed":        {unavailable, "", false},
		"only the link's error":          {unreachable, "", false},
		"a failed link":                  {`"link_state":"FAILED"`, "LINK_FAILED", false},
		"only the topic shows it":        {active, "SOURCE_UNAVAILABLE", false},
		"the same beside a warning":      {active + "," + taskWarns, "SOURCE_UNAVAILABLE", false},
		"a failed topic in an outage":    {unavailable, "FAILED", true},
		"the count of a link that works": {active, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			const counts = `"category_counts":[{"state_category":"IN_ERROR","count":1}]`
			documents := []string{`{"kind":"KafkaLinkData","link_name":"dr",` + tt.link + "," + counts + "}"}
			if tt.topic != "" {
				documents = append(documents,
					`{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"`+tt.topic+`"}`)
			}

			found := doctor.Examine(listed(t, documents...))
			hasError := slices.ContainsFunc(found, func(f doctor.Finding) bool { return f.Severity == validate.SeverityError })
			hasFailed := slices.ContainsFunc(found, func(f doctor.Finding) bool { return f.Code == "mirror-has-failed" })
			if !hasError || hasFailed != tt.wantFailed {
				t.Errorf("got %v, want an error; of a failed topic: %t", found, tt.wantFailed)
			}
		})
	}
}
