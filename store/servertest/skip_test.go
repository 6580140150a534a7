package servertest

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

var skip = store.Reply{Status: 501, Err: errors.ErrUnsupported}

// selector selects calls. The model has the state of the system that gets them.
type selector func(*model, *store.Call) bool

func operations(ops ...link.Operation) selector {
	return func(_ *model, call *store.Call) bool { return slices.Contains(ops, call.Operation) }
}

// creations selects the creations of links whose body has one of the texts.
func creations(texts ...string) selector {
	return func(_ *model, call *store.Call) bool {
		return call.Operation == link.OpCreateLink && slices.ContainsFunc(texts, func(text string) bool { return has(text)(call) })
	}
}

// otherCreations selects the creations of links whose body has none of the texts.
func otherCreations(texts ...string) selector {
	return func(m *model, call *store.Call) bool {
		return call.Operation == link.OpCreateLink && !creations(texts...)(m, call)
	}
}

func parameters(names ...string) selector {
	return func(_ *model, call *store.Call) bool {
		return slices.ContainsFunc(names, func(name string) bool { return call.Query[name] != nil })
	}
}

func anyOf(selectors ...selector) selector {
	return func(m *model, call *store.Call) bool {
		return slices.ContainsFunc(selectors, func(selects selector) bool { return selects(m, call) })
	}
}

var (
	unlessBidirectional   = otherCreations("BIDIRECTIONAL")
	unlessSourceInitiated = anyOf(creations("BIDIRECTIONAL"), otherCreations("INBOUND", `"SOURCE"`))
	reversals             = operations(link.Operation(link.ReverseAndStart), link.Operation(link.ReverseAndPause), link.Operation(link.TruncateAndRestore))
	features              = creations(prefixKey, autoCreate.enable, offsetSync.enable, aclSync.enable)
)

func secondHalves(m *model, call *store.Call) bool {
	return call.Operation == link.OpCreateLink && slices.ContainsFunc(sorted(m.links), func(at thing) bool {
		return at.cluster != call.Cluster && slices.Contains(call.Query[link.ParamLinkName], at.link)
	})
}

// unlessEastIsDestination selects all creations but those of a source-initiated link from west to east.
func unlessEastIsDestination(m *model, call *store.Call) bool {
	if call.Cluster == "west" {
		return otherCreations(`"SOURCE"`)(m, call)
	}
	return creations("BIDIRECTIONAL")(m, call) || otherCreations("INBOUND")(m, call)
}

func listsOfAllLinks(_ *model, call *store.Call) bool {
	return call.Operation == link.OpListMirrors && call.Link == ""
}

func noFault(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply { return do(call) }

// answering returns a system that gives one reply to the selected calls, and has a fault in the others.
func answering(t *testing.T, reply store.Reply, selects selector, f fault) *wrong {
	return &wrong{right(t), func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		if selects(m, &call) {
			return reply
		}
		return f(m, call, do)
	}}
}

// runChecks returns what Run says about a system.
func runChecks(t *testing.T, system System, checks int) string {
	if testing.Short() { // rapid makes a fifth of them
		checks *= 5
	}
	settings(t, "seed", "1", "checks", strconv.Itoa(checks))
	return fails(t, func(tb rapid.TB) { Run(tb, system, nil) })
}

