package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// The cast of the outage. The topic has one partition, so its log end offset is the number of its records.
const (
	outageEast  = "east"
	outageWest  = "west"
	outageLink  = "dr"
	outageTopic = "orders"
)

// The numbers of records that the producers write.
const (
	recordsBeforeOutage  = 300
	recordsDuringOutage  = 15
	recordsAfterFailover = 60
	recordsAfterFailback = 40
)

// outage takes a topic through a failover and a failback. Each step compares the simulated clusters with what it tells.
type outage struct {
	world *clustertest.World
	// told is the text of the current step, which is printed only if the step turns out that way.
	told strings.Builder
	// written is the number of records that the clusters have accepted, and lost the count of the restore's dry run.
	written, lost int64
}

// playOutage plays the outage in an empty world, and prints each step that has turned out as it is told.
func playOutage(ctx context.Context, world *clustertest.World, out io.Writer) error {
	o := &outage{world: world}
	steps := []struct {
		name string
		play func(context.Context) error
	}{
		{"the creation of the link", o.createLink},
		{"step 1", o.mirror},
		{"step 2", o.cutNetwork},
		{"step 3", o.failOver},
		{"step 4", o.restore},
		{"step 5", o.failBack},
		{"the summary", o.summarize},
	}

	for _, step := range steps {
		o.told.Reset()
		if err := step.play(ctx); err != nil {
			return fmt.Errorf("the demo has failed in %s: %w", step.name, err)
		}
		fmt.Fprintln(out, o.told.String())
	}
	return nil
}

func (o *outage) createLink(ctx context.Context) error {
	o.tell("PART 2. SURVIVE AN OUTAGE. The bidirectional link %s connects the clusters east and west.", outageLink)
	for _, cluster := range []string{outageEast, outageWest} {
		if _, err := o.world.AddCluster(cluster, nil); err != nil {
			return err
		}
	}
	if err := o.world.CreateTopic(outageEast, outageTopic, 1); err != nil {
		return err
	}
	return o.world.Link(ctx, outageLink, outageEast, outageWest)
}

func (o *outage) mirror(ctx context.Context) error {
	o.tell("1. Producers write %d records to the topic %s on east, and west mirrors the topic.", recordsBeforeOutage, outageTopic)
	if err := o.produce(ctx, outageEast, recordsBeforeOutage); err != nil {
		return err
	}
	if _, err := o.send(ctx, outageWest, link.OpCreateMirror, nil, link.CreateMirrorRequest{SourceTopicName: outageTopic}); err != nil {
		return err
	}

	east := topicView{records: recordsBeforeOutage, writable: true}
	west := topicView{records: recordsBeforeOutage, status: link.MirrorActive, source: outageEast}
	if err := o.expect(ctx, east, west); err != nil {
		return err
	}

	rejection := o.world.Produce(ctx, outageWest, outageTopic, 1)
	if !errors.Is(rejection, clustertest.ErrReadOnly) {
		return fmt.Errorf("a producer on west gets %v, want a rejection by the read-only topic", rejection)
	}
	o.tell("   A producer that tries west gets: %s", strings.TrimPrefix(rejection.Error(), clustertest.ErrReadOnly.Error()+": "))
	return nil
}

func (o *outage) cutNetwork(ctx context.Context) error {
	o.tell("2. The network between the clusters fails. East accepts %d more records, which never reach west.", recordsDuringOutage)
	if err := o.world.Cut(outageEast, outageWest); err != nil {
		return err
	}
	if err := o.produce(ctx, outageEast, recordsDuringOutage); err != nil {
		return err
	}

	east := topicView{records: recordsBeforeOutage + recordsDuringOutage, writable: true}
	west := topicView{records: recordsBeforeOutage, status: link.MirrorSourceUnavailable}
	return o.expect(ctx, east, west)
}

