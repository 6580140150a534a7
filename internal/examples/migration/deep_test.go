package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

var (
	deepRuns = flag.Int("kafka.runs", 20, "number of runs of TestDeepKafkaMigrations and TestDeepKafkaStreams")
	deepSeed = flag.Uint64("kafka.seed", 1, "seed of their first run; each further one takes the next")
)

var codecs = []string{"none", "gzip", "snappy", "lz4", "zstd"}

// million is the one topic that all runs share, because its start is expensive.
const million = "million"

// openProducer has a transaction open when the mirroring is to end.
const openProducer = "tx-snappy"

// TestDeepKafkaMigrations mirrors topics of every kind from three brokers, while leaders are restarted, killed and
// uncleanly elected. A run with an odd seed ends with a promotion, any other with a failover after all brokers were
// killed. Then each topic is equal to its source for Java's consumer, or has shown a reason that is true.
func TestDeepKafkaMigrations(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	source := newRealSource(t, "testdata/Clients.java")
	source.create(million, [][]int32{{0, 1, 2}})
	source.java("send", "zstd", million, 0, 1_000_100, "tiny")
	source.java("confirm")

	for seed := *deepSeed; seed < *deepSeed+uint64(*deepRuns); seed++ {
		passed := t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			source.t = t
			r := &deepRun{realSource: source, seed: seed, random: rand.New(rand.NewPCG(seed, 0)), began: time.Now()}
			r.fill()
			r.mirror()
			r.missRecords()
			r.changeLeaders()
			if seed%2 == 1 {
				r.promote()
			} else {
				r.failOver()
			}
			r.cleanUp()
		})
		if !passed {
			return // the brokers and producers are in an unknown state
		}
	}
}

// deepRun is one migration.
type deepRun struct {
	*realSource
	seed   uint64
	random *rand.Rand
	began  time.Time
	topics []string
	// keeper mirrors the topic lost, and server all others. The link of keeper does not copy retention.ms, so its topic
	// does not follow the start of its source, which would let the loss pass.
	server, keeper *destination

	// The brokers by their fates. The restarted one becomes an unclean leader.
	killed, restarted, spared int32

	// These topics must be equal in the end.
	codecs, transactions, compacted, expired, deleted, appendTime, growing, harmless string
	// These must not be promoted. The last may be, if the election has lost no record that it had copied.
	lost, resurrected, diverged, racing string
}

func (r *deepRun) logf(format string, args ...any) {
	r.t.Helper()
	r.t.Logf("%4.1fs %s", time.Since(r.began).Seconds(), fmt.Sprintf(format, args...))
}

func (r *deepRun) newTopic(kind string, replicas [][]int32, configs ...string) string {
	name := fmt.Sprint(kind, "-", r.seed)
	r.create(name, replicas, configs...)
	r.topics = append(r.topics, name)
	return name
}

// spread returns the replicas of partitions, whose leaders are the killed, the restarted and the spared broker.
func (r *deepRun) spread(partitions int) [][]int32 {
	return [][]int32{{r.killed, r.restarted, r.spared}, {r.restarted, r.killed, r.spared}, {r.spared, r.killed, r.restarted}}[:partitions]
}

// send begins to send between n and twice as many records, with any codec.
func (r *deepRun) send(topic string, partition, n int, kind string) {
	r.t.Helper()
	r.java("send", codecs[r.random.IntN(len(codecs))], topic, partition, n+r.random.IntN(n), kind)
}

// transact lets two transactions overlap, commits one and aborts the other.
func (r *deepRun) transact() {
	producers := []string{"tx-lz4", "tx-none"}
	for _, producer := range producers {
		r.java("begin", producer)
	}
	for range 2 {
		for _, producer := range producers {
			r.java("send", producer, r.transactions, 0, 1+r.random.IntN(20), "any")
			r.java("send", producer, r.transactions, 1, 1+r.random.IntN(20), "any")
			r.java("send", producer, r.compacted, 0, 1+r.random.IntN(20), "keyed")
		}
		r.send(r.transactions, r.random.IntN(2), 5, "any")
		r.java("confirm")
	}
	committed := r.random.IntN(2)
	r.java("abort", producers[1-committed])
	r.java("commit", producers[committed])
}

