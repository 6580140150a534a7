// Package hosttest checks that a server's [host.DataPlane] neither loses nor adds records: [Run] in a test,
// [Check] anywhere else.
//
// Each check connects two new servers by a link, lets [host.Run] work for them, and uses a topic with one
// partition. It calls each method of the data plane again after it has succeeded, and once more when the
// topic has long been writable. It also keeps a server from learning of a fence.
//
//   - fetch: old and new records are copied, producers are rejected, and a pause ends the copying.
//   - drain: a promotion copies all records, and none is appended afterwards.
//   - stop: after a failover no record is appended.
//   - create: a promotion and a failover also end if Fetch was never called.
//   - fence: no record is accepted after Fence has returned, and a reversal loses none.
//   - truncate: a restore removes exactly the records after the failover, and a late Truncate none.
//
// It does not check consumer offsets, topic configs, several partitions, or that Stop works without the
// other cluster. The checks need real time, because they keep a producer waiting inside the server.
package hosttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// Server is a server with its data plane and its clients. It must be safe for concurrent use.
type Server interface {
	host.DataPlane
	store.Topics

	// LinkConfigs returns the configs by which a link of the other server reaches this one, as alternating
	// names and values: bootstrap.servers, and a login if it needs one.
	LinkConfigs() []string
	// CreateTopic creates an ordinary topic with one partition.
	CreateTopic(ctx context.Context, topic string) error
	// Produce appends a record in the way of the server's producers. It returns nil if the record was
	// acknowledged, and an error if it was not appended.
	Produce(ctx context.Context, topic, record string) error
	// Records returns all records of a topic, in their order.
	Records(ctx context.Context, topic string) ([]string, error)
}

// Open starts two servers without topics, which end when ctx is done. They must learn from these clusters
// whether producers may write, and must not call [host.Run]. The ids of the clusters are "east" and "west".
type Open func(ctx context.Context, east, west *store.Cluster) (eastServer, westServer Server, err error)

// Options are the settings of the checks. A nil *Options has the default of each field.
type Options struct {
	_ struct{}

	// Timeout is how long a check waits for something that must happen; 0 means 30 seconds.
	Timeout time.Duration
	// Quiet is how long it waits for something that must not happen; 0 means 300 ms. Raise it if the
	// server needs longer to copy a record.
	Quiet time.Duration
}

// Run runs each check as a subtest.
func Run(t *testing.T, open Open, opts *Options) {
	t.Helper()
	for _, c := range checks {
		t.Run(c.name, func(t *testing.T) {
			if err := c.runOn(t.Context(), open, opts); err != nil {
				t.Error(err)
			}
		})
	}
}

// Check runs all checks. The error has a line for each one that failed, which begins with its name.
func Check(ctx context.Context, open Open, opts *Options) error {
	var failures []error
	for _, c := range checks {
		if err := c.runOn(ctx, open, opts); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return errors.Join(failures...)
}

type check struct {
	name string
	run  func(context.Context, *pair) error
}

func (c check) runOn(ctx context.Context, open Open, opts *Options) error {
	o := *cmp.Or(opts, &Options{})
	if open == nil || o.Timeout < 0 || o.Quiet < 0 {
		return errors.New("hosttest: Open is nil, or an option is negative")
	}
	o.Timeout = cmp.Or(o.Timeout, 30*time.Second)
	o.Quiet = cmp.Or(o.Quiet, 300*time.Millisecond)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p, err := openPair(ctx, open, o)
	if err != nil {
		return err
	}

	stop := p.start(ctx)
	err = c.run(ctx, p)
	return cmp.Or(err, stop())
}
