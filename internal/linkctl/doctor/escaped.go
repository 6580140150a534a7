package doctor

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// In Terraform, $${x} stands for the literal text ${x}, which the rules of package validate would mistake for a
// placeholder. So such a value is masked before the rules see it: $, { and } are replaced by Unicode characters for
// private use.

var (
	escapedReference = regexp.MustCompile(`\$\{[^{}"]*\}`)
	masks            = strings.NewReplacer("$", "\ue000", "{", "\ue001", "}", "\ue002")
	unmasks          = strings.NewReplacer("\ue000", "$", "\ue001", "{", "\ue002", "}")
)

func mask(value string) string { return escapedReference.ReplaceAllStringFunc(value, masks.Replace) }

// masked returns a value of a definition as the rules must see it: masked if it is an escaped literal, and otherwise
// unchanged.
func masked(item *reader.Item, value string) string {
	if item.IsEscaped(value) {
		return mask(value)
	}
	return value
}

// maskedConfigs returns copies of the listed and the wanted configs of a link, with escaped literals masked in both, so
// that they can be compared.
func maskedConfigs(listed []link.LinkConfigData, item *reader.Item) ([]link.LinkConfigData, *link.CreateRequest) {
	listed, wanted := slices.Clone(listed), item.Request.Clone()
	for i := range wanted.Configs {
		c := &wanted.Configs[i]
		if !item.IsEscaped(c.Value.Reveal()) {
			continue
		}
		c.Value = link.NewSecret(mask(c.Value.Reveal()))
		for j := range listed {
			if d := &listed[j]; d.Name == c.Name && d.Value != nil {
				d.Value = new(mask(*d.Value))
			}
		}
	}
	return listed, wanted
}

// unmask restores the values of changes that a comparison of masked configs has found.
func unmask(item *reader.Item, changes []link.ConfigChange) {
	for i := range changes {
		if wanted, _ := item.Request.Value(changes[i].Name); item.IsEscaped(wanted) {
			changes[i].Value = link.NewSecret(unmasks.Replace(changes[i].Value.Reveal()))
		}
	}
}
