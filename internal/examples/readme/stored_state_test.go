package readme_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
)

func TestStatesSurviveMyDatabase(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		saved := fsmtest.MirrorStates().Draw(t, "state")
		loaded, err := saveAndLoad(saved) // your code
		if err != nil || !loaded.Equal(saved) {
			t.Fatalf("saved %+v, but loaded %+v, %v", saved, loaded, err)
		}
	})
}

func saveAndLoad(state fsm.MirrorState) (loaded fsm.MirrorState, err error) {
	row, err := json.Marshal(state)
	if err == nil {
		err = json.Unmarshal(row, &loaded)
	}
	return loaded, err
}

// The README says that this property finds a field that is not stored.
func TestTheDrawnStatesUseEachField(t *testing.T) {
	isUsed := map[string]bool{}
	for seed := range 100 {
		for field, value := range reflect.ValueOf(fsmtest.MirrorStates().Example(seed)).Fields() {
			isUsed[field.Name] = isUsed[field.Name] || !value.IsZero()
		}
	}

	for field := range reflect.TypeFor[fsm.MirrorState]().Fields() {
		if field.IsExported() && !isUsed[field.Name] {
			t.Errorf("no drawn state has a value in %s", field.Name)
		}
	}
}
