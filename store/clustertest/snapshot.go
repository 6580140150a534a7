package clustertest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The versions of the format that [World.Snapshot] writes. There is a new one only if older programs would misread the
// snapshot. They ignore new members, and reject partitions with runs as malformed.
const (
	plainFormat = 1
	// kafkaLogsFormat is for a world with Kafka's logs: older programs would take gaps and markers for records.
	kafkaLogsFormat = 2

	// The escaped formats are for a world with a text that is not UTF-8, which JSON can't contain. All values and
	// map keys of type string are percent-encoded.
	escapedPlainFormat     = plainFormat + escapedFormatOffset
	escapedKafkaLogsFormat = kafkaLogsFormat + escapedFormatOffset
	escapedFormatOffset    = 2
)

// snapshot is a world in JSON.
type snapshot struct {
	Format    int
	Now       time.Time
	Numbers   uint64
	Random    []byte
	FetchMax  int
	Lag       Lag
	Cut       [][2]string
	Refused   [][2]string
	Addresses map[string]string
	Clusters  map[string]*nodeSnapshot
}

type nodeSnapshot struct {
	Down    bool
	IDs     []byte            // the state of the random source for link ids
	Records map[string][]byte // the cluster's records in the backend
	Topics  map[string]*topic
	Groups  map[string]*group
	ACLs    []ACL
	Links   map[string]*halfSnapshot
}

// halfSnapshot is the state of a link half that is not in the backend.
type halfSnapshot struct {
	Probed   time.Time
	Ran      [len(store.Tasks{})]time.Time
	Sources  map[string]uint64 // the topic ids of the last fetches
	Imported map[string]bool   `json:",omitempty"`
	Lags     map[string][]link.MirrorLag
}

// Snapshot returns the state of the world as JSON: links, mirror topics, topics with their
// records, consumer groups, ACLs, the network, the time, and whether it has Kafka's logs. It does not
// contain faults, running requests, the [Pace] and the [Trace]. IT CONTAINS THE SECRETS of links, as they are
// stored in the backend.
func (w *World) Snapshot(ctx context.Context) ([]byte, error) {
	w.catchUp()
	if err := w.stopTime(ctx); err != nil {
		return nil, err
	}
	defer w.stepping.Unlock()
	w.using.Lock()
	defer w.using.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	s := snapshot{
		Format: plainFormat, Now: w.presentTime(), Numbers: w.numbers, FetchMax: w.fetchMax, Lag: w.lag,
		Cut: pairs(w.cut), Refused: pairs(w.refused), Addresses: w.addresses, Clusters: map[string]*nodeSnapshot{},
	}
	if w.kafkaLogs {
		s.Format = kafkaLogsFormat
	}
	var err error
	if s.Random, err = w.source.MarshalBinary(); err != nil {
		return nil, err
	}
	for _, n := range w.order {
		saved := &nodeSnapshot{
			Down: n.down, Topics: n.topics, Groups: n.groups, Links: map[string]*halfSnapshot{},
			ACLs: slices.SortedFunc(maps.Keys(n.acls), linktask.CompareACLs),
		}
		if saved.IDs, err = n.ids.MarshalBinary(); err != nil {
			return nil, err
		}
		if saved.Records, err = n.records(ctx); err != nil {
			return nil, err
		}
		for _, h := range n.halves {
			n.seeLags(h)
			half := &halfSnapshot{Probed: h.probed, Ran: h.ran, Sources: map[string]uint64{}, Imported: map[string]bool{}, Lags: map[string][]link.MirrorLag{}}
			for _, m := range h.mirrors {
				half.Lags[m.Topic] = m.lags
				if m.fetchedFrom != 0 {
					half.Sources[m.Topic] = m.fetchedFrom
				}
				if m.imported {
					half.Imported[m.Topic] = true
				}
			}
			saved.Links[h.name] = half
		}
		s.Clusters[n.id] = saved
	}
	return encodeSnapshot(s)
}

