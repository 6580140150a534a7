package day_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

const (
	us, ms, sec = time.Microsecond, time.Millisecond, time.Second
	kB, MB      = 1_000, 1_000_000
)

// costs are the same on both clusters.
type costs struct {
	// sync is the time of each change of the log, whatever its size.
	sync, describe, read time.Duration
	// task and store are for each call of the tasks and of the backend.
	task, store time.Duration
	roundTrip   time.Duration
	// diskRate and lineRate are in bytes a second, or 0 for no limit.
	diskRate, lineRate int
	// moreTrips are the round trips of a description after its first. One of Kafka needs five more.
	moreTrips int
	// hasOneQueue makes the reads of a log and the writes of its producers wait for each other. A read then also
	// costs the time of its bytes at diskRate.
	hasOneQueue bool
	// syncsOnce makes the log a [host.LargeAppendLog], or with hasSmallCalls only a [host.MultiPartitionLog].
	syncsOnce, hasSmallCalls bool
	// isCompacted applies to all topics.
	isCompacted bool
}

// usual returns the costs of a server with network disks.
func usual() costs {
	return costs{sync: 5 * ms, describe: 200 * us, read: ms, task: 5 * ms, store: 2 * ms, roundTrip: 20 * ms}
}

// floor is the delay of a record that has just missed an answer and a sync. Without syncsOnce, the partitions of a
// topic are appended in turn.
func (c *costs) floor(partitions int) time.Duration {
	if c.syncsOnce {
		partitions = 1
	}
	return c.roundTrip*3/2 + time.Duration(partitions+1)*c.sync
}

// timeOfBytes is how long the line and then the disk need for a size.
func (c *costs) timeOfBytes(size int) (sum time.Duration) {
	for _, rate := range []int{c.lineRate, c.diskRate} {
		if rate > 0 {
			sum += time.Duration(size) * sec / time.Duration(rate)
		}
	}
	return sum
}

// day has the clusters east and west. West mirrors topics of east by a link called dr. Set the first fields, and call
// start.
type day struct {
	costs
	configs  []string // of the link
	hasTasks bool
	// writesEachOffset makes CommitOffsets call WriteTask for each offset, and not for each topic.
	writesEachOffset bool
	// seed chooses the sizes, times and partitions of the records.
	seed uint64

	t          *testing.T
	east, west *server
	// isCutOff makes the calls between the clusters fail.
	isCutOff atomic.Bool

	mu sync.Mutex
	// writes and cleanings have the durations of the producers' calls on east, and of the cleaner's on west.
	writes, cleanings delays
}

func (d *day) start(t *testing.T) *day {
	d.t = t
	d.east, d.west = &server{day: d}, &server{day: d}
	d.east.other, d.west.other = d.west, d.east
	t.Cleanup(func() { time.Sleep(time.Minute) }) // for the calls of clients that are under way
	d.east.format("east")
	d.west.format("west")
	d.east.start()
	d.west.start()

	configs := append(d.configs, "bootstrap.servers", "east:9092")
	if d.hasTasks {
		configs = append(configs, allTasks...)
	}
	_, err := d.west.host.Cluster().CreateLink(t.Context(), "dr", link.NewCreateRequest(configs...), nil)
	d.must(err)
	return d
}

// startBidirectional is start with a link whose mirror topics can be reversed.
func (d *day) startBidirectional(t *testing.T) *day {
	d.configs = append(d.configs, "link.mode", "BIDIRECTIONAL")
	d.start(t)
	back := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west:9092")
	_, err := d.east.host.Cluster().CreateLink(t.Context(), "dr", back, nil)
	d.must(err)
	return d
}

func (d *day) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// server is a cluster of one process.
type server struct {
	*host.Copier
	day     *day
	other   *server
	host    *host.Host
	stop    func()
	log     *costlyLog
	backend *faultkv.Backend
	// line carries the answers of the other server.
	line pipe

	mu   sync.Mutex
	acls []validate.ACL
}

// format gives the server an empty log and an empty store.
func (s *server) format(id string) {
	d := s.day
	s.log = &costlyLog{costs: &d.costs, t: d.t, cluster: id, disk: pipe{rate: d.diskRate}, topics: map[string]*topic{}}
	s.line.rate = d.lineRate
	s.backend = faultkv.New(memstore.New(nil))
	s.backend.Delay(faultkv.Requests, d.store)
}

