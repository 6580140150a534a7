package doctor

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// reportDeletions warns of each selected link and mirror topic that a plan of Terraform may delete on the listed
// cluster. It returns them; the topic is empty for a link.
func (l *locator) reportDeletions(all []reader.Deletion) map[linkTopic]bool {
	deleted := map[linkTopic]bool{}
	reported := map[reader.Deletion]bool{} // several resources may have the same object
	for _, d := range all {
		match := l.locateDeletion(d)
		if match == identity.Different || !l.selectsDeletion(d) || reported[d] {
			continue
		}
		reported[d] = true
		deleted[linkTopic{d.Link, d.Topic}] = true

		text, cure := describeDeletion(d, match)
		l.add(codeNotApplied, validate.SeverityWarning, d.Link, d.Topic, text, cure)
	}
	return deleted
}

// locateDeletion returns whether a deletion is on the listed cluster. Only ids can show that a listed link is not meant.
// The locator's guess rests on the definitions that remain, and they may all be for another cluster.
func (l *locator) locateDeletion(d reader.Deletion) identity.Match {
	c := claim{local: d.Cluster, link: d.Link, remote: clusterOf(d.OtherCluster)}
	match := l.matchIDs(c)
	if match == identity.Unknown && l.health[d.Link] == nil && l.locate(c) == identity.Different {
		return identity.Different
	}
	return match
}

// selectsDeletion reports whether the options select a deletion. It looks at their patterns, because the [selection] has
// only names that are listed or defined.
func (p *planner) selectsDeletion(d reader.Deletion) bool {
	selects := func(patterns []string, names map[string]bool) bool {
		return len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool { return matchingNames(pattern, names) != nil })
	}
	selectsTopic := d.Topic == "" || selects(p.options.Topics, map[string]bool{d.Topic: true, d.SourceTopic: true})
	return selectsTopic && selects(p.options.Links, map[string]bool{d.Link: true})
}

// describeDeletion returns the text and the hint of the warning about a deletion.
func describeDeletion(d reader.Deletion, match identity.Match) (text, cure string) {
	subject := "the link"
	switch {
	case d.Stopped:
		subject = "the topic"
	case d.Topic != "":
		subject = "the mirror topic"
	}

	text = "Terraform's plan deletes " + subject
	if d.Replaced {
		text = "Terraform's plan deletes and replaces " + subject
	}
	cure = "Read Terraform's own output before you apply its plan: linkctl has no step for the deletion."
	if match == identity.Unknown && d.Cluster != "" {
		text += " on cluster " + hideInName(hideInValue(d.Cluster)) + ", which may be the listed one"
		cure += " Add --cluster to skip the deletions on other clusters."
	}
	return text + ": " + d.Effect(), cure
}
