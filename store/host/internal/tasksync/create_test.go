package tasksync_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

func (p *process) addSources(names ...string) {
	for _, name := range names {
		p.remote.topics[name] = store.PeerTopic{Exists: true}
	}
}

func TestAutoCreateSelects(t *testing.T) {
	run(t, createTask, "no topic of any page of mirror topics", func(_ *testing.T, p *process) {
		p.addSources("a", "b", "c", "excluded")
		p.mirrored = []string{"a", "c"}
		p.start()
		p.wantCalls("create", "b")
	})
	run(t, createTask, "without reading needless pages", func(_ *testing.T, p *process) {
		p.addSources("a")
		p.mirrored = []string{"a", "b"}
		p.start()
		p.wantCount("ReadMirrors", 1)
	})
	run(t, createTask, "the topics of an incomplete list", func(_ *testing.T, p *process) {
		p.addSources("a")
		p.fail("remote topics", errDenied)
		p.start()
		p.wantCalls("create", "a")
		p.wantTask(createTask, link.TaskAuthorizationError, "denied")
	})
	for _, call := range []string{"ReadMirrors", "Dial"} {
		run(t, createTask, "nothing if "+call+" fails", func(_ *testing.T, p *process) {
			p.addSources("a")
			p.fail(call, errBroken)
			p.start()
			p.wantCalls("create")
			p.wantFailing(createTask)
		})
	}
	run(t, createTask, "at most 1000 skipped topics in a round", func(_ *testing.T, p *process) {
		p.addSources(numbered("t", 1001)...)
		p.fail("create", hostcall.ErrEcho)
		p.start()
		p.wantCount("create", 1001)
		p.pass(period)
		p.wantCount("create", 1000)
	})
}

func TestAutoCreateShows(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		code link.TaskErrorCode
		text string
	}{
		"no echo":               {hostcall.ErrEcho, "", ""},
		"a missing half":        {hostcall.ErrNoOtherHalf, link.TaskRemoteLinkNotFound, ""},
		"the lowest taken name": {store.ErrTopicExists, link.TaskTopicExists, `topic "b" already exists`},
		"a missing permission":  {store.ErrUnauthorized, link.TaskBrokerAuthorizationError, `may not create topic "b"`},
		"a rejected request":    {&store.Refusal{Kind: store.ErrInvalidRequest, Status: 400, Message: "Too long."}, link.TaskInvalidRequest, "Too long."},
		"a failure":             {errBroken, link.TaskInternalError, "The task fails."},
	} {
		run(t, createTask, name, func(_ *testing.T, p *process) {
			p.addSources("a", "b", "c")
			p.failFor("create", c.err, "b", "c")
			p.start()
			p.pass(time.Second)
			p.wantTask(createTask, c.code, c.text)
		})
	}
}
