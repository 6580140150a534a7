package reader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// plan reads the links in Terraform's JSON: a plan, a state, or a configuration in JSON syntax.
func (f *found) plan(root *document.Node) {
	f.none = noResource
	list := slices.Clone(root.Get("resource_changes").Each())
	for _, section := range []string{"planned_values", "values", "resources"} { // the last one is for Terraform's own state file
		for n := range root.Get(section).Within() {
			if kind := n.Get("type").String(); kind == linkResource || kind == mirrorResource {
				list = append(list, n)
			}
		}
	}
	for n := range root.Get("prior_state").Within() {
		if n.Get("type").String() == mirrorResource {
			list = append(list, n)
		}
	}
	f.resources(list, readConfiguration(root.Get("configuration")))
	// In JSON syntax, a block is an object or a list of them.
	p := provider{settings: root.Get("provider", "confluent").First()}
	p.require(root.Get("terraform").First())
	for _, types := range root.Get("resource").Each() {
		for _, named := range types.Get(linkResource).Each() {
			for _, resource := range named.Fields {
				for _, values := range resource.Value.Each() {
					if f.link(values, p, false) {
						c := &f.items[len(f.items)-1].context
						c.ChangedBy = f.disk.overridesAround().fileOf(linkResource + "." + resource.Name)
						c.Excerpt = c.ChangedBy != ""
						c.IgnoredConfigs = ignoredChangesInJSON(values).configs(f.items[len(f.items)-1].Request.Mode())
					}
				}
			}
		}
	}
}

// isTerraformLog reports whether a text is the log of terraform plan -json, and no plan that only quotes such a log.
func isTerraformLog(text []byte) bool {
	return document.IsTerraformLog(text) && formatOfJSON(text) != Terraform
}

func terraformLogFinding() link.Finding {
	f := noLink("the file is a log of Terraform, as terraform plan -json prints it, and has no values of links")
	f.Cure = "Save the plan with terraform plan -out tfplan, and pass the output of terraform show -json tfplan."
	return f
}

// resources reads the changed resources of a plan. If no link is changed, or for a state, it reads all resources.
func (f *found) resources(list []*document.Node, c *configuration) {
	stopped := map[string]bool{} // by address; the state may know it when the change does not
	for _, r := range list {
		if isStopped(r.Get("values")) {
			stopped[r.Get("address").String()] = true
		}
	}

	var links []*document.Node // existing or planned
	for _, r := range list {
		change, kind := r.Get("change"), r.Get("type").String()
		if (kind == linkResource || kind == mirrorResource) && hasAction(change, "forget") {
			f.forgets = true
		}
		switch {
		case r.Get("mode").String() == "data":
		case kind == mirrorResource && change != nil:
			before, after := change.Get("before"), change.Get("after")
			fillUnknown(after, unknownAfter(r, c), r.Get("address").String())
			if before != nil && deletes(change) { // and may create it again
				f.deleteTopic(change, stopped[r.Get("address").String()] || isStopped(before))
				before = nil
			}
			if after != nil {
				f.operations = append(f.operations, mirrorOperations(before, after)...)
			}
		case kind == linkResource && change != nil:
			fillUnknown(change.Get("after"), unknownAfter(r, c), r.Get("address").String())
			f.linkChange(change, c.providerOf(r))
		case kind == linkResource:
			links = append(links, r)
		}
	}
	for i := range f.operations {
		f.operations[i].context.Planned = true
	}
	if f.items == nil {
		for _, r := range links {
			f.link(r.Get("values"), c.providerOf(r), true)
			for _, instance := range r.Get("instances").Each() { // of Terraform's own state file
				f.link(instance.Get("attributes"), provider{}, true)
			}
		}
	}
}

// isStopped reports whether the resource of a mirror topic was promoted or failed over.
func isStopped(values *document.Node) bool {
	written := values.Get("status").String()
	status := cmp.Or(contract.TerraformStopped[written], link.MirrorStatus(written))
	return status == link.MirrorStopped || status == link.MirrorPendingStopped
}

// deleteTopic adds the deletion of a mirror topic's resource, for which the provider deletes the topic.
func (f *found) deleteTopic(change *document.Node, stopped bool) {
	before := change.Get("before")
	o := mirrorOperations(before, nil)[0]
	if stopped {
		o.Findings = []link.Finding{{
			Code: codes.StoppedTopicDeleted, Offset: before.At,
			Detail: "the plan deletes the topic " + fieldName(o.Topic) + ", which was promoted or failed over, so its newer records exist nowhere else",
		}}
	}
	f.operations = append(f.operations, o)

	source := sourceTopic(before)
	f.deletions = append(f.deletions, Deletion{
		Cluster: o.LocalCluster, Link: o.Link, Topic: cmp.Or(o.Topic, source), SourceTopic: source,
		Replaced: change.Get("after") != nil && sourceTopic(change.Get("after")) == source, Stopped: stopped,
	})
}

