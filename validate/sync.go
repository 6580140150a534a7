package validate

import "github.com/clusterlink-go/clusterlink/link"

var (
	ruleSyncNoFilter = &Rule{
		Code: "sync-without-filter", Severity: SeverityWarning, Confidence: link.Observed, Source: "ISS-3072; KCP link_configs.go:26-29",
		Title:   "A sync is enabled without its filters.",
		Why:     "The service accepts the request, but the task fails or copies nothing.",
		Cure:    "Add the filters that the message names.",
		Example: exampleWith("consumer.offset.sync.enable=true"),
	}
	ruleFilterNoSync = &Rule{
		Code: "filter-without-sync", Severity: SeverityWarning, Confidence: link.Documented, Source: "DOC-CL; TFDATA 29-209",
		Title:   "Filters are set, but their sync is not enabled.",
		Why:     "Syncs are disabled by default, so nothing is copied.",
		Cure:    "Enable the sync that the message names.",
		Example: exampleWith(`consumer.offset.group.filters={"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`),
	}
	ruleFilterOff = &Rule{
		Code: "filter-switched-off", Severity: SeverityInfo, Confidence: link.Documented, Source: "DOC-CL",
		Title:   "Filters are set, but their sync is disabled.",
		Why:     "They have no effect until it is enabled.",
		Example: exampleWith("consumer.offset.sync.enable=false", `consumer.offset.group.filters={"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`),
	}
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
	ruleGroupPrefixAlone = &Rule{
		Code: "group-prefix-without-prefix", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB14",
		Title:   "consumer.group.prefix.enable=true is set on a link without a prefix.",
		Why:     "There is no prefix for the consumer groups.",
		Cure:    "Add cluster.link.prefix, or remove this config.",
		Example: exampleWith("consumer.group.prefix.enable=true"),
	}
	ruleTopicTypes = &Rule{
		Code: "topic-types-one-way", Severity: SeverityWarning, Confidence: link.Inferred, Source: "LAB14",
		Title:   "The group filters of a one-way link use topicTypes.",
		Why:     "It has an effect only on bidirectional links.",
		Cure:    "Remove topicTypes.",
		Example: exampleWith("consumer.offset.sync.enable=true", `consumer.offset.group.filters={"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`),
	}
)

// features has the syncs that need filters: the keys that enable them, those of the filters, and the
// effect of missing filters.
var features = [...]struct {
	enable, filters keyID
	without         string
}{
	{kACLSync, kACLFilters, "the sync task fails"},
	{kAutoCreate, kTopicFilters, "the task fails and no mirror is made"},
	{kOffsetSync, kGroupFilters, "no group is copied"},
}

// behaviourKeys has the keys that affect only a half with mirror topics.
var behaviourKeys = [...]keyID{
	kACLSync, kACLFilters, kACLSyncMs, kAutoCreate, kTopicFilters, kOffsetSync, kGroupFilters, kOffsetSyncMs,
	kPrefix, kGroupPrefix, kTopicConfigs, kTopicConfigsMs, kStartOffset,
}

// checkSyncs checks whether the configs about syncs match the filters and the mode.
func checkSyncs(r *report, h *half) {
	if h.mode == link.ModeSource {
		for _, id := range behaviourKeys {
			if h.keys[id].set && !h.keys[id].isFalse { // false is also the default
				at := h.valueOf(id)
				r.add(ruleBehaviourOnSource, at, at.key+" has no effect on a SOURCE half, which has no mirror topics")
			}
		}
	} else if !h.mayHideKeys {
		for _, f := range features {
			if h.keys[f.enable].given || h.keys[f.filters].given {
				checkFeature(r, h, f.enable, f.filters, f.without)
			}
		}
	}
	if h.directional && h.mode != link.ModeBidirectional && h.mode != "" && h.keys[kGroupFilters].given {
		r.add(ruleTopicTypes, h.valueOf(kGroupFilters), "topicTypes in consumer.offset.group.filters has an effect only on BIDIRECTIONAL links, but link.mode is "+string(h.mode))
	}
	if h.keys[kACLSync].isTrue && h.keys[kPrefix].set {
		r.add(ruleACLWithPrefix, h.valueOf(kACLSync), "acl.sync.enable=true can't be combined with cluster.link.prefix")
	}
	if h.keys[kACLSync].isTrue && h.mode == link.ModeBidirectional {
		r.add(ruleACLBidirectional, h.valueOf(kACLSync), "acl.sync.enable=true on a bidirectional link: a half may delete ACLs that exist only on its own cluster")
	}
	switch {
	case !h.keys[kGroupPrefix].isTrue:
	case h.mode == link.ModeBidirectional:
		r.add(ruleGroupPrefixBidirectional, h.valueOf(kGroupPrefix), "the service rejects consumer.group.prefix.enable=true on a BIDIRECTIONAL link")
	case h.mode == link.ModeDestination && !h.keys[kPrefix].set && h.keys[kPrefix].likelyEntry == 0 && !h.mayHideKeys:
		r.add(ruleGroupPrefixAlone, h.valueOf(kGroupPrefix), "consumer.group.prefix.enable is true, but cluster.link.prefix is missing")
	}
}

// filterExamples has filters for hints, which select everything.
var filterExamples = map[keyID]string{
	kTopicFilters: `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	kGroupFilters: `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	kACLFilters:   `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`,
}

func checkFeature(r *report, h *half, enable, filters keyID, without string) {
	switch filtered := h.keys[filters].set; {
	case !filtered && h.keys[enable].isTrue && h.keys[filters].likelyEntry == 0:
		r.add(ruleSyncNoFilter, h.valueOf(enable), keyNames[enable]+" is true, but "+keyNames[filters]+" is missing: "+without, "Add "+keyNames[filters]+", such as "+filterExamples[filters]+".")
	case filtered && h.keys[enable].isFalse:
		r.add(ruleFilterOff, h.valueOf(filters), keyNames[filters]+" selects nothing while "+keyNames[enable]+" is false")
	case filtered && !h.keys[enable].given && h.keys[enable].likelyEntry == 0:
		r.add(ruleFilterNoSync, h.valueOf(filters), keyNames[filters]+" is set, but "+keyNames[enable]+" is missing, and its default is false", "Add "+keyNames[enable]+"=true.")
	}
}
