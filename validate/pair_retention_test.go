package validate_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestRetentionOfBothHalves(t *testing.T) {
	syncing := func(names string) []string { return []string{"topic.config.sync.include", names} }
	towards := func(remote string, configs []string) *validate.Definition {
		request := link.NewCreateRequest(append(configs, "link.mode", "BIDIRECTIONAL", "bootstrap.servers", remote+".example.com:9092")...)
		request.RemoteClusterID = remote
		return &validate.Definition{Request: request}
	}
	for name, c := range map[string]struct {
		a, b []string
		want link.Pointer
	}{
		"against the default":   {syncing("cleanup.policy"), nil, "/a/configs/0/value"},
		"only the size":         {syncing("retention.bytes, retention.ms"), syncing("retention.ms"), "/b/configs/0/value"},
		"a longer name":         {syncing("delete.retention.ms,retention.bytes"), nil, "/a/configs/0/value"},
		"both leave it out":     {syncing("cleanup.policy"), syncing("max.message.bytes"), ""},
		"both sync it":          {syncing("retention.ms,retention.bytes"), nil, ""},
		"an unknown list":       {syncing("${CONFIGS}"), nil, ""},
		"an unknown other list": {syncing("cleanup.policy"), syncing("${CONFIGS}"), ""},
		"a prefix":              {syncing("cleanup.policy"), []string{"cluster.link.prefix", "west."}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			_, problems := validate.CheckBetween(towards("east", c.a), towards("west", c.b))
			var got link.Pointer
			for _, p := range problems {
				if p.Code == "pair-retention-one-way" {
					got += p.Pointer
				}
			}
			if got != c.want {
				t.Errorf("the warning is at %q, want %q", got, c.want)
			}
		})
	}
}
