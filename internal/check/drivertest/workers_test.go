package drivertest

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// workers is a [script.Clusters] of two control planes on fsm/work.
type workers struct {
	t        *testing.T
	planes   [2]*plane
	settings settings
	// lastNumber is the latest id of a topic, or the latest record.
	lastNumber int
}

func (w *workers) Reset() error {
	w.settings = initialSettings()
	for at, status := range []link.MirrorStatus{fsm.Regular, fsm.Absent} {
		p := &plane{settings: w.settings, log: topicLog{id: w.nextNumber()}}
		p.half = fsm.Half{Name: dr, Config: w.halfConfig(), State: fsm.HalfState{Health: fsm.Healthy}}
		p.topic.State.Status = status
		p.worker = work.New(p, p, p)
		p.worker.SetDeleteLog(p.deleteLog)
		w.planes[at] = p
	}
	for _, at := range sides {
		w.planes[at].other = w.planes[1-at]
	}
	return nil
}

func (w *workers) nextNumber() int {
	w.lastNumber++
	return w.lastNumber
}

func (w *workers) halfConfig() fsm.HalfConfig { return fsm.HalfConfigOf(w.settings.linkConfigs()) }

func (w *workers) Do(at script.Half, e fsm.Event) (link.Code, error) {
	ctx, p, topic := w.t.Context(), w.planes[at], w.settings.topic(at)
	var err error
	switch e {
	case fsm.EventCreate:
		_, err = p.worker.CreateMirror(ctx, dr, orders)
		if err == nil {
			p.log = topicLog{id: w.nextNumber(), sourceID: p.other.log.id}
		}
	case fsm.EventDeleteTopic:
		_, err = p.worker.Fire(ctx, dr, topic, fsm.MirrorEvent{Name: e}, fsm.Observation{})
	default:
		_, err = p.worker.Request(ctx, dr, topic, link.Verb(e))
	}
	return rejection(err)
}

func (w *workers) Link(at script.Half, e fsm.Event) (link.Code, error) {
	p := w.planes[at]
	if e == fsm.EventDeleteLink {
		return rejection(p.worker.DeleteLink(w.t.Context(), dr, w.settings["force"]))
	}

	half := p.half
	if !half.State.Exists() {
		half = fsm.Half{Name: dr, Config: w.halfConfig()}
	}
	half, err := half.FireLink(fsm.LinkEvent{Name: e}, fsm.LinkObservation{Validated: w.settings["validated"]})
	if err == nil {
		p.half = half
	}
	return rejection(err)
}

func (w *workers) Set(what string, on bool) error {
	w.settings[what] = on
	if what == "bidirectional" || what == "prefix" {
		for _, p := range w.planes {
			p.half.Config = w.halfConfig()
		}
	}
	return nil
}

func (w *workers) Write(to script.Half) (bool, error) {
	p := w.planes[to]
	if !fsm.Writable(p.topic.State.Status) {
		return false, nil
	}
	p.log.records = append(p.log.records, w.nextNumber())
	return true, nil
}

func (w *workers) Advance() (bool, error) {
	probe := fsm.EventProbeOK
	if !w.settings["net"] {
		probe = fsm.EventProbeFailed
	}

	before := w.digest()
	for _, at := range sides {
		if _, err := w.Link(at, probe); err != nil {
			return false, err
		}
		_ = w.planes[at].worker.Work(w.t.Context(), w.settings.topic(at)) // the error only says why the topic waits
	}
	return w.digest() != before, nil
}

// digest returns everything that can change, for comparison.
func (w *workers) digest() string {
	l, r := w.planes[script.Left], w.planes[script.Right]
	return fmt.Sprint(l.half.State, l.topic.Revision, l.log, r.half.State, r.topic.Revision, r.log)
}

func (w *workers) Show() (script.Shown, error) {
	var shown script.Shown
	for at, p := range w.planes {
		shown.Topic[at] = fsm.DisplayMirror(p.topic.State.Status, p.half.State)
		shown.Link[at] = fsm.DisplayLink(p.half.State)
	}
	return shown, nil
}
