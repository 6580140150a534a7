package reader

import (
	"cmp"
	"io/fs"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/patches"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file compares a ClusterLink with the resources of its directory. A name that is not there may be defined elsewhere.

// catalogue has the resources of a directory.
type catalogue struct {
	// classes has each KafkaRestClass by its name and namespace, and lastNamespace one namespace for each name.
	classes        map[[2]string]*document.Node
	lastNamespace  map[string]string
	withoutEncoder brokerSet
	// hasOverlay is set if a file has an overlay of ytt that may change links.
	hasOverlay bool
}

// referredKind matches a text with a resource to which a link may refer.
var referredKind = regexp.MustCompile(`(?m)^kind:[ \t]*["']?(?:Kafka|KafkaRestClass)\b`)

// add adds the resources of a YAML file, as far as they can be parsed.
func (all *catalogue) add(file string, data []byte) {
	repeated := 0
	for _, part := range document.SplitYAML(data) {
		if !referredKind.Match(part.Text) {
			continue
		}
		switch doc, _, err := document.ParseYAML(&repeated, part); {
		case err != nil:
		case doc.Get("kind").String() == "Kafka":
			all.withoutEncoder.addIfWithoutEncoder(doc, file)
		case doc.Get("kind").String() == "KafkaRestClass":
			name, in := doc.Get("metadata", "name").String(), doc.Get("metadata", "namespace").String()
			all.classes[[2]string{name, in}] = cmp.Or(all.classes[[2]string{name, in}], doc)
			if last, found := all.lastNamespace[name]; !found || plausibleKey(last) { // an unknown one may be any
				all.lastNamespace[name] = in
			}
		}
	}
}

// resources returns the resources of the directory or, without one, those of the file.
func (d *disk) resources() *catalogue {
	if d.neighbours == nil {
		return &catalogue{}
	}
	if d.catalogue != nil {
		return d.catalogue
	}

	d.catalogue = &catalogue{classes: map[[2]string]*document.Node{}, lastNamespace: map[string]string{}, withoutEncoder: brokerSet{}}
	if d.files == nil {
		d.catalogue.add("", d.text)
		return d.catalogue
	}
	names, _ := fs.Glob(d.files, "*.y*ml") // can't fail: the pattern is valid
	for _, name := range names {
		if text := d.unlimited().read(name); text != nil {
			d.catalogue.add(name, text.Text)
			if patches.MayOverlayLinks(text.Text) {
				d.catalogue.hasOverlay = true
			}
		}
	}
	return d.catalogue
}

// checkNeighbours reports the references of the link that miss a resource of its directory.
func (c *cfk) checkNeighbours(local, remote document.Field) {
	if all := c.budget.disk.resources(); len(all.classes) > 0 && !c.budget.disk.isKustomized() {
		c.checkNotOwnBrokers(c.restClass(all, local.Value), remote)
		c.restClass(all, remote.Value)
	}
}

// restClass returns the KafkaRestClass of a cluster, nil if it is unknown. It reports one that is in another namespace.
func (c *cfk) restClass(all *catalogue, cluster *document.Node) *document.Node {
	ref := cluster.Get("kafkaRestClassRef")
	name, namespace := ref.Get("name"), cmp.Or(ref.Get("namespace"), c.doc.Get("metadata", "namespace")).String()
	if name == nil {
		return nil
	}

	class, elsewhere := all.classes[[2]string{name.Text, namespace}], all.lastNamespace[name.Text]
	if class == nil && plausibleKey(elsewhere) && plausibleKey(namespace) {
		c.addFindingAt(codes.WrongReference, name.At, "the KafkaRestClass "+fieldName(name.Text)+" is in the namespace "+fieldName(elsewhere)+", not in "+fieldName(namespace),
			"Set the namespace of kafkaRestClassRef to "+fieldName(elsewhere)+".")
	}
	return class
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