// Restore replaces the state of the world by that of a snapshot. The snapshot can be from another
// world with the same cluster ids, such as one before a restart of the program. Restore removes all
// faults and clears the [Trace]. To reset a world, load a snapshot of its initial state.
//
// Running requests of clients, such as those that a fault blocks, fail with status 409 and have no effect on
// the loaded state. A malformed snapshot changes nothing, and neither does a call that returns the
// context's error.
func (w *World) Restore(ctx context.Context, text []byte) error {
	s, err := decodeSnapshot(text)
	if err != nil {
		return fmt.Errorf("clustertest: a snapshot: %w", err)
	}
	s.numbersToRuns()
	if err := s.check(); err != nil {
		return fmt.Errorf("clustertest: a snapshot: %w", err)
	}

	if err := w.stopTime(ctx); err != nil {
		return err
	}
	defer w.stepping.Unlock()
	// A restore that has begun must finish, even if it is called during a request.
	ctx = context.WithValue(context.WithoutCancel(ctx), restoresKey{w}, nil)
	nodes, err := w.load(ctx, &s)
	if err != nil {
		return err
	}

	for _, n := range nodes {
		n.stopHost()                                                            // it starts again in the next step
		if err := n.refresh(ctx); err != nil && !errors.Is(err, kv.ErrClosed) { // the cluster is down
			return err
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range nodes {
		n.loadLinks(s.Clusters[n.id])
		n.forgetRestoreRequests()
	}
	w.startRecording(w.kept)
	return nil
}

// stopTime waits until no step is running. Unless it returns an error, the caller must unlock w.stepping.
func (w *World) stopTime(ctx context.Context) error {
	if stepOf(ctx) != nil {
		return errors.New("clustertest: there is no snapshot within a step")
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	w.stepping.Lock()
	if err := ctx.Err(); err != nil {
		w.stepping.Unlock()
		return err
	}
	return nil
}

// restoresKey is the context key of the number of restores before a request began.
type restoresKey struct{ w *World }

// errRestored is the answer to a request that began before a restore. Clients don't repeat a request with this
// status.
var errRestored = &store.Refusal{
	Kind: ErrFault, Status: 409, Code: 409, Message: "The simulated clusters were reset while the request was running.",
}

// beginRequest returns a context by which checkNotRestored recognizes a request after a restore.
func (w *World) beginRequest(ctx context.Context) context.Context {
	if ctx.Value(restoresKey{w}) != nil {
		return ctx
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return context.WithValue(ctx, restoresKey{w}, w.restores)
}

// restoredSince reports whether the request of ctx began before the last restore. The caller must hold the lock.
func (w *World) restoredSince(ctx context.Context) bool {
	restores, ok := ctx.Value(restoresKey{w}).(int)
	return ok && restores != w.restores
}

// checkNotRestored returns an error if the request of ctx began before the last restore.
func (w *World) checkNotRestored(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.restoredSince(ctx) {
		return errRestored
	}
	return nil
}

func pairs(set map[pair]bool) [][2]string {
	var list [][2]string
	for p, is := range set {
		if is {
			list = append(list, [2]string{p.from, p.to})
		}
	}
	slices.SortFunc(list, func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	return list
}

// check returns an error if the snapshot is invalid.
func (s *snapshot) check() error {
	if s.Format != plainFormat && s.Format != kafkaLogsFormat {
		return fmt.Errorf("its format is %d, and this program reads %d to %d", s.Format, plainFormat, escapedKafkaLogsFormat)
	}
	if err := new(rand.PCG).UnmarshalBinary(s.Random); err != nil {
		return err
	}
	for id, n := range s.Clusters {
		if n == nil {
			return fmt.Errorf("cluster %q is null", id)
		}
		if err := new(rand.ChaCha8).UnmarshalBinary(n.IDs); err != nil {
			return err
		}
		for name, t := range n.Topics {
			if t == nil || len(t.Partitions) == 0 || link.CheckTopic(name) != nil {
				return fmt.Errorf("topic %q of cluster %q is malformed", name, id)
			}
			if t.Configs == nil {
				t.Configs = map[string]string{}
			}
			for i := range t.Partitions {
				if p := &t.Partitions[i]; !p.runsInOrder() || !p.timesInOrder() || s.Format == plainFormat && !p.isPlain() {
					return fmt.Errorf("partition %d of topic %q of cluster %q is malformed", i, name, id)
				}
			}
		}
		for name, g := range n.Groups {
			if g == nil {
				return fmt.Errorf("consumer group %q of cluster %q is null", name, id)
			}
			if g.Offsets == nil {
				g.Offsets = map[string][]int64{}
			}
		}
	}
	return nil
}

// numbersToRuns converts an older snapshot, which has a number for each record. Consecutive records that no
// earlier partition has get the first of their numbers as their writer. So logs are equal where they were.
func (s *snapshot) numbersToRuns() {
	writers := map[uint64]uint64{}
	for _, id := range slices.Sorted(maps.Keys(s.Clusters)) {
		n := s.Clusters[id]
		if n == nil {
			continue // check reports it
		}
		for _, name := range slices.Sorted(maps.Keys(n.Topics)) {
			if t := n.Topics[name]; t != nil {
				for i := range t.Partitions {
					t.Partitions[i].numbersToRuns(writers)
				}
			}
		}
	}
}

func (p *partition) numbersToRuns(writers map[uint64]uint64) {
	var own uint64
	for _, number := range p.Records {
		if _, known := writers[number]; known {
			own = 0
		} else {
			own = cmp.Or(own, number)
			writers[number] = own
		}
		p.extend(p.end()+1, content{Writer: writers[number]})
	}
	p.Records = nil
}

func (p *partition) runsInOrder() bool {
	end := p.Start
	for _, r := range p.Runs {
		if r.End <= end || !r.Kind.known() {
			return false
		}
		end = r.End
	}
	return p.Start >= 0 && end <= MaxRecords
}

// isPlain reports whether the partition can exist without Kafka's logs.
func (p *partition) isPlain() bool {
	return !p.Leaderless && !slices.ContainsFunc(p.Runs, func(r run) bool { return r.content != content{Writer: r.Writer} })
}

func (p *partition) timesInOrder() bool {
	after := p.Start - 1
	for _, m := range p.Times {
		if m.Offset <= after || m.Offset >= p.end() || !m.repeatsInOrder() || m.offset(m.Repeats) >= p.end() {
			return false
		}
		after = m.offset(m.Repeats)
	}
	return true
}

// load replaces everything except the data of links that is read from the backend, and returns the clusters.
func (w *World) load(ctx context.Context, s *snapshot) ([]*node, error) {
	w.using.Lock()
	defer w.using.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	for id := range s.Clusters {
		if _, err := w.nodeLocked(id); err != nil {
			return nil, err
		}
	}
	if w.pace.Clock != nil { // first, because it may panic
		w.ahead = s.Now.Sub(w.pace.Clock())
	}

	w.restores++
	_ = w.source.UnmarshalBinary(s.Random) // can't fail: check has read it
	for _, n := range w.order {
		saved := s.Clusters[n.id]
		if saved == nil { // the cluster was added after the snapshot
			saved = &nodeSnapshot{}
		}
		if err := n.replaceRecords(ctx, saved.Records); err != nil {
			return nil, err
		}
		if saved.IDs != nil {
			_ = n.ids.UnmarshalBinary(saved.IDs) // can't fail: check has read it
		}
		n.down, n.topics, n.groups, n.acls = saved.Down, map[string]*topic{}, map[string]*group{}, map[ACL]bool{}
		maps.Copy(n.topics, saved.Topics)
		maps.Copy(n.groups, saved.Groups)
		n.findReaders()
		for _, a := range saved.ACLs {
			n.acls[a] = true
		}
		n.halves, n.read, n.seen, n.stale, n.orphans, n.due = nil, 0, 0, true, 0, time.Time{}
		n.wrote, n.history, n.asleep = nil, nil, nil
	}
	w.now, w.numbers, w.fetchMax, w.lag = s.Now, s.Numbers, s.FetchMax, s.Lag
	w.kafkaLogs, w.reads = s.Format == kafkaLogsFormat, 0
	w.removeFaultsAndCuts()
	w.played = nil
	for _, p := range s.Cut {
		w.cut[pair{p[0], p[1]}] = true
	}
	for _, p := range s.Refused {
		w.refused[pair{p[0], p[1]}] = true
	}
	for address, id := range s.Addresses {
		if w.addresses[address] != "" && w.nodes[id] != nil {
			w.addresses[address] = id
		}
	}
	w.lateRequests, w.faultMet, w.firstViolation = nil, false, nil
	return w.order, nil
}

// loadLinks completes the links that were read from the backend. The caller must hold
// the lock.
func (n *node) loadLinks(saved *nodeSnapshot) {
	for _, h := range n.halves {
		if saved == nil || saved.Links[h.name] == nil {
			continue
		}
		from := saved.Links[h.name]
		h.probed, h.ran = from.Probed, from.Ran
		for _, m := range h.mirrors {
			m.fetchedFrom = from.Sources[m.Topic]
			m.imported = from.Imported[m.Topic]
			m.lags = from.Lags[m.Topic]
		}
	}
}

// recordPrefix begins the keys of a cluster's records in the backend.
func (n *node) recordPrefix() string { return "c/" + n.id + "/" }

// records returns the cluster's records in the backend.
func (n *node) records(ctx context.Context) (map[string][]byte, error) {
	records := map[string][]byte{}
	prefix := n.recordPrefix()
	scan := kv.Range{From: prefix, To: kv.PrefixEnd(prefix), Limit: 1000}
	for {
		page, err := n.w.backend.Scan(ctx, scan)
		if err != nil {
			return nil, err
		}
		for _, rec := range page.Records {
			key := rec.Key[len(prefix):]
			if kind, _, _ := strings.Cut(key, "/"); kind != "a" && kind != "h" { // records about running hosts are not saved
				records[key] = rec.Value
			}
		}
		if !page.More {
			return records, nil
		}
		scan.From, scan.At = page.Records[len(page.Records)-1].Key+"\x00", page.At
	}
}

// replaceRecords replaces the cluster's records in the backend by the records of a
// snapshot.
func (n *node) replaceRecords(ctx context.Context, records map[string][]byte) error {
	before, err := n.records(ctx)
	if err != nil {
		return err
	}
	var ops []kv.Op
	for key := range before {
		if _, ok := records[key]; !ok {
			ops = append(ops, kv.Op{Key: n.recordPrefix() + key, Delete: true})
		}
	}
	for key, value := range records {
		if old, ok := before[key]; !ok || !bytes.Equal(old, value) {
			ops = append(ops, kv.Op{Key: n.recordPrefix() + key, Value: value})
		}
	}
	slices.SortFunc(ops, func(a, b kv.Op) int { return strings.Compare(a.Key, b.Key) })
	for len(ops) > 0 {
		size, count := 0, 0
		for count < min(len(ops), n.w.backend.MaxOps()) {
			if size += len(ops[count].Key) + len(ops[count].Value); size > kv.MaxTxnBytes && count > 0 {
				break
			}
			count++
		}
		if _, err := n.w.backend.Commit(ctx, kv.Txn{Ops: ops[:count]}); err != nil {
			return err
		}
		ops = ops[count:]
	}
	return nil
}
