package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// world has two clusters, the network between them and their clock. They change only between calls of the library.
type world struct {
	*scenario
	ctx      context.Context
	clusters [2]*cluster
	edition  link.Edition
	now      time.Time
	// steps counts the finished steps.
	steps int
	// dialError is the error of every connection, or nil.
	dialError error
	// state is the stored state after the last step.
	state values
}

// cluster is a store with the topics of its server.
type cluster struct {
	*store.Cluster
	world   *world
	id      string
	other   *cluster
	keyring store.Keyring
	topics  map[string]store.TopicInfo
	// lostSecrets means that the store was imported without the values of its secrets.
	lostSecrets bool
	// changed has the events of Options.Changed in this step.
	changed chan string
}

var topicNames = []string{"t0", "t1", "t2", "t3"}

func newWorld(s *scenario) *world {
	w := &world{scenario: s, ctx: context.Background(), edition: s.edition(), now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for i, id := range []string{"east", "west"} {
		c := &cluster{world: w, id: id, topics: map[string]store.TopicInfo{}, changed: make(chan string, 1000)}
		if s.oneIn(2) {
			c.keyring = keyring{}
		}
		c.Cluster = c.openEmpty()
		w.clusters[i] = c
	}

	east, west := w.clusters[0], w.clusters[1]
	east.other, west.other = west, east
	for _, name := range topicNames[:3] {
		east.createTopic(name)
	}
	west.createTopic(topicNames[3])
	return w
}

func (c *cluster) openEmpty() *store.Cluster {
	opened, err := store.New(c.id, memstore.New(nil), &store.Options{
		Dialer: c, Topics: c, Rand: c, Keyring: c.keyring, Edition: c.world.edition,
		Now: func() time.Time { return c.world.now },
		Changed: func(_ context.Context, e store.WatchEvent) {
			c.changed <- fmt.Sprint(e.Kind, " ", e.Name, " ", e.Link, " ", e.Topic)
		},
	})
	must(err)
	return opened
}

func (c *cluster) createTopic(name string) {
	c.topics[name] = store.TopicInfo{Exists: true, ID: fmt.Sprint(c.id, "-", name, "-", c.world.steps), Partitions: 2, EndOffsets: []int64{3, 5}}
}

// Dial implements store.Dialer.
func (c *cluster) Dial(context.Context, store.Link) (store.Peer, error) {
	if c.world.dialError != nil {
		return nil, c.world.dialError
	}
	return c.other.Cluster, nil
}

// Topic implements store.Topics.
func (c *cluster) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	return c.topics[name], nil
}

// Read implements the store's source of randomness. Its bytes depend only on the step, so that ids stay the same if a
// commit reads more often.
func (c *cluster) Read(p []byte) (int, error) {
	sum := sha256.Sum256(fmt.Append(nil, c.id, c.world.steps))
	return copy(p, sum[:]), nil
}

type keyring struct{}

func (keyring) Current() string                             { return "k" }
func (keyring) Key(context.Context, string) ([]byte, error) { return bytes.Repeat([]byte{7}, 32), nil }

// finishStep prints the results of an operation, with its events and with all that it changed.
func (w *world) finishStep(operation, input string, seen values) {
	state := values{}
	for _, c := range w.clusters {
		var events []string
		for len(c.changed) > 0 {
			events = append(events, <-c.changed)
		}
		slices.Sort(events) // the order among topics is not promised
		seen["/changed/"+c.id] = fmt.Sprintf("%q", events)

		state.addJSON("/state/"+c.id, c.export(nil))
	}

	seen.addChanges(w.state, state)
	w.state = state
	w.steps++
	w.print(operation, input, seen)
}

func (c *cluster) export(opts *store.ExportOptions) []byte {
	var document bytes.Buffer
	must(c.Export(c.world.ctx, &document, opts))
	return document.Bytes()
}

// createMirrorTopics does what a server does for mirror topics that don't exist yet.
func (c *cluster) createMirrorTopics() {
	page, err := c.ListMirrors(c.world.ctx, store.MirrorQuery{})
	must(err)
	for _, m := range page.Mirrors {
		if !c.topics[m.Topic].Exists {
			c.createTopic(m.Topic)
		}
	}
}

func (c *cluster) anyTopic() string {
	return pick(c.world.scenario, append(slices.Sorted(maps.Keys(c.topics)), "missing")...)
}

// listing returns the items of a list of the API.
func listing[T any](c *cluster, call store.Call) []T {
	reply := c.Do(c.world.ctx, call)
	must(reply.Err)

	var list struct{ Data []T }
	must(json.Unmarshal(reply.Body, &list))
	return list.Data
}

func query(name, value string) map[string][]string { return map[string][]string{name: {value}} }
