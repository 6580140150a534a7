package reader

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// cfk converts a ClusterLink resource to the request that the operator sends. The operator's source is not
// public, so this follows its documentation and the links that it creates. Three things are inferred: how secrets
// become JAAS values and PEM certificates, that filters enable their sync, and that configs override fields.
type cfk struct {
	*draft
	budget    *budget
	doc, spec *document.Node
	mode      link.Mode
	conn      link.ConnectionMode
	// secrets are the Secrets in the same file.
	secrets map[string]secret
}

func (c *cfk) read() {
	for _, name := range []*document.Node{c.doc.Get("metadata", "name"), c.spec.Get("name")} {
		if name.Scalar() {
			c.name(name.Text, name.At)
		}
	}
	if c.resource = c.doc; c.doc != nil {
		c.fields(c.doc, contract.ClusterLink(), "")
	}
	c.modes()
	remote, local := c.spec.Field("sourceKafkaCluster"), c.spec.Field("destinationKafkaCluster")
	if c.mode == link.ModeSource {
		remote, local = local, remote
	}
	if (remote.Value == nil || local.Value == nil) && c.budget.disk.isKustomized() {
		c.addFinding(unreadFinding("the resource names less than two clusters, so it is a Kustomize patch, and the resource that it changes was not read", c.doc.At))
	} else if c.mode != link.ModeSource && remote.Value.Get("bootstrapEndpoint") != nil && local.Value == nil {
		c.addFindingAt(codes.MissingField, c.doc.Field("spec").At, "spec has no destinationKafkaCluster, which the operator requires",
			"Add destinationKafkaCluster with the kafkaRestClassRef of this cluster.")
	}
	c.remote(remote)
	c.LocalCluster = local.Value.Get("clusterID").String()
	c.describeClusters(local, remote)
	c.checkObjectName()
	c.checkNeighbours(local, remote)
	isUnnamed := local.Value != nil && local.Value.Get("kafkaRestClassRef") == nil && local.Value.Get("clusterID") == nil
	if isUnnamed && remote.Value.Get("kafkaRestClassRef") != nil && !c.budget.disk.isKustomized() {
		c.addFindingAt(codes.MissingField, local.At, local.Name+" has no kafkaRestClassRef, through which the operator creates the link",
			"Add kafkaRestClassRef with the KafkaRestClass of this cluster.")
	}
	if c.conn == link.ConnectionOutbound {
		c.checkAddressesDiffer(local, remote)
		c.checkAuthentication(remote)
		c.security("", remote.Value)
		if c.mode != link.ModeDestination {
			c.security("local.", local.Value)
		}
	}
	c.settings("", c.spec, contract.ClusterLink().Field("spec"))
	if f := c.spec.Field("consumerGroupFilters"); f.Value != nil {
		c.put("consumer.offset.sync.enable", "true", f)
	}
	if f := c.spec.Field("aclFilters"); len(f.Value.Each()) > 0 { // observed in a link that the operator created (PSCFK)
		c.put("acl.sync.enable", "true", f)
	}
	c.configs()
	c.mirrors()
}

// describeClusters sets the symbols of the clusters, and reports a KafkaRestClass that stands for two of them. A cluster
// without an id has the symbol of its class, of which the operator asks the id.
func (c *cfk) describeClusters(local, remote document.Field) {
	own, other := c.restClassOf(local.Value), c.restClassOf(remote.Value)
	ownID, otherID := local.Value.Get("clusterID").String(), remote.Value.Get("clusterID").String()
	c.context.Resource = c.doc.Get("metadata", "namespace").String() + "/" + c.doc.Get("metadata", "name").String()
	c.context.Endpoint, c.context.Address = own, symbolOf(exact(c.Request, "bootstrap.servers"))
	if ownID == "" {
		c.context.Intended = own
	}
	if otherID == "" {
		c.context.Other = other
	}

	if own != "" && own == other && ownID != otherID {
		c.addFindingAt(codes.ClustersMixed, remote.Value.Field("kafkaRestClassRef").At,
			remote.Name+" has the same KafkaRestClass as "+local.Name+", but a class belongs to one cluster",
			"Use the KafkaRestClass of each cluster.")
	}
}