func TestUnfinishedSystemsPassAndTellTheirSkips(t *testing.T) {
	const (
		noOneWay          = "not compared: links of a single OUTBOUND DESTINATION half"
		noPair            = "not compared: links of an OUTBOUND BIDIRECTIONAL half with an OUTBOUND BIDIRECTIONAL half"
		noInboundFirst    = "not compared: links of an INBOUND BIDIRECTIONAL half with an OUTBOUND BIDIRECTIONAL half"
		noInboundSecond   = "not compared: links of an OUTBOUND BIDIRECTIONAL half with an INBOUND BIDIRECTIONAL half"
		noSourceInitiated = "not compared: links of an INBOUND DESTINATION half with an OUTBOUND SOURCE half"
		noMirrors         = "not compared: mirror topics"
		noPasswords       = "not compared: links that are created with a password"
	)
	for i, c := range []struct {
		name    string
		lacks   selector
		skipped link.Operation
		gaps    []string
	}{
		{"only source-initiated links", unlessSourceInitiated, link.OpCreateLink, []string{noPair, noInboundFirst, noInboundSecond, noOneWay}},
		{"only in one direction", unlessEastIsDestination, link.OpCreateLink, []string{noPair, noInboundFirst, noInboundSecond, noOneWay}},
		{"only bidirectional links", unlessBidirectional, link.OpCreateLink, []string{noOneWay, noSourceInitiated}},
		{"no link.mode", creations("link.mode"), link.OpCreateLink, []string{noPair, noInboundFirst, noInboundSecond, noSourceInitiated}},
		{"no promotion", operations(link.Operation(link.Promote)), link.Operation(link.Promote), nil},
		{"no second half", secondHalves, link.OpCreateLink, []string{noPair, noInboundFirst, noInboundSecond, noSourceInitiated}},
		{"only single bidirectional halves", anyOf(secondHalves, unlessBidirectional), link.OpCreateLink, []string{noPair, noInboundFirst, noInboundSecond, noOneWay, noSourceInitiated}},
		{"no prefixes and tasks", features, link.OpCreateLink, nil},
		{"no reversals", reversals, link.Operation(link.TruncateAndRestore), nil},
		{"no logins", creations("security.protocol"), link.OpCreateLink, []string{noPasswords}},
		{"no verbs", operations(verbs()...), link.Operation(link.Pause), nil},
		{"no configs", operations(link.OpListConfigs, link.OpGetConfig, link.OpAlterConfig, link.OpAlterConfigs, link.OpResetConfig), link.OpGetConfig, nil},
		{"no mirror topics", anyOf(features, operations(link.OpCreateMirror, link.OpListMirrors, link.OpAlterConfig, link.OpAlterConfigs)), link.OpCreateMirror, []string{noMirrors}},
		{"no deletions", operations(link.OpDeleteLink, trace.OpDeleteTopic), link.OpDeleteLink, nil},
		{"no producers", operations(trace.OpProduce), trace.OpProduce, nil},
		{"no parameters", parameters(link.ParamValidateOnly, link.ParamValidateLink, link.ParamTasks, link.ParamStatus, link.ParamForce), link.OpGetLink, []string{noPasswords}},
		{"no list of all links' mirror topics", listsOfAllLinks, link.OpListMirrors, nil},
	} {
		if !testsize.Includes(i, 4) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			text := runChecks(t, answering(t, skip, c.lacks, noFault), testsize.Of(2, 20))
			counted := regexp.MustCompile(`(?m)^` + string(c.skipped) + `: [1-9]\d* of \d+ calls skipped, \d+ succeeded$`)
			if !strings.Contains(text, "OK, passed") || !counted.MatchString(text) {
				t.Errorf("want a pass that counts the skips of %s, got\n%s", c.skipped, text)
			}
			if gaps := regexp.MustCompile(`not compared: .*`).FindAllString(text, -1); !slices.Equal(gaps, c.gaps) {
				t.Errorf("the gaps are %q, want %q", gaps, c.gaps)
			}
		})
	}
}

func TestPassWithoutSkipsNamesNone(t *testing.T) {
	if text := runChecks(t, right(t), 1); !strings.Contains(text, "OK, passed") || strings.Contains(text, "skipped") {
		t.Errorf("Run says\n%s", text)
	}
}

func TestSkipsThatLeaveTooLittleFailARun(t *testing.T) {
	for name, c := range map[string]struct {
		lacks selector
		want  string
	}{
		"everything":            {func(*model, *store.Call) bool { return true }, "created no link"},
		"all but creations":     {func(_ *model, call *store.Call) bool { return call.Operation != link.OpCreateLink }, "listed no link"},
		"all but dry runs":      {func(_ *model, call *store.Call) bool { return call.Operation == link.OpCreateLink && !isDryRun(call) }, "created no link"},
		"lists that have links": {func(m *model, call *store.Call) bool { return call.Operation == link.OpListLinks && len(m.links) > 0 }, "listed no link"},
		"lists that have mirror topics": {
			func(m *model, call *store.Call) bool {
				return call.Operation == link.OpListMirrors && len(m.mirrors) > 0
			}, "listed none of its mirror topics",
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := runChecks(t, answering(t, skip, c.lacks, noFault), 1)
			if strings.Contains(text, "OK, passed") || !strings.Contains(text, c.want) || !strings.Contains(text, "calls skipped") {
				t.Errorf("want a failure with %q and the skips, got\n%s", c.want, text)
			}
		})
	}
}

