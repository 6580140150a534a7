package validatetest_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// The clusters of a row, east and west.
var (
	onPlatform = [2]cluster{
		{"MkU3OEVBNTcwNTJENDM2Qg", "kafka.east.example.com:9093", "platform:8.0", "EASTEASTEAST2345"},
		{"N2Q4ZmE1YjQ5YzE2NDI3Zg", "kafka.west.example.com:9093", "platform:8.0", "WESTWESTWEST2345"},
	}
	onCloud = [2]cluster{
		{"lkc-e1111", "pkc-e0example.us-east-1.aws.confluent.cloud:9092", "cloud:dedicated", "EASTEASTEAST2345"},
		{"lkc-w2222", "pkc-w0example.eu-west-1.aws.confluent.cloud:9092", "cloud:dedicated", "WESTWESTWEST2345"},
	}
)

// Short names for the table.
const (
	byDestination = validate.DestinationInitiated
	bySource      = validate.SourceInitiated
	byBoth        = validate.BidirectionalOutbound
	byOne         = validate.BidirectionalInbound
)

type shapes = []validate.Shape

// hints has all problems of a pair, each as its half and its code, with the words that its hint must contain.
type hints map[string][]string

// round is one run of the validator, and what a user changes who does as its hints say.
type round struct {
	hints   hints
	correct func(p *pair)
}

// The words of hints that several slips get.
var (
	sendOrNameOther = []string{"Send this request to the other cluster", "Otherwise use the id and the address of the other cluster"}
	modeOfEachRole  = []string{"link.mode=DESTINATION", "source_cluster_id if this cluster gets the mirror topics", "Otherwise use link.mode=SOURCE", "other cluster's id"}
	connectOrWait   = []string{"Add bootstrap.servers", "set connection.mode=INBOUND instead"}
	waitOrBeAlone   = []string{"connection.mode=INBOUND on this half if the source should open the connection", "create this half alone"}
	connectOrMove   = []string{"connection.mode=OUTBOUND if this half should open the connection", "to the OUTBOUND half", "local.* configs if it is for that half's cluster"}
	connectOrLocal  = []string{"connection.mode=OUTBOUND if this half should open the connection", "to the OUTBOUND half", "a login for that half's own cluster"}
	removeOrConnect = []string{"Remove it", "connection.mode=OUTBOUND if this half should open the connection"}
	addLocalLogin   = []string{"Add local.security.protocol", "a login for this cluster"}
	addLocalKey     = []string{"local.security.protocol=SASL_SSL", "an API key of this cluster"}
	oneMustConnect  = []string{"connection.mode=OUTBOUND on one of them"}
	sourceConnects  = []string{"connection.mode=OUTBOUND here and connection.mode=INBOUND on the DESTINATION half", "If this cluster gets the mirror topics"}
	swapOrBeAlone   = []string{"If the other cluster gets them", "create the DESTINATION half alone", "swap connection.mode so that the source opens"}
	sourceOrAlone   = []string{"if the other cluster gets the mirror topics: set link.mode=SOURCE on this half", "If this cluster gets them, create this half alone"}
	sourceOrRemove  = []string{"Set link.mode=SOURCE if the other cluster gets the mirror topics", "BIDIRECTIONAL", "If only this cluster gets them, remove"}
	swapValues      = []string{"Swap the two values: link.mode=SOURCE and connection.mode=OUTBOUND"}
	bidirectional   = []string{"Set link.mode=BIDIRECTIONAL"}
	inEachEntry     = []string{`"topicTypes":["LOCAL_MIRROR"] to each entry`}
)

const everyName = `{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}`

func syncOffsets(h *half) {
	h.set("consumer.offset.sync.enable", "true", groupFilters, `{"groupFilters":[`+everyName+`]}`)
}

func excluding(prefix string) string {
	return `{"name":"` + prefix + `","patternType":"PREFIXED","filterType":"EXCLUDE"}`
}

// renamed returns entries with another prefix before their names.
func renamed(entries map[string]string, from, to string) map[string]string {
	result := map[string]string{}
	for name, value := range entries {
		result[to+strings.TrimPrefix(name, from)] = value
	}
	return result
}

