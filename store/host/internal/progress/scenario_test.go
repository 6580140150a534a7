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
	Links  int // the topics are dealt to them in turn
	// Hosts has, for each cluster and process, whether its backend has leases.
	Hosts [2][]bool
	// RoundTrip is the time of each call to a store. It is no fault, so it never ends.
	RoundTrip time.Duration
	// Connections is the size of each process's pool of connections to its store; 0 means no limit.
	Connections   int
	PeerRoundTrip time.Duration
	// WorkTime is how long a call of the data plane works, and StopTime how long it needs after its context is done.
	WorkTime, StopTime time.Duration
	// SlowHost is the round trip that the second process of west has for good, after a few seconds; 0 means RoundTrip.
	SlowHost time.Duration
	Tasks    bool // the first link has all four, and Run does them
	MaxBatch int
	History  int // the changes that the stores keep
	Steps    []step
	// ConfirmRestores is the option of the stores. An operator repeats the interrupted restores in the end.
	ConfirmRestores bool
}

// step is an action of a user, or the begin of a fault.
type step struct {
	After   time.Duration
	Kind    stepKind
	Cluster int
	Host    int // modulo the number of processes
	Link    int // modulo the number of links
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
	changeData    stepKind = "commit offsets, and change topic configs and ACLs"
)

// Faults.
const (
	slowStore     stepKind = "calls to the store last up to a second longer"
	storeErrors   stepKind = "a third of the calls to the store fail"
	lostAnswers   stepKind = "a third of the commits lose their answer"
	lostRaces     stepKind = "another writer wins every race for a counter"
	storeHangs    stepKind = "the store does not answer"
	deafWatch     stepKind = "running watches never yield again"
	compaction    stepKind = "the store is compacted"
	stall         stepKind = "the process is suspended"
	kill          stepKind = "the process is killed, and started again later"
	restart       stepKind = "the process is shut down, and started again later"
	keyringFails  stepKind = "the keyring fails"
	silentPeer    stepKind = "the other cluster does not answer"
	planeFails    stepKind = "a third of the calls of the data plane fail or panic"
	peerDown      stepKind = "the other cluster rejects connections"
	loginRejected stepKind = "the other cluster rejects the login"
	fetchTimesOut stepKind = "each Fetch times out"
)

var (
	actions = []stepKind{alterMirrors, alterMirrors, alterMirrors, alterMirrors, alterMirrors, deleteTopics, createMirrors, pauseLink, recreateLink, changeLogin, changeData}
	faults  = []stepKind{slowStore, storeErrors, lostAnswers, lostRaces, storeHangs, deafWatch, compaction, stall, kill, restart, keyringFails, silentPeer, planeFails, peerDown, loginRejected, fetchTimesOut}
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
	s := step{
		After:   milliseconds(t, "after", 4000),
		Kind:    rapid.SampledFrom(kinds).Draw(t, "kind"),
		Cluster: rapid.IntRange(0, 1).Draw(t, "cluster"),
		Host:    rapid.IntRange(0, 2).Draw(t, "host"),
		Link:    rapid.IntRange(0, 2).Draw(t, "link"),
		From:    rapid.SampledFrom([]int{0, 25, 50}).Draw(t, "from"),
		Count:   rapid.SampledFrom([]int{100, 50, 1}).Draw(t, "count"),
		Verb:    rapid.SampledFrom(link.Verbs()).Draw(t, "verb"),
		Lasts:   time.Second + milliseconds(t, "lasts", 20_000),
	}
	if s.Kind == peerDown || s.Kind == silentPeer || s.Kind == fetchTimesOut {
		s.Lasts *= 6 // enough for an UNAVAILABLE link, or for overdue work
	}
	return s
}

type size struct{ topics, links int }

