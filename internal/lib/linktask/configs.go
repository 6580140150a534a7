package linktask

import (
	"math"
	"strconv"
	"strings"
)

// TopicConfigs are the configs of a topic.
type TopicConfigs struct {
	// Set has those that are set on the topic. Defaults has the values that apply without that, as far as they are known.
	Set, Defaults map[string]string
}

// covers has the configs by which a topic deletes, rejects or changes records. Each function reports whether a topic
// with the value here keeps all that one with the value of the source does.
var covers = map[string]func(here, source string) bool{
	"retention.ms":                    isAtLeast,
	"retention.bytes":                 isAtLeast,
	"delete.retention.ms":             isAtLeast,
	"min.compaction.lag.ms":           isAtLeast,
	"max.message.bytes":               isAtLeast,
	"message.timestamp.before.max.ms": isAtLeast,
	"message.timestamp.after.max.ms":  isAtLeast,
	"message.timestamp.type":          strings.EqualFold,
	"cleanup.policy":                  strings.EqualFold,
}

// isAtLeast compares two limits, of which a negative one means none.
func isAtLeast(here, source string) bool {
	parse := func(text string) (int64, bool) {
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		if n < 0 {
			n = math.MaxInt64
		}
		return n, err == nil
	}
	a, okA := parse(here)
	b, okB := parse(source)
	return okA && okB && a >= b || here == source
}

// Configs returns the changes that give a mirror topic the included configs of its source. Nil removes one.
//
// A default of the source is set on the mirror topic too, unless the default here is known to keep as many records.
func (r *Rules) Configs(source, local TopicConfigs) (changes map[string]*string) {
	for _, name := range r.configs {
		want, wanted := source.Set[name]
		if inherited, ok := source.Defaults[name]; ok && !wanted && covers[name] != nil {
			here, known := local.Defaults[name]
			want, wanted = inherited, !known || !covers[name](here, inherited)
		}

		have, set := local.Set[name]
		if set == wanted && (!set || have == want) {
			continue
		}
		if changes == nil {
			changes = map[string]*string{}
		}
		changes[name] = nil
		if wanted {
			changes[name] = new(want)
		}
	}
	return changes
}
