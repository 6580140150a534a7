package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// World is several clusters with their topics and the network between them.
// Make one with [New] or [NewOn]; the zero World is not usable. Its methods and
// its clusters are safe for concurrent use; calls that let time pass wait for each
// other. It stays usable after a call that was cancelled, or whose callback panicked.
//
// For an unknown name of a cluster, a topic, a link or a group, a method returns an error or,
// if it returns none, the zero value.
type World struct {
	backend kv.Backend

	stepping sync.Mutex   // held while time passes; taken before using and mu
	using    sync.RWMutex // held for reading while a cluster uses the backend; taken before mu

	// hasClock is set while the pace has a clock, and hasCallbacks once the world's work may run code of the test.
	hasClock, hasCallbacks atomic.Bool
	inChanged              atomic.Int32 // running calls of a test's store.Options.Changed
	catchUpErr             error        // guarded by stepping

	mu        sync.Mutex
	now       time.Time
	nodes     map[string]*node
	order     []*node // by id
	addresses map[string]string
	cut       map[pair]bool
	refused   map[pair]bool
	numbers   uint64 // the last number of a topic or writer
	fetchMax  int
	kafkaLogs bool
	// listsUnknownLags and delaysLinkErrors are no part of a snapshot.
	listsUnknownLags, delaysLinkErrors bool
	restores                           int // how often a snapshot was restored
	source                             *rand.PCG
	random                             *rand.Rand

	faults       []*fault
	blocked      map[work]blockedWork
	lateRequests []lateRequest
	// faultMet is set if a temporary fault affected an action. If certain is set, random actions
	// always happen.
	faultMet, certain bool
	pace              Pace
	reads             int
	// ahead is the difference between the world's time and the clock that it follows.
	ahead time.Duration
	// isCatchingUp is set during the rounds that play the time which the clock has passed.
	isCatchingUp bool
	lag          Lag
	// firstViolation is the error for the first change that violated a property.
	firstViolation error
	// player is nil unless a history is played. firstMoveErr is the error of the first move that failed after Play had
	// returned.
	player       *player
	firstMoveErr error
	// played are the moves of the last history that have taken effect.
	played History
	// actions are the latest actions; at least the last kept ones stay recorded.
	actions []Action
	kept    int
	// logged is the number of actions that a failed test logs.
	logged int
	// stood has the statuses of links and mirror topics before the first of these actions.
	stood map[Action]string
}

// pair is a direction between two clusters.
type pair struct{ from, to string }

// ClusterOptions of [World.AddCluster]. A nil *ClusterOptions is the default.
type ClusterOptions struct {
	_ struct{}

	// Address is the value of bootstrap.servers for links to the cluster. It can be a list with
	// commas; a link needs only one address of it. Empty means "ID.example.com:9092".
	Address string
	// AnyAddress lets links that expect this cluster reach it at any address that no cluster of
	// the world has. So you can test definitions for real clusters without a change. A link expects
	// the cluster whose id it has. A link without an id expects the cluster that has an INBOUND half
	// for it, or the only other one.
	AnyAddress bool
	// Store are options of the cluster. Topics and Now must be nil, because the world
	// sets them. The Dialer is used for links to clusters outside the world. If
	// Rand and Lags are nil, the world sets them.
	Store store.Options
}

// New returns an empty world. Its clusters share one memstore.
func New() *World { return NewOn(memstore.New(nil)) }

// NewOn returns a world whose clusters share a backend, which the caller closes after the
// last use of the world. If the backend already has links and mirror topics of a cluster, they exist
// as soon as the cluster is added. Topics are only in memory: mirror topics and their sources are
// created again without records, other topics are lost. Use [World.Snapshot] to keep everything.
func NewOn(b kv.Backend) *World {
	w := &World{
		backend:   b,
		now:       time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		nodes:     map[string]*node{},
		addresses: map[string]string{},
		cut:       map[pair]bool{},
		refused:   map[pair]bool{},
		blocked:   map[work]blockedWork{},
	}
	_, isPlain := b.(*memstore.Store)
	w.hasCallbacks.Store(!isPlain)
	w.Seed(0)
	return w
}