func drawScenario(t *rapid.T, most size) scenario {
	s := scenario{
		Seed:          rapid.Uint64().Draw(t, "seed"),
		Topics:        rapid.IntRange(1, 24).Draw(t, "topics"),
		RoundTrip:     rapid.SampledFrom([]time.Duration{time.Millisecond, 260 * time.Millisecond, 0, 5 * time.Millisecond, 20 * time.Millisecond, time.Second}).Draw(t, "round trip"),
		Links:         rapid.IntRange(1, 3).Draw(t, "links"),
		Connections:   rapid.IntRange(2, 16).Draw(t, "connections"),
		PeerRoundTrip: rapid.SampledFrom([]time.Duration{70 * time.Millisecond, 0, 2 * time.Millisecond, 300 * time.Millisecond}).Draw(t, "peer's round trip"),
		WorkTime:      rapid.SampledFrom([]time.Duration{time.Millisecond, 100 * time.Millisecond, 2 * time.Second}).Draw(t, "work time"),
		StopTime:      rapid.SampledFrom([]time.Duration{0, 900 * time.Millisecond, 200 * time.Millisecond}).Draw(t, "stop time"),
		Tasks:         rapid.Bool().Draw(t, "tasks"),
		MaxBatch:      rapid.IntRange(0, 1).Draw(t, "max batch"),
		History:       rapid.SampledFrom([]int{0, 400}).Draw(t, "history"),
		Steps:         rapid.SliceOfN(rapid.Custom(drawStep), 6, 30).Draw(t, "steps"),
	}
	for i := range s.Hosts {
		s.Hosts[i] = rapid.SliceOfN(rapid.Bool(), 1, 3).Draw(t, "leases")
	}

	if s.RoundTrip > 20*time.Millisecond {
		s.Connections = 0 // a host needs its answers within a second, the wait for a connection included
	}
	if len(s.Hosts[0]) > 1 {
		s.SlowHost = rapid.SampledFrom([]time.Duration{0, 0, 1600 * time.Millisecond, 2400 * time.Millisecond}).Draw(t, "slow host")
	}

	// A restore needs a failover first, and a resume a pause. Random steps rarely have these in order.
	count := rapid.SampledFrom([]int{100, 50}).Draw(t, "opening's count")
	switch rapid.IntRange(0, 5).Draw(t, "opening") {
	case 1:
		s.Steps = append(verbs(link.Failover, link.TruncateAndRestore, count), s.Steps...)
	case 2:
		s.Steps = append(verbs(link.ReverseAndPause, link.Resume, count), s.Steps...)
	case 3:
		s.Steps = append(verbs(link.ReverseAndStart, link.Pause, count), s.Steps...)
	case 4:
		s.Steps = append(failoverAfterDeletions(), s.Steps...)
	}

	// Large clusters are rare, because each costs as much as a hundred others.
	if size := rapid.IntRange(0, 99).Draw(t, "size"); size == 57 || size == 58 {
		s.Topics = most.topics / rapid.IntRange(1, 8).Draw(t, "part of the most topics")
		s.Links = rapid.IntRange(1, most.links).Draw(t, "many links")
	}

	s.ConfirmRestores = rapid.Bool().Draw(t, "confirm restores")
	if rapid.IntRange(0, 3).Draw(t, "restart during restores") == 1 {
		after := time.Duration(rapid.IntRange(0, 6).Draw(t, "restart after")) * (s.PeerRoundTrip + s.RoundTrip + s.WorkTime/2)
		s.Steps = append(restartDuringRestores(count, after), s.Steps...)
	}
	return s
}

// verbs returns the steps for a verb on west, and a later one on east, for count hundredths of the topics.
func verbs(first, second link.Verb, count int) []step {
	return []step{
		{Kind: alterMirrors, Verb: first, Count: count},
		{Kind: alterMirrors, Verb: second, Cluster: 1, Count: count, After: 8 * time.Second},
	}
}

// failoverAfterDeletions leaves the failover some time without faults, so that its speed is judged.
func failoverAfterDeletions() []step {
	return []step{
		{Kind: deleteTopics, From: 25, Count: 100, After: 10 * time.Second},
		{Kind: alterMirrors, Verb: link.Failover, Count: 1},
		{Kind: createMirrors, From: 25, Count: 100, After: 10 * time.Second},
	}
}
