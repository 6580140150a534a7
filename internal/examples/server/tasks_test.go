package main

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Other changes hold the topic whenever it is free, as the appends of a backlog do.
func TestTheOffsetsOfATopicAreCommittedInOneTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		c.mirror("destination-initiated")
		ctx, west := t.Context(), c.clusters["west"]
		west.consuming.Store("running", true)
		turns := make(chan int, 1000)
		for range 2 {
			go func() {
				for ctx.Err() == nil {
					west.Settle(ctx, "orders", func() error {
						turns <- len(west.log.Offsets(func(string) bool { return true }))
						return sleep.For(ctx, time.Millisecond)
					})
				}
			}()
		}
		<-turns

		err := west.CommitOffsets(ctx, []host.GroupOffset{
			{Group: "a", Topic: "orders", Offset: 1}, {Group: "running", Topic: "orders", Offset: 1}, {Group: "b", Topic: "orders", Offset: 1},
		})
		if err == nil || !strings.Contains(err.Error(), `"running" is in use`) {
			t.Errorf("the error is %v, want one for the running group", err)
		}
		committed := 0
		for committed == 0 {
			committed = <-turns
		}
		if committed != 2 {
			t.Errorf("a turn sees %d offsets, want none or 2", committed)
		}
	})
}

func TestTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClient(t)
		post := func(path string) {
			t.Helper()
			if answer := c.send("POST", path, ""); answer.Code != 200 {
				t.Fatalf("%s: %s", path, answer.Body)
			}
		}
		wantIn := func(path, want string) {
			t.Helper()
			if got := c.send("GET", "/kafka/v3/clusters/west/links/dr"+path, "").Body.String(); !strings.Contains(got, want) {
				t.Errorf("%s lacks %s: %s", path, want, got)
			}
		}

		c.produce("east", "one")
		c.produce("east", "two")
		post("/produce/east/bills/one")
		post("/commit/east/shop/orders/1")
		east, west := c.clusters["east"], c.clusters["west"]
		acl := validate.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "orders", Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW"}
		east.acls.Store(acl, true)
		c.check(east.log.WithTopic("orders", func(t *memlog.Topic) { t.Configs["retention.ms"] = "1" }))
		all := `[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
		c.call("POST", "west/links?link_name=dr", string(link.NewCreateRequest("bootstrap.servers", "east:9092",
			"auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", `{"topicFilters":`+all,
			"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":`+all, "acl.sync.enable", "true",
			"acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`,
		).AppendJSON(nil)))
		time.Sleep(40 * time.Second)
		c.has("west", "one", "two")
		wantIn("/mirrors/orders", `"lag":0,"last_source_fetch_offset":2`)
		if acls, err := west.ACLs(t.Context(), nil); err != nil || !slices.Equal(acls, []validate.ACL{acl}) {
			t.Errorf("west has the ACLs %v, %v", acls, err)
		}
		if configs, err := west.topicConfigs(t.Context(), nil, []string{"orders"}); err != nil || configs["orders"].Set["retention.ms"] != "1" {
			t.Errorf("west has the configs %v, %v", configs, err)
		}

		post("/commit/west/shop/orders/1")
		post("/commit/east/shop/orders/2")
		c.verb("west", link.Promote)
		time.Sleep(10 * time.Second)
		wantIn("/mirrors/orders?include_state_transition_errors=true", string(link.TaskConsumerGroupInUse))
		post("/leave/west/shop")
		c.status("west", link.MirrorStopped)
		offsets, err := west.GroupOffsets(t.Context(), nil, func(string) bool { return true })
		if err != nil || len(offsets) != 1 || offsets[0].Offset != 2 {
			t.Errorf("the offsets are %+v, %v", offsets, err)
		}

		c.send("DELETE", "/topics/west/bills", "")
		time.Sleep(10 * time.Second)
		topics, _ := west.sourceTopics(t.Context(), nil)
		if _, err := west.links.FindMirror(t.Context(), "bills"); !errors.Is(err, store.ErrMirrorNotFound) || !slices.Equal(topics, []string{"orders"}) {
			t.Errorf("after the deletion, west has %q, and FindMirror returns %v", topics, err)
		}
	})
}
