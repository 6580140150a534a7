package migrate

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
)

// toMirror converts the flow to the settings of a cluster mirror. The filters of both are lists of regular expressions.
func (f *flow) toMirror() {
	for _, s := range f.client() {
		if name := mirrorName(s.config); name != "" {
			f.set(name, s.value)
		} else {
			f.note(s.setting, "a mirror has no counterpart")
		}
	}
	if prefix, policy := f.topicPrefix(); prefix != "" {
		f.note(policy, cannotRename+", without the prefix "+userinfo.Conceal(prefix))
	}

	topics := f.includeList("topics", "topic.filter.class")
	excludes := excludedTopics(f.excludeList("topics"))
	f.set("topics.include", topics.value)
	f.set("topics.exclude", strings.Join(excludes, ","))

	f.groupsToMirror()
	f.aclsToMirror(expressions(topics.value), excludes)

	configs := f.excludeList("config.properties")
	if _, runs := f.task("sync.topic.configs"); !runs {
		f.set("topic.properties.exclude", everything)
	} else if configs.isSet() {
		f.set("topic.properties.exclude", configs.value)
	}
}

const cannotRename = "a mirror can't rename topics: mirror topics have the names of their source topics"

// groupsToMirror converts the sync of consumer offsets.
func (f *flow) groupsToMirror() {
	s, runs := f.syncsOffsets()
	if !runs {
		f.set("groups.exclude", everything)
		f.note(s, "MirrorMaker doesn't sync offsets in this flow, but a mirror does by default; so groups.exclude=.* excludes all groups")
		return
	}

	groups, excluded := f.includeList("groups", "group.filter.class"), f.excludeList("groups")
	if len(expressions(groups.value)) == 0 { // for a mirror, an empty list means all groups
		f.set("groups.exclude", everything)
		return
	}
	f.set("groups.include", groups.value)
	f.set("groups.exclude", excluded.value)
}

// inRule replaces the separators of rules and fields in an expression.
var inRule = strings.NewReplacer(ruleSeparator, "|(?:)|", fieldSeparator, `\x3b`)

// aclsToMirror converts the sync of ACLs of the topics that the expressions select.
func (f *flow) aclsToMirror(includes, excludes []string) {
	s, runs := f.task("sync.topic.acls")
	if !runs || len(includes) == 0 {
		f.set("acls.exclude", everything)
		f.note(s, mirrorCopiesNoACLs)
		return
	}

	var rules []string
	for _, access := range readOnly {
		rules = append(rules, aclRule("TOPIC", inRule.Replace(strings.Join(includes, "|")), access))
	}
	f.set("acls.include", strings.Join(rules, ruleSeparator))
	f.set("acls.exclude", "TOPIC"+fieldSeparator+inRule.Replace(strings.Join(excludes, "|")))
	f.note(s, onlyReadACLs)
	f.note(s, noPatternType)
	f.note(s, mirrorDeletesACLs)
}

const noPatternType = "a rule of a mirror has no pattern type: it selects literal and prefixed ACLs alike, by their name"