// fill creates the topics, and returns when the brokers have expired, deleted and cleaned records of them.
func (r *deepRun) fill() {
	order := r.random.Perm(3)
	r.killed, r.restarted, r.spared = int32(order[0]), int32(order[1]), int32(order[2])
	r.java("seed", r.seed)

	cleaning := []string{"cleanup.policy=compact", "segment.ms=300", "min.cleanable.dirty.ratio=0"}
	unclean, pair, alone := "unclean.leader.election.enable=true", [][]int32{{r.killed, r.restarted}}, [][]int32{{r.spared}}
	r.codecs, r.transactions = r.newTopic("codecs", r.spread(3)), r.newTopic("transactions", r.spread(2))
	r.compacted, r.expired = r.newTopic("compacted", r.spread(1), cleaning...), r.newTopic("expired", r.spread(2), "retention.ms=3600000")
	r.deleted, r.growing = r.newTopic("deleted", r.spread(1)), r.newTopic("growing", r.spread(1))
	r.appendTime = r.newTopic("append-time", r.spread(2), "message.timestamp.type=LogAppendTime")
	r.harmless, r.diverged, r.racing = r.newTopic("harmless", pair, unclean), r.newTopic("diverged", pair, unclean), r.newTopic("racing", pair, unclean)
	r.lost, r.resurrected = r.newTopic("lost", alone), r.newTopic("resurrected", alone, append(cleaning, "delete.retention.ms=500")...)
	r.topics = append(r.topics, million)
	r.awaitReplicas()

	for p := range 2 {
		r.send(r.expired, p, 50, "old")
		r.send(r.appendTime, p, 50, "any")
	}
	for _, codec := range codecs {
		for p := range 3 {
			r.java("send", codec, r.codecs, p, 50+r.random.IntN(200), "any")
		}
	}
	for _, topic := range []string{r.deleted, r.growing, r.lost, million} {
		r.send(topic, 0, 100, "any")
	}
	for _, topic := range []string{r.harmless, r.diverged, r.racing} {
		r.java("send", "loose", topic, 0, 20, "any")
	}
	r.java("send", "none", r.resurrected, 0, 1, "put:victim")
	r.send(r.compacted, 0, 100, "keyed")
	r.transact()
	r.deleteRecords(r.deleted, 50+r.random.Int64N(40))
	r.deleteRecords(million, 50+r.random.Int64N(40))

	r.retry(func(context.Context) error {
		if t := r.describe(r.expired); !slices.Equal(t.StartOffsets, t.EndOffsets) {
			return errors.New("the records don't expire")
		}
		return nil
	})
	r.send(r.expired, 1, 20, "any") // partition 0 stays without a record
	r.retry(func(context.Context) error {
		r.send(r.compacted, 0, 1, "keyed") // ends the segment
		r.java("confirm")
		if len(r.java("read", r.compacted, 1)) >= 100 {
			return errors.New("the cleaner does not run")
		}
		return nil
	})
	if start := r.describe(million).StartOffsets[0]; start <= 1_000_000 {
		r.t.Fatalf("%s begins at %d", million, start)
	}
	r.logf("filled; broker %d will be restarted and broker %d killed", r.restarted, r.killed)
}

// catchUp returns when the server has the records that the source has now, and no older ones.
func (r *deepRun) catchUp(topics ...string) {
	r.t.Helper()
	for _, topic := range topics {
		source := r.describe(topic)
		r.serverOf(topic).await(topic, func(store.Mirror) bool {
			own := r.serverOf(topic).log(topic)
			return slices.Equal(own.StartOffsets, source.StartOffsets) && slices.EqualFunc(own.EndOffsets, source.EndOffsets, func(own, end int64) bool { return own >= end })
		})
	}
}

func (r *deepRun) serverOf(topic string) *destination {
	if topic == r.lost {
		return r.keeper
	}
	return r.server
}

func (r *deepRun) mirror() {
	r.server = newDestination(r.t, r.Bootstrap(), slog.LevelError)
	r.keeper = newDestination(r.t, r.Bootstrap(), slog.LevelError, "topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type")
	for _, topic := range r.topics {
		r.serverOf(topic).mirror(topic)
	}
	r.java("load", "*,"+r.codecs+",0,any", "*,"+r.codecs+",1,any", "*,"+r.codecs+",2,any", "*,"+r.transactions+",1,any", "*,"+r.compacted+",0,keyed",
		"*,"+r.appendTime+",0,any", "*,"+r.appendTime+",1,any", "*,"+million+",0,any", "loose,"+r.racing+",0,any")
	r.catchUp(r.lost, r.resurrected, r.harmless, r.deleted)
}

// pause returns when no fetch of the topics is under way.
func (r *deepRun) pause(topics ...string) {
	for _, topic := range topics {
		r.serverOf(topic).request(link.Pause, topic)
	}
	time.Sleep(time.Second) // the time within which a data plane returns
}

