package readme_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// myServer stands for your server of the cluster west. It has no links yet.
func myServer(t testing.TB) sendFunc {
	west, err := store.New("west", memstore.New(nil), nil)
	if err != nil {
		t.Fatal(err)
	}
	return west.Send
}

type sendFunc func(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error)

func FuzzCreationBody(f *testing.F) {
	for _, body := range validatetest.BodySeeds() {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body []byte) { checkCreation(t, myServer(t), body) })
}

func checkCreation(t testing.TB, send sendFunc, body []byte) {
	status, answer, err := send(t.Context(), "west", "POST", "/clusters/west/links?link_name=dr&validate_link=false", body)
	isCreated := status/100 == 2
	isRejected := status/100 == 4 && json.Valid(answer)
	if err != nil || !isCreated && !isRejected {
		t.Errorf("the creation gets %d %s, error %v", status, answer, err)
	}

	read, _, err := send(t.Context(), "west", "GET", "/clusters/west/links/dr", nil)
	if isStored := read == http.StatusOK; err != nil || isStored != isCreated {
		t.Errorf("the creation gets %d, but a read gets %d, error %v", status, read, err)
	}
}
