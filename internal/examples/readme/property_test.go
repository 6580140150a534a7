package readme_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestValidRequestsAreAccepted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		body := linktest.CreateRequest().Draw(t, "request").AppendJSON(nil)

		// Call your own server or converter here.
		if err := validate.Create(link.DecodeCreateRequest(body), nil).Err(); err != nil {
			t.Fatal(err)
		}
	})
}
