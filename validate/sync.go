package validate

import "github.com/clusterlink-go/clusterlink/link"

var (
	ruleBehaviourOnSource = &Rule{
		Code: "behaviour-on-source", Severity: SeverityWarning, Confidence: link.Observed, Source: "LAB6; KCP reconciler.go:213-219",
		Title:   "A SOURCE half has configs for mirror topics.",
		Why:     "They have no effect: the mirror topics are on the other half.",
		Cure:    "Move them to the DESTINATION half.",
		Example: exampleWith("destination_cluster_id=cluster-b", "link.mode=SOURCE", "consumer.offset.sync.enable=true"),
	}
	ruleACLWithPrefix = &Rule{
		Code: "acl-sync-with-prefix", Severity: SeverityError, Confidence: link.Inferred, Source: "LAB13; LAB11",
		Title:   "A link has both ACL sync and a prefix.",
		Why:     "The documentation excludes this combination.",
		Cure:    "Set acl.sync.enable=false, or remove the prefix.",
		Example: exampleWith("cluster.link.prefix=east.", "acl.sync.enable=true", `acl.filters={"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`),
	}
	ruleACLBidirectional = &Rule{
		Code: "acl-sync-bidirectional", Severity: SeverityInfo, Confidence: link.Inferred, Source: "DOC-CL",
		Title:   "A bidirectional link copies ACLs.",
		Why:     "Each half owns the ACLs that its filters select, and may delete one that exists only on its own cluster. If both halves select a new ACL, it can be deleted before the other half has copied it.",
		Cure:    "Enable ACL sync on one half only, or set acl.filters that no ACL matches on both halves. Change the selected ACLs only on the other cluster.",
		Example: exampleWith("remote_cluster_id=cluster-b", "link.mode=BIDIRECTIONAL", "acl.sync.enable=true", `acl.filters={"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`),
	}
	ruleGroupPrefixBidirectional = &Rule{
		Code: "group-prefix-bidirectional", Severity: SeverityError, Confidence: link.Inferred, Source: "LAB12, which quotes DOC-CL",
		Title:   "A bidirectional link has consumer.group.prefix.enable=true.",
		Why:     "The service rejects it as an invalid configuration.",
		Cure:    "Remove it.",
		Example: exampleWith("remote_cluster_id=cluster-b", "link.mode=BIDIRECTIONAL", "cluster.link.prefix=east.", "consumer.group.prefix.enable=true"),
	}
	ruleTopicTypes = &Rule{
		Code: "topic-types-one-way", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB14",
		Title:   "The group filters of a one-way link use topicTypes.",
		Why:     "It has an effect only on bidirectional links.",
		Cure:    "Remove topicTypes. The filter then selects more if an INCLUDE has only REMOTE_MIRROR.",
		Example: exampleWith("consumer.offset.sync.enable=true", `consumer.offset.group.filters={"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`),
	}
)

// features has the syncs that need filters: the keys that enable them, and those of the filters.
var features = [...]struct{ enable, filters keyID }{{kACLSync, kACLFilters}, {kAutoCreate, kTopicFilters}, {kOffsetSync, kGroupFilters}}

// behaviourKeys has the keys that affect only a half with mirror topics.
var behaviourKeys = [...]keyID{
	kACLSync, kACLFilters, kACLSyncMs, kAutoCreate, kTopicFilters, kOffsetSync, kGroupFilters, kOffsetSyncMs,
	kPrefix, kGroupPrefix, kTopicConfigs, kTopicConfigsMs, kStartOffset,
}

// checkSyncs checks whether the configs about syncs match each other and the mode.
func checkSyncs(r *report, h *half) {
	if h.mode == link.ModeSource {
		for _, id := range behaviourKeys {
			if h.keys[id].set && !h.keys[id].isFalse { // false is also the default
				at := h.valueOf(id)
				r.add(ruleBehaviourOnSource, at, at.key+" has no effect on a SOURCE half, which has no mirror topics")
			}
		}
	}
	if h.directional && h.mode != link.ModeBidirectional && h.mode != "" && h.keys[kGroupFilters].given {
		r.add(ruleTopicTypes, h.valueOf(kGroupFilters), "topicTypes in consumer.offset.group.filters has an effect only on BIDIRECTIONAL links, but link.mode is "+string(h.mode),
			topicTypesHint(h.groups))
	}
	if h.keys[kACLSync].isTrue && h.keys[kPrefix].set {
		r.add(ruleACLWithPrefix, h.valueOf(kACLSync), "acl.sync.enable=true can't be combined with cluster.link.prefix")
	}
	if h.keys[kACLSync].isTrue && h.mode == link.ModeBidirectional {
		r.add(ruleACLBidirectional, h.valueOf(kACLSync), "acl.sync.enable=true on a bidirectional link: a half may delete ACLs that exist only on its own cluster")
	}
	if h.keys[kGroupPrefix].isTrue && h.mode == link.ModeBidirectional {
		r.add(ruleGroupPrefixBidirectional, h.valueOf(kGroupPrefix), "the service rejects consumer.group.prefix.enable=true on a BIDIRECTIONAL link")
	}
}
