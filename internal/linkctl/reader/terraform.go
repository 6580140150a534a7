package reader

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

func isJSON(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(bytes.TrimPrefix(data, []byte(plaintext.Mark)), " \t\r\n"), []byte("{"))
}

// terraform turns one confluent_cluster_link into the provider's request (TF resource_cluster_link.go).
type terraform struct {
	*draft
	n        *document.Node
	provider provider
	budget   *budget
	mode     link.Mode
	conn     link.ConnectionMode
}

// provider is what a module says about the provider: the block with its own settings, nil if there is none, and the version
// that the module uses, empty if it is unknown.
type provider struct {
	settings *document.Node
	version  string
}

// require sets the version of the provider from a block of the type terraform, in which the provider may have another name.
func (p *provider) require(block *document.Node) {
	for _, f := range cmp.Or(block.Get("required_providers").First(), &document.Node{}).Fields {
		if source := f.Value.Get("source").String(); p.version == "" && (source == "" && f.Name == "confluent" || strings.HasSuffix(source, "confluentinc/confluent")) {
			p.version = f.Value.Get("version").String()
		}
	}
}

func (t *terraform) read() {
	t.Start = t.n.At
	t.context.Declared = true
	t.block = t.n
	if name := t.n.Get("link_name"); name.Scalar() {
		t.name(name.Text, name.At)
	}
	mode, conn := t.text("link_mode", string(link.ModeDestination)), t.text("connection_mode", string(link.ConnectionOutbound))
	t.mode, t.conn = link.Mode(mode.Value.Text), link.ConnectionMode(conn.Value.Text)
	t.add("link.mode", mode.Value.Text, mode.At, mode.Value.At)
	t.add("connection.mode", conn.Value.Text, conn.At, conn.Value.At)
	if strings.Contains(mode.Value.Text, "${") {
		if t.n.Get("remote_kafka_cluster") == nil || t.n.Get("source_kafka_cluster") != nil { // which of the clusters is the other one?
			t.addFinding(unreadFinding("link_mode is a variable without a value, so the other settings of the provider are unknown", mode.At))
			t.config()
			return
		}
		t.mode = link.ModeBidirectional // no other link has this block
	}
	t.fields()
	other, own := clusterBlocks(t.mode)
	remote, local := t.n.Field(other), t.n.Field(own)
	outbound := t.conn != link.ConnectionInbound
	if strings.Contains(string(t.conn), "${") { // only this half of a link has credentials
		outbound = remote.Value.First().Get("credentials") != nil || t.mode == link.ModeSource
	}
	if t.mode == link.ModeBidirectional && outbound {
		t.add("remote.link.connection.mode", string(link.ConnectionInbound), mode.At, mode.Value.At)
	}
	t.remote(remote, outbound)
	t.checkRequired(remote, local, outbound)
	t.LocalCluster = local.Value.First().Get("id").String()
	switch {
	case outbound:
		t.credentials("", remote)
		if t.mode == link.ModeSource || t.mode == link.ModeBidirectional {
			t.credentials("local.", local)
		}
	case t.mode == link.ModeSource: // the provider refuses them (TF:944)
		t.unused(local, "credentials")
	default:
		t.unused(remote, "credentials")
	}
	t.config()
}

// text returns a field with a text, or one in the place of the resource.
func (t *terraform) text(name, otherwise string) document.Field {
	if f := t.n.Field(name); f.Value.Scalar() {
		return f
	}
	return document.Field{At: t.n.At, Value: &document.Node{Text: otherwise, At: t.n.At}}
}

func clusterBlocks(m link.Mode) (remote, local string) {
	side, known := sides[m]
	if !known {
		side = sides[link.ModeDestination]
	}
	return side.remote + "_kafka_cluster", side.local + "_kafka_cluster"
}

func (t *terraform) remote(f document.Field, outbound bool) {
	n := f.Value.First()
	if id := n.Get("id"); id.Scalar() {
		t.remoteID(t.mode, id.Text, id.At)
	}
	endpoint := n.Field("bootstrap_endpoint")
	if endpoint.Value != nil {
		t.add("bootstrap.servers", endpoint.Value.String(), endpoint.At, endpoint.Value.At)
	} else if outbound {
		// The provider sends it even if it has none.
		at := cmp.Or(f.At, t.n.At)
		t.add("bootstrap.servers", "", at, at)
		if rest := n.Field("rest_endpoint"); rest.Value != nil && !t.planned {
			t.addFindingAt(codes.UnusedSetting, rest.At, f.Name+".rest_endpoint is the address where the provider calls the API, not the one to which the link connects",
				"Set bootstrap_endpoint to the address of the brokers.")
		}
	}
}

