package validate

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
)

func TestNeedsNameKeys(t *testing.T) {
	for name := range keyneeds.Keys() {
		for _, need := range keyneeds.Of(name) {
			if specOf[name] == nil || specOf[need.Key] == nil {
				t.Errorf("%s needs %s, and one of them is no key", name, need.Key)
			}
			if need.Other.Code != "" && (need.Value == "" || need.Missing.Code == "") {
				t.Errorf("%s has a rule for another value of %s, which needs a Value and a rule for Missing", name, need.Key)
			}
		}
	}
}

func TestCheckedNeedsHaveRulesAndSlots(t *testing.T) {
	for _, n := range checkedNeeds {
		if n.missing == nil || n.other == nil && n.Other.Code != "" {
			t.Errorf("a need of %s names a rule that needRules lacks", n.of.key.Name)
		}
		if max(n.of.slot, n.needed.slot) >= namedSlots+spareSlots {
			t.Errorf("there is no slot for %s or %s; raise spareSlots", n.of.key.Name, n.Key)
		}
	}
}
