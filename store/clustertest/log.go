package clustertest

import (
	"context"
	"errors"
	"fmt"
)

// UseKafkaLogs gives all topics logs like Kafka's, from now on. Without it, a log only grows, and no config of a topic
// has an effect. With it:
//
//   - Each step ends with retention and compaction, by the topic's cleanup.policy, retention.ms, delete.retention.ms
//     and min.compaction.lag.ms, with Kafka's defaults. They are as early as these allow: there are no segments.
//   - [World.Append] writes keys, tombstones and transactions. [World.DeleteRecords], [World.ElectUnclean] and
//     [World.SetLeader] change a partition, and [World.Logs] shows it.
//   - Links decide like Run of package store/host. A mirror topic begins where its source begins, and fails if
//     that has diverged. An open transaction and a partition without a leader are shown as its reason, and keep a promotion
//     waiting. A hole, or tombstones that it may have missed, hold up promotions and reversals until the hole has passed or
//     [World.AcceptLoss] is called. A failover aborts open transactions. A restore copies again what it can't cut
//     safely. A lag that is not known is absent.
func (w *World) UseKafkaLogs() {
	w.catchUp()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.kafkaLogs = true
}

// ErrPlainLogs matches the error of a method that needs [World.UseKafkaLogs] first.
var ErrPlainLogs = errors.New("clustertest: Kafka's logs are off")

// ErrNoLeader matches the error of a change of a partition that has no leader.
var ErrNoLeader = errors.New("clustertest: no leader")

// Kind says what an offset of a log has.
type Kind string

// The kinds of offsets.
const (
	// Data is a record with a value.
	Data Kind = ""
	// Tombstone is a record without a value, which deletes its key.
	Tombstone Kind = "tombstone"
	// CommitMarker and AbortMarker end a transaction.
	CommitMarker Kind = "commit"
	AbortMarker  Kind = "abort"
	// Gap is no record: compaction has removed it, or it was never copied.
	Gap Kind = "gap"
)

func (k Kind) known() bool { return k == Data || k == Tombstone || k == Gap || k.isMarker() }

func (k Kind) isMarker() bool { return k == CommitMarker || k == AbortMarker }

// Log is the content of a partition.
type Log struct {
	// Start and End are the log start offset and the high watermark. Stable is the first offset of an open
	// transaction, or End.
	Start, Stable, End int64
	// Leaderless is set while the partition has no leader.
	Leaderless bool
	// Spans has all offsets from Start to End, in order.
	Spans []Span
}

// Span is consecutive offsets with the same content. It is a comparable value.
type Span struct {
	// From is its first offset, and To the offset after its last.
	From, To int64
	Kind     Kind
	// Key and Transaction are those of the [Batch]. A marker has only the Transaction.
	Key, Transaction string
}

// Logs returns the log of each partition of a topic; nil if there is no such topic.
func (w *World) Logs(cluster, name string) []Log {
	return lookAt(w, cluster, name, func(_ *node, t *topic) []Log {
		logs := make([]Log, len(t.Partitions))
		for i := range logs {
			logs[i] = t.Partitions[i].log()
		}
		return logs
	})
}

func (p *partition) log() Log {
	l := Log{Start: p.Start, Stable: p.stable(), End: p.end(), Leaderless: p.Leaderless}
	from := p.Start
	for _, r := range p.Runs {
		last := len(l.Spans) - 1
		if last >= 0 && l.Spans[last].Kind == r.Kind && l.Spans[last].Key == r.Key && l.Spans[last].Transaction == r.Transaction {
			l.Spans[last].To = r.End
		} else {
			l.Spans = append(l.Spans, Span{From: from, To: r.End, Kind: r.Kind, Key: r.Key, Transaction: r.Transaction})
		}
		from = r.End
	}
	return l
}

// Batch is records for one partition. The zero value is one record for partition 0.
type Batch struct {
	_ struct{}

	Partition int
	// Records is their number; 0 means one.
	Records int
	// Key is the key of all of them. If it is empty, each has a key that no other record has.
	Key string
	// Tombstone makes them tombstones. It needs a Key.
	Tombstone bool
	// Transaction is the id of their transaction, empty for none. The first batch opens it. It has no time-out, and
	// ends by [World.CommitTransaction] or [World.AbortTransaction].
	Transaction string
}

