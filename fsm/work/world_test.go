package work_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

const dr, orders = "dr", "orders"

// hole stands in a log for a record that was not copied. The other records are their own numbers, from 1.
const hole = 0

var (
	errInjected = errors.New("injected fault")
	errOutdated = errors.New("outdated revision")
)

// testingT is a *testing.T or a *rapid.T.
type testingT interface {
	Context() context.Context
	Fatalf(format string, args ...any)
	Helper()
}

// world is two clusters with a bidirectional link. East begins with the topic. After every call of a worker, producers
// write wherever they can, and the invariants are checked.
type world struct {
	t          testingT
	title      string
	east, west *cluster
	// intercept makes the call with this name, such as "east.Fence". If it is nil, every call has its effect.
	intercept func(name string, effect func() error) error
	calls     []string
	isQuiet   bool // no producer writes
	isWorking bool // the calls are those of Work
	produced  int
	// promised are the acknowledged records that the writable topic must have. A promotion owes the first owed of them.
	promised []int
	owed     int
	// abandoned is the other cluster after a promotion, a failover or a forced deletion, until it is a mirror again.
	abandoned *cluster
}

// cluster is the table and the brokers of a worker. Only the topic orders has a log.
type cluster struct {
	name   string
	world  *world
	other  *cluster
	worker *work.Worker

	half   fsm.Half
	topics map[string]fsm.Topic

	revision int64
	records  []int
	start    int // retention has removed the records before it
	// cached is the last writable row. The broker never learns of a read-only one, so only the log's revision stops it.
	cached            fsm.Topic
	synced            int // the length of the log at the last SyncMetadata
	isSlow            bool
	isGroupActive     bool
	hasExtraPartition bool
	reportedLoss      link.LossKind
	hasLostSource     bool
	mirroredAnother   bool
	mirrorsAnother    bool // its views say so
}

func newWorld(t testingT) *world {
	w := &world{t: t}
	add := func(name string) *cluster {
		half := fsm.Half{Name: dr, Config: fsm.HalfConfig{Mode: link.ModeBidirectional}, State: fsm.HalfState{Health: fsm.Healthy}}
		c := &cluster{name: name, world: w, half: half, topics: map[string]fsm.Topic{}}
		c.worker = work.New(c, c, c)
		return c
	}
	w.east, w.west = add("east"), add("west")
	w.east.other, w.west.other = w.west, w.east
	return w
}

func (w *world) fatalf(format string, args ...any) {
	w.t.Helper()
	w.t.Fatalf("%s%s\neast: %+v\nwest: %+v\nlast calls: %v", w.title, fmt.Sprintf(format, args...),
		w.east.row(orders), w.west.row(orders), w.calls[max(0, len(w.calls)-30):])
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.fatalf("%v", err)
	}
}

// workUntil lets the clusters work in turn until a condition holds.
func (w *world) workUntil(isDone func() bool) {
	w.t.Helper()
	var waits [2]error
	for i := 0; !isDone(); i++ {
		if i == 60 {
			w.fatalf("the work does not end: %v", waits)
		}
		waits[i%2] = []*cluster{w.west, w.east}[i%2].work()
	}
}

// rest works for longer than any verb needs.
func (w *world) rest() {
	turns := 0
	w.workUntil(func() bool {
		turns++
		return turns > 30
	})
}

func (c *cluster) work() error {
	c.world.isWorking = true
	defer func() { c.world.isWorking = false }()
	return c.worker.Work(c.world.t.Context(), orders)
}

func (c *cluster) request(verb link.Verb) error {
	_, err := c.worker.Request(c.world.t.Context(), dr, orders, verb)
	return err
}

func (c *cluster) fire(event fsm.Event) error {
	_, err := c.worker.Fire(c.world.t.Context(), dr, orders, fsm.MirrorEvent{Name: event}, fsm.Observation{})
	return err
}

func (c *cluster) deleteLink(force bool) error {
	return c.worker.DeleteLink(c.world.t.Context(), dr, force)
}

func (c *cluster) row(name string) fsm.Topic {
	if t, ok := c.topics[name]; ok {
		return t
	}
	if c == c.world.east {
		return fsm.Topic{State: fsm.MirrorState{Status: fsm.Regular}}
	}
	return fsm.Topic{State: fsm.MirrorState{Status: fsm.Absent}}
}

