package controlplane

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	// warnAfter is how long errors must last. A healthy verb returns errors for a moment, while it waits.
	warnAfter = 5 * time.Second
	// incidentGap separates two incidents of a link. It is above callTimeout, so calls that hang make one incident.
	incidentGap = time.Minute
)

// alarms decides what a [Loop] logs. It is safe for concurrent use.
type alarms struct {
	log *slog.Logger

	mu      sync.Mutex
	failing map[subject]*failure
	newest  map[string]*incident // by link, while the incident lasts
	damaged map[string]int64     // for a topic that is FAILED or has a loss, the revision of the last warning
}

// subject is what can fail: the work on a topic, or the query of a loop. One field is set.
type subject struct{ topic, loop string }

// failure is a series of errors without a success in between.
type failure struct {
	since    time.Time
	incident *incident // nil until the errors have lasted
}

// incident is the lasting failures of one link that began one soon after the other. It logs one line at its begin, and
// one at its end. So an outage logs two lines, and a topic that fails for days hides no later incident.
type incident struct {
	link         string
	log          *slog.Logger // names the link and the first subject
	lastJoined   time.Time
	joined, open int
}

func newAlarms(log *slog.Logger) *alarms {
	return &alarms{
		log: log, failing: map[subject]*failure{}, newest: map[string]*incident{}, damaged: map[string]int64{},
	}
}

// noteRow warns of a FAILED topic or of a loss, once for each revision of the row.
func (a *alarms) noteRow(topic string, t fsm.Topic) {
	a.mu.Lock()
	defer a.mu.Unlock()

	switch {
	case t.Revision <= a.damaged[topic]:
	case t.State.Status == link.MirrorFailed:
		a.log.Warn("a mirror topic has failed", "link", t.Link, "topic", topic, "reason", t.State.Error)
		a.damaged[topic] = t.Revision
	case t.Loss == link.LossProved, t.Loss == link.LossSuspected:
		a.log.Warn("a mirror topic has a loss", "link", t.Link, "topic", topic, "loss", t.Loss)
		a.damaged[topic] = t.Revision
	default:
		delete(a.damaged, topic)
	}
}

// noteResult takes the result of a call. linkName is empty if the link is unknown, as when the database is down.
func (a *alarms) noteResult(s subject, linkName string, began time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	f := a.failing[s]
	if err == nil {
		delete(a.failing, s)
		if f != nil && f.incident != nil {
			a.leave(f.incident)
		}
		return
	}

	if f == nil {
		f = &failure{since: began}
		a.failing[s] = f
	}
	if f.isDue() {
		f.incident = a.join(s, linkName, err)
	}
}

// isDue reports whether one more error makes the failure part of an incident.
func (f *failure) isDue() bool { return f.incident == nil && time.Since(f.since) >= warnAfter }

func (a *alarms) join(s subject, linkName string, err error) *incident {
	in := a.newest[linkName]
	if in == nil || time.Since(in.lastJoined) > incidentGap {
		in = &incident{link: linkName, log: a.log.With("link", linkName, s.attr())}
		a.newest[linkName] = in
		in.log.Warn("work keeps failing", "error", err)
	}

	in.lastJoined = time.Now()
	in.joined++
	in.open++
	return in
}

func (a *alarms) leave(in *incident) {
	in.open--
	if in.open > 0 {
		return
	}

	in.log.Info("the errors have ended", "affected", in.joined)
	if a.newest[in.link] == in {
		delete(a.newest, in.link)
	}
}

func (s subject) attr() slog.Attr {
	if s.loop != "" {
		return slog.String("loop", s.loop)
	}
	return slog.String("first_topic", s.topic)
}

// topics returns the topics that are damaged or failing.
func (a *alarms) topics() []string {
	a.mu.Lock()
	defer a.mu.Unlock()

	topics := slices.Collect(maps.Keys(a.damaged))
	for s := range a.failing {
		if s.topic != "" {
			topics = append(topics, s.topic)
		}
	}
	return topics
}

// unconfirmed returns the topics whose next error would show that their errors last.
func (a *alarms) unconfirmed() (topics []string) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for s, f := range a.failing {
		if s.topic != "" && f.isDue() {
			topics = append(topics, s.topic)
		}
	}
	return topics
}
