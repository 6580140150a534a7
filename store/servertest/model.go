package servertest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/fsmrow"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
	"github.com/clusterlink-go/clusterlink/validate"
)

// model is the reference: two simulated clusters. It remembers how they got into their state,
// to explain a difference.
type model struct {
	opts  *Options
	world *clustertest.World
	// past lists the changes of links and mirror topics, with the table rows that allowed them.
	past map[thing][]string
	// links and mirrors are those that exist now.
	links   map[thing]store.Link
	mirrors map[thing]store.Mirror
	// changes counts the changes of the stores and of the topics.
	changes int
	// racedFailures has the mirror topics whose deleted source a task has created again. Each failed for the source's
	// absence or for its new id, whichever was noticed first.
	racedFailures map[thing]bool
	// copiedWithoutOffsets has the mirror topics that went on copying while their offset sync lacked the other half.
	// openOffsets has the names of those that were then failed over, and of their sources. A system may commit the offsets
	// that it has read last, as a host does, and the longer log may let it commit higher ones than the model has.
	copiedWithoutOffsets map[thing]bool
	openOffsets          map[string]bool
	stranded             map[offsetAt]stranded
	// synced has the source's offsets as the sync of each mirror topic has read them last.
	synced map[offsetAt]int64
	// openRemotes has the links that were created without the id of the other cluster. A system may learn it.
	openRemotes map[thing]bool
	// openACLs has the ACLs that a system may have refused to create or remove, and openACLTasks the links that may show that.
	openACLs     map[aclAt]bool
	openACLTasks map[thing]bool
	// usedACLs has each ACL that SetACL has got.
	usedACLs map[validate.ACL]bool
}

// thing is a link, or a mirror topic of a link.
type thing struct{ cluster, link, topic string }

func newModel(o *Options) (*model, error) {
	m := &model{opts: o}
	return m, m.Reset(context.Background())
}

// Reset implements [System].
func (m *model) Reset(context.Context) error {
	*m = model{
		opts: m.opts, world: clustertest.New(),
		past: map[thing][]string{}, links: map[thing]store.Link{}, mirrors: map[thing]store.Mirror{},
		racedFailures: map[thing]bool{}, copiedWithoutOffsets: map[thing]bool{}, openOffsets: map[string]bool{},
		openRemotes: map[thing]bool{}, stranded: map[offsetAt]stranded{}, synced: map[offsetAt]int64{},
		openACLs: map[aclAt]bool{}, openACLTasks: map[thing]bool{}, usedACLs: map[validate.ACL]bool{},
	}
	for i, id := range m.opts.Clusters {
		opts := clustertest.ClusterOptions{Address: m.opts.Bootstrap[i], Store: m.opts.Store}
		opts.Store.Changed = func(_ context.Context, e store.WatchEvent) { m.changed(id, &e) }
		if _, err := m.world.AddCluster(id, &opts); err != nil {
			return err
		}
	}
	return nil
}

// changed records a change of a link or a mirror topic.
func (m *model) changed(cluster string, e *store.WatchEvent) {
	m.changes++
	at, table := thing{cluster, e.Link, e.Topic}, fsm.Link()
	if e.Topic != "" {
		table = fsm.Mirror()
	}

	from, to := m.state(at), fsm.State(fsm.Absent)
	if e.Name == string(fsm.EventCreate) { // the simulator has made the topic already
		from = fsm.State(fsm.Absent)
		delete(m.racedFailures, at)
		delete(m.copiedWithoutOffsets, at)
		maps.DeleteFunc(m.synced, func(o offsetAt, _ int64) bool { return o.cluster == cluster && o.topic == at.topic })
	}
	if e.Name == string(fsm.EventFailover) {
		m.noteGroupsAhead(at)
	}
	if e.Name == string(fsm.EventFailover) && m.copiedWithoutOffsets[at] {
		m.openOffsets[at.topic] = true
		m.openOffsets[m.mirrors[at].SourceTopic] = true
	}
	switch {
	case e.Topic != "" && e.NewMirror != nil:
		m.mirrors[at] = *e.NewMirror
		m.openOffsets[at.topic] = m.openOffsets[at.topic] || m.openOffsets[e.NewMirror.SourceTopic]
		to = m.state(at)
	case e.Topic != "":
		m.noteRelease(at)
		delete(m.mirrors, at)
	case e.NewLink != nil:
		if e.OldLink == nil {
			m.openRemotes[at] = e.NewLink.RemoteClusterID == ""
		}
		m.links[at] = *e.NewLink
		to = m.state(at)
	default:
		delete(m.links, at)
		for _, mirror := range m.mirrorsOf(at) {
			m.noteRelease(mirror)
			delete(m.mirrors, mirror)
			m.past[mirror] = append(m.past[mirror], "its link was deleted")
		}
	}
	if from == to {
		return
	}

	by := fsmrow.Cite(table.Cell(from, fsm.Event(e.Name)), func(o *fsm.Outcome) bool {
		return o.Verdict == fsm.Accept && o.To == to && o.Guard.Need&fsm.Interrupted == 0 // the model interrupts no restore
	})
	if by != "" {
		by = ", allowed by " + by
	}
	m.past[at] = append(m.past[at], fmt.Sprintf("%s changed it from %s to %s%s", e.Name, from, to, by))
}

