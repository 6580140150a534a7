package sweep

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// site is a cluster.
type site struct {
	w     *world
	id    string
	other *site
	logs  *fakeplane.Logs
	// raw is the store, and truth reads it. No call of these is held.
	raw     kv.Backend
	truth   *store.Cluster
	process atomic.Pointer[process]
	// writing has an element while the producer writes, or while the process restarts.
	writing chan struct{}

	// The lock of the world guards these.
	acls map[validate.ACL]bool
	siteNotes
}

func (w *world) newSite(id string) *site {
	s := &site{
		w: w, id: id, logs: &fakeplane.Logs{Cluster: id}, raw: memstore.New(nil), writing: make(chan struct{}, 1),
		acls: map[validate.ACL]bool{}, siteNotes: newSiteNotes(),
	}
	s.open()

	var err error
	s.truth, err = store.New(id, s.raw, nil)
	w.must(err)
	return s
}

func (s *site) api() *store.Cluster { return s.process.Load().host.Cluster() }

// edit calls do with the locked log of the topic, which may not exist.
func (s *site) edit(do func(*fakeplane.Topic)) {
	s.logs.Lock()
	defer s.logs.Unlock()
	do(s.logs.Named(topic))
}

func (s *site) hasLog() bool { return s.logs.Snapshot(topic).ID != "" }

// mirror returns the topic as it is stored, if it is a mirror topic.
func (s *site) mirror() (_ store.Mirror, found bool) {
	m, err := s.truth.FindMirror(context.Background(), topic)
	return m, err == nil
}

// process is one run of a site's server.
type process struct {
	*host.Copier
	*site
	fakeplane.Admin
	host *host.Host
	stop func()
}

// open gives the site a new process, which does not run yet.
func (s *site) open() *process {
	connect := func(context.Context, *store.Link) (host.Source, error) { return line{s}, nil }
	p := &process{site: s, Copier: host.NewCopier(s.newLog(), connect)}
	p.Admin = fakeplane.Admin{ReadLogs: s.readLogs, EditTopic: p.writeTask}

	var err error
	p.host, err = host.New(s.id, "h", s.newBackend(), p, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	s.w.must(err)
	p.Bind(p.host.Cluster())
	s.process.Store(p)
	return p
}

func (p *process) run() {
	ctx, cancel := context.WithCancel(p.w.ctx)
	done := make(chan struct{})
	p.stop = func() {
		cancel()
		<-done
	}
	p.w.running.Go(func() {
		defer close(done)
		if err := p.host.Run(ctx, nil); err != nil {
			p.w.fault("RUN of %s has ended: %v", p.id, err)
		}
	})
}

func (s *site) restart() {
	s.writing <- struct{}{}
	s.process.Load().stop()
	s.w.note("%s restarts", s.id)
	s.open().run()
	<-s.writing
}

func (s *site) Dial(context.Context, store.Link) (store.Peer, error) { return line{s}, nil }

func (s *site) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

func (s *site) newBackend() kv.Backend {
	b := faultkv.New(s.raw)
	b.Around(faultkv.Get|faultkv.Scan, func(ctx context.Context, _ faultkv.Call, send func() error) error {
		return s.call(ctx, "kv.Read", 0, send)
	})
	b.AroundChange(func(ctx context.Context, _ kv.Change, deliver func() bool) bool {
		s.reach(ctx, "kv.Watch")
		return deliver()
	})
	b.ReplaceCommit(func(ctx context.Context, t kv.Txn) (kv.Revision, error) {
		t.If, t.Ops = slices.Clone(t.If), slices.Clone(t.Ops) // a late commit outlasts its caller
		return outside(ctx, s, "kv.Commit", time.Millisecond, func(ctx context.Context) (kv.Revision, error) {
			revision, err := s.raw.Commit(ctx, t)
			if err == nil {
				s.checkCommit(t)
			}
			return revision, err
		})
	})
	return b
}

// log can hold a description of the topic after it was made, and each other call before.
type log struct {
	fakeplane.Stored
	s *site
}

func (s *site) newLog() log {
	return log{s: s, Logs: s.logs, Before: func(ctx context.Context, method, name string) error {
		if name == topic && method != "Describe" {
			s.reach(ctx, "Log."+method)
		}
		return nil
	}}
}

func (l log) Describe(ctx context.Context, name string) (store.TopicInfo, error) {
	if name == topic {
		defer l.s.reach(ctx, "Log.Describe")
	}
	return l.Stored.Describe(ctx, name)
}

const roundTrip = 20 * time.Millisecond

// line is the other cluster, as a site sees it.
type line struct{ s *site }

func (l line) source() host.Source { return l.s.other.process.Load().Source() }

func (l line) Describe(ctx context.Context, r host.DescribeRequest) (host.DescribeAnswer, error) {
	return outside(ctx, l.s, "Source.Describe", roundTrip, func(ctx context.Context) (host.DescribeAnswer, error) {
		return l.source().Describe(ctx, r)
	})
}

func (l line) Read(ctx context.Context, r host.ReadRequest) (host.ReadAnswer, error) {
	return outside(ctx, l.s, "Source.Read", roundTrip, func(ctx context.Context) (host.ReadAnswer, error) {
		return l.source().Read(ctx, r)
	})
}

func (l line) ClusterID(context.Context) (string, error) { return l.s.other.id, nil }

func (l line) Half(ctx context.Context, name string) (store.Half, error) {
	return outside(ctx, l.s, "Peer.Half", roundTrip, func(ctx context.Context) (store.Half, error) {
		return l.s.other.api().Half(ctx, name)
	})
}

func (l line) PeerTopic(ctx context.Context, id link.ID, name string) (store.PeerTopic, error) {
	return outside(ctx, l.s, "Peer.Topic", roundTrip, func(ctx context.Context) (store.PeerTopic, error) {
		return l.s.other.api().PeerTopic(ctx, id, name)
	})
}

func (l line) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	return outside(ctx, l.s, "Peer.Inbound", roundTrip, func(ctx context.Context) (store.PeerReply, error) {
		return l.s.other.api().Inbound(ctx, r)
	})
}

