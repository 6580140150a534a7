package validate

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// CompareOptions say how [Compare] reads the wanted configs. A nil *CompareOptions is the zero value: they are all
// configs that the link should have, and they may be a template. It is only read.
type CompareOptions struct {
	// Edition is the edition of the cluster, which decides whether some configs can be changed.
	Edition link.Edition
	// Partial means that configs which are not wanted stay as they are, so nothing is reset.
	Partial bool
	// Literal means that the wanted values are final, so text that looks like a placeholder is a value. See
	// [Options.Literal].
	Literal bool

	_ struct{}
}

// Difference is the result of [Compare]. Each config is in at most one of its lists, and the lists are sorted by
// name. The zero Difference means that there is none. It belongs to the caller, and printing it shows no value.
type Difference struct {
	// Set has the configs that differ, with their wanted values. Reset has the configs that are set but not wanted,
	// as changes that restore their defaults.
	Set, Reset []link.ConfigChange
	// Fixed has the changes that an existing link does not accept, or probably not: only a new link can have them.
	Fixed []link.ConfigChange
	// Hidden has the wanted configs whose existing values can't be read, such as secrets. They may differ or not:
	// send them whenever their wanted values change, and with a change of the connection. [Create] checks them.
	Hidden []link.ConfigChange
	// Unresolved names the configs that must not be sent: their wanted values have placeholders, they would start a
	// sync whose wanted filters are unresolved or invalid, or they can't be changed and the service may not list them.
	Unresolved []string
	// Invalid has the reasons why the service would reject changes, which are in no other list. Key names the
	// config, and Pointer and Offset are its place in the wanted request, if it is there.
	Invalid Problems

	_ struct{}
}

// Changes returns Set and Reset in a new slice, for [link.NewAlterConfigsRequest]. It is empty if no config is known
// to differ and can be changed.
func (d *Difference) Changes() []link.ConfigChange { return slices.Concat(d.Set, d.Reset) }

// Compare returns how the configs of an existing half of a link differ from the wanted ones. Existing is the API's
// list of the half's configs; a config that it lacks has its default. Wanted is the request that would create the
// half, whose cluster ids are not compared; nil is the empty request. If a name is repeated, its last entry counts.
//
// Values are compared by the type of their [link.Key], as the service reads them: booleans in any letter case,
// numbers by value, lists item by item, and filters as JSON, in which the case of names matters.
//
// After the service has applied [Difference.Changes], another comparison has none, with one exception: the service
// deletes the filters of a sync that is switched off, so wanted ones are set in a second round.
func Compare(existing []link.LinkConfigData, wanted *link.CreateRequest, opts *CompareOptions) *Difference {
	c := configComparison{existing: map[string]*link.LinkConfigData{}, wanted: map[string]*link.Config{}}
	if opts != nil {
		c.opts = *opts
	}
	for i := range existing {
		c.existing[existing[i].Name] = &existing[i]
	}
	if wanted != nil {
		for i := range wanted.Configs {
			c.wanted[wanted.Configs[i].Name] = &wanted.Configs[i]
		}
	}

	for _, name := range slices.Sorted(maps.Keys(c.wanted)) {
		if !c.wanted[name].Null {
			c.compareWanted(name, text.Trim(c.wanted[name].Value.Reveal()))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.existing)) {
		if c.isUnwanted(name) {
			c.addChange(&c.Reset, link.DeleteConfig(name))
		}
	}

	for c.removeRejected() || c.removeSyncsWithoutFilters() {
		// Each removal changes the configs that the other changes are checked against.
	}
	slices.SortFunc(c.Fixed, func(a, b link.ConfigChange) int { return strings.Compare(a.Name, b.Name) })
	slices.SortStableFunc(c.Invalid, func(a, b Problem) int { return strings.Compare(a.Key, b.Key) })
	slices.Sort(c.Unresolved)
	return &c.Difference
}

type configComparison struct {
	Difference
	opts     CompareOptions
	existing map[string]*link.LinkConfigData
	wanted   map[string]*link.Config
}

