package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Cluster keeps the cluster links and mirror topics of one Kafka cluster in a
// [kv.Backend]. Make one with [New]; the zero Cluster is not usable. It is safe for
// concurrent use, also by several processes on one backend, which clusters may share.
//
// An operation that fails has changed nothing, unless its error matches
// [kv.ErrUnknownOutcome]: then the change may have been stored, or may still be, so read
// the record or repeat the call. That error may also match its cause. Each other error
// matches exactly one of the errors of this package, [validate.ErrInvalid],
// [fsm.ErrRejected], the errors of package store/kv, or the context's error.
type Cluster struct {
	id        string
	keys      string // the prefix of the keys of the cluster's records
	backend   *budgeted
	exempt    observed // the backend without a budget, for the membership
	opts      Options
	sealer    *sealer // nil without a Keyring
	url       string  // of the cluster, in answers
	looks     looks   // at the index of missing sources
	reads     *sharedReads
	writes    *writeQueues
	tenures   checkedTenures
	creations creations
	fences    fenceWaiters
	newFences chan struct{} // has an element for each fence that a request of a peer is storing
	working   atomic.Bool   // an iteration of Work runs
	warnings  peerWarnings
	// recentLinks has the link that was last read in each share.
	recentLinks [shares]atomic.Pointer[decodedLink]
	// collecting has a [collected] for each id of a deleted link.
	collecting sync.Map

	others struct { // the newest record of a host
		sync.Mutex
		sighting
	}
	leases kv.Leaser
	// interrupted is the identity of an iteration of Work that failed; the next one continues it.
	interrupted atomic.Pointer[identity]
	// outage is set while an iteration of Work has stopped all work and tries to start again.
	outage atomic.Pointer[outage]
	// importSeen is the newest sign of an import that a Tick has read.
	importSeen atomic.Pointer[sighting]
}

var _ Peer = (*Cluster)(nil)

// attempts is how often an operation is tried at most.
const attempts = 64

