package validate

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file keeps the config providers of a comparison together with the values that refer to them.

// isProviderConfig reports whether a config is the list of providers, or a setting of one. The settings of the provider
// "clusterlink" are the service's own.
func isProviderConfig(name string) bool {
	return name == "config.providers" || strings.HasPrefix(name, "config.providers.") && !strings.HasPrefix(name, "config.providers.clusterlink.")
}

// wantsReference reports whether the wanted value of a config refers to a provider.
func (c *configComparison) wantsReference(name string) bool {
	wanted := c.wanted[name]
	return wanted != nil && providerReference.MatchString(wanted.Value.Reveal())
}

// withoutReferences returns a wanted value without the references that the brokers will resolve, so that only
// placeholders remain. They resolve none in the configs of providers, nor in those that identify a link.
func (c *configComparison) withoutReferences(name, value string) string {
	if isProviderConfig(name) || name == keyNames[kLinkMode] || name == keyNames[kConnectionMode] || name == keyNames[kPrefix] {
		return value
	}
	return providerReference.ReplaceAllStringFunc(value, func(reference string) string {
		provider, _, _ := strings.Cut(strings.TrimPrefix(reference, "${"), ":")
		hasPlaceholder := strings.ContainsAny(reference[len("${"):], "${<") // in its path or its key
		if hasPlaceholder || !c.hasProvider(provider) {
			return reference
		}
		return ""
	})
}

// hasProvider reports whether the link is to have a provider. The existing list is a secret, so a class stands for it.
func (c *configComparison) hasProvider(name string) bool {
	if c.opts.Partial && c.wanted[keyNames[kProviders]] == nil {
		return c.linkHas(keyNames[kProviders]) && c.linkHas("config.providers."+name+".class")
	}
	return c.providers[name]
}

// linkHas reports whether a request has set a config of the existing link.
func (c *configComparison) linkHas(name string) bool {
	return c.existing[name] != nil && isSet(c.existing[name])
}

// mayUseProviders reports whether the wanted or the existing value of a config may refer to a provider. Any secret of a
// link with providers may.
func (c *configComparison) mayUseProviders(name string) bool {
	value, readable := c.existingValue(name)
	isHiddenSecret := !readable && connectionPartOf(name).name != "" && c.linkHas(name)
	return c.wantsReference(name) || providerReference.MatchString(value) || isHiddenSecret && c.linkHas(keyNames[kProviders])
}

// holdsProvidersBack reports whether the providers must stay while a config keeps its value. The wanted value of a secret
// may be meant to refer to one, even if it is misspelt or a placeholder.
func (c *configComparison) holdsProvidersBack(cause string) bool {
	key, _ := keyOrZero(cause)
	return c.mayUseProviders(cause) || key.Sensitive && connectionPartOf(cause).name != "" && !c.withheldResets[cause]
}

// needsProvider reports whether a config can't get its wanted value while cause, a config of the providers, keeps its own.
func (c *configComparison) needsProvider(name, cause string) bool {
	return isProviderConfig(cause) && (isProviderConfig(name) || c.wantsReference(name))
}

// wantedProviders returns the names in the wanted list of providers.
func (c *configComparison) wantedProviders() map[string]bool {
	names := map[string]bool{}
	if list := c.wanted[keyNames[kProviders]]; list != nil {
		for name := range text.Items(list.Value.Reveal(), true) {
			names[name] = true
		}
	}
	return names
}

// sendsProviders reports whether the changes have a config of the providers, or need a hidden one. They need it if they
// change the connection to the other cluster, or send a reference, perhaps in a secret of the local connection.
func (c *configComparison) sendsProviders(changes []link.ConfigChange, changesConnection map[bool]bool) bool {
	sent := namesOf(changes)
	for name := range c.wanted {
		if changesConnection[true] && connectionPartOf(name).isLocal {
			sent = append(sent, name)
		}
	}
	hasHidden := slices.ContainsFunc(namesOf(c.Hidden), isProviderConfig)
	return slices.ContainsFunc(namesOf(changes), isProviderConfig) ||
		hasHidden && (changesConnection[false] || slices.ContainsFunc(sent, c.wantsReference))
}
