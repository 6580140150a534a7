package servertest

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// wrong is a right system with one fault.
type wrong struct {
	*model
	fault func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply
}

func (w *wrong) Do(ctx context.Context, call store.Call) store.Reply {
	return w.fault(w.model, call, func(call store.Call) store.Reply { return w.model.Do(ctx, call) })
}

// fault is one way to be wrong.
type fault func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply

// asked changes the calls of some operations before they are done.
func asked(change func(*store.Call), ops ...link.Operation) fault {
	return func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		if slices.Contains(ops, call.Operation) {
			change(&call)
		}
		return do(call)
	}
}

// without passes over a query parameter.
func without(parameter string, ops ...link.Operation) fault {
	return asked(func(c *store.Call) {
		query := map[string][]string{}
		for name, values := range c.Query {
			if name != parameter {
				query[name] = values
			}
		}
		c.Query = query
	}, ops...)
}

// as does another operation instead.
func as(other link.Operation, ops ...link.Operation) fault {
	return asked(func(c *store.Call) { c.Operation = other }, ops...)
}

// idle answers some operations without doing them, if they would be done.
func idle(when func(*store.Call) bool, ops ...link.Operation) fault {
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		if slices.Contains(ops, call.Operation) && when(&call) {
			if _, err := m.world.Cluster(call.Cluster).GetLink(context.Background(), call.Link); err == nil {
				return store.Reply{Status: 204}
			}
		}
		return do(call)
	}
}

// status answers the refusals with a text with another status.
func status(text string, other int) fault {
	return func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		reply := do(call)
		if reply.Status >= 400 && bytes.Contains(reply.Body, []byte(text)) {
			reply.Status = other
		}
		return reply
	}
}

// says replaces texts in answers of some operations.
func says(old, text string, ops ...link.Operation) fault {
	return func(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		reply := do(call)
		if slices.Contains(ops, call.Operation) {
			reply.Body = bytes.ReplaceAll(reply.Body, []byte(old), []byte(text))
		}
		return reply
	}
}

// takes answers records to topics of a status.
func takes(status link.MirrorStatus, code int) fault {
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		if found, err := m.world.Cluster(call.Cluster).FindMirror(context.Background(), call.Topic); err == nil && call.Operation == trace.OpProduce && found.State.Status == status {
			return store.Reply{Status: code}
		}
		return do(call)
	}
}

// paused says another status of mirrors while a link of the cluster is paused.
func paused(old, text link.MirrorStatus) fault {
	says := says(`"mirror_status":"`+string(old), `"mirror_status":"`+string(text), link.OpListMirrors, link.OpGetMirror)
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		page, _ := m.world.Cluster(call.Cluster).ListLinks(context.Background(), store.PageQuery{})
		if slices.ContainsFunc(page.Links, func(l store.Link) bool { return l.State.Paused }) {
			return says(m, call, do)
		}
		return do(call)
	}
}

// hasty does a verb although the link is paused.
func hasty(verb link.Verb) fault {
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		reply, ctx := do(call), context.Background()
		if c := m.world.Cluster(call.Cluster); call.Operation == link.Operation(verb) && reply.Status == 200 {
			if l, _ := c.GetLink(ctx, call.Link); l.State.Paused {
				const key = "cluster.link.paused"
				_, _ = c.AlterLinkConfigs(ctx, call.Link, link.NewAlterConfigsRequest(link.SetConfig(key, "false")), nil)
				_, _ = m.world.Settle(ctx)
				_, _ = c.AlterLinkConfigs(ctx, call.Link, link.NewAlterConfigsRequest(link.SetConfig(key, "true")), nil)
			}
		}
		return reply
	}
}

// allOrNothing refuses a request of which one topic is refused.
func allOrNothing(_ *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
	reply := do(call)
	var list link.List[link.AlterMirrorData]
	if _, verb := call.Operation.Verb(); verb && json.Unmarshal(reply.Body, &list) == nil && slices.ContainsFunc(list.Data, func(d link.AlterMirrorData) bool { return d.ErrorCode != 0 }) {
		return store.Reply{Status: 400}
	}
	return reply
}