// sourceTopic returns the name of the topic that a mirror topic's resource copies.
func sourceTopic(values *document.Node) string {
	return values.Get("source_kafka_topic").First().Get("topic_name").String()
}

// linkDeletion returns the link that a change deletes.
func linkDeletion(change *document.Node) Deletion {
	before := change.Get("before")
	mode := link.Mode(before.Get("link_mode").String())
	other, own := clusterBlocks(mode)
	return Deletion{
		Cluster: before.Get(own).First().Get("id").String(), OtherCluster: before.Get(other).First().Get("id").String(),
		Link: before.Get("link_name").String(), Replaced: change.Get("after") != nil, OnSource: mode == link.ModeSource,
	}
}

// deletes reports whether a planned change deletes the object, possibly to create it again. Terraform can also forget it.
func deletes(change *document.Node) bool {
	return hasAction(change, "delete") || change.Get("after") == nil && !hasAction(change, "forget")
}

func hasAction(change *document.Node, action string) bool {
	return slices.ContainsFunc(change.Get("actions").Each(), func(n *document.Node) bool { return n.String() == action })
}

// linkChange reads the planned change of a link.
func (f *found) linkChange(change *document.Node, p provider) {
	before, after := change.Get("before"), change.Get("after")
	isDeleted := before != nil && deletes(change)
	planned := linkDeletion(change)
	if isDeleted {
		f.deletions = append(f.deletions, planned)
	}
	if isDeleted && after == nil {
		o := newOperation(link.OpDeleteLink, before.At)
		o.context.Declared = true
		o.link(before.Get("link_name").String(), before.Get("link_name").Place())
		o.Findings = []link.Finding{{Code: codes.LinkDeleted, Offset: before.At, Detail: "the plan deletes the link: " + planned.Effect()}}
		f.operations = append(f.operations, *o)
	}
	if !f.link(after, p, true) {
		return
	}
	if item := &f.items[len(f.items)-1]; !isDeleted {
		item.refused(before.Get("config"), after.Get("config"))
	} else {
		item.addFinding(link.Finding{
			Code: codes.LinkDeleted, Offset: after.At,
			Detail: "the plan deletes the link and creates it again, because it changes " + strings.Join(replaced(change, before, after), " and ") + ": " + planned.Effect(),
		})
	}
}

const (
	linkResource = "confluent_cluster_link"
	noResource   = "the file has no resource " + linkResource
)

// link reads the fields of a resource, if there are any.
func (f *found) link(values *document.Node, p provider, planned bool) bool {
	if values != nil {
		t := &terraform{draft: newDraft(), n: values, provider: p, budget: f.budget}
		t.planned = planned
		t.read()
		f.items = append(f.items, t.Item)
	}
	return values != nil
}

// replaced returns the fields because of which the provider replaces a link. The plan may list them; otherwise
// they are the changed fields that can't be updated.
func replaced(change, before, after *document.Node) (names []string) {
	for _, path := range change.Get("replace_paths").Each() {
		var steps []string
		for _, step := range path.Items {
			if step.Kind == document.TextKind {
				steps = append(steps, fieldName(step.Text))
			}
		}
		names = append(names, strings.Join(steps, "."))
	}
	for _, f := range contract.TerraformLink().Fields {
		if names == nil && f.Fixed && before.Get(f.Name).String() != after.Get(f.Name).String() {
			names = append(names, f.Name)
		}
	}
	if names == nil {
		return []string{"what can't be changed"}
	}
	return names
}

// refused reports settings that the plan changes, although the provider can't change them: the apply will
// fail.
func (i *Item) refused(before, after *document.Node) {
	if before == nil || (after != nil && after.Kind != document.MapKind) { // a text stands for an unknown value
		return
	}

	after = cmp.Or(after, &document.Node{})
	kept := map[string]bool{}
	for _, f := range after.Fields {
		kept[f.Name] = true
	}
	for _, f := range before.Fields {
		if isKey(f.Name) && !kept[f.Name] {
			i.addFinding(link.Finding{
				Code: codes.FixedByTool, Key: f.Name, Offset: f.At, Detail: "the plan removes " + f.Name + " from config, which the provider refuses when it is applied",
				Cure: "Keep it in config, with its default value.",
			})
		}
	}

	for _, f := range after.Fields {
		if was := before.Get(f.Name); contract.TerraformConfigs().Field(f.Name) != nil || !f.Value.Scalar() || was.String() == f.Value.Text {
			continue
		}
		if isKey(f.Name) {
			i.addFinding(link.Finding{
				Code: codes.FixedByTool, Key: f.Name, Offset: f.At, Detail: "the plan changes " + f.Name + ", which the provider refuses when it is applied",
				Cure: "Leave it as it was, or let Terraform replace the link.",
			})
		}
	}
}

