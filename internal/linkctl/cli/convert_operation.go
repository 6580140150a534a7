package cli

import (
	"cmp"
	"slices"

	placeholder "github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// addOperations adds the mirror topics that a file creates to the chosen definitions of their links, and notes every
// other operation that changes something. It skips those that belong to a definition that was not chosen.
func (c *converter) addOperations(all, chosen []*lint.Definition) {
	file := chosen[0]
	if file.Read == nil || !file.Legible() {
		return
	}

	byName := map[string][]*lint.Definition{}
	for _, d := range all {
		if d.Kind == lint.Link && d.Item.Name != "" {
			byName[d.Item.Name] = append(byName[d.Item.Name], d)
		}
	}

	for i := range file.Read.Operations {
		o := &file.Read.Operations[i]
		if o.ValidateOnly || onlyReads(o.Name) {
			continue
		}

		halves := halvesFor(o, byName[o.Link])
		switch {
		case len(chosen) < len(all) && len(halves) > 0 && !slices.Contains(halves, file):
		case o.Name == "" && o.Status != "":
			c.note(file, o.Start, "the status of a mirror topic is not written: it is unknown or an expression")
		case o.CreateMirror == nil:
			c.note(file, o.Start, "the operation "+string(o.Name)+" is not written")
		case slices.ContainsFunc(o.Findings, func(f link.Finding) bool { return f.Code == "mirror-without-source" }):
			c.note(file, o.Start, "the mirror topic is not written: source_topic_name is missing in its request")
		case len(halves) != 1:
			c.note(file, o.Start, "the mirror topic "+mirrorTopicOf(o).Name+" is not written: the file does not show which definition it belongs to")
		default:
			c.addMirrorTopic(halves[0], o)
		}
	}

	for i := range file.Read.Mirrors {
		m := &file.Read.Mirrors[i]
		if !m.Creates() {
			c.note(file, m.Start, "the command is not written: it creates no mirror")
			continue
		}
		for _, f := range m.Flags {
			if !slices.Contains([]string{"--create", "--mirror", "--mirror-config", "--bootstrap-server"}, f.Name) {
				c.note(file, f.Offset, "the flag "+f.Name+" is left out")
			}
		}
	}
}

// onlyReads reports whether an operation changes nothing.
func onlyReads(name link.Operation) bool {
	return slices.ContainsFunc(link.Routes(), func(r link.Route) bool { return r.Operation == name && r.Method == "GET" })
}

// halvesFor returns the definitions, among those with its link's name, that an operation may be about.
func halvesFor(o *reader.Operation, named []*lint.Definition) (possible []*lint.Definition) {
	const enough = 100 // of halves with one name: then none is chosen
	for _, d := range named[:min(len(named), enough)] {
		hasNoTopics := o.CreateMirror != nil && d.Item.Request.Mode() == link.ModeSource
		if hasNoTopics || knownCluster(o.LocalCluster).Match(knownCluster(d.Item.LocalCluster)) == identity.Different {
			continue
		}
		if o.LocalCluster != "" && o.LocalCluster == d.Item.LocalCluster { // also the same variable
			return []*lint.Definition{d}
		}
		possible = append(possible, d)
	}
	return possible
}

func knownCluster(id string) identity.Cluster {
	if placeholder.Templated(id) {
		return ""
	}
	return identity.Cluster(id)
}

func mirrorTopicOf(o *reader.Operation) reader.MirrorTopic {
	r := o.CreateMirror
	m := reader.MirrorTopic{Name: cmp.Or(r.MirrorTopicName, r.SourceTopicName), Offset: o.Start}
	if r.SourceTopicName != m.Name {
		m.SourceName = r.SourceTopicName
	}
	return m
}

func (c *converter) addMirrorTopic(d *lint.Definition, o *reader.Operation) {
	m := mirrorTopicOf(o)
	d.Item.MirrorTopics = append(d.Item.MirrorTopics, m)
	if o.CreateMirror.ReplicationFactor != 0 || len(o.CreateMirror.Configs) > 0 {
		c.note(d, o.Start, "replication factor and configs of the mirror topic "+m.Name+" are not written")
	}
}