// checkRequired reports the missing fields that the provider requires (TF:904-963): it calls the
// API of the one cluster, and the link connects to the other.
func (t *terraform) checkRequired(remote, local document.Field, outbound bool) {
	if t.planned {
		return
	}
	t.missingFields(local, "rest_endpoint", "credentials") // the provider does not use its own kafka_api_key for a link
	if other, own := clusterBlocks(t.mode); local.Value == nil && remote.Value != nil {
		t.addFindingAt(codes.MissingField, t.n.At, "the resource has "+other+", but no "+own+", which the provider requires",
			"Add "+own+" with the id, rest_endpoint and credentials of the cluster that gets the link.")
	}
	if outbound {
		t.missingFields(remote, "credentials")
	} else if t.mode != link.ModeSource {
		t.missingFields(remote, "bootstrap_endpoint")
	}
}

// missingFields notes which fields the block of a cluster has not. An identity pool stands in the place of
// credentials, and without any block somebody else fills it in, as in what [Write] makes.
func (t *terraform) missingFields(f document.Field, fields ...string) {
	n := f.Value.First()
	missing := slices.DeleteFunc(fields, func(name string) bool {
		return n == nil || n.Get(name) != nil || name == "credentials" && t.provider.settings.Get("oauth") != nil
	})
	if len(missing) > 0 {
		t.addFindingAt(codes.MissingField, f.At, f.Name+" has no "+strings.Join(missing, " and no ")+", which the provider requires",
			"Add "+strings.Join(missing, " and ")+" to "+f.Name+".")
	}
}

// credentials writes how a cluster is connected to, under names that begin with prefix.
func (t *terraform) credentials(prefix string, cluster document.Field) {
	n := cluster.Value.First()
	c := n.Field("credentials")
	switch key := c.Value.First(); {
	case key != nil:
		t.add(prefix+"security.protocol", "SASL_SSL", c.At, c.At)
		t.add(prefix+"sasl.mechanism", "PLAIN", c.At, c.At)
		t.add(prefix+"sasl.jaas.config", contract.PlainLogin(key.Get("key").String(), key.Get("secret").String()), c.At, cmp.Or(key.Get("secret").Place(), c.At))
	case t.provider.settings.Get("oauth") != nil && cluster.Value != nil:
		t.bearer(prefix, n)
	}
}

// bearer writes the settings of an identity pool (TF:569-590, 627-630).
func (t *terraform) bearer(prefix string, cluster *document.Node) {
	o := t.provider.settings.Get("oauth").First()
	at := cmp.Or(o.At, cluster.At) // the block of a plan has no place
	jaas := contract.BearerModule + " required"
	for _, option := range [][2]string{
		{"clientId", o.Get("oauth_external_client_id").String()},
		{"scope", o.Get("oauth_external_token_scope").String()},
		{"clientSecret", o.Get("oauth_external_client_secret").String()},
		{"extension_logicalCluster", cluster.Get("id").String()},
		{"extension_identityPoolId", o.Get("oauth_identity_pool_id").String()},
	} {
		if name, text := option[0], option[1]; text != "" && t.budget.use(len(text)) {
			jaas += " " + name + "='" + text + "'"
		}
	}
	if t.budget.spent() {
		t.addFinding(t.budget.tooMuch(at))
		return
	}
	t.add(prefix+"security.protocol", "SASL_SSL", at, at)
	t.add(prefix+"sasl.mechanism", "OAUTHBEARER", at, at)
	url := o.Get("oauth_external_token_url")
	t.add(prefix+"sasl.oauthbearer.token.endpoint.url", url.String(), at, cmp.Or(url.Place(), at))
	t.add(prefix+"sasl.login.callback.handler.class", contract.BearerLogin, at, at)
	t.add(prefix+"sasl.jaas.config", jaas+";", at, at)
}

// config reads the free settings. Which wins over one of the provider's own is not published: both are sent.
func (t *terraform) config() {
	f := t.n.Field("config")
	if f.Value == nil {
		return
	}
	if f.Value.Kind != document.MapKind || f.Value.Open {
		unread := unreadFinding("config contains an expression, so its settings are unknown", f.At)
		if t.planned {
			unread.Detail = "the plan does not show config, so its settings are unknown"
			unread.Cure = "Pass the .tf files instead."
		}
		t.addFinding(unread)
	}
	for _, f := range f.Value.Fields {
		_, made := t.index[f.Name]
		value := f.Value.String()
		if f.Value.Kind == document.NumberKind {
			value = decimal(value)
		}
		c := t.add(f.Name, value, f.At, f.Value.At)
		c.Null = f.Value.Kind == document.NullKind
		if known := contract.TerraformConfigs().Field(f.Name); known != nil {
			t.newer(f, known)
		} else if isKey(f.Name) && !t.planned {
			cure := "Remove it here, and set it through the API when the link exists."
			if made {
				cure = t.derivedHint(f.Name, value)
			}
			t.addFinding(link.Finding{
				Code: codes.FixedByTool, Pointer: c.NamePointer(), Key: f.Name, Offset: f.At, Detail: "the provider does not accept " + f.Name + " in config", Cure: cure,
			})
		}
		if f.Value.Kind == document.MapKind || f.Value.Kind == document.ListKind {
			t.noText(c, f, "jsonencode makes one")
		}
	}
}

