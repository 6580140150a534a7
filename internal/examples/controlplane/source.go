package controlplane

import (
	"fmt"
	"maps"
	"slices"
)

// This file has what the brokers answer as the source of the other cluster's mirror topics.

// MaxBatch is how many records of each partition one Fetch copies at most.
const MaxBatch = 100

// sourceName names a topic, and the link that reads it.
type sourceName struct{ Link, Topic string }

type fetchRequest struct {
	Source sourceName
	Ends   []int64 // of the mirror topic
}

// fetchAnswer is read in one step, so the ids are those of the records (B11).
type fetchAnswer struct {
	IDs     IDs
	Batches []batch // by partition
}

type batch struct {
	Start, End int64 // of the partition's replicated records
	GapVersion int
	// LastCopied is the record just before the mirror topic's end, if the source still has it.
	LastCopied *Record
	// Records are all records from the mirror topic's end to before Next.
	Records []Record
	Next    int64
}

type metadata struct {
	IDs     IDs
	Configs map[string]string
	Offsets []map[string]int64 // by partition and group
}

func (b *Broker) serveFetch(request fetchRequest) (fetchAnswer, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	log, err := b.sourceLog(request.Source)
	if err != nil {
		return fetchAnswer{}, err
	}
	answer := fetchAnswer{IDs: log.IDs}
	for i, p := range log.Partitions {
		var from int64
		if i < len(request.Ends) {
			from = request.Ends[i]
		}
		answer.Batches = append(answer.Batches, readBatch(p, from))
	}
	return answer, nil
}

func readBatch(p *Partition, from int64) batch {
	read := batch{Start: p.Start, End: p.HighWatermark, GapVersion: p.GapVersion, Next: p.HighWatermark}
	if last := p.between(from-1, from); len(last) > 0 {
		read.LastCopied = new(last[0])
	}

	records := p.between(from, p.HighWatermark)
	if len(records) > MaxBatch {
		read.Next = records[MaxBatch].Offset
		records = records[:MaxBatch]
	}
	read.Records = slices.Clone(records)
	return read
}

func (b *Broker) serveMetadata(source sourceName) (metadata, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	log, err := b.sourceLog(source)
	if err != nil {
		return metadata{}, err
	}
	answer := metadata{IDs: log.IDs, Configs: maps.Clone(log.Configs)}
	for _, p := range log.Partitions {
		answer.Offsets = append(answer.Offsets, maps.Clone(p.Offsets))
	}
	return answer, nil
}

// sourceLog returns a log that a link can read now. The caller holds the lock.
func (b *Broker) sourceLog(source sourceName) (*Log, error) {
	log := b.log(source.Topic)
	switch {
	case slices.Contains(b.Denied[source.Link], source.Topic):
		return nil, fmt.Errorf("link %q may not read the topic", source.Link)
	case !log.exists():
		return nil, errNoLog
	case log.hasPartitionThatIs(Offline):
		return nil, errOffline
	}
	return log, nil
}

func (b *Broker) isReadable(linkName, topic string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !slices.Contains(b.Denied[linkName], topic)
}
