package host

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Server is all that a server supplies to run cluster links safely; see [New]. Its methods are called concurrently. A
// server that embeds a [Copier] writes only Dial, GroupActive and Tasks.
//
// For a server with its own data plane, each of these is an error, which the API and the [Monitor] show, and which
// keeps records from being copied and a verb from ending:
//
//   - An existing topic lacks its ID, or a start or an end for one of its partitions. That applies to the result of
//     Topic, and to both arguments of [Job.CheckSource]. An offset may be [store.UnknownOffset].
//   - Fetch or Drain returns nil, although no call of [Job.CheckSource] has accepted the logs.
//   - Drain returns no ends, or Truncate no id.
//
// Such a server must reject producers of a read-only topic, and apply [Job.Positions]. A Host can't see that, but
// package hosttest can. A Server may also be a [CutComparer], a [store.EpochFinder] and a [store.CollisionFinder].
type Server interface {
	DataPlane
	store.Topics
	store.Dialer

	// PrefixOfSource reports whether a job's mirror topic has only records of its source; see [Options].PrefixOfSource.
	// A Host never postpones this call. So without [store.TopicInfo].Epochs it is called before each copy from a source
	// that has changed, and in both calls of Drain of a reversal. To keep that cheap, supply epochs, or compare
	// only the last records.
	PrefixOfSource(ctx context.Context, job *Job) (bool, error)
	// GroupActive reports whether a consumer group reads the topic of a job; a restore waits until none does.
	GroupActive(ctx context.Context, job *Job) (bool, error)
	// Tasks returns the reads and writes for the tasks of links. [New] calls it once. A task that is switched on, and
	// that has no field and is not in Own, is IN_ERROR; for nil that is every task. For the configs of topics, call
	// [Tasks.SetConfigs].
	Tasks() *Tasks
}

// Host is one process of a cluster. It has all the protections that are optional for the function [Run]. It is safe for
// concurrent use.
type Host struct {
	clusterID string
	server    Server
	tasks     Tasks
	logger    *slog.Logger
	cluster   *store.Cluster
	monitor   Monitor
}

// New opens the cluster clusterID on a backend, as [store.New] does, for a server. The name of the process must be
// unique in the cluster, and the same after a restart. Each process calls New, even if it only serves requests.
//
// All protections are on, but three alarms need a [Copier] as the data plane: those for a call that hangs, for a topic
// without recent evidence, and for a missing log.
//
// New sets these fields of a copy of opts, which may be nil:
//
//   - Host, Dialer and Topics, which must not be set already;
//   - ConfirmRestores, so an operator must repeat a restore that a restart has interrupted;
//   - Lags to the [Host.Monitor] and Logger to [slog.Default], unless they are set.
//
// The error matches [store.ErrInvalidRequest] if an argument is wrong, or is one of store.New.
func New(clusterID, name string, backend kv.Backend, server Server, opts *store.Options) (*Host, error) {
	var o store.Options
	if opts != nil {
		o = *opts
	}
	switch {
	case name == "" || backend == nil || server == nil:
		return nil, fmt.Errorf("%w: New needs a name, a backend and a server", store.ErrInvalidRequest)
	case o.Host != "" || o.Dialer != nil || o.Topics != nil:
		return nil, fmt.Errorf("%w: remove Host, Dialer and Topics from the options: New sets them", store.ErrInvalidRequest)
	}

	h := &Host{clusterID: clusterID, server: server, logger: cmp.Or(o.Logger, slog.Default())}
	if tasks := server.Tasks(); tasks != nil {
		h.tasks = tasks.clone()
	}
	if err := h.tasks.check(); err != nil {
		return nil, err
	}
	if h.tasks.Configs != nil && h.tasks.ConfigsWithDefaults == nil {
		return nil, fmt.Errorf("%w: call Tasks.SetConfigs to set Tasks.ConfigsWithDefaults, or a mirror topic may delete records that its source keeps", store.ErrInvalidRequest)
	}

	o.Host, o.Dialer, o.Topics = name, server, checkedTopicsOf(server)
	o.Logger, o.ConfirmRestores = h.logger, true
	if o.Lags == nil {
		o.Lags = &h.monitor
	}

	var err error
	if h.cluster, err = store.New(clusterID, backend, &o); err != nil {
		return nil, err
	}
	return h, nil
}

// Cluster returns the cluster, which answers requests also while [Host.Run] is not running.
func (h *Host) Cluster() *store.Cluster { return h.cluster }

// Monitor returns the monitor of [Host.Run], for a health check.
func (h *Host) Monitor() *Monitor { return &h.monitor }

// Run does this process's share of the work until ctx is done. It must be the only caller of [store.Cluster.Work], and
// may be called again after it has returned.
//
// It calls the server for the duties of the log and reports the results, sends requests to other clusters,
// probes each link every availability.check.ms, enforces deadlines, and looks for topics about whose
// roles the two clusters disagree. Old work for a topic has returned before new work for it begins.
//
// Whatever fails or panics is repeated, with pauses that grow to 5 seconds; a [Monitor] shows it meanwhile.
// Work that fails with [store.ErrPeerUnreachable] or [store.ErrPeerRefused] has one back-off and one warning
// for each link: one topic at a time tries again, and the others follow when it succeeds. If the process was
// suspended or cut off from the store, Run begins again by itself.
//
// From its start, the cluster commits changes of mirror topics in batches, unless [store.Options].MaxBatch
// is 1. So events of [store.Cluster.Watch] can share revisions: see [store.WatchEvent].
//
// In a reversal, a fenced source asks the other cluster whether the reversal has ended after 2 seconds, and then at
// intervals of up to 15 seconds.
//
// The audit looks for topics about whose roles the clusters disagree. A full audit asks about 32 topics at a time, or
// Concurrency if that is lower. Every 10 seconds, the audit asks again about the topics that disagree or are becoming
// mirror topics. Every minute, the audit reads up to 128 further STOPPED topics, and asks about those that were
// reversed. A disagreement there starts a full audit.
//
// Run returns when all its calls have returned. The error is nil if ctx is done. It matches
// [kv.ErrConflict] if another process has started with the same name, [kv.ErrClosed] if the backend was
// closed, [kv.ErrFailed] if it can't recover, and [store.ErrInvalidRequest] if an argument is wrong.
//
// opts may be nil. Its Monitor, GroupActive, PrefixOfSource and Tasks must not be set, because they are those of the
// Host and its [Server]. A nil Logger is the cluster's.
func (h *Host) Run(ctx context.Context, opts *Options) error {
	var o Options
	if opts != nil {
		o = *opts
	}
	if o.Monitor != nil || o.GroupActive != nil || o.PrefixOfSource != nil || o.Tasks != nil {
		return fmt.Errorf("%w: remove Monitor, GroupActive, PrefixOfSource and Tasks from the options: the Host sets them", store.ErrInvalidRequest)
	}

	o.Logger = cmp.Or(o.Logger, h.logger).With(slog.String("cluster", h.clusterID))
	o.Monitor, o.Tasks = &h.monitor, &h.tasks
	o.GroupActive, o.PrefixOfSource = h.server.GroupActive, h.server.PrefixOfSource
	return run(ctx, h.cluster, checkedPlane{h.server}, &o)
}
