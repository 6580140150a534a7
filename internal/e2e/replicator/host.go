// Package replicator is an example of a host whose log is in other processes, which it reaches with a Kafka client.
//
// Its destination is kfake, with a hook that admits each batch by its producer id. Apache Kafka has no such hook, so
// it is not a supported destination: see internal/docs/KAFKA.md. A client can't skip offsets either, so consumers see
// a filler record for each marker, aborted record and compacted offset. Package migration has a log of its own,
// and needs neither.
//
// Read mirror.go first: it has the methods of [host.DataPlane], which a [host.Host] calls. A [host.Copier] is not for a log
// in several processes, so fetch.go has a copy loop. copy.go appends records so that a late host can't damage the log,
// compare.go finds records that were not copied, restore.go truncates, and sync.go and groups.go read and write for the
// four tasks of links. Package kafkasource reads the source.
package replicator

import (
	"context"
	"log/slog"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Brokers are those of the host's own cluster. For each append, they ask [Writer] who may write.
type Brokers interface {
	// Know returns when all brokers know the state that a topic got at a revision, and have written
	// all records that they accepted in an older state.
	Know(ctx context.Context, topic string, since kv.Revision) error
}

// Options are the options of a [Host].
type Options struct {
	ClusterID string
	// Name identifies the process: it is unique, and the same after a restart.
	Name    string
	Backend kv.Backend
	Brokers Brokers
	// Client are options to connect to the host's own cluster, as a user with all permissions.
	Client []kgo.Opt
	// Peers returns the store of another cluster, or nil. A Kafka cluster without a store can only be a
	// source.
	Peers func(clusterID string) store.Peer
	Log   *slog.Logger
	// NoTasks leaves out the tasks of links, so that only records are copied.
	NoTasks bool
}

// Host does the work of a cluster. Several hosts with different names share it. It implements [host.Server].
type Host struct {
	Options
	// Store serves the requests of users and of other clusters.
	Store   *store.Cluster
	host    *host.Host
	own     *kafka
	sources kafkasource.Pool
	// compared has the leaders of each mirror topic's source whose records were compared, as a []host.Leader.
	compared sync.Map
}

// New returns a host that serves requests. [Host.Run] does the work.
func New(o Options) (*Host, error) {
	own, err := connect(o.Client...)
	if err != nil {
		return nil, err
	}
	h := &Host{Options: o, own: own}
	if h.host, err = host.New(o.ClusterID, o.Name, o.Backend, h, &store.Options{Unencrypted: true, Logger: o.Log}); err != nil {
		own.Close()
		return nil, err
	}
	h.Store = h.host.Cluster()
	return h, nil
}

// Topic implements [store.Topics].
func (h *Host) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	return h.own.cluster.Topic(ctx, name)
}

// Close closes all connections. Call it when Run has returned.
func (h *Host) Close() {
	h.own.Close()
	h.sources.Close()
}

// Run does this host's share of the work until ctx is done. If another process uses the same name,
// it returns an error that matches [kv.ErrConflict].
func (h *Host) Run(ctx context.Context) error {
	return h.host.Run(ctx, &host.Options{OffsetsAt: h.offsetsAt, ChecksGaps: true})
}
