package validatetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// rapid prints each draw with %#v.
func TestACasePrintsItsBodyAsText(t *testing.T) {
	c := validatetest.Case{Definition: validatetest.Definition{Body: []byte(`{"configs":[]}`)}, Want: []validatetest.Want{{Code: "a-code"}}}
	text := fmt.Sprintf("%#v", c)
	if !strings.Contains(text, `"body":{"configs":[]}`) || !strings.Contains(text, `"want":[{"code":"a-code"}]`) {
		t.Errorf("the case prints as %s, want its body and its problems as JSON", text)
	}
}