// fillUnknown inserts placeholders for values that are only known after the plan is applied. A placeholder
// contains the path of the value, which has a limited length.
func fillUnknown(n, unknown *document.Node, path string) {
	if n == nil || unknown == nil {
		return
	}
	within := func(token string) string {
		if len(path)+len(token) > maxAddress {
			return path[:min(len(path), maxAddress)]
		}
		return path + token
	}
	for i, u := range unknown.Items {
		if i < len(n.Items) {
			fillUnknown(n.Items[i], u, within(fmt.Sprintf("[%d]", i)))
		}
	}
	known := map[string]*document.Node{}
	for _, f := range n.Fields {
		known[f.Name] = f.Value
	}
	for _, f := range unknown.Fields {
		inner := within("." + f.Name)
		if f.Value.Kind == document.BoolKind && f.Value.IsTrue() {
			// Add it at the end, because the last member with a name counts.
			n.Fields = append(n.Fields, document.Field{Name: f.Name, At: n.At, Value: &document.Node{Kind: document.TextKind, Text: "${" + inner + "}", At: n.At}})
		} else if value := known[f.Name]; value != nil {
			fillUnknown(value, f.Value, inner)
		}
	}
}

// maxAddress is the longest name of a value in a plan, in bytes.
const maxAddress = 500

// mirrorResource is the provider's resource for a mirror topic.
const mirrorResource = "confluent_kafka_mirror_topic"

// DeleteTopic is the operation of Kafka's REST API that deletes a topic, which can be a mirror topic.
const DeleteTopic = contract.DeleteTopic

// mirrorOperations adds the operations of the provider on a mirror topic; before or after
// is nil if the topic does not exist then.
func mirrorOperations(before, after *document.Node) []Operation {
	n := cmp.Or(after, before)
	var list []Operation
	add := func(name link.Operation) *Operation {
		list = append(list, *newOperation(name, n.At))
		o := &list[len(list)-1]
		o.context.Declared = true
		if name := n.Get("cluster_link").First().Get("link_name"); name.Scalar() {
			o.link(name.Text, name.At)
		}
		if id := n.Get("kafka_cluster").First().Get("id"); id.Scalar() {
			o.LocalCluster = id.Text
		}
		return o
	}
	source, mirror := n.Get("source_kafka_topic").First().Get("topic_name"), n.Get("mirror_topic_name")
	name := mirror
	if !name.Scalar() {
		name = source
	}
	was, wanted := before.Get("status"), after.Get("status")
	switch {
	case after == nil:
		add(DeleteTopic).looksAt(name.String(), n.At)
	case before == nil:
		add(link.OpCreateMirror).mirror(source.String(), source.Place(), mirror.String(), mirror.Place())
		if s := wanted.String(); s != "" && s != string(link.MirrorActive) {
			providerVerb(add, wanted, name, link.MirrorActive)
		}
	case wanted.Scalar() && was.String() != wanted.Text:
		providerVerb(add, wanted, name, cmp.Or(contract.TerraformStopped[was.String()], link.MirrorStatus(was.String())))
	default: // the provider only reads the topic
		add(link.OpGetMirror).looksAt(name.String(), name.Place())
	}
	return list
}

// providerVerb adds the verb that leads to a status, or a finding if there is none.
func providerVerb(add func(link.Operation) *Operation, wanted, name *document.Node, before link.MirrorStatus) {
	verb, known := contract.TerraformVerbs[wanted.Text]
	o := add(link.Operation(verb))
	o.Before, o.Status = before, wanted.Text
	o.places[StatusPointer] = wanted.At
	o.topic(name.String(), wanted.At)
	if known || strings.Contains(wanted.Text, "${") {
		return
	}
	o.Findings = append(o.Findings, link.Finding{
		Code: codes.MirrorState, Pointer: StatusPointer, Offset: wanted.At,
		Detail: lineEnds.Replace("status is " + shorten(wanted.Text) + ", which the provider does not accept"),
		Cure:   nameHint(wanted.Text, slices.Sorted(maps.Keys(contract.TerraformVerbs)), "Use ACTIVE, PAUSED, PROMOTED or FAILED_OVER."),
	})
}
