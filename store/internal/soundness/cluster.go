package soundness

import (
	"cmp"
	"context"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Open returns cluster a, whose peer accepts everything. Each change is a transaction, because the checks count
// and order changes by their revisions.
func Open(b kv.Backend) (*store.Cluster, error) {
	return store.New("a", b, &store.Options{Dialer: yes{}, Unencrypted: true, MaxBatch: 1})
}

// CreateLink creates a link from cluster b.
func CreateLink(ctx context.Context, c *store.Cluster, name string, configs ...string) (store.LinkResult, error) {
	req := link.NewCreateRequest(append([]string{"bootstrap.servers", "b.example.com:9092"}, configs...)...)
	req.SourceClusterID = "b"
	return c.CreateLink(ctx, name, req, nil)
}

// Config is the config that the clients of a test set, each time to a new value.
const Config = "consumer.offset.sync.ms"

// LinkText returns what those clients change of a link: its state, and the value of [Config].
func LinkText(l *store.Link) string {
	return string(l.Displayed()) + " " + cmp.Or(l.Value(Config), "default")
}

// yes is a peer that accepts everything, and the dialer that returns it.
type yes struct{}

func (yes) Dial(context.Context, store.Link) (store.Peer, error) { return yes{}, nil }

func (yes) ClusterID(context.Context) (string, error) { return "b", nil }

func (yes) Half(_ context.Context, name string) (store.Half, error) {
	id := link.ID{15: byte(len(name)), 14: name[0]}
	return store.Half{ID: id, Mode: link.ModeBidirectional, ConnectionMode: link.ConnectionOutbound}, nil
}

func (yes) PeerTopic(_ context.Context, id link.ID, _ string) (store.PeerTopic, error) {
	return store.PeerTopic{LinkID: id, Exists: true, Readable: true, Partitions: 1, Status: fsm.Regular, EndOffsets: []int64{9}}, nil
}

func (yes) Inbound(_ context.Context, r store.PeerRequest) (store.PeerReply, error) {
	return store.PeerReply{Status: link.MirrorPendingMirror, Sequence: r.Sequence}, nil
}
