package main

import (
	"context"
	"errors"
	"fmt"
	"net/rpc"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// callTimeout limits the work for a request of another cluster, and the wait for its store or for a new connection.
const callTimeout = 5 * time.Second

// remote is the other cluster of a link. It implements [host.Source].
type remote struct {
	network *network
	link    *store.Link
}

func (r remote) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	return call[host.DescribeAnswer](ctx, r, "Cluster.Describe", request)
}

// Read sets no timeout, because the Copier takes that from the configs of the link.
func (r remote) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	return call[host.ReadAnswer](ctx, r, "Cluster.Read", request)
}

// peer sends a request of this cluster's store.
func (r remote) peer(ctx context.Context, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return call[[]byte](ctx, r, "Cluster.Peer", request)
}

// call calls a method of the other cluster. It returns when ctx is done, even if the request can't be sent.
func call[T any](ctx context.Context, to remote, method string, request any) (zero T, _ error) {
	client, err := to.network.clientOf(ctx, to.link)
	if err != nil {
		return zero, err
	}

	var answer T
	done := make(chan error, 1)
	go func() { done <- client.Call(method, request, &answer) }()
	select {
	case <-ctx.Done():
		return zero, ctx.Err()
	case err = <-done:
	}

	if isAnswer(err) {
		return answer, err
	}
	to.network.forget(client)
	return zero, fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
}

// isAnswer reports whether the result of a call comes from the other cluster, and not from a failed connection.
func isAnswer(err error) bool {
	_, rejected := errors.AsType[rpc.ServerError](err)
	return err == nil || rejected
}

// Cluster has the methods that other clusters call. Each call has a goroutine, so a Read that waits delays no other.
type Cluster struct{ broker *broker }

// Describe answers the other cluster's Copier.
func (c Cluster) Describe(request host.DescribeRequest, answer *host.DescribeAnswer) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.Source().Describe(ctx, request)
	return err
}

// Read answers the other cluster's Copier, and may wait for records.
func (c Cluster) Read(request host.ReadRequest, answer *host.ReadAnswer) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), request.MaxWait+callTimeout)
	defer cancel()
	*answer, err = c.broker.Source().Read(ctx, request)
	return err
}

// Peer answers the other cluster's store.
func (c Cluster) Peer(request []byte, answer *[]byte) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = host.ServePeer(ctx, c.broker.links, request)
	return err
}

// Topics answers the task that creates mirror topics.
func (c Cluster) Topics(_ struct{}, answer *[]string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.log.Topics(ctx)
	return err
}

// Configs answers the task that copies the configs of topics.
func (c Cluster) Configs(topics []string, answer *map[string]host.TopicConfigs) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.log.Configs(ctx, topics)
	return err
}

// Groups lists the groups for the task that copies consumer offsets.
func (c Cluster) Groups(_ struct{}, answer *[]string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.log.Groups(ctx)
	return err
}

// Offsets returns the offsets of the groups that the task has selected.
func (c Cluster) Offsets(groups []string, answer *[]host.GroupOffset) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.log.GroupOffsets(ctx, groups)
	return err
}

// ACLs answers the task that copies ACLs.
func (c Cluster) ACLs(_ struct{}, answer *[]validate.ACL) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	*answer, err = c.broker.log.ACLs(ctx)
	return err
}