// start begins a process on that log and store.
func (s *server) start() {
	d := s.day
	var log host.Log = s.log
	switch {
	case d.syncsOnce && d.hasSmallCalls:
		log = multiPartitionLog{s.log}
	case d.syncsOnce:
		log = largeAppendLog{multiPartitionLog{s.log}}
	}
	s.Copier = host.NewCopier(log, func(context.Context, *store.Link) (host.Source, error) { return remoteSource{s}, nil })
	var err error
	s.host, err = host.New(s.log.cluster, "one", s.backend, s, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	d.must(err)
	s.Bind(s.host.Cluster())

	ctx, cancel := context.WithCancel(d.t.Context())
	var running sync.WaitGroup
	running.Go(func() { d.wantNoError(s.host.Run(ctx, nil)) })
	s.stop = func() {
		cancel()
		running.Wait()
	}
	d.t.Cleanup(s.stop)
}

// send takes the time of a call of the other server, which returns the size of its answer.
func (s *server) send(ctx context.Context, call func() (size int, _ error)) error {
	if err := wait(ctx, s.day.roundTrip/2); err != nil {
		return err
	}
	if s.day.isCutOff.Load() {
		return store.ErrPeerUnreachable
	}
	size, err := call()
	return cmp.Or(err, s.line.send(ctx, size), wait(ctx, s.day.roundTrip/2))
}

func (s *server) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) (answer []byte, err error) {
		err = s.send(ctx, func() (_ int, err error) {
			answer, err = host.ServePeer(ctx, s.other.host.Cluster(), request)
			return len(answer), err
		})
		return answer, err
	}), nil
}

func (s *server) GroupActive(ctx context.Context, _ *host.Job) (bool, error) {
	return false, wait(ctx, s.day.task)
}

// remoteSource is the [host.Source] by which a server reads the other.
type remoteSource struct{ from *server }

func (r remoteSource) Describe(ctx context.Context, request host.DescribeRequest) (answer host.DescribeAnswer, err error) {
	err = r.from.send(ctx, func() (_ int, err error) {
		answer, err = r.from.other.Source().Describe(ctx, request)
		return 100 * len(request.Topics), err
	})
	if err != nil {
		return answer, err
	}
	return answer, wait(ctx, time.Duration(r.from.day.moreTrips)*r.from.day.roundTrip)
}

func (r remoteSource) Read(ctx context.Context, request host.ReadRequest) (answer host.ReadAnswer, err error) {
	err = r.from.send(ctx, func() (size int, err error) {
		answer, err = r.from.other.Source().Read(ctx, request)
		for i := range answer.Chunks {
			size += 20 + sizeOf(answer.Chunks[i].Entries)
		}
		return size, err
	})
	return answer, err
}

// topics are topics of east with equally many partitions.
type topics struct {
	names      []string
	partitions int
}

// create creates topics on east.
func (d *day) create(prefix string, n, partitions int) topics {
	created := topics{partitions: partitions}
	var all sync.WaitGroup
	defer all.Wait()
	for i := range n {
		name := fmt.Sprint(prefix, i)
		created.names = append(created.names, name)
		all.Go(func() {
			d.wantNoError(d.east.Write(d.t.Context(), name, func() error { return d.east.log.Grow(d.t.Context(), name, partitions, nil) }))
		})
	}
	return created
}

// wantNoError is for the calls of clients, which the end of the test cancels.
func (d *day) wantNoError(err error) {
	if err != nil && d.t.Context().Err() == nil {
		d.t.Error(err)
	}
}

// fill gives each partition old entries of between a half and one and a half times a size. It returns their bytes.
func (d *day) fill(of topics, entries, size int) (total int) {
	random := rand.New(rand.NewPCG(1+d.seed, 2))
	for _, name := range of.names {
		d.east.log.with(name, func(t *topic) {
			for i := range t.partitions {
				for range entries {
					n := size/2 + random.IntN(size)
					t.partitions[i].add(n)
					total += n
				}
			}
		})
	}
	return total
}

// burst writes about so many bytes to the topics at once, in entries of about a size.
func (d *day) burst(to topics, total, size int) {
	for _, name := range to.names {
		d.must(d.east.WriteShared(d.t.Context(), name, func() error {
			d.fill(topics{[]string{name}, to.partitions}, total/size/len(to.names)/to.partitions, size)
			return nil
		}))
	}
}

