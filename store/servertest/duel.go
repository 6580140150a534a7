package servertest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// viewedTopics is the greatest number of topics of a cluster that are tried after each call.
const viewedTopics = 12

// duel sends the calls of one sequence to a system and to the model.
type duel struct {
	theirs System
	model  *model
	same   *comparison
	// calls are the steps so far, without the calls that look at their effect.
	calls []store.Call
	// grownWhilePaused has the links that were asked for a mirror topic while they were paused.
	grownWhilePaused []thing
}

// step sends a call to both sides and, if it may have changed something, compares the state once they have settled.
func (d *duel) step(ctx context.Context, call store.Call) error {
	changes := d.model.changes
	d.same.expectID(&call)
	reply, err := d.do(ctx, call, "")
	if err != nil {
		return err
	}
	d.calls = append(d.calls, call)
	if reads(&call) {
		return nil
	}

	if err := d.settle(ctx); err != nil {
		return err
	}
	cause := noEffect(&call, &reply)
	for _, look := range d.view(&call) {
		if _, err := d.do(ctx, look, cause); err != nil {
			return err
		}
	}
	if d.model.changes == changes {
		return nil
	}

	for _, cluster := range d.model.opts.Clusters {
		for _, topic := range d.topics(cluster) {
			if _, err := d.do(ctx, store.Call{Operation: trace.OpProduce, Cluster: cluster, Topic: topic}, ""); err != nil {
				return err
			}
		}
	}
	return d.settle(ctx)
}

// mayLackLog reports whether a call is about a mirror topic that a system on host.Run need not have created yet: it has
// no duty while its link is paused.
func (d *duel) mayLackLog(a adminCall) bool {
	return d.same.lastKnownLags && slices.ContainsFunc(d.grownWhilePaused, func(at thing) bool {
		m, isMirror := d.model.mirrors[thing{cluster: a.Cluster, link: at.link, topic: a.Topic}]
		return isMirror && at.cluster == a.Cluster && d.model.links[at].State.Paused && m.State.Status != link.MirrorStopped
	})
}

// withoutOpenReasons does not ask why a topic is pending while its link is UNAVAILABLE. The model keeps the last
// reason then, and a system on host.Run shows that its attempts fail.
func (d *duel) withoutOpenReasons(call store.Call) store.Call {
	l, exists := d.model.links[thing{cluster: call.Cluster, link: call.Link}]
	if d.same.lastKnownLags && exists && l.Displayed() == link.LinkUnavailable {
		call.Query = maps.Clone(call.Query)
		delete(call.Query, link.ParamErrors)
	}
	return call
}

// withAllPartitions adds the offset 0 for each partition that a commit omits, as the model does. In Kafka such a
// partition has no offset, so none would be copied.
func (d *duel) withAllPartitions(call store.Call) store.Call {
	a := decodeAdminCall(call.Body)
	if a.Method != "CommitOffsets" {
		return call
	}
	omitted := len(d.model.world.EndOffsets(a.Cluster, a.Topic)) - len(a.Offsets)
	a.Offsets = append(a.Offsets, make([]int64, max(omitted, 0))...)
	return a.call()
}

func (d *duel) settle(ctx context.Context) error {
	return errors.Join(d.model.Settle(ctx), d.theirs.Settle(ctx))
}

func (d *duel) topics(cluster string) []string {
	topics := d.model.world.Topics(cluster)
	return topics[:min(len(topics), viewedTopics)]
}

