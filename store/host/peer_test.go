package host_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// cannedPeer has fixed results, and notes the arguments of its last call.
type cannedPeer struct {
	half  store.Half
	topic store.PeerTopic
	reply store.PeerReply
	err   error
	got   []any
}

func (p *cannedPeer) ClusterID(context.Context) (string, error) {
	p.got = []any{}
	return "east", p.err
}

func (p *cannedPeer) Half(_ context.Context, name string) (store.Half, error) {
	p.got = []any{name}
	return p.half, p.err
}

func (p *cannedPeer) PeerTopic(_ context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	p.got = []any{id, topic}
	return p.topic, p.err
}

func (p *cannedPeer) Inbound(_ context.Context, r store.PeerRequest) (store.PeerReply, error) {
	p.got = []any{r}
	return p.reply, p.err
}

func overBytes(p store.Peer) store.Peer {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) { return host.ServePeer(ctx, p, request) })
}

func answering(response string, err error) store.Peer {
	return host.NewPeer(func(context.Context, []byte) ([]byte, error) { return []byte(response), err })
}

func callEachMethod(ctx context.Context, p store.Peer) (errs [4]error) {
	_, errs[0] = p.ClusterID(ctx)
	_, errs[1] = p.Half(ctx, "dr")
	_, errs[2] = p.PeerTopic(ctx, peerLinkID, "t")
	_, errs[3] = p.Inbound(ctx, store.PeerRequest{})
	return errs
}

var (
	peerLinkID = link.MustParseID("eEBkTffYSESld6EO898x3w")
	fullPeer   = cannedPeer{
		half: store.Half{ID: peerLinkID, Mode: link.ModeBidirectional, ConnectionMode: link.ConnectionInbound, Prefix: "p.", RemoteClusterID: "west"},
		topic: store.PeerTopic{
			ID: "a", SourceID: "b", LinkID: peerLinkID, Exists: true, Readable: true, Partitions: 2, Status: "A_NEW_STATUS", Source: "s", SourceCluster: "c",
			OtherLink: true, Sequence: 3, StopOffsets: []int64{0, math.MaxInt64}, HighSequence: math.MaxUint32, EndOffsets: []int64{},
		},
		reply: store.PeerReply{Status: link.MirrorPendingMirror, Sequence: 4},
	}
	fullRequest = store.PeerRequest{LinkID: peerLinkID, Topic: "t", Event: fsm.EventPeerStopped, Sequence: 5, Pause: true, StopOffsets: []int64{6}, TopicID: "d"}
)

// version1 has messages that other releases send and expect. Never change them.
var version1 = []struct {
	name, request, response string
	call                    func(context.Context, store.Peer) (any, error)
	arguments               []any
	result                  any
}{
	{
		"ClusterID", `{"version":1,"cluster_id":{}}`, `{"version":1,"cluster_id":"east"}`,
		func(ctx context.Context, p store.Peer) (any, error) { return p.ClusterID(ctx) },
		[]any{},
		"east",
	},
	{
		"Half", `{"version":1,"half":{"name":"dr"}}`,
		`{"version":1,"half":{"id":"eEBkTffYSESld6EO898x3w","mode":"BIDIRECTIONAL","connection_mode":"INBOUND","prefix":"p.","remote_cluster_id":"west"}}`,
		func(ctx context.Context, p store.Peer) (any, error) { return p.Half(ctx, "dr") },
		[]any{"dr"},
		fullPeer.half,
	},
	{
		"PeerTopic", `{"version":1,"topic":{"link_id":"eEBkTffYSESld6EO898x3w","name":"t"}}`,
		`{"version":1,"topic":{"id":"a","source_id":"b","link_id":"eEBkTffYSESld6EO898x3w","exists":true,"readable":true,"partitions":2,"status":"A_NEW_STATUS",` +
			`"source":"s","source_cluster":"c","other_link":true,"sequence":3,"stop_offsets":[0,9223372036854775807],"high_sequence":4294967295,"end_offsets":[]}}`,
		func(ctx context.Context, p store.Peer) (any, error) { return p.PeerTopic(ctx, peerLinkID, "t") },
		[]any{peerLinkID, "t"},
		fullPeer.topic,
	},
	{
		"Inbound", `{"version":1,"inbound":{"link_id":"eEBkTffYSESld6EO898x3w","topic":"t","event":"peer-stopped","sequence":5,"pause":true,"stop_offsets":[6],"topic_id":"d"}}`,
		`{"version":1,"inbound":{"status":"PENDING_MIRROR","sequence":4}}`,
		func(ctx context.Context, p store.Peer) (any, error) { return p.Inbound(ctx, fullRequest) },
		[]any{fullRequest},
		fullPeer.reply,
	},
}

