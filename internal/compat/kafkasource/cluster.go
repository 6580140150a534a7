package kafkasource

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// requestTimeout is how long one broker may need for a small request. Then another one is asked, or the offsets of its
// partitions are unknown.
const requestTimeout = 4 * time.Second

// Cluster is a client of a Kafka cluster. It is safe for concurrent use. The errors of its methods are those of
// [Explain].
type Cluster struct {
	Client *kgo.Client
	Admin  *kadm.Client

	opts []kgo.Opt
}

// Connect returns a client. It sends nothing. The caller must call Close.
func Connect(opts ...kgo.Opt) (*Cluster, error) {
	defaults := []kgo.Opt{
		kgo.RetryTimeout(5 * time.Second), kgo.MetadataMinAge(50 * time.Millisecond), kgo.DisableFetchSessions(), kgo.DisableClientMetrics(),
		kgo.MaxVersions(versionsWithNamedOffsets()),
	}
	client, err := kgo.NewClient(append(defaults, opts...)...)
	if err != nil {
		return nil, err
	}
	return &Cluster{Client: client, Admin: kadm.NewClient(client), opts: slices.Clone(opts)}, nil
}

// versionsWithNamedOffsets returns the newest versions in which the offsets of groups have the names of their topics.
// Later ones have only ids, which the client translates by a cache. It reports UNKNOWN_TOPIC_ID for an existing topic if
// that has a new id, or if a concurrent request for metadata has removed it from the cache.
func versionsWithNamedOffsets() *kversion.Versions {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.OffsetFetch.Int16(), 9)
	versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), 9)
	return versions
}

// Close closes the connections.
func (c *Cluster) Close() { c.Client.Close() }

// ID asks a broker for the id of its cluster.
func (c *Cluster) ID(ctx context.Context) (string, error) {
	answer, err := c.metadata(ctx, []kmsg.MetadataRequestTopic{})
	if err != nil {
		return "", err
	}
	if answer.ClusterID == nil || *answer.ClusterID == "" {
		return "", fmt.Errorf("%w: the broker has not named its cluster", store.ErrPeerUnreachable)
	}
	return *answer.ClusterID, nil
}

// TopicNames returns the topics that the user may describe, without Kafka's internal ones.
func (c *Cluster) TopicNames(ctx context.Context) (names []string, _ error) {
	answer, err := c.metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	for _, t := range answer.Topics {
		if t.Topic != nil && !t.IsInternal {
			names = append(names, *t.Topic)
		}
	}
	slices.Sort(names)
	return names, nil
}

// metadata always asks a broker, whereas package kadm may answer from a cache. Nil means all topics.
func (c *Cluster) metadata(ctx context.Context, topics []kmsg.MetadataRequestTopic) (*kmsg.MetadataResponse, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics, request.IncludeTopicAuthorizedOperations = topics, len(topics) > 0
	return askAnyBroker(ctx, c, request.RequestWith)
}

// askAnyBroker repeats a request that a broker does not answer. The client then chooses the next broker.
func askAnyBroker[Response any](ctx context.Context, c *Cluster, send func(context.Context, kmsg.Requestor) (*Response, error)) (answer *Response, err error) {
	for range 3 {
		attempt, cancel := context.WithTimeout(ctx, requestTimeout)
		answer, err = send(attempt, c.Client)
		cancel()
		if err == nil || ctx.Err() != nil || isRefusal(err) {
			break
		}
	}
	if err != nil {
		return nil, explainRequest(err)
	}
	return answer, nil
}

// Explain returns an error of the client in the terms of [host.Run]. A rejected login or certificate matches
// [store.ErrPeerRefused], and so does [ErrSettings]. An error of the network matches [store.ErrPeerUnreachable]. A
// missing permission is an error of [host.Stalled]. Other errors, and nil, are returned as they are.
func Explain(err error) error {
	_, isNetwork := errors.AsType[net.Error](err)
	switch {
	case err == nil, errors.Is(err, store.ErrPeerRefused), errors.Is(err, store.ErrPeerUnreachable):
		return err
	case isRefusal(err):
		return fmt.Errorf("%w: %w", store.ErrPeerRefused, err)
	case isDenied(err):
		return host.Stalled(link.TaskAuthorizationError, err)
	case isNetwork, errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	}
	return err
}

// explainRequest is [Explain] for a request that has got no answer.
func explainRequest(err error) error {
	if isRefusal(err) {
		return Explain(err)
	}
	return fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
}

func isRefusal(err error) bool {
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return true
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" { // an alert of TLS
		return true
	}
	return isAny(err, ErrSettings, kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState)
}

func isDenied(err error) bool {
	return isAny(err, kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed)
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
