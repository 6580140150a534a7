package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func prefixEntry(name, filterType string) string {
	return strings.Replace(namedEntry(name, filterType), "LITERAL", "PREFIXED", 1)
}

func excludeErrors(opts *Options, configs ...string) Problems {
	return withCode(Create(link.NewCreateRequest(dest(configs...)...), opts), "filter-copies-excluded")
}

func TestAnExcludeThatLetsItsTopicsThroughIsAnError(t *testing.T) {
	for name, c := range map[string]struct {
		entries []string
		copied  string
	}{
		"a glob":               {[]string{includingAll, namedEntry("pii.*", "EXCLUDE")}, "pii.orders"},
		"a glob as a prefix":   {[]string{includingAll, prefixEntry("pii.*", "EXCLUDE")}, "pii.orders"},
		"a star as a prefix":   {[]string{namedEntry("a", "INCLUDE"), prefixEntry("*", "EXCLUDE")}, "a"},
		"an expression":        {[]string{namedEntry("pii-cards", "INCLUDE"), namedEntry("^pii-.*$", "EXCLUDE")}, "pii-cards"},
		"an escaped dot":       {[]string{prefixEntry("pii.c", "INCLUDE"), namedEntry(`pii\..+`, "EXCLUDE")}, "pii.c"},
		"an ending":            {[]string{prefixEntry("shop.", "INCLUDE"), namedEntry("*.pii", "EXCLUDE")}, "shop.orders.pii"},
		"a middle":             {[]string{namedEntry("top-audit-1", "INCLUDE"), namedEntry(".*audit.*", "EXCLUDE")}, "top-audit-1"},
		"one character":        {[]string{includingAll, namedEntry("pii-?", "EXCLUDE")}, "pii-orders"},
		"a list":               {[]string{prefixEntry("s", "INCLUDE"), namedEntry("cards, ssn", "EXCLUDE")}, "ssn"},
		"alternatives":         {[]string{prefixEntry("pii.s", "INCLUDE"), namedEntry("pii.(cards|ssn)", "EXCLUDE")}, "pii.ssn"},
		"a space at the end":   {[]string{includingAll, namedEntry("cards ", "EXCLUDE")}, "cards"},
		"quotes":               {[]string{includingAll, namedEntry("'cards'", "EXCLUDE")}, "cards"},
		"a narrower right one": {[]string{includingAll, namedEntry("pii.*", "EXCLUDE"), prefixEntry("pii.o", "EXCLUDE")}, "pii."},
	} {
		t.Run(name, func(t *testing.T) {
			for _, opts := range []*Options{nil, asTemplate, {Literal: true}} {
				if found := excludeErrors(opts, creatingTopics(c.entries...)...); len(found) != 1 || !strings.Contains(found[0].Message, `such as "`+c.copied) {
					t.Errorf("with %+v the errors are %v, want one that names %s", opts, found, c.copied)
				}
			}
		})
	}
}

func TestAnExcludeWithoutEffectIsNoErrorIfNothingThatItMeansIsCopied(t *testing.T) {
	pii := namedEntry("pii.*", "EXCLUDE")
	for name, configs := range map[string][]string{
		"other topics":       creatingTopics(prefixEntry("shop.", "INCLUDE"), pii),
		"beside a right one": creatingTopics(includingAll, pii, prefixEntry("pii.", "EXCLUDE")),
		"a list beside both": creatingTopics(includingAll, namedEntry("a.(x|y)", "EXCLUDE"), namedEntry("a.x", "EXCLUDE"), namedEntry("a.y", "EXCLUDE")),
		"another ending":     creatingTopics(namedEntry("orders", "INCLUDE"), namedEntry("*.pii", "EXCLUDE")),
		"internal topics":    creatingTopics(includingAll, namedEntry("_confluent*", "EXCLUDE")),
		"a placeholder":      creatingTopics(includingAll, namedEntry("${SECRET_TOPIC}", "EXCLUDE")),
		"an unknown meaning": creatingTopics(includingAll, namedEntry("pii/cards", "EXCLUDE")),
		"auto-create is off": creatingTopics(includingAll, pii)[2:],
		"a group":            syncingGroups(includingAll, pii),
	} {
		if found := excludeErrors(asTemplate, configs...); len(found) > 0 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

func TestAStoredExcludeWithoutEffectBlocksOnlyItsUse(t *testing.T) {
	on := creatingTopics(includingAll, namedEntry("pii.*", "EXCLUDE"))
	for name, c := range map[string]struct {
		stored  []string
		change  link.ConfigChange
		isValid bool
	}{
		"another config": {on, link.SetConfig("acl.sync.ms", "9000"), true},
		"a pause":        {on, link.SetConfig("cluster.link.paused", "true"), true},
		"sent again":     {on, link.SetConfig(on[2], on[3]), true},
		"switched off":   {on, link.SetConfig(on[0], "false"), true},
		"switched on":    {on[2:], link.SetConfig(on[0], "true"), false},
	} {
		current := &Current{Configs: link.NewCreateRequest(dest(c.stored...)...).Configs}
		if problems := Update(current, c.change, &Options{Literal: true}); problems.Valid() != c.isValid {
			t.Errorf("%s: the problems are %v, want valid: %t", name, problems, c.isValid)
		}
	}
}

// The topic that the error names is a real one, and is copied.
func FuzzMeaningsOfAnExclude(f *testing.F) {
	for _, name := range []string{"pii.*", `^(a|b{c,d})\..+$`, "*a*b?", "a, b;c", "((((|)|)|)|)", "[a-z]{2}%"} {
		f.Add(name, "a", true)
	}
	f.Fuzz(func(t *testing.T, exclude, include string, prefixed bool) {
		rule := filterRule{Name: exclude, Exclude: true}
		set := topicFilter(filterRule{Name: include, Prefixed: prefixed}, rule)
		for meant := range meaningsOf(rule) {
			if topic, found := meant.copiedBy(set); found && (link.CheckTopic(topic) != nil || !set.Selects(topic)) {
				t.Errorf("%q means %q, which is no topic that %q selects", exclude, topic, include)
			}
		}
	})
}
