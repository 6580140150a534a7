package migrate

import (
	"math"
	"slices"
	"strconv"
)

// toLink converts the flow to the configs of a link.
func (f *flow) toLink() {
	for _, s := range f.client() {
		f.set(s.config, s.value)
	}
	prefix, _ := f.topicPrefix()
	if prefix != "" {
		f.set("cluster.link.prefix", prefix)
	}

	list, excluded := f.includeList("topics", "topic.filter.class"), f.excludeList("topics")
	topics := f.selection("topics", list, excluded, excludedTopics(excluded))
	if filters := topics.filters(); filters != nil {
		f.set("auto.create.mirror.topics.enable", "true")
		f.set("auto.create.mirror.topics.filters", listJSON("topicFilters", filters))
	}

	if s, runs := f.task("sync.topic.configs"); runs {
		f.interval("sync.topic.configs.interval.seconds", "topic.config.sync.ms")
	} else {
		f.note(s, "a link always copies the configs of the source topics")
	}

	f.groupsToLink()
	f.aclsToLink(topics, prefix, excludedTopics(excluded))
}

// selection converts an include list and the expressions of an exclude list, and notes the differences. what
// is topics or groups.
func (f *flow) selection(what string, list, excluded setting, excludes []string) *selection {
	s := newSelection(what, expressions(list.value), excludes)
	for _, remark := range withoutSecret(list.value, s.onInclude...) {
		f.note(list, remark)
	}
	for _, remark := range withoutSecret(excluded.value, s.onExclude...) {
		f.note(excluded, remark)
	}
	return s
}

// groupsToLink converts the sync of consumer offsets.
func (f *flow) groupsToLink() {
	if _, runs := f.syncsOffsets(); !runs {
		return
	}

	list, excluded := f.includeList("groups", "group.filter.class"), f.excludeList("groups")
	if filters := f.selection("groups", list, excluded, expressions(excluded.value)).filters(); filters != nil {
		f.set("consumer.offset.sync.enable", "true")
		f.set("consumer.offset.group.filters", listJSON("groupFilters", filters))
		f.interval("sync.group.offsets.interval.seconds", "consumer.offset.sync.ms")
	}
}

// aclsToLink converts the sync of ACLs. MirrorMaker adds the literal ACLs of the topics that it copies, and by default.
func (f *flow) aclsToLink(topics *selection, prefix string, excludes []string) {
	s, runs := f.task("sync.topic.acls")
	if !runs || topics.filters() == nil {
		return
	}

	names, exact := topics.names()
	allTopics := slices.ContainsFunc(topics.included, func(f filter) bool { return f.Name == everyName }) &&
		!slices.ContainsFunc(excludes, func(e string) bool { return !slices.Contains(internalTopics, e) })
	switch {
	case exact && len(names) == 0:
		return
	case prefix != "":
		f.note(s, "a link with a prefix can't copy ACLs, so their sync is off")
		return
	case !s.isSet():
		f.note(s, "MirrorMaker adds the ACLs of its topics by default, but "+linkDeletesACLs+", so their sync is off; set this to true to convert it")
		return
	case allTopics:
		names = []string{""}
		f.note(s, "the link also copies the ACLs of internal topics")
	case !exact:
		f.note(s, "a link's filters for ACLs name one topic or all, which would include topics that are not copied, so their sync is off")
		return
	}

	var filters []aclFilter
	for _, name := range names {
		for _, access := range readOnly {
			acl := aclFilter{Access: access}
			acl.Resource.Type = "topic"
			acl.Resource.Pattern = "literal"
			acl.Resource.Name = name
			filters = append(filters, acl)
		}
	}
	f.set("acl.sync.enable", "true")
	f.set("acl.filters", listJSON("aclFilters", filters))
	f.interval("sync.topic.acls.interval.seconds", "acl.sync.ms")
	f.note(s, onlyReadACLs)
	f.note(s, "MirrorMaker only adds ACLs, but "+linkDeletesACLs)
}

// interval converts seconds to milliseconds.
func (f *flow) interval(name, key string) {
	s := f.take(name)
	if !s.isSet() { // MirrorMaker and the link each use their own default
		return
	}

	const most = math.MaxInt32 / 1000
	seconds, err := strconv.Atoi(s.value)
	if err != nil || seconds < 1 || seconds > most {
		f.note(s, "the value is not a number of seconds from 1 to "+strconv.Itoa(most)+", so the link uses its default")
		return
	}
	f.set(key, strconv.Itoa(seconds*1000))
}
