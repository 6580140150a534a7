package controlplane

import (
	"context"
	"net/url"
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// TopicResult is the result of a verb for one topic.
type TopicResult struct {
	Name string
	// Topic is the row after the request, or after a dry run the row that the request would store. It is zero if Err is set.
	Topic fsm.Topic
	// Err is the error of [work.Worker.Request].
	Err error
}

// AlterMirrors answers POST .../mirrors:VERB with the query and the body as they were sent. It returns a result for each
// selected topic. With an error, the request was rejected as a whole, and has changed nothing.
func (c *Cluster) AlterMirrors(ctx context.Context, linkName string, verb link.Verb, rawQuery string, body []byte) ([]TopicResult, error) {
	row, err := c.loadExistingLink(ctx, linkName)
	if err != nil {
		return nil, err
	}
	request := link.DecodeAlterMirrorsRequest(body)
	if err := validate.AlterMirrors(row.Current(), verb, request).Err(); err != nil {
		return nil, err
	}
	query, err := parseQuery(verb, rawQuery, body)
	if err != nil {
		return nil, err
	}
	names, err := request.Topics(verb, func(pattern *regexp.Regexp) ([]string, error) {
		return c.mirrorsMatching(ctx, linkName, pattern)
	})
	if err != nil {
		return nil, err
	}

	worker := c.Worker
	if query.ValidateOnly {
		worker = c.dryRun
	}
	var results []TopicResult
	for _, name := range names { // one topic's rejection does not affect the others
		t, err := worker.Request(ctx, linkName, name, verb)
		results = append(results, TopicResult{Name: name, Topic: t, Err: err})
	}
	return results, nil
}

// loadExistingLink rejects a missing link. Otherwise a pattern would select no topic, which looks like success.
func (c *Cluster) loadExistingLink(ctx context.Context, name string) (LinkRow, error) {
	row, err := c.DB.LoadLinkRow(ctx, name)
	if err == nil && !row.Half.State.Exists() { // FireLink has the API's rejection
		_, err = row.Half.FireLink(fsm.LinkEvent{Name: fsm.EventConfigChange}, fsm.LinkObservation{})
	}
	return row, err
}

// parseQuery reads the query of a known verb.
func parseQuery(verb link.Verb, rawQuery string, body []byte) (link.Query, error) {
	values, err := url.ParseQuery(rawQuery) // URL.Query would drop a malformed validate_only
	if err != nil {
		return link.Query{}, &link.RequestError{Message: "The query can't be read. Encode it as in a URL."}
	}

	routes := link.Routes()
	i := slices.IndexFunc(routes, func(r link.Route) bool { return r.Operation == link.Operation(verb) })
	return routes[i].ParseQuery(values, body)
}

// mirrorsMatching returns the sorted names of a link's mirror topics that a pattern matches. They include the STOPPED
// topics, which [Queries].LinkedTopics omits, because a restore is requested for those.
func (c *Cluster) mirrorsMatching(ctx context.Context, linkName string, pattern *regexp.Regexp) ([]string, error) {
	topics, err := c.DB.TopicsOf(ctx, linkName)
	if err != nil {
		return nil, err
	}

	var names []string
	for _, t := range topics {
		isMirror := t.State.Status.Stored() // neither an ordinary nor a deleted topic
		if isMirror && pattern.MatchString(t.Name) {
			names = append(names, t.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// withoutSaves is the database of a dry run. SaveTopic is the only write of [work.Worker.Request], so a Worker on it makes
// the same decisions as the real one, and stores none.
type withoutSaves struct{ work.Database }

func (withoutSaves) SaveTopic(context.Context, fsm.Topic) error { return nil }
