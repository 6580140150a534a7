package worktest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// The durations of the server, in virtual time.
const stepTime, replicationTime = time.Millisecond, 20 * time.Millisecond

// server is a control plane for the kit's own tests. Unlike the example, it has replicas that lag, takes time for each
// step, and fetches each partition by itself. Its traits are planted mistakes, or freedoms that the contract leaves.
type server struct {
	traits  []string
	id      string
	other   *server
	network Network
	// callLock is held during whole calls, with the trait "locks-whole-calls".
	callLock chan struct{}

	mu          sync.Mutex
	links       map[string]fsm.Half
	cachedLinks map[string]fsm.Half
	rows        map[string]storedRow
	history     map[string]fsm.Topic // each row ever stored, by describeRow
	logs        map[string]*serverLog
	views       map[string]cachedView
	logsSoFar   int
}

type storedRow struct {
	fsm.Topic
	previous fsm.Topic
	at       time.Time
}

type cachedView struct {
	fsm.PeerView
	at time.Time
}

func startServers(network Network, traits ...string) (east, west Cluster) {
	newServer := func(id string) *server {
		return &server{
			traits: traits, id: id, network: network, callLock: make(chan struct{}, 1), links: map[string]fsm.Half{},
			rows: map[string]storedRow{}, logs: map[string]*serverLog{}, views: map[string]cachedView{},
			history: map[string]fsm.Topic{}, cachedLinks: map[string]fsm.Half{},
		}
	}
	a, b := newServer("east"), newServer("west")
	a.other = b
	b.other = a
	return a.cluster(), b.cluster()
}

func (s *server) has(trait string) bool { return slices.Contains(s.traits, trait) }