// view lists the reads that show the state after a call, causes before their effects.
func (d *duel) view(after *store.Call) []store.Call {
	var list []store.Call
	for _, id := range d.model.opts.Clusters {
		list = append(list, store.Call{Operation: link.OpListLinks, Cluster: id})
	}

	if linkName, keys := namedConfigs(after); len(keys) > 0 && link.CheckName(linkName) == nil {
		list = append(list, store.Call{Operation: link.OpListConfigs, Cluster: after.Cluster, Link: linkName})
		for _, key := range keys {
			if key != "" {
				list = append(list, store.Call{Operation: link.OpGetConfig, Cluster: after.Cluster, Link: linkName, Config: key})
			}
		}
	}

	for _, id := range d.model.opts.Clusters {
		list = append(list, store.Call{Operation: link.OpListMirrors, Cluster: id})
	}
	for _, at := range sorted(d.model.links) {
		list = append(list, store.Call{Operation: link.OpGetLink, Cluster: at.cluster, Link: at.link, Query: map[string][]string{link.ParamTasks: {"true"}}})
	}
	for _, at := range sorted(d.model.mirrors) {
		if strings.HasPrefix(string(d.model.state(at)), "PENDING_") {
			query := map[string][]string{link.ParamErrors: {"true"}}
			list = append(list, store.Call{Operation: link.OpGetMirror, Cluster: at.cluster, Link: at.link, Topic: at.topic, Query: query})
		}
	}

	if _, ok := d.theirs.(Admin); ok {
		for _, id := range d.model.opts.Clusters {
			list = append(list, dataReads(id, d.topics(id))...)
		}
	}
	return list
}

// namedConfigs returns the link and the keys that a call sets or removes.
func namedConfigs(call *store.Call) (linkName string, keys []string) {
	switch call.Operation {
	case link.OpCreateLink:
		for _, config := range link.DecodeCreateRequest(call.Body).Configs {
			keys = append(keys, config.Name)
		}
		return url.Values(call.Query).Get(link.ParamLinkName), keys
	case link.OpAlterConfigs:
		for _, change := range link.DecodeAlterConfigsRequest(call.Body).Changes {
			keys = append(keys, change.Name)
		}
	case link.OpAlterConfig, link.OpResetConfig:
		keys = []string{call.Config}
	}
	return call.Link, keys
}

// written returns a call as a line of a trace.
func written(call *store.Call) string {
	if call.Operation == opAdmin {
		return fmt.Sprintf(`{"method":"POST","path":%q,"body":%s}`, adminPath, call.Body)
	}
	l := trace.Line{Call: *call}
	return l.String()
}

func reads(call *store.Call) bool {
	if call.Operation == opAdmin {
		return adminReason(call) != ""
	}
	method, _ := trace.Request(call)
	return method == "GET"
}

// do sends a call to both sides, compares the answers, and returns the model's. cause is why the step that the call
// looks at has changed nothing, if that is so.
func (d *duel) do(ctx context.Context, call store.Call, cause string) (want store.Reply, _ error) {
	var got store.Reply
	if call.Operation == opAdmin {
		admin, ok := d.theirs.(Admin)
		if !ok {
			return want, fmt.Errorf("servertest: the system is no Admin, which %s needs", written(&call))
		}
		if d.mayLackLog(decodeAdminCall(call.Body)) {
			return want, nil
		}
		want = askAdmin(ctx, modelAdmin{d.model}, &call)
		if want.Err != nil {
			return want, nil
		}
		got = askAdmin(ctx, admin, new(d.withAllPartitions(call)))
	} else {
		if at := (thing{cluster: call.Cluster, link: call.Link}); call.Operation == link.OpCreateMirror && d.model.links[at].State.Paused {
			d.grownWhilePaused = append(d.grownWhilePaused, at)
		}
		call = d.withoutOpenReasons(call)
		want, got = d.model.Do(ctx, call), d.theirs.Do(ctx, call)
	}
	if got.Status == 0 {
		return want, fmt.Errorf("servertest: no answer to %s: %w", written(&call), got.Err)
	}

	diff := d.same.replies(&call, &want, &got)
	if diff == nil {
		return want, nil
	}

	if want.Err != nil && got.Status >= 300 {
		cause = "" // the sides agree about the state
	}
	method, path := trace.Request(&call)
	if call.Operation == opAdmin {
		method, path = "Admin", string(call.Body)
	}
	found := &Difference{
		What: method + " " + path + ": " + diff.what, Why: d.model.reason(&call, &want, diff, cause),
		calls: append(slices.Clip(d.calls), call),
	}
	for i := range found.calls {
		found.Calls = append(found.Calls, written(&found.calls[i]))
	}
	return want, found
}
