package validate

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/link"
)

// ApplyChanges returns the configs of a link after changes that [Alter] has accepted, not as a template. The result is
// a new slice, and the arguments are only read.
//
// The last of several changes of one config counts. Switching a sync off removes its filters, unless the changes set
// them. A config keeps the place of its first entry, unless it was deleted meanwhile. A change of a read-only key such as
// link.prefix has no effect, and neither has one that is not a DELETE or a SET with a value.
func ApplyChanges(configs []link.Config, changes []link.ConfigChange) []link.Config {
	entries := slices.Clone(configs)
	places := map[string][]int{} // of the entries of each name, also as it is shown
	for i := range entries {
		name := entries[i].Name
		places[name] = append(places[name], i)
		if shown := linkconfig.ShownName(name); shown != name {
			places[shown] = append(places[shown], i)
		}
	}

	dropped, set := map[int]bool{}, map[string]bool{}
	drop := func(name string) {
		for _, i := range places[name] {
			dropped[i] = true
		}
		delete(places, name)
	}
	for _, ch := range changes {
		sets := linkconfig.IsSet(ch.Operation) && !ch.Null
		if linkconfig.IsReadOnly(ch.Name) || !sets && !linkconfig.IsDelete(ch.Operation) {
			continue
		}
		earlier := places[ch.Name]
		drop(ch.Name)
		set[ch.Name] = sets
		if !sets {
			continue
		}

		place := len(entries)
		if len(earlier) > 0 {
			place = earlier[0]
		} else {
			entries = append(entries, link.Config{})
		}
		entries[place] = link.Config{Name: ch.Name, Value: ch.Value}
		places[ch.Name] = []int{place}
		delete(dropped, place)
	}

	before := linkconfig.ByName(configs)
	says := func(c *link.Config, word string) bool {
		return c != nil && strings.EqualFold(strings.TrimSpace(c.Value.Reveal()), word)
	}
	for _, f := range features {
		enable, filters := keyNames[f.enable], keyNames[f.filters]
		enabled := places[enable]
		isOff := len(enabled) == 0 || says(&entries[enabled[len(enabled)-1]], "false") // a reference may be true
		if says(before[enable], "true") && isOff && !set[filters] {
			drop(filters)
		}
	}

	after := entries[:0]
	for i, config := range entries {
		if !dropped[i] {
			config.Index = len(after)
			after = append(after, config)
		}
	}
	return after
}

// ListConfigs returns the API's list of the configs of a link, for [Compare] or for an answer. configs are those of the
// request that created the link, or a result of [ApplyChanges]. The last entry of a name counts, and null means not set.
//
// The list is sorted, and belongs to the caller. It has the configs that are set, and the defaults that the product of
// the edition lists, or that either lists if there is none. Secrets and unknown keys have no value. For an answer, add
// ClusterID, LinkName and Metadata.
func ListConfigs(configs []link.Config, edition link.Edition) []link.LinkConfigData {
	listing := linkconfig.Listing{Set: linkconfig.ByName(configs), Product: edition.Product}
	maps.DeleteFunc(listing.Set, func(_ string, c *link.Config) bool { return c.Null })
	if prefix := listing.Set[keyNames[kPrefix]]; prefix != nil {
		listing.Prefix = strings.TrimSpace(prefix.Value.Reveal())
	}

	names := listing.Names()
	list := make([]link.LinkConfigData, len(names))
	for i, name := range names {
		list[i] = listing.Describe(name)
	}
	return list
}
