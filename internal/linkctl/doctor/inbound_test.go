package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

func TestHintForAnInboundHalf(t *testing.T) {
	const (
		unavailable = `[{"link_name":"dr","state":"UNAVAILABLE"}]`
		twoLinks    = `[{"link_name":"dr","state":"UNAVAILABLE"},{"link_name":"other","state":"ACTIVE"}]`
		timeout     = `[{"link_name":"dr","state":"UNAVAILABLE","error":"TIMEOUT_ERROR"}]`
		onlyMirrors = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"SOURCE_UNAVAILABLE"}]`
	)
	named := func(linkName, mode string) string {
		return `{"kind":"KafkaLinkConfigDataList","data":[{"kind":"KafkaLinkConfigData","link_name":"` + linkName +
			`","name":"connection.mode","value":"` + mode + `"}]}`
	}
	unnamed := func(mode string) string {
		return `[{"config_name":"connection.mode","config_value":"` + mode + `"}]`
	}

	for _, tc := range []struct {
		name      string
		documents []string
		isInbound bool
	}{
		{"INBOUND", []string{unavailable, named("dr", "INBOUND")}, true},
		{"with an error", []string{timeout, named("dr", "INBOUND")}, true},
		{"only the mirror topics show the outage", []string{onlyMirrors, named("dr", "INBOUND")}, true},
		{"configs without a name, and one link", []string{unavailable, unnamed("INBOUND")}, true},
		{"OUTBOUND", []string{unavailable, named("dr", "OUTBOUND")}, false},
		{"no configs", []string{unavailable}, false},
		{"another link is INBOUND", []string{twoLinks, named("other", "INBOUND")}, false},
		{"configs without a name, and two links", []string{twoLinks, unnamed("INBOUND")}, false},
		{"configs without a name that disagree", []string{unavailable, unnamed("OUTBOUND"), unnamed("INBOUND")}, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			findings := examine(t, tc.documents...)
			if len(findings) != 1 {
				t.Fatalf("findings %q, want one", findings)
			}

			got := findings[0]
			if strings.Contains(got, "the other half must exist, have the same cluster_link_id, and be able to connect") != tc.isInbound {
				t.Errorf("got %q; want the hint for an INBOUND half: %t", got, tc.isInbound)
			}
			if tc.isInbound && strings.Contains(got, "bootstrap.servers") {
				t.Errorf("%q names an address, which an INBOUND half does not have", got)
			}
			if !strings.Contains(got, "--goal writable") {
				t.Errorf("%q offers no failover", got)
			}
		})
	}
}

func TestPlanWarnsOfAnInboundHalfThatComesSecond(t *testing.T) {
	const (
		inbound  = `{"name":"connection.mode","value":"INBOUND"}`
		outbound = `{"name":"bootstrap.servers","value":"east.example.com:9092"}`
		creation = "west create the link"
	)
	half := func(name, remote string) string {
		return `[{"link_name":"` + name + `","cluster_link_id":"eEBkTffYSESld6EO898x3w","destination_cluster_id":"` + remote + `","link_state":"ACTIVE"}]`
	}
	for name, c := range map[string]struct{ config, source, onEast, want string }{
		"beside its other half":         {inbound, "east", half("dr", "west"), creation + "; plan-inbound-comes-second"},
		"first":                         {inbound, "east", `[]`, creation},
		"beside another link":           {inbound, "east", half("backup", "west"), creation},
		"beside a link to a third":      {inbound, "east", half("dr", "north"), creation},
		"for a third cluster":           {inbound, "north", half("dr", "west"), creation},
		"an OUTBOUND half comes second": {outbound, "east", half("dr", "west"), creation},
	} {
		t.Run(name, func(t *testing.T) {
			west, east := listed(t, `[]`), listed(t, c.onEast)
			west.LocalCluster, east.LocalCluster = "west", "east"
			wanted := `{"link_name":"dr","request":{"source_cluster_id":"` + c.source + `","configs":[` + c.config + `]}}`
			files := []*reader.File{reader.ReadFile("dr.json", []byte(wanted), reader.JSON)}
			if got := brief(doctor.Plan(west, files, "", &doctor.Options{Other: east})); got != c.want {
				t.Errorf("the plan is %q, want %q", got, c.want)
			}
		})
	}
}

func TestBothCausesOfUnmanagedSource(t *testing.T) {
	findings := examine(t, `[{"link_name":"","cluster_link_id":"x","link_state":"UNMANAGED_SOURCE"}]`)
	for _, want := range []string{"a deleted source-initiated link", "exists only on the other cluster", "| Create its half on this cluster"} {
		if len(findings) != 1 || !strings.Contains(findings[0], want) {
			t.Errorf("findings %q, want one with %q", findings, want)
		}
	}
}

func TestHintsNameTheRightHalf(t *testing.T) {
	const inbound = `[{"config_name":"connection.mode","config_value":"INBOUND"}]`
	for _, tc := range []struct{ name, listing, want string }{
		{"login", `[{"link_name":"dr","state":"UNAVAILABLE","error":"AUTHENTICATION_ERROR"}]`, "belong to the other half, so do this there: Set sasl.jaas.config"},
		{"address", `[{"link_name":"dr","state":"UNAVAILABLE","error":"BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR"}]`, "belong to the other half, so do this there: Open the network"},
		{"promotion", `[{"link_name":"dr","state":"UNAVAILABLE"}]`, "if that half has mirror topics, promote them there"},
		{
			"lost half", `[{"link_name":"dr","cluster_link_id":"x","link_state":"ACTIVE","tasks":[{"task_name":"ConsumerOffsetSync","state":"IN_ERROR","errors":[{"error_code":"REMOTE_LINK_NOT_FOUND_ERROR"}]}]}]`,
			"If that half was INBOUND, it gets a new id, so this half must be deleted and created again too",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := strings.Join(examine(t, tc.listing, inbound), "\n"); !strings.Contains(got, tc.want) {
				t.Errorf("findings %q, want one with %q", got, tc.want)
			}
		})
	}
}

func TestUnmanagedSourceWithAName(t *testing.T) {
	findings := examine(t, `[{"link_name":"dr","state":"UNMANAGED_SOURCE"}]`)
	if len(findings) != 1 || !strings.HasPrefix(findings[0], "info dr/: the link is the remnant") || strings.Contains(findings[0], "no name") {
		t.Errorf("findings %q, want only the diagnosis of a remnant that has a name", findings)
	}
}
