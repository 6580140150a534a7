package worktest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/work"
)

const (
	mainLink, otherLink = "dr", "dr-2"
	// shownSteps limits the steps that a failure lists.
	shownSteps = 30
)

// reporter is the part of a test that a check uses.
type reporter interface {
	Context() context.Context
	Fatalf(format string, args ...any)
	Skipf(format string, args ...any)
}

// env is one run of a check. Only the test's goroutine uses it, apart from its network.
type env struct {
	test       reporter
	ctx        context.Context
	network    network
	east, west *cluster
	timeout    time.Duration
	// partitions is the number of partitions of a new topic.
	partitions int
	// serial makes names and values unique.
	serial int
	// steps says what was done since the present case began.
	steps []string
	// saveTimes are the durations of SaveTopic, which show how fast the machine is.
	saveTimes  []time.Duration
	background sync.WaitGroup
	// After either of these, no further check is run.
	hasTimedOut, hasWrongFields bool
}

type cluster struct {
	Cluster
	env *env
	id  string
}

func (e *env) run(test reporter, c check, east, west Cluster) {
	ctx, cancel := context.WithCancel(test.Context())
	defer e.background.Wait()
	defer cancel()

	e.test = test
	e.ctx = ctx
	e.east = &cluster{east, e, "east"}
	e.west = &cluster{west, e, "west"}
	e.timeout = max(east.Timeout, west.Timeout)
	if e.timeout <= 0 {
		e.timeout = time.Minute
	}
	e.partitions = 3
	if east.OnePartition {
		e.partitions = 1
	}

	e.east.checkFields()
	e.west.checkFields()
	e.createLinks(mainLink)
	c.run(e)
}

// newCase forgets the steps so far, and returns an unused topic name.
func (e *env) newCase() string {
	e.steps = nil
	return e.unique("orders")
}

func (e *env) unique(prefix string) string {
	e.serial++
	return fmt.Sprint(prefix, "-", e.serial)
}

// note adds a step, unless it repeats the last one.
func (e *env) note(format string, args ...any) {
	step := fmt.Sprintf(format, args...)
	if len(e.steps) == 0 || e.steps[len(e.steps)-1] != step {
		e.steps = append(e.steps, step)
	}
}

func (e *env) fail(c clause, format string, args ...any) {
	steps := e.steps[max(0, len(e.steps)-shownSteps):]
	e.test.Fatalf("%s: %s\nHarm: %s.\nThe last steps:\n  %s",
		c, fmt.Sprintf(format, args...), harms[c], strings.Join(steps, "\n  "))
}

// need skips the check unless a function of the Cluster is set.
func (e *env) need(isSet bool, field string) {
	if !isSet {
		e.test.Skipf("not checked: Cluster.%s is nil", field)
	}
}

// await repeats try until it returns nil.
func (e *env) await(c clause, try func() error) {
	deadline := time.Now().Add(e.timeout)
	for pause := time.Millisecond / 8; ; pause = min(2*pause, 100*time.Millisecond) {
		isLast := time.Now().After(deadline)
		err := try()
		if err == nil {
			return
		}
		if isLast {
			e.hasTimedOut = true
			e.fail(c, "after %v, still: %v", e.timeout, err)
		}
		time.Sleep(pause)
	}
}

// query repeats a read until it succeeds.
func query[T any](e *env, c clause, what string, read func(context.Context) (T, error)) (value T) {
	e.await(c, func() (err error) {
		ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
		defer cancel()

		if value, err = read(ctx); err != nil {
			return fmt.Errorf("%s returns the error: %w", what, err)
		}
		return nil
	})
	return value
}

func (e *env) createLinks(name string) {
	e.east.createLink(name, "")
	e.west.createLink(name, "")
}

func (c *cluster) checkFields() {
	if err := c.wrongField(); err != nil {
		c.env.hasWrongFields = true
		c.env.fail(adapter, "%v", err)
	}
}

func (c *cluster) wrongField() error {
	var missing []string
	for field, value := range reflect.ValueOf(c.Cluster).Fields() {
		if value.Kind() == reflect.Func && value.IsNil() {
			missing = append(missing, field.Name)
		}
	}
	undeclared, present := namesWithout(missing, c.Lacks), namesWithout(c.Lacks, missing)

	switch {
	case c.Database == nil, c.Brokers == nil, c.Peer == nil:
		return fmt.Errorf("set Database, Brokers and Peer of %s", c.id)
	case c.DeleteLog == nil, c.CreateLink == nil, c.CreateLog == nil, c.Produce == nil, c.Read == nil:
		return fmt.Errorf("set DeleteLog, CreateLink, CreateLog, Produce and Read of %s", c.id)
	case (c.Commit == nil) != (c.Offsets == nil), (c.SetConfig == nil) != (c.Configs == nil):
		return fmt.Errorf("set Commit of %s together with Offsets, and SetConfig together with Configs", c.id)
	case len(present) > 0:
		return fmt.Errorf("remove %q from Lacks of %s: only a function that is nil belongs there", present, c.id)
	case len(undeclared) > 0:
		return fmt.Errorf("set %s of %s; if your server has no such feature, declare that with Lacks: %#v", strings.Join(undeclared, ", "), c.id, missing)
	}
	return nil
}

func namesWithout(names, omitted []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(omitted, name) })
}

func (c *cluster) worker() *work.Worker {
	worker := work.New(c.Database, c.Brokers, c.Peer)
	worker.SetDeleteLog(c.DeleteLog)
	return worker
}

func (c *cluster) createLink(name, prefix string) {
	err := c.call(fmt.Sprintf("CreateLink(%q, %q)", name, prefix), func(ctx context.Context, _ *result) error {
		return c.CreateLink(ctx, name, prefix)
	}).once().err
	if prefix != "" && errors.Is(err, errors.ErrUnsupported) {
		c.env.test.Skipf("not checked: Cluster.CreateLink supports no prefix")
	}
	if err != nil {
		c.env.fail(adapter, "CreateLink returns the error: %v", err)
	}
	if half := c.loadLink(name); !half.State.Exists() || half.Config.Prefix != prefix {
		c.env.fail(freshReads, "LoadLink returns %+v, want the link that was just created", half)
	}
}

// restart restarts the cluster, if it can do that.
func (c *cluster) restart() {
	if c.Restart == nil {
		return
	}
	c.env.note("%s: Restart", c.id)
	restarted, err := c.Restart(c.env.ctx) // the new server may keep this context
	if err != nil {
		c.env.fail(adapter, "Restart returns the error: %v", err)
	}
	c.Cluster = restarted
	c.checkFields()
}
