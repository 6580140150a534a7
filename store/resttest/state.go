package resttest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// state is the data of the page, also in JSON.
type state struct {
	Now time.Time `json:"now"`
	// Still is how long the clock has shown the same time, in seconds, as far as readers of the state know.
	Still int `json:"still_seconds"`
	// Waiting says in sentences what does not go on, and why.
	Waiting  []string       `json:"waiting"`
	Clusters []clusterState `json:"clusters"`
	Faults   []injected     `json:"faults"`
	Calls    []call         `json:"calls"`
}

type clusterState struct {
	ID string `json:"id"`
	// Error is the reason why the cluster does not answer.
	Error  string       `json:"error,omitempty"`
	Links  []linkState  `json:"links"`
	Topics []topicState `json:"topics"`
}

type linkState struct {
	Name   string `json:"link_name"`
	Remote string `json:"remote_cluster_id"`
	State  string `json:"link_state"`
	// Error is empty if there is none.
	Error string `json:"error"`
	// Tasks has the errors of the link's tasks.
	Tasks []string `json:"task_errors,omitempty"`
}

type topicState struct {
	Name    string `json:"topic_name"`
	Records int64  `json:"records"`
	// Writable says whether producers may write to the topic. It may be wrongly false if the cluster has an error.
	Writable bool `json:"writable"`
	// Link and the other members are empty for a topic that is not a mirror.
	Link   string `json:"link_name"`
	Source string `json:"source_topic_name"`
	Status string `json:"mirror_status"`
	// Lag is the sum of all partitions, -1 if it is unknown.
	Lag   int64  `json:"lag"`
	Error string `json:"error"`
}

// state reads the whole world as its clients see it.
func (s *server) state(ctx context.Context) *state {
	ctx = clustertest.Onlooker(ctx)
	all := &state{Now: s.world.Now(), Clusters: []clusterState{}, Faults: s.faults.all(), Calls: s.calls.last()}
	all.Calls = all.Calls[:min(len(all.Calls), shownCalls)]
	for _, id := range s.world.Clusters() {
		c := clusterState{ID: id, Links: []linkState{}, Topics: []topicState{}}
		err := s.addLinks(ctx, &c)
		if err == nil {
			err = s.addTopics(ctx, &c)
		}
		if err != nil {
			c.Error = plain.Message(err)
		}
		all.Clusters = append(all.Clusters, c)
	}
	all.Still = int(s.still(all.Now).Seconds())
	all.Waiting = all.reasons()
	return all
}

// still returns for how long the clusters' clock has shown the same time.
func (s *server) still(now time.Time) time.Duration {
	s.clock.Lock()
	defer s.clock.Unlock()
	if !now.Equal(s.shown) {
		s.shown, s.since = now, time.Now()
	}
	return time.Since(s.since)
}

// restartClock forgets for how long the clock has shown its time.
func (s *server) restartClock() {
	s.clock.Lock()
	defer s.clock.Unlock()
	s.shown = time.Time{}
}

// maxReasons is the greatest number of topics that the page explains at its top.
const maxReasons = 12

// reasons returns sentences about everything that waits: requests without an answer, links that don't reach the
// other cluster, and mirror topics whose status does not advance.
func (s *state) reasons() []string {
	list := []string{}
	for _, c := range s.Calls {
		if c.Waits {
			list = append(list, fmt.Sprintf("%s %s has had no answer for %d s. Faults can delay it.", c.Method, c.Path, int(time.Since(c.At).Seconds())))
		}
	}
	topics := []string{}
	for _, c := range s.Clusters {
		for _, l := range c.Links {
			if text := c.ID + " does not reach " + cmp.Or(l.Remote, "the other cluster") + ": " + l.Error; l.Error != "" && !slices.Contains(list, text) {
				list = append(list, text)
			}
			for _, text := range l.Tasks {
				list = append(list, "Link "+l.Name+" of "+c.ID+" has an error in "+text)
			}
		}
		for _, t := range c.Topics {
			if t.Error != "" {
				topics = append(topics, "Topic "+t.Name+" of "+c.ID+" is "+t.Status+": "+t.Error)
			}
		}
	}
	list = append(list, topics[:min(len(topics), maxReasons)]...)
	if more := len(topics) - maxReasons; more > 0 {
		list = append(list, fmt.Sprintf("%d more topics wait.", more))
	}
	return list
}

func (s *server) addLinks(ctx context.Context, c *clusterState) error {
	links, err := list[link.LinkData](ctx, s.world, c.ID, link.OpListLinks)
	for _, data := range links {
		l := linkState{Name: data.LinkName, Remote: data.RemoteClusterID, State: string(data.LinkState)}
		if !data.LinkError.Healthy() {
			l.Error = cmp.Or(data.LinkErrorMessage, string(data.LinkError))
		}
		if len(links) <= maxExplained {
			l.Tasks = s.taskErrors(ctx, c.ID, l.Name)
		}
		c.Links = append(c.Links, l)
	}
	return err
}

// maxExplained is the greatest number of links of a cluster whose tasks are shown: each needs a call.
const maxExplained = 100

