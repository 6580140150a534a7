package readme_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// myValidator stands for your code. So far, it accepts every body that is JSON.
func myValidator(c *validatetest.Case) (accepts bool, err error) {
	if c.Act != nil || c.Other != nil || c.Alone {
		return false, errors.ErrUnsupported // it judges only single requests to create a link
	}
	return json.Valid(c.Document()), nil
}

func TestTheKitFindsAValidatorWithoutRules(t *testing.T) {
	failure := &failureLog{T: t}
	validatetest.CheckAccepts(failure, myValidator, nil)
	const want = `case acl-sync-and-prefix: accepted, want it rejected: [acl-sync-with-prefix at "/configs/2/value"]`
	if !strings.HasPrefix(failure.text, want) {
		t.Errorf("the kit reports %s, want first %s", failure.text, want)
	}
}
