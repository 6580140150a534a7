package linktest

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/link"
)

// dependentKeys are set together with others, so never by themselves. The keys with the prefix "local." are the same.
var dependentKeys = []string{
	"link.mode", "connection.mode", "remote.link.connection.mode", "bootstrap.servers", "cluster.link.prefix", "consumer.group.prefix.enable",
	"acl.sync.enable", "acl.filters", "consumer.offset.sync.enable", "consumer.offset.group.filters",
	"auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters",
	"security.protocol", "sasl.mechanism", "sasl.jaas.config", "sasl.kerberos.service.name", "sasl.oauthbearer.token.endpoint.url",
	"ssl.key.password", "config.providers", "config.providers.file.class",
}

// omittedKeys are written by the service or by its tools, and the last excludes bootstrap.servers.
var omittedKeys = []string{"cluster.link.id", "link.prefix", "dest.cluster.id", "bootstrap.controllers"}

// freeKeys are the keys that a request may set by themselves.
var freeKeys = slices.DeleteFunc(link.Keys(), func(key link.Key) bool {
	name := strings.TrimPrefix(key.Name, "local.")
	dependent := slices.Contains(dependentKeys, name) && key.Name != "local.bootstrap.servers"
	return dependent || slices.Contains(omittedKeys, name) || strings.Contains(name, "store.") ||
		key.Category == link.CategoryInternal
})

// freeKeyByName has each of freeKeys.
var freeKeyByName = func() map[string]*link.Key {
	byName := map[string]*link.Key{}
	for i := range freeKeys {
		byName[freeKeys[i].Name] = &freeKeys[i]
	}
	return byName
}()

// addFreeKeys sets some of the keys that fit the half, its connections and its edition.
func (c *configs) addFreeKeys() {
	fitting := make([]*link.Key, 0, len(freeKeys))
	for i := range freeKeys {
		if key := &freeKeys[i]; c.fits(key) && c.canMeetNeeds(key.Name) {
			fitting = append(fitting, key)
		}
	}
	if len(fitting) == 0 {
		return
	}

	for range uniform.Pick(c.t, "more keys", 0, 1, 4, 12, len(fitting)) {
		if key := uniform.Pick(c.t, "key", fitting...); !c.has(key.Name) {
			c.set(key.Name, c.value(key))
		}
	}
	c.meetNeeds()
	c.orderTimes()
}

func (c *configs) fits(key *link.Key) bool {
	return c.fitsHalf(key) && c.fitsConnection(key.Name) && c.offersKey(key)
}

// canMeetNeeds reports whether the half has each config that a rule demands beside a key, or may get it as a free key.
func (c *configs) canMeetNeeds(name string) bool {
	for _, need := range keyneeds.Of(name) {
		if !need.IsChecked() || c.meets(&need) {
			continue
		}
		if key, isFree := freeKeyByName[need.Key]; !isFree || !c.fits(key) {
			return false
		}
	}
	return true
}

func (c *configs) meets(need *keyneeds.Need) bool {
	entry := c.lookup(need.Key)
	return entry != nil && entry.Value.Reveal() != "" && (need.Value == "" || strings.EqualFold(entry.Value.Reveal(), need.Value))
}

// meetNeeds sets the configs that rules demand beside the free keys, and those that these need in turn.
func (c *configs) meetNeeds() {
	for i := 0; i < len(c.list); i++ {
		name := c.list[i].Name
		if slices.Contains(dependentKeys, name) {
			continue
		}
		for _, need := range keyneeds.Of(name) {
			if !need.IsChecked() || c.meets(&need) {
				continue
			}

			value := cmp.Or(need.Value, need.Example)
			if key, _ := link.LookupKey(need.Key); value == "" {
				value = c.value(key)
			}
			if entry := c.lookup(need.Key); entry != nil {
				entry.Value = link.NewSecret(value)
			} else {
				c.set(need.Key, value)
			}
		}
	}
}

