package validatetest_test

import (
	"errors"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestTheStorePassesCheckAccepts(t *testing.T) {
	validatetest.CheckAccepts(t, func(c *validatetest.Case) (bool, error) {
		if !c.Literal || c.Act != nil || c.Other != nil || c.Alone || c.Edition != "" || c.LocalCluster != "" || c.LinkName != nil {
			return false, errors.ErrUnsupported
		}
		cluster, err := store.New("local", memstore.New(nil), nil)
		if err != nil {
			return false, err
		}
		query := map[string][]string{"link_name": {"dr"}, "validate_link": {strconv.FormatBool(!c.SkipRemote)}}
		err = cluster.Do(t.Context(), store.Call{Operation: link.OpCreateLink, Query: query, Body: c.Document()}).Err
		return err == nil || errors.Is(err, store.ErrPeerUnreachable), nil
	}, &validatetest.Options{Draws: 100})
}