func (c *cluster) state() fsm.MirrorState { return c.row(orders).State }

func (c *cluster) is(status link.MirrorStatus) func() bool {
	return func() bool { return c.state().Status == status }
}

func (c *cluster) call(ctx context.Context, method string, effect func() error) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	w, name := c.world, c.name+"."+method
	w.calls = append(w.calls, name)
	var err error
	if w.intercept == nil {
		err = effect()
	} else {
		err = w.intercept(name, effect)
	}
	w.produceAndCheck()
	return err
}

func (w *world) produceAndCheck() {
	if east, west := w.east.produce(), w.west.produce(); east && west && w.abandoned == nil {
		w.fatalf("two writers")
	}

	for _, c := range []*cluster{w.east, w.west} {
		row := c.row(orders)
		if fsm.Fetching(row.State.Status) && row.Loss == "" && slices.Contains(c.records, hole) {
			w.fatalf("%s has a hole, but no stored loss", c.name)
		}
		if fsm.Writable(row.State.Status) && c != w.abandoned && len(c.held(w.promised)) < len(w.promised) {
			w.fatalf("%s is writable with %v, but %v were acknowledged", c.name, c.records, w.promised)
		}
	}
}

// held returns those of some ascending records that the log has.
func (c *cluster) held(records []int) []int {
	held := make([]int, 0, len(records))
	for _, record := range c.records {
		for len(records) > 0 && records[0] < record {
			records = records[1:]
		}
		if len(records) > 0 && records[0] == record {
			held = append(held, record)
		}
	}
	return held
}

func (c *cluster) produce() (isAcknowledged bool) {
	w := c.world
	if row := c.row(orders); fsm.Writable(row.State.Status) {
		c.cached = row
		if row.Revision < c.revision {
			w.fatalf("%s is writable, but its log has the later revision %d", c.name, c.revision)
		}
	}
	if w.isQuiet || c.cached.State.Status == "" || c.cached.Revision < c.revision {
		return false
	}

	c.revision = c.cached.Revision
	w.produced++
	c.records = append(c.records, w.produced)
	if c != w.abandoned {
		w.promised = append(w.promised, w.produced)
	}
	return true
}

// notePromises follows what an operator has chosen to give up.
func (c *cluster) notePromises(before, after fsm.Topic) {
	w, cause := c.world, after.State.Cause
	switch {
	case before.State.Status == after.State.Status:
	case after.State.Verb == fsm.Promoting:
		w.owed = len(w.promised)
	case c == w.abandoned && after.State.Status == link.MirrorActive:
		w.abandoned = nil
	case (cause == fsm.Promoted || cause == fsm.Reversed) && (c.synced != len(c.records) || c.isGroupActive):
		w.fatalf("%s stops without a last sync of idle groups", c.name)
	case cause == fsm.Promoted && before.Loss == "":
		w.abandoned, w.promised = c.other, append(w.promised[:w.owed], c.held(w.promised[w.owed:])...)
	case cause == fsm.Promoted && before.Loss == link.LossAccepted, cause == fsm.FailedOver, cause == fsm.LinkDeleted,
		before.State.Status == link.MirrorPendingRestore && after.State.Status == fsm.Regular:
		w.abandoned, w.promised = c.other, c.held(w.promised)
	}
}

func (c *cluster) LoadLink(ctx context.Context, name string) (h fsm.Half, _ error) {
	err := c.call(ctx, "LoadLink", func() error {
		if name == dr {
			h = c.half
		}
		return nil
	})
	return h, err
}

func (c *cluster) LoadTopic(ctx context.Context, name string) (t fsm.Topic, _ error) {
	err := c.call(ctx, "LoadTopic", func() error {
		t = c.row(name)
		return nil
	})
	return t, err
}

func (c *cluster) TopicsOf(ctx context.Context, linkName string) (topics []fsm.Topic, _ error) {
	err := c.call(ctx, "TopicsOf", func() error {
		topics = c.rowsOf(linkName)
		return nil
	})
	return topics, err
}

func (c *cluster) rowsOf(linkName string) (topics []fsm.Topic) {
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		if c.topics[name].Link == linkName {
			topics = append(topics, c.topics[name])
		}
	}
	return topics
}

