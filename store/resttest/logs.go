package resttest

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// logs adds the controls of Kafka's logs.
func (s *server) logs(c *controls) {
	change := func(path, does string, run func(req *http.Request) error) {
		c.add("POST", path, does, func(req *http.Request) (any, error) {
			err := run(req)
			if errors.Is(err, clustertest.ErrPlainLogs) {
				err = fmt.Errorf("%w: send POST /control/kafka-logs first", err)
			}
			return nil, err
		})
	}
	changePartition := func(path, does string, run func(req *http.Request, cluster, topic string, partition int) error) {
		change(path, does, func(req *http.Request) error {
			partition, err := strconv.Atoi(cmp.Or(req.FormValue("partition"), "0"))
			if err != nil {
				return fmt.Errorf("partition is %q, not a number", req.FormValue("partition"))
			}
			return run(req, req.FormValue("cluster"), req.FormValue("topic"), partition)
		})
	}

	change("kafka-logs", "gives topics logs like Kafka's, until the next reset; the next five controls need that", func(*http.Request) error {
		s.world.UseKafkaLogs()
		return nil
	})
	changePartition("append?cluster=A&topic=T&partition=0&n=10&key=K&tombstone=true&transaction=X", "appends records to a partition; all but cluster and topic are optional", s.appendBatch)
	change("transaction?cluster=A&id=X&commit=true", "commits a transaction, or aborts it with commit=false", func(req *http.Request) error {
		commit, err := yes(req, "commit")
		if err != nil {
			return err
		}
		if commit {
			return s.world.CommitTransaction(req.Context(), req.FormValue("cluster"), req.FormValue("id"))
		}
		return s.world.AbortTransaction(req.Context(), req.FormValue("cluster"), req.FormValue("id"))
	})
	changePartition("delete-records?cluster=A&topic=T&partition=0&before=5", "deletes the records before an offset, or all with before=-1", func(req *http.Request, cluster, topic string, partition int) error {
		before, err := offset(req, "before")
		if err != nil {
			return err
		}
		return s.world.DeleteRecords(req.Context(), cluster, topic, partition, before)
	})
	changePartition("unclean-election?cluster=A&topic=T&partition=0&end=5", "elects a leader whose log ends at that offset", func(req *http.Request, cluster, topic string, partition int) error {
		end, err := offset(req, "end")
		if err != nil {
			return err
		}
		return s.world.ElectUnclean(cluster, topic, partition, end)
	})
	changePartition("leader?cluster=A&topic=T&partition=0&present=false", "removes the leader of a partition, or brings it back with present=true", func(req *http.Request, cluster, topic string, partition int) error {
		present, err := yes(req, "present")
		if err != nil {
			return err
		}
		return s.world.SetLeader(cluster, topic, partition, present)
	})
	change("accept-loss?cluster=A&topic=T", "accepts the proved and suspected losses of a mirror topic, so that it can be promoted", func(req *http.Request) error {
		return s.world.AcceptLoss(req.Context(), req.FormValue("cluster"), req.FormValue("topic"))
	})
	c.add("GET", "logs?cluster=A&topic=T", "returns the offsets, records, markers and gaps of each partition", s.showLogs)
}

func (s *server) appendBatch(req *http.Request, cluster, topic string, partition int) (err error) {
	b := clustertest.Batch{Partition: partition, Key: req.FormValue("key"), Transaction: req.FormValue("transaction")}
	if b.Records, err = count(req); err != nil {
		return err
	}
	if req.FormValue("tombstone") != "" {
		if b.Tombstone, err = yes(req, "tombstone"); err != nil {
			return err
		}
	}
	return s.world.Append(req.Context(), cluster, topic, b)
}

type logData struct {
	Partition int        `json:"partition"`
	Start     int64      `json:"start_offset"`
	Stable    int64      `json:"stable_offset"`
	End       int64      `json:"end_offset"`
	Leader    bool       `json:"has_leader"`
	Spans     []spanData `json:"spans"`
}

type spanData struct {
	From        int64            `json:"from"`
	To          int64            `json:"to"`
	Kind        clustertest.Kind `json:"kind"`
	Key         string           `json:"key,omitempty"`
	Transaction string           `json:"transaction,omitempty"`
}

func (s *server) showLogs(req *http.Request) (any, error) {
	cluster, topic := req.FormValue("cluster"), req.FormValue("topic")
	logs := s.world.Logs(cluster, topic)
	if logs == nil {
		return nil, fmt.Errorf("there is no topic %q on cluster %q", topic, cluster)
	}

	list := make([]logData, len(logs))
	for p, l := range logs {
		list[p] = logData{Partition: p, Start: l.Start, Stable: l.Stable, End: l.End, Leader: !l.Leaderless, Spans: []spanData{}}
		for _, span := range l.Spans {
			list[p].Spans = append(list[p].Spans, spanData{span.From, span.To, cmp.Or(span.Kind, "data"), span.Key, span.Transaction})
		}
	}
	return object{"partitions": list}, nil
}