// checkAddressesDiffer reports a half that connects to the address of its own cluster. Two clusters of Confluent Cloud can
// share an address.
func (c *cfk) checkAddressesDiffer(local, remote document.Field) {
	f := remote.Value.Field("bootstrapEndpoint")
	address := f.Value.String()
	isShared := strings.Contains(address, ".confluent.cloud")
	if address != "" && address == local.Value.Get("bootstrapEndpoint").String() && !text.Templated(address) && !isShared {
		c.addFindingAt(codes.ClustersMixed, f.At, remote.Name+" has the same bootstrapEndpoint as "+local.Name+", so the link connects to its own cluster",
			"Use the address at which the brokers reach the other cluster.")
	}
}

// objectName matches a name that Kubernetes accepts for a resource: a subdomain of RFC 1123.
var objectName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`)

func (c *cfk) checkObjectName() {
	name := c.doc.Get("metadata", "name")
	if name.String() != "" && kafkaname.IsPlain(name.Text) && !objectName.MatchString(name.Text) && !text.Templated(name.Text) {
		c.addFindingAt(codes.WrongReference, name.At, "metadata.name must consist of small letters, digits, dashes and dots, or Kubernetes rejects the resource",
			"Rename the resource, and put the name of the link in spec.name.")
	}
}

// checkAuthentication reports the blocks of a cluster that don't fit its type of authentication (CRD33).
func (c *cfk) checkAuthentication(cluster document.Field) {
	auth, tls := cluster.Value.Field("authentication"), cluster.Value.Field("tls")
	kind := auth.Value.Get("type").String()
	login := cmp.Or(auth.Value.Get("jaasConfig"), auth.Value.Get("jaasConfigPassThrough"))
	isOff := strings.EqualFold(tls.Value.Get("enabled").String(), "false")
	if c.spec.Get("configs", "security.protocol") != nil || c.budget.disk.isKustomized() {
		return
	}

	switch {
	case kind == "mtls" && (tls.Value == nil || isOff):
		c.addFindingAt(codes.MissingField, auth.At, cluster.Name+" has the authentication mtls, but no TLS", "Add tls with enabled: true and a secretRef.")
	case kind == "mtls" && secretIn(tls.Value) == nil:
		c.addFindingAt(codes.MissingField, tls.At, cluster.Name+" has the authentication mtls, but no certificate", "Add secretRef to tls.")
	case (kind == "mtls" || kind == "none") && login != nil:
		c.addFindingAt(codes.UnusedSetting, login.At, "the authentication "+kind+" uses no JAAS configuration", "Set the type to plain, or remove the configuration.")
	case kind == "oauth" && auth.Value.Get("oauthSettings") == nil && c.spec.Get("configs", "sasl.oauthbearer.token.endpoint.url") == nil:
		c.addFindingAt(codes.MissingField, auth.At, cluster.Name+" has the authentication oauth, but no oauthSettings", "Add oauthSettings, or correct the type.")
	case isOff && secretIn(tls.Value) != nil:
		c.addFindingAt(codes.UnusedSetting, tls.At, cluster.Name+".tls has certificates, but is not enabled", "Set enabled to true, or remove the certificates.")
	}
}

// restClassOf returns a symbol for the KafkaRestClass of a cluster, empty if it names none.
func (c *cfk) restClassOf(cluster *document.Node) string {
	class := cluster.Get("kafkaRestClassRef")
	name := class.Get("name").String()
	if symbolOf(name) == "" {
		return ""
	}
	return "$" + cmp.Or(class.Get("namespace"), c.doc.Get("metadata", "namespace")).String() + "/" + name
}

// modes sets the modes of the link. A plain resource sends no mode.
func (c *cfk) modes() {
	c.mode, c.conn = link.ModeDestination, link.ConnectionOutbound
	initiated := c.spec.Get("sourceInitiatedLink")
	mode, conn := initiated.Field("linkMode"), initiated.Field("connectionMode")
	if f := c.spec.Field("bidirectionalLink"); f.Value != nil { // earlier versions of linkctl convert wrote this field
		c.addFindingAt(codes.UnknownField, f.At, "spec has no field bidirectionalLink", "Use sourceInitiatedLink with linkMode: Bidirectional and the connectionMode.")
		mode, conn = document.Field{At: f.At, Value: &document.Node{Kind: document.TextKind, Text: "Bidirectional", At: f.At}}, f.Value.Field("connectionMode")
	}
	if mode.Value != nil {
		if c.mode = link.Mode(strings.ToUpper(mode.Value.String())); !c.mode.Known() {
			c.mode = "" // the method fields reports the error
			return
		}
		c.put("link.mode", string(c.mode), mode)
		if c.mode == link.ModeDestination {
			c.conn = link.ConnectionInbound
		}
		if c.mode == link.ModeBidirectional && conn.Value != nil {
			c.conn, mode = link.ConnectionMode(strings.ToUpper(conn.Value.String())), conn
		}
		c.put("connection.mode", string(c.conn), mode)
	}
	// The entries of configs override the fields.
	if v := c.spec.Get("configs", "link.mode").String(); v != "" {
		c.mode = link.Mode(strings.TrimSpace(v))
	}
	if v := c.spec.Get("configs", "connection.mode").String(); v != "" {
		c.conn = link.ConnectionMode(strings.TrimSpace(v))
	}
}

func (c *cfk) put(name, value string, from document.Field) *link.Config {
	return c.set(name, value, from.At, from.Value.At)
}

// remote reads the id and the address of the other cluster.
func (c *cfk) remote(f document.Field) {
	n := f.Value
	class := n.Get("kafkaRestClassRef", "name")
	switch id := n.Get("clusterID"); {
	case id.String() != "":
		c.remoteID(c.mode, id.Text, id.At)
	case class.String() != "":
		c.remoteID(c.mode, "${kafkaRestClass:"+class.Text+".status.kafkaClusterID}", class.At)
	}
	if c.mode == link.ModeBidirectional && n != nil && class == nil {
		c.addFindingAt(codes.MissingField, f.At, f.Name+" has no kafkaRestClassRef, which the operator requires for a bidirectional link",
			"Add kafkaRestClassRef with the name of a KafkaRestClass that has the REST address of the other cluster.")
	}
	endpoint := n.Field("bootstrapEndpoint")
	switch {
	case c.conn != link.ConnectionInbound:
		if endpoint.Value.Scalar() {
			c.put("bootstrap.servers", endpoint.Value.Text, endpoint)
		}
	case c.mode != link.ModeBidirectional: // otherwise the operator requires one of the fields
		c.unused(f, "bootstrapEndpoint")
		fallthrough
	default:
		c.unused(f, "authentication")
	}
}

// unused reports settings for the connection to a cluster, because an INBOUND half opens none.
func (d *draft) unused(cluster document.Field, name string) {
	if f := cluster.Value.First().Field(name); f.Value.First() != nil {
		d.addFindingAt(codes.UnusedSetting, f.At, cluster.Name+"."+name+" is not used: the other cluster opens the connection of this half", "")
	}
}

// mechanisms maps a type of authentication to its SASL mechanism. Other types have none.
var mechanisms = map[string]string{"plain": "PLAIN", "oauth": "OAUTHBEARER", "oauthbearer": "OAUTHBEARER"}

// security sets the configs of the connection to a cluster, whose names begin with prefix.
func (c *cfk) security(prefix string, cluster *document.Node) {
	auth, tls := cluster.Field("authentication"), cluster.Field("tls")
	kind := auth.Value.Get("type").String()
	encrypted := tls.Value != nil && !strings.EqualFold(tls.Value.Get("enabled").String(), "false")
	mechanism := mechanisms[strings.ToLower(kind)]
	switch {
	case mechanism != "":
		protocol := "SASL_PLAINTEXT"
		if encrypted {
			protocol = "SASL_SSL"
		}
		c.put(prefix+"security.protocol", protocol, auth)
		c.put(prefix+"sasl.mechanism", mechanism, auth)
		if f := auth.Value.Field("oauthSettings"); kind == "oauth" && f.Value != nil {
			c.put(prefix+"sasl.jaas.config", oauthLogin, f)
		}
		c.settings(prefix, auth.Value, clusterField("authentication"))
	case encrypted:
		c.put(prefix+"security.protocol", "SSL", tls)
	}
	secret := cmp.Or(tls.Value.Get("secretRef"), tls.Value.Get("directoryPathInContainer"))
	if !encrypted || secret.String() == "" {
		return
	}
	certificates := pemFiles
	if !strings.EqualFold(kind, "mtls") && !auth.Value.Get("sslClientAuthentication").IsTrue() {
		certificates = pemFiles[:1]
	}
	for _, f := range certificates {
		store, _, _ := strings.Cut(strings.TrimPrefix(f[0], "ssl."), ".")
		c.put(prefix+"ssl."+store+".type", "PEM", tls)
		c.secret(prefix+f[0], secret, f[1])
	}
	c.settings(prefix, tls.Value, clusterField("tls"))
}

// pemFiles are the configs for certificates, and the files in a Secret that contain them. All but the first one are for
// the client's own certificate.
var pemFiles = [][2]string{
	{"ssl.truststore.certificates", "cacerts.pem"}, {"ssl.keystore.certificate.chain", "fullchain.pem"}, {"ssl.keystore.key", "privkey.pem"},
}

func clusterField(path ...string) *contract.Field {
	return contract.ClusterLink().Field("spec", "sourceKafkaCluster").Field(path...)
}

// oauthLogin stands for the JAAS value that the operator builds from the settings for OAuth.
const oauthLogin = "${secret:oauthSettings}"

// secretIn returns the name of the secret in a block, or that of the folder in the broker.
func secretIn(n *document.Node) *document.Node {
	for _, name := range []string{"secretRef", "directoryPathInContainer"} {
		if ref := n.Get(name); ref.String() != "" {
			return ref
		}
	}
	return nil
}

// settings sets the configs that correspond to single fields of a block, according to the resource's table.
func (c *cfk) settings(prefix string, n *document.Node, f *contract.Field) {
	if n == nil {
		return
	}
	for _, in := range n.Fields {
		known := f.Field(in.Name)
		switch {
		case known == nil || strings.HasSuffix(in.Name, "KafkaCluster"):
		case known.Type == "filters":
			c.filter(known.Config, in)
		case known.Config != "" && in.Value.Scalar():
			c.put(prefix+known.Config, in.Value.Text, in)
		case known.Type == "object":
			if ref := secretIn(in.Value); ref != nil && known.Config != "" {
				c.secret(prefix+known.Config, ref, secretFile(in.Name))
			}
			c.settings(prefix, in.Value, known)
		}
	}
}

func (c *cfk) filter(config string, f document.Field) {
	if f.Value.Kind == document.NullKind {
		return
	}
	if text.Wholly(f.Value.String()) { // a tool fills in the list
		c.put(config, f.Value.Text, f)
		return
	}
	if hidesFilters(document.Member(contract.FilterLists[config], f.Value)) || slices.ContainsFunc(f.Value.Items, isPlaceholder) {
		c.addFinding(unreadFinding("a tool fills in a part of "+f.Name+", so the filters are unknown", f.At))
		return
	}
	list := c.budget.json(document.Object(document.Member(contract.FilterLists[config], f.Value)), false)
	if list == nil {
		c.addFinding(link.Finding{Code: codes.MalformedYAML, Key: config, Offset: f.Value.At, Detail: "aliases make the list too large"})
		return
	}
	c.put(config, contract.FilterWords(list.String(), contract.APIWord), f)
}

func isPlaceholder(n *document.Node) bool { return text.Wholly(n.String()) }

// overlayWord is a pattern for a word which says that a value is replaced.
const overlayWord = `(?i:patch(?:ed)?|overlays?|overrid(?:e|den)|overwrit(?:e|ten)|kustomiz(?:e|ation)|replaced?|placeholder|dummy|injected|filled|(?:un)?set|defined|provided)`

var (
	hasOverlayWord = regexp.MustCompile(`(?:^|[-_ ])` + overlayWord + `(?:$|[-_ A-Z])|[a-z]Overlay`)
	// needsText matches the type and the name of a config that has no default, and can't be empty.
	needsText = regexp.MustCompile(`^(?:class|int|long) |(?:servers|url)$`)
	// plainWords matches a text in capitals, or one that has no other words than these, so that it is no name.
	plainWords = regexp.MustCompile(`^[A-Z_ -]+$|^(?:(?:` + overlayWord + `|(?i:by|in|me|per|to|be|will|from|via|the|an?|each|env|environment|later|value|this|not))[-_ ]?)+$`)
)

// markStandIns finds the values in a folder of Kustomize that only say that an overlay replaces them.
func (c *cfk) markStandIns() {
	for n := range c.doc.Within() {
		if n.Kind == document.TextKind && hasOverlayWord.MatchString(n.Text) && plainWords.MatchString(n.Text) {
			c.leaveToOverlay(n)
		}
	}
	for _, f := range cmp.Or(c.spec.Get("configs"), &document.Node{}).Fields {
		k, known := link.LookupKey(f.Name)
		needsValue := known && (k.Default != "" || needsText.MatchString(string(k.Type)+" "+f.Name))
		if needsValue && f.Value.Kind == document.TextKind && f.Value.Text == "" {
			c.leaveToOverlay(f.Value)
		}
	}
}

// leaveToOverlay makes a placeholder of a value if Kustomize may replace it, and reports whether it has.
func (c *cfk) leaveToOverlay(n *document.Node) bool {
	if !c.budget.disk.isKustomized() {
		return false
	}
	n.Text = "<" + cmp.Or(n.Text, "overlay") + ">"
	c.addFindingAt(codes.NotRead, n.At, "the value is left to an overlay of Kustomize, so it is unknown", "To have it checked, pipe the output of kustomize build to linkctl check -.")
	return true
}

func (c *cfk) configs() {
	for _, f := range cmp.Or(c.spec.Get("configs"), &document.Node{}).Fields {
		out := c.put(f.Name, f.Value.String(), f)
		out.Null = !f.Value.Scalar()
		if f.Value.Kind != document.TextKind && f.Value.Kind != document.NullKind {
			c.noText(out, f, "put it in quotes")
		}
	}
}

func (d *draft) noText(c *link.Config, f document.Field, cure string) {
	d.addFinding(link.Finding{
		Code: codes.WrongType, Pointer: c.ValuePointer(), Key: f.Name, Offset: f.Value.At,
		Detail: "the value is " + f.Value.Kind.String() + ", but must be a string; " + cure,
	})
}

// mirrors keeps the mirror topics, which are created after the link.
func (c *cfk) mirrors() {
	include, _ := link.LookupKey("topic.config.sync.include")
	synced := strings.Split(cmp.Or(exact(c.Request, include.Name), include.Default), ",")
	slices.Sort(synced)
	listed := map[string]bool{}
	for _, n := range cmp.Or(c.spec.Get("mirrorTopics"), &document.Node{}).Items {
		if d := n.Get("direction"); d.String() == "toSource" && c.mode == link.ModeBidirectional {
			c.addFindingAt(codes.NotRead, d.At, "the mirror topic is on the other cluster, so it is not part of this half", "")
			continue
		} else if d.String() == "toSource" {
			c.addFindingAt(codes.WrongType, d.At, "direction is toSource, which the operator accepts only for a bidirectional link", "Remove it, or set sourceInitiatedLink.linkMode to Bidirectional.")
		}
		name := symbolOf(n.Get("name").String())
		if listed[name] {
			c.addFindingAt(codes.MirrorOverTopic, n.At, "an earlier entry of mirrorTopics has the same name", "Remove one of them, or correct the name.")
		}
		listed[name] = name != ""
		if prefix := c.spec.Get("mirrorTopicOptions", "prefix"); prefix.String() != "" && n.Kind == document.MapKind && n.Get("sourceTopicName") == nil {
			c.addFindingAt(codes.MissingField, n.At, "the mirror topic has no sourceTopicName, which it needs on a link with a prefix", "Add sourceTopicName, the topic's name without the prefix.")
		}
		for _, f := range cmp.Or(n.Get("configs"), &document.Node{}).Fields {
			if _, found := slices.BinarySearch(synced, f.Name); found {
				c.addFinding(link.Finding{Code: codes.MirrorSynced, Key: f.Name, Offset: f.At, Detail: f.Name + " is a config that the link copies from the source topic (topic.config.sync.include)"})
			}
		}
		c.MirrorTopics = append(c.MirrorTopics, MirrorTopic{
			Name: n.Get("name").String(), SourceName: n.Get("sourceTopicName").String(), State: n.Get("state").String(), Offset: n.At,
		})
	}
}

// fieldKinds are the kinds of values that a type of field accepts.
var fieldKinds = map[string]document.Kind{"": document.TextKind, "boolean": document.BoolKind, "integer": document.NumberKind, "object": document.MapKind, "map": document.MapKind, "list": document.ListKind, "filters": document.ListKind}

// fields reports differences from the definition of the resource: types and values that Kubernetes
// rejects, missing fields, and unknown fields.
func (c *cfk) fields(n *document.Node, f *contract.Field, path string) {
	if n.Kind == document.NullKind || f.Type == "any" || c.full() || n.Kind == document.TextKind && strings.ContainsAny(n.Text, "{<") {
		return
	}
	isEmpty := n.Text == "" && (f.Type != "" || len(f.Values) > 0 || !f.Limit.Accepts("") || path == "spec.name")
	isVariable := strings.HasSuffix(path, "Endpoint") && strings.Contains(n.Text, "_") && plainWords.MatchString(n.Text) // no host is named so
	if n.Kind == document.TextKind && (isEmpty || isVariable) && c.leaveToOverlay(n) {
		return
	}
	if want := fieldKinds[f.Type]; n.Kind != want {
		cure := "Use " + want.String() + "."
		if want == document.TextKind && n.Scalar() {
			cure = "Put it in quotes."
		}
		c.addFindingAt(codes.WrongType, n.At, path+" is "+n.Kind.String()+", but must be "+want.String(), cure)
		return
	}
	if len(f.Values) > 0 && !slices.Contains(f.Values, n.Text) {
		code := link.Code(codes.WrongType)
		if f.Name == "state" {
			code = codes.MirrorState
		}
		c.addFindingAt(code, n.At, path+" is "+cmp.Or(shorten(n.Text), `""`)+", which the operator does not accept", nameHint(n.Text, f.Values, "Use "+alternatives(f.Values)+"."))
	}
	if f.Type == "" && !f.Limit.Accepts(n.Text) && !text.Templated(n.Text) {
		c.addFindingAt(codes.WrongType, n.At, path+" must be "+f.Limit.Description+", or Kubernetes rejects the resource", "Use "+f.Limit.Description+".")
	}
	switch {
	case f.Type == "filters":
		for _, item := range n.Items {
			c.filterFields(item, f, path+"[]")
		}
	case f.Type == "list":
		for _, item := range n.Items {
			c.fields(item, &contract.Field{Type: "object", Fields: f.Fields}, path+"[]")
		}
	case f.Type == "object":
		c.members(n, f, path)
	case f.Type == "map" && path != "spec.configs": // whose values are configs of the link
		for _, in := range n.Fields {
			c.fields(in.Value, &contract.Field{}, path+"."+fieldName(in.Name))
		}
	}
}

// filterFields reports what the API accepts in a filter, but the resource does not. The rules for requests find the rest.
func (c *cfk) filterFields(n *document.Node, f *contract.Field, path string) {
	for _, in := range n.Fields {
		known, word := f.Field(in.Name), in.Value.String()
		switch {
		case c.full():
			return
		case known == nil && in.Name == contract.TopicTypes:
			c.addFindingAt(codes.UnknownField, in.At, path+" has no field "+in.Name, "Move the filters to spec.configs, as the JSON of their config.")
		case known == nil:
		case known.Type == "object":
			c.filterFields(in.Value, known, path+"."+in.Name)
		case !slices.Contains(known.Values, word):
			if k := slices.IndexFunc(known.Values, func(v string) bool { return contract.SameWord(v, word) }); k >= 0 {
				c.addFindingAt(codes.WrongType, in.Value.At, path+"."+in.Name+" is "+word+", which the resource spells "+known.Values[k], "Use "+known.Values[k]+".")
			}
		}
	}
}

func (c *cfk) members(n *document.Node, f *contract.Field, path string) {
	for _, in := range n.Fields {
		if c.full() {
			return
		}
		inner := strings.TrimPrefix(path+"."+in.Name, ".")
		if known := f.Field(in.Name); known != nil {
			c.fields(in.Value, known, inner)
			continue
		}
		where := cmp.Or(path, "the resource")
		near, place := spelling.Nearest(in.Name, f.Names()...), contract.ClusterLink().Find(in.Name)
		if isKey(in.Name) {
			near, place = "", "spec.configs."+in.Name
		}
		switch {
		case in.Name == "bidirectionalLink": // the method modes reads it
		case near != "":
			c.addUnknownName(codes.UnknownField, in.At, where+" has no known field "+fieldName(in.Name), "", near)
		case place != "":
			c.addFindingAt(codes.UnknownField, in.At, where+" has no field "+fieldName(in.Name)+": it is "+place, "Move it to "+place+".")
		default: // a newer operator may have the field
			c.addFindingAt(codes.NotRead, in.At, where+" has "+fieldName(in.Name)+", which is unknown and was not checked", "")
		}
	}
	for i := range f.Fields {
		if in := &f.Fields[i]; in.Required && n.Get(in.Name) == nil && (path == "" || strings.Contains(path, ".")) && !n.Open { // a patch need not have all fields
			c.addFindingAt(codes.MissingField, n.At, cmp.Or(path, "the resource")+" has no "+in.Name+", which the operator requires", "Add "+in.Name+".")
		}
	}
}

// alternatives lists values as in "a, b or c".
func alternatives(values []string) string {
	last := len(values) - 1
	return strings.TrimPrefix(strings.Join(values[:last], ", ")+" or "+values[last], " or ")
}
