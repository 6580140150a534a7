package drivertest

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// simulated is a [script.Clusters] of two simulated clusters, which run package store. Their ids are L and R.
type simulated struct {
	t        *testing.T
	world    *clustertest.World
	settings settings
}

func newSimulated(t *testing.T) *simulated {
	s := &simulated{t: t, world: clustertest.New()}
	t.Cleanup(func() { s.world.Close() })
	return s
}

func (s *simulated) Reset() error {
	s.world.Close()
	s.world = clustertest.New()
	s.settings = initialSettings()

	opts := &clustertest.ClusterOptions{Store: store.Options{Policy: fsm.Policy{AwaitFence: true}}}
	for _, at := range sides {
		if _, err := s.world.AddCluster(at.String(), opts); err != nil {
			return err
		}
	}
	return errors.Join(s.world.CreateTopic("L", orders, 1), s.createLink(script.Left), s.createLink(script.Right))
}

func (s *simulated) cluster(at script.Half) *store.Cluster { return s.world.Cluster(at.String()) }

func (s *simulated) createLink(at script.Half) error {
	other := (1 - at).String()
	address := other + ".example.com:9092"
	if !s.settings["validated"] {
		address = "nowhere.example.com:9092"
	}

	request := link.NewCreateRequest("bootstrap.servers", address, "consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	request.Configs = append(request.Configs, s.settings.linkConfigs()...)
	request.SetRemote(fsm.HalfConfigOf(request.Configs).Mode, other)
	_, err := s.cluster(at).CreateLink(s.t.Context(), dr, request, nil)
	return err
}

func (s *simulated) Do(at script.Half, e fsm.Event) (link.Code, error) {
	ctx, topic := s.t.Context(), s.settings.topic(at)
	var err error
	switch e {
	case fsm.EventCreate:
		request := &link.CreateMirrorRequest{SourceTopicName: orders, MirrorTopicName: topic}
		_, err = s.cluster(at).CreateMirror(ctx, dr, request, nil)
		if err == nil {
			_, err = s.world.Advance(ctx, 0) // creates the log
		}
	case fsm.EventDeleteTopic:
		if !s.hasLog(at) {
			return codes.NoSuchTopic, nil
		}
		err = s.world.DeleteTopic(ctx, at.String(), topic)
	default:
		_, err = s.cluster(at).AlterMirror(ctx, dr, topic, link.Verb(e), nil)
	}
	return rejectionOfStore(err)
}

func (s *simulated) Link(at script.Half, e fsm.Event) (link.Code, error) {
	ctx := s.t.Context()
	var err error
	switch e {
	case fsm.EventCreateLink:
		err = s.createLink(at)
		if errors.Is(err, store.ErrPeerUnreachable) {
			return codes.NotValidated, nil
		}
	case fsm.EventDeleteLink:
		err = s.cluster(at).DeleteLink(ctx, dr, &store.DeleteLinkOptions{Force: s.settings["force"]})
	case fsm.EventPauseLink, fsm.EventResumeLink:
		change := link.SetConfig("cluster.link.paused", strconv.FormatBool(e == fsm.EventPauseLink))
		_, err = s.cluster(at).AlterLinkConfigs(ctx, dr, link.NewAlterConfigsRequest(change), nil)
	default:
		_, err = s.cluster(at).ReportLink(ctx, dr, fsm.LinkEvent{Name: e}, nil)
	}
	return rejectionOfStore(err)
}

// rejectionOfStore is [rejection] for the store, which rejects some requests before it asks a state machine.
func rejectionOfStore(err error) (link.Code, error) {
	code, err := rejection(err)
	switch {
	case errors.Is(err, store.ErrLinkNotFound):
		return codes.NoSuchLink, nil
	case errors.Is(err, store.ErrLinkExists):
		return codes.LinkExists, nil
	case errors.Is(err, store.ErrLinkInUse):
		return codes.LiveMirrors, nil
	case errors.Is(err, store.ErrTopicExists):
		return codes.TopicExists, nil
	case errors.Is(err, store.ErrPeerUnreachable):
		return codes.PeerUnreachable, nil
	}
	return code, err
}

func (s *simulated) Set(what string, on bool) error {
	s.settings[what] = on

	var errs []error
	switch what {
	case "net":
		if on {
			return s.world.Heal("L", "R")
		}
		return s.world.Cut("L", "R")
	case "bidirectional", "prefix": // an existing link can't change these
		for _, at := range sides {
			errs = append(errs, s.cluster(at).DeleteLink(s.t.Context(), dr, nil))
		}
		errs = append(errs, s.createLink(script.Left), s.createLink(script.Right))
	}
	return errors.Join(errs...)
}

func (s *simulated) Write(to script.Half) (bool, error) {
	if !s.hasLog(to) {
		return false, nil
	}
	err := s.world.Produce(s.t.Context(), to.String(), s.settings.topic(to), 1)
	if errors.Is(err, clustertest.ErrReadOnly) {
		return false, nil
	}
	return err == nil, err
}

func (s *simulated) hasLog(at script.Half) bool {
	return s.world.EndOffsets(at.String(), s.settings.topic(at)) != nil
}

// Advance also checks the invariants of the clusters.
func (s *simulated) Advance() (bool, error) {
	ctx := s.t.Context()
	if err := s.setGroups(); err != nil {
		return false, err
	}

	actions, err := s.world.Step(ctx)
	if err == nil && len(actions) == 0 {
		actions, err = s.world.Settle(ctx) // something may wait for its time
	}
	if err == nil && len(actions) == 0 {
		err = s.checkCaughtUp()
	}
	return len(actions) > 0, errors.Join(err, s.world.Check(ctx))
}

// setGroups applies the setting "group" to the topics that exist now.
func (s *simulated) setGroups() error {
	var errs []error
	for _, at := range sides {
		if !s.hasLog(at) {
			continue
		}
		errs = append(errs, s.world.CommitOffsets(at.String(), "app", s.settings.topic(at), 0))
		errs = append(errs, s.world.SetGroupActive(at.String(), "app", s.settings["group"]))
	}
	return errors.Join(errs...)
}

func (s *simulated) checkCaughtUp() error {
	shown, err := s.Show()
	if err != nil {
		return err
	}
	for _, at := range sides {
		source := 1 - at
		hasAll := s.world.Prefix(source.String(), s.settings.topic(source), at.String(), s.settings.topic(at))
		if shown.Topic[at] == link.MirrorActive && !hasAll {
			return fmt.Errorf("the ACTIVE topic on %s lacks records of its source", at)
		}
	}
	return nil
}

func (s *simulated) Show() (script.Shown, error) {
	var shown script.Shown
	for _, at := range sides {
		switch mirror, err := s.cluster(at).FindMirror(s.t.Context(), s.settings.topic(at)); {
		case err == nil:
			shown.Topic[at] = mirror.Status
		case !errors.Is(err, store.ErrMirrorNotFound):
			return shown, err
		case s.hasLog(at):
			shown.Topic[at] = fsm.Regular
		default:
			shown.Topic[at] = fsm.Absent
		}

		switch half, err := s.cluster(at).GetLink(s.t.Context(), dr); {
		case err == nil:
			shown.Link[at] = half.Displayed()
		case !errors.Is(err, store.ErrLinkNotFound):
			return shown, err
		}
	}
	return shown, nil
}