// Seed sets the seed of everything random in the world: the same seed and the same calls always lead
// to exactly the same state. A new world has seed 0.
func (w *World) Seed(seed uint64) {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.source = rand.NewPCG(seed, 0)
	w.random = rand.New(w.source)
}

// AddCluster adds a cluster that all others can reach.
func (w *World) AddCluster(id string, opts *ClusterOptions) (*store.Cluster, error) {
	w.catchUp()
	o := *cmp.Or(opts, &ClusterOptions{})
	if o.Store.Topics != nil || o.Store.Now != nil {
		return nil, errors.New("clustertest: AddCluster: Store.Topics and Store.Now must be nil, because the world sets them")
	}
	o.Address = cmp.Or(o.Address, id+".example.com:9092")
	if hasCallback(&o.Store) {
		w.hasCallbacks.Store(true)
	}

	n := &node{
		w: w, id: id, address: o.Address, anyAddress: o.AnyAddress, topics: map[string]*topic{}, groups: map[string]*group{},
		readers: map[string]map[string]*group{}, acls: map[ACL]bool{}, stale: true,
	}
	var seed [32]byte
	copy(seed[:], id)
	n.ids = rand.NewChaCha8(seed)
	n.attend(&o.Store)
	w.mu.Lock()
	err := w.checkUnused(n)
	w.mu.Unlock()
	if err != nil {
		return nil, err
	}

	c, err := store.New(id, &gate{w.backend, n}, &o.Store)
	if err != nil {
		return nil, err
	}
	n.store = c
	seam.Of(c).RejectSecretURLs()
	seam.Of(c).ListRemoteMode()
	if err := n.refresh(context.Background()); err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err := w.checkUnused(n); err != nil { // another goroutine was faster
		return nil, err
	}
	w.nodes[id] = n
	w.order = append(slices.Clone(w.order), n) // a running step may still use the old slice
	slices.SortFunc(w.order, func(a, b *node) int { return strings.Compare(a.id, b.id) })
	for server := range strings.SplitSeq(o.Address, ",") {
		w.addresses[address(server)] = id
	}
	w.createMissingTopics(n)
	return c, nil
}

// checkUnused returns an error if another cluster has the id or an address of n. The caller must hold the lock.
func (w *World) checkUnused(n *node) error {
	if w.nodes[n.id] != nil {
		return fmt.Errorf("clustertest: cluster %q exists already", n.id)
	}
	for server := range strings.SplitSeq(n.address, ",") {
		if at := w.addresses[address(server)]; at != "" {
			return fmt.Errorf("clustertest: %q is the address of cluster %q", server, at)
		}
	}
	return nil
}

// Cluster returns the cluster with that id, nil if there is none.
func (w *World) Cluster(id string) *store.Cluster {
	return look(w, id, func(n *node) *store.Cluster { return n.store })
}

// Address returns the bootstrap.servers that lead to the cluster, see [ClusterOptions].
func (w *World) Address(cluster string) string {
	return lookNow(w, cluster, func(n *node) string { return n.address })
}

// Clusters lists the ids of the clusters in order.
func (w *World) Clusters() []string {
	ids := []string{}
	for _, n := range w.allNodes() {
		ids = append(ids, n.id)
	}
	return ids
}

func (w *World) allNodes() []*node {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.order // never changed in place
}

// node finds a cluster.
func (w *World) node(id string) (*node, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.nodeLocked(id)
}

func (w *World) nodeLocked(id string) (*node, error) {
	if n := w.nodes[id]; n != nil {
		return n, nil
	}
	return nil, fmt.Errorf("clustertest: there is no cluster %q", id)
}

// SetFetchMax sets how many records of a partition one step copies at most; 0, the default, means no
// limit. While the world follows [Pace].Clock, it is a rate: a second copies a sixtieth of it, which may be nothing.
func (w *World) SetFetchMax(n int) {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fetchMax = n
}
