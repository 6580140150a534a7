package controlplane_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work/worktest"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestConformance(t *testing.T) {
	worktest.Run(t, func(t *testing.T, network worktest.Network) (worktest.Cluster, worktest.Cluster) {
		return startProcesses(t, network, controlplane.NewServer, controlplane.NewServer)
	})
}

// newServerFunc starts a server. For SQL, it calls NewSQLServer with the same tables each time.
type newServerFunc func(id string, transport controlplane.Transport) *controlplane.Server

func startProcesses(t *testing.T, network worktest.Network, newEast, newWest newServerFunc) (_, _ worktest.Cluster) {
	t.Cleanup(func() {
		if t.Skipped() {
			t.Error("the check was skipped, although this server has every feature")
		}
	})

	east := &process{newServer: newEast, network: network}
	west := &process{newServer: newWest, network: network, other: east}
	east.other = west
	return east.start("east"), west.start("west")
}

// process is a server that the kit can restart.
type process struct {
	newServer newServerFunc
	server    *controlplane.Server
	other     *process
	network   worktest.Network
}

func (p *process) start(id string) worktest.Cluster {
	p.server = p.newServer(id, p.callOther)
	b := p.server.Broker
	return worktest.Cluster{
		Database: p.server.DB, Brokers: b, Peer: p.server.Peer,
		DeleteLog: b.DeleteLog, CreateLink: p.createLink, CreateLog: b.CreateLog, Produce: b.Produce, Read: b.Read,

		Restart: p.restart, AddPartition: b.AddPartition, DeleteRecords: b.DeleteRecords, Compact: b.Compact,
		Commit: b.Commit, Offsets: b.Offsets, SetGroupActive: b.SetGroupActive,
		SetConfig: b.SetConfig, Configs: b.Configs, Deny: b.Deny, SetLinkPaused: p.setLinkPaused,
		SetLagging: p.setHealth(controlplane.Lagging), SetOffline: p.setHealth(controlplane.Offline),
		CreateWithoutRow: func(ctx context.Context, topic string, partitions int) error {
			return b.CreateLog(ctx, fsm.Topic{Name: topic}, partitions)
		},
	}
}

func (p *process) callOther(ctx context.Context, path string, request []byte) (answer []byte, err error) {
	err = p.network(ctx, func() (err error) {
		answer, err = p.other.server.Serve(ctx, path, request)
		return err
	})
	return answer, err
}

func (p *process) createLink(_ context.Context, name, prefix string) error {
	other := p.other.server.ID
	configs := []string{"link.mode", "BIDIRECTIONAL", "bootstrap.servers", other + ".example.com:9092"}
	if prefix != "" {
		configs = append(configs, "cluster.link.prefix", prefix)
	}
	request := link.NewCreateRequest(configs...)
	request.RemoteClusterID = other
	return p.server.CreateLink(name, request.AppendJSON(nil))
}

func (p *process) setLinkPaused(_ context.Context, name string, isPaused bool) error {
	const change = `{"data": [{"name": "cluster.link.paused", "value": "%v"}]}`
	return p.server.AlterConfigs(name, fmt.Appendf(nil, change, isPaused))
}

// restart gives a new server only what the old one has stored.
func (p *process) restart(context.Context) (worktest.Cluster, error) {
	stored, err := json.Marshal([]any{p.server.Table, p.server.Broker})
	if err != nil {
		return worktest.Cluster{}, err
	}
	restarted := p.start(p.server.ID)
	return restarted, json.Unmarshal(stored, &[]any{p.server.Table, p.server.Broker})
}

func (p *process) setHealth(fault controlplane.Health) func(context.Context, string, int, bool) error {
	return func(_ context.Context, topic string, partition int, hasFault bool) error {
		if hasFault {
			return p.server.Broker.SetHealth(topic, partition, fault)
		}
		return p.server.Broker.SetHealth(topic, partition, controlplane.InSync)
	}
}
