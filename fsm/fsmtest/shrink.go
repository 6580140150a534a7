package fsmtest

import (
	"reflect"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// shrink returns an input, which is a struct, without the fields and facts that its failure does not need.
func shrink[I any](input I, failsAlike func(I) bool) I {
	for before := ""; before != describe(input); { // one fact may matter only as long as another is there
		before = describe(input)
		for _, field := range reflect.VisibleFields(reflect.TypeFor[I]()) {
			if field.Anonymous || !field.IsExported() || field.Type == reflect.TypeFor[fsm.Event]() {
				continue
			}
			try := func(edit func(reflect.Value)) {
				smaller := input
				edit(reflect.ValueOf(&smaller).Elem().FieldByIndex(field.Index))
				if failsAlike(smaller) {
					input = smaller
				}
			}

			try(reflect.Value.SetZero)
			if field.Type == reflect.TypeFor[fsm.Facts]() {
				for _, fact := range allFacts {
					try(func(v reflect.Value) { v.SetUint(v.Uint() &^ uint64(fact)) })
				}
			}
		}
	}
	return input
}
