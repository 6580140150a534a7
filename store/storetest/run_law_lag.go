package storetest

import (
	"encoding/json"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// This file has the law of [Env.DemandMaxLag].

// limitLag adds the law of [Env.DemandMaxLag]. A backlog grows beyond the limit.
func (r *run) limitLag(records int64) {
	if !r.limitsLag && r.scenario.Backlog > 0 {
		r.write(r.applications[r.scenario.topics()-1], 3*int(min(max(records, 0), anyLoss)+slowCopying))
	}
	r.limitsLag, r.maxLag = true, records
}

// listedLags is a mirror topic in an answer.
type listedLags struct {
	Name   string            `json:"mirror_topic_name"`
	Status link.MirrorStatus `json:"mirror_status"`
	Lags   []link.MirrorLag  `json:"mirror_lags"`
}

// noteLags notes the topics for which an answer shows a lag within the limit.
func (r *run) noteLags(q *request, reply *answer) {
	if !r.limitsLag || q.cluster != r.to || reply.isDropped {
		return
	}
	var body struct {
		listedLags
		Data []listedLags `json:"data"`
	}
	if json.Unmarshal(reply.Body.Bytes(), &body) != nil { // such an answer shows no lags
		return
	}

	for _, m := range append(body.Data, body.listedLags) {
		a := r.applicationOf(q.cluster, m.Name)
		if a == nil || m.Status == link.MirrorStopped {
			continue
		}
		low := 0
		for _, l := range m.Lags {
			if !l.Unknown && l.Lag >= 0 && l.Lag <= r.maxLag {
				low++
			}
		}
		a.lagWasLow = a.lagWasLow || low > 0 && low >= len(r.world.EndOffsets(q.cluster, m.Name))
	}
}

// checkLag is for a request that the client sends.
func (r *run) checkLag(q *request) {
	needsLowLag := slices.Contains([]link.Verb{link.Promote, link.ReverseAndStart, link.ReverseAndPause}, q.verb) && !q.isDryRun
	hasLimit := r.limitsLag && r.procedure != Failover && q.cluster == r.to
	if !needsLowLag || !hasLimit {
		return
	}
	for _, name := range q.topics {
		if a := r.applicationOf(q.cluster, name); a != nil && !a.lagWasLow && !r.isWritable(q.cluster, a) {
			r.breaks(lawLag, "it requests %s for %s, but has seen no known lag of at most %d for each partition", q.verb, name, r.maxLag)
		}
	}
}
