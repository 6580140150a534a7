package storetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// Env is all that one process of a client has: its order, the API of the clusters, the applications, a clock, and one stored
// value. Send, Stop, Start and Save may fail, before or after their effect. It is safe for concurrent use, but only a client
// that makes its calls in a fixed order replays exactly.
type Env struct {
	// Procedure is what the client must do: that of the Scenario, or a failover once From has died.
	Procedure Procedure
	// Link is the name of the link. The applications must move from the cluster From to the cluster To.
	Link, From, To string
	// Ordered is when the client was first opened for this Procedure.
	Ordered time.Time
	// MaxLoss is how many records of each topic a restore or failback may delete on To. If it is too low, the client must
	// wait: the cure opens it again with a higher one, except after a drill.
	MaxLoss int64

	// Scenario is for skipping what the client lacks. Don't change it.
	Scenario Scenario
	// World is for laws and faults of your own. Give your calls of the API the context [clustertest.Onlooker].
	World *clustertest.World

	run *run
	// The run's mu guards these. lateCalls counts the calls after the process was killed.
	cancel    context.CancelFunc
	isKilled  bool
	lateCalls int
}

var errKilled = errors.New("storetest: this process of the client was killed")

// maxLateCalls is how many calls a killed client may make before the goroutine of its next call is ended.
const maxLateCalls = 1000

// locked calls do with the run's lock, unless the process was killed.
func (e *Env) locked(ctx context.Context, do func(r *run) error) error {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	if e.isKilled {
		e.lateCalls++
		if e.lateCalls > maxLateCalls {
			runtime.Goexit()
		}
		return errKilled
	}
	if err := ctx.Err(); err != nil {
		return err
	}

	err := do(e.run)
	if e.isKilled {
		return errKilled
	}
	return err
}

// Send sends a request to a cluster, without a network. The path has the query, and begins with /clusters/. It returns the
// answer, whatever its status, or an error if there is none. Before each request, the running producers may write.
func (e *Env) Send(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error) {
	req, err := http.NewRequestWithContext(ctx, method, resttest.Prefix+path, nil)
	if err != nil {
		return 0, nil, fmt.Errorf("storetest: Send: %w", err)
	}
	if len(body) > 0 {
		req.Header.Set("Content-Type", "application/json")
	}

	reply, err := e.send(cluster, req, body)
	if err != nil {
		return 0, nil, err
	}
	return reply.Code, reply.Body.Bytes(), nil
}

// URL is [Env.Send] for a client that needs real HTTP. It returns the address of a cluster's API, such as
// http://127.0.0.1:1234/kafka/v3. The address stays the same in a scenario.
func (e *Env) URL(cluster string) string {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	return e.run.server(cluster).URL + resttest.Prefix
}

// Topics lists the topics that the client must move, as far as they are known now, by their names on a cluster. It is for
// clients that are given their topics, or that stop and start all applications at once.
func (e *Env) Topics(cluster string) []string {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	var names []string
	for _, a := range e.run.applications {
		if a.isWanted {
			names = append(names, e.run.nameOn(cluster, a.topic))
		}
	}
	slices.Sort(names)
	return names
}

// Select is for a client that moves named topics. It returns their names on From, the same after each restart. The client
// must then leave the others alone, also new ones. Without this call in [Open], it must move all topics of the link.
func (e *Env) Select() []string {
	e.run.mu.Lock()
	e.run.selectTopics()
	e.run.mu.Unlock()
	return e.Topics(e.From)
}

// DemandMaxLag adds a law, for a client that waits for a low lag. Before it requests a promotion or a reversal, an answer
// must have shown a known lag of at most this many records for each partition of the topic. Call it in [Open]. A running
// producer keeps the lag above 0, but usually below 20.
func (e *Env) DemandMaxLag(records int64) {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	e.run.limitLag(records)
}

// Stop stops the producers and consumers of these topics on a cluster, even if that has crashed. The names are those on that
// cluster. It does nothing for those that don't run there.
func (e *Env) Stop(ctx context.Context, cluster string, topics []string) error {
	return e.locked(ctx, func(r *run) error { return r.switchApplications(atStop, cluster, topics, r.stopByClient) })
}

// Start starts the producers and consumers of these topics on a cluster. The names are those on that cluster, so with the
// link's prefix. It does nothing for those that run there already.
func (e *Env) Start(ctx context.Context, cluster string, topics []string) error {
	return e.locked(ctx, func(r *run) error { return r.switchApplications(atStart, cluster, topics, r.startByClient) })
}

// Save stores a value in place of the last one. Only this value survives a restart.
func (e *Env) Save(ctx context.Context, value []byte) error {
	return e.locked(ctx, func(r *run) error {
		return r.call(atSave, "save", func() { r.save(value) })
	})
}

// Saved returns the last value that [Env.Save] has stored, or nil.
func (e *Env) Saved() []byte {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	return bytes.Clone(e.run.saved)
}

// Sleep lets at least this much virtual time pass, in which the clusters and the applications work. Return if it fails.
func (e *Env) Sleep(ctx context.Context, d time.Duration) error {
	return e.locked(ctx, func(r *run) error {
		r.wait(d)
		return nil
	})
}

// Now returns the virtual time.
func (e *Env) Now() time.Time { return e.World.Now() }

// Errorf fails the scenario because of a law of your own, and kills the client. A process that was killed can't fail it.
func (e *Env) Errorf(format string, args ...any) {
	e.run.mu.Lock()
	defer e.run.mu.Unlock()
	if !e.isKilled {
		e.run.fail(format, fmt.Sprintf(format, args...))
	}
}