// compareWanted adds a wanted config to its list, unless the link has it.
func (c *configComparison) compareWanted(name, wanted string) {
	value, readable := c.existingValue(name)
	switch {
	case readable && sameConfigValue(name, value, wanted):
	case !c.opts.Literal && text.Unresolved(wanted):
		c.Unresolved = append(c.Unresolved, name)
	case !readable:
		c.Hidden = append(c.Hidden, link.SetConfig(name, wanted))
	default:
		c.addChange(&c.Set, link.SetConfig(name, wanted))
	}
}

// existingValue returns the value of a config on the link, which is empty for null. The default of an unknown key
// can't be read.
func (c *configComparison) existingValue(name string) (value string, readable bool) {
	key, known := keyOrZero(name)
	listed := c.existing[name]
	switch {
	case key.Sensitive, listed == nil && !known, listed != nil && listed.IsSensitive:
		return "", false
	case listed == nil:
		return key.Default, true
	case listed.Value == nil:
		return "", true
	}
	return text.Trim(*listed.Value), true
}

// keyOrZero returns the key with a name, or the zero key if there is none.
func keyOrZero(name string) (key *link.Key, known bool) {
	if key, known := link.LookupKey(name); known {
		return key, true
	}
	return &link.Key{}, false
}

// isSet reports whether a request has set a listed config. Some tools list no source.
func isSet(d *link.LinkConfigData) bool {
	return d.Source == link.SourceDynamicClusterLink || d.Source == "" && !d.IsDefault && d.Value != nil
}

// isUnwanted reports whether an existing config is to be reset. Those that the service sets by itself are not, nor are
// those that it may set: configs with unknown names.
func (c *configComparison) isUnwanted(name string) bool {
	key, known := keyOrZero(name)
	ofService := !known || key.Category == link.CategoryInternal || key.Category == link.CategoryPseudo || name == "link.prefix"
	wanted := c.wanted[name]
	switch {
	case ofService, !isSet(c.existing[name]), wanted != nil && !wanted.Null, wanted == nil && c.opts.Partial:
		return false
	}
	value, readable := c.existingValue(name)
	return !readable || !sameConfigValue(name, value, key.Default)
}

// addChange adds a change to a list, or to Fixed if the link lists the config as read-only.
func (c *configComparison) addChange(list *[]link.ConfigChange, change link.ConfigChange) {
	if listed := c.existing[change.Name]; listed != nil && listed.IsReadOnly {
		list = &c.Fixed
	}
	*list = append(*list, change)
}

// current returns the existing half.
func (c *configComparison) current() *Current {
	current := &Current{}
	for _, name := range slices.Sorted(maps.Keys(c.existing)) {
		if isSet(c.existing[name]) {
			value, readable := c.existingValue(name)
			current.Configs = append(current.Configs, link.Config{Name: name, Value: link.NewSecret(value), Null: !readable})
		}
	}
	unknown := slices.Clone(c.Unresolved)
	for _, change := range c.Hidden {
		unknown = append(unknown, change.Name)
	}
	current.Unknown = strings.Join(unknown, ",")
	return current
}

// removeRejected moves the changes that the service would reject to Fixed and Invalid, and reports whether there
// were any.
func (c *configComparison) removeRejected() bool {
	changes := c.Changes()
	rejected := map[string]bool{}
	for _, p := range alter(c.current(), changes, &Options{Edition: c.opts.Edition, Literal: c.opts.Literal}) {
		if p.Severity != SeverityError && !needsNewLink(&p) {
			continue
		}
		for _, change := range blamedChanges(&p, changes) {
			if !rejected[change.Name] {
				rejected[change.Name] = true
				c.reject(change, p)
			}
		}
	}

	isRejected := func(change link.ConfigChange) bool { return rejected[change.Name] }
	c.Set = slices.DeleteFunc(c.Set, isRejected)
	c.Reset = slices.DeleteFunc(c.Reset, isRejected)
	return len(rejected) > 0
}

// blamedChanges returns the change that a problem points at, or all of them if it points at none.
func blamedChanges(p *Problem, changes []link.ConfigChange) []link.ConfigChange {
	rest := strings.TrimPrefix(string(p.Pointer), string(link.ChangesPointer)+"/")
	number, _, _ := strings.Cut(rest, "/")
	i, err := strconv.Atoi(number)
	if err != nil || i >= len(changes) {
		return changes
	}
	return changes[i : i+1]
}

