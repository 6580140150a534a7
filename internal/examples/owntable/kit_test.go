package owntable

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestTheServerPassesTheKit(t *testing.T) { servertest.Run(t, system{}, nil) }

// system is a servertest.System. It has two servers by their ids, and plays the network and HTTP for them.
type system map[string]*Server

func (y system) Reset(context.Context) error {
	for _, id := range []string{"east", "west"} {
		y[id] = &Server{
			Cluster: validate.Cluster{ID: id}, Table: &Table{}, Rand: rand.Reader, Ask: y.ask,
			Audit: func(string, fsm.Transition) {}, Warn: func(string, validate.Problem) {},
		}
	}
	return nil
}

func (y system) ask(configs []link.Config, name string) validate.Observation {
	address, _ := (&link.CreateRequest{Configs: configs}).Value("bootstrap.servers")
	for id, s := range y {
		if address == id+".example.com:9092" {
			return s.Describe(name)
		}
	}
	return validate.Observation{}
}

// Settle probes each link as often as the default threshold needs.
func (y system) Settle(context.Context) error {
	for _, s := range y {
		for _, row := range s.Table.Rows() {
			for range 5 {
				if err := s.Report(row, y.probe(s, &row)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// probe returns what a broker would observe, by the table of probes in the guide of package fsm.
func (y system) probe(s *Server, row *Row) fsm.LinkEvent {
	half := row.Identity
	mayBeRemote := func(id string) bool { return half.RemoteClusterID == "" || half.RemoteClusterID == id }
	if half.ConnectionMode == link.ConnectionInbound {
		for id, peer := range y {
			if peer != s && mayBeRemote(id) && peer.Table.Row(half.Name).Identity.ID == half.ID {
				return fsm.LinkEvent{Name: fsm.EventProbeOK}
			}
		}
		return fsm.LinkEvent{Name: fsm.EventProbeFailed}
	}

	switch reached := y.ask(row.Configs, half.Name).RemoteClusterID; {
	case reached == "":
		return fsm.LinkEvent{Name: fsm.EventProbeFailed, Error: link.LinkBootstrapConnectionFailed}
	case !mayBeRemote(reached):
		return fsm.LinkEvent{Name: fsm.EventRemoteError, Error: link.LinkErrorUnknown}
	}
	return fsm.LinkEvent{Name: fsm.EventProbeOK}
}

func (y system) Do(_ context.Context, call store.Call) store.Reply {
	body, err := serve(y[call.Cluster], &call)
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return store.Reply{Err: err}
	case err != nil:
		status, answer := link.AnswerTo(err)
		return store.Reply{Status: status, Body: answer.AppendJSON(nil), Err: err}
	case body == nil:
		return store.Reply{Status: 204}
	}
	return store.Reply{Status: 200, Body: body}
}

// serve does what the handlers of a real server do. It skips the calls about topics and tasks.
func serve(s *Server, call *store.Call) ([]byte, error) {
	routes := link.Routes()
	i := slices.IndexFunc(routes, func(r link.Route) bool { return r.Operation == call.Operation })
	if i < 0 || len(call.Query[link.ParamTasks]) > 0 {
		return nil, errors.ErrUnsupported
	}
	q, err := routes[i].ParseQuery(call.Query, call.Body)
	if err != nil {
		return nil, err
	}

	switch call.Operation {
	case link.OpCreateLink:
		return nil, s.CreateLink(link.DecodeCreateRequest(call.Body), q)
	case link.OpAlterConfigs:
		return nil, s.AlterConfigs(call.Link, link.DecodeAlterConfigsRequest(call.Body), q)
	case link.OpAlterConfig:
		return nil, s.AlterConfigs(call.Link, link.NewAlterConfigsRequest(link.DecodeUpdateConfigRequest(call.Config, call.Body)), q)
	case link.OpResetConfig:
		return nil, s.AlterConfigs(call.Link, link.NewAlterConfigsRequest(link.DeleteConfig(call.Config)), q)
	case link.OpDeleteLink:
		return nil, s.DeleteLink(call.Link, q)
	case link.OpListLinks:
		list := link.List[link.LinkData]{Data: []link.LinkData{}}
		for _, row := range s.Table.Rows() {
			list.Data = append(list.Data, linkData(row))
		}
		return list.AppendJSON(nil), nil
	case link.OpGetLink, link.OpListConfigs, link.OpGetConfig:
		return show(s, call)
	}
	return nil, errors.ErrUnsupported
}

// show answers a read of one link.
func show(s *Server, call *store.Call) ([]byte, error) {
	var row Row
	err := s.Table.Transact(func(tx *Tx) (err error) {
		row, err = tx.Get(call.Link)
		return err
	})
	if err != nil {
		return nil, err
	}
	if call.Operation == link.OpGetLink {
		return new(linkData(row)).AppendJSON(nil), nil
	}

	configs := validate.ListConfigs(row.Configs, s.Cluster.Edition)
	for i := range configs {
		configs[i].ClusterID, configs[i].LinkName = s.Cluster.ID, call.Link
		if call.Operation == link.OpGetConfig && configs[i].Name == call.Config {
			return configs[i].AppendJSON(nil), nil
		}
	}
	if call.Operation == link.OpGetConfig { // the list lacks it
		return nil, errors.ErrUnsupported
	}
	return (&link.List[link.LinkConfigData]{Data: configs}).AppendJSON(nil), nil
}

func linkData(row Row) link.LinkData {
	half, state := row.Identity, row.Half.State
	d := link.LinkData{
		LinkName: half.Name, LinkID: half.ID.UUID(), ClusterLinkID: half.ID.String(), RemoteClusterID: half.RemoteClusterID,
		TopicNames: []string{}, LinkState: fsm.DisplayLink(state), LinkError: cmp.Or(state.Error, link.LinkNoError),
	}
	switch half.Mode {
	case link.ModeDestination:
		d.SourceClusterID = half.RemoteClusterID
	case link.ModeSource:
		d.DestinationClusterID = half.RemoteClusterID
	}
	return d
}
