package storetest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/soundness"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Mix lets several clients make random operations on the same few links of a
// [store.Cluster] and on their mirror topics. [Mix.Check] then reports whether the results are
// linearizable. Several processes that share a backend may each run a Mix. The zero Mix does
// nothing.
type Mix struct {
	_ struct{}
	// Links is the number of links, Clients the number of concurrent clients, and Calls
	// the number of operations of each client, without reads of an outcome.
	Links, Clients, Calls int
	// First is the number of the first client. In one history, each client must have another
	// number. It is also the seed of the random choices.
	First int
	// Timeout cancels every fourth call if it lasts longer; 0 means never.
	Timeout time.Duration
}

// LinkCall is one operation as its client saw it. Its fields survive JSON.
type LinkCall struct {
	Client int
	// Begin and End are times of the wall clock in nanoseconds, which all processes of a
	// machine share.
	Begin, End int64
	// Op is the operation. Topic, Value and the expected revision are set if it has them.
	Op, Link, Topic, Value string `json:",omitempty"`
	IfRevision             kv.Revision
	// Answer is "done", the reason for a rejection, "unknown" if the operation failed but
	// may have been done, or "nothing" if it failed and was certainly not done.
	Answer string
	// Got is the result of a call that was done, and Revision the revision of the link.
	Got      string
	Revision kv.Revision
	// Err is the error in full; it is not compared.
	Err string `json:",omitempty"`
}

func (c LinkCall) String() string {
	return fmt.Sprintf("client %d [%d,%d] %s %s", c.Client, c.Begin, c.End, c.text(), c.Err)
}

