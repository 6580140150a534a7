package reader

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// configuration is the section "configuration" of a plan. The zero value stands for a missing one, as in a state.
type configuration struct {
	// root is nil if no module is shown.
	root *configuredModule
	// providers has the login of each block of Confluent's provider, by its key in provider_config.
	providers map[string]providerLogin
	// common is what all these logins have in common.
	common providerLogin
}

// providerLogin is what a plan shows of the login of a provider.
type providerLogin struct {
	// name tells the placeholders of several blocks apart.
	name               string
	hasOAuth, hasScope bool
	// tokenURL is empty unless it is a constant. Of any other expression, a plan shows only what it refers to.
	tokenURL string
}

// configuredModule is a module in a [configuration]. Resources are named TYPE.NAME.
type configuredModule struct {
	// setFields has the [computedFields] that each resource sets. It is nil if they were not read.
	setFields map[string][]string
	// providerKeys has the key of the provider of each link.
	providerKeys map[string]string
	calls        map[string]*configuredModule
}

// readConfiguration reads the section, which may be nil.
func readConfiguration(n *document.Node) *configuration {
	c := &configuration{root: readConfiguredModule(n.Get("root_module"))}
	for _, f := range cmp.Or(n.Get("provider_config"), &document.Node{}).Fields {
		c.addProvider(f.Name, f.Value)
	}
	return c
}

// addProvider adds a member of provider_config, if it is a block of Confluent's provider.
func (c *configuration) addProvider(key string, n *document.Node) {
	isConfluent := n.Get("name").String() == "confluent" || strings.HasSuffix(n.Get("full_name").String(), "confluentinc/confluent")
	isInherited := n.Get("module_address") != nil && n.Get("expressions") == nil // the module only declares it
	if !isConfluent || isInherited {
		return
	}

	oauth := n.Get("expressions", "oauth").First()
	login := providerLogin{
		name:     variableFor(key),
		hasOAuth: oauth != nil,
		hasScope: oauth.Get("oauth_external_token_scope") != nil,
		tokenURL: oauth.Get("oauth_external_token_url", "constant_value").String(),
	}
	if c.providers == nil {
		c.providers = map[string]providerLogin{}
		c.common = login
	}
	c.providers[key] = login

	c.common.hasOAuth = c.common.hasOAuth && login.hasOAuth
	c.common.hasScope = c.common.hasScope && login.hasScope
	if c.common.tokenURL != login.tokenURL {
		c.common.tokenURL = ""
	}
}

// providerOf returns the provider of a link's resource. If the plan does not show which block that is, the result has
// what all blocks have in common.
func (c *configuration) providerOf(resource *document.Node) provider {
	if m, name := c.root.moduleOf(resource.Get("address").String()); m != nil {
		if login, isShown := c.providers[m.providerKeys[name]]; isShown {
			return login.provider()
		}
	}
	return c.common.provider()
}

// provider returns a provider with this login. The parts of sasl.jaas.config, which is a secret, are placeholders.
func (l providerLogin) provider() provider {
	if !l.hasOAuth {
		return provider{}
	}

	placeholder := func(name string) string { // it matches planReference
		return "${" + linkResource + "." + l.name + "." + strings.TrimPrefix(name, "oauth_external_") + "}"
	}
	oauth := document.Members("oauth_external_token_url", cmp.Or(l.tokenURL, placeholder("oauth_external_token_url")))
	names := []string{"oauth_external_client_id", "oauth_external_client_secret", "oauth_identity_pool_id"}
	if l.hasScope {
		names = append(names, "oauth_external_token_scope")
	}
	for _, name := range names {
		oauth.Put(name, document.TextNode(placeholder(name)))
	}
	return provider{settings: document.Members("oauth", oauth)}
}

func newConfiguredModule() *configuredModule {
	return &configuredModule{providerKeys: map[string]string{}, calls: map[string]*configuredModule{}}
}

// readConfiguredModule returns nil for a missing module.
func readConfiguredModule(n *document.Node) *configuredModule {
	if n == nil {
		return nil
	}

	m := newConfiguredModule()
	m.setFields = map[string][]string{}
	for _, r := range n.Get("resources").Each() {
		if r.Get("mode").String() != "data" {
			m.setFields[r.Get("type").String()+"."+r.Get("name").String()] = setFields(r)
		}
		m.addProviderKey(r)
	}
	if calls := n.Get("module_calls"); calls != nil {
		for _, call := range calls.Fields {
			m.calls[call.Name] = readConfiguredModule(call.Value.Get("module"))
		}
	}
	return m
}

// addProviderKey records the provider of a resource, if it is a link.
func (m *configuredModule) addProviderKey(resource *document.Node) {
	if resource.Get("type").String() == linkResource && resource.Get("mode").String() != "data" {
		m.providerKeys[linkResource+"."+resource.Get("name").String()] = resource.Get("provider_config_key").String()
	}
}

// instanceKey matches the key of a count or a for_each in an address.
var instanceKey = regexp.MustCompile(`\[(?:\d+|"(?:[^"\\]|\\.)*")\]`)

// moduleOf returns the module and the name of a resource, for an address such as module.dr["eu"].TYPE.NAME[0]. The module
// is nil if the configuration lacks it.
func (m *configuredModule) moduleOf(address string) (_ *configuredModule, name string) {
	address = instanceKey.ReplaceAllString(address, "")
	for m != nil {
		rest, isInCall := strings.CutPrefix(address, "module.")
		if !isInCall {
			break
		}
		var call string
		call, address, _ = strings.Cut(rest, ".")
		m = m.calls[call]
	}
	return m, address
}
