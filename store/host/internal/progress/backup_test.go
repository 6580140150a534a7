package progress

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// mostTopicsOfEarlyBackup is the size up to which a scenario has a backup before each step, and not only at its end.
const mostTopicsOfEarlyBackup = 24

// checkBackup requires that a sealed export of the present state can be loaded whole.
func (s *site) checkBackup() {
	if err := s.reloadBackup(); err != nil {
		s.fail("a backup of %s: %w", s.id, err)
	}
}

func (s *site) reloadBackup() error {
	loaded, err := store.New(s.id, memstore.New(nil), &store.Options{Keyring: s})
	if err != nil {
		return err
	}

	var first, second bytes.Buffer
	sealed := &store.ExportOptions{Sealed: true}
	err = errors.Join(s.admin.Export(s.ctx, &first, sealed), loaded.Import(s.ctx, bytes.NewReader(first.Bytes())), loaded.Export(s.ctx, &second, sealed))
	if err != nil {
		return err
	}

	rest := second.String()
	for want := range strings.Lines(first.String()) {
		var isKept bool
		if rest, isKept = strings.CutPrefix(rest, want); !isKept {
			got, _, _ := strings.Cut(rest, "\n")
			return fmt.Errorf("the import turns\n%sinto\n%s", want, got)
		}
	}
	return nil
}