func TestPeerMessagesOfVersion1(t *testing.T) {
	for _, c := range version1 {
		t.Run(c.name, func(t *testing.T) {
			served := fullPeer
			result, err := c.call(t.Context(), host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
				response, err := host.ServePeer(ctx, &served, request)
				if string(request) != c.request || string(response) != c.response {
					t.Errorf("the messages are\n%s\n%s", request, response)
				}
				return response, err
			}))
			if err != nil || !reflect.DeepEqual(result, c.result) || !reflect.DeepEqual(served.got, c.arguments) {
				t.Errorf("the arguments are %+v, the result is %+v, %v", served.got, result, err)
			}

			extended := strings.Replace(c.response, `1,`, `1,"later":[{}],`, 1)
			if result, err := c.call(t.Context(), answering(extended, nil)); err != nil || !reflect.DeepEqual(result, c.result) {
				t.Errorf("with an unknown member, the result is %+v, %v", result, err)
			}
		})
	}
}

func TestPeerCarriesTheEndsOfLeaders(t *testing.T) {
	want := store.PeerTopic{LeaderEnds: []int64{7, store.UnknownOffset}}
	got, err := answering(`{"version":1,"topic":{"leader_ends":[7,-1]}}`, nil).PeerTopic(t.Context(), link.ID{}, "t")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the topic is %+v, %v", got, err)
	}
}

func TestPeerCarriesTheEpochsOfStarts(t *testing.T) {
	want := store.PeerTopic{StartEpochs: []store.EpochEnd{{Epoch: 3, End: 101}}}
	got, err := overBytes(&cannedPeer{topic: want}).PeerTopic(t.Context(), link.ID{}, "t")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the topic is %+v, %v", got, err)
	}
}

func TestPeerCarriesZeroResults(t *testing.T) {
	p := overBytes(&cannedPeer{})
	if errs := callEachMethod(t.Context(), p); errors.Join(errs[:]...) != nil {
		t.Fatal(errs)
	}
	if topic, err := p.PeerTopic(t.Context(), link.ID{}, ""); err != nil || !reflect.DeepEqual(topic, store.PeerTopic{}) {
		t.Errorf("the topic is %+v, %v", topic, err)
	}
}

var peerRefusals = map[string]error{
	"link-not-found": store.ErrLinkNotFound, "invalid-request": store.ErrInvalidRequest, "topic-exists": store.ErrTopicExists,
	"rejected": fsm.ErrRejected, "peer-refused": store.ErrPeerRefused, "peer-unreachable": store.ErrPeerUnreachable,
	"mirror-not-found": store.ErrMirrorNotFound, "cluster-not-found": store.ErrClusterNotFound, "limit": store.ErrLimit,
	"unauthorized": store.ErrUnauthorized, "unauthenticated": store.ErrUnauthenticated,
}

// wantOnlyRefusal checks that each method of p fails with want, and with no other refusal.
func wantOnlyRefusal(t *testing.T, p store.Peer, want error) {
	t.Helper()
	for _, err := range callEachMethod(t.Context(), p) {
		for _, kind := range peerRefusals {
			if errors.Is(err, kind) != (kind == want) {
				t.Fatalf("the error is %v, want only %v", err, want)
			}
		}
	}
}

func TestPeerErrorsKeepTheirIdentity(t *testing.T) {
	for name, kind := range peerRefusals {
		t.Run(name, func(t *testing.T) {
			served := &cannedPeer{err: fmt.Errorf("a detail of the server: %w", kind)}
			wantOnlyRefusal(t, overBytes(served), kind)

			response, err := host.ServePeer(t.Context(), served, []byte(version1[0].request))
			if want := `{"version":1,"error":{"kind":"` + name + `"}}`; err != nil || string(response) != want {
				t.Errorf("the response is %s, %v", response, err)
			}
		})
	}

	t.Run("the message of a cluster", func(t *testing.T) {
		_, err := overBytes(newSite(t, "east").cluster).Half(t.Context(), "dr")
		if !errors.Is(err, store.ErrLinkNotFound) || !strings.Contains(err.Error(), "Cluster link 'dr' does not exist") {
			t.Errorf("the error is %v", err)
		}
	})
}

func TestPeerWithoutAnAnswerIsUnreachable(t *testing.T) {
	for name, p := range map[string]store.Peer{
		"the store fails":                    overBytes(&cannedPeer{err: kv.ErrUnknownOutcome}),
		"the transport fails":                answering("", io.ErrUnexpectedEOF),
		"the transport's error is an answer": answering("", store.ErrLinkNotFound),
		"an empty response":                  answering("", nil),
		"the page of a proxy":                answering("<html>502</html>", nil),
		"null":                               answering("null", nil),
		"no version":                         answering(`{"cluster_id":"east","half":{},"topic":{},"inbound":{}}`, nil),
		"a later version":                    answering(`{"version":2,"cluster_id":"east","half":{},"topic":{},"inbound":{}}`, nil),
		"no result":                          answering(`{"version":1,"topic":null}`, nil),
		"cut off":                            answering(`{"version":1,"cluster_id":"east","half":{},"topic":{},"inbound":{}`, nil),
		"an unknown refusal":                 answering(`{"version":1,"error":{"kind":"later"}}`, nil),
		"too large":                          answering(`{"version":1,"cluster_id":"east"}`+strings.Repeat(" ", host.MaxPeerBytes), nil),
	} {
		t.Run(name, func(t *testing.T) { wantOnlyRefusal(t, p, store.ErrPeerUnreachable) })
	}

	t.Run("the transport rejects the login", func(t *testing.T) {
		wantOnlyRefusal(t, answering("", fmt.Errorf("401: %w", store.ErrPeerRefused)), store.ErrPeerRefused)
	})
	t.Run("the cause is kept", func(t *testing.T) {
		if _, err := answering("", context.Canceled).ClusterID(t.Context()); !errors.Is(err, context.Canceled) {
			t.Errorf("the error is %v", err)
		}
	})
}