// Append is [World.Produce] for one partition, with keys and transactions. It needs [World.UseKafkaLogs].
func (w *World) Append(ctx context.Context, cluster, name string, b Batch) error {
	switch {
	case b.Records < 0:
		return fmt.Errorf("clustertest: %d records", b.Records)
	case b.Tombstone && b.Key == "":
		return errors.New("clustertest: a tombstone needs a key")
	}

	records := int64(max(1, b.Records))
	return w.changeAsClient(ctx, fmt.Sprintf("produce %d to", records), cluster, name, b.Partition, func(t *topic, p *partition) error {
		if err := t.checkRoom(records); err != nil {
			return err
		}
		c := content{Writer: w.writer(t), Key: b.Key, Transaction: b.Transaction}
		if b.Tombstone {
			c.Kind = Tombstone
		}
		p.append(records, c, w.presentTime())
		return nil
	})
}

// DeleteRecords moves the start of a partition to an offset; -1 means its end. As in Kafka, the offset must not be
// beyond the end, and cleanup.policy must include delete. For a mirror topic, the error matches ErrReadOnly. It needs
// [World.UseKafkaLogs].
func (w *World) DeleteRecords(ctx context.Context, cluster, name string, index int, before int64) error {
	what := fmt.Sprintf("delete records before %d of partition %d of", before, index)
	return w.changeAsClient(ctx, what, cluster, name, index, func(t *topic, p *partition) error {
		switch {
		case !t.hasPolicy("delete"):
			return fmt.Errorf("clustertest: the records of topic %q can't be deleted: add delete to its cleanup.policy", name)
		case before == -1:
			before = p.end()
		case before < 0 || before > p.end():
			return fmt.Errorf("clustertest: offset %d is out of range: partition %d ends at %d", before, index, p.end())
		}
		p.trim(before)
		return nil
	})
}

// ElectUnclean gives a partition a leader whose log ends at an offset, from the partition's start to its end. Later
// records are lost, and new ones get their offsets with a new leader epoch. It needs [World.UseKafkaLogs].
func (w *World) ElectUnclean(cluster, name string, index int, end int64) error {
	what := fmt.Sprintf("unclean election at %d in partition %d of", end, index)
	return w.changeLog(what, cluster, name, index, func(_ *node, t *topic, p *partition) error {
		if end < p.Start || end > p.end() {
			return fmt.Errorf("clustertest: offset %d is out of range: partition %d has %d to %d", end, index, p.Start, p.end())
		}
		p.cut(end)
		p.Leaderless, t.Writer = false, 0
		return nil
	})
}

// SetLeader removes the leader of a partition, or brings it back with all records. Without one, clients and links can't
// read or change the partition, and its records still expire. It needs [World.UseKafkaLogs].
func (w *World) SetLeader(cluster, name string, index int, present bool) error {
	what := fmt.Sprintf("leader of partition %d: %t", index, present)
	return w.changeLog(what, cluster, name, index, func(_ *node, _ *topic, p *partition) error {
		p.Leaderless = !present
		return nil
	})
}

// AcceptLoss is [store.Cluster.AcceptLoss] for the losses that a mirror topic has now.
func (w *World) AcceptLoss(ctx context.Context, cluster, name string) error {
	w.catchUp()
	n, err := w.node(cluster)
	if err != nil {
		return err
	}
	m, err := n.store.FindMirror(ctx, name)
	if err == nil {
		_, err = n.store.AcceptLoss(ctx, m.Link, name, m.Revision)
	}
	return err
}

// changeLog is changeTopic for a partition of Kafka's logs.
func (w *World) changeLog(what, cluster, name string, index int, do func(*node, *topic, *partition) error) error {
	return w.changeTopic(what, cluster, name, func(n *node, t *topic) error {
		switch {
		case !w.kafkaLogs:
			return ErrPlainLogs
		case index < 0 || index >= len(t.Partitions):
			return fmt.Errorf("clustertest: topic %q has the partitions 0 to %d, not %d", name, len(t.Partitions)-1, index)
		}
		return do(n, t, &t.Partitions[index])
	})
}

// changeAsClient is changeLog for a change that needs a writable topic and a leader.
func (w *World) changeAsClient(ctx context.Context, what, cluster, name string, index int, do func(*topic, *partition) error) error {
	if _, err := w.current(ctx, cluster); err != nil {
		return err
	}
	return w.changeLog(what, cluster, name, index, func(n *node, t *topic, p *partition) error {
		if err := n.writable(name); err != nil {
			return err
		}
		if err := t.checkLeader(index); err != nil {
			return err
		}
		return do(t, p)
	})
}

func (t *topic) checkLeader(index int) error {
	if t.Partitions[index].Leaderless {
		return fmt.Errorf("%w for partition %d", ErrNoLeader, index)
	}
	return nil
}

func (p partition) lacksLeader() bool { return p.Leaderless }