func (o *outage) failOver(ctx context.Context) error {
	o.tell("3. We fail over to west. The status STOPPED means that mirroring has stopped, so the topic is")
	o.tell("   now writable. The producers move to west and write %d records.", recordsAfterFailover)
	if _, err := o.request(ctx, outageWest, link.Failover, nil); err != nil {
		return err
	}
	if err := o.produce(ctx, outageWest, recordsAfterFailover); err != nil {
		return err
	}

	east := topicView{records: recordsBeforeOutage + recordsDuringOutage, writable: true}
	west := topicView{records: recordsBeforeOutage + recordsAfterFailover, writable: true, status: link.MirrorStopped}
	if err := o.expect(ctx, east, west); err != nil {
		return err
	}

	if o.world.Prefix(outageEast, outageTopic, outageWest, outageTopic) {
		return errors.New("west has all records of east, but the logs should have diverged")
	}
	o.tell("   The logs have diverged: from offset %d on, the two clusters have different records.", recordsBeforeOutage)
	return nil
}

func (o *outage) restore(ctx context.Context) error {
	o.tell("4. The network recovers. Before east can mirror west, it must delete the records that only east")
	o.tell("   has. A dry run counts them first, because the deletion cannot be undone.")
	if err := o.world.Heal(outageEast, outageWest); err != nil {
		return err
	}
	if err := o.settle(ctx); err != nil {
		return err
	}

	dryRun, err := o.request(ctx, outageEast, link.TruncateAndRestore, url.Values{"validate_only": {"true"}})
	if err != nil {
		return err
	}
	if dryRun.MessagesTruncated == nil {
		return errors.New("the dry run has not counted the records")
	}
	o.lost = *dryRun.MessagesTruncated
	if o.lost != recordsDuringOutage {
		return fmt.Errorf("the dry run reports %d records, want %d", o.lost, recordsDuringOutage)
	}

	o.tell("   The dry run reports %d records. We accept that loss, and east then replicates west's %d.", o.lost, recordsAfterFailover)
	if _, err := o.request(ctx, outageEast, link.TruncateAndRestore, nil); err != nil {
		return err
	}

	const records = recordsBeforeOutage + recordsAfterFailover
	east := topicView{records: records, status: link.MirrorActive, source: outageWest}
	west := topicView{records: records, writable: true, status: link.MirrorStopped}
	return o.expect(ctx, east, west)
}

func (o *outage) failBack(ctx context.Context) error {
	o.tell("5. We fail back by reversing the direction of mirroring, which loses no records. The producers")
	o.tell("   return to east and write %d records.", recordsAfterFailback)
	if _, err := o.request(ctx, outageEast, link.ReverseAndStart, nil); err != nil {
		return err
	}
	if err := o.produce(ctx, outageEast, recordsAfterFailback); err != nil {
		return err
	}

	const records = recordsBeforeOutage + recordsAfterFailover + recordsAfterFailback
	east := topicView{records: records, writable: true, status: link.MirrorStopped}
	west := topicView{records: records, status: link.MirrorActive, source: outageEast}
	return o.expect(ctx, east, west)
}

func (o *outage) summarize(ctx context.Context) error {
	east, err := o.view(ctx, outageEast)
	if err != nil {
		return err
	}
	if east.records != o.written-o.lost {
		return fmt.Errorf("east has %d records, but %d were written and %d lost", east.records, o.written, o.lost)
	}
	westHasAllOfEast := o.world.Prefix(outageEast, outageTopic, outageWest, outageTopic)
	eastHasAllOfWest := o.world.Prefix(outageWest, outageTopic, outageEast, outageTopic)
	if !westHasAllOfEast || !eastHasAllOfWest {
		return errors.New("the two clusters have different records")
	}

	o.tell("SUMMARY\n")
	o.tell("East is the primary again, and both clusters have the same %d records at the same offsets.", east.records)
	o.tell("The producers wrote %d records. The outage cost the %d that had not been replicated.", o.written, o.lost)
	o.tell("The clusters and records were simulated, but every status came from this library's state machines.")
	return nil
}

// tell adds a line to the text of the step.
func (o *outage) tell(format string, args ...any) { fmt.Fprintf(&o.told, format+"\n", args...) }

// settle lets time pass until nothing changes.
func (o *outage) settle(ctx context.Context) error {
	_, err := o.world.Settle(ctx)
	return err
}

