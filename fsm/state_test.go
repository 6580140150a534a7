package fsm

import (
	"reflect"
	"testing"
)

// A field that Equal skips would change without being stored.
func TestEqualComparesEachField(t *testing.T) {
	for field := range reflect.TypeFor[MirrorState]().Fields() {
		t.Run(field.Name, func(t *testing.T) {
			var changed MirrorState
			switch v := reflect.ValueOf(&changed).Elem().FieldByIndex(field.Index); {
			case v.Kind() == reflect.String:
				v.SetString("x")
			case v.Kind() == reflect.Bool:
				v.SetBool(true)
			case v.CanUint():
				v.SetUint(1)
			default:
				v.Set(reflect.ValueOf([]int64{1}))
			}

			if changed.Equal(MirrorState{}) {
				t.Errorf("%+v equals the zero state", changed)
			}
			if same := changed; !changed.Equal(same) {
				t.Errorf("%+v differs from its copy", changed)
			}
		})
	}

	if !(MirrorState{StopOffsets: []int64{}}).Equal(MirrorState{}) {
		t.Error("empty offsets differ from none")
	}
}
