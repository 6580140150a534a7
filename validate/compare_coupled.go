package validate

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file keeps the changes of a comparison together that work only together.

// filtersOfSync has the configs that start a sync, each with the config that selects what it copies.
var filtersOfSync = map[string]string{
	"acl.sync.enable":                  "acl.filters",
	"consumer.offset.sync.enable":      "consumer.offset.group.filters",
	"auto.create.mirror.topics.enable": "auto.create.mirror.topics.filters",
}

const (
	groupPrefixKey = "consumer.group.prefix.enable"
	clampKey       = "consumer.offset.sync.clamp.offsets"
	startKey       = "mirror.start.offset.spec"
	// topicConfigsKey decides whether a mirror topic gets the retention of its source, which removes records.
	topicConfigsKey = "topic.config.sync.include"
)

// syncNeeds has, for the configs of a sync, those that decide what it copies, from where on, and under which names.
var syncNeeds = map[string][]string{
	"acl.sync.enable":                   {"acl.filters"},
	"acl.filters":                       {"acl.sync.enable"},
	"consumer.offset.sync.enable":       {"consumer.offset.group.filters", groupPrefixKey, clampKey},
	"consumer.offset.group.filters":     {"consumer.offset.sync.enable", groupPrefixKey, clampKey},
	groupPrefixKey:                      {prefixKey},
	"auto.create.mirror.topics.enable":  {"auto.create.mirror.topics.filters", prefixKey, startKey, topicConfigsKey},
	"auto.create.mirror.topics.filters": {"auto.create.mirror.topics.enable", prefixKey, startKey, topicConfigsKey},
}

// connectionPart is the place of a config in the connection to the other cluster, or to the local one. The zero value
// means that it belongs to neither.
type connectionPart struct {
	isLocal bool
	name    string
}

// endpointPart has the address and the protocol, on which the other parts depend.
const endpointPart = "endpoint"

func connectionPartOf(name string) connectionPart {
	if isProviderConfig(name) {
		return connectionPart{name: endpointPart}
	}
	_, known := link.LookupKey(name)
	name, isLocal := strings.CutPrefix(name, "local.")
	switch {
	case !known:
		return connectionPart{}
	case name == "bootstrap.servers", name == "security.protocol", strings.HasPrefix(name, "listener"):
		return connectionPart{isLocal, endpointPart}
	}
	for _, prefix := range []string{"sasl.", "ssl.key", "ssl.trust", "ssl."} {
		if strings.HasPrefix(name, prefix) {
			return connectionPart{isLocal, prefix}
		}
	}
	return connectionPart{}
}

func (p connectionPart) sharesConnection(other connectionPart) bool {
	return p.name != "" && other.name != "" && p.isLocal == other.isLocal
}

// withholdDependents moves the changes to Unresolved that depend on a config which does not get its wanted value, and
// reports whether there were any.
func (c *configComparison) withholdDependents() bool {
	withheld := c.withheldKeys()
	before := len(c.Unresolved) + len(c.Invalid)
	c.keepsRunning = map[string]bool{}
	for sync, filters := range filtersOfSync {
		value, _ := c.existingValue(sync)
		stops := slices.ContainsFunc(c.Changes(), func(change link.ConfigChange) bool { return change.Name == sync && stopsSync(change) })
		c.keepsRunning[filters] = mayBeTrue(value) && !stops
	}
	waits := func(dependsOn func(link.ConfigChange, string) bool) func(link.ConfigChange) bool {
		return func(change link.ConfigChange) bool {
			i := slices.IndexFunc(withheld, func(cause string) bool { return dependsOn(change, cause) })
			if i < 0 {
				return false
			}
			if invalid, found := c.invalidValue(change); found { // it would not be sent later either
				c.reject(change, invalid)
				return true
			}

			if c.WaitsFor == nil {
				c.WaitsFor = map[string]string{}
			}
			c.WaitsFor[change.Name] = withheld[i]
			c.Unresolved = append(c.Unresolved, change.Name)
			c.withheldResets[change.Name] = change.Operation == link.OperationDelete
			return true
		}
	}

	c.Set = slices.DeleteFunc(c.Set, waits(c.dependsOn))
	c.Reset = slices.DeleteFunc(c.Reset, waits(c.dependsOn))
	c.Hidden = slices.DeleteFunc(c.Hidden, waits(c.secretDependsOn))
	return len(c.Unresolved)+len(c.Invalid) > before
}

// withheldKeys returns the known keys that may keep another value than the wanted one, sorted by name. The first such
// config of the providers stands for all of them, as their number has no limit.
func (c *configComparison) withheldKeys() []string {
	names := maps.Clone(c.misspelt)
	maps.DeleteFunc(names, func(_ string, differs bool) bool { return !differs })
	for _, name := range slices.Concat(c.Unresolved, namesOf(c.Fixed)) {
		names[name] = true
	}
	for i := range c.Invalid {
		names[c.Invalid[i].Key] = true
	}

	maps.DeleteFunc(names, func(name string, _ bool) bool {
		key, known := keyOrZero(name)
		isForeign := !known && !isProviderConfig(name) || key.Category == link.CategoryInternal
		return isForeign || c.isFilledIn(name) || slices.Contains(c.Unlisted, name)
	})
	return slices.CompactFunc(slices.Sorted(maps.Keys(names)), func(a, b string) bool { return isProviderConfig(a) && isProviderConfig(b) })
}