// derivedHint returns the hint for an entry of config that the provider sends by itself. Removing a mode is not enough
// if the resource's own field says otherwise.
func (t *terraform) derivedHint(key, value string) string {
	field, current, isMode := "link_mode", string(t.mode), link.Mode(value).Known()
	if key == "connection.mode" {
		field, current, isMode = "connection_mode", string(t.conn), link.ConnectionMode(value).Known()
	}

	switch {
	case key != "link.mode" && key != "connection.mode", value == current:
		return "Remove it: the provider derives it from the other fields of the resource."
	case !isMode:
		return "Remove it here, and set " + field + " in the resource instead."
	}
	return "Remove it here, and set " + field + ` = "` + value + `" in the resource instead.`
}

// newer reports a field that the required version of the provider lacks.
func (t *terraform) newer(f document.Field, known *contract.Field) {
	if known.Since != "" && !contract.Allows(t.provider.version, known.Since) {
		t.addFindingAt(codes.ToolTooOld, f.At, "the provider has "+known.Name+" since version "+known.Since+", but version "+shorten(t.provider.version)+" is required",
			"Require version "+known.Since+" of the provider or a newer one.")
	}
}

// fields reports fields that the provider does not know or does not accept together, fields that are
// there twice, and clusters of another mode.
func (t *terraform) fields() {
	if !t.planned {
		t.members(t.n, contract.TerraformLink(), "the resource")
		t.checkSchema(t.n, t.n.At, contract.TerraformLink(), "the resource")
	}
	seen := map[string]bool{}
	remote, local := clusterBlocks(t.mode)
	for _, f := range t.n.Fields {
		if known := contract.TerraformLink().Field(f.Name); known != nil {
			t.newer(f, known)
		}
		cluster := f.Value.First()
		if !strings.HasSuffix(f.Name, "_kafka_cluster") || cluster == nil || cluster.Kind == document.NullKind {
			continue
		}
		switch {
		case seen[f.Name]:
			t.addFindingAt(codes.DuplicateMember, f.At, f.Name+" is given more than once; the last one counts", "")
		case t.mode.Known() && f.Name != remote && f.Name != local:
			t.addFindingAt(codes.UnusedSetting, f.At, f.Name+" has no effect on a link of mode "+string(t.mode),
				"Use "+remote+" for the other cluster and "+local+" for this one, or set link_mode to the mode that it is for.")
		}
		seen[f.Name] = true
		if rest := cluster.Field("rest_endpoint"); rest.Value != nil && cluster.Get("bootstrap_endpoint") != nil && !t.planned {
			t.addFindingAt(codes.UnusedSetting, rest.At, f.Name+" has both rest_endpoint and bootstrap_endpoint, but the provider accepts only one of them",
				"Keep bootstrap_endpoint for the cluster to which the link connects, and rest_endpoint for the one on which it is created.")
		}
	}
}

// members reports the fields of a block that are not in the provider's table.
func (d *draft) members(n *document.Node, block *contract.Field, where string) {
	for _, f := range n.Fields {
		known := block.Field(f.Name)
		switch inner := f.Value.First(); {
		case d.full():
			return
		case known != nil && known.Type == "object" && inner != nil && inner.Kind == document.MapKind:
			d.members(inner, known, strings.TrimPrefix(where+"."+f.Name, "the resource."))
		case known == nil:
			d.addUnknownName(codes.UnknownField, f.At, where+" has no known field "+fieldName(f.Name), "", meantField(f.Name, block))
		}
	}
}

// meantField returns the field of a block that a name is or probably stands for, empty if there is none.
func meantField(name string, block *contract.Field) string {
	for _, meant := range []string{name, contract.TerraformSlips[name]} {
		if block.Field(meant) != nil {
			return meant
		}
	}
	return spelling.Nearest(name, block.Names()...)
}

// checkSchema reports the required fields that a block at this offset lacks, and the values that the provider rejects.
func (d *draft) checkSchema(n *document.Node, at link.Offset, block *contract.Field, where string) {
	for i := range block.Fields {
		known := &block.Fields[i]
		f, path := n.Field(known.Name), strings.TrimPrefix(where+"."+known.Name, "the resource.")
		isMisspelt := func(f document.Field) bool { return f.Name != known.Name && meantField(f.Name, block) == known.Name }
		switch value := f.Value.First(); {
		case value == nil && known.Required && !slices.ContainsFunc(n.Fields, isMisspelt):
			d.addFindingAt(codes.MissingField, at, where+" has no "+known.Name+", which the provider requires", "Add "+known.Name+".")
		case value == nil:
		case known.Type == "object" && value.Kind == document.MapKind:
			d.checkSchema(value, f.At, known, path)
		case !value.Scalar() || known.Limit.Accepts(value.Text) || text.Templated(value.Text):
		case value.Text == "":
			d.addFindingAt(codes.MissingField, f.At, path+" is empty, which the provider rejects", "Set it to "+string(known.Meaning)+".")
		default:
			d.addFindingAt(codes.WrongReference, f.At, path+" must be "+known.Limit.Description+", or the provider rejects it", "Set it to "+string(known.Meaning)+".")
		}
	}
}
