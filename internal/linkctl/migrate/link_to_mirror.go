package migrate

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// ofConnection matches the settings for the connection of a mirror to its source.
var ofConnection = regexp.MustCompile(`^(bootstrap\.servers|security\.protocol|ssl\..*|sasl\..*)$`)

// LinkToMirror turns a link into a cluster mirror, which is planned for Apache Kafka 4.5 as EARLY ACCESS, and notes
// what has no counterpart. The item is not changed.
func LinkToMirror(item *reader.Item) (reader.Item, []Note) {
	c := newConversion(item, link.LookupKey)
	connectsToSource := c.modesToMirror()
	c.copyConfigs(func(config string) string {
		if !connectsToSource && ofConnection.MatchString(config) {
			return ""
		}
		return mirrorName(config)
	})

	c.idsToMirror()
	c.topicsToMirror()
	c.groupsToMirror()
	c.aclsToMirror()
	c.noteOutsideRequest()

	return c.finish(func(name string) string {
		switch {
		case name == "cluster.link.prefix":
			return cannotRename
		case strings.HasSuffix(name, ".filters"):
			return "the link does not use these filters, so they are left out"
		case mirrorName(name) != "":
			return "it is not for a connection from the destination to the source, so it is left out"
		}
		return "a mirror has no counterpart"
	})
}

// modesToMirror notes modes that a mirror lacks, and reports whether the link connects to its source as a mirror does.
func (c *conversion) modesToMirror() (connectsToSource bool) {
	mode := link.Mode(strings.ToUpper(c.take("link.mode")))
	connection := link.ConnectionMode(strings.ToUpper(c.take("connection.mode")))

	switch mode {
	case link.ModeDestination:
	case link.ModeSource:
		c.note("link.mode", "the source can't start a mirror of Apache Kafka: create this one on the destination, with bootstrap.servers and the login of the source")
		return false
	case link.ModeBidirectional:
		c.note("link.mode", "Apache Kafka has no bidirectional mirrors: this one copies to this cluster; for the other direction, create a second one on the other cluster, with other topics")
	default:
		c.note("link.mode", "the mode is unknown; it was read as DESTINATION")
	}

	if connection == link.ConnectionInbound {
		c.note("connection.mode", "a mirror always connects to its source: set bootstrap.servers and the login of the source")
		return false
	}
	return true
}

func (c *conversion) idsToMirror() {
	r := c.item.Request
	source := cmp.Or(r.SourceClusterID, r.RemoteClusterID)
	if source != "" {
		c.set("source.cluster.id", source)
	}

	if r.RemoteClusterID != "" && r.RemoteClusterID != source {
		c.note("remote_cluster_id", "it differs from source_cluster_id, so it is left out")
	}
	if r.DestinationClusterID != "" {
		c.note("destination_cluster_id", "a mirror has no counterpart")
	}
	if r.ClusterLinkID != "" {
		c.note("cluster_link_id", "a mirror has no counterpart")
	}
}

// noteOutsideRequest notes the parts of the definition that a create request can't express either.
func (c *conversion) noteOutsideRequest() {
	if c.item.ValidateOnly {
		c.note("validate_only", "it is left out, so the mirror is really created")
	}
	if c.item.NoValidate {
		c.note("validate_link", "a mirror has no counterpart")
	}

	bare := *c.item
	bare.MirrorTopics = nil
	_, losses, _ := reader.Write(&bare, reader.JSON) // can't fail: the item has a request, and the format is known
	for _, loss := range losses {
		c.note(cmp.Or(loss.Key, "the definition"), loss.Detail)
	}
}

