package hosttest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// condition is the state in which a verb meets a mirror topic.
type condition int

const (
	lagging condition = iota
	paused
	producing
	unfetched
)

// form says which unusual records follow the plain ones.
type form int

const (
	// some are an empty one, an equal one and two drawn ones.
	some form = iota
	// awkward are all awkwardRecords.
	awkward
	// large are one of largeSizes after each record.
	large
)

// largeSizes are beyond 16 bits, just below Kafka's default limit, and beyond the largest transaction of the store.
var largeSizes = []int{64<<10 + 1, 990_000, kv.MaxTxnBytes + 1}

// round is a verb that ends the mirroring, and the way back.
type round struct {
	verb      link.Verb
	condition condition
	// fetched records are copied by Fetch, and backlog records follow when it has stopped. After a promotion or a
	// failover the source gets givenUp records, which a restore removes.
	fetched, backlog, givenUp int
	// grows adds a partition to the source.
	grows bool
	// form is that of the fetched records and the backlog.
	form form
}

// plan is a history before it is played.
type plan struct {
	route      route
	partitions int
	rounds     []round
}

var (
	prefixRoute = route{link: "hosttest-prefix", prefix: "from-east.", oneWay: true}
	oneWayRoute = route{link: "hosttest-one-way", oneWay: true}
	endingVerbs = []link.Verb{link.Promote, link.Failover, link.ReverseAndStart, link.ReverseAndPause}
)

// drawPlans returns histories in which every verb meets every condition, and follows every verb.
func drawPlans(r *rand.Rand) []plan {
	few := func() int { return []int{0, 1, 2 + r.IntN(12), 2 + r.IntN(12)}[r.IntN(4)] }
	draw := func(verb link.Verb, c condition) round {
		return round{verb: verb, condition: c, fetched: few(), backlog: max(few(), r.IntN(2)), givenUp: few(), grows: r.IntN(5) == 0}
	}

	var plans []plan
	for i, first := range endingVerbs {
		shift := r.IntN(len(endingVerbs))
		for c := lagging; c <= unfetched; c++ {
			second := (int(c) + shift) % len(endingVerbs)
			plans = append(plans, plan{mainRoute, []int{1, 2, 3, 4}[(i+second)%4], []round{
				draw(first, c),
				draw(endingVerbs[second], condition((i+second)%int(unfetched))),
				draw(endingVerbs[r.IntN(len(endingVerbs))], condition(r.IntN(int(unfetched)))),
			}})
		}
	}

	for _, verb := range endingVerbs[:2] {
		plans = append(plans,
			plan{prefixRoute, 2, []round{{verb: verb, condition: lagging, fetched: 3, backlog: 2}}},
			plan{prefixRoute, 3, []round{{verb: verb, condition: unfetched, backlog: 2}}},
			plan{oneWayRoute, 3, []round{draw(verb, paused)}},
		)
	}

	// Each server does each duty twice for one topic.
	for _, verb := range endingVerbs[:3] {
		plans = append(plans, plan{mainRoute, 2, slices.Repeat([]round{{verb: verb, fetched: 1, backlog: 1, givenUp: 1}}, 4)})
	}

	// The edges: offset 0, partitions that only Fetch or Drain can add or whose numbers have two digits, and each awkward
	// record in each method.
	return append(plans,
		plan{mainRoute, 12, []round{{verb: link.Failover, fetched: 20, givenUp: 20}}},
		plan{mainRoute, 1, []round{{verb: link.Failover, backlog: 2, givenUp: 1}, {verb: link.ReverseAndStart}}},
		plan{mainRoute, 3, []round{{verb: link.Failover, fetched: 7, backlog: 9, givenUp: 9, grows: true}, {verb: link.Promote, backlog: 9, grows: true}}},
		plan{mainRoute, 1, []round{{verb: link.Promote, fetched: 2, backlog: 2, givenUp: 1, form: awkward}, {verb: link.ReverseAndStart, backlog: 2, form: awkward}}},
	)
}

// sizePlans have more records, bytes and partitions than a batch holds, for each method.
func sizePlans() []plan {
	largeRecords := len(largeSizes) * (1 + host.MaxPeerBytes/(largeSizes[1]+largeSizes[2])) // more than a message of a peer holds
	return []plan{
		{mainRoute, 1, []round{{verb: link.Promote, fetched: 1, backlog: mostRecords}}},
		{mainRoute, 1, []round{{verb: link.ReverseAndStart, fetched: manyRecords, backlog: manyRecords}}},
		{mainRoute, 1, []round{{verb: link.Failover, fetched: manyRecords, givenUp: manyRecords}}},
		{mainRoute, 1, []round{{verb: link.Promote, fetched: len(largeSizes), backlog: largeRecords, givenUp: 1, form: large}}},
		{mainRoute, manyPartitions, []round{{verb: link.Promote, fetched: 20, backlog: 20, givenUp: 20}}},
		{mainRoute, manyPartitions, []round{{verb: link.Failover, condition: unfetched, backlog: 20}}},
	}
}

