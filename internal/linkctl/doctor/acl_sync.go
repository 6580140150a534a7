package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The ACL sync replaces the ACLs of its cluster at once. After a failover, that cluster has production, and its sync was
// turned off manually, while the definition still has it on.

const (
	aclSyncKey    = "acl.sync.enable"
	aclFiltersKey = "acl.filters"
)

// maySyncACLs reports whether a definition turns the ACL sync on, or leaves that to a variable. A SOURCE half runs no task.
func maySyncACLs(item *reader.Item) bool {
	value, _ := item.Request.Value(aclSyncKey)
	value = strings.TrimSpace(value)
	return value != "" && !strings.EqualFold(value, "false") && item.Request.Mode() != link.ModeSource
}

// keepACLSyncOff returns the changes of an existing link without those that turn its ACL sync on, if production may run on
// the listed cluster. It then adds an error.
func (p *planner) keepACLSyncOff(item *reader.Item, existing []link.LinkConfigData, changes []link.ConfigChange) []link.ConfigChange {
	isOn := slices.ContainsFunc(existing, func(d link.LinkConfigData) bool {
		return d.Name == aclSyncKey && d.Value != nil && strings.EqualFold(strings.TrimSpace(*d.Value), "true")
	})
	setsSync := slices.ContainsFunc(changes, func(change link.ConfigChange) bool { return change.Name == aclSyncKey })
	if isOn || !setsSync || !maySyncACLs(item) {
		return changes
	}
	topics := p.topicsOf(item.Name)
	topic := linktask.FirstInactive(topics)
	_, hasNames := topicNamesOf(p.l, item.Name)
	areKnown := hasNames || len(topics) > 0 // an empty list of mirror topics may be filtered by status
	if topic == nil && areKnown {
		return changes
	}

	at := p.site(p.assumedCluster(item.LocalCluster))
	cure := fmt.Sprintf("If clients run on %[1]s, set %[2]s=false in the definition. If the other cluster has the right ACLs, "+
		"turn the sync on manually: write %[2]s=true and %[3]s into the file acls.config, and run: %[4]s",
		at.inMessage(), aclSyncKey, aclFiltersKey, at.setConfigs(item.Name, flag(at.configFileFlag(), "acls.config")))
	addListing := "Add the output of: " + at.listAllMirrors(item.Name) + " and plan again. "
	var doubt string
	switch {
	case topic == nil:
		doubt = "no listing shows which mirror topics the link has"
		cure = addListing + "An empty list is not enough, because it may be filtered. " + cure
	case topic.MirrorStatus == "":
		doubt = "the topic " + hideInName(topic.MirrorTopicName) + " has no listed status"
		cure = addListing + cure
	default:
		doubt = "the topic " + hideInName(topic.MirrorTopicName) + " is " + hideInName(string(topic.MirrorStatus))
	}
	p.add(codeACLSyncStaysOff, validate.SeverityError, item.Name, "",
		fmt.Sprintf("%s and %s are not set: %s, so production may run on %s, whose ACLs the sync would replace with those of the other cluster",
			aclSyncKey, aclFiltersKey, doubt, at.inMessage()), cure)

	return slices.DeleteFunc(changes, func(change link.ConfigChange) bool { return change.Name == aclSyncKey || change.Name == aclFiltersKey })
}

// topicsOf returns the listed mirror topics that may be of a link. Those that only the link's topic_names has come last,
// without a status.
func (p *planner) topicsOf(linkName string) (topics []link.MirrorData) {
	isListed := map[string]bool{}
	for i := range p.l.Mirrors {
		if d := &p.l.Mirrors[i]; cmp.Or(d.LinkName, linkName) == linkName {
			topics = append(topics, *d)
			isListed[d.MirrorTopicName] = true
		}
	}
	named, _ := topicNamesOf(p.l, linkName)
	for _, name := range named {
		if !isListed[name] {
			topics = append(topics, link.MirrorData{LinkName: linkName, MirrorTopicName: name})
		}
	}
	return topics
}

// topicNamesOf returns the topic_names of a link in a result of [newest], and whether the listing shows them.
func topicNamesOf(l *listing.Listing, linkName string) (topics []string, isShown bool) {
	for i := range l.Links {
		if d := &l.Links[i]; d.LinkName == linkName {
			return d.TopicNames, d.TopicNames != nil
		}
	}
	return nil, false
}

// aclSyncCheck is what a script checks before it turns the ACL sync of an existing link on, because it may run long after
// it was planned: that all mirror topics of the link are ACTIVE, and that these are among them. Kafka's tool shows a
// STOPPED topic only by its name.
type aclSyncCheck struct{ topics names }

// aclSyncCheckFor returns the check before a config of an existing link is set, or nil if it needs none. A sync that is
// listed as on needs it too, because it may be turned off before the script runs.
func (p *planner) aclSyncCheckFor(item *reader.Item, config string) *aclSyncCheck {
	if config != aclSyncKey || !maySyncACLs(item) {
		return nil
	}
	check := &aclSyncCheck{}
	topics := p.topicsOf(item.Name)
	for i := range topics {
		if topics[i].LinkName == item.Name {
			check.topics = append(check.topics, topics[i].MirrorTopicName)
		}
	}
	return check
}

// warnOfACLSync adds a warning if a new link begins with its ACL sync on. No listing shows whether the link was deleted
// after a failover.
func (p *planner) warnOfACLSync(item *reader.Item) {
	if !maySyncACLs(item) {
		return
	}
	cluster := p.site(p.assumedCluster(item.LocalCluster)).inMessage()
	p.add(codeStartsACLSync, validate.SeverityWarning, item.Name, "",
		"the link is created with "+aclSyncKey+", and that sync replaces the selected ACLs of "+cluster+" with those of the other cluster",
		"If clients run on "+cluster+", as after a failover, or the other cluster was rebuilt, set "+aclSyncKey+"=false in the definition.")
}
