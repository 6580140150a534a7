package controlplane

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Server is a whole cluster: the control plane, its brokers, and its way to the other cluster.
type Server struct {
	*Cluster
	Broker *Broker
	Peer   *Peer
}

// NewServer returns a cluster without links and topics, whose database is in memory.
func NewServer(id string, transport Transport) *Server {
	broker := NewBroker(transport)
	return newServer(id, NewTable(broker.HasLog), broker)
}

// NewSQLServer returns a cluster whose database is in PostgreSQL; see [NewSQL]. Its brokers are in memory, and empty.
func NewSQLServer(id string, pool *sql.DB, transport Transport) *Server {
	broker := NewBroker(transport)
	return newServer(id, NewSQL(pool, broker.HasLog), broker)
}

func newServer(id string, db Database, broker *Broker) *Server {
	peer := &Peer{broker: broker, transport: broker.transport}
	return &Server{Cluster: New(id, db, broker, peer), Broker: broker, Peer: peer}
}

// CreateTopic stores the row of an ordinary topic, and then creates its log (B6). After a crash between the two, the
// client repeats its request, which then only creates the log.
func (s *Server) CreateTopic(ctx context.Context, name string, partitions int) error {
	if err := link.CheckTopic(name); err != nil { // the worker does not check names
		return err
	}
	if partitions < 1 {
		return fmt.Errorf("topic %q needs at least one partition", name)
	}

	t, err := s.Worker.CreateTopic(ctx, name)
	if errors.Is(err, fsm.ErrRejected) && !s.Broker.HasLog(name) {
		stored, loadErr := s.DB.LoadTopic(ctx, name)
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
	t, err := s.DB.LoadTopic(ctx, topic)
	if err != nil {
		return err
	}
	t.Name = topic // a topic without a row has only a status (D4)
	return s.Broker.Produce(ctx, t, partition, key, value)
}