func checkHistories(ctx context.Context, p *pair) error {
	if err := inOrder(ctx, p.creates(prefixRoute), p.creates(oneWayRoute)); err != nil {
		return err
	}

	plans := drawPlans(p.rand("plans"))
	if p.short {
		var fifth []plan
		for five := range slices.Chunk(plans, 5) {
			fifth = append(fifth, five[0])
		}
		plans = fifth
	}
	return p.play(ctx, plans)
}

func checkSizes(ctx context.Context, p *pair) error {
	plans := sizePlans()
	if p.short {
		plans = plans[1:2]
	}
	return p.play(ctx, plans)
}

func (p *pair) play(ctx context.Context, plans []plan) error {
	r := p.rand("histories")
	var histories []step
	for i, plan := range plans {
		base := p.plainName("")
		if i%2 == 0 { // the name of a source topic may begin with the prefix too
			base = plan.route.prefix + base
		}
		source, mirror := p.topicsCalled(p.east.side, plan.route, drawName(r, base, i, link.MaxTopicLength-len(plan.route.prefix)))
		source.tail, mirror.tail = "", "" // a history draws its records

		h := &history{plan: plan, rand: rand.New(rand.NewPCG(r.Uint64(), 0)), abort: p.abort}
		h.source, h.mirror = newLedgers(source)
		histories = append(histories, h.play)
	}
	return together(ctx, histories...)
}

// history plays a plan with one topic and its mirror topic.
type history struct {
	plan
	rand  *rand.Rand
	abort func(error)
	// source and mirror change places with each reversal and restore.
	source, mirror *ledger
	produced       int

	mu sync.Mutex
	// story has what was done so far.
	story []string
}

func (h *history) note(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.story = append(h.story, fmt.Sprintf(format, args...))
}

