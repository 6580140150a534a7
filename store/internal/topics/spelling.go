package topics

import (
	"slices"
	"strings"
)

// OtherSpellings returns the other spellings of a topic's name. Their number doubles with each dot or underscore. So once
// there are more than most, it continues only with the beginnings for which occurs returns true.
func OtherSpellings(topic string, most int, occurs func(prefix string) (bool, error)) ([]string, error) {
	if !strings.ContainsAny(topic, "._") {
		return nil, nil
	}

	spellings := []string{""}
	for rest := topic; ; {
		i := strings.IndexAny(rest, "._")
		if i < 0 {
			for k := range spellings {
				spellings[k] += rest
			}
			return slices.DeleteFunc(spellings, func(name string) bool { return name == topic }), nil
		}

		longer := make([]string, 0, 2*len(spellings))
		for _, prefix := range spellings {
			longer = append(longer, prefix+rest[:i]+".", prefix+rest[:i]+"_")
		}
		spellings, rest = longer, rest[i+1:]
		if len(longer) <= most {
			continue
		}

		spellings = longer[:0]
		for _, prefix := range longer {
			found, err := occurs(prefix)
			if err != nil {
				return nil, err
			}
			if found {
				spellings = append(spellings, prefix)
			}
		}
	}
}