// isFilledIn reports whether a config is a secret that the caller sends with a value of its own.
func (c *configComparison) isFilledIn(name string) bool {
	key, _ := keyOrZero(name)
	return c.opts.FillsInSecrets && (key.Sensitive || isProviderConfig(name)) && c.wanted[name] != nil
}

// dependsOn reports whether a change must not be made while another config keeps its value.
func (c *configComparison) dependsOn(change link.ConfigChange, cause string) bool {
	part, other := connectionPartOf(change.Name), connectionPartOf(cause)
	switch {
	case c.needsProvider(change.Name, cause), isProviderConfig(change.Name) && c.holdsProvidersBack(cause):
		return true
	case cause == keyNames[kLinkMode], cause == keyNames[kConnectionMode]:
		return part.name != "" || c.effectDependsOnMode(change.Name)
	case cause == "remote.link.connection.mode":
		return part.isLocal
	case part.sharesConnection(other):
		// An unwanted login or store that stays does not hinder the other parts.
		return !c.withheldResets[cause] || other.name == part.name || other.name == endpointPart
	}
	if runs, isFilters := c.keepsRunning[change.Name]; isFilters && !runs { // they select nothing, whatever the prefix is
		return filtersOfSync[cause] == change.Name
	}
	needs := syncNeeds[change.Name]
	if prefixesGroups, _ := c.existingValue(groupPrefixKey); mayBeTrue(prefixesGroups) && slices.Contains(needs, groupPrefixKey) {
		needs = slices.Concat(needs, syncNeeds[groupPrefixKey])
	}
	return !stopsSync(change) && slices.Contains(needs, cause)
}

// secretDependsOn is dependsOn for a hidden config. A new secret for an otherwise unchanged login or store may be sent.
func (c *configComparison) secretDependsOn(change link.ConfigChange, cause string) bool {
	part := connectionPartOf(change.Name)
	return c.needsProvider(change.Name, cause) || part.name != "" && part == connectionPartOf(cause) && !c.withheldResets[cause]
}

// effectDependsOnMode reports whether a key has an effect with only one of the existing and the wanted modes.
func (c *configComparison) effectDependsOnMode(name string) bool {
	key, _ := keyOrZero(name)
	hasEffect := func(value func(keyID) string) bool {
		return slices.Contains(key.Modes, link.Mode(value(kLinkMode))) && slices.Contains(key.Connections, link.ConnectionMode(value(kConnectionMode)))
	}
	return hasEffect(c.existingMode) != hasEffect(c.wantedMode)
}

func (c *configComparison) existingMode(id keyID) string {
	value, _ := c.existingValue(keyNames[id])
	return value
}

// wantedMode returns the wanted value of link.mode or connection.mode, or the existing one if that is unknown.
func (c *configComparison) wantedMode(id keyID) string {
	key, _ := keyOrZero(keyNames[id])
	i := slices.IndexFunc(c.Fixed, func(change link.ConfigChange) bool { return change.Name == key.Name })
	switch {
	case i < 0:
		return c.existingMode(id)
	case c.Fixed[i].Operation == link.OperationDelete:
		return key.Default
	}
	return c.Fixed[i].Value.Reveal()
}

// mayBeTrue reports whether a boolean config is true, or may be: only the brokers resolve a reference to a provider.
func mayBeTrue(value string) bool {
	return text.EqualFold(value, "true") || providerReference.MatchString(value)
}

// stopsSync reports whether a change certainly switches a sync off.
func stopsSync(change link.ConfigChange) bool {
	_, isSync := filtersOfSync[change.Name]
	return isSync && !mayBeTrue(change.Value.Reveal())
}

// addCompanions notes what must be sent with the changes, although it may not differ.
func (c *configComparison) addCompanions() {
	changes := c.Changes()
	changesConnection := map[bool]bool{} // by isLocal
	for _, change := range changes {
		if part := connectionPartOf(change.Name); part.name != "" {
			changesConnection[part.isLocal] = true
		}
	}
	sendsProviders := c.sendsProviders(changes, changesConnection)
	goesWithProviders := func(name string) bool { return sendsProviders && (isProviderConfig(name) || c.mayUseProviders(name)) }
	for _, secret := range c.Hidden {
		if goesWithProviders(secret.Name) { // the providers count as a part of the connection to the other cluster
			changesConnection[connectionPartOf(secret.Name).isLocal] = true
		}
	}
	for _, secret := range c.Hidden {
		if part := connectionPartOf(secret.Name); part.name != "" && changesConnection[part.isLocal] || goesWithProviders(secret.Name) {
			c.companions = append(c.companions, secret)
		}
	}

	for _, change := range changes {
		filters, isSync := filtersOfSync[change.Name]
		mayStop := isSync && !text.EqualFold(change.Value.Reveal(), "true")
		if value, _ := c.existingValue(filters); mayStop && value != "" && !slices.Contains(namesOf(changes), filters) {
			c.companions = append(c.companions, link.SetConfig(filters, value))
		}
	}
}
