package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// This file applies Terraform's ignore_changes to the configs of an existing link.

const isIgnored = "it is in Terraform's ignore_changes"

// withoutIgnored returns a definition without its ignored configs, and without the configs that work only with the
// wanted value of one. It adds a remark for each of them that may differ from the listed configs.
func (p *planner) withoutIgnored(item *reader.Item, existing []link.LinkConfigData) *reader.Item {
	ignored := item.Context().IgnoredConfigs
	if len(ignored) == 0 {
		return item
	}

	var reasons map[string]string
	if len(existing) > 0 {
		reasons = reasonsToKeep(item, existing)
	}
	for _, c := range setConfigsOf(item.Request.Configs) {
		if why := reasons[c.Name]; why != "" {
			p.add(codeNotCompared, validate.SeverityInfo, item.Name, "", shownName(c.Name)+" stays as it is: "+why, "")
		}
	}

	rest := *item
	rest.Request = item.Request.Clone()
	rest.Request.Configs = slices.DeleteFunc(rest.Request.Configs, func(c link.Config) bool {
		return reasons[c.Name] != "" || slices.Contains(ignored, c.Name)
	})
	return &rest
}

// reasonsToKeep returns a reason for each config that may differ, but is ignored or works only with such a config.
func reasonsToKeep(item *reader.Item, existing []link.LinkConfigData) map[string]string {
	existing, wanted := maskedConfigs(existing, item)
	ignored, reasons := item.Context().IgnoredConfigs, map[string]string{}
	keepFor := func(name, cause string) {
		reasons[name] = "it works only with " + shownName(cause) + ", which stays because of Terraform's ignore_changes"
	}

	// A comparison shows what waits for a placeholder. So only the ignored configs get one.
	var pairs, kept, unresolvedSecrets []string
	for _, c := range setConfigsOf(wanted.Configs) {
		switch value := c.Value.Reveal(); {
		case slices.Contains(ignored, c.Name) && mayDiffer(existing, c.Name, value):
			reasons[c.Name] = isIgnored
			kept = append(kept, c.Name)
			pairs = append(pairs, c.Name, "${ignored}")
		case !text.Unresolved(value):
			pairs = append(pairs, c.Name, value)
		case isSecret(c.Name):
			unresolvedSecrets = append(unresolvedSecrets, c.Name)
		}
	}

	d := validate.Compare(existing, link.NewCreateRequest(pairs...), &validate.CompareOptions{Partial: true})
	for name, cause := range d.WaitsFor {
		for d.WaitsFor[cause] != "" { // it ends, because a cause was withheld before the config that waits for it
			cause = d.WaitsFor[cause]
		}
		if reasons[cause] == isIgnored {
			keepFor(name, cause)
		}
	}
	for _, name := range unresolvedSecrets {
		if i := slices.IndexFunc(kept, func(cause string) bool { return shareConnection(name, cause) }); i >= 0 {
			keepFor(name, kept[i])
		}
	}
	return reasons
}

// mayDiffer reports whether a link may have another value for a config. As in [compareForPlan], an address that is an
// expression does not count.
func mayDiffer(existing []link.LinkConfigData, name, value string) bool {
	if text.Unresolved(value) {
		return name != "bootstrap.servers"
	}
	d := compareForPlan(existing, link.NewCreateRequest(name, value))
	return len(d.Set)+len(d.Fixed)+len(d.Hidden)+len(d.Unresolved)+len(d.Invalid) > 0
}

func shareConnection(a, b string) bool {
	return isOfConnection(a) && isOfConnection(b) && strings.HasPrefix(a, "local.") == strings.HasPrefix(b, "local.")
}

// prefixOf returns the prefix that the link of a definition gives to new mirror topics.
func (p *planner) prefixOf(item *reader.Item) string {
	wanted, _ := item.Request.Value(prefixKey)
	if p.health[item.Name] == nil || !slices.Contains(item.Context().IgnoredConfigs, prefixKey) {
		return wanted
	}

	existing, _ := p.configsOf(item.Name)
	if len(existing) == 0 {
		return wanted
	}
	for _, d := range existing {
		if d.Name == prefixKey && d.Value != nil {
			return *d.Value
		}
	}
	return ""
}