// slips are a newcomer's mistakes in a right pair. No rule can see the cluster's own address in a half without a partner,
// or a login for the wrong cluster, so these are missing.
var slips = []struct {
	name    string
	shapes  shapes
	inCloud bool
	slip    func(p *pair)
	rounds  []round
}{
	{name: "no slip", shapes: shapes{byDestination, bySource, byBoth, byOne}, slip: func(*pair) {}},
	{name: "no slip in Cloud", shapes: shapes{byDestination, bySource, byBoth, byOne}, inCloud: true, slip: func(*pair) {}},

	// Clusters and their ids.
	{
		name: "sent to the source", shapes: shapes{byDestination},
		slip: (*pair).sendToOtherClusters,
		rounds: []round{{
			hints{"a self-link": {"Send this request to the other cluster if that one gets the mirror topics"}},
			(*pair).sendToOtherClusters,
		}},
	},
	{
		name: "sent to the wrong clusters", shapes: shapes{bySource},
		slip: (*pair).sendToOtherClusters,
		rounds: []round{{
			hints{
				"a self-link": {"Send this request to the other cluster if that one gets the mirror topics"},
				"b self-link": {"Send this request to the other cluster if this one gets the mirror topics"},
			},
			(*pair).sendToOtherClusters,
		}},
	},
	{
		name: "sent to the wrong clusters", shapes: shapes{byBoth, byOne},
		slip: (*pair).sendToOtherClusters,
		rounds: []round{{
			hints{"a self-link": {"Send this request to the other cluster"}, "b self-link": sendOrNameOther},
			(*pair).sendToOtherClusters,
		}},
	},
	{
		name: "own id as the source", shapes: shapes{byDestination},
		slip:   func(p *pair) { p.a.setID(sourceID, p.west) },
		rounds: []round{{hints{"a self-link": sendOrNameOther}, func(p *pair) { p.a.setID(sourceID, p.east) }}},
	},
	{
		name: "own ids", shapes: shapes{byBoth},
		slip: func(p *pair) {
			p.a.setID(remoteID, p.west)
			p.b.setID(remoteID, p.east)
		},
		rounds: []round{{hints{"a self-link": sendOrNameOther, "b self-link": sendOrNameOther}, func(p *pair) {
			p.a.setID(remoteID, p.east)
			p.b.setID(remoteID, p.west)
		}}},
	},
	{
		name: "own id in destination_cluster_id", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.setID(destinationID, p.west) },
		rounds: []round{{hints{"a cluster-id-field": modeOfEachRole}, func(p *pair) {
			p.a.set(linkMode, "DESTINATION")
			p.a.setID(sourceID, p.east)
		}}},
	},
	{
		name: "own id in destination_cluster_id", shapes: shapes{bySource},
		slip: func(p *pair) { p.a.setID(destinationID, p.west) },
		rounds: []round{{
			hints{"a cluster-id-field": {"the id of the source to source_cluster_id"}},
			func(p *pair) { p.a.setID(sourceID, p.east) },
		}},
	},
	{
		name: "own id in source_cluster_id on the source", shapes: shapes{bySource},
		slip:   func(p *pair) { p.b.setID(sourceID, p.east) },
		rounds: []round{{hints{"b cluster-id-field": modeOfEachRole}, func(p *pair) { p.b.setID(destinationID, p.west) }}},
	},
	{
		name: "both ids", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.set(destinationID, p.west.id) },
		rounds: []round{{
			hints{"a several-cluster-ids": {"Remove all except source_cluster_id"}},
			func(p *pair) { p.a.remove(destinationID) },
		}},
	},
	{
		name: "remote_cluster_id", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.setID(remoteID, p.east) },
		rounds: []round{{
			hints{"a cluster-id-field": {"the id of the other cluster to source_cluster_id"}},
			func(p *pair) { p.a.setID(sourceID, p.east) },
		}},
	},
	{
		name: "source_cluster_id on both", shapes: shapes{byBoth},
		slip: func(p *pair) {
			p.a.setID(sourceID, p.east)
			p.b.setID(sourceID, p.west)
		},
		rounds: []round{{
			hints{"a cluster-id-field": {"to remote_cluster_id"}, "b cluster-id-field": {"to remote_cluster_id"}},
			func(p *pair) {
				p.a.setID(remoteID, p.east)
				p.b.setID(remoteID, p.west)
			},
		}},
	},
	{
		name: "no id on the INBOUND half", shapes: shapes{bySource},
		slip: func(p *pair) { p.a.remove(sourceID) },
		rounds: []round{{
			hints{"a inbound-without-cluster-id": {"Add source_cluster_id with the id of the other cluster"}},
			func(p *pair) { p.a.setID(sourceID, p.east) },
		}},
	},
	{
		name: "no id on the INBOUND half", shapes: shapes{byOne},
		slip: func(p *pair) { p.a.remove(remoteID) },
		rounds: []round{{
			hints{"a inbound-without-cluster-id": {"Add remote_cluster_id with the id of the other cluster"}},
			func(p *pair) { p.a.setID(remoteID, p.east) },
		}},
	},
	{
		name: "a Basic cluster as the destination", shapes: shapes{byDestination}, inCloud: true,
		slip: func(p *pair) { p.west.edition = "cloud:basic" },
		rounds: []round{{
			hints{"a cluster-without-links": {"Dedicated or Enterprise cluster, if this cluster should get the mirror topics"}},
			func(p *pair) { p.west.edition = "cloud:dedicated" },
		}},
	},

	// link.mode.
	{
		name: "link.mode=SOURCE, as it describes the source", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.set(linkMode, "SOURCE") },
		rounds: []round{{
			hints{"a cluster-id-field": modeOfEachRole, "a half-alone": {"if the other cluster gets the mirror topics", "link.mode=DESTINATION"}},
			func(p *pair) { p.a.set(linkMode, "DESTINATION") },
		}},
	},
	{
		name: "link.mode forgotten on the connecting half", shapes: shapes{bySource},
		slip: func(p *pair) { p.b.remove(linkMode) },
		rounds: []round{{
			hints{"b cluster-id-field": modeOfEachRole, "b pair-modes": sourceOrAlone},
			func(p *pair) { p.b.set(linkMode, "SOURCE") },
		}},
	},
	{
		name: "link.mode forgotten on the connecting half", shapes: shapes{byOne},
		slip: func(p *pair) { p.b.remove(linkMode) },
		rounds: []round{{
			hints{"b cluster-id-field": bidirectional, "b pair-modes": bidirectional},
			func(p *pair) { p.b.set(linkMode, "BIDIRECTIONAL") },
		}},
	},
	{
		name: "link.mode forgotten on the first half", shapes: shapes{byBoth, byOne},
		slip: func(p *pair) { p.a.remove(linkMode) },
		rounds: []round{{
			hints{"a cluster-id-field": bidirectional, "a pair-modes": bidirectional},
			func(p *pair) { p.a.set(linkMode, "BIDIRECTIONAL") },
		}},
	},
	{
		name: "link.mode forgotten on both", shapes: shapes{byBoth},
		slip: func(p *pair) {
			p.a.remove(linkMode)
			p.b.remove(linkMode)
		},
		rounds: []round{{
			hints{
				"a cluster-id-field": bidirectional, "a pair-one-way-same-name": bidirectional,
				"b cluster-id-field": bidirectional, "b pair-one-way-same-name": bidirectional,
			},
			func(p *pair) {
				p.a.set(linkMode, "BIDIRECTIONAL")
				p.b.set(linkMode, "BIDIRECTIONAL")
			},
		}},
	},
	{
		name: "link.mode and the id forgotten on the connecting half", shapes: shapes{bySource},
		slip: func(p *pair) { p.b.remove(linkMode, destinationID) },
		rounds: []round{{
			hints{"b local-on-destination": sourceOrRemove, "b pair-modes": sourceOrAlone},
			func(p *pair) { p.b.set(linkMode, "SOURCE", destinationID, p.west.id) },
		}},
	},
	{
		name: "link modes exchanged", shapes: shapes{bySource},
		slip: func(p *pair) { setLinkModes(p, "SOURCE", "DESTINATION") },
		rounds: []round{{
			hints{
				"a cluster-id-field": modeOfEachRole, "a source-inbound": sourceConnects,
				"a pair-modes":       {"Swap link.mode between the halves if this cluster gets the mirror topics"},
				"b cluster-id-field": modeOfEachRole, "b local-on-destination": sourceOrRemove,
			},
			func(p *pair) { setLinkModes(p, "DESTINATION", "SOURCE") },
		}},
	},
	{
		name: "the two modes exchanged on one half", shapes: shapes{bySource},
		slip: func(p *pair) { p.b.set(linkMode, "OUTBOUND", connectionMode, "SOURCE") },
		rounds: []round{{
			hints{"b unknown-link-mode": swapValues, "b unknown-connection-mode": swapValues},
			func(p *pair) { p.b.set(linkMode, "SOURCE", connectionMode, "OUTBOUND") },
		}},
	},
	{
		name: "link.mode=INBOUND", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.set(linkMode, "INBOUND") },
		rounds: []round{{
			hints{"a unknown-link-mode": {"DESTINATION if this cluster gets the mirror topics", "INBOUND is a value of connection.mode"}},
			func(p *pair) { p.a.set(linkMode, "DESTINATION") },
		}},
	},
	{
		name: "connection.mode=DESTINATION", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.set(connectionMode, "DESTINATION") },
		rounds: []round{{
			hints{"a unknown-connection-mode": {"OUTBOUND if this cluster opens the connection", "DESTINATION is a value of link.mode"}},
			func(p *pair) { p.a.set(connectionMode, "OUTBOUND") },
		}},
	},

	// Which cluster connects.
	{
		name: "INBOUND, as records come in", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.set(connectionMode, "INBOUND") },
		rounds: []round{{
			hints{
				"a bootstrap-on-inbound": removeOrConnect, "a credentials-on-inbound": connectOrMove,
				"a half-alone": {"if that cluster should open the connection", "connection.mode=OUTBOUND"},
			},
			func(p *pair) { p.a.set(connectionMode, "OUTBOUND") },
		}},
	},
	{
		name: "a SOURCE half besides", shapes: shapes{byDestination},
		slip: func(p *pair) {
			p.b = newHalf(p.east, p.west, destinationID, p.west.id, linkMode, "SOURCE")
			p.b.connect()
		},
		rounds: []round{{hints{"a pair-modes": waitOrBeAlone}, func(p *pair) { p.b = nil }}},
	},
	{
		name: "a half on the source that accepts the connection", shapes: shapes{byDestination},
		slip:   func(p *pair) { p.b = newHalf(p.east, p.west, sourceID, p.west.id, connectionMode, "INBOUND") },
		rounds: []round{{hints{"a pair-modes": sourceOrAlone}, func(p *pair) { p.b = nil }}},
	},
	{
		name: "a SOURCE half that accepts the connection", shapes: shapes{byDestination},
		slip: func(p *pair) {
			p.b = newHalf(p.east, p.west, destinationID, p.west.id, linkMode, "SOURCE", connectionMode, "INBOUND")
		},
		rounds: []round{{hints{"b source-inbound": sourceConnects, "b pair-modes": swapOrBeAlone}, func(p *pair) { p.b = nil }}},
	},
	{
		name: "INBOUND forgotten", shapes: shapes{bySource},
		slip: func(p *pair) { p.a.remove(connectionMode) },
		rounds: []round{{
			hints{"a bootstrap-missing": connectOrWait, "a pair-modes": waitOrBeAlone},
			func(p *pair) { p.a.set(connectionMode, "INBOUND") },
		}},
	},
	{
		name: "INBOUND forgotten", shapes: shapes{byOne},
		slip: func(p *pair) { p.a.remove(connectionMode) },
		rounds: []round{{
			hints{"a bootstrap-missing": connectOrWait, "b pair-local-unused": nil},
			func(p *pair) { p.a.set(connectionMode, "INBOUND") },
		}},
	},
	{
		name: "both INBOUND", shapes: shapes{bySource},
		slip: func(p *pair) { p.b.set(connectionMode, "INBOUND") },
		rounds: []round{{
			hints{"a pair-nobody-dials": oneMustConnect, "b pair-nobody-dials": oneMustConnect, "b source-inbound": sourceConnects},
			func(p *pair) { p.b.set(connectionMode, "OUTBOUND") },
		}},
	},
	{
		name: "both INBOUND", shapes: shapes{byOne},
		slip: func(p *pair) { p.b.set(connectionMode, "INBOUND") },
		rounds: []round{{
			hints{
				"a pair-nobody-dials": oneMustConnect, "b pair-nobody-dials": oneMustConnect,
				"b bootstrap-on-inbound": removeOrConnect, "b credentials-on-inbound": connectOrMove, "b local-on-inbound": connectOrLocal,
			},
			func(p *pair) { p.b.set(connectionMode, "OUTBOUND") },
		}},
	},
	{
		name: "connection modes exchanged", shapes: shapes{bySource},
		slip: func(p *pair) { setConnectionModes(p, "OUTBOUND", "INBOUND") },
		rounds: []round{{
			hints{"a bootstrap-missing": connectOrWait, "b source-inbound": sourceConnects, "b pair-modes": swapOrBeAlone},
			func(p *pair) { setConnectionModes(p, "INBOUND", "OUTBOUND") },
		}},
	},
	{
		name: "connection modes exchanged", shapes: shapes{byOne},
		slip: func(p *pair) { setConnectionModes(p, "OUTBOUND", "INBOUND") },
		rounds: []round{{
			hints{
				"a bootstrap-missing": connectOrWait, "a pair-order": nil, "a pair-local-missing": nil,
				"b bootstrap-on-inbound": removeOrConnect, "b credentials-on-inbound": connectOrMove, "b local-on-inbound": connectOrLocal,
			},
			func(p *pair) { setConnectionModes(p, "INBOUND", "OUTBOUND") },
		}},
	},
	{
		name: "remote.link.connection.mode=INBOUND on both", shapes: shapes{byOne},
		slip: func(p *pair) {
			p.a.set(remoteMode, "INBOUND")
			p.b.set(remoteMode, "INBOUND")
		},
		rounds: []round{{
			hints{"a both-inbound": {"Remove remote.link.connection.mode if the other half opens the connection"}},
			func(p *pair) { p.a.remove(remoteMode) },
		}},
	},

	// Logins.
	{
		name: "login under local.*", shapes: shapes{byDestination},
		slip: func(p *pair) { p.a.add(renamed(p.a.removeLogin(), "", "local.")) },
		rounds: []round{{
			hints{"a local-on-destination": {`without "local." if they are the login for the other cluster`}},
			func(p *pair) { p.a.add(renamed(p.a.remove("local."), "local.", "")) },
		}},
	},
	{
		name: "local.* missing", shapes: shapes{bySource, byOne},
		slip:   func(p *pair) { p.b.remove("local.") },
		rounds: []round{{hints{"b pair-local-missing": addLocalLogin}, func(p *pair) { p.b.add(p.east.login("local.")) }}},
	},
	{
		name: "local.* missing in Cloud", shapes: shapes{bySource}, inCloud: true,
		slip:   func(p *pair) { p.b.remove("local.") },
		rounds: []round{{hints{"b cloud-local-missing": addLocalKey}, func(p *pair) { p.b.add(p.east.login("local.")) }}},
	},
	{
		name: "local.* missing in Cloud", shapes: shapes{byOne}, inCloud: true,
		slip:   func(p *pair) { p.b.remove("local.") },
		rounds: []round{{hints{"b pair-local-missing-in-cloud": addLocalKey}, func(p *pair) { p.b.add(p.east.login("local.")) }}},
	},
	{
		name: "local.* on the INBOUND half, with its own key", shapes: shapes{bySource, byOne},
		slip: func(p *pair) {
			p.b.remove("local.")
			p.a.add(p.west.login("local."))
		},
		rounds: []round{{hints{"a local-on-inbound": connectOrLocal, "b pair-local-missing": addLocalLogin}, func(p *pair) {
			p.a.remove("local.")
			p.b.add(p.east.login("local."))
		}}},
	},
	{
		name: "the other cluster's login on the INBOUND half", shapes: shapes{bySource, byOne},
		slip: func(p *pair) {
			p.b.remove("local.")
			p.a.connect()
		},
		rounds: []round{{
			hints{"a bootstrap-on-inbound": removeOrConnect, "a credentials-on-inbound": connectOrMove, "b pair-local-missing": addLocalLogin},
			func(p *pair) {
				p.a.remove(bootstrap)
				p.b.add(renamed(p.a.removeLogin(), "", "local."))
			},
		}},
	},
	{
		name: "the source's key for both clusters", shapes: shapes{bySource},
		slip: func(p *pair) { p.b.add(p.east.login("")) },
		rounds: []round{{
			hints{"b one-login-two-clusters": {"this cluster in local.sasl.jaas.config", "the other cluster in sasl.jaas.config"}},
			func(p *pair) { p.b.add(p.west.login("")) },
		}},
	},

	// Copies of one file, and syncs.
	{
		name: "names differ", shapes: shapes{byBoth},
		slip: func(p *pair) { p.b.name = "west-to-east" },
		rounds: []round{{
			hints{"a pair-names-apart": {"the same name"}, "b pair-names-apart": {"the same name"}},
			func(p *pair) { p.b.name = p.a.name },
		}},
	},
	{
		name: "one file for both", shapes: shapes{byBoth},
		slip: func(p *pair) { p.b.entries = maps.Clone(p.a.entries) },
		rounds: []round{{
			hints{
				"a pair-same-definition": {"the definition of the other cluster's half"},
				"b pair-same-definition": {"the definition of the other cluster's half"}, "b self-link": sendOrNameOther,
			},
			func(p *pair) {
				p.b.setID(remoteID, p.west)
				p.b.connect()
			},
		}},
	},
	{
		name: "copied, and the address kept", shapes: shapes{byBoth},
		slip: func(p *pair) { p.b.set(bootstrap, p.east.address) },
		rounds: []round{{
			hints{"a pair-one-bootstrap": {"the address of the other cluster"}, "b pair-one-bootstrap": {"the address of the other cluster"}},
			func(p *pair) { p.b.set(bootstrap, p.west.address) },
		}},
	},
	{
		name: "offset sync on the SOURCE half", shapes: shapes{bySource},
		slip: func(p *pair) { syncOffsets(p.b) },
		rounds: []round{{
			hints{"b behaviour-on-source": {"to the DESTINATION half"}},
			func(p *pair) { p.a.add(p.b.remove("consumer.")) },
		}},
	},
	{
		name: "all groups and topics on both, one prefix", shapes: shapes{byBoth},
		slip: func(p *pair) {
			for _, h := range p.halves() {
				syncOffsets(h)
				h.set(prefix, "dr.", "auto.create.mirror.topics.enable", "true", topicFilters, `{"topicFilters":[`+everyName+`]}`)
			}
		},
		rounds: []round{
			{
				hints{
					"a pair-echo": {excluding("dr.")}, "a pair-same-prefix": {"a different prefix"}, "a pair-offsets-both-ways": inEachEntry,
					"b pair-echo": {excluding("dr.")}, "b pair-same-prefix": {"a different prefix"}, "b pair-offsets-both-ways": inEachEntry,
				},
				func(p *pair) {
					p.a.set(prefix, "east.")
					p.b.set(prefix, "west.")
					for _, h := range p.halves() {
						h.set(groupFilters, strings.Replace(h.entries[groupFilters], "}", `,"topicTypes":["LOCAL_MIRROR"]}`, 1))
					}
				},
			},
			{
				hints{"a pair-echo": {excluding("west.")}, "b pair-echo": {excluding("east.")}},
				func(p *pair) {
					p.a.set(topicFilters, `{"topicFilters":[`+everyName+`,`+excluding("west.")+`]}`)
					p.b.set(topicFilters, `{"topicFilters":[`+everyName+`,`+excluding("east.")+`]}`)
				},
			},
		},
	},
}

