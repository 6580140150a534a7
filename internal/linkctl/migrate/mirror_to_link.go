package migrate

import (
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// MirrorToLink turns a cluster mirror of Apache Kafka, which is EARLY ACCESS, into a link of mode DESTINATION, and
// notes what has no counterpart. The item is not changed.
func MirrorToLink(item *reader.Item) (reader.Item, []Note) {
	c := newConversion(item, kafkamirror.LookupKey)
	c.copyConfigs(linkName)
	source := c.take("source.cluster.id")

	if filters := c.listsToFilters("topics", c.take("topics.include")); filters != nil {
		c.set("auto.create.mirror.topics.enable", "true")
		c.set("auto.create.mirror.topics.filters", listJSON("topicFilters", filters))
	}

	groups := c.take("groups.include")
	if len(expressions(groups)) == 0 { // an empty list means all groups
		groups = everything
	}
	if filters := c.listsToFilters("groups", groups); filters != nil {
		c.set("consumer.offset.sync.enable", "true")
		c.set("consumer.offset.group.filters", listJSON("groupFilters", filters))
	}

	c.aclsToLink()
	if item.LocalCluster != "" {
		c.note("--bootstrap-server", "the address of the destination is left out: create the link on that cluster")
	}

	out, notes := c.finish(func(name string) string {
		switch _, known := kafkamirror.LookupKey(name); {
		case name == "topic.properties.exclude":
			return "a link has topic.config.sync.include instead, which lists the topic configs to copy"
		case !known:
			return "a mirror has no such setting, so it is left out"
		}
		return "a link has no counterpart"
	})
	if source != "" {
		out.Request.SetRemote(link.ModeDestination, source)
	}
	return out, notes
}

// listsToFilters converts the lists for topics or groups, and notes the differences.
func (c *conversion) listsToFilters(what, includes string) []filter {
	excludes := c.take(what + ".exclude")
	s := newSelection(what, expressions(includes), expressions(excludes))
	for _, remark := range withoutSecret(includes, s.onInclude...) {
		c.note(what+".include", remark)
	}
	for _, remark := range withoutSecret(excludes, s.onExclude...) {
		c.note(what+".exclude", remark)
	}
	return s.filters()
}

// aclsToLink converts the rules for ACLs. The sync is on only if all have a filter, because a part of them may allow
// what the rest denies.
func (c *conversion) aclsToLink() {
	const off = ", so acl.sync.enable is false; review acl.filters before you switch it on"
	rules, excluded := c.take("acls.include"), c.take("acls.exclude")
	if excluded == everything {
		return
	}

	exact := excluded == ""
	if !exact {
		c.note("acls.exclude", "a link's filters for ACLs can't exclude anything"+off)
	}

	var filters []aclFilter
	var remarks []string
	for rule := range strings.SplitSeq(rules, ruleSeparator) {
		if rule = strings.TrimSpace(rule); rule == "" {
			continue
		}
		f, ok := parseACLRule(rule)
		if !ok {
			exact = false
			remarks = append(remarks, "no filter of a link matches the same ACLs as "+rule)
			continue
		}
		filters = append(filters, f)
	}
	for _, remark := range withoutSecret(rules, remarks...) {
		c.note("acls.include", remark+off)
	}
	if filters == nil && exact {
		return
	}

	c.set("acl.sync.enable", strconv.FormatBool(exact))
	if filters != nil {
		c.set("acl.filters", listJSON("aclFilters", filters))
	}
	if exact {
		c.note("acls.include", linkDeletesACLs)
	}
}
