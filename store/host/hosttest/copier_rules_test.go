package hosttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// brokenRules has a breach of each rule that internal/docs/SERVER.md leaves to a server with a Copier, and says that the kit catches.
var brokenRules = []planted{
	{"a new topic has the id of the deleted one", "replacements", "the source topic is replaced"},
	{"no topic is Compacted", "logs/compaction", "returns Compacted false"},
	{"only compacted topics have a TombstoneRetention", "logs/compaction", "must set TombstoneRetention"},
	{"Describe returns the same slices each time", "logs/guards", "must return new slices"},
	{"Append stores text", "histories", "instead of"},
	{"Append has the limits of producers", "logs/guards", "applies the limits for producers"},
	{"Read omits an entry that is too large", "logs/guards", "must return the first entry"},
	{"Trim keeps the records", "logs/start", "at offset 0 instead of"},
	{"Cut keeps the records", "truncate", "does not become a copy"},
	{"Grow ignores the configs", "tasks", "does not create the topic with job.Mirror.Configs"},
	{"LowerOffsets does nothing", "tasks", "does not lower the offset"},

	{"Produce is outside Write", "fetch", "accepts a record of a producer; the duties are those of host.Copier"},
	{"a concurrent append follows WriteShared", "fence", "does not keep the acknowledged records of concurrent producers"},
	{"no duty waits for WriteShared", "fence", "Fence returns while a call of WriteShared is under way"},
	{"CreateTopic is outside Write", "logs/guards", "CreateTopic of west succeeds"},
	{"SetPartitions is outside Write", "logs/guards", "SetPartitions of west succeeds"},
	{"DeleteRecords is outside Write", "logs/guards", "DeleteRecords of west succeeds"},
	{"the function of Write calls the Copier", "fetch", "waiting for the lock of topic"},
	{"DeleteTopic is outside Delete", "deletions", "is deleted"},
	{"the cleaner is outside Compact", "logs/compaction", "must set WasCompacted"},
	{"the cleaner raises the start", "logs/compaction", "instead of"},
	{"the cleaner lowers the end", "logs/compaction", "instead of"},
	{"configs are outside WriteTask", "logs/guards", "AlterTopicConfigs has changed"},
	{"offsets are outside WriteTask", "logs/guards", "CommitOffsets has committed"},
	{"a cut is outside Repair", "logs/epochs", "an election"},
	{"a marker is outside Settle", "logs/transactions", "the end of a transaction of east fails"},

	{"descriptions are cached", "histories", "Drain has returned before it had copied all records"},
	{"network errors are not marked", "outage", "does not match store.ErrPeerUnreachable"},
	{"an outage is an empty answer", "outage", "is missing"},

	{"no StableOffsets", "logs/transactions", "does not get the StableOffsets"},
	{"AbortTransactions does nothing", "logs/transactions", "Stop must abort"},
	{"OffsetsAt returns the starts", "logs/timestamp", "OffsetsAt must return"},
	{"all entries agree", "compare", "the other record is not noticed"},
}

func TestFaultsOfServersWithACopier(t *testing.T) {
	t.Parallel()
	for i, p := range brokenRules {
		if testing.Short() && i%8 != 0 {
			continue
		}
		t.Run(p.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { p.mustBeFound(t, openRuleBreakers, optionsOfRules()) })
		})
	}
}

