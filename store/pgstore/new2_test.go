package pgstore_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

func TestOpenRejectsAPoolOfNew2(t *testing.T) {
	pg := server(t)
	pool, err := pgxpool.New2(t.Context(), pg.ConnString(), pgxpool.Options{})
	must(t, err)
	t.Cleanup(pool.Close)

	_, err = pgstore.Open(t.Context(), pool, newSchema(), nil)
	if !errors.Is(err, kv.ErrMisuse) || !strings.Contains(err.Error(), "pgxpool.New or NewWithConfig") {
		t.Errorf("Open returns error %v, want ErrMisuse with the right constructors", err)
	}
	exercise(t, open(t, newPool(t, pg), newSchema(), nil))
}
