package doctor

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
)

// Terraform's $${x} stands for the text ${x}, which the rules would take for a placeholder. So they get such a value
// with masks, characters for private use, in the place of those signs.

var (
	escapedReference = regexp.MustCompile(`\$\{[^{}"]*\}`)
	masks            = strings.NewReplacer("$", "\ue000", "{", "\ue001", "}", "\ue002")
	unmasks          = strings.NewReplacer("\ue000", "$", "\ue001", "{", "\ue002", "}")
)

func mask(value string) string { return escapedReference.ReplaceAllStringFunc(value, masks.Replace) }

// masked returns a wanted value of a definition for the rules.
func masked(item *reader.Item, value string) string {
	if item.IsEscaped(value) {
		return mask(value)
	}
	return value
}

// maskedConfigs returns the listed and the wanted configs of a link for a comparison.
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
