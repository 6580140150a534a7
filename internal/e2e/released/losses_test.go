package released

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// lossFixtures have typed losses and diverged restores.
var lossFixtures = append([]string{"8c48ebc-losses", "54e850a6"}, waitFixtures...)

// kindOfReason matches the words by which programs tell the kind of a reason.
var kindOfReason = regexp.MustCompile(`^(Lost|Suspected|Passed|Accepted):|the logs have diverged`)

// kindsOfReasons returns the kinds of the reasons that the API shows for a topic, sorted.
func kindsOfReasons(t *testing.T, c *store.Cluster, linkName, topic string) string {
	t.Helper()
	reply := c.Do(t.Context(), store.Call{Operation: link.OpGetMirror, Link: linkName, Topic: topic, Query: url.Values{link.ParamErrors: {"true"}}})
	must(t, reply.Err)
	var shown link.MirrorData
	must(t, json.Unmarshal(reply.Body, &shown))

	var kinds []string
	for _, e := range shown.TransitionErrors {
		kinds = append(kinds, kindOfReason.FindString(e.ErrorMessage))
	}
	slices.Sort(kinds)
	return strings.Join(kinds, " ")
}

// checkLosses checks that each stored loss shows its kind, and holds up the verbs that it did.
func checkLosses(t *testing.T, want *expected, hs *hosts) {
	t.Helper()
	if !slices.Contains(lossFixtures, want.dir) {
		return
	}

	type effect struct {
		kinds              string
		promotes, reverses bool
	}
	east := hs.clusters["east"]
	for name, want := range map[string]effect{
		"proved":              {"Lost:", false, false},
		"suspected":           {"Suspected:", false, false},
		"passed":              {"Passed:", true, true},
		"accepted":            {"Accepted:", true, false},
		"accepted-suspicion":  {"Accepted:", true, false},
		"accepted-text":       {"Accepted:", true, false},
		"accepted-and-proved": {"Accepted: Lost:", false, false},
		"text-and-proved":     {"Lost:", false, false},
		"skipping":            {"", true, true},
		"skipping-proved":     {"Lost:", false, false},
		"all":                 {"Accepted: Lost: Passed:", false, false},
	} {
		topic := "bidi-logs-losses-" + name
		accepts := func(verb link.Verb) bool {
			_, err := east.AlterMirror(t.Context(), "bidi", topic, verb, &store.WriteOptions{ValidateOnly: true})
			return err == nil
		}
		if got := (effect{kindsOfReasons(t, east, "bidi", topic), accepts(link.Promote), accepts(link.ReverseAndStart)}); got != want {
			t.Errorf("%s has %+v, want %+v", topic, got, want)
		}
	}
}

// resumeHeldLink checks that the promotions of the paused link end only after an acceptance, and that its diverged
// restore is not cut.
func resumeHeldLink(t *testing.T, want *expected, hs *hosts) {
	t.Helper()
	if !slices.Contains(lossFixtures, want.dir) {
		return
	}

	for _, c := range hs.clusters {
		_, err := c.AlterLinkConfigs(t.Context(), "held", link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", "false")), nil)
		must(t, err)
	}
	got, err := hs.finished(t.Context()) // it fails if a promotion ends before the acceptance
	must(t, err)

	for _, topic := range []string{"held-logs-losses-proved-promoting", "held-logs-losses-suspected-promoting"} {
		if status := got["east"]["held "+topic]; status != link.MirrorStopped {
			t.Errorf("after its loss was accepted, %s is %s", topic, status)
		}
	}
	const diverged = "held-logs-losses-diverged"
	status, kinds := got["west"]["held "+diverged], kindsOfReasons(t, hs.clusters["west"], "held", diverged)
	if status != link.MirrorPendingSetupForRestore || kinds != "the logs have diverged" {
		t.Errorf("the diverged restore is %s, because of %q", status, kinds)
	}
}
