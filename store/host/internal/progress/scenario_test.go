package progress

import (
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// scenario is everything that rapid draws for one run.
type scenario struct {
	Seed   uint64 // decides which calls a fault affects
	Topics int
	// Hosts has, for each cluster and process, whether its backend has leases.
	Hosts [2][]bool
	// RoundTrip is the time of each call to a store. It is no fault, so it never ends.
	RoundTrip time.Duration
	MaxBatch  int
	History   int // the changes that the stores keep
	Steps     []step
}

// step is an action of a user, or the begin of a fault.
type step struct {
	After   time.Duration
	Kind    stepKind
	Cluster int
	Host    int // modulo the number of processes
	// From and Count select topics, in hundredths of all.
	From, Count int
	Verb        link.Verb
	Lasts       time.Duration // of a fault
}

type stepKind string

// Actions of users.
const (
	alterMirrors  stepKind = "verb"
	deleteTopics  stepKind = "delete topics"
	createMirrors stepKind = "create mirror topics"
	pauseLink     stepKind = "pause the link for a time"
	recreateLink  stepKind = "delete the link and create it again"
	changeLogin   stepKind = "change the login and the key"
)

// Faults.
const (
	slowStore    stepKind = "calls to the store last up to a second longer"
	storeErrors  stepKind = "a third of the calls to the store fail"
	lostAnswers  stepKind = "a third of the commits lose their answer"
	lostRaces    stepKind = "another writer wins every race for a counter"
	storeHangs   stepKind = "the store does not answer"
	deafWatch    stepKind = "running watches never yield again"
	compaction   stepKind = "the store is compacted"
	stall        stepKind = "the process is suspended"
	kill         stepKind = "the process is killed, and started again later"
	restart      stepKind = "the process is shut down, and started again later"
	keyringFails stepKind = "the keyring fails"
	silentPeer   stepKind = "the other cluster does not answer"
	planeFails   stepKind = "a third of the calls of the data plane fail or panic"
)

var (
	actions = []stepKind{alterMirrors, alterMirrors, alterMirrors, alterMirrors, alterMirrors, deleteTopics, createMirrors, pauseLink, recreateLink, changeLogin}
	faults  = []stepKind{slowStore, storeErrors, lostAnswers, lostRaces, storeHangs, deafWatch, compaction, stall, kill, restart, keyringFails, silentPeer, planeFails}
)

func milliseconds(t *rapid.T, label string, most int) time.Duration {
	// rapid prefers small numbers, but the interesting times are seconds.
	seconds := rapid.IntRange(0, most/1000-1).Draw(t, label+" s")
	return time.Duration(seconds*1000+rapid.IntRange(0, 9).Draw(t, label+" tenths")*101) * time.Millisecond
}

func drawStep(t *rapid.T) step {
	kinds := actions
	if rapid.Bool().Draw(t, "fault") {
		kinds = faults
	}
	return step{
		After:   milliseconds(t, "after", 4000),
		Kind:    rapid.SampledFrom(kinds).Draw(t, "kind"),
		Cluster: rapid.IntRange(0, 1).Draw(t, "cluster"),
		Host:    rapid.IntRange(0, 2).Draw(t, "host"),
		From:    rapid.SampledFrom([]int{0, 25, 50}).Draw(t, "from"),
		Count:   rapid.SampledFrom([]int{100, 50, 1}).Draw(t, "count"),
		Verb:    rapid.SampledFrom(link.Verbs()).Draw(t, "verb"),
		Lasts:   time.Second + milliseconds(t, "lasts", 20_000),
	}
}

func drawScenario(t *rapid.T, maxTopics int) scenario {
	s := scenario{
		Seed:      rapid.Uint64().Draw(t, "seed"),
		Topics:    rapid.IntRange(1, 24).Draw(t, "topics"),
		RoundTrip: rapid.SampledFrom([]time.Duration{time.Millisecond, 260 * time.Millisecond, 0, 20 * time.Millisecond, time.Second}).Draw(t, "round trip"),
		MaxBatch:  rapid.IntRange(0, 1).Draw(t, "max batch"),
		History:   rapid.SampledFrom([]int{0, 400}).Draw(t, "history"),
		Steps:     rapid.SliceOfN(rapid.Custom(drawStep), 6, 30).Draw(t, "steps"),
	}
	for i := range s.Hosts {
		s.Hosts[i] = rapid.SliceOfN(rapid.Bool(), 1, 3).Draw(t, "leases")
	}

	// A restore needs a failover first, and a resume a pause. Random steps rarely have these in order.
	switch rapid.IntRange(0, 4).Draw(t, "opening") {
	case 1:
		s.Steps = append(verbs(link.Failover, 0, link.TruncateAndRestore, 1), s.Steps...)
	case 2:
		s.Steps = append(verbs(link.ReverseAndPause, 0, link.Resume, 1), s.Steps...)
	case 3:
		s.Steps = append(verbs(link.ReverseAndStart, 0, link.Pause, 1), s.Steps...)
	}

	// Large clusters are rare, because each costs as much as a hundred others.
	if rapid.IntRange(0, 99).Draw(t, "size") == 57 {
		s.Topics = maxTopics / rapid.IntRange(1, 8).Draw(t, "part of the most topics")
	}
	return s
}

// verbs returns the steps for two verbs on half of the topics, each on its cluster.
func verbs(first link.Verb, firstCluster int, second link.Verb, secondCluster int) []step {
	return []step{
		{Kind: alterMirrors, Verb: first, Cluster: firstCluster, Count: 50},
		{Kind: alterMirrors, Verb: second, Cluster: secondCluster, Count: 50, After: 8 * time.Second},
	}
}
