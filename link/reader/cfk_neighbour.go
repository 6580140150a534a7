package reader

import (
	"cmp"
	"io/fs"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file compares the names in a ClusterLink with the resources of its directory. A name that is not there may be defined
// elsewhere, so it is reported only if one of these resources is probably meant.

// catalogue has the resources of a directory by their kinds.
type catalogue map[string][]*document.Node

// referredKind matches a text with a resource to which a link may refer.
var referredKind = regexp.MustCompile(`(?m)^kind:[ \t]*["']?(?:Kafka|KafkaRestClass|Secret)\b`)

// add adds the resources of a YAML text, as far as they can be parsed.
func (all catalogue) add(data []byte) {
	if !containsOneOf(data, "kind: Kafka", "kind: Secret") {
		return
	}

	repeated := 0
	for _, part := range document.SplitYAML(data) {
		if !referredKind.Match(part.Text) {
			continue
		}
		if doc, _, err := document.ParseYAML(&repeated, part); err == nil && len(all[doc.Get("kind").String()]) < maxHints {
			all[doc.Get("kind").String()] = append(all[doc.Get("kind").String()], doc)
		}
	}
}

// resources returns the resources of the directory or, without one, those of the file.
func (d *disk) resources() catalogue {
	if d.neighbours == nil {
		return nil
	}
	if d.catalogue != nil {
		return d.catalogue
	}

	d.catalogue = catalogue{}
	if d.files == nil {
		d.catalogue.add(d.text)
		return d.catalogue
	}
	for _, text := range d.yamlFiles() {
		d.catalogue.add(text.Text)
	}
	return d.catalogue
}

// yamlFiles yields the names and the texts of the YAML files in the directory.
func (d *disk) yamlFiles() iter.Seq2[string, *document.Fragment] {
	return func(yield func(string, *document.Fragment) bool) {
		names, _ := fs.Glob(d.files, "*.y*ml") // can't fail: the pattern is valid
		for _, name := range names {
			if text := d.unlimited().read(name); text != nil && !yield(name, text) {
				return
			}
		}
	}
}

// names returns the names of the resources of a kind.
func (all catalogue) names(kind string) (list []string) {
	for _, doc := range all[kind] {
		list = append(list, doc.Get("metadata", "name").String())
	}
	return list
}

// checkNeighbours reports the references of the link that miss a resource of its directory.
func (c *cfk) checkNeighbours(local, remote document.Field) {
	all := c.budget.disk.resources()
	if len(all) == 0 || c.budget.disk.isKustomized() {
		return
	}

	c.checkNotOwnBrokers(c.restClass(all, local.Value), remote)
	c.restClass(all, remote.Value)

	secrets := all.names("Secret")
	for _, kafka := range slices.Concat(all["Kafka"], all["KafkaRestClass"]) {
		secrets = append(secrets, secretRefs(kafka)...)
	}
	for n := range c.spec.Within() {
		c.checkName(n.Get("secretRef"), "Secret", secrets)
	}
}

// secretRefs returns the names of the Secrets that a resource uses.
func secretRefs(doc *document.Node) (names []string) {
	for n := range doc.Within() {
		if name := n.Get("secretRef").String(); name != "" && len(names) < maxHints {
			names = append(names, name)
		}
	}
	return names
}

// checkName reports a name that is a typo of one of the known names.
func (c *cfk) checkName(name *document.Node, kind string, known []string) {
	if name == nil || slices.Contains(known, name.Text) {
		return
	}
	if i := slices.IndexFunc(known, func(other string) bool { return isTypo(name.Text, other) }); i >= 0 {
		c.addUnknownName(codes.WrongReference, name.At, "no resource beside the link has the "+kind+" "+fieldName(name.Text), "", fieldName(known[i]))
	}
}

// restClass returns the KafkaRestClass of a cluster, nil if it is unknown. It reports a reference that nearly leads to one.
func (c *cfk) restClass(all catalogue, cluster *document.Node) *document.Node {
	ref := cluster.Get("kafkaRestClassRef")
	name, namespace := ref.Get("name"), cmp.Or(ref.Get("namespace"), c.doc.Get("metadata", "namespace"))
	c.checkName(name, "KafkaRestClass", all.names("KafkaRestClass"))

	elsewhere := ""
	for _, class := range all["KafkaRestClass"] {
		switch in := class.Get("metadata", "namespace").String(); {
		case class.Get("metadata", "name").String() != name.String():
		case in == namespace.String():
			return class
		case !link.PlainName(in) || in == "" || namespace.String() == "" || !link.PlainName(namespace.Text):
			return nil
		default:
			elsewhere = in
		}
	}
	if elsewhere != "" {
		c.addFindingAt(codes.WrongReference, name.At, "the KafkaRestClass "+fieldName(name.Text)+" is in the namespace "+fieldName(elsewhere)+", not in "+fieldName(namespace.Text),
			"Set the namespace of kafkaRestClassRef to "+fieldName(elsewhere)+".")
	}
	return nil
}

// checkNotOwnBrokers reports a link that connects to the Kafka resource which the class of its own cluster names.
func (c *cfk) checkNotOwnBrokers(class *document.Node, remote document.Field) {
	f := remote.Value.Field("bootstrapEndpoint")
	service, _, isInside := strings.Cut(f.Value.String(), ".svc.cluster.local:")
	if !isInside || c.conn != link.ConnectionOutbound {
		return
	}

	own := class.Get("spec", "kafkaClusterRef")
	isOwn := service == own.Get("name").String()+"."+cmp.Or(own.Get("namespace"), class.Get("metadata", "namespace")).String()
	if isOwn && class.Get("spec", "kafkaRest", "endpoint") == nil {
		c.addFindingAt(codes.ClustersMixed, f.At, remote.Name+".bootstrapEndpoint is the service of the cluster on which the link is created",
			"Use the address at which the brokers reach the other cluster.")
	}
}
