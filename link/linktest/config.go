package linktest

import (
	"fmt"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// configs collects the entries of one half.
type configs struct {
	t    *rapid.T
	list []link.Config
}

func (c *configs) set(name, value string) {
	c.list = append(c.list, link.NewConfig(name, value))
}

// maybe draws true or false.
func (c *configs) maybe(what string) bool { return rapid.Bool().Draw(c.t, what) }

// milliseconds sets a time of a second or more, or leaves the default.
func (c *configs) milliseconds(name string) {
	if c.maybe(name) {
		c.set(name, fmt.Sprint(rapid.IntRange(1000, 10*60*1000).Draw(c.t, name+" value")))
	}
}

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
}

// prefixed draws the prefix of a half with mirror topics, or none.
func prefixed() *rapid.Generator[string] {
	return rapid.OneOf(rapid.Just(""), rapid.StringMatching(`[n-z]{1,8}[._-]`))
}

func (h half) configs() *rapid.Generator[[]link.Config] {
	return rapid.Custom(func(t *rapid.T) []link.Config {
		c := &configs{t: t}
		if h.mode != link.ModeDestination || c.maybe("link.mode") {
			c.set("link.mode", string(h.mode))
		}
		if h.conn != link.ConnectionOutbound || c.maybe("connection.mode") {
			c.set("connection.mode", string(h.conn))
		}
		if h.conn == link.ConnectionOutbound {
			c.set("bootstrap.servers", bootstrap(h.site+".example.com").Draw(t, "bootstrap.servers"))
			c.security("", h.toCloud)
			c.milliseconds("request.timeout.ms")
			if h.waiting {
				c.set("remote.link.connection.mode", string(link.ConnectionInbound))
			}
			if h.waiting || h.mode == link.ModeSource {
				c.security("local.", false)
			}
		}
		if h.mode != link.ModeSource {
			c.mirrors(h)
		}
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
			hosts[i] += fmt.Sprintf(".%s:%d", domain, rapid.SampledFrom([]int{9092, 9093, 29092}).Draw(t, "port"))
		}
		return strings.Join(hosts, ",")
	})
}

// JAAS draws a value of sasl.jaas.config for PLAIN or a SCRAM mechanism, with an invented user
// name and password.
func JAAS(mechanism string) *rapid.Generator[string] {
	return rapid.Custom(func(t *rapid.T) string {
		module := "plain.PlainLoginModule"
		if strings.HasPrefix(mechanism, "SCRAM-") {
			module = "scram.ScramLoginModule"
		}
		quote := rapid.SampledFrom([]string{`"`, `'`}).Draw(t, "quote")
		// Without the letters that begin a placeholder such as TBD or xxx.
		text := rapid.StringMatching(`[ABDGHJ-OQSUVWZabdghj-oqsuvwz0-9+/=]{8,32}`)
		return fmt.Sprintf("org.apache.kafka.common.security.%s required username=%s%s%s password=%s%s%s;",
			module, quote, rapid.StringMatching(`[abdghj-oqsuvwz][ABDGHJ-OQSUVWZabdghj-oqsuvwz0-9+/=]{7,31}`).Draw(t, "username"), quote, quote, text.Draw(t, "password"), quote)
	})
}

// security draws the protocol and credentials for the connection to a cluster. A connection
// without security is drawn only to the other cluster; Confluent Cloud accepts SASL_SSL with
// PLAIN.
func (c *configs) security(prefix string, inCloud bool) {
	mechanisms := []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}
	protocols := []string{"SASL_SSL", "SASL_PLAINTEXT", "SSL", "PLAINTEXT", ""}
	if prefix != "" {
		protocols = protocols[:2]
	}
	if inCloud {
		protocols, mechanisms = protocols[:1], mechanisms[:1]
	}
	protocol := rapid.SampledFrom(protocols).Draw(c.t, prefix+"security.protocol")
	if protocol == "" {
		return
	}
	c.set(prefix+"security.protocol", protocol)
	if !strings.HasPrefix(protocol, "SASL_") {
		return
	}
	mechanism := rapid.SampledFrom(mechanisms).Draw(c.t, prefix+"sasl.mechanism")
	c.set(prefix+"sasl.mechanism", mechanism)
	c.set(prefix+"sasl.jaas.config", JAAS(mechanism).Draw(c.t, prefix+"sasl.jaas.config"))
}

// mirrors draws the configs for syncs, prefix and auto-create of a half with mirror topics. ACL
// sync and a prefix exclude each other (P46), and only one half may sync ACLs.
func (c *configs) mirrors(h half) {
	twoWay := h.mode == link.ModeBidirectional
	if h.prefix != "" {
		c.set("cluster.link.prefix", h.prefix)
	} else if !twoWay && c.maybe("acl sync") {
		c.set("acl.sync.enable", "true")
		c.set("acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`)
		c.milliseconds("acl.sync.ms")
	}
	if c.maybe("offset sync") {
		c.set("consumer.offset.sync.enable", "true")
		if twoWay {
			c.set("consumer.offset.group.filters", filters("groupFilters", entry(h.site+"-", "PREFIXED", "INCLUDE")))
		} else {
			c.set("consumer.offset.group.filters", filters("groupFilters", c.allBut("")...))
		}
		c.milliseconds("consumer.offset.sync.ms")
	}
	if c.maybe("auto-create") {
		c.set("auto.create.mirror.topics.enable", "true")
		c.set("auto.create.mirror.topics.filters", filters("topicFilters", c.allBut(h.other)...))
	}
	c.milliseconds("topic.config.sync.ms")
}

// allBut draws filter entries that include everything and exclude some names, among them those
// that begin with prefix, unless it is empty. No entry covers another one.
func (c *configs) allBut(prefix string) []string {
	list := []string{entry("*", "LITERAL", "INCLUDE")}
	if prefix != "" {
		list = append(list, entry(prefix, "PREFIXED", "EXCLUDE"))
	}
	first := func(s string) byte { return s[0] }
	for _, name := range rapid.SliceOfNDistinct(rapid.StringMatching(`[a-m][a-z]{0,7}`), 0, 2, first).Draw(c.t, "excluded") {
		list = append(list, entry(name, rapid.SampledFrom([]string{"LITERAL", "PREFIXED"}).Draw(c.t, "patternType"), "EXCLUDE"))
	}
	return list
}

func entry(name, pattern, kind string) string {
	return fmt.Sprintf(`{"name":%q,"patternType":%q,"filterType":%q}`, name, pattern, kind)
}

func filters(member string, entries ...string) string {
	return fmt.Sprintf(`{%q:[%s]}`, member, strings.Join(entries, ","))
}
