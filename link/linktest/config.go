package linktest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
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

func (c *configs) has(name string) bool { return c.lookup(name) != nil }

// lookup returns the entry with this name, nil if there is none.
func (c *configs) lookup(name string) *link.Config {
	if i := slices.IndexFunc(c.list, func(entry link.Config) bool { return entry.Name == name }); i >= 0 {
		return &c.list[i]
	}
	return nil
}

// maybe draws true or false.
func (c *configs) maybe(what string) bool { return rapid.Bool().Draw(c.t, what) }

// rarely draws true in one of four cases.
func (c *configs) rarely(what string) bool { return c.maybe(what) && c.maybe(what+", again") }

// ConfigFor draws the configs of one half of a link in random order: a half that
// connects has bootstrap servers and credentials, a half
// with mirror topics may have syncs with their filters. Entries that equal the
// default are sometimes omitted. It also draws configs for the invalid combination of
// SOURCE and INBOUND. To fuzz, use [MakeFuzz].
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
			c.set("bootstrap.servers", "") // the addresses can name the protocol, which is drawn next
			c.remote = c.security("", h.toCloud)
			c.lookup("bootstrap.servers").Value = link.NewSecret(c.bootstrap(h.site, c.remote))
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
		c.addProvider()
		c.addLabel()

		c.list = rapid.Permutation(c.list).Draw(t, "order")
		for i := range c.list {
			c.list[i].Index = i
		}
		return c.list
	})
}

// siteNumbers distinguish the IP addresses of the sites.
var siteNumbers = map[string]int{"east": 10, "west": 20, "local": 30}

// bootstrap draws a value of bootstrap.servers: 1 to 3 hosts of a site with their ports, sometimes after the protocol.
func (c *configs) bootstrap(site string, l login) string {
	scheme := ""
	if c.rarely("protocol before the addresses") {
		scheme = cmp.Or(l.protocol, "PLAINTEXT") + "://"
	}

	hosts := rapid.SliceOfNDistinct(hostName, 1, 3, rapid.ID).Draw(c.t, "hosts")
	for i, name := range hosts {
		name, number := name+"."+site+".example.com", siteNumbers[site]+i
		host := uniform.Pick(c.t, "host", name, name, name, name, "B-1_"+name, name+".", fmt.Sprint("192.0.2.", number), fmt.Sprintf("[2001:db8::%d]", number))
		hosts[i] = fmt.Sprintf("%s%s:%d", scheme, host, uniform.Pick(c.t, "port", 9092, 9093, 29092, 65535))
	}
	return strings.Join(hosts, uniform.Pick(c.t, "separator", ",", ",", ", "))
}

var hostName = rapid.StringMatching(`[a-z][a-z0-9]{0,5}`)
