package tasksync_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// changeSources gives source topics a config that their mirror topics lack.
func (p *process) changeSources(topics ...string) {
	for _, topic := range topics {
		p.remote.configs[topic] = map[string]string{"retention.ms": "1"}
	}
}

func TestRoundOfConfigs(t *testing.T) {
	const denied, replaced = link.TaskAuthorizationError, link.TaskUnknownTopicOrPartition
	for name, c := range map[string]struct {
		prepare func(*process)
		written []string
		code    link.TaskErrorCode
	}{
		"both topics differ":           {func(*process) {}, []string{"a b"}, ""},
		"a source is omitted":          {func(p *process) { delete(p.remote.configs, "a") }, []string{"b"}, ""},
		"a mirror topic is omitted":    {func(p *process) { delete(p.local.configs, "a") }, []string{"b"}, ""},
		"a source is denied":           {func(p *process) { delete(p.remote.configs, "a"); p.failFor("remote configs", errDenied, "a") }, []string{"b"}, denied},
		"the read of a source fails":   {func(p *process) { delete(p.remote.configs, "a"); p.failFor("remote configs", errBroken, "a") }, []string{"b"}, ""},
		"no read of them is complete":  {func(p *process) { p.fail("remote configs", errDenied) }, nil, denied},
		"a local error names no topic": {func(p *process) { p.fail("configs", errDenied) }, []string{"a b"}, denied},
		"the write is denied":          {func(p *process) { p.fail("alter configs", errDenied) }, []string{"a b"}, denied},
		"a source is deleted":          {func(p *process) { delete(p.remote.topics, "a") }, []string{"b"}, replaced},
		"a source is replaced":         {func(p *process) { p.remote.topics["a"] = store.PeerTopic{Exists: true, ID: "new"} }, []string{"b"}, replaced},
		"one without an id is shorter": {func(p *process) { p.remote.topics["a"] = store.PeerTopic{Exists: true, EndOffsets: []int64{9}} }, []string{"b"}, replaced},
		"one without an id is as long": {func(p *process) { p.remote.topics["a"] = store.PeerTopic{Exists: true, EndOffsets: []int64{10}} }, []string{"a b"}, ""},
		"a source is not confirmed":    {func(p *process) { p.failFor("remote PeerTopic", errBroken, "a") }, []string{"b"}, ""},
		"the cluster is not confirmed": {func(p *process) { p.fail("Dial", errDenied) }, nil, denied},
		"a duty is no longer due":      {func(p *process) { p.failFor("Due", shared.ErrOvertaken, "a") }, []string{"b"}, ""},
	} {
		run(t, configTask, name, func(_ *testing.T, p *process) {
			p.fetch("a")
			p.fetch("b")
			p.start()
			p.changeSources("a", "b")
			c.prepare(p)
			p.pass(period)
			p.wantCalls("alter configs", c.written...)
			p.wantTask(configTask, c.code, "")
		})
	}
}

func TestConfigsOfManyTopics(t *testing.T) {
	for name, c := range map[string]struct {
		err   error
		reads []int
	}{
		"a denied batch hides no other": {errDenied, []int{1000, 1}},
		"a failed batch ends the sync":  {errBroken, []int{1000}},
	} {
		run(t, configTask, name, func(_ *testing.T, p *process) {
			for _, topic := range numbered("t", 1001) {
				p.fetch(topic)
			}
			clear(p.remote.configs)
			p.fail("remote configs", c.err)
			p.pass(100 * time.Millisecond)
			p.wantSizes("remote configs", c.reads...)
		})
	}
}

func TestConfigsOfAChangedTopicAreCopiedAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		ids                    []string // of the mirror topic, in each of its duties
		lacksHalf, lacksSource bool
		writes                 int
	}{
		"usually":                                 {ids: []string{"id"}, writes: 1},
		"not while its source is missing":         {ids: []string{"id"}, lacksSource: true},
		"without the other half, a new one":       {ids: []string{""}, lacksHalf: true, writes: 1},
		"without the other half, its first id":    {ids: []string{"", "id"}, lacksHalf: true, writes: 1},
		"without the other half, no old one":      {ids: []string{"id"}, lacksHalf: true},
		"without the other half, no other change": {ids: []string{"id", "id"}, lacksHalf: true},
	} {
		run(t, configTask, name, func(_ *testing.T, p *process) {
			if c.lacksHalf {
				*p.task(configTask) = fsm.TaskStatus{State: link.TaskInError, Error: link.TaskRemoteLinkNotFound}
			}
			m := p.newTopic("a")
			p.changeSources("a")
			for _, id := range c.ids {
				m.TopicID, m.SourceMissing = id, c.lacksSource
				p.assign(fsm.Fetch, m)
			}
			p.pass(20 * time.Millisecond)
			p.wantCount("remote configs", c.writes)
			p.wantCount("alter configs", c.writes)
		})
	}
}

func TestAMirrorTopicWithAnotherNameThanItsSource(t *testing.T) {
	run(t, configTask, "gets configs and offsets under its own", func(_ *testing.T, p *process) {
		p.task(offsetTask).State = link.TaskActive
		p.newTopic("a")
		m := p.newTopic("east.a")
		m.SourceTopic = "a"
		p.changeSources("a")
		p.remote.commit("g", "a", 3)
		p.assign(fsm.Fetch, m)
		p.start()
		p.wantCalls("alter configs", "east.a")
		p.wantCalls("commit", "g/east.a=3")
	})
}