// step is one transaction.
func (s *server) step(ctx context.Context, do func() error) error {
	time.Sleep(stepTime)
	if err := ctx.Err(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return do()
}

// checkAndWrite is one transaction, unless the server has the trait.
func (s *server) checkAndWrite(ctx context.Context, trait string, check, write func() error) error {
	if s.has(trait) {
		if err := s.step(ctx, check); err != nil {
			return err
		}
		time.Sleep(2 * stepTime)
		return s.step(ctx, write)
	}
	return s.step(ctx, func() error {
		if err := check(); err != nil {
			return err
		}
		return write()
	})
}

// linkKey returns the name under which a method looks for a link.
func (s *server) linkKey(method, name string) string {
	if s.has("db-" + method + "-ignores-case") {
		return strings.ToLower(name)
	}
	return name
}

func (s *server) checkFits(t fsm.Topic) error {
	row, err := json.Marshal(t)
	switch {
	case s.has("db-narrow-row") && len(row) > 8000,
		s.has("db-narrow-name") && len(t.Name) > 248,
		s.has("db-narrow-link") && len(t.Link) > 248:
		return errors.New("the value is too long for its column")
	}
	return err
}

func (s *server) LoadLink(ctx context.Context, name string) (half fsm.Half, err error) {
	name = s.linkKey("load", name)
	err = s.step(ctx, func() error {
		if !s.has("db-caches-links") || !s.cachedLinks[name].State.Exists() {
			s.cachedLinks[name] = s.links[name]
		}
		half = s.cachedLinks[name]
		return nil
	})
	if s.has("db-error-is-no-link") {
		return half, nil
	}
	return half, err
}

func (s *server) LoadTopic(ctx context.Context, name string) (t fsm.Topic, err error) {
	err = s.step(ctx, func() error {
		row := s.rows[name]
		t = row.Topic
		if s.has("db-lagging-read") && time.Since(row.at) < 100*time.Millisecond {
			t = row.previous
		}
		switch {
		case t.Revision > 0:
		case s.log(name).ids.own != "" && !s.has("db-missing-is-absent"):
			t.State.Status = fsm.Regular
		default:
			t.State.Status = fsm.Absent
		}
		return nil
	})
	return t, err
}

func (s *server) topicsOf(linkName string) (topics []fsm.Topic) {
	for _, row := range s.rows {
		if row.Link == linkName && (row.State.NeedsLink() || !s.has("db-skips-stopped")) {
			topics = append(topics, row.Topic)
		}
	}
	return topics
}

func (s *server) TopicsOf(ctx context.Context, linkName string) (topics []fsm.Topic, err error) {
	err = s.step(ctx, func() error {
		topics = s.topicsOf(s.linkKey("list", linkName))
		return nil
	})
	if s.has("db-first-page") {
		topics = topics[:min(len(topics), 1000)]
	}
	return topics, err
}

func (s *server) SaveTopic(ctx context.Context, t fsm.Topic) error {
	return s.checkAndWrite(ctx, "db-save-in-two-steps", func() error {
		if s.rows[t.Name].Revision != t.Revision-1 && !s.has("db-no-cas") {
			return work.ErrConflict
		}
		if t.Link != "" && !s.links[s.linkKey("save", t.Link)].State.Exists() && !s.has("db-no-link-check") {
			return fmt.Errorf("no link: %w", work.ErrConflict)
		}
		return s.checkFits(t)
	}, func() error {
		s.history[describeRow(t)] = t
		if s.has("db-drops-loss") {
			t.Loss = ""
		}
		if s.has("db-cuts-source") {
			t.Source = t.Source[:min(len(t.Source), 248)]
		}
		s.rows[t.Name] = storedRow{t, s.rows[t.Name].Topic, time.Now()}
		if s.has("db-removes-absent") && t.State.Status == fsm.Absent {
			delete(s.rows, t.Name)
		}
		if s.has("rows-raise-revisions") {
			s.log(t.Name).revision = t.Revision
		}
		return nil
	})
}

func (s *server) RemoveLink(ctx context.Context, name string) error {
	name = s.linkKey("remove", name)
	return s.checkAndWrite(ctx, "db-remove-in-two-steps", func() error {
		if len(s.topicsOf(name)) > 0 {
			return work.ErrConflict
		}
		return nil
	}, func() error {
		delete(s.links, name)
		delete(s.cachedLinks, name)
		return nil
	})
}

func (s *server) callOther(ctx context.Context, roundTrip func() error) error {
	for {
		err := s.network(ctx, roundTrip)
		if !errors.Is(err, errDropped) || !s.has("retries") || ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (s *server) View(ctx context.Context, linkName, topic string) (view fsm.PeerView, err error) {
	var mine logIDs
	var cached cachedView
	if err := s.inspect(ctx, topic, func(l *serverLog) { mine, cached = l.ids, s.views[topic] }); err != nil {
		return view, err
	}
	if s.has("view-cached") && time.Since(cached.at) < time.Second {
		return cached.PeerView, nil
	}
	if s.has("view-first-link") {
		linkName = mainLink
	}

	err = s.callOther(ctx, func() error {
		var isRelated, isReadable bool
		err := s.other.inspect(ctx, topic, func(l *serverLog) {
			isRelated = l.ids.hasCopied(mine) || mine.hasCopied(l.ids) && !s.has("view-one-way") ||
				s.has("view-always-related")
			isReadable = !l.isDenied || s.has("view-always-readable")
		})
		if err != nil {
			return err
		}
		view, err = work.New(s.other, s.other, s.other).View(ctx, linkName, topic, isReadable, isRelated)
		return err
	})
	if err != nil {
		return view, err
	}
	return view, s.inspect(ctx, topic, func(*serverLog) { s.views[topic] = cachedView{view, time.Now()} })
}

func (s *server) Send(ctx context.Context, m work.Message) error {
	m.Pause = m.Pause && !s.has("send-drops-pause")
	err := s.callOther(ctx, func() error { return work.New(s.other, s.other, s.other).Receive(ctx, m) })
	if s.has("send-ignores-status") && errors.Is(err, fsm.ErrRejected) ||
		s.has("send-ignores-drop") && errors.Is(err, errDropped) {
		return nil
	}
	return err
}

func (s *server) cluster() Cluster {
	c := Cluster{
		Database: s, Brokers: s, Peer: s, DeleteLog: s.deleteLog, CreateLink: s.createLink, CreateLog: s.createLog,
		Produce: s.produce, Read: s.read, OnePartition: s.has("one-partition"),
	}
	if s.has("only-required-functions") {
		c.Lacks = []string{
			"Restart", "AddPartition", "DeleteRecords", "Compact", "Commit", "Offsets", "SetGroupActive", "SetConfig", "Configs",
			"SetLinkPaused", "Deny", "CreateWithoutRow", "SetLagging", "SetOffline",
		}
		return c
	}

	c.Restart = s.restart
	c.Commit = s.commit
	c.Offsets = s.offsets
	if c.OnePartition {
		c.Lacks = []string{"AddPartition"}
	} else {
		c.AddPartition = func(ctx context.Context, t fsm.Topic) error {
			return s.inspect(ctx, t.Name, func(l *serverLog) { s.grow(l, len(l.partitions)+1) })
		}
	}
	c.DeleteRecords = func(ctx context.Context, t fsm.Topic, p int, before int64) error {
		return s.inspect(ctx, t.Name, func(l *serverLog) { l.partitions[p].trim(before) })
	}
	c.Compact = func(ctx context.Context, t fsm.Topic) error { return s.inspect(ctx, t.Name, (*serverLog).compact) }
	c.SetGroupActive = func(ctx context.Context, topic, _ string, isActive bool) error {
		return s.inspect(ctx, topic, func(l *serverLog) { l.hasMember = isActive })
	}
	c.SetConfig = func(ctx context.Context, t fsm.Topic, key, value string) error {
		return s.inspect(ctx, t.Name, func(l *serverLog) { l.configs = map[string]string{key: value} })
	}
	c.Configs = func(ctx context.Context, topic string) (configs map[string]string, err error) {
		err = s.inspect(ctx, topic, func(l *serverLog) { configs = maps.Clone(l.configs) })
		return configs, err
	}
	c.SetLinkPaused = func(ctx context.Context, name string, isPaused bool) error {
		return s.step(ctx, func() (err error) {
			half := s.links[name]
			half.Config.Paused = isPaused
			s.links[name], err = half.FireLink(fsm.LinkEvent{Name: fsm.EventConfigChange}, fsm.LinkObservation{})
			return err
		})
	}
	c.Deny = func(ctx context.Context, _, topic string) error {
		return s.inspect(ctx, topic, func(l *serverLog) { l.isDenied = true })
	}
	c.CreateWithoutRow = func(ctx context.Context, topic string, partitions int) error {
		return s.createLog(ctx, fsm.Topic{Name: topic}, partitions)
	}
	c.SetLagging = func(ctx context.Context, topic string, p int, isLagging bool) error {
		return s.inspect(ctx, topic, func(l *serverLog) { l.partitions[p].isLagging = isLagging })
	}
	c.SetOffline = func(ctx context.Context, topic string, _ int, isOffline bool) error {
		return s.inspect(ctx, topic, func(l *serverLog) { l.isOffline = isOffline })
	}
	return c
}

func (s *server) createLink(ctx context.Context, name, prefix string) error {
	if prefix != "" && s.has("only-required-functions") {
		return errors.ErrUnsupported
	}
	return s.step(ctx, func() (err error) {
		half := fsm.Half{Name: name, Config: fsm.HalfConfig{Mode: link.ModeBidirectional, Prefix: prefix}}
		seen := fsm.LinkObservation{Validated: true}
		s.links[name], err = half.FireLink(fsm.LinkEvent{Name: fsm.EventCreateLink}, seen)
		return err
	})
}

func (s *server) restart(ctx context.Context) (Cluster, error) {
	return s.cluster(), s.step(ctx, func() error {
		for name := range s.logs {
			l := s.log(name)
			if s.has("revision-not-durable") {
				l.revision = 0
			}
			for _, p := range l.partitions {
				p.cut(p.replicated)
			}
		}
		for name, row := range s.rows {
			if s.has("db-late-flush") && time.Since(row.at) < 10*time.Millisecond {
				s.rows[name] = storedRow{Topic: row.previous}
			}
		}
		return nil
	})
}
