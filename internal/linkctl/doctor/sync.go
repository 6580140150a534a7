package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// filterOf has the configs that enable a sync, each with the config that has its filters.
var filterOf = [][2]string{
	{aclSyncKey, aclFiltersKey},
	{"consumer.offset.sync.enable", "consumer.offset.group.filters"},
	{"auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters"},
}

// syncs reports syncs that are enabled although their filters select nothing.
func (x *examiner) syncs() {
	for _, configs := range x.configLists() {
		for _, sync := range filterOf {
			enabled, filters := configs.values[sync[0]], configs.values[sync[1]]
			if enabled == nil || !strings.EqualFold(*enabled, "true") {
				continue
			}
			text := ""
			switch {
			case filters == nil && configs.hides(sync[1]):
				continue
			case filters == nil, *filters == "", *filters == "null":
				text = sync[1] + " is empty"
			case selectsNothing(sync[1], *filters):
				text = sync[1] + " selects nothing"
			default:
				continue
			}
			x.addOnce(Finding{
				Code: codeSyncIdle, Severity: validate.SeverityWarning, Link: configs.link,
				Text: sync[0] + " is true, but " + text + ", so nothing is synced", Cure: "Set " + sync[1] + ", or set " + sync[0] + "=false.",
			})
		}
	}
}

// configList has the listed configs of one link. The value of a secret is nil.
type configList struct {
	link   string
	values map[string]*string
}

// hides reports whether the list may lack a config that is set. A whole list has all configs that are
// set, and one of these two is set on each link; a part of it may be what somebody searched for.
func (c *configList) hides(name string) bool {
	return c.has(name) || c.values["bootstrap.servers"] == nil && c.values["link.mode"] == nil
}

// configLists returns the configs of each link. The confluent command does not name the link of its lists,
// so a list without a name ends where a config comes again.
func (x *examiner) configLists() (lists []*configList) {
	last := map[string]*configList{}
	for i := range x.l.Configs {
		d := &x.l.Configs[i]
		list := last[d.LinkName]
		if list == nil || d.LinkName == "" && list.has(d.Name) {
			list = &configList{link: d.LinkName, values: map[string]*string{}}
			if list.link == "" && len(x.health) == 1 {
				for list.link = range x.health {
				}
			}
			last[d.LinkName], lists = list, append(lists, list)
		}
		switch {
		case d.IsSensitive:
			list.values[d.Name] = nil
		case d.Value == nil:
			list.values[d.Name] = new(string)
		default:
			list.values[d.Name] = new(strings.TrimSpace(*d.Value))
		}
	}
	return lists
}

func (c *configList) has(name string) bool { _, known := c.values[name]; return known }

// selectsNothing reports whether a value of filters selects nothing.
func selectsNothing(key, value string) bool {
	request := &link.CreateRequest{Configs: []link.Config{{Name: key, Value: link.NewSecret(value)}}}
	return slices.ContainsFunc(validate.Create(request, &validate.Options{Template: true}), func(p validate.Problem) bool {
		return p.Code == "filter-selects-nothing" || p.Code == "filter-wrong-member"
	})
}