func needsNewLink(p *Problem) bool {
	return p.Code == ruleImmutable.Code || p.Code == ruleImmutableLikely.Code || p.Code == ruleAlterReadOnly.Code
}

func (c *configComparison) reject(change link.ConfigChange, p Problem) {
	if needsNewLink(&p) {
		if invalid, found := c.invalidValue(change); found { // a new link could not have it either
			c.reject(change, invalid)
			return
		}
		if key, _ := keyOrZero(change.Name); c.existing[change.Name] == nil && !key.ListedCloud && !key.ListedPlatform {
			c.Unresolved = append(c.Unresolved, change.Name) // the link may have it, so it is no reason for a new one
			return
		}
		c.Fixed = append(c.Fixed, change)
		return
	}

	p.Key = change.Name
	p.Pointer, p.Offset = link.ConfigsPointer, 0
	if wanted := c.wanted[change.Name]; wanted != nil {
		p.Pointer, p.Offset = wanted.ValuePointer(), wanted.ValueOffset
	}
	c.Invalid = append(c.Invalid, p)
}

// invalidValue returns the error in the value of a change, whatever the other configs are.
func (c *configComparison) invalidValue(change link.ConfigChange) (p Problem, found bool) {
	if change.Operation != link.OperationSet {
		return Problem{}, false
	}
	request := link.NewCreateRequest(change.Name, change.Value.Reveal())
	for _, p := range Create(request, &Options{Unknown: "*", Literal: c.opts.Literal}) {
		if p.Severity == SeverityError && p.Pointer == request.Configs[0].ValuePointer() && !needsNewLink(&p) {
			return p, true
		}
	}
	return Problem{}, false
}

// filtersOfSync has the configs that start a sync, each with the config that selects what it copies.
var filtersOfSync = map[string]string{
	"acl.sync.enable":                  "acl.filters",
	"consumer.offset.sync.enable":      "consumer.offset.group.filters",
	"auto.create.mirror.topics.enable": "auto.create.mirror.topics.filters",
}

// removeSyncsWithoutFilters moves the changes to Unresolved that would start a sync with its old filters, and reports
// whether there were any.
func (c *configComparison) removeSyncsWithoutFilters() bool {
	before := len(c.Set)
	c.Set = slices.DeleteFunc(c.Set, func(change link.ConfigChange) bool {
		filters, isSync := filtersOfSync[change.Name]
		if !isSync || !text.EqualFold(change.Value.Reveal(), "true") {
			return false
		}
		invalid := slices.ContainsFunc(c.Invalid, func(p Problem) bool { return p.Key == filters })
		if !invalid && !slices.Contains(c.Unresolved, filters) {
			return false
		}
		c.Unresolved = append(c.Unresolved, change.Name)
		return true
	})
	return len(c.Set) < before
}

// unorderedLists are the lists whose order has no effect.
var unorderedLists = []string{"bootstrap.servers", "topic.config.sync.include"}

// sameConfigValue reports whether two trimmed values of a config have the same meaning.
func sameConfigValue(name, a, b string) bool {
	if a == b {
		return true
	}
	key, _ := keyOrZero(name)
	if key.FoldCase || key.Type == link.TypeBoolean {
		a, b = strings.ToLower(a), strings.ToLower(b)
	}

	switch key.Type {
	case link.TypeShort, link.TypeInt, link.TypeLong:
		x, errX := strconv.ParseInt(a, 10, 64)
		y, errY := strconv.ParseInt(b, 10, 64)
		return errX == nil && errY == nil && x == y
	case link.TypeDouble:
		x, errX := strconv.ParseFloat(a, 64)
		y, errY := strconv.ParseFloat(b, 64)
		return errX == nil && errY == nil && x == y
	case link.TypeList:
		x, y := slices.Collect(text.Items(a, true)), slices.Collect(text.Items(b, true))
		if slices.Contains(unorderedLists, name) {
			slices.Sort(x)
			slices.Sort(y)
		}
		return slices.Equal(x, y)
	case link.TypeJSON:
		var x, y any
		return json.Unmarshal([]byte(a), &x) == nil && json.Unmarshal([]byte(b), &y) == nil && reflect.DeepEqual(x, y)
	}
	return a == b
}