func TestSkipsInAReplay(t *testing.T) {
	lines := strings.Split(pausedMirror, "\n")
	createTopic, pause := lines[1], lines[3]
	pauses := operations(link.Operation(link.Pause))
	for name, c := range map[string]struct {
		calls string
		lacks selector
		want  string
	}{
		"a verb":                      {pausedMirror, pauses, "<nil>"},
		"the mirror topic and lists":  {pausedMirror, operations(link.OpCreateMirror, link.OpListMirrors), "<nil>"},
		"the only call":               {pause, pauses, "answered no call"},
		"all but a topic":             {createTopic + pause, pauses, "answered no call"},
		"the link":                    {pausedMirror, operations(link.OpCreateLink), "created no link"},
		"the lists of links":          {pausedMirror, operations(link.OpListLinks), "listed no link"},
		"the lists of mirror topics":  {pausedMirror, operations(link.OpListMirrors), "listed none of its mirror topics"},
		"the list of all links' ones": {pausedMirror, listsOfAllLinks, "<nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			err := Replay(t.Context(), answering(t, skip, c.lacks, noFault), strings.NewReader(c.calls), nil)
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("Replay returns %v, want %s", err, c.want)
			}
		})
	}
}

func TestWhichRepliesAreSkips(t *testing.T) {
	wrapped := fmt.Errorf("disk: %w", errors.ErrUnsupported)
	for name, c := range map[string]struct {
		reply store.Reply
		want  string
	}{
		"501 with the error":       {skip, "<nil>"},
		"the error alone, wrapped": {store.Reply{Err: wrapped}, "<nil>"},
		"a plain 501":              {store.Reply{Status: 501}, "to skip a call that the system lacks"},
		"501 with another error":   {store.Reply{Status: 501, Err: errors.New("not yet")}, "status 501, want 200"},
		"500 with the error":       {store.Reply{Status: 500, Err: wrapped}, "status 500, want 200"},
		"another error alone":      {store.Reply{Err: errors.New("not yet")}, "no answer"},
	} {
		t.Run(name, func(t *testing.T) {
			system := answering(t, c.reply, operations(link.Operation(link.Pause)), noFault)
			if err := Replay(t.Context(), system, strings.NewReader(pausedMirror), nil); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("Replay returns %v, want %s", err, c.want)
			}
		})
	}
}

// actsAndSkips makes the selected calls, and says that it has skipped them.
func actsAndSkips(selects selector) fault {
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		isSelected := selects(m, &call)
		reply := do(call)
		if isSelected {
			return skip
		}
		return reply
	}
}

func TestFaultsOfUnfinishedSystemsAreFoundAndReplayed(t *testing.T) {
	const acted = "a skipped call changes nothing"
	pause, failover := link.Operation(link.Pause), link.Operation(link.Failover)
	password := showsSecret("value", link.OpGetConfig)
	for i, c := range []struct {
		name  string
		lacks selector
		fault fault
		said  string
	}{
		{"a password of a SOURCE half", unlessSourceInitiated, password, "never shown"},
		{"a password in one direction", unlessEastIsDestination, password, "never shown"},
		{"a password of a bidirectional half", unlessBidirectional, password, "never shown"},
		{"a skipped verb acts", reversals, actsAndSkips(operations(failover)), acted},
		{"a skipped creation acts", reversals, actsAndSkips(creations(`"SOURCE"`)), acted},
		{"a skipped deletion acts", unlessBidirectional, actsAndSkips(operations(link.OpDeleteLink)), acted},
		{"a resume pauses", reversals, as(pause, link.Operation(link.Resume)), ":resume"},
		{"a skipped change acts", features, actsAndSkips(operations(link.OpResetConfig)), acted},
		{"a failover pauses", unlessSourceInitiated, as(pause, failover), ":failover"},
		{"a failure is taken for a skip", reversals, func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
			if call.Operation == failover {
				return store.Reply{Status: 500, Err: errors.ErrUnsupported}
			}
			return do(call)
		}, "status 500"},
		{"a key of the table, without logins", creations("security.protocol"), func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
			if call.Link == dormantLink && call.Operation == link.OpResetConfig && do(store.Call{Operation: link.OpGetLink, Cluster: call.Cluster, Link: call.Link}).Err == nil {
				return store.Reply{Status: 204}
			}
			return do(call)
		}, dormantLink},
	} {
		if !testsize.Includes(i, 3) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			system := answering(t, skip, c.lacks, c.fault)
			text := runChecks(t, system, 10)
			_, calls, found := strings.Cut(text, "which Replay can repeat:\n")
			lines := strings.Count(calls, "\n")
			if !found || !strings.Contains(text, c.said) || lines > 8 {
				t.Fatalf("want a difference with %q after at most 8 calls, got\n%s", c.said, text)
			}

			again := Replay(t.Context(), system, strings.NewReader(calls), nil)
			if d := (*Difference)(nil); !errors.As(again, &d) || len(d.Calls) != lines {
				t.Errorf("%s\nplayed again: %v", calls, again)
			}
			mended := answering(t, skip, c.lacks, noFault)
			if err := Replay(t.Context(), mended, strings.NewReader(calls), nil); err != nil {
				t.Errorf("%s\nplayed without the fault: %v", calls, err)
			}
		})
	}
}

