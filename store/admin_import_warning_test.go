package store_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
)

func TestAnImportWarnsOfUnconfirmedRestores(t *testing.T) {
	for name, c := range map[string]struct {
		prepare         func(*scripted)
		confirms, warns bool
	}{
		"a restore":            {(*scripted).makeRestoring, false, true},
		"with ConfirmRestores": {(*scripted).makeRestoring, true, false},
		"no restore":           {(*scripted).makeActive, false, false},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.prepare(s)
			document := s.exportAndEmpty()
			s.restart(func(o *store.Options) { o.ConfirmRestores = c.confirms })

			wantErrorIs(t, s.cluster.Import(t.Context(), strings.NewReader(document)), nil)
			wantValue(t, "a warning of restores", s.logged.has("the import has restores"), c.warns)
			wantValue(t, "a warning of the version", s.logged.has("older version"), false)
		})
	}
}

// exportAndEmpty returns an export, and restarts the process on an empty store.
func (s *scripted) exportAndEmpty() string {
	var document strings.Builder
	wantErrorIs(s.t, s.cluster.Export(s.t.Context(), &document, nil), nil)
	s.backend.SetInner(newBackend())
	s.restart(func(*store.Options) {})
	return document.String()
}
