package etcdstore_test

import (
	"context"
	"errors"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	links "github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// idleServer has no links, so only Tasks is called.
type idleServer struct{ host.Server }

func (idleServer) Tasks() *host.Tasks {
	return &host.Tasks{Own: []links.TaskName{links.TaskTopicConfigsSync}}
}

func TestAClosedClientFailsLiveness(t *testing.T) {
	t.Parallel()
	dialing, endDialing := context.WithCancel(t.Context())
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{startServer(t)}, Context: dialing, Logger: zap.NewNop()})
	endDialing() // this does not close the client
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	s := open(t, client, "closed/")
	h, err := host.New("east", "h", s, idleServer{}, &store.Options{Unencrypted: true})
	if err != nil {
		t.Fatal(err)
	}
	write := kv.Txn{Ops: []kv.Op{{Key: "k", Value: []byte("v")}}}
	revision, err := s.Commit(t.Context(), write)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- h.Run(ctx, nil) }()
	errs := map[string]error{}
	for _, err := range s.Watch(ctx, "", revision) { // the host writes when it joins
		client.Close()
		errs["a running Watch"] = err
	}

	errs["Run"] = <-ended
	errs["Liveness"] = h.Monitor().Status().Liveness()
	_, errs["Get"] = s.Get(ctx, "k")
	_, errs["Commit"] = s.Commit(ctx, write)
	for name, err := range errs {
		if !errors.Is(err, kv.ErrFailed) || errors.Is(err, kv.ErrClosed) {
			t.Errorf("%s returns %v, want ErrFailed", name, err)
		}
	}

	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Get(ctx, "k"); !errors.Is(err, kv.ErrClosed) {
		t.Errorf("after Close, Get returns %v", err)
	}
}
