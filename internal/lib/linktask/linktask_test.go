package linktask

import (
	"maps"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

type configs map[string]string

func (c configs) values() (list []link.Config) {
	for name, value := range c {
		list = append(list, link.NewConfig(name, value))
	}
	return list
}

func TestOffsets(t *testing.T) {
	const filters = `{"groupFilters":[{"name":"g","patternType":"PREFIXED","filterType":"INCLUDE"}]}`
	unclamped := configs{"consumer.offset.sync.clamp.offsets": "FALSE"}
	for _, c := range []struct {
		name                string
		configs             configs
		source, local, want []Commit
		status              link.MirrorStatus
		inUse               string
	}{
		{name: "not selected", source: []Commit{{"h", 0, 3, "", ""}}},
		{name: "equal", source: []Commit{{"g", 0, 3, "", ""}}, local: []Commit{{"g", 0, 3, "", ""}}},
		{name: "rewind", source: []Commit{{"g", 0, 1, "", ""}}, local: []Commit{{"g", 0, 3, "", ""}}, want: []Commit{{"g", 0, 1, "", ""}}},
		{name: "metadata", source: []Commit{{"g", 0, 3, "m", ""}}, local: []Commit{{"g", 0, 3, "", ""}}, want: []Commit{{"g", 0, 3, "m", ""}}},
		{name: "lowered", source: []Commit{{"g", 0, 9, "", ""}, {"g", 1, 9, "", ""}, {"g", 2, 9, "", ""}}, want: []Commit{{"g", 0, 5, "", ""}, {"g", 1, 7, "", ""}}},
		{name: "not lowered", configs: unclamped, source: []Commit{{"g", 0, 9, "", ""}}, want: []Commit{{"g", 0, 9, "", ""}}},
		{name: "stopping", configs: unclamped, status: link.MirrorPendingStopped, source: []Commit{{"g", 0, 9, "", ""}}, want: []Commit{{"g", 0, 5, "", ""}}},
		{name: "prefix", configs: configs{"consumer.group.prefix.enable": "True"}, source: []Commit{{"g", 0, 3, "", ""}}, want: []Commit{{"p.g", 0, 3, "", ""}}},
		{name: "active", source: []Commit{{"g-busy2", 0, 3, "", ""}, {"g-busy1", 0, 3, "", ""}, {"g", 0, 3, "", ""}}, want: []Commit{{"g", 0, 3, "", ""}}, inUse: "g-busy1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			all := configs{"consumer.offset.group.filters": filters}
			maps.Copy(all, c.configs)
			active := func(group string) bool { return group == "g-busy1" || group == "g-busy2" }
			got, inUse := New(all.values(), "p.").Offsets(c.source, c.local, []int64{5, 7}, c.status, active)
			if !slices.Equal(got, c.want) || inUse != c.inUse {
				t.Errorf("got %v and %q, want %v and %q", got, inUse, c.want, c.inUse)
			}
		})
	}
}

func TestConfigs(t *testing.T) {
	rules := New(configs{"topic.config.sync.include": "retention.ms, max.message.bytes,cleanup.policy,no.such.key"}.values(), "")
	changes := rules.Configs(
		TopicConfigs{Set: configs{"retention.ms": "1", "cleanup.policy": "compact", "no.such.key": "1", "segment.ms": "1"}},
		TopicConfigs{Set: configs{"retention.ms": "2", "cleanup.policy": "compact", "max.message.bytes": "2", "flush.ms": "2"}})

	got := configs{}
	for name, value := range changes {
		got[name] = "removed"
		if value != nil {
			got[name] = *value
		}
	}
	if want := (configs{"retention.ms": "1", "max.message.bytes": "removed"}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestConfigsFromDefaults(t *testing.T) {
	const unchanged, removed = "unchanged", "removed"
	for _, c := range []struct{ name, key, sourceDefault, set, ownDefault, want string }{
		{"longer", "retention.ms", "20", "", "10", "20"},
		{"for ever", "retention.ms", "-1", "", "10", "-1"},
		{"shorter", "retention.ms", "10", "", "20", unchanged},
		{"shorter than for ever", "retention.bytes", "10", "", "-1", unchanged},
		{"unknown here", "retention.ms", "10", "", "", "10"},
		{"set before", "retention.ms", "20", "20", "10", unchanged},
		{"set before, and unknown here", "retention.ms", "20", "20", "", unchanged},
		{"no longer needed", "retention.ms", "10", "20", "10", removed},
		{"another policy", "cleanup.policy", "compact", "", "delete", "compact"},
		{"the same policy", "cleanup.policy", "delete", "", "delete", unchanged},
		{"no number", "retention.ms", "week", "", "10", "week"},
		{"loses no records", "max.compaction.lag.ms", "20", "", "10", unchanged},
		{"not included", "delete.retention.ms", "20", "", "10", unchanged},
	} {
		t.Run(c.name, func(t *testing.T) {
			one := func(value string) configs {
				if value == "" {
					return nil
				}
				return configs{c.key: value}
			}
			rules := New(configs{"topic.config.sync.include": "retention.ms,retention.bytes,cleanup.policy,max.compaction.lag.ms"}.values(), "")
			value, changed := rules.Configs(TopicConfigs{Defaults: one(c.sourceDefault)}, TopicConfigs{Set: one(c.set), Defaults: one(c.ownDefault)})[c.key]

			got := unchanged
			if value != nil {
				got = *value
			} else if changed {
				got = removed
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