// taskErrors returns the errors of a link's tasks.
func (s *server) taskErrors(ctx context.Context, id, name string) (list []string) {
	reply := s.world.Cluster(id).Do(ctx, store.Call{Operation: link.OpGetLink, Cluster: id, Link: name, Query: map[string][]string{"include_tasks": {"true"}}})
	var l link.LinkData
	_ = json.Unmarshal(reply.Body, &l) // without an answer there are no tasks
	for _, t := range l.Tasks {
		for _, e := range t.Errors {
			list = append(list, string(t.TaskName)+": "+cmp.Or(e.ErrorMessage, string(e.ErrorCode)))
		}
	}
	return list
}

func (s *server) addTopics(ctx context.Context, c *clusterState) error {
	all, err := list[link.MirrorData](ctx, s.world, c.ID, link.OpListMirrors)
	mirrors := map[string]*link.MirrorData{}
	for i := range all {
		mirrors[all[i].MirrorTopicName] = &all[i]
	}
	for _, name := range s.world.Topics(c.ID) {
		writable, failed := s.world.Writable(ctx, c.ID, name)
		if err == nil {
			err = failed
		}
		t := topicState{Name: name, Writable: writable}
		for _, l := range s.world.Logs(c.ID, name) {
			for _, span := range l.Spans {
				if span.Kind == clustertest.Data || span.Kind == clustertest.Tombstone {
					t.Records += span.To - span.From
				}
			}
		}
		if m := mirrors[name]; m != nil {
			t.mirror(m)
			if t.Status != "ACTIVE" && t.Status != "STOPPED" || s.hasReason(ctx, c.ID, name) {
				s.explain(ctx, c.ID, &t)
			}
		}
		c.Topics = append(c.Topics, t)
	}
	return err
}

// mirror adds the API's data of the mirror topic.
func (t *topicState) mirror(m *link.MirrorData) {
	t.Link, t.Source, t.Status = m.LinkName, m.SourceTopicName, string(m.MirrorStatus)
	if m.MirrorTopicError != link.MirrorNoError {
		t.Error = string(m.MirrorTopicError)
	}
	if len(m.MirrorLags) < m.NumPartitions {
		t.Lag = -1
		return
	}
	for _, l := range m.MirrorLags {
		if l.Lag < 0 {
			t.Lag = -1
			return
		}
		t.Lag += l.Lag
	}
}

// hasReason reports whether a mirror topic does not advance, or has lost records, whatever its status.
func (s *server) hasReason(ctx context.Context, id, topic string) bool {
	m, err := s.world.Cluster(id).FindMirror(ctx, topic)
	return err == nil && !m.Writable() && (m.Reason.ErrorCode != "" || m.Copy.LossKind() != "")
}

// explain adds the reason why a mirror topic waits.
func (s *server) explain(ctx context.Context, id string, t *topicState) {
	reply := s.world.Cluster(id).Do(ctx, store.Call{
		Operation: link.OpGetMirror, Cluster: id, Link: t.Link, Topic: t.Name,
		Query: map[string][]string{"include_state_transition_errors": {"true"}},
	})
	var m link.MirrorData
	_ = json.Unmarshal(reply.Body, &m) // without an answer there is no reason
	var groups []string                // none if the consumers are on the other cluster
	if len(m.TransitionErrors) > 0 && m.TransitionErrors[0].ErrorCode == link.TaskConsumerGroupInUse {
		groups = s.activeGroups(id, t.Name)
	}

	switch {
	case len(groups) > 0:
		t.Error = "Consumers of " + strings.Join(groups, ", ") + " are active on this cluster."
	case len(m.TransitionErrors) > 0:
		t.Error = m.TransitionErrors[0].ErrorMessage
	case t.Status == string(link.MirrorLinkPaused):
		t.Error = "cluster.link.paused is true."
	case t.Status == string(link.MirrorPendingMirror):
		t.Error = "It waits until the topic on the other cluster is STOPPED. If the reversal is blocked, that topic shows the reason."
	case t.Status == string(link.MirrorPendingSynchronize):
		t.Error = "It waits until the topic on the other cluster is read-only, and its last records are copied."
	case strings.HasPrefix(t.Status, "PENDING"):
		t.Error = "It goes on when time passes, unless a consumer, a fault or its link holds it up."
	}
}

// activeGroups returns the consumer groups that read a topic.
func (s *server) activeGroups(id, topic string) []string {
	return slices.DeleteFunc(s.world.Groups(id), func(group string) bool {
		return !s.world.GroupActive(id, group) || s.world.Offsets(id, group, topic) == nil
	})
}

// list returns all data of a listing.
func list[T any](ctx context.Context, world *clustertest.World, id string, op link.Operation) ([]T, error) {
	reply := world.Cluster(id).Do(ctx, store.Call{Operation: op, Cluster: id})
	if reply.Err != nil {
		return nil, reply.Err
	}
	var body struct {
		Data []T `json:"data"`
	}
	err := json.Unmarshal(reply.Body, &body)
	return body.Data, err
}
