package link

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
)

// Slices that many rows share. They are never modified, and [Keys] copies them.
var (
	allModes   = []Mode{ModeDestination, ModeSource, ModeBidirectional}
	receiving  = []Mode{ModeDestination, ModeBidirectional}
	localModes = []Mode{ModeSource, ModeBidirectional}

	anyConnection = []ConnectionMode{ConnectionOutbound, ConnectionInbound}
	outbound      = []ConnectionMode{ConnectionOutbound}
	inbound       = []ConnectionMode{ConnectionInbound}

	everywhere = []Product{Cloud, Platform}
	onPlatform = []Product{Platform}
)

// The most common availabilities.
var (
	// changeable: both products list the key, and it can be changed.
	changeable = Availability{Products: everywhere, ListedCloud: true, ListedPlatform: true, MutableCloud: Yes, MutablePlatform: Yes}
	// fixed: both list it, and it can only be set when the link is created.
	fixed = Availability{Products: everywhere, ListedCloud: true, ListedPlatform: true, MutableCloud: No, MutablePlatform: No}
	// bothListed: both list it; whether it can be changed is undocumented.
	bothListed = Availability{Products: everywhere, ListedCloud: true, ListedPlatform: true}
	// fixedInCloud: both list it, Confluent Cloud as read-only.
	fixedInCloud = Availability{Products: everywhere, ListedCloud: true, ListedPlatform: true, ReadOnlyCloud: true, MutableCloud: No}
	// platformListed and platformUnlisted: only Confluent Platform accepts it.
	platformListed   = Availability{Products: onPlatform, ListedPlatform: true}
	platformUnlisted = Availability{Products: onPlatform}
)

// keyTable has all rows in the order of the reference: by category, then by topic.
var keyTable = slices.Concat(linkKeys, fetchKeys, clientKeys, saslKeys, sslKeys, localKeys(), providerKeys, unlistedKeys, oauthKeys)

// keyRows fills the empty fields of rows with the values of common. HasDefault only
// needs to be set where the default is the empty string, and DependsOn where it says more than package keyneeds.
func keyRows(common Key, rows []Key) []Key {
	for i := range rows {
		k := &rows[i]
		k.Category = cmp.Or(k.Category, common.Category)
		if k.Products == nil {
			k.Availability = common.Availability
		}
		if k.Modes == nil {
			k.Modes = common.Modes
		}
		if k.Connections == nil {
			k.Connections = common.Connections
		}
		k.HasDefault = k.HasDefault || k.Default != ""
		k.Since = cmp.Or(k.Since, common.Since)
		k.DependsOn = cmp.Or(k.DependsOn, common.DependsOn, keyneeds.Text(k.Name))
		k.Confidence = cmp.Or(k.Confidence, common.Confidence)
	}
	return rows
}

var keysByName, namesOfKeys = indexKeys(keyTable)

func indexKeys(rows []Key) (byName map[string]*Key, names []string) {
	byName = make(map[string]*Key, len(rows))
	for i := range rows {
		byName[rows[i].Name] = &rows[i]
		names = append(names, rows[i].Name)
	}
	return byName, names
}

func atLeast(low float64) Bounds { return Bounds{Min: low, HasMin: true} }

func likely(low float64) Bounds { return Bounds{Min: low, HasMin: true, Inferred: true} }

func between(low, high float64) Bounds {
	return Bounds{Min: low, Max: high, HasMin: true, HasMax: true}
}

// Keys returns all config keys that the public sources know, in the order of the reference: by
// [Category], then by topic. The result is a deep copy that belongs to the caller.
func Keys() []Key {
	keys := slices.Clone(keyTable)
	for i := range keys {
		k := &keys[i]
		k.Values = slices.Clone(k.Values)
		k.Modes = slices.Clone(k.Modes)
		k.Connections = slices.Clone(k.Connections)
		k.Products = slices.Clone(k.Products)
	}
	return keys
}

// LookupKey returns the key with this name, or the key of its family, such as
// "config.providers.clusterlink.param.encrypted.secret.<key>". All callers share the
// result, so it and its slices must not be modified; [Keys] returns copies. LookupKey
// does not allocate.
func LookupKey(name string) (*Key, bool) {
	if len(name) > len(storedSecret) && strings.HasPrefix(name, storedSecret) {
		name = storedSecret + family
	}
	k, ok := keysByName[name]
	return k, ok
}
