package controlplane

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// Broker stands for your brokers, and implements work.Brokers. Its lock stands for a transaction, and its exported
// fields for its disk. It never holds the lock while it calls the other cluster.
type Broker struct {
	transport Transport

	mu   sync.Mutex
	Logs map[string]*Log
	// Denied stands for your ACLs. For each link, it lists the topics that the link may not read.
	Denied map[string][]string
	// activeGroups lists the consumer groups that have a member, by topic.
	activeGroups map[string][]string
	behind       map[string]bool
}

func NewBroker(transport Transport) *Broker {
	return &Broker{
		transport: transport, Logs: map[string]*Log{}, Denied: map[string][]string{},
		activeGroups: map[string][]string{}, behind: map[string]bool{},
	}
}

// change checks the revision and edits the log in one step (B2). Every write goes through it.
func (b *Broker) change(t fsm.Topic, edit func(*Log) error) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	log := b.log(t.Name)
	if t.Revision < log.Revision {
		return fmt.Errorf("revision %d of topic %q is outdated", t.Revision, t.Name)
	}
	if log.hasPartitionThatIs(Offline) { // it would miss the revision
		return errOffline
	}
	log.Revision = t.Revision
	b.Logs[t.Name] = log
	return edit(log)
}

// log returns the log of a topic, which may not exist. The caller holds the lock.
func (b *Broker) log(topic string) *Log {
	if log, ok := b.Logs[topic]; ok {
		return log
	}
	return &Log{}
}

func (b *Broker) ids(topic string) IDs {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.log(topic).IDs
}

// HasLog reports whether the brokers have a topic.
func (b *Broker) HasLog(topic string) bool { return b.ids(topic).Own != "" }

// CreateLog creates the log of an ordinary topic, unless it exists (B6).
func (b *Broker) CreateLog(_ context.Context, t fsm.Topic, partitions int) error {
	return b.change(t, func(log *Log) error {
		if !log.exists() {
			log.grow(partitions)
		}
		return nil
	})
}

// DeleteLog is the function for Worker.SetDeleteLog. It keeps only the revision (B7).
func (b *Broker) DeleteLog(_ context.Context, t fsm.Topic) error {
	return b.change(t, func(log *Log) error {
		*log = Log{Revision: log.Revision}
		delete(b.behind, t.Name)
		return nil
	})
}

// SyncMetadata copies all topic configs, and the offsets of all groups. Yours copies what the link's configs ask for.
func (b *Broker) SyncMetadata(ctx context.Context, t fsm.Topic) error {
	if err := b.change(t, func(*Log) error { return nil }); err != nil {
		return err
	}
	var source metadata
	if err := b.transport.call(ctx, metadataPath, sourceName{t.Link, t.Source}, &source); err != nil {
		return err
	}

	return b.change(t, func(log *Log) error {
		switch {
		case !log.IDs.isRelatedTo(source.IDs), len(log.Partitions) < len(source.Offsets):
			return errors.New("the source has changed since the last fetch")
		case len(b.activeGroups[t.Name]) > 0:
			return errors.New("the offsets of an active group can't be set")
		}

		log.Configs = source.Configs
		for i, offsets := range source.Offsets {
			p := log.Partitions[i]
			maps.Copy(p.Offsets, offsets)
			p.lowerOffsets(p.End) // B21
		}
		return nil
	})
}

func (b *Broker) Describe(_ context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error) {
	err = b.change(t, func(log *Log) error {
		if !log.exists() {
			return errNoLog
		}
		ends = log.ends()
		groupsIdle = len(b.activeGroups[t.Name]) == 0
		return nil
	})
	return ends, groupsIdle, err
}

func (b *Broker) StopMirroring(_ context.Context, t fsm.Topic) (ends []int64, err error) {
	err = b.change(t, func(log *Log) error {
		log.grow(1) // B26
		for _, p := range log.Partitions {
			p.lowerOffsets(p.End)
		}
		ends = log.ends()
		delete(b.behind, t.Name)
		return nil
	})
	return ends, err
}

// Fence needs no flag: the revision keeps out the producers of a broker that has an older row (B27).
func (b *Broker) Fence(_ context.Context, t fsm.Topic) error {
	return b.change(t, func(log *Log) error {
		for _, p := range log.Partitions {
			if p.HighWatermark < p.End {
				return errLagging
			}
		}
		return nil
	})
}

func (b *Broker) Truncate(_ context.Context, t fsm.Topic, offsets []int64) error {
	return b.change(t, func(log *Log) error {
		if log.hasPartitionThatIs(Lagging) {
			return errLagging
		}
		for i := range min(len(offsets), len(log.Partitions)) {
			log.Partitions[i].truncate(offsets[i])
		}
		return nil
	})
}