func setLinkModes(p *pair, a, b string) {
	p.a.set(linkMode, a)
	p.b.set(linkMode, b)
}

func setConnectionModes(p *pair, a, b string) {
	p.a.set(connectionMode, a)
	p.b.set(connectionMode, b)
}

// Doing what the hints say gives the link that was wanted, and not only a pair without problems.
func TestHintsLeadToTheWantedLink(t *testing.T) {
	t.Parallel()
	for _, row := range slips {
		clusters := onPlatform
		if row.inCloud {
			clusters = onCloud
		}
		for _, shape := range row.shapes {
			t.Run(string(shape)+"/"+row.name, func(t *testing.T) {
				p := rightPair(shape, clusters[0], clusters[1])
				row.slip(p)
				for _, r := range row.rounds {
					_, problems := p.check(t)
					wantHints(t, problems, r.hints)
					r.correct(p)
				}
				p.wantLink(t, shape)
			})
		}
	}
}

func wantHints(t *testing.T, problems validate.Problems, want hints) {
	t.Helper()
	got := map[string]bool{}
	for _, p := range problems {
		name := string(p.Pointer[1:2]) + " " + string(p.Code)
		got[name] = true
		for _, words := range want[name] {
			if !strings.Contains(p.Hint, words) {
				t.Errorf("%s: the hint %q lacks %q", name, p.Hint, words)
			}
		}
	}
	if got, want := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)); !slices.Equal(got, want) {
		t.Errorf("the problems are %q, want %q", got, want)
	}
}