func sorted[V any](things map[thing]V) []thing {
	return slices.SortedFunc(maps.Keys(things), func(a, b thing) int {
		return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.link, b.link), cmp.Compare(a.topic, b.topic))
	})
}

func (m *model) mirrorsOf(l thing) []thing {
	return slices.DeleteFunc(sorted(m.mirrors), func(at thing) bool { return at.cluster != l.cluster || at.link != l.link })
}

// state returns the displayed state of a link, or the stored state of a topic.
func (m *model) state(at thing) fsm.State {
	if l, ok := m.links[at]; ok {
		return fsm.State(l.Displayed())
	}
	if mirror, ok := m.mirrors[at]; ok {
		return fsm.State(mirror.State.Status)
	}
	if at.topic != "" && m.world.EndOffsets(at.cluster, at.topic) != nil {
		return fsm.State(fsm.Regular)
	}
	return fsm.State(fsm.Absent)
}

// Settle implements [System].
func (m *model) Settle(ctx context.Context) error {
	var orphans []thing
	for at, mirror := range m.mirrors {
		if mirror.State.Status != link.MirrorFailed && !m.hasSource(at) {
			orphans = append(orphans, at)
		}
	}

	m.noteOpenACLs(ctx) // also before auto-create adds a topic that copies
	_, err := m.world.Settle(ctx)
	m.noteSynced()
	m.noteStrandedCopies()
	m.closeSyncedACLs(ctx)
	m.noteOpenACLs(ctx)
	for _, at := range orphans {
		if m.mirrors[at].State.Status == link.MirrorFailed && m.hasSource(at) {
			m.racedFailures[at] = true
		}
	}

	offsetSync := slices.Index(link.TaskNames(), link.TaskConsumerOffsetSync)
	for at, mirror := range m.mirrors {
		l := m.links[thing{cluster: at.cluster, link: at.link}]
		if fsm.Fetching(mirror.State.Status) && l.Tasks[offsetSync].Error == link.TaskRemoteLinkNotFound {
			m.copiedWithoutOffsets[at] = true
		}
	}
	return err
}

// mayAutoCreateCycle reports whether the other cluster mirrors a deleted topic of this one, under a name that a link would
// mirror back to the deleted name. That creation is rejected. The model's task skips the topic, and a host's shows an error.
func (m *model) mayAutoCreateCycle(at thing) bool {
	l := m.links[at]
	for other, mirror := range m.mirrors {
		isCycle := other.cluster != at.cluster && mirror.LinkID != l.ID && mirror.SourceTopic == l.Prefix+mirror.Topic
		if isCycle && !fsm.Writable(mirror.State.Status) && m.world.EndOffsets(at.cluster, mirror.SourceTopic) == nil {
			return true
		}
	}
	return false
}

// hasSource reports whether the other cluster has a topic with the name of a mirror topic's source.
func (m *model) hasSource(at thing) bool {
	return m.world.EndOffsets(m.opts.other(at.cluster), m.mirrors[at].SourceTopic) != nil
}

// Do implements [System].
func (m *model) Do(ctx context.Context, call store.Call) store.Reply {
	var err error
	switch call.Operation {
	case trace.OpCreateTopic:
		var topic struct {
			Name       string `json:"topic_name"`
			Partitions int    `json:"partitions_count"`
		}
		if err = json.Unmarshal(call.Body, &topic); err == nil {
			err = m.world.CreateTopic(call.Cluster, topic.Name, topic.Partitions)
		}
	case trace.OpDeleteTopic:
		err = m.world.DeleteTopic(ctx, call.Cluster, call.Topic)
	case trace.OpProduce:
		err = m.world.Produce(ctx, call.Cluster, call.Topic, 1)
	default:
		c := m.world.Cluster(call.Cluster)
		if c == nil {
			a := store.APIError(store.ErrClusterNotFound, link.Edition{})
			return store.Reply{Status: a.Status, Body: a.Body.AppendJSON(nil), Err: store.ErrClusterNotFound}
		}
		return c.Do(ctx, call)
	}
	if err != nil {
		return store.Reply{Status: 400, Err: err}
	}
	m.changes++
	return store.Reply{Status: 200}
}
