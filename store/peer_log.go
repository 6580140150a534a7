package store

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// The log tells two troubles of another cluster apart:
//
//   - It can't be reached if a call fails that a probe makes too. Only a whole probe ends that, because a cluster
//     whose store is down still tells its id.
//   - A request about one topic can fail while probes succeed, as when that topic's disk hangs.

// peerCall is a call of a [Dialer] or a [Peer].
type peerCall struct {
	name  string
	topic string // empty unless it is about one
}

// peerTroubles has the warnings about other clusters, and decides which lines follow. The zero value is ready.
type peerTroubles struct {
	outageWarnings  pacing.Warnings // by the name of the link
	requestWarnings pacing.Causes[link.ID]

	mu     sync.Mutex
	byLink map[link.ID]peerTrouble // only links that have had a warning
}

type peerTrouble struct {
	isOutage    bool
	outageEnded time.Time
	// request is the call in the last warning about a topic, until it is answered.
	request peerCall
}

// noteFailure reports whether a call that has failed is worth a warning.
func (all *peerTroubles) noteFailure(p *peerOfLink, call peerCall, began time.Time, err error) (warns bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	t := all.byLink[p.id]
	switch {
	case began.Before(t.outageEnded): // a late timeout is no new trouble
		return false
	case call.topic == "":
		warns = all.outageWarnings.Allow(p.name, realNow())
		t.isOutage = true
		t.request = peerCall{}
	case !t.isOutage:
		warns = all.requestWarnings.Allow(p.id, pacing.CauseOf(err, call.topic), realNow())
		t.request = call
	}

	if warns {
		if all.byLink == nil {
			all.byLink = map[link.ID]peerTrouble{}
		}
		all.byLink[p.id] = t
	}
	return warns
}

// noteProbe reports whether a successful probe ends an outage that has had a warning.
func (all *peerTroubles) noteProbe(id link.ID) (ends bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if !all.byLink[id].isOutage {
		return false
	}
	all.byLink[id] = peerTrouble{outageEnded: realNow()}
	all.requestWarnings.NoteRecovery(id)
	return true
}

// noteAnswer reports whether an answered call is the request in the link's last warning.
func (all *peerTroubles) noteAnswer(id link.ID, call peerCall) (ends bool) {
	all.mu.Lock()
	defer all.mu.Unlock()

	t := all.byLink[id]
	if t.request != call {
		return false
	}
	t.request = peerCall{}
	all.byLink[id] = t
	all.requestWarnings.NoteRecovery(id)
	return true
}

// logFailure logs the error of a call, which must be free of secrets, unless the link has just had a warning.
func (p *peerOfLink) logFailure(ctx context.Context, call peerCall, began time.Time, err error) {
	switch {
	case p.stored && !p.c.peerTroubles.noteFailure(p, call, began, err):
	case call.topic == "":
		p.log(ctx, slog.LevelWarn, "the other cluster of a link can't be reached", slog.String("error", err.Error()))
	default:
		p.log(ctx, slog.LevelWarn, "a request to the other cluster about a topic has failed",
			slog.String("topic", escapeInvisible(call.topic)), slog.String("call", call.name),
			slog.String("error", err.Error()))
	}
}

// logAnswer logs that a request succeeds after a warning.
func (p *peerOfLink) logAnswer(ctx context.Context, call peerCall) {
	if p.c.peerTroubles.noteAnswer(p.id, call) {
		p.log(ctx, slog.LevelInfo, "a request to the other cluster about a topic succeeds again",
			slog.String("topic", escapeInvisible(call.topic)), slog.String("call", call.name))
	}
}

// logProbe logs that a probe succeeds after a warning.
func (p *peerOfLink) logProbe(ctx context.Context) {
	if p.c.peerTroubles.noteProbe(p.id) {
		p.log(ctx, slog.LevelInfo, "the other cluster of a link answers again")
	}
}

func (p *peerOfLink) log(ctx context.Context, level slog.Level, message string, attrs ...slog.Attr) {
	about := []slog.Attr{slog.String("cluster", p.c.id), slog.String("link", escapeInvisible(p.name))}
	p.c.opts.Logger.LogAttrs(ctx, level, message, append(about, attrs...)...)
}
