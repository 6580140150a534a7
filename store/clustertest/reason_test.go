package clustertest_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// wantShownReason lets three minutes pass, and checks the first reason that the API shows for the topic orders.
func wantShownReason(t *testing.T, w *clustertest.T, cluster, want string) {
	t.Helper()
	w.Advance(3 * time.Minute)
	reply := w.Cluster(cluster).Do(t.Context(), store.Call{
		Operation: link.OpGetMirror, Link: "dr", Topic: "orders", Query: map[string][]string{"include_state_transition_errors": {"true"}},
	})

	var data link.MirrorData
	must(t, json.Unmarshal(reply.Body, &data))
	if len(data.TransitionErrors) == 0 || !strings.Contains(data.TransitionErrors[0].ErrorMessage, want) {
		t.Errorf("%s shows %s with the reasons %+v, want %q", cluster, data.MirrorStatus, data.TransitionErrors, want)
	}
}

// copiedToWest returns clusters of which west mirrors 100 records in partition 1.
func copiedToWest(t *testing.T) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 2)
	w.Append("east", "orders", clustertest.Batch{Partition: 1, Records: 100})
	w.Mirror("west", "dr", "orders")
	w.Settle()
	return w
}

func TestAMissingLeaderNamesItsCluster(t *testing.T) {
	const here, there = "no leader on this cluster", "no leader on the other cluster"
	for _, c := range []struct {
		verb             link.Verb
		leaderless, want string
	}{
		{link.Resume, "west", here},
		{link.Resume, "east", there},
		{link.Promote, "west", here},
		{link.Promote, "east", there},
		{link.ReverseAndStart, "west", here},
		{link.ReverseAndStart, "east", there},
		{link.Failover, "west", here},
	} {
		t.Run(fmt.Sprint(c.verb, " without ", c.leaderless), func(t *testing.T) {
			w := copiedToWest(t)
			w.Alter("west", "dr", "orders", c.verb)
			w.SetLeader(c.leaderless, "orders", 1, false)
			wantShownReason(t, w, "west", c.want)
		})
	}

	for leaderless, want := range map[string]string{"east": here, "west": there} {
		for _, policy := range []string{"delete", "compact"} {
			t.Run(fmt.Sprint("a restore without ", leaderless, ", ", policy), func(t *testing.T) {
				w := failedOverAt100(t)
				w.SetTopicConfig("east", "orders", "cleanup.policy", policy)
				w.SetLeader(leaderless, "orders", 1, false)
				_, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("the count has the error %v, want %q", err, want)
				}

				w.Alter("east", "dr", "orders", link.TruncateAndRestore)
				wantShownReason(t, w, "east", want)
			})
		}
	}
}

func TestAReversalNamesTheGroupOnItsSource(t *testing.T) {
	w := copiedToWest(t)
	for _, group := range []string{"shipping", "billing"} {
		w.CommitOffsets("east", group, "orders", 0, 50)
		w.SetGroupActive("east", group, true)
	}
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	wantShownReason(t, w, "west", "consumer group 'billing' is in use on the other cluster")
}

func TestTheWayOutIsASentenceOfItsOwn(t *testing.T) {
	w := copiedToWest(t)
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.SetRefused("west", "east", true)
	wantShownReason(t, w, "west", ". To give the reversal up")
}

func TestARestoreWithoutItsPeerNamesTheWayOut(t *testing.T) {
	w := failedOverAt100(t)
	w.Alter("east", "dr", "orders", link.TruncateAndRestore)
	w.Crash("west")
	wantShownReason(t, w, "east", ". If that lasts, a failover withdraws the restore.")
}