func (c LinkCall) text() string {
	words := []string{c.Op, c.Link, c.Topic, c.Value}
	if c.IfRevision != 0 {
		words = append(words, fmt.Sprint("if ", c.IfRevision))
	}
	words = append(words, "is "+c.Answer, c.Got)
	if c.Revision != 0 {
		words = append(words, fmt.Sprint("at ", c.Revision))
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")
}

// The answers of calls.
const (
	mixDone     = "done"
	mixUnknown  = "unknown"
	mixNothing  = "nothing"
	mixNoLink   = "no link"
	mixNoMirror = "no mirror"
	mixTaken    = "taken"
	mixInUse    = "in use"
	mixRefused  = "refused"
	mixStale    = "stale"
	mixWrong    = "wrong" // an answer that is wrong in every state
)

const mixTopics = 3

// Run makes the calls on a backend, and passes each to told when it has ended. told is never
// called concurrently. After a call with an unknown outcome, its client reads the link. Run
// returns an error only if it can't open the cluster.
func (m Mix) Run(ctx context.Context, b kv.Backend, told func(LinkCall)) error {
	c, err := soundness.Open(b)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for i := range m.Clients {
		r := rand.New(rand.NewPCG(uint64(m.First+i), 0))
		mc := &mixClient{c: c, number: m.First + i, rand: r, told: func(call LinkCall) {
			mu.Lock()
			defer mu.Unlock()
			told(call)
		}}
		wg.Go(func() {
			for n := 0; n < m.Calls && ctx.Err() == nil; n++ {
				mc.act(ctx, fmt.Sprint("L", r.IntN(m.Links)), n, m.Timeout)
			}
		})
	}
	wg.Wait()
	return nil
}

// Look reads all links and mirrors once, as the client with the number First. Called after
// all others, it shows whether something was lost.
func (m Mix) Look(ctx context.Context, b kv.Backend, told func(LinkCall)) error {
	c, err := soundness.Open(b)
	if err != nil {
		return err
	}
	mc := &mixClient{c: c, number: m.First, told: told}
	for l := range m.Links {
		name := fmt.Sprint("L", l)
		mc.call(ctx, LinkCall{Op: "get-link", Link: name})
		for t := range mixTopics {
			mc.call(ctx, LinkCall{Op: "get-mirror", Link: name, Topic: fmt.Sprint("T", t)})
		}
	}
	return nil
}

type mixClient struct {
	c      *store.Cluster
	number int
	rand   *rand.Rand
	told   func(LinkCall)
}

// mixOps are the operations, repeated by their frequency.
var mixOps = []string{
	"get-link", "get-link", "get-mirror", "get-mirror", "get-mirror", "get-mirror",
	"create-link", "create-link", "create-link", "create-link", "delete-link", "force-delete-link", "pause-link", "resume-link", "set", "set", "set-if", "set-if",
	"create-mirror", "create-mirror", "create-mirror", "create-mirror", "delete-topic", "drained", "drained", "source-failed",
	"pause", "pause", "resume", "resume", "promote", "promote", "failover",
}

func (m *mixClient) act(ctx context.Context, name string, n int, timeout time.Duration) {
	call := LinkCall{Op: mixOps[m.rand.IntN(len(mixOps))], Link: name}
	switch call.Op {
	case "get-link", "create-link", "delete-link", "force-delete-link", "pause-link", "resume-link":
	case "set", "set-if":
		call.Value = strconv.Itoa(m.number*100_000 + n + 1)
	default:
		call.Topic = fmt.Sprint("T", m.rand.IntN(mixTopics))
	}
	if call.Op == "set-if" {
		was := m.call(ctx, LinkCall{Op: "get-link", Link: name})
		if call.IfRevision = was.Revision; was.Answer != mixDone {
			return
		}
	}
	calling := ctx
	if timeout > 0 && m.rand.IntN(4) == 0 {
		var cancel context.CancelFunc
		calling, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	if m.call(calling, call).Answer != mixUnknown {
		return
	}
	look := LinkCall{Op: "get-link", Link: name}
	if call.Topic != "" {
		look.Op, look.Topic = "get-mirror", call.Topic
	}
	m.call(ctx, look)
}

func (m *mixClient) call(ctx context.Context, call LinkCall) LinkCall {
	call.Client = m.number
	call.Begin = time.Now().UnixNano()
	var err error
	if call.Topic != "" {
		var mirror store.Mirror
		if mirror, err = m.callMirror(ctx, call); call.Op != "delete-topic" {
			call.Got = string(mirror.Status)
		}
	} else {
		var l store.Link
		if l, err = m.callLink(ctx, call); err == nil && l.Revision != 0 {
			call.Got, call.Revision = soundness.LinkText(&l), l.Revision
		}
	}
	call.End = time.Now().UnixNano()
	if call.Answer = mixAnswer(err); err != nil {
		call.Got, call.Err = "", err.Error()
	}
	if call.Answer == mixStale && call.IfRevision == 0 {
		call.Answer = mixNothing // the call was retried too often
	}
	m.told(call)
	return call
}

func (m *mixClient) callLink(ctx context.Context, call LinkCall) (l store.Link, err error) {
	const paused = "cluster.link.paused"
	name, change := call.Link, link.SetConfig(soundness.Config, call.Value)
	switch call.Op {
	case "get-link":
		return m.c.GetLink(ctx, name)
	case "create-link":
		created, err := soundness.CreateLink(ctx, m.c, name, "cluster.link.prefix", name+".")
		return created.Link, err
	case "delete-link", "force-delete-link":
		return l, m.c.DeleteLink(ctx, name, &store.DeleteLinkOptions{Force: call.Op == "force-delete-link"})
	case "pause-link":
		change = link.SetConfig(paused, "true")
	case "resume-link": // on a running link this changes nothing
		change = link.DeleteConfig(paused)
	}
	result, err := m.c.AlterLinkConfigs(ctx, name, link.NewAlterConfigsRequest(change), &store.WriteOptions{IfRevision: call.IfRevision})
	return result.Link, err
}

func (m *mixClient) callMirror(ctx context.Context, call LinkCall) (store.Mirror, error) {
	name, topic := call.Link, call.Link+"."+call.Topic
	switch call.Op {
	case "get-mirror":
		return m.c.GetMirror(ctx, name, topic)
	case "create-mirror":
		result, err := m.c.CreateMirror(ctx, name, &link.CreateMirrorRequest{SourceTopicName: call.Topic}, nil)
		return result.Mirror, err
	case "delete-topic":
		return seam.Of(m.c).Report(ctx, name, topic, fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
	case "drained":
		return seam.Of(m.c).Report(ctx, name, topic, fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced}, nil)
	case "source-failed":
		return seam.Of(m.c).Report(ctx, name, topic, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Error: link.MirrorIllegalState}, nil)
	}
	result, err := m.c.AlterMirror(ctx, name, topic, link.Verb(call.Op), nil)
	return result.Mirror, err
}

func mixAnswer(err error) string {
	for _, row := range []struct {
		err    error
		answer string
	}{
		{kv.ErrUnknownOutcome, mixUnknown},
		{store.ErrLinkNotFound, mixNoLink},
		{store.ErrMirrorNotFound, mixNoMirror},
		{store.ErrLinkExists, mixTaken},
		{store.ErrPrefixExists, mixTaken}, // each name has its own prefix here, so both are taken
		{store.ErrTopicExists, mixTaken},
		{store.ErrLinkInUse, mixInUse},
		{fsm.ErrRejected, mixRefused},
		{kv.ErrConflict, mixStale},
		{store.ErrRecord, mixWrong},
		{store.ErrInvalidRequest, mixWrong},
		{kv.ErrMisuse, mixWrong},
		{kv.ErrTooLarge, mixWrong},
		{validate.ErrInvalid, mixWrong},
	} {
		if errors.Is(err, row.err) {
			return row.answer
		}
	}
	if err != nil {
		return mixNothing
	}
	return mixDone
}
