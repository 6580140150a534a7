package store_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestInternalErrorsAreLogged(t *testing.T) {
	errFull := errors.New("write links.db: no space left on device")
	wantEntries := func(s *scripted, n int, phrases ...string) {
		s.t.Helper()
		wantValue(s.t, "entries of "+s.logged.String(), strings.Count(s.logged.String(), "level=ERROR"), n)
		for _, phrase := range phrases {
			wantPhrase(s.t, s.logged.String(), phrase)
		}
	}
	failover := store.Call{Operation: link.Operation(link.Failover), Link: "L", Body: []byte(`{"mirror_topic_name_pattern":".*"}`)}
	create := func(s *scripted, topics ...string) {
		for _, topic := range topics {
			s.must(s.cluster.CreateMirror(s.t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil))
		}
	}

	for _, batch := range []int{1, 30} {
		runScripted(t, fmt.Sprint("once for each request, in batches of ", batch), func(t *testing.T, s *scripted) {
			s.restart(func(o *store.Options) { o.MaxBatch = batch })
			create(s, "device", "e", "orders")
			s.backend.Fail(faultkv.Commit, errFull)

			reply := s.cluster.Do(t.Context(), failover)
			wantValue(t, "topics with 500", strings.Count(string(reply.Body), "Internal Server Error"), 3)
			wantEntries(s, 1, "link=L topic=device count=3", errFull.Error())
			s.cluster.Do(t.Context(), failover)
			wantEntries(s, 2)
		})
	}

	runScripted(t, "once for each cause, whatever topic it names", func(t *testing.T, s *scripted) {
		s.restart(func(o *store.Options) { o.MaxBatch = 1 })
		create(s, "e", "orders.eu", "other")
		s.backend.ReplaceCommit(func(_ context.Context, txn kv.Txn) (kv.Revision, error) {
			if key := txn.If[1].Key; !strings.HasSuffix(key, "/other") {
				return 0, fmt.Errorf("%s: input/output error", key)
			}
			return 0, errFull
		})
		s.cluster.Do(t.Context(), failover)
		wantEntries(s, 2, "topic=e count=2", "input/output error", "topic=other count=1", errFull.Error())
	})

	runScripted(t, "without secrets", func(t *testing.T, s *scripted) {
		s.backend.ReplaceCommit(func(_ context.Context, txn kv.Txn) (kv.Revision, error) {
			err := fmt.Errorf("postgres://u:hunter1@db/links (password=hunter2 port=1): %w", errFull)
			for _, op := range txn.Ops {
				err = fmt.Errorf("%w %q", err, op.Value)
			}
			return 0, err
		})
		reply := s.cluster.Do(t.Context(), store.Call{Operation: link.OpAlterConfig, Link: "L", Config: "vendor.setting", Body: []byte(`{"value":"hunter3"}`)})
		wantErrorIs(t, reply.Err, errFull)
		wantEntries(s, 1, errFull.Error())
		wantValue(t, "a secret in "+s.logged.String(), s.logged.has("hunter"), false)
	})

	runScripted(t, "not the errors of clients", func(t *testing.T, s *scripted) {
		s.makeStopped()
		s.cluster.Do(t.Context(), failover)
		s.cluster.Do(t.Context(), store.Call{Operation: link.OpGetLink, Link: "unknown"})
		gone, client := io.Pipe()
		gone.Close()
		wantErrorIs(t, s.cluster.Do(t.Context(), store.Call{Operation: link.OpListLinks, To: client}).Err, io.ErrClosedPipe)
		wantEntries(s, 0)
	})
}
