package kafkasource

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync/atomic"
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

// defaultTimeout limits a call whose context has no deadline, except for reads of records.
const defaultTimeout = 30 * time.Second

func timeLeft(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return time.Until(deadline)
	}
	return defaultTimeout
}

// brokerTimeout returns how long one broker may need for one of the requests of a call: a sixth of the time left,
// raised to 4 seconds, but never more than half of the time left. Then another broker is asked, or the offsets of its
// partitions are unknown. Under a quota, waiting is all that helps: a broker also answers the requests that were given
// up.
func (c *Cluster) brokerTimeout(ctx context.Context) time.Duration {
	left := timeLeft(ctx)
	if c.throttling.isOn() {
		return left
	}
	return min(max(left/6, 4*time.Second), left/2)
}

// throttling is a hook of the client. It notices a quota on requests, which delays each by up to a second.
type throttling struct{ last atomic.Pointer[time.Time] }

func (t *throttling) OnBrokerThrottle(kgo.BrokerMetadata, time.Duration, bool) {
	t.last.Store(new(time.Now()))
}

func (t *throttling) isOn() bool {
	last := t.last.Load()
	return last != nil && time.Since(*last) < 10*time.Second
}

// Cluster is a client of a Kafka cluster. It is safe for concurrent use. The errors of its methods are those of
// [Explain].
type Cluster struct {
	Client *kgo.Client
	Admin  *kadm.Client

	throttling        *throttling
	fetchers          *fetchers
	sessions          sessions
	dials, peerTopics rounds
	rangeSize         rangeSize
	searches          keptSearches
}

// Connect returns a client. It sends nothing. The caller must call Close.
func Connect(opts ...kgo.Opt) (*Cluster, error) {
	defaults := []kgo.Opt{
		kgo.RetryTimeout(5 * time.Second), kgo.MetadataMinAge(50 * time.Millisecond), kgo.DisableFetchSessions(), kgo.DisableClientMetrics(),
		kgo.MaxVersions(versionsWithNamedOffsets()),
	}
	opts = append(defaults, opts...)
	hook := &throttling{}
	client, err := kgo.NewClient(slices.Concat(opts, []kgo.Opt{kgo.WithHooks(hook)})...)
	if err != nil {
		return nil, err
	}
	return &Cluster{Client: client, Admin: kadm.NewClient(client), throttling: hook, fetchers: &fetchers{opts: opts}}, nil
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
func (c *Cluster) Close() {
	c.Client.Close()
	c.fetchers.close()
}

// ID asks a broker for the id of its cluster.
func (c *Cluster) ID(ctx context.Context) (string, error) {
	d, err := c.findLeaders(ctx, nil, false)
	if err != nil {
		return "", err
	}
	return d.clusterID, nil
}

// TopicNames returns the topics that the user may describe, without Kafka's internal ones.
func (c *Cluster) TopicNames(ctx context.Context) (names []string, _ error) {
	answer, err := askAnyBroker(ctx, c, kmsg.NewPtrMetadataRequest().RequestWith)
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

// askAnyBroker repeats a request that a broker does not answer. The client then chooses the next broker. The last
// attempt gets all the time that is left, because the network may be what is slow.
func askAnyBroker[Response any](ctx context.Context, c *Cluster, send func(context.Context, kmsg.Requestor) (*Response, error)) (answer *Response, err error) {
	for _, timeout := range []func(context.Context) time.Duration{c.brokerTimeout, c.brokerTimeout, timeLeft} {
		attempt, cancel := context.WithTimeout(ctx, timeout(ctx))
		answer, err = send(attempt, c.Client)
		cancel()
		if err == nil || ctx.Err() != nil || isRefusal(err) {
			break
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded) && c.throttling.isOn():
		return nil, host.Stalled(link.TaskInternalError, errThrottled)
	case isTimeout(err):
		return nil, explainRequest(fmt.Errorf("no broker has answered in time%s; %s: %w", c.fetchers.advertised(), ifSlow, err))
	case err != nil:
		return nil, explainRequest(err)
	}
	return answer, nil
}

const ifSlow = "if the network is that slow, raise request.timeout.ms"

func isTimeout(err error) bool { return isAny(err, context.DeadlineExceeded, os.ErrDeadlineExceeded) }

var errThrottled = errors.New("a quota on requests throttles the link, so that they time out; raise request_percentage or request.timeout.ms")

// Explain returns an error of the client in the terms of package host. A rejected login or certificate matches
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

// reasonOf returns the error of a topic or a partition as the API shows it.
func reasonOf(err error) link.LinkTaskError {
	if isDenied(err) {
		return link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: err.Error()}
	}
	return link.LinkTaskError{ErrorCode: link.TaskInternalError, ErrorMessage: err.Error()}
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