// New opens the cluster called clusterID on b, which remains the caller's to close, and
// undoes an import that a crash interrupted. It begins to delete the remaining records
// of deleted links (see [Cluster.Collect]). opts may be nil. The error is a
// [*link.NameError], or matches [ErrSealed] if the keyring lacks a key that records are
// sealed with.
func New(clusterID string, b kv.Backend, opts *Options) (*Cluster, error) {
	if err := link.CheckClusterID(clusterID); err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}
	c := &Cluster{id: clusterID, keys: "c/" + clusterID + "/", opts: opts.withDefaults()}
	c.url = strings.TrimRight(c.opts.BaseURL, "/") + "/clusters/" + url.PathEscape(clusterID)
	c.exempt = observed{Backend: b, c: c}
	c.backend = &budgeted{observed: c.exempt}
	c.reads = newSharedReads(c.backend)
	c.writes = newWriteQueues(c)
	c.newFences = make(chan struct{}, maxNewFences(c.opts.MaxBatch))
	c.leases = kv.Leases(b)
	if c.opts.Keyring != nil {
		c.sealer = &sealer{keys: c.opts.Keyring}
	}
	ctx := context.Background()
	if err := c.checkKeyring(ctx); err != nil {
		return nil, err
	}
	if err := c.undoImport(ctx); err != nil {
		return nil, err
	}
	if err := c.collectSome(ctx, fewSteps); err != nil {
		return nil, err
	}
	if err := c.beginLooks(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// ClusterID returns the cluster's id. It implements [Peer].
func (c *Cluster) ClusterID(ctx context.Context) (string, error) { return c.id, ctx.Err() }

// retry calls try, which reads everything again, while it returns ErrConflict.
func retry(ctx context.Context, try func() error) error {
	for i := 1; ; i++ {
		err := try()
		if !lostRace(err) || i == attempts {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// lostRace reports whether err is a conflict that another attempt may not meet.
func lostRace(err error) bool { return errors.Is(err, kv.ErrConflict) && !errors.Is(err, errStale) }

// errStale is the conflict with a caller's IfRevision. It is not retried.
var errStale = fmt.Errorf("%w with IfRevision", kv.ErrConflict)

// checkRevision compares a record's revision with the one that the caller requires; 0
// matches any.
func checkRevision(want, have kv.Revision) error {
	if want != 0 && want != have {
		return fmt.Errorf("%w: the record is at revision %d, not %d", errStale, have, want)
	}
	return nil
}

func (c *Cluster) readLink(ctx context.Context, name string) (linkRecord, error) {
	rec, err := c.readLinkRecord(ctx, name)
	if err != nil {
		return linkRecord{}, err
	}
	return c.decodeLink(rec)
}

func (c *Cluster) readLinkRecord(ctx context.Context, name string) (kv.Record, error) {
	rec, err := c.reads.get(ctx, c.key(keyLink, name))
	if err == nil && rec.Revision == 0 {
		err = noLink(name)
	}
	return rec, err
}

// decodedLink is a link with the bytes that it was decoded from.
type decodedLink struct {
	link   linkRecord
	record []byte
}

func (d *decodedLink) assume() linkRecord {
	l := d.link
	l.assumed = d.record
	return l
}

// confirmAssumed returns a conflict unless l is the link in a record. The next attempt then reads the link.
func (c *Cluster) confirmAssumed(l *linkRecord, now kv.Record) error {
	if now.Revision != l.Revision || !bytes.Equal(now.Value, l.assumed) {
		c.recentLinks[shareOf(l.Name)].Store(nil)
		return fmt.Errorf("%w: link %q was changed meanwhile", kv.ErrConflict, l.Name)
	}
	l.assumed = nil
	return nil
}

// readSharedLink is readLink for the events of topics, which come in thousands for one link. It
// decodes the same record only once, so the slices of the result must not be modified.
func (c *Cluster) readSharedLink(ctx context.Context, name string) (linkRecord, error) {
	rec, err := c.readLinkRecord(ctx, name)
	if err != nil {
		return linkRecord{}, err
	}
	return c.decodeSharedLink(rec)
}

func (c *Cluster) decodeSharedLink(rec kv.Record) (linkRecord, error) {
	name := rec.Key[len(c.keys)+len(keyLink+"/"):]
	recent := &c.recentLinks[shareOf(name)]
	if known := recent.Load(); known != nil && known.link.Revision == rec.Revision && bytes.Equal(known.record, rec.Value) {
		return known.link, nil
	}

	l, err := c.decodeLink(rec)
	if err == nil && l.Name == name {
		recent.Store(&decodedLink{link: l, record: rec.Value})
	}
	return l, err
}

func (c *Cluster) decodeLink(rec kv.Record) (linkRecord, error) {
	r, err := decodeLink(rec.Value)
	if err != nil {
		return linkRecord{}, fmt.Errorf("%w (link %q)", err, last(rec.Key))
	}
	r.ClusterID, r.Revision = c.id, rec.Revision
	if r.Tasks == (Tasks{}) { // an older program wrote the record
		r.Tasks = startTasks(&r)
	}
	return r, nil
}

// readLinkByID is readSharedLink for an id.
func (c *Cluster) readLinkByID(ctx context.Context, id link.ID) (linkRecord, error) {
	rec, err := c.reads.get(ctx, c.key(keyID, id.String()))
	if err != nil {
		return linkRecord{}, err
	}
	if rec.Revision == 0 {
		return linkRecord{}, refuse(ErrLinkNotFound, "The cluster link doesn't exist: no cluster link has the id %s.", id)
	}
	l, err := c.readSharedLink(ctx, string(rec.Value))
	if err == nil && l.ID == id || err != nil && !errors.Is(err, ErrLinkNotFound) {
		return l, err
	}
	// The link was deleted meanwhile, or the record that refers to it is damaged.
	for l, err := range c.links(ctx, "") {
		if err != nil {
			return linkRecord{}, err
		}
		if l.ID == id {
			return *l, nil
		}
	}
	return linkRecord{}, noLink(string(rec.Value))
}

// checkUnchanged returns err if the record of l has not changed since it was read, and a conflict
// otherwise. An operation that reads several records and writes none must end with this check:
// otherwise the records could belong to two links that had the same name one after the other.
func (c *Cluster) checkUnchanged(ctx context.Context, l *linkRecord, err error) error {
	rec, failed := c.reads.get(ctx, c.key(keyLink, l.Name))
	if failed == nil {
		failed = l.same(rec)
	}
	if failed != nil {
		return failed
	}
	return err
}

// onLink calls do with the link called name, again if that has changed meanwhile.
func (c *Cluster) onLink(ctx context.Context, name string, do func(*linkRecord) error) error {
	return retry(ctx, func() error {
		l, err := c.readLink(ctx, name)
		if err != nil {
			return err
		}
		return c.checkUnchanged(ctx, &l, do(&l))
	})
}

func (r *linkRecord) same(now kv.Record) error {
	if now.Revision != r.Revision {
		return fmt.Errorf("%w: link %q was changed meanwhile", kv.ErrConflict, r.Name)
	}
	return nil
}

// readMirror reads a mirror of l. If there is none, its status is empty and its revision 0.
func (c *Cluster) readMirror(ctx context.Context, l *linkRecord, topic string) (mirrorRecord, error) {
	rec, err := c.reads.get(ctx, c.key(keyMirror, l.ID.String(), topic))
	if err != nil {
		return mirrorRecord{}, err
	}
	return c.decodeMirrorOf(ctx, l, rec)
}

// readMirrorChecked returns a mirror of l. The same request checks that l is unchanged.
func (c *Cluster) readMirrorChecked(ctx context.Context, l *linkRecord, topic string) (Mirror, error) {
	records, err := c.reads.getAll(ctx, []string{c.key(keyMirror, l.ID.String(), topic), c.key(keyLink, l.Name)})
	if err == nil {
		err = l.same(records[1])
	}
	if err != nil {
		return Mirror{}, err
	}
	m, err := c.decodeMirrorOf(ctx, l, records[0])
	if err == nil && !belongsToLink(m.State.Status) {
		err = noMirror(topic)
	}
	return m.Mirror, err
}

// decodeMirrorOf decodes the record of a mirror, which may be absent, and adds the
// fields that its link has.
func (c *Cluster) decodeMirrorOf(ctx context.Context, l *linkRecord, rec kv.Record) (mirrorRecord, error) {
	topic := last(rec.Key)
	if rec.Revision == 0 && rec.Value == nil {
		return mirrorRecord{Mirror: Mirror{Topic: topic}}, nil
	}
	m, err := decodeMirror(topic, rec.Value)
	if err != nil {
		return mirrorRecord{}, fmt.Errorf("%w (mirror topic %q of link %q)", err, topic, l.Name)
	}
	m.Revision = rec.Revision
	m.setFromLink(l)
	if err := c.openTopicConfigs(ctx, &m); err != nil {
		c.opts.Logger.LogAttrs(ctx, slog.LevelWarn, "a config of a mirror topic can't be opened and is null",
			slog.String("cluster", c.id), slog.String("topic", topic), slog.String("error", err.Error()))
	}
	return m, nil
}

// setFromLink sets the fields that follow from the link and are not stored.
func (r *mirrorRecord) setFromLink(l *linkRecord) {
	r.Link, r.LinkID, r.linkState = l.Name, l.ID, l.State
	r.Status = fsm.DisplayMirror(r.State.Status, l.State)
}