func (c *conversion) topicsToMirror() {
	var includes []string
	excludes := []string{kafkaTopics}
	if c.enabled("auto.create.mirror.topics.enable") {
		in, out := c.filtersToExpressions("auto.create.mirror.topics.filters", "topicFilters")
		includes = in
		excludes = append(excludes, out...)
	}

	for _, t := range c.item.MirrorTopics {
		source := cmp.Or(t.SourceName, t.Name)
		if t.State != "" && t.State != "ACTIVE" {
			c.note("mirror topic "+t.Name, "it is left out, because its state is "+t.State+" and a mirror would start to copy it")
			continue
		}
		if source != t.Name {
			c.note("mirror topic "+t.Name, "a mirror can't rename topics: this one will be called "+source)
		}
		includes = append(includes, quoteName(source))
	}

	if len(includes) == 0 {
		c.note("topics.include", "the link doesn't create mirror topics automatically, so the list is empty: start each topic with kafka-cluster-mirrors.sh --start")
	}
	if len(excludes) > 1 && len(c.item.MirrorTopics) > 0 {
		c.note("topics.exclude", "it also applies to the mirror topics that the definition names, unlike the link's filters")
	}
	c.set("topics.include", strings.Join(includes, ","))
	c.set("topics.exclude", strings.Join(excludes, ","))
}

func (c *conversion) groupsToMirror() {
	var includes, excludes []string
	if c.enabled("consumer.offset.sync.enable") {
		includes, excludes = c.filtersToExpressions("consumer.offset.group.filters", "groupFilters")
	}

	if len(includes) == 0 { // for a mirror, an empty list means all groups
		c.set("groups.exclude", everything)
		return
	}
	c.set("groups.include", strings.Join(includes, ","))
	c.set("groups.exclude", strings.Join(excludes, ","))
}

// filtersToExpressions returns the filters in a config as two lists of expressions.
func (c *conversion) filtersToExpressions(config, member string) (includes, excludes []string) {
	const unreadable = "the filters can't be read, so the mirror selects nothing"
	filters, known, err := parseList[filter](member, c.take(config))
	if err != nil {
		c.note(config, unreadable)
		return nil, nil
	}

	for _, f := range filters {
		validPattern := f.Name != "" && (strings.EqualFold(f.PatternType, literal) || strings.EqualFold(f.PatternType, prefixed))
		switch {
		case validPattern && strings.EqualFold(f.FilterType, include):
			includes = append(includes, f.expression())
		case validPattern && strings.EqualFold(f.FilterType, exclude):
			excludes = append(excludes, f.expression())
		default:
			c.note(config, unreadable)
			return nil, nil
		}
	}

	if !known {
		c.note(config, "a mirror selects only by name, so the other members of the filters, such as topicTypes, are left out")
	}
	return includes, excludes
}

func (c *conversion) aclsToMirror() {
	var rules []string
	if c.enabled("acl.sync.enable") {
		rules = c.aclFiltersToRules()
	}

	if len(rules) == 0 {
		c.set("acls.exclude", everything)
		c.note("acl.sync.enable", mirrorCopiesNoACLs)
		return
	}
	c.set("acls.include", strings.Join(rules, ruleSeparator))
	c.note("acl.sync.enable", mirrorDeletesACLs)
}

// aclFiltersToRules converts all filters for ACLs or none, because a part of them may allow what the rest denies.
func (c *conversion) aclFiltersToRules() (rules []string) {
	const inexact = "the filters can't be read, or a rule of a mirror can't express them, so it copies no ACLs"
	filters, known, err := parseList[aclFilter]("aclFilters", c.take("acl.filters"))
	if err != nil || !known {
		c.note("acl.filters", inexact)
		return nil
	}

	hasPatternType := false
	for _, f := range filters {
		incomplete := f.Resource.Type == "" || f.Access.Operation == "" || f.Access.Permission == ""
		if incomplete || strings.Contains(f.Access.Principal, "|") {
			c.note("acl.filters", inexact)
			return nil
		}
		hasPatternType = hasPatternType || !strings.EqualFold(f.Resource.Pattern, "any")
		rules = append(rules, aclRule(f.Resource.Type, quoteName(f.Resource.Name), f.Access))
	}

	if hasPatternType {
		c.note("acl.filters", noPatternType)
	}
	return rules
}
