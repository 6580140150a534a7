package host_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// internal/docs/BACKUP.md shows sealing, backUp and load.

// sealing returns options for host.New.
func sealing(keyFile string) (*store.Options, error) {
	key, err := os.ReadFile(keyFile)
	if err != nil {
		return nil, err
	}
	return &store.Options{Keyring: store.FixedKeys("key-1", map[string][]byte{"key-1": key})}, nil
}

func backUp(ctx context.Context, h *host.Host, path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // never replaces a backup
	if err != nil {
		return err
	}
	err = h.Cluster().Export(ctx, file, &store.ExportOptions{Sealed: true})
	return errors.Join(err, file.Sync(), file.Close())
}

func load(ctx context.Context, path string, empty kv.Backend, server host.Server, opts *store.Options) (*host.Host, error) {
	backup, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	h, err := host.New("east", "process-1", empty, server, opts) // the backup's cluster id; opts has the Keyring
	if err != nil {
		return nil, err
	}
	return h, h.Cluster().Import(ctx, bytes.NewReader(backup))
}

func TestASealedBackupIsLoadedOnlyWithItsKey(t *testing.T) {
	const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="east" password="hunter2";`
	ctx, path := t.Context(), filepath.Join(t.TempDir(), "east.json")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	withKey := func(fill byte) *store.Options {
		file := filepath.Join(t.TempDir(), "key-1")
		check(os.WriteFile(file, bytes.Repeat([]byte{fill}, 32), 0o600))
		opts, err := sealing(file)
		check(err)
		return opts
	}

	h, err := host.New("east", "process-1", memstore.New(nil), &smallServer{}, withKey(1))
	check(err)
	request := link.NewCreateRequest(
		"bootstrap.servers", "west.example.com:9092", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login,
	)
	_, err = h.Cluster().CreateLink(ctx, "dr", request, &store.CreateLinkOptions{SkipRemote: true})
	check(err)
	check(backUp(ctx, h, path))

	backend := memstore.New(nil)
	for name, opts := range map[string]*store.Options{"no keyring": nil, "another key": withKey(2)} {
		if _, err := load(ctx, path, backend, &smallServer{}, opts); !errors.Is(err, store.ErrSealed) {
			t.Errorf("%s: %v, want ErrSealed", name, err)
		}
	}

	server := &loginRecorder{}
	h, err = load(ctx, path, backend, server, withKey(1))
	check(err)
	_, err = seam.Of(h.Cluster()).Probe(ctx, "dr")
	check(err)
	if server.login != login {
		t.Errorf("the loaded link logs in with %q", server.login)
	}
	if _, err := load(ctx, path, backend, server, withKey(1)); !errors.Is(err, store.ErrLinkExists) {
		t.Errorf("a second load: %v, want ErrLinkExists", err)
	}
}

// loginRecorder is a server that remembers the login of a link, and reaches no other cluster.
type loginRecorder struct {
	smallServer
	login string
}

func (s *loginRecorder) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	s.login = l.Value("sasl.jaas.config")
	return nil, store.ErrPeerUnreachable
}
