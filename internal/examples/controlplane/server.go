package controlplane

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// Server is a whole cluster: the control plane, its brokers, and its way to the other cluster.
type Server struct {
	*Cluster
	Broker *Broker
	Peer   *Peer
}

// NewServer returns a cluster without links and topics.
func NewServer(id string, transport Transport) *Server {
	broker := NewBroker(transport)
	peer := &Peer{broker: broker, transport: transport}
	return &Server{Cluster: New(id, NewTable(broker.HasLog), broker, peer), Broker: broker, Peer: peer}
}

// CreateTopic stores the row of an ordinary topic, and then creates its log (B6). After a crash between the two, the
// client repeats its request, which then only creates the log.
func (s *Server) CreateTopic(ctx context.Context, name string, partitions int) error {
	if partitions < 1 {
		return fmt.Errorf("topic %q needs at least one partition", name)
	}

	t, err := s.Worker.CreateTopic(ctx, name)
	if errors.Is(err, fsm.ErrRejected) && !s.Broker.HasLog(name) {
		stored, loadErr := s.Table.LoadTopic(ctx, name)
		if loadErr != nil || stored.State.Status != fsm.Regular {
			return errors.Join(err, loadErr)
		}
		return s.Broker.CreateLog(ctx, stored, partitions)
	}
	if err != nil {
		return err
	}
	return s.Broker.CreateLog(ctx, t, partitions)
}

// Produce appends a producer's record.
func (s *Server) Produce(ctx context.Context, topic string, partition int, key, value string) error {
	t, err := s.Table.LoadTopic(ctx, topic)
	if err != nil {
		return err
	}
	t.Name = topic // a topic without a row has only a status (D4)
	return s.Broker.Produce(ctx, t, partition, key, value)
}