// missRecords lets the source remove records, and a tombstone, while their topics are paused.
func (r *deepRun) missRecords() {
	r.pause(r.lost, r.resurrected, r.harmless)
	r.java("send", "none", r.resurrected, 0, 1, "delete:victim")
	r.send(r.lost, 0, 20, "any")
	r.java("confirm")
	r.deleteRecords(r.lost, 10)
	r.deleteRecords(r.deleted, 20) // these were copied

	fillers := 0
	r.retry(func(context.Context) error {
		fillers++
		r.java("send", "none", r.resurrected, 0, 1, fmt.Sprint("put:filler", fillers))
		r.java("confirm")
		if strings.Contains(strings.Join(r.java("read", r.resurrected, 1), "\n"), field([]byte("victim"))) {
			return errors.New("the cleaner leaves the tombstone")
		}
		return nil
	})
	r.keeper.request(link.Resume, r.lost)
	r.server.request(link.Resume, r.resurrected)
	r.logf("records were missed")
}

// changeLeaders stops one broker, kills a second one, and lets the first lead what it has missed.
func (r *deepRun) changeLeaders() {
	r.awaitReplicas()
	restarted, killed := r.Brokers()[r.restarted], r.Brokers()[r.killed]
	must(r.t, restarted.Stop())
	r.logf("broker %d has stopped", r.restarted)

	r.addPartition(r.growing, 1, r.spread(3)[2])
	r.send(r.growing, 1, 50, "any")
	r.java("send", "loose", r.harmless, 0, 50, "any")
	r.java("send", "loose", r.diverged, 0, 50, "any")
	r.transact()
	r.catchUp(r.diverged)
	unseen := r.random.IntN(2) == 0
	if unseen {
		r.pause(r.diverged)
	}

	r.java("begin", openProducer)
	r.java("send", openProducer, r.transactions, 0, 10, "any")
	r.java("confirm")
	must(r.t, killed.Kill())
	must(r.t, restarted.Start(r.t.Context()))
	r.logf("broker %d was killed, and broker %d is back", r.killed, r.restarted)

	refill := []int{10, 50, 300}[r.random.IntN(3)] // shorter than the mirror topic, as long, or longer
	r.java("send", "loose", r.diverged, 0, refill, "any")
	r.java("send", "loose", r.harmless, 0, 20, "any")
	r.addPartition(r.growing, 2, r.spread(3)[1])
	r.send(r.growing, 2, 50, "any")
	r.transact() // behind the open transaction
	for _, topic := range []string{r.harmless, r.diverged, r.racing} {
		r.setConfig(topic, "unclean.leader.election.enable", "false") // one election is judged, and not a later one
	}
	r.server.request(link.Resume, r.harmless)
	if unseen {
		r.server.request(link.Resume, r.diverged)
	}
	r.logf("%s has lost 50 records and got %d; paused meanwhile: %t", r.diverged, refill, unseen)
}

// sound returns the topics for which there is no reason not to promote them.
func (r *deepRun) sound() []string {
	return []string{r.codecs, r.compacted, r.expired, r.deleted, r.appendTime, r.growing, r.harmless, million, r.transactions}
}

// requestPromotion may be rejected only for a topic that is FAILED or has a loss.
func (r *deepRun) requestPromotion(topic string) {
	server := r.serverOf(topic)
	_, err := server.links.AlterMirror(r.t.Context(), linkName, topic, link.Promote, nil)
	if m := server.state(topic); m.Status != link.MirrorFailed && m.Copy.Loss == "" {
		must(r.t, err)
	}
}

func (r *deepRun) promote() {
	r.java("unload")
	for _, topic := range r.topics {
		r.requestPromotion(topic)
	}

	// The killed broker comes back during the promotions, or stays away.
	if r.random.IntN(2) == 0 {
		must(r.t, r.Start(r.t.Context()))
	}
	r.expectPending(r.transactions, "a transaction is open")
	r.java([]string{"commit", "abort"}[r.random.IntN(2)], openProducer)

	promoted := r.sound()
	r.expectReasons()
	if r.server.await(r.racing, func(m store.Mirror) bool { return m.Status != link.MirrorPendingStopped }).Status == link.MirrorStopped {
		promoted = append(promoted, r.racing)
	} else {
		r.expectDiverged(r.racing)
	}
	for _, topic := range promoted {
		stop := r.server.awaitStatus(topic, link.MirrorStopped).State.StopOffsets
		if ends := r.describe(topic).EndOffsets; !slices.Equal(stop, ends) {
			r.t.Errorf("%s was promoted at %v, but its source ends at %v", topic, stop, ends)
		}
		r.expectEqual(topic, stop, "")
	}
	r.expectReasons()
}