func (d *day) mirror(of topics) {
	for _, name := range of.names {
		_, err := d.west.host.Cluster().CreateMirror(d.t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: name}, nil)
		d.wantNoError(err)
	}
}

// repeat calls a function until stop is called or the test ends. The function returns its pause.
func (d *day) repeat(step func() time.Duration) (stop func()) {
	ctx, stop := context.WithCancel(d.t.Context())
	go func() {
		for wait(ctx, step()) == nil {
		}
	}()
	return stop
}

// mixed is a size for produce that stands for sizes from 100 bytes to 1 MB. It is about their mean.
const mixed = 14_600

// drawMixedSize returns less than 10 kB for 90 % of the entries, and more than 100 kB for 2.5 %.
func drawMixedSize(random *rand.Rand) int {
	least, factor := 100.0, 100.0
	switch n := random.IntN(40); {
	case n == 0:
		least, factor = 100*kB, 10
	case n < 4:
		least, factor = 10*kB, 10
	}
	return int(least * math.Pow(factor, random.Float64()))
}

// produce writes records to random partitions at random times. rate is their number in a second.
func (d *day) produce(to topics, rate, size int) (stop func()) {
	ctx, random := d.t.Context(), rand.New(rand.NewPCG(3+d.seed, uint64(len(to.names))))
	return d.repeat(func() time.Duration {
		name, i, size := to.names[random.IntN(len(to.names))], random.IntN(to.partitions), size
		if size == mixed {
			size = drawMixedSize(random)
		}
		write := func() error {
			return d.east.log.afterTurn(ctx, d.sync, name, func(t *topic) { t.partitions[i].add(size) })
		}
		go d.measure(&d.writes, func() error { return d.east.WriteShared(ctx, name, write) })
		return time.Duration(random.ExpFloat64() * float64(sec) / float64(rate))
	})
}

// repeatForEach is repeat with a goroutine for each topic, and a fixed pause.
func (d *day) repeatForEach(of topics, period time.Duration, step func(name string)) (stop func()) {
	ctx, stop := context.WithCancel(d.t.Context())
	for _, name := range of.names {
		go func() {
			step(name)
			for wait(ctx, period) == nil {
				step(name)
			}
		}()
	}
	return stop
}

// clean lets the cleaner of west visit each mirror topic once in a period. It removes nothing, but must never be skipped.
func (d *day) clean(of topics, period time.Duration) (stop func()) {
	ctx := d.t.Context()
	return d.repeatForEach(of, period, func(name string) {
		d.measure(&d.cleanings, func() error {
			isDue := d.west.log.ends(name) != nil
			err := d.west.Compact(ctx, name, func() error {
				isDue = false
				defer d.west.log.beginChange(name)()
				return wait(ctx, d.sync)
			})
			if err == nil && isDue {
				return fmt.Errorf("the cleaning of %s was skipped", name)
			}
			return err
		})
	})
}

// expire lets east remove the records of an age, once in that many seconds.
func (d *day) expire(of topics, retention, period time.Duration) (stop func()) {
	ctx := d.t.Context()
	trim := func(t *topic) {
		for i := range t.partitions {
			for p := &t.partitions[i]; p.start < p.end() && time.Since(p.stored[p.start]) > retention; {
				p.start++
			}
		}
	}
	return d.repeatForEach(of, period, func(name string) {
		d.wantNoError(d.east.Expire(ctx, name, func() error { return d.east.log.after(ctx, d.sync, name, trim) }))
	})
}

// consume lets each group commit the ends of one topic every second.
func (d *day) consume(of topics, groups int) {
	d.repeat(func() time.Duration {
		for g := range groups {
			group := fmt.Sprint("g", g)
			d.east.log.with(of.names[g%len(of.names)], func(t *topic) {
				for _, p := range t.partitions {
					p.commits[group] = p.end()
				}
			})
		}
		return sec
	})
}