// Otherwise each planted fault would seem to be found.
func TestAServerThatKeepsTheRulesPasses(t *testing.T) {
	t.Parallel()
	var names []string
	for _, p := range brokenRules {
		names = append(names, p.check)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		synctest.Test(t, func(t *testing.T) {
			if err := checkNamed(name).runOn(t.Context(), openRuleBreakers(""), optionsOfRules()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// optionsOfRules has time for a Copier to notice the new start of an idle source.
func optionsOfRules() *Options {
	return &Options{Timeout: 10 * time.Second, Quiet: 100 * time.Millisecond, Host: true, short: true}
}

// ruleBreaker is a copierServer with a fault, or for "" without one.
type ruleBreaker struct {
	*copierServer
	fault string
	// described has the first answer about each topic.
	described sync.Map
	producers atomic.Int32
}

func openRuleBreakers(fault string) Open {
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := openCopiers(func(log fakeplane.Stored) host.Log { return log })(ctx, eastCluster, westCluster)
		if err != nil {
			return nil, nil, err
		}

		breaker := func(right Server) Server {
			s := &ruleBreaker{copierServer: right.(*copierServer), fault: fault}
			var log host.Log = &faultyLog{Stored: fakeplane.Stored{Logs: s.plain.Logs}, fault: fault}
			if fault == "all entries agree" {
				log = agreeableLog{log}
			}
			s.Copier = host.NewCopier(log, func(context.Context, *store.Link) (host.Source, error) { return faultySource{s}, nil })
			s.Bind(s.plain.cluster)
			return s
		}
		return breaker(east), breaker(west), nil
	}
}

// inside calls a method of the Copier, or with the fault the function itself.
func (s *ruleBreaker) inside(ctx context.Context, method func(context.Context, string, func() error) error, fault, name string, do func(*fakeplane.Topic)) error {
	if s.fault == fault {
		return s.edit(name, do)()
	}
	return method(ctx, name, s.edit(name, do))
}

func (s *ruleBreaker) CreateTopic(ctx context.Context, name string) error {
	if s.fault == "the function of Write calls the Copier" {
		return s.Write(ctx, name, func() error { return s.copierServer.CreateTopic(ctx, name) })
	}
	return s.inside(ctx, s.Write, "CreateTopic is outside Write", name, func(*fakeplane.Topic) { s.plain.Create(name, 1) })
}

func (s *ruleBreaker) SetPartitions(ctx context.Context, name string, partitions int) error {
	return s.inside(ctx, s.Write, "SetPartitions is outside Write", name, func(t *fakeplane.Topic) { t.Grow(partitions) })
}

func (s *ruleBreaker) DeleteRecords(ctx context.Context, name string, partition int, before int64) error {
	return s.inside(ctx, s.Write, "DeleteRecords is outside Write", name, func(t *fakeplane.Topic) { t.Partitions[partition].Trim(before) })
}

// afterAdmission calls write when the Copier has admitted it, and has released the topic again.
func (s *ruleBreaker) afterAdmission(ctx context.Context, name string, write func() error) error {
	if err := s.copierServer.WriteShared(ctx, name, func() error { return nil }); err != nil {
		return err
	}
	time.Sleep(time.Second)
	return write()
}

func (s *ruleBreaker) WriteShared(ctx context.Context, name string, write func() error) error {
	if s.fault == "no duty waits for WriteShared" {
		return s.afterAdmission(ctx, name, write)
	}
	return s.copierServer.WriteShared(ctx, name, write)
}

// Produce uses Write, which is as right as the WriteShared of a copierServer.
func (s *ruleBreaker) Produce(ctx context.Context, name, record string) error {
	method := s.Write
	if s.fault == "a concurrent append follows WriteShared" { // as in a group commit
		defer s.producers.Add(-1)
		if s.producers.Add(1) > 2 {
			method = s.afterAdmission
		} else {
			time.Sleep(time.Millisecond)
		}
	}
	return s.inside(ctx, method, "Produce is outside Write", name, func(*fakeplane.Topic) {
		s.plain.Append(&s.plain.Create(name, 1).Partitions[0], fakeplane.Record{Value: record})
	})
}

func (s *ruleBreaker) DeleteTopic(ctx context.Context, name string) error {
	return s.inside(ctx, s.Delete, "DeleteTopic is outside Delete", name, (*fakeplane.Topic).Delete)
}

func (s *ruleBreaker) ElectUnclean(ctx context.Context, name string, partition int, end int64) error {
	return s.inside(ctx, s.Repair, "a cut is outside Repair", name, func(t *fakeplane.Topic) { t.Partitions[partition].Cut(end) })
}

func (s *ruleBreaker) Compact(ctx context.Context, name string) error {
	return s.inside(ctx, s.Copier.Compact, "the cleaner is outside Compact", name, func(t *fakeplane.Topic) {
		for n := range t.Partitions {
			p := &t.Partitions[n]
			p.Compact()
			switch {
			case len(p.Records) == 0:
			case s.fault == "the cleaner raises the start":
				p.Start = p.Records[0].Offset
			case s.fault == "the cleaner lowers the end":
				p.End = p.Records[len(p.Records)-1].Offset + 1
			}
		}
	})
}

func (s *ruleBreaker) BeginTransaction(ctx context.Context, name string, partition int, record string) (func(context.Context, bool) error, error) {
	end, err := s.copierServer.BeginTransaction(ctx, name, partition, record)
	if s.fault != "a marker is outside Settle" {
		return end, err
	}
	return func(ctx context.Context, commit bool) error {
		if err := s.Write(ctx, name, func() error { return nil }); err != nil { // as for any other request of a client
			return err
		}
		return end(ctx, commit)
	}, err
}

func (s *ruleBreaker) Tasks() *host.Tasks {
	admin := s.plain.Admin
	admin.EditTopic = func(ctx context.Context, what, name string, edit func(*fakeplane.Topic)) error {
		return s.inside(ctx, s.WriteTask, what+" are outside WriteTask", name, edit)
	}

	tasks := &host.Tasks{Offsets: admin}
	tasks.SetConfigs(admin.ReadConfigs, admin.AlterTopicConfigs)
	return tasks
}

// faultySource reads the other server.
type faultySource struct{ reader *ruleBreaker }

func (s faultySource) open() (host.Source, error) {
	_, err := s.reader.plain.connect()
	if err != nil && s.reader.fault == "network errors are not marked" {
		err = errors.New("connection refused")
	}
	return s.reader.other.Source(), err
}

func (s faultySource) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	source, err := s.open()
	switch {
	case err != nil && s.reader.fault == "an outage is an empty answer":
		answer := host.DescribeAnswer{ClusterID: s.reader.other.plain.id, Topics: map[string]host.SourceTopic{}}
		for _, query := range request.Topics {
			answer.Topics[query.Name] = host.SourceTopic{}
		}
		return answer, nil
	case err != nil:
		return host.DescribeAnswer{}, err
	}

	answer, err := source.Describe(ctx, request)
	if s.reader.fault == "descriptions are cached" {
		type cached struct {
			topic host.SourceTopic
			until time.Time
		}
		for name, topic := range answer.Topics {
			if old, ok := s.reader.described.Load(name); ok && time.Now().Before(old.(cached).until) {
				answer.Topics[name] = old.(cached).topic
				continue
			}
			s.reader.described.Store(name, cached{topic, time.Now().Add(time.Second)})
		}
	}
	return answer, err
}

func (s faultySource) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	source, err := s.open()
	if err != nil {
		return host.ReadAnswer{}, err
	}
	return source.Read(ctx, request)
}

// faultyLog is the log of a ruleBreaker.
type faultyLog struct {
	fakeplane.Stored
	fault string
	// ends has the last ends of each topic.
	ends sync.Map
}

func (l *faultyLog) Describe(ctx context.Context, name string) (store.TopicInfo, error) {
	info, err := l.Stored.Describe(ctx, name)
	switch {
	case !info.Exists:
	case l.fault == "a new topic has the id of the deleted one":
		info.ID = l.Logs.Cluster
	case l.fault == "no topic is Compacted":
		info.Compacted = false
	case l.fault == "only compacted topics have a TombstoneRetention" && !info.Compacted:
		info.TombstoneRetention = 0
	case l.fault == "no StableOffsets":
		info.StableOffsets = nil
	case l.fault == "Describe returns the same slices each time" && strings.Contains(strings.ToLower(name), "copier"):
		// For the topics of other stories, which the hosts describe too, this would be a data race.
		if old, ok := l.ends.Load(name); ok && len(old.([]int64)) == info.Partitions {
			info.EndOffsets = append(old.([]int64)[:0], info.EndOffsets...)
		}
		l.ends.Store(name, info.EndOffsets)
	}
	return info, err
}

func (l *faultyLog) Read(ctx context.Context, name string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	entries, err := l.Stored.Read(ctx, name, partition, from, maxBytes)
	if l.fault == "Read omits an entry that is too large" && len(entries) > 0 && len(entries[0].Data) > maxBytes {
		return nil, err
	}
	return entries, err
}

func (l *faultyLog) Grow(ctx context.Context, name string, partitions int, configs map[string]string) error {
	if l.fault == "Grow ignores the configs" {
		configs = nil
	}
	return l.Stored.Grow(ctx, name, partitions, configs)
}

func (l *faultyLog) Append(ctx context.Context, name string, partition int, entries []host.Entry, end int64) error {
	var limit string
	l.change(name, func(t *fakeplane.Topic) { limit = t.Configs["max.message.bytes"] })

	entries = slices.Clone(entries)
	for i, e := range entries {
		switch header := len(new(fakeplane.Record).Entry().Data); {
		case l.fault == "Append stores text":
			entries[i].Data = append(e.Data[:header:header], strings.ToValidUTF8(string(e.Data[header:]), "?")...)
		case l.fault == "Append has the limits of producers" && limit == "500" && len(e.Data) > 500:
			return fmt.Errorf("a record has %d bytes", len(e.Data))
		}
	}
	return l.Stored.Append(ctx, name, partition, entries, end)
}

func (l *faultyLog) change(name string, do func(*fakeplane.Topic)) {
	l.Logs.Lock()
	defer l.Logs.Unlock()
	do(l.Logs.Named(name))
}

func (l *faultyLog) Trim(ctx context.Context, name string, partition int, start int64) error {
	if l.fault != "Trim keeps the records" {
		return l.Stored.Trim(ctx, name, partition, start)
	}
	l.change(name, func(t *fakeplane.Topic) {
		p := &t.Partitions[partition]
		p.Start, p.End = start, max(p.End, start)
	})
	return nil
}

func (l *faultyLog) Cut(ctx context.Context, name string, partition int, end int64) error {
	if l.fault != "Cut keeps the records" {
		return l.Stored.Cut(ctx, name, partition, end)
	}
	l.change(name, func(t *fakeplane.Topic) { t.Partitions[partition].End = end })
	return nil
}

func (l *faultyLog) LowerOffsets(ctx context.Context, name string, ends []int64) error {
	if l.fault == "LowerOffsets does nothing" {
		return nil
	}
	return l.Stored.LowerOffsets(ctx, name, ends)
}

func (l *faultyLog) AbortTransactions(ctx context.Context, name string) error {
	if l.fault == "AbortTransactions does nothing" {
		return nil
	}
	return l.Stored.AbortTransactions(ctx, name)
}

func (l *faultyLog) OffsetsAt(ctx context.Context, name string, at time.Time) ([]int64, error) {
	if l.fault == "OffsetsAt returns the starts" {
		at = time.Unix(0, 0)
	}
	return l.Stored.OffsetsAt(ctx, name, at)
}

// agreeableLog is a [host.BatchLog] that finds no difference.
type agreeableLog struct{ host.Log }

func (agreeableLog) CompareEntries(_, _ host.Entry, _, _ int64) (host.CutComparison, error) {
	return host.CutComparison{Shared: true}, nil
}
