package storetest

import (
	"flag"
	"reflect"
	"time"
)

// shrink returns the simplest scenario that it finds with the same broken law. rapid's own search takes thousands of runs,
// because it knows only the drawn bits. This one takes about a hundred.
func shrink(failed *result, open Open) *result {
	deadline := time.Now().Add(shrinkTime())
	if failed.scenario.Topics > fewTopics && time.Now().Before(deadline) { // many topics would make each later run slow
		s := failed.scenario
		s.Topics = fewTopics
		if r := s.run(open); r.breaksLawOf(failed) {
			failed = r
		}
	}

	for shrinks := true; shrinks; {
		shrinks = false
		// The position stays after a success, so that the fields before it are tried again only in the next round.
		for i := 0; time.Now().Before(deadline); {
			candidates := simpler(reflect.ValueOf(failed.scenario))
			if i >= len(candidates) {
				break
			}
			s, _ := reflect.TypeAssert[Scenario](candidates[i])
			if r := s.run(open); r.breaksLawOf(failed) {
				failed, shrinks = r, true
			} else {
				i++
			}
		}
	}
	return failed
}

func (r *result) breaksLawOf(failed *result) bool { return r.failure != "" && r.law == failed.law }

// shrinkTime returns the value of -rapid.shrinktime.
func shrinkTime() time.Duration {
	d, _ := time.ParseDuration(flag.Lookup("rapid.shrinktime").Value.String()) // rapid has parsed it
	return d
}

// simpler returns copies of a value with one thing less, the boldest first. Some may be invalid.
func simpler(v reflect.Value) (list []reflect.Value) {
	if v.IsZero() {
		return nil
	}
	list = append(list, reflect.Zero(v.Type()))

	switch v.Kind() {
	case reflect.Int:
		for less := v.Int() / 2; less > 0; less /= 2 {
			list = append(list, reflect.ValueOf(int(v.Int()-less)))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			for _, field := range simpler(v.Field(i)) {
				changed := reflect.New(v.Type()).Elem()
				changed.Set(v)
				changed.Field(i).Set(field)
				list = append(list, changed)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			list = append(list, spliced(v, i))
		}
		for i := range v.Len() {
			for _, element := range simpler(v.Index(i)) {
				list = append(list, spliced(v, i, element))
				if v.Len() == 2 { // the other element may only have delayed this one
					list = append(list, reflect.Append(reflect.Zero(v.Type()), element))
				}
			}
		}
	}
	return list
}

// spliced returns a copy of a slice with other elements in place of one.
func spliced(slice reflect.Value, i int, elements ...reflect.Value) reflect.Value {
	before := reflect.AppendSlice(reflect.Zero(slice.Type()), slice.Slice(0, i))
	return reflect.AppendSlice(reflect.Append(before, elements...), slice.Slice(i+1, slice.Len()))
}