// eachPartition calls do with each partition of east and its copy, which is empty until west has created it.
func (d *day) eachPartition(of topics, do func(source, copied *partition)) {
	d.west.log.mu.Lock()
	defer d.west.log.mu.Unlock()
	for _, name := range of.names {
		d.east.log.with(name, func(t *topic) {
			for i := range t.partitions {
				copied := &partition{}
				if mirror := d.west.log.topics[name]; mirror != nil {
					copied = &mirror.partitions[i]
				}
				do(&t.partitions[i], copied)
			}
		})
	}
}

type delays []time.Duration

func (all delays) percentile(n int) time.Duration {
	slices.Sort(all)
	return all[(len(all)-1)*n/100].Round(ms)
}

// measure adds the duration of a call to d.writes or d.cleanings.
func (d *day) measure(list *delays, call func() error) {
	began := time.Now()
	d.wantNoError(call())

	d.mu.Lock()
	defer d.mu.Unlock()
	*list = append(*list, time.Since(began))
}

// take empties d.writes or d.cleanings, and returns what it had.
func (d *day) take(list *delays) delays {
	d.mu.Lock()
	defer d.mu.Unlock()

	taken := *list
	*list = nil
	return taken
}

// delaysSince returns the delays of the records since a time. A record that has not arrived counts until now.
func (d *day) delaysSince(of topics, since time.Time) (all delays) {
	d.eachPartition(of, func(source, copied *partition) {
		for offset, sent := range source.stored {
			arrived := time.Now()
			if offset < len(copied.stored) {
				arrived = copied.stored[offset]
			}
			if !sent.Before(since) {
				all = append(all, arrived.Sub(sent))
			}
		}
	})
	if len(all) == 0 {
		d.t.Fatal("no record was produced")
	}
	return all
}

// offsetAge returns the age of the oldest record that a group would read again on west.
func (d *day) offsetAge(of topics) (worst time.Duration) {
	d.eachPartition(of, func(source, copied *partition) {
		for group := range source.commits {
			if offset := copied.commits[group]; offset < source.end() {
				worst = max(worst, time.Since(source.stored[offset]))
			}
		}
	})
	return worst.Round(ms)
}

// missing returns how many records west lacks.
func (d *day) missing(of topics) (records int64) {
	d.eachPartition(of, func(source, copied *partition) { records += source.end() - copied.end() })
	return records
}

// hasCopied reports whether west has all records that east had at a time.
func (d *day) hasCopied(of topics, at time.Time) bool {
	hasAll := true
	d.eachPartition(of, func(source, copied *partition) {
		if copied.end() < source.end() && !source.stored[copied.end()].After(at) {
			hasAll = false
		}
	})
	return hasAll
}

// shownLag returns the sum of the lags that west shows. It fails unless every partition has one.
func (d *day) shownLag(of topics) (sum int64) {
	d.t.Helper()
	for _, m := range d.mirrors() {
		if !slices.Contains(of.names, m.Topic) {
			continue
		}
		lags, err := d.west.host.Monitor().Lags(d.t.Context(), m)
		d.must(err)
		if len(lags) != of.partitions {
			d.t.Fatalf("%d of the %d partitions of %s have a lag", len(lags), of.partitions, m.Topic)
		}
		for _, lag := range lags {
			sum += lag.Lag
		}
	}
	return sum
}

func (d *day) mirrors() []store.Mirror {
	d.t.Helper()
	page, err := d.west.host.Cluster().ListMirrors(d.t.Context(), store.MirrorQuery{Link: "dr"})
	d.must(err)
	return page.Mirrors
}

// wantGreen checks that health is green, and that no topic has a reason and no task an error.
func (d *day) wantGreen() {
	d.t.Helper()
	d.wantHealthy()
	d.wantActive()
}

func (d *day) wantHealthy() {
	d.t.Helper()
	status := d.west.host.Monitor().Status()
	if err := status.Err(); err != nil || status.TasksInError > 0 {
		l, readErr := d.west.host.Cluster().GetLink(d.t.Context(), "dr")
		d.must(readErr)
		d.t.Fatalf("the health is %v, and %d tasks are in error: %+v", err, status.TasksInError, l.TaskList())
	}
}

func (d *day) wantActive() {
	d.t.Helper()
	for _, m := range d.mirrors() {
		if m.Status != link.MirrorActive || m.Reason.ErrorCode != "" {
			d.t.Fatalf("%s is %s with the reason %v", m.Topic, m.Status, m.Reason)
		}
	}
}
