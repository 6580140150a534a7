package readme_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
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

func TestTheSeedsFindAServerThatAnswersWrongly(t *testing.T) {
	for name, fault := range map[string]struct {
		status, replacement int
		want                string
	}{
		"it fails on a bad request":   {http.StatusBadRequest, http.StatusInternalServerError, "the creation gets 500"},
		"it confirms a bad request":   {http.StatusBadRequest, http.StatusCreated, "the creation gets 201, but a read gets 404"},
		"it can't show a stored link": {http.StatusOK, http.StatusInternalServerError, "but a read gets 500"},
	} {
		t.Run(name, func(t *testing.T) {
			failure := &failureLog{T: t}
			for _, body := range validatetest.BodySeeds() {
				send := myServer(t)
				faulty := func(ctx context.Context, cluster, method, path string, body []byte) (int, []byte, error) {
					status, answer, err := send(ctx, cluster, method, path, body)
					if status == fault.status {
						status = fault.replacement
					}
					return status, answer, err
				}
				checkCreation(failure, faulty, body)
				if failure.Failed() {
					break
				}
			}
			if !strings.Contains(failure.text, fault.want) {
				t.Errorf("the target reports %q, want %q", failure.text, fault.want)
			}
		})
	}
}
