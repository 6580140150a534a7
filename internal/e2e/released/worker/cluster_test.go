package worker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	linkName   = "dr"
	sourceName = "orders"
	// fetchSize is the most records that a Fetch copies to a partition.
	fetchSize = 2
)

// cluster is the database, the brokers and the transport for one topic. The fixtures have its exported fields.
type cluster struct {
	Name  string // of the topic
	Half  fsm.Half
	Topic *fsm.Topic // nil if it has no row
	Log   struct {
		Revision int64
		// Records has a text for each partition. A letter names the cluster that accepted a record, and _ is a gap.
		Records []string
		// Start is the start offset of the first partition.
		Start int
	}
	Troubles []string

	other *cluster
}

func (c *cluster) worker() *work.Worker {
	w := work.New(c, c, c)
	w.SetDeleteLog(c.deleteLog)
	return w
}

func (c *cluster) deleteLog(_ context.Context, t fsm.Topic) error {
	if err := c.admit(t); err != nil {
		return err
	}
	clear(c.Log.Records)
	c.Log.Start = 0
	return nil
}

func (c *cluster) has(trouble string) bool { return slices.Contains(c.Troubles, trouble) }

// failIf returns an error if the cluster has one of the troubles.
func (c *cluster) failIf(troubles ...string) error {
	if slices.ContainsFunc(troubles, c.has) {
		return fmt.Errorf("the cluster has the troubles %q", c.Troubles)
	}
	return nil
}

func (c *cluster) row() fsm.Topic {
	if c.Topic != nil {
		return *c.Topic
	}

	status := fsm.Regular
	if c.Log.Records[0] == "" {
		status = fsm.Absent
	}
	return fsm.Topic{Name: c.Name, State: fsm.MirrorState{Status: status}}
}

func (c *cluster) LoadLink(context.Context, string) (fsm.Half, error) { return c.Half, nil }

func (c *cluster) LoadTopic(context.Context, string) (fsm.Topic, error) { return c.row(), nil }

func (c *cluster) TopicsOf(_ context.Context, name string) ([]fsm.Topic, error) {
	if c.row().Link != name {
		return nil, nil
	}
	return []fsm.Topic{c.row()}, nil
}

func (c *cluster) SaveTopic(_ context.Context, t fsm.Topic) error {
	if t.Revision != c.row().Revision+1 || (t.Link != "" && !c.Half.State.Exists()) {
		return work.ErrConflict
	}
	c.Topic = &t
	return nil
}

func (c *cluster) RemoveLink(context.Context, string) error {
	if c.row().Link != "" {
		return work.ErrConflict
	}
	c.Half = fsm.Half{}
	return nil
}

// admit begins a call of the brokers. It rejects the call during one of the troubles, and for an outdated row.
func (c *cluster) admit(t fsm.Topic, troubles ...string) error {
	if err := c.failIf(troubles...); err != nil {
		return err
	}
	if t.Revision < c.Log.Revision {
		return errors.New("the revision is outdated")
	}
	c.Log.Revision = t.Revision
	return nil
}

func (c *cluster) ends() (ends []int64) {
	for _, records := range c.Log.Records {
		ends = append(ends, int64(len(records)))
	}
	return ends
}

func (c *cluster) Fetch(_ context.Context, t fsm.Topic) (caughtUp bool, loss link.LossKind, err error) {
	if err := c.admit(t, "line"); err != nil {
		return false, "", err
	}
	switch {
	case c.has("replaced"):
		return false, "", work.Failed(link.MirrorSourceTopicIDChanged)
	case c.other.row().State.Status == fsm.Absent:
		return false, "", errors.New("the source is missing")
	case c.has("Suspected"):
		loss = link.LossSuspected
	case c.has("Passed"):
		loss = link.LossPassed
	}

	if gap := c.other.Log.Start - len(c.Log.Records[0]); gap > 0 {
		if t.Loss != link.LossProved {
			return false, link.LossProved, nil
		}
		c.Log.Records[0] += strings.Repeat("_", gap)
	}
	for i, source := range c.other.Log.Records {
		end := len(c.Log.Records[i])
		if end > len(source) {
			return false, "", work.Failed(link.MirrorUnexpectedTruncation)
		}
		c.Log.Records[i] += source[end:min(end+fetchSize, len(source))]
	}
	return slices.Equal(c.ends(), c.other.ends()), loss, nil
}

func (c *cluster) SyncMetadata(_ context.Context, t fsm.Topic) error { return c.admit(t, "line") }

func (c *cluster) Describe(_ context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error) {
	return c.ends(), !c.has("group"), c.admit(t)
}

func (c *cluster) StopMirroring(_ context.Context, t fsm.Topic) ([]int64, error) {
	return c.ends(), c.admit(t, "stop")
}

func (c *cluster) Fence(_ context.Context, t fsm.Topic) error { return c.admit(t, "fence") }

func (c *cluster) Truncate(_ context.Context, t fsm.Topic, offsets []int64) error {
	if err := c.admit(t, "truncate"); err != nil {
		return err
	}
	for i, records := range c.Log.Records {
		c.Log.Records[i] = records[:min(len(records), int(offsets[i]))]
	}
	return nil
}

func (c *cluster) ownView(ctx context.Context) (fsm.PeerView, error) {
	return c.worker().View(ctx, linkName, c.Name, true, true)
}

func (c *cluster) View(ctx context.Context, _, _ string) (fsm.PeerView, error) {
	if err := c.failIf("line"); err != nil {
		return fsm.PeerView{}, err
	}
	return c.other.ownView(ctx)
}

func (c *cluster) Send(ctx context.Context, m work.Message) error {
	if err := c.failIf("line", "send"); err != nil {
		return err
	}
	return errors.Join(c.other.worker().Receive(ctx, m), c.failIf("answers"))
}

// request makes a request of an operator or a producer.
func (c *cluster) request(ctx context.Context, name string) (err error) {
	switch name {
	case "create":
		_, err = c.worker().CreateMirror(ctx, linkName, sourceName)
	case "accept-loss":
		_, err = c.worker().Fire(ctx, linkName, c.Name, fsm.MirrorEvent{Name: fsm.EventAcceptLoss}, fsm.Observation{})
	case "delete-link":
		err = c.worker().DeleteLink(ctx, linkName, true)
	case "resume-link":
		c.Half, err = c.Half.FireLink(fsm.LinkEvent{Name: fsm.EventResumeLink}, fsm.LinkObservation{})
	case "produce":
		if !fsm.Writable(c.row().State.Status) {
			return errors.New("the topic is read-only")
		}
		err = c.admit(c.row())
	default:
		_, err = c.worker().Request(ctx, linkName, c.Name, link.Verb(name))
	}
	return err
}