func TestServePeerRejectsMalformedRequests(t *testing.T) {
	for name, request := range map[string]string{
		"empty":             "",
		"no version":        `{"cluster_id":{}}`,
		"no method":         `{"version":1}`,
		"an unknown method": `{"version":1,"later":{}}`,
		"two methods":       `{"version":1,"cluster_id":{},"half":{"name":"dr"}}`,
		"a member twice":    `{"version":1,"half":{"name":"a","name":"b"}}`,
		"a wrong id":        `{"version":1,"topic":{"link_id":"` + strings.Repeat("x", 100_000) + `"}}`,
		"a negative number": `{"version":1,"inbound":{"sequence":-1}}`,
		"deeply nested":     `{"version":1,"cluster_id":{},"later":` + strings.Repeat("[", 100_000),
		"too large":         `{"version":1,"cluster_id":{}}` + strings.Repeat(" ", host.MaxPeerBytes),
	} {
		t.Run(name, func(t *testing.T) {
			served := &cannedPeer{}
			response, err := host.ServePeer(t.Context(), served, []byte(request))
			if err == nil || len(err.Error()) > 1000 || response != nil || served.got != nil {
				t.Errorf("the response is %s, %.1000v; the peer got %v", response, err, served.got)
			}
		})
	}
}

func TestPeerSendsNoMessageThatIsTooLarge(t *testing.T) {
	large := strings.Repeat("x", host.MaxPeerBytes)
	served := &cannedPeer{half: store.Half{Prefix: large}}
	if _, err := overBytes(served).Half(t.Context(), large); !errors.Is(err, store.ErrPeerUnreachable) || served.got != nil {
		t.Errorf("for a request, the error is %.1000v", err)
	}
	if response, err := host.ServePeer(t.Context(), served, []byte(version1[1].request)); err == nil {
		t.Errorf("the response has %d bytes", len(response))
	}
}

func TestServePeerTellsThatItLacksAVersion(t *testing.T) {
	p := host.NewPeer(func(ctx context.Context, _ []byte) ([]byte, error) {
		return host.ServePeer(ctx, &cannedPeer{}, []byte(`{"version":2,"half":"in another form"}`))
	})
	_, err := p.Half(t.Context(), "dr")
	if !errors.Is(err, store.ErrPeerUnreachable) || !strings.Contains(err.Error(), "unsupported version 2") {
		t.Errorf("the error is %v", err)
	}
}

// Each request to a cluster gets an error, or a response that a caller understands.
func FuzzServePeer(f *testing.F) {
	for _, c := range version1 {
		f.Add([]byte(c.request))
	}
	east, west := newSite(f, "east"), newSite(f, "west")
	east.other = west
	r := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west:9092")
	r.ClusterLinkID = peerLinkID.String()
	_, err := east.cluster.CreateLink(asAdmin(f.Context()), "dr", r, nil)
	east.must(err)

	f.Fuzz(func(t *testing.T, request []byte) {
		response, err := host.ServePeer(t.Context(), east.cluster, request)
		if err != nil {
			return
		}
		for _, err := range callEachMethod(t.Context(), answering(string(response), nil)) {
			if err == nil || strings.Contains(err.Error(), "the other cluster answers") {
				return
			}
		}
		t.Errorf("no method understands the response %s", response)
	})
}

// Each response gives a short error, or a result that stays the same when it is sent on.
func FuzzPeerResponse(f *testing.F) {
	for _, c := range version1 {
		f.Add(c.response)
	}
	f.Add(`{"version":1,"error":{"kind":"rejected","message":"no"}}`)

	f.Fuzz(func(t *testing.T, response string) {
		for _, c := range version1 {
			result, err := c.call(t.Context(), answering(response, nil))
			if err != nil {
				if len(err.Error()) > 5000 {
					t.Errorf("%s: the error has %d bytes", c.name, len(err.Error()))
				}
				continue
			}
			again, err := c.call(t.Context(), overBytes(answering(response, nil)))
			if err != nil || !reflect.DeepEqual(result, again) {
				t.Errorf("%s: %+v becomes %+v, %v", c.name, result, again, err)
			}
		}
	})
}