func (c *cluster) SaveTopic(ctx context.Context, t fsm.Topic) error {
	return c.call(ctx, "SaveTopic", func() error {
		before := c.row(t.Name)
		if before.Revision != t.Revision-1 || t.Link != "" && !c.half.State.Exists() {
			return work.ErrConflict
		}
		c.topics[t.Name] = t
		if t.Name == orders {
			c.notePromises(before, t)
		}
		return nil
	})
}

func (c *cluster) RemoveLink(ctx context.Context, name string) error {
	return c.call(ctx, "RemoveLink", func() error {
		if len(c.rowsOf(name)) > 0 {
			return work.ErrConflict
		}
		c.half = fsm.Half{}
		return nil
	})
}

// callLog follows the contract of the brokers.
func (c *cluster) callLog(ctx context.Context, method string, t fsm.Topic, effect func()) error {
	if t.Revision > c.row(t.Name).Revision {
		c.world.fatalf("%s gets %+v, which is not stored", method, t)
	}
	return c.call(ctx, method, func() error {
		switch {
		case t.Name != orders:
		case t.Revision < c.revision:
			return errOutdated
		default:
			c.revision = t.Revision
			effect()
		}
		return nil
	})
}

// Fetch leaves the last record behind in every other call.
func (c *cluster) Fetch(ctx context.Context, t fsm.Topic) (caughtUp bool, loss link.LossKind, _ error) {
	err := c.callLog(ctx, "Fetch", t, func() {
		source := c.other.records
		for i, record := range c.records {
			if record != hole && (i >= len(source) || source[i] != record) {
				c.world.fatalf("the mirror topic on %s has %v, and its source %v", c.name, c.records, source)
			}
		}

		loss = c.reportedLoss
		if gap := c.other.start - len(c.records); gap > 0 {
			if t.Loss != link.LossProved {
				loss = link.LossProved
				return
			}
			c.records = append(c.records, slices.Repeat([]int{hole}, gap)...)
		}

		missing := source[len(c.records):]
		c.isSlow = !c.isSlow
		if c.isSlow && len(missing) > 0 {
			missing = missing[:len(missing)-1]
		}
		c.records = append(c.records, missing...)
		caughtUp = len(c.records) == len(source)
	})
	if err == nil && c.hasLostSource {
		return false, loss, work.Failed(link.MirrorSourceTopicIDChanged)
	}
	return caughtUp, loss, err
}

func (c *cluster) SyncMetadata(ctx context.Context, t fsm.Topic) error {
	return c.callLog(ctx, "SyncMetadata", t, func() { c.synced = len(c.records) })
}

func (c *cluster) Describe(ctx context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, _ error) {
	err := c.callLog(ctx, "Describe", t, func() { ends, groupsIdle = c.ends(), !c.isGroupActive })
	return ends, groupsIdle, err
}

func (c *cluster) StopMirroring(ctx context.Context, t fsm.Topic) (ends []int64, _ error) {
	err := c.callLog(ctx, "StopMirroring", t, func() { ends = c.ends() })
	return ends, err
}

func (c *cluster) ends() []int64 {
	if c.hasExtraPartition {
		return []int64{int64(len(c.records)), 1}
	}
	return []int64{int64(len(c.records))}
}

func (c *cluster) Fence(ctx context.Context, t fsm.Topic) error {
	return c.callLog(ctx, "Fence", t, func() {})
}

func (c *cluster) Truncate(ctx context.Context, t fsm.Topic, offsets []int64) error {
	return c.callLog(ctx, "Truncate", t, func() { c.records = c.records[:min(len(c.records), int(offsets[0]))] })
}

func (c *cluster) View(ctx context.Context, linkName, topic string) (view fsm.PeerView, _ error) {
	err := c.call(ctx, "View", func() (err error) {
		view, err = c.other.worker.View(ctx, linkName, topic, true, !c.other.mirroredAnother)
		view.MirrorsAnother = view.MirrorsAnother || c.other.mirrorsAnother
		return err
	})
	return view, err
}

func (c *cluster) Send(ctx context.Context, m work.Message) error {
	if s := c.state(); m.Sequence > s.HighSequence() || m.Event == fsm.EventPeerStopped && m.Sequence > s.Sequence {
		c.world.fatalf("%s sends %+v before it has stored that", c.name, m)
	}
	return c.call(ctx, "Send", func() error { return c.other.worker.Receive(ctx, m) })
}