// explain adds the story to an error.
func (h *history) explain(err error) error {
	if err == nil {
		return nil
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	const first, last = 1, 8 // the name of the topic, and about one round
	story := h.story
	if len(story) > first+last {
		story = slices.Concat(story[:first], []string{"…"}, story[len(story)-last:])
	}
	return fmt.Errorf("%w; after: %s", err, strings.Join(story, ", "))
}

func (h *history) play(ctx context.Context) error {
	for _, l := range []*ledger{h.source, h.mirror} {
		c := l.topic.calls()
		c.locked(func() {
			c.abort = h.abort
			c.observer = func(ctx context.Context, job *host.Job) (func(result) error, error) {
				succeeded, err := l.observe(ctx, job)
				return func(got result) error { return h.explain(succeeded(got)) }, h.explain(err)
			}
		})
	}

	steps := []step{h.begin}
	for _, r := range h.rounds {
		steps = append(steps, func(ctx context.Context) error { return h.playRound(ctx, r) })
	}
	return h.explain(inOrder(ctx, append(steps, h.end)...))
}

// namesakes returns ordinary topics that have the name of the topic at the other end of a link with a prefix.
func (h *history) namesakes() (list []*topic) {
	if h.route.prefix != "" {
		list = []*topic{{side: h.source.topic.side, name: h.mirror.topic.name}, {side: h.mirror.topic.side, name: h.source.topic.name}}
	}
	return list
}

func (h *history) begin(ctx context.Context) error {
	h.note("%s creates %s", h.source.topic.id, quoted(h.source.topic.name))
	if info, err := h.source.topic.describe(ctx); err != nil || info.Exists {
		return cmp.Or(err, fmt.Errorf("Topic of %s says that a topic exists before its creation", h.source.topic.id))
	}
	if err := inOrder(ctx, h.source.topic.createTopic, h.grow(h.partitions)); err != nil {
		return err
	}
	for _, t := range h.namesakes() {
		if err := inOrder(ctx, t.createTopic, t.produce("namesake")); err != nil {
			return err
		}
	}

	if err := h.produce(h.source, min(h.rounds[0].fetched, 3), some)(ctx); err != nil {
		return err
	}
	if h.rounds[0].condition == unfetched {
		h.mirror.topic.calls().skip()
		h.mirror.set(make([][]string, len(h.source.records())))
	}
	if h.route.prefix != "" {
		h.note("its link has the prefix %s", h.route.prefix)
	}
	h.note("%s mirrors it", h.mirror.topic.id)
	return h.mirror.topic.createMirror(ctx)
}

func (h *history) end(ctx context.Context) error {
	const message = "a log changes when all is over"
	steps := []step{h.source.topic.quiet, h.source.matches(message), h.mirror.matches(message)}
	for _, t := range h.namesakes() {
		steps = append(steps, t.produce("again"), t.has("the link changes a topic that only has the name of one of its own", "namesake", "again"))
	}
	return inOrder(ctx, steps...)
}

// grow gives the source topic so many partitions, if the server can.
func (h *history) grow(partitions int) step {
	return func(ctx context.Context) error {
		server, ok := h.source.topic.server.(Partitioned)
		log := h.source.records()
		if !ok || partitions <= len(log) {
			return nil
		}

		h.note("it gets %d partitions", partitions)
		ctx, cancel := context.WithTimeout(ctx, h.source.topic.Timeout)
		defer cancel()
		switch err := server.SetPartitions(ctx, h.source.topic.name, partitions); {
		case err != nil && partitions == manyPartitions: // a server may have a limit
			return nil
		case err != nil:
			return fmt.Errorf("%s does not add partitions: %w", h.source.topic.id, err)
		}
		h.source.set(append(log, make([][]string, partitions-len(log))...))
		return nil
	}
}

// produce appends records to random partitions. A slow server gets fewer. Of the unusual ones, it may reject any.
func (h *history) produce(l *ledger, count int, f form) step {
	return func(ctx context.Context) error {
		partitions := len(l.records())
		deadline := time.Now().Add(10 * l.topic.Quiet)
		n := 0
		for ; n < count && (n < 20 && f != large || n < len(largeSizes) || time.Now().Before(deadline)); n++ {
			h.produced++
			p, record := h.rand.IntN(partitions), fmt.Sprint(l.topic.id, "-", h.produced)
			if n == 0 {
				p = partitions - 1
			}

			var unusual []string
			switch {
			case f == large:
				unusual = []string{drawBytes(h.rand, largeSizes[n%len(largeSizes)])}
			case f == awkward && n == 1:
				unusual = append(slices.Clone(awkwardRecords), "")
			case n == 1:
				unusual = append([]string{record, ""}, drawRecords(h.rand)...)
			}

			if err := l.topic.produceTo(p, record)(ctx); err != nil {
				return err
			}
			l.acknowledge(p, record)
			for _, record := range unusual {
				l.offer(ctx, p, record)
			}
		}

		if n > 0 {
			h.note("%s gets records up to %s", l.topic.id, fewOffsets(endsOf(l.records())))
		}
		return nil
	}
}

// startProducer appends records to the source topic until it is stopped. It goes on after a rejection.
func (h *history) startProducer(ctx context.Context) (stop func()) {
	h.note("a producer runs")
	source, first := h.source, h.produced
	partitions := len(source.records())
	stopped, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for n := 0; !happens(time.After(time.Millisecond), stopped); n++ {
			source.offer(ctx, n%partitions, fmt.Sprint("running-", first, "-", n))
		}
	}()

	return sync.OnceFunc(func() {
		close(stopped)
		<-done
	})
}

func (h *history) request(l *ledger, verb link.Verb) step {
	return func(ctx context.Context) error {
		h.note("%s on %s", verb, l.topic.id)
		return l.topic.request(verb)(ctx)
	}
}

func (h *history) playRound(ctx context.Context, r round) error {
	if err := inOrder(ctx, h.fetch(r), h.fallBehind(r), h.endMirroring(r), h.mirror.topic.allowFetch); err != nil {
		return err
	}

	// The former mirror topic is the source from now on, unless the link has only one direction.
	former, promoted := h.source, h.mirror
	reversed := r.verb == link.ReverseAndStart || r.verb == link.ReverseAndPause
	steps := []step{h.produce(promoted, 1+h.rand.IntN(3), some)}
	if !reversed {
		steps = append(steps, h.produce(former, r.givenUp, some))
	}
	steps = append(steps,
		h.callLate(promoted, fsm.Fetch, fsm.Synchronize, fsm.Drain, fsm.StopLocally, fsm.Fence, fsm.Truncate),
		h.produce(promoted, 1, some),
		promoted.matches("a topic does not store the records of producers after its mirroring"),
	)
	if err := inOrder(ctx, steps...); err != nil || h.route.oneWay {
		return err
	}

	h.source, h.mirror = promoted, former
	switch r.verb {
	case link.ReverseAndStart:
		steps = nil
	case link.ReverseAndPause:
		steps = []step{former.topic.isReadOnly, former.matches("a paused topic changes"), h.request(former, link.Resume)}
	default:
		steps = []step{former.matches("the end of the mirroring changes the source topic"), h.request(former, link.TruncateAndRestore)}
	}
	return inOrder(ctx, append(steps,
		former.topic.becomes(link.MirrorActive),
		former.catchesUp("the former source does not become a copy of the other topic"),
		former.topic.isReadOnly,
		h.callLate(former, fsm.StopLocally, fsm.Truncate),
	)...)
}