func (r *deepRun) failOver() {
	r.setConfig(r.compacted, "min.compaction.lag.ms", "3600000") // or records after the stop replace all that the judge could compare
	r.requestPromotion(r.lost)
	r.requestPromotion(r.resurrected)
	r.expectReasons()
	failedOver, end := r.sound(), r.describe(r.racing)
	if r.server.await(r.racing, func(m store.Mirror) bool {
		return m.Status == link.MirrorFailed || int64(r.server.lastEpoch(r.racing)) >= end.Leaders[0].Term
	}).Status == link.MirrorFailed {
		r.expectDiverged(r.racing)
	} else {
		failedOver = append(failedOver, r.racing)
	}
	r.catchUp(failedOver...) // has the markers of all transactions but the open one; the load goes on

	for _, broker := range r.Brokers() {
		must(r.t, broker.Kill())
	}
	stops := map[string][]int64{}
	for _, topic := range failedOver {
		r.server.request(link.Failover, topic)
	}
	for _, topic := range failedOver {
		stops[topic] = r.server.awaitStatus(topic, link.MirrorStopped).State.StopOffsets
		if log := r.server.log(topic); !slices.Equal(log.StableOffsets, log.EndOffsets) {
			r.t.Errorf("%s has an open transaction after its failover: %+v", topic, log)
		}
	}
	r.logf("all brokers were killed, and the topics have failed over")

	must(r.t, r.Start(r.t.Context())) // for the judge
	r.java("unload")
	r.java([]string{"commit", "abort"}[r.random.IntN(2)], openProducer)
	for _, topic := range failedOver {
		r.retry(func(context.Context) error {
			if stable := r.describe(topic).StableOffsets; !slices.EqualFunc(stable, stops[topic], func(stable, stop int64) bool { return stable >= stop }) {
				return fmt.Errorf("%s has stopped at %v, but its source is stable only up to %v", topic, stops[topic], stable)
			}
			return nil
		})
		r.expectEqual(topic, stops[topic], openProducer)
	}
}

// expectReasons checks the topics that are known to lack records, or to have others than their source.
func (r *deepRun) expectReasons() {
	r.expectLoss(r.lost, "before they were copied")
	r.expectLoss(r.resurrected, "may have keys that the compacted source topic has deleted")
	r.expectDiverged(r.diverged)
}

func (r *deepRun) expectLoss(topic, text string) {
	r.t.Helper()
	server := r.serverOf(topic)
	m := server.await(topic, func(m store.Mirror) bool { return m.Copy.Loss != "" || !fsm.Fetching(m.State.Status) })
	if !fsm.Fetching(m.State.Status) || !strings.Contains(server.shown(topic), text) {
		r.t.Fatalf("%s is %s instead of showing the loss %q: %s", topic, m.Status, text, server.shown(topic))
	}
}

func (r *deepRun) expectPending(topic, reason string) {
	r.t.Helper()
	m := r.server.await(topic, func(m store.Mirror) bool {
		return m.Status != link.MirrorPendingStopped || strings.Contains(r.server.shown(topic), reason)
	})
	if m.Status != link.MirrorPendingStopped {
		r.t.Fatalf("%s is %s instead of waiting with %q: %s", topic, m.Status, reason, r.server.shown(topic))
	}
}

func (r *deepRun) expectDiverged(topic string) {
	r.t.Helper()
	m := r.server.await(topic, func(m store.Mirror) bool { return m.Status == link.MirrorFailed || m.Status == link.MirrorStopped })
	_, difference := r.judge(topic, r.server.log(topic).EndOffsets, "")
	if m.Status != link.MirrorFailed || m.State.Error != link.MirrorUnexpectedTruncation || !strings.HasPrefix(difference, "only the server has") {
		r.t.Errorf("%s is %s with the error %q; the difference is %q", topic, m.Status, m.State.Error, difference)
	}
	r.logf("%s has failed with %s", topic, m.State.Error)
}

func (r *deepRun) expectEqual(topic string, stop []int64, aborted string) {
	r.t.Helper()
	equal, difference := r.judge(topic, stop, aborted)
	if difference != "" || equal == 0 {
		r.t.Errorf("%s has stopped at %v; after %d equal records, %s", topic, stop, equal, difference)
	}
	r.logf("%s: %d records are equal, up to %v", topic, equal, stop)
}

func (r *deepRun) cleanUp() {
	r.server.stop()
	r.keeper.stop()
	must(r.t, r.Start(r.t.Context()))
	r.retry(func(ctx context.Context) error {
		_, err := r.client.Admin.DeleteTopics(ctx, slices.DeleteFunc(slices.Clone(r.topics), func(name string) bool { return name == million })...)
		return err
	})
}