// verbs are the operations of the seven.
func verbs() (ops []link.Operation) {
	for _, v := range link.Verbs() {
		ops = append(ops, link.Operation(v))
	}
	return ops
}

func has(text string) func(*store.Call) bool {
	return func(c *store.Call) bool { return strings.Contains(string(c.Body), text) || c.Config == text }
}

func blank(old, text string) func(*store.Call) {
	return func(c *store.Call) { c.Body = bytes.ReplaceAll(c.Body, []byte(old), []byte(text)) }
}

var shows = []link.Operation{link.OpGetLink, link.OpListLinks, link.OpGetMirror, link.OpListMirrors}

// faults are systems that are wrong in one way.
var faults = map[string]fault{
	"STOPPED is LINK_PAUSED under a paused link":    paused(link.MirrorStopped, link.MirrorLinkPaused),
	"PAUSED is LINK_PAUSED under a paused link":     paused(link.MirrorPaused, link.MirrorLinkPaused),
	"ACTIVE stays so under a paused link":           paused(link.MirrorLinkPaused, link.MirrorActive),
	"takes records while PENDING_STOPPED":           takes(link.MirrorPendingStopped, 200),
	"takes records while ACTIVE":                    takes(link.MirrorActive, 200),
	"takes no records when STOPPED":                 takes(link.MirrorStopped, 400),
	"a promotion does not wait for its link":        hasty(link.Promote),
	"a link that exists is 409":                     status("link already exists", 409),
	"a link that is none is 400":                    status("link doesn't exist", 400),
	"a mirror that is none is 400":                  status("topic doesn't exist", 400),
	"a link in use is 400":                          status("has mirror topics", 400),
	"a config is not kept":                          idle(has("metadata.max.age.ms"), link.OpAlterConfig),
	"a config is not reset":                         idle(has(""), link.OpResetConfig),
	"a link is not paused by its config":            idle(has("cluster.link.paused"), link.OpAlterConfigs),
	"a fixed config may be changed":                 idle(has("link.mode"), link.OpAlterConfig, link.OpAlterConfigs),
	"a prefix is ignored":                           asked(blank(`"cluster.link.prefix","value":"p."`, `"metadata.max.age.ms","value":"300000"`), link.OpCreateLink),
	"a name for the mirror topic is ignored":        asked(blank("mirror_topic_name", "another"), link.OpCreateMirror),
	"validate_only creates a link":                  without(link.ParamValidateOnly, link.OpCreateLink),
	"validate_only changes configs":                 without(link.ParamValidateOnly, link.OpAlterConfigs),
	"validate_only deletes a link":                  without(link.ParamValidateOnly, link.OpDeleteLink),
	"validate_only does a verb":                     without(link.ParamValidateOnly, verbs()...),
	"force is ignored":                              without(link.ParamForce, link.OpDeleteLink),
	"deletes a link in use":                         asked(func(c *store.Call) { c.Query = with(c.Query, link.ParamForce, "true") }, link.OpDeleteLink),
	"a filter by status is ignored":                 without(link.ParamStatus, link.OpListMirrors),
	"no tasks are told":                             without(link.ParamTasks, link.OpGetLink),
	"a pattern is a name":                           asked(blank("mirror_topic_name_pattern\":\"", "mirror_topic_names\":[\"\",\""), verbs()...),
	"a failover is a promotion that pauses":         as(link.Operation(link.Pause), link.Operation(link.Failover)),
	"a reverse is a promotion":                      as(link.Operation(link.Promote), link.Operation(link.ReverseAndStart)),
	"a reverse that pauses starts":                  as(link.Operation(link.ReverseAndStart), link.Operation(link.ReverseAndPause)),
	"a restore is a promotion":                      as(link.Operation(link.Promote), link.Operation(link.TruncateAndRestore)),
	"one topic refused is all refused":              allOrNothing,
	"a source has its mirror's name":                says(`"source_topic_name":"T"`, `"source_topic_name":"p.T"`, shows...),
	"a link has no topics":                          says(`"topic_names":["T"`, `"topic_names":[""`, link.OpListLinks),
	"a mirror has no partitions before it is asked": says(`"num_partitions":1`, `"num_partitions":0`, link.OpListMirrors),
}
