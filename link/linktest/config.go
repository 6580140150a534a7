package linktest

import (
	"fmt"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/uniform"
	"github.com/clusterlink-go/clusterlink/link"
)

// configs collects the entries of one half.
type configs struct {
	half
	t    *rapid.T
	list []link.Config
	// remote and local are the logins to the other cluster and to the half's own.
	remote, local login
}

func (c *configs) set(name, value string) {
	c.list = append(c.list, link.NewConfig(name, value))
}

func (c *configs) has(name string) bool {
	return slices.ContainsFunc(c.list, func(entry link.Config) bool { return entry.Name == name })
}

// maybe draws true or false.
func (c *configs) maybe(what string) bool { return rapid.Bool().Draw(c.t, what) }

// rarely draws true in one of four cases.
func (c *configs) rarely(what string) bool { return c.maybe(what) && c.maybe(what+", again") }

// ConfigFor draws the configs of one half of a link in random order: a half that
// connects has bootstrap servers and credentials, a half
// with mirror topics may have syncs with their filters. Entries that equal the
// default are sometimes omitted. It also draws configs for the invalid combination of
// SOURCE and INBOUND.
func ConfigFor(mode link.Mode, conn link.ConnectionMode) *rapid.Generator[[]link.Config] {
	return rapid.Custom(func(t *rapid.T) []link.Config {
		return half{mode: mode, conn: conn, site: "east", prefix: prefixed().Draw(t, "prefix")}.configs().Draw(t, "configs")
	})
}

// half has the properties that the configs of a half depend on.
type half struct {
	mode link.Mode
	conn link.ConnectionMode
	// waiting is set if the other half of a bidirectional link is INBOUND, so that this one
	// needs local credentials (P24).
	waiting bool
	// site distinguishes the halves of a pair: in the names of the brokers that it
	// connects to, and of the consumer groups on them (P66).
	site string
	// prefix is the prefix for names of mirror topics. other is the prefix of the other half,
	// whose mirror topics must not be mirrored back (P63).
	prefix, other string
	// toCloud means that the other cluster is in Confluent Cloud.
	toCloud bool
	// edition is that of the half's own cluster.
	edition link.Edition
	// alone means that the half is used without its other half.
	alone bool
}

// prefixed draws the prefix of a half with mirror topics, or none.
func prefixed() *rapid.Generator[string] {
	return rapid.OneOf(rapid.Just(""), rapid.StringMatching(`[n-z]{1,8}[._-]`), rapid.StringMatching(`[N-S][n-s0-9]{10}[._-]`))
}

func (h half) configs() *rapid.Generator[[]link.Config] {
	return rapid.Custom(func(t *rapid.T) []link.Config {
		c := &configs{half: h, t: t}
		if h.mode != link.ModeDestination || c.maybe("link.mode") {
			c.set("link.mode", string(h.mode))
		}
		if h.conn != link.ConnectionOutbound || c.maybe("connection.mode") {
			c.set("connection.mode", string(h.conn))
		}
		if h.conn == link.ConnectionOutbound {
			c.set("bootstrap.servers", bootstrap(h.site+".example.com").Draw(t, "bootstrap.servers"))
			c.remote = c.security("", h.toCloud)
			if h.waiting && c.offered("remote.link.connection.mode") {
				c.set("remote.link.connection.mode", string(link.ConnectionInbound))
			}
			if h.waiting || h.mode == link.ModeSource {
				c.local = c.security("local.", h.edition.Product == link.Cloud)
			}
		}
		if h.mode != link.ModeSource {
			c.mirrors()
		}
		c.addFreeKeys()

		c.list = rapid.Permutation(c.list).Draw(t, "order")
		for i := range c.list {
			c.list[i].Index = i
		}
		return c.list
	})
}

// bootstrap draws a value of bootstrap.servers: 1 to 3 hosts under a domain with their ports.
func bootstrap(domain string) *rapid.Generator[string] {
	return rapid.Custom(func(t *rapid.T) string {
		hosts := rapid.SliceOfNDistinct(rapid.StringMatching(`[a-z][a-z0-9]{0,5}`), 1, 3, rapid.ID).Draw(t, "hosts")
		for i := range hosts {
			hosts[i] += fmt.Sprintf(".%s:%d", domain, rapid.SampledFrom([]int{9092, 9093, 29092, 65535}).Draw(t, "port"))
		}
		return strings.Join(hosts, uniform.Pick(t, "separator", ",", ",", ",", ", "))
	})
}
