// Package kafka runs Apache Kafka for tests, benchmarks and examples, on loopback and in a temporary directory. It needs
// a JDK of version 25 or later, and Maven for the first download.
package kafka

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

const (
	clientListener     = "CLIENT"
	controllerListener = "CONTROLLER"

	// controllerID is the node id of a controller that has a process of its own.
	controllerID = 1000
)

// Options configure a cluster. Nil means the defaults.
type Options struct {
	// Brokers is the number of brokers; 0 means 1. A single broker is also the controller. Several brokers get a
	// controller in a separate process, which survives each of them.
	Brokers int

	// Settings are lines of server.properties for every process, such as "log.retention.ms=-1". They override this
	// package's own.
	Settings []string

	// Listeners are the security protocols of further listeners, by name: {"SECURE": "SASL_SSL"}. The listeners CLIENT
	// and CONTROLLER always exist, without a login: their principal is User:ANONYMOUS.
	Listeners map[string]string

	// Advertised has the addresses that the brokers name for some of these listeners, such as that of a proxy. It is for a
	// cluster with one broker.
	Advertised map[string]string

	// FormatArgs are further arguments of "kafka-storage format", such as "--add-scram" and
	// "SCRAM-SHA-256=[name=alice,password=secret]", or "--feature" and "transaction.version=1".
	FormatArgs []string
}

// Cluster is a Kafka cluster with its data.
type Cluster struct {
	id, dir    string
	brokers    []*Broker
	controller *Broker
}

// New starts a cluster, and returns when all brokers serve clients. The context limits only the start. The caller must
// call Close.
//
// Unlike Kafka's defaults, topics are not created automatically, groups don't wait for more members, and retention
// and compaction run twice a second. Internal topics have two partitions, with up to three replicas.
func New(ctx context.Context, opts *Options) (*Cluster, error) {
	if opts == nil {
		opts = &Options{}
	}
	if opts.Brokers < 0 || opts.Brokers >= controllerID {
		return nil, fmt.Errorf("kafka: can't start %d brokers", opts.Brokers)
	}
	dir, err := os.MkdirTemp("", "kafka-")
	if err != nil {
		return nil, err
	}

	c := &Cluster{id: newID(), dir: dir}
	if err := c.create(ctx, opts); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	if err := c.Start(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// newID returns 16 random bytes in base64, whose last character has only two bits.
func newID() string { return rand.Text()[:21] + "A" }

func (c *Cluster) create(ctx context.Context, opts *Options) error {
	for id := range max(opts.Brokers, 1) {
		c.brokers = append(c.brokers, c.newNode(id))
	}
	c.controller = c.brokers[0]
	if len(c.brokers) > 1 {
		c.controller = c.newNode(controllerID)
	}

	protocols := map[string]string{clientListener: "PLAINTEXT"}
	maps.Copy(protocols, opts.Listeners)
	var err error
	for _, b := range c.brokers {
		for name := range protocols {
			if b.addresses[name], err = testutil.FreeAddress(); err != nil {
				return err
			}
		}
	}
	protocols[controllerListener] = "PLAINTEXT"
	if c.controller.addresses[controllerListener], err = testutil.FreeAddress(); err != nil {
		return err
	}

	for _, node := range c.nodes() {
		if err := os.MkdirAll(node.dataDir(), 0o700); err != nil {
			return err
		}
		if err := writeLines(node.configFile(), append(c.settings(node, protocols, opts.Advertised), opts.Settings...)...); err != nil {
			return err
		}
		if err := c.format(ctx, node, opts.FormatArgs); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) newNode(id int) *Broker {
	return &Broker{id: id, dir: filepath.Join(c.dir, fmt.Sprint(id)), addresses: map[string]string{}}
}

// nodes returns the brokers, and the controller if it is none of them.
func (c *Cluster) nodes() []*Broker {
	if c.controller == nil || c.controller.id != controllerID {
		return c.brokers
	}
	return append([]*Broker{c.controller}, c.brokers...)
}

func (c *Cluster) settings(node *Broker, protocols, advertised map[string]string) []string {
	var roles []string
	if node.id != controllerID {
		roles = append(roles, "broker")
	}
	if node == c.controller {
		roles = append(roles, "controller")
	}

	replicas := fmt.Sprint(min(len(c.brokers), 3))
	settings := []string{
		fmt.Sprint("node.id=", node.id),
		"process.roles=" + strings.Join(roles, ","),
		"log.dirs=" + filepath.ToSlash(node.dataDir()),
		fmt.Sprintf("controller.quorum.voters=%d@%s", c.controller.id, c.controller.addresses[controllerListener]),
		"controller.listener.names=" + controllerListener,
		"inter.broker.listener.name=" + clientListener,
		"listeners=" + joinPairs(node.addresses, "://"),
		"listener.security.protocol.map=" + joinPairs(protocols, ":"),
		"offsets.topic.num.partitions=2",
		"offsets.topic.replication.factor=" + replicas,
		"transaction.state.log.num.partitions=2",
		"transaction.state.log.replication.factor=" + replicas,
		"transaction.state.log.min.isr=1",
		"share.coordinator.state.topic.num.partitions=2",
		"share.coordinator.state.topic.replication.factor=" + replicas,
		"share.coordinator.state.topic.min.isr=1",
		"auto.create.topics.enable=false",
		"group.initial.rebalance.delay.ms=0",
		"log.initial.task.delay.ms=500",
		"log.retention.check.interval.ms=500",
		"log.cleaner.backoff.ms=500",
		"log.cleaner.dedupe.buffer.size=16777216",
	}

	if len(advertised) > 0 {
		addresses := maps.Clone(node.addresses)
		maps.Copy(addresses, advertised)
		settings = append(settings, "advertised.listeners="+joinPairs(addresses, "://"))
	}
	return settings
}

func joinPairs(pairs map[string]string, separator string) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(pairs)) {
		list = append(list, name+separator+pairs[name])
	}
	return strings.Join(list, ",")
}

func writeLines(file string, lines ...string) error {
	return os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600)
}

