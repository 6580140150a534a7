package store_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// blind is cluster a with a link L that has a password, and no id of the other cluster unless its request names one.
type blind struct {
	*store.Cluster
	t       *testing.T
	backend *memstore.Store
	log     bytes.Buffer
	// answering is the id of the cluster at the link's address. onDial is nil, or is called in each Dial.
	answering string
	onDial    func()
	password  string // as the last Dial has got it
}

func newBlind(t *testing.T, keys store.Keyring, named string) *blind {
	b := &blind{t: t, backend: memstore.New(nil), answering: "b"}
	dial := dialFunc(func(l store.Link) (store.Peer, error) {
		b.password = revealed(l.Configs, skip)
		if b.onDial != nil {
			b.onDial()
		}
		return store.New(b.answering, memstore.New(nil), nil)
	})

	var err error
	b.Cluster, err = store.New("a", b.backend, &store.Options{Dialer: dial, Keyring: keys, Logger: slog.New(slog.NewTextHandler(&b.log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	request := link.NewCreateRequest("bootstrap.servers", "b.example.com:9092", "security.protocol", "SSL", skip, "Zq-secret")
	request.SourceClusterID, request.ClusterLinkID = named, "AAAAAAAAAAAAAAAAAAAABw"
	if _, err := b.CreateLink(t.Context(), "L", request, skipRemote()); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *blind) wantProbe(event fsm.Event, remote string) {
	b.t.Helper()
	result, err := seam.Of(b.Cluster).Probe(b.t.Context(), "L")
	if err != nil || result.Event != event || result.Link.RemoteClusterID != remote {
		b.t.Fatalf("the probe has the event %s and the remote cluster %q, want %s and %q; %v", result.Event, result.Link.RemoteClusterID, event, remote, err)
	}
	b.wantRemote(remote)
}

func (b *blind) wantRemote(id string) {
	b.t.Helper()
	if l, err := b.GetLink(b.t.Context(), "L"); err != nil || l.RemoteClusterID != id {
		b.t.Fatalf("the link expects the cluster %q, want %q; %v", l.RemoteClusterID, id, err)
	}
}

func (b *blind) mirror(opts *store.WriteOptions) error {
	_, err := b.CreateMirror(b.t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, opts)
	return err
}

// rotatingKeys has only the key "1".
type rotatingKeys struct{ current string }

func (k *rotatingKeys) Current() string { return k.current }

func (*rotatingKeys) Key(_ context.Context, id string) ([]byte, error) {
	if id != "1" {
		return nil, errors.New("the key is out of reach")
	}
	return bytes.Repeat([]byte{1}, 32), nil
}

func TestALinkKeepsTheFirstClusterThatAnswers(t *testing.T) {
	t.Run("in a probe, with its secrets", func(t *testing.T) {
		b := newBlind(t, &rotatingKeys{"1"}, "")
		b.wantProbe(fsm.EventProbeOK, "b")
		b.answering, b.password = "c", ""
		b.wantProbe(fsm.EventRemoteError, "b")
		if b.password != "Zq-secret" {
			t.Errorf("the Dialer gets the password %q", b.password)
		}
	})
	t.Run("at a creation, but not at its dry run", func(t *testing.T) {
		b := newBlind(t, nil, "")
		if err := b.mirror(&store.WriteOptions{ValidateOnly: true}); err != nil {
			t.Fatal(err)
		}
		b.wantRemote("")

		l, err := b.GetLink(t.Context(), "L")
		if err := errors.Join(err, b.mirror(&store.WriteOptions{IfRevision: l.Revision})); err != nil {
			t.Fatal(err)
		}
		b.wantRemote("b")
	})
	t.Run("but not its own", func(t *testing.T) {
		b := newBlind(t, nil, "")
		b.answering = "a"
		b.wantProbe(fsm.EventRemoteError, "")
	})
	t.Run("but not one at an address that was corrected meanwhile", func(t *testing.T) {
		b := newBlind(t, nil, "")
		b.onDial = func() {
			b.onDial = nil
			change := link.NewAlterConfigsRequest(link.SetConfig("bootstrap.servers", "c.example.com:9092"))
			if _, err := b.AlterLinkConfigs(t.Context(), "L", change, nil); err != nil {
				t.Error(err)
			}
		}
		b.wantProbe(fsm.EventProbeOK, "")
		b.answering = "c"
		b.wantProbe(fsm.EventProbeOK, "c")
	})
}

func TestALinkWithoutAnIDNeedsNoNewKey(t *testing.T) {
	keys := &rotatingKeys{"1"}
	b := newBlind(t, keys, "")
	keys.current = "2"

	b.wantProbe(fsm.EventProbeOK, "")
	if err := b.mirror(nil); err != nil {
		t.Fatal(err)
	}
	if log := b.log.String(); strings.Count(log, "can't store the id of its other cluster") != 1 {
		t.Errorf("want one warning in\n%s", log)
	}

	keys.current = "1"
	b.wantProbe(fsm.EventProbeOK, "b")
}

func TestALearnedClusterIsStoredLikeANamedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var records [2][]byte
		for i, named := range []string{"", "b"} {
			b := newBlind(t, nil, named)
			b.wantProbe(fsm.EventProbeOK, "b")
			rec, err := b.backend.Get(t.Context(), "c/a/l/L")
			if err != nil {
				t.Fatal(err)
			}
			records[i] = rec.Value
		}
		if !bytes.Equal(records[0], records[1]) || !bytes.Contains(records[0], []byte{5, 1, 'b'}) {
			t.Errorf("the record is\n%x, want field 5 as in\n%x", records[0], records[1])
		}
	})
}