// afterSurvey returns a drawer that knows the kinds of a system, and a function that plays its scripts.
func afterSurvey(t *testing.T, system System) (*drawer, func(script) error) {
	o := (*Options)(nil).withDefaults()
	d := newDrawer(1, &o, false)
	playOne := func(calls script) error { return playAll(system, d, []script{calls}) }
	if err := d.surveyKinds(playOne); err != nil {
		t.Fatal(err)
	}
	return d, playOne
}

func TestListOfOnePageWithOtherShapes(t *testing.T) {
	lacking := map[string]selector{
		"in one direction": unlessEastIsDestination, "source-initiated": unlessSourceInitiated, "bidirectional": unlessBidirectional,
		"single bidirectional halves": anyOf(secondHalves, unlessBidirectional), "without link.mode": creations("link.mode"),
	}
	for i, name := range slices.Sorted(maps.Keys(lacking)) {
		if !testsize.Includes(i, 5) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			d, playOne := afterSurvey(t, answering(t, skip, lacking[name], answer(keep("data", 100), link.OpListMirrors)))
			if err := playOne(d.sequence(d.crowdedOpening, 0)); err == nil || !strings.Contains(err.Error(), `lacks topic "T`) {
				t.Errorf("the result is %.300v", err)
			}
		})
	}
}

// Of 100 openings, 15 have no mirror topic by design.
func TestMostOpeningsOfAnUnfinishedSystemGetMirrorTopics(t *testing.T) {
	const openings = 20
	d, playOne := afterSurvey(t, answering(t, skip, anyOf(unlessEastIsDestination, features), noFault))
	mirrored := 0
	for range openings {
		before := d.tally.operations[link.OpCreateMirror].succeeded
		if err := playOne(d.sequence(d.opening, 0)); err != nil {
			t.Fatal(err)
		}
		if d.tally.operations[link.OpCreateMirror].succeeded > before {
			mirrored++
		}
	}
	if mirrored < 14 {
		t.Errorf("%d of %d openings have created a mirror topic, want at least 14", mirrored, openings)
	}
}

func TestVerbThatChangesNothingHasNotSucceeded(t *testing.T) {
	o := (*Options)(nil).withDefaults()
	d := duel{theirs: right(t), tally: newTally()}
	here := thing{cluster: "east", link: mainLink}
	create := newDrawer(1, &o, false).half(here, outboundDestination, nil).call()
	pause := verbCall(here, link.Pause, object{"mirror_topic_names": []string{"T"}})
	calls := []store.Call{create, pause, createTopic("west", "T", 1), createMirror(here, object{"source_topic_name": "T"}), pause}
	if err := d.play(t.Context(), &o, listed(calls)); err != nil {
		t.Fatal(err)
	}
	if got, want := d.tally.operations[pause.Operation], (count{sent: 2, succeeded: 1}); got != want {
		t.Errorf("the count of pause is %+v, want %+v", got, want)
	}
}

// The system gets each call before the model.
func TestSystemCannotChangeTheCallOfTheModel(t *testing.T) {
	system := &wrong{right(t), asked(func(call *store.Call) { delete(call.Query, link.ParamValidateOnly) }, link.OpCreateLink)}
	create, _, _ := strings.Cut(pausedMirror, "\n")
	dryRun := strings.Replace(create, "link_name=L", "link_name=L&validate_only=true", 1)
	if err := Replay(t.Context(), system, strings.NewReader(dryRun), nil); !strings.Contains(fmt.Sprint(err), `contains link "L"`) {
		t.Errorf("Replay returns %v, want the link that the dry run has created", err)
	}
}