func (p *process) Tasks() *host.Tasks {
	return fakeplane.WithConfigs(&host.Tasks{Offsets: p, ACLs: p, SourceTopics: p.sourceTopics}, p)
}

// read is a read of a task. It calls do with the other site, or with this one if remote is nil.
func (s *site) read(ctx context.Context, remote *store.Link, do func(*site)) error {
	of, takes, method := s, time.Duration(0), "Tasks.Read"
	if remote != nil {
		of, takes, method = s.other, roundTrip, "Tasks.ReadRemote"
	}
	return s.call(ctx, method, takes, func() error {
		s.w.locked(func() { do(of) })
		return nil
	})
}

func (s *site) readLogs(ctx context.Context, remote *store.Link, do func(*fakeplane.Logs)) error {
	return s.read(ctx, remote, func(of *site) {
		of.logs.Lock()
		defer of.logs.Unlock()
		do(of.logs)
	})
}

func (s *site) sourceTopics(ctx context.Context, remote *store.Link) (names []string, err error) {
	err = s.readLogs(ctx, remote, func(l *fakeplane.Logs) { names = l.Names() })
	return names, err
}

func (p *process) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) (all []host.GroupOffset, err error) {
	err = p.readLogs(ctx, remote, func(l *fakeplane.Logs) {
		all = l.OffsetsOf(selects)
		for i, o := range all {
			all[i].Active = l == p.w.west.logs && p.w.runsOnWest(o.Group)
		}
	})
	return all, err
}

// writeTask is a write of configs or offsets. It can be held before it takes the topic's lock, and with that lock.
func (p *process) writeTask(ctx context.Context, what, name string, edit func(*fakeplane.Topic)) error {
	p.reach(ctx, "Tasks.Write")
	return p.WriteTask(ctx, name, func() error {
		p.reach(ctx, "Tasks.WriteLocked")
		p.w.locked(func() { p.checkTaskWrite(what, edit) })
		return nil
	})
}

func (s *site) ACLs(ctx context.Context, remote *store.Link) (acls []validate.ACL, err error) {
	err = s.read(ctx, remote, func(of *site) { acls = slices.Collect(maps.Keys(of.acls)) })
	return acls, err
}

func (s *site) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	s.reach(ctx, "Tasks.WriteACLs")
	s.w.locked(func() {
		for _, acl := range create {
			s.checkACLChange(acl, true)
			s.acls[acl] = true
		}
		for _, acl := range remove {
			s.checkACLChange(acl, false)
			delete(s.acls, acl)
		}
	})
	return nil
}