// orderTimes keeps each time within its limit.
func (c *configs) orderTimes() {
	for _, prefix := range []string{"sasl.", "local.sasl."} {
		c.order(prefix+"login.retry.backoff.ms", prefix+"login.retry.backoff.max.ms")
	}
	if c.has("default.api.timeout.ms") { // else Kafka raises it by itself
		c.order("request.timeout.ms", "default.api.timeout.ms")
	}
}

// order changes one of two times if the first is longer. A missing one has its default.
func (c *configs) order(shorter, longer string) {
	value := func(name string) string {
		if entry := c.lookup(name); entry != nil {
			return entry.Value.Reveal()
		}
		key, _ := link.LookupKey(name)
		return key.Default
	}

	least, err1 := strconv.ParseInt(value(shorter), 10, 64)
	most, err2 := strconv.ParseInt(value(longer), 10, 64)
	switch {
	case err1 != nil || err2 != nil || least <= most: // a reference is no number
	case c.has(longer):
		c.lookup(longer).Value = link.NewSecret(value(shorter))
	default:
		c.lookup(shorter).Value = link.NewSecret(value(longer))
	}
}

// addProvider sometimes sets a config provider. References are also valid without one: brokers can have their own.
func (c *configs) addProvider() {
	if c.offered("config.providers") && c.rarely("provider") {
		c.set("config.providers", "file")
		c.set("config.providers.file.class", uniform.Pick(c.t, "provider", "org.apache.kafka.common.config.provider.FileConfigProvider", "com.example.Outer$Provider"))
	}
}

// addLabel often sets the one key that every half may have with any text.
func (c *configs) addLabel() {
	if c.alone && c.offered("client.id") && !c.has("client.id") && (c.maybe("client.id") || c.maybe("client.id, again")) {
		c.set("client.id", uniform.Pick(c.t, "client.id", typedTexts...))
	}
}

func (c *configs) fitsHalf(key *link.Key) bool {
	return slices.Contains(key.Modes, c.mode) && slices.Contains(key.Connections, c.conn) && (c.alone || !isUnusual(key))
}

// isUnusual reports whether a key has no place in a pair: a paused half can't be paired, and the others get a remark.
func isUnusual(key *link.Key) bool {
	return key.Category == link.CategoryClientUnlisted || key.Category == link.CategoryOAuthKafka4 ||
		key.Name == "cluster.link.paused" || key.Name == "local.listener" || key.Name == "local.bootstrap.servers" ||
		strings.HasSuffix(key.Name, "ssl.endpoint.identification.algorithm")
}

// fitsConnection reports whether the connection that a key is about uses it.
func (c *configs) fitsConnection(name string) bool {
	login := c.remote
	if rest, ok := strings.CutPrefix(name, "local."); ok {
		name, login = rest, c.local
		if login.protocol == "" {
			return false
		}
	}

	switch {
	case strings.HasPrefix(name, "ssl."):
		return login.usesTLS()
	case strings.HasPrefix(name, "sasl.kerberos."):
		return login.mechanism == kerberos
	case strings.HasPrefix(name, "sasl.oauthbearer."):
		return login.mechanism == oauth
	case strings.HasPrefix(name, "sasl."):
		return login.mechanism != ""
	}
	return true
}

// offered reports whether the edition accepts a key without doubt.
func (c *configs) offered(name string) bool {
	key, _ := link.LookupKey(name)
	return c.offersKey(key)
}

func (c *configs) offersKey(key *link.Key) bool {
	switch e, name := &c.edition, key.Name; {
	case e.Product == link.Cloud:
		return slices.Contains(key.Products, link.Cloud) && !key.ReadOnlyCloud && !strings.HasSuffix(name, "store.location")
	case name == "cluster.link.prefix", name == "consumer.group.prefix.enable":
		return !e.Before(7, 2)
	case name == "acl.sync.enable":
		return !e.Before(7, 1)
	case name == "mirror.start.offset.spec":
		return !e.Before(7, 5)
	case strings.HasPrefix(key.Since, "Apache Kafka 4."):
		return !e.Before(8, int(key.Since[len(key.Since)-1]-'0')) // Confluent Platform 8.N has Apache Kafka 4.N
	}
	return true
}
