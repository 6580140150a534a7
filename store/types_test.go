package store

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestLinkValues(t *testing.T) {
	l := Link{Configs: link.NewCreateRequest("acl.sync.ms", " 7000 ", "topic.config.sync.ms", "soon", "retry.backoff.ms", "0").Configs}
	for name, want := range map[string]time.Duration{
		"acl.sync.ms": 7 * time.Second, "topic.config.sync.ms": 5 * time.Second, "consumer.offset.sync.ms": 30 * time.Second, "link.mode": 0, "other": 0,
	} {
		if got := l.Duration(name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	for name, want := range map[string]string{"acl.sync.ms": "7000", "consumer.offset.sync.ms": "30000", "bootstrap.servers": "", "other": ""} {
		if got := l.ValueOrDefault(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

func TestADurationOutOfRangeIsTheDefault(t *testing.T) {
	for _, value := range []string{"0", "-1", "2147483648"} {
		l := Link{Configs: link.NewCreateRequest("acl.sync.ms", value).Configs}
		if got := l.Duration("acl.sync.ms"); got != 5*time.Second {
			t.Errorf("%s is %v, want 5s", value, got)
		}
	}
}