// format prepares a node's data. Only the controller needs Kafka's tool, which takes seconds.
func (c *Cluster) format(ctx context.Context, node *Broker, args []string) error {
	if node != c.controller {
		return writeLines(filepath.Join(node.dataDir(), "meta.properties"),
			"version=1", "cluster.id="+c.id, fmt.Sprint("node.id=", node.id), "directory.id="+newID())
	}

	cmd, err := Java(ctx, append([]string{"kafka.tools.StorageTool", "format", "--cluster-id", c.id, "--config", node.configFile()}, args...)...)
	if err != nil {
		return err
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("kafka: formatting the storage: %w\n%s", err, out)
	}
	return nil
}

// ID returns the cluster's id.
func (c *Cluster) ID() string { return c.id }

// Brokers returns the brokers. The index of each is its node id.
func (c *Cluster) Brokers() []*Broker { return slices.Clone(c.brokers) }

// Bootstrap returns the value of bootstrap.servers for a client without a login.
func (c *Cluster) Bootstrap() string { return strings.Join(c.Addresses(clientListener), ",") }

// Addresses returns the host and port of a listener for each broker.
func (c *Cluster) Addresses(listener string) []string {
	var addresses []string
	for _, b := range c.brokers {
		addresses = append(addresses, b.addresses[listener])
	}
	return addresses
}

// Start starts all brokers that are not running, side by side, and returns when they serve clients.
func (c *Cluster) Start(ctx context.Context) error {
	for _, node := range c.nodes() {
		if err := node.launch(ctx); err != nil {
			return err
		}
	}
	for _, node := range c.nodes() {
		if err := node.awaitStart(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Close kills all processes and removes the directory.
func (c *Cluster) Close() error {
	var errs []error
	for _, node := range c.nodes() {
		errs = append(errs, node.Kill())
	}
	return errors.Join(append(errs, os.RemoveAll(c.dir))...)
}
