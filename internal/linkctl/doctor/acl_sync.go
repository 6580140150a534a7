package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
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
	topic := linktask.FirstInactive(p.topicsOf(item.Name))
	if topic == nil {
		return changes
	}

	at := p.site(p.assumedCluster(item.LocalCluster))
	status := "is " + hideInName(string(topic.MirrorStatus))
	cure := fmt.Sprintf("If clients run on %[1]s, set %[2]s=false in the definition. If the other cluster has the right ACLs, "+
		"turn the sync on manually: write %[2]s=true and %[3]s into the file acls.config, and run: %[4]s",
		at.inMessage(), aclSyncKey, aclFiltersKey, at.setConfigs(item.Name, flag(at.configFileFlag(), "acls.config")))
	if topic.MirrorStatus == "" {
		status = "has no listed status"
		cure = "Add the output of: " + at.listMirrors(item.Name) + " and plan again. " + cure
	}
	p.add(codeACLSyncStaysOff, validate.SeverityError, item.Name, "",
		fmt.Sprintf("%s and %s are not set: the topic %s %s, so production may run on %s, whose ACLs the sync would replace with those of the other cluster",
			aclSyncKey, aclFiltersKey, hideInName(topic.MirrorTopicName), status, at.inMessage()), cure)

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
	for i := range p.l.Links {
		if p.l.Links[i].LinkName != linkName {
			continue
		}
		for _, name := range p.l.Links[i].TopicNames {
			if !isListed[name] {
				topics = append(topics, link.MirrorData{MirrorTopicName: name})
			}
		}
	}
	return topics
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
