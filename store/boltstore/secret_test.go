package boltstore_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestAPasswordReachesTheFileOnlyIfAskedFor(t *testing.T) {
	const password = "hunter2-made-up"
	for name, c := range map[string]struct {
		opts       store.Options
		wantInFile bool
	}{
		"fixed keys":  {store.Options{Keyring: store.FixedKeys("1", map[string][]byte{"1": make([]byte, 32)})}, false},
		"Unencrypted": {store.Options{Unencrypted: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "links.db")
			backend := openAt(t, path, nil)
			_, err := store.New("west", backend, nil)
			if !errors.Is(err, store.ErrSealed) || !strings.Contains(err.Error(), "set Options.Unencrypted first") {
				t.Fatalf("with nil options, New returns %v, want ErrSealed with the step for a store that has links", err)
			}

			cluster, err := store.New("west", backend, &c.opts)
			if err != nil {
				t.Fatal(err)
			}
			request := link.NewCreateRequest("bootstrap.servers", "east:9092", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
				"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="dr" password="`+password+`";`)
			if _, err := cluster.CreateLink(t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
				t.Fatal(err)
			}

			file, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if got := bytes.Contains(file, []byte(password)); got != c.wantInFile {
				t.Errorf("the file has the password: %v, want %v", got, c.wantInFile)
			}
		})
	}
}