// fetch lets the mirror topic catch up.
func (h *history) fetch(r round) step {
	return func(ctx context.Context) error {
		if r.condition == unfetched {
			h.note("Fetch is never called")
			return nil
		}

		var steps []step
		if r.grows && r.verb == link.Failover {
			steps = append(steps, h.mirror.catchesUp("Fetch does not copy the source topic"), h.grow(min(len(h.source.records())+1, 5)))
		}
		if r.fetched > 100 || r.form == large { // they wait for a single call
			steps = append(steps, h.mirror.topic.skipFetch)
		}
		steps = append(steps, h.produce(h.source, r.fetched, r.form), h.mirror.topic.allowFetch, h.mirror.catchesUp("Fetch does not copy the source topic"))
		if !h.mirror.locked.Load() { // a server that watches the store may not know the new mirror topic yet
			steps = append(steps, h.mirror.topic.quiet)
		}
		if err := inOrder(ctx, append(steps, h.mirror.matches("Fetch copies a record twice"), h.mirror.topic.isReadOnly)...); err != nil {
			return err
		}
		h.mirror.locked.Store(true)
		return nil
	}
}

// fallBehind brings the mirror topic into the condition of the round.
func (h *history) fallBehind(r round) step {
	return func(ctx context.Context) error {
		var steps []step
		switch r.condition {
		case lagging:
			h.note("Fetch is not called any more")
			steps = []step{h.mirror.topic.skipFetch}
		case paused:
			steps = []step{h.request(h.mirror, link.Pause), h.mirror.topic.stopsFetching, h.mirror.topic.isReadOnly}
		}
		if r.grows && r.verb != link.Failover && r.condition != producing {
			steps = append(steps, h.grow(min(len(h.source.records())+1, 5)))
		}

		steps = append(steps, h.produce(h.source, r.backlog, r.form))
		if r.condition == paused && r.verb != link.Promote && r.verb != link.Failover { // only an ACTIVE topic can be reversed
			steps = append(steps, h.mirror.topic.skipFetch, h.request(h.mirror, link.Resume))
		}
		return inOrder(ctx, steps...)
	}
}

// endMirroring does the verb of a round, and checks which records the mirror topic has afterwards.
func (h *history) endMirroring(r round) step {
	return func(ctx context.Context) error {
		source, mirror := h.source, h.mirror
		stopProducer := func() {}
		if r.condition == producing {
			stopProducer = h.startProducer(ctx)
			defer stopProducer()
			if err := sleep.For(ctx, time.Duration(h.rand.Int64N(int64(mirror.topic.Quiet/2)+1))); err != nil {
				return err
			}
		}

		steps := []step{h.request(mirror, r.verb), mirror.topic.becomes(link.MirrorStopped)}
		switch r.verb {
		case link.ReverseAndStart:
			steps = append(steps, source.topic.becomes(link.MirrorActive))
		case link.ReverseAndPause:
			steps = append(steps, source.topic.becomes(link.MirrorPaused))
		}
		if err := inOrder(ctx, steps...); err != nil {
			return err
		}
		stopProducer()

		m, err := mirror.topic.cluster.FindMirror(ctx, mirror.topic.name)
		if err != nil {
			return err
		}
		log, message := source.records(), "the mirror topic does not end as a copy of its source"
		switch {
		case r.verb == link.ReverseAndStart, r.verb == link.ReverseAndPause:
			message = "the reversal does not keep the acknowledged records"
		case r.condition == producing: // the ledger has compared these offsets with the log
			for p := range min(len(log), len(m.State.StopOffsets)) {
				log[p] = slices.Clip(log[p][:min(int64(len(log[p])), m.State.StopOffsets[p])])
			}
		case r.verb == link.Failover:
			log, message = mirror.records(), "Stop changes the log, although it must not use the other cluster"
		}
		mirror.set(log)
		return mirror.matches(message)(ctx)
	}
}

// callLate repeats the last calls of some kinds, if there were any. None may change the log.
func (h *history) callLate(l *ledger, kinds ...fsm.DutyKind) step {
	return func(ctx context.Context) error {
		for _, kind := range kinds {
			if l.topic.calls().jobOf(kind) == nil {
				continue
			}
			if err := inOrder(ctx, l.topic.callLate(kind), l.topic.hasLog("a late "+methodOf(kind)+" changes the log", l.records())); err != nil {
				return err
			}
		}
		return nil
	}
}
