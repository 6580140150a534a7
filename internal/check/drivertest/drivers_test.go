package drivertest

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// No script is skipped: the adapters can change every setting.
func TestShippedScripts(t *testing.T) {
	for d, clusters := range newDrivers(t) {
		t.Run(driverNames[d], func(t *testing.T) { fsmtest.RunScript(t, fsmtest.Scripts(), clusters) })
	}
}

const (
	mirrored   = "write L; do R create; settle"
	stopped    = mirrored + "; do R failover; settle; write L; write R"
	reversing  = mirrored + "; do R reverse-and-start-mirror"
	restoring  = stopped + "; do L truncate-and-restore"
	draining   = reversing + "; set group on; settle"
	truncating = restoring + "; pass PENDING_RESTORE:STOPPED"
)

func TestProceduresWithAPausedOrDeletedHalf(t *testing.T) {
	for name, procedure := range map[string]string{
		"a pause gives up a reversal on a paused link": reversing + "; pass PENDING_MIRROR:PENDING_SYNCHRONIZE; link R pause; settle; " +
			"deny-write L; do R pause; settle; write L; do R failover; settle; write R",
		"the link was paused in an outage": draining + "; set net off; settle; link R pause; set net on; settle; " +
			"do R pause; settle; write L",
		"a paused half keeps the reason of a restore": restoring + "; link R delete; settle; link L pause; settle; " +
			"do L failover; settle; write L",
		"a restore from a mirror topic that began with one half": stopped + "; link R delete; do L delete-topic; do L create; " +
			"link R create; settle; do L failover; settle; do R truncate-and-restore; settle; expect STOPPED:ACTIVE",
	} {
		t.Run(name, func(t *testing.T) {
			s, errs := script.Parse(strings.ReplaceAll(procedure, ";", "\n"))
			if len(errs) > 0 {
				t.Fatal(errs)
			}
			for d, clusters := range newDrivers(t) {
				if err := s.Run(clusters, nil); err != nil {
					t.Errorf("%s: %v", driverNames[d], err)
				}
			}
		})
	}
}

// stages lead to the stages in the life of a topic.
var stages = []struct{ name, commands string }{
	{"no mirror topic", "write L"},
	{"mirrored", mirrored},
	{"paused", mirrored + "; do R pause; write L"},
	{"failed", mirrored + "; do L delete-topic; settle"},
	{"promoting", mirrored + "; set group on; do R promote; settle"},
	{"stopped", stopped},
	{"reversal requested", reversing},
	{"reversal draining", draining},
	{"reversed", reversing + "; settle"},
	{"both stopped", reversing + "; settle; do L failover; settle"},
	{"restore requested", restoring},
	{"restore waiting", restoring + "; set group on; settle"},
	{"truncating", truncating},
}

// requests lists all that operators and producers can ask of either side.
func requests() []string {
	var list []string
	for _, side := range []string{"L", "R"} {
		list = append(list, "write "+side, "do "+side+" create", "do "+side+" delete-topic")
		for _, verb := range link.Verbs() {
			list = append(list, "do "+side+" "+string(verb))
		}
		for _, event := range []string{"pause", "resume", "delete", "create"} {
			list = append(list, "link "+side+" "+event)
		}
	}
	return list
}

// A rule that only some drivers obey fails here, with no luck of a seed.
func TestEachRequestInEachStage(t *testing.T) {
	troubles := []string{
		"set force off", "set force on", "set net off", "link L pause", "link R pause",
		"set force on; link L delete", "set force on; link R delete",
	}
	if testsize.Full() {
		troubles = append(troubles, "link L pause; link R pause",
			"set force on; link L delete; link L create", "set force on; link R delete; link R create")
	}

	for _, stage := range stages {
		t.Run(stage.name, func(t *testing.T) {
			for _, trouble := range troubles {
				tryEachRequest(t, stage.commands+"; "+trouble)
				if testsize.Full() {
					tryEachRequest(t, stage.commands+"; "+trouble+"; settle")
				}
			}
		})
	}
}

// tryEachRequest plays each request after a procedure, and lets the accepted ones finish.
func tryEachRequest(t *testing.T, procedure string) {
	t.Helper()
	c := newComparison(t)
	c.restart(procedure)
	for _, request := range requests() {
		isAccepted := c.play(request)
		if isAccepted || c.hasParted {
			c.playAll("settle; set group off; set net on; settle; write L; write R")
			c.restart(procedure)
		}
	}
}

func TestRandomProcedures(t *testing.T) {
	count, parted := testsize.Of(100, 5000), 0
	for seed := range count {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			c := newComparison(t)
			c.restart(drawProcedure(uint64(seed)))
			if c.hasParted {
				parted++
			}
		})
	}

	t.Logf("%d of %d procedures have ended early, at an intended difference", parted, count)
	if parted > count/20 {
		t.Error("want at most 5 %: the list of differences hides too much")
	}
}

// drawProcedure returns a stage that is followed by random requests and faults.
func drawProcedure(seed uint64) string {
	const (
		length = 60
		cut    = "set net off; set validated off"
		heal   = "set net on; set validated on"
	)
	choices := slices.Concat(requests(), slices.Repeat([]string{"settle"}, 10),
		[]string{cut, heal, heal, "set group on", "set group off", "set group off", "set force on", "set force off"})

	random := rand.New(rand.NewPCG(seed, 0))
	commands := []string{stages[random.IntN(len(stages))].commands}
	for len(commands) < length {
		command := choices[random.IntN(len(choices))]
		if strings.HasSuffix(command, "delete-topic") && random.IntN(4) > 0 { // little can happen without topics
			continue
		}
		commands = append(commands, command)
	}
	return strings.Join(append(commands, "settle"), "; ")
}