// produce writes records to the topic on a cluster, and lets the clusters settle.
func (o *outage) produce(ctx context.Context, cluster string, records int) error {
	if err := o.world.Produce(ctx, cluster, outageTopic, records); err != nil {
		return fmt.Errorf("a producer on %s: %w", cluster, err)
	}
	o.written += int64(records)
	return o.settle(ctx)
}

// send tells a request of the REST API, sends it, and lets the clusters settle. It returns the body of the response.
func (o *outage) send(ctx context.Context, cluster string, op link.Operation, query url.Values, request any) ([]byte, error) {
	routes := link.Routes()
	route := routes[slices.IndexFunc(routes, func(r link.Route) bool { return r.Operation == op })]
	path := strings.NewReplacer("{cluster_id}", cluster, "{link_name}", outageLink).Replace(route.Path)
	target := url.URL{Path: "/kafka/v3" + path, RawQuery: query.Encode()}
	o.tell("   > %s %s", route.Method, target.String())

	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	reply := o.world.Cluster(cluster).Do(ctx, store.Call{Operation: op, Cluster: cluster, Link: outageLink, Query: query, Body: body})
	if reply.Err != nil {
		return nil, fmt.Errorf("%s %s: %w", route.Method, target.String(), reply.Err)
	}
	return reply.Body, o.settle(ctx)
}

// request sends a verb for the topic, and returns the topic's result. A rejection is an error.
func (o *outage) request(ctx context.Context, cluster string, verb link.Verb, query url.Values) (link.AlterMirrorData, error) {
	body, err := o.send(ctx, cluster, link.Operation(verb), query, link.AlterMirrorsRequest{Names: []string{outageTopic}})
	if err != nil {
		return link.AlterMirrorData{}, err
	}

	var results link.List[link.AlterMirrorData]
	if err := json.Unmarshal(body, &results); err != nil {
		return link.AlterMirrorData{}, err
	}
	if len(results.Data) != 1 {
		return link.AlterMirrorData{}, fmt.Errorf("%s on %s has %d results, want 1", verb, cluster, len(results.Data))
	}
	result := results.Data[0]
	if result.Failed() {
		return link.AlterMirrorData{}, fmt.Errorf("%s rejects %s: %s", cluster, verb, result.ErrorMessage)
	}
	return result, nil
}

// topicView is what the demo shows of the topic on one cluster.
type topicView struct {
	records  int64
	writable bool
	// status is empty for an ordinary topic.
	status link.MirrorStatus
	// source is the cluster that an ACTIVE mirror topic replicates from.
	source string
}

func (v topicView) String() string {
	access := "read-only"
	if v.writable {
		access = "writable"
	}
	text := fmt.Sprintf("%d records   %-9s   %s", v.records, access, v.status)
	if v.source != "" {
		text += " (replicating from " + v.source + ")"
	}
	return strings.TrimSpace(text)
}

// expect tells what the two clusters have, and returns an error if that is not what the step describes.
func (o *outage) expect(ctx context.Context, east, west topicView) error {
	wanted := map[string]topicView{outageEast: east, outageWest: west}
	for _, cluster := range []string{outageEast, outageWest} {
		got, err := o.view(ctx, cluster)
		if err != nil {
			return err
		}
		if got != wanted[cluster] {
			return fmt.Errorf("%s has %q, want %q", cluster, got, wanted[cluster])
		}
		o.tell("       %s   %s", cluster, got)
	}
	return nil
}

// view reads the topic from a simulated cluster.
func (o *outage) view(ctx context.Context, cluster string) (topicView, error) {
	writable, err := o.world.Writable(ctx, cluster, outageTopic)
	if err != nil {
		return topicView{}, err
	}
	view := topicView{writable: writable}
	for _, end := range o.world.EndOffsets(cluster, outageTopic) {
		view.records += end
	}

	mirror, err := o.world.Cluster(cluster).FindMirror(ctx, outageTopic)
	if errors.Is(err, store.ErrMirrorNotFound) {
		return view, nil
	}
	if err != nil {
		return topicView{}, err
	}
	view.status = mirror.Status
	if view.status != link.MirrorActive {
		return view, nil
	}

	half, err := o.world.Cluster(cluster).GetLink(ctx, mirror.Link)
	if err != nil {
		return topicView{}, err
	}
	view.source = half.RemoteClusterID
	return view, nil
}
