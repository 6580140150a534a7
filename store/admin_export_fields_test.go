package store

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
	"slices"
	"testing"
	"time"
)

// setFields gives each exported field of a struct a value that is not zero.
func setFields(v reflect.Value) {
	switch {
	case !v.CanSet(), v.Kind() == reflect.Map: // only answers have maps, for unknown members
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(timeOf(1000)))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setFields(v.Elem())
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			setFields(v.Field(i))
		}
	case v.Kind() == reflect.Array, v.Kind() == reflect.Slice:
		if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		for i := range v.Len() {
			setFields(v.Index(i))
		}
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	default:
		v.SetUint(1)
	}
}

// checkFieldsKept compares the fields of two structs, except those named.
func checkFieldsKept[T any](t *testing.T, got, want T, except ...string) {
	t.Helper()
	g, w := reflect.ValueOf(got), reflect.ValueOf(want)
	for i := range w.NumField() {
		name := w.Type().Field(i).Name
		if !slices.Contains(except, name) && !reflect.DeepEqual(g.Field(i).Interface(), w.Field(i).Interface()) {
			t.Errorf("an export turns %s %v into %v", name, w.Field(i), g.Field(i))
		}
	}
}

// throughJSON writes v as Export does, and reads it as Import does. Their two packages don't accept the same types.
func throughJSON[T exportLink | exportMirror](t *testing.T, v T) (read T) {
	t.Helper()
	written, err := json.Marshal(v)
	if err == nil {
		err = jsonv2.Unmarshal(written, &read, jsonv2.RejectUnknownMembers(true))
	}
	if err != nil {
		t.Fatal(err)
	}
	return read
}

// A field that is added to links or mirror topics must be exported, or be named here. Configs have tests of their own.
func TestExportHasAllFields(t *testing.T) {
	t.Run("link", func(t *testing.T) {
		var want linkRecord
		setFields(reflect.ValueOf(&want.Link).Elem())
		exported := throughJSON(t, toExportLink(&want, false))
		got, err := exported.record(want.ClusterID)
		if err != nil {
			t.Fatal(err)
		}
		checkFieldsKept(t, got.Link, want.Link, "Configs", "Revision")
	})

	t.Run("mirror topic", func(t *testing.T) {
		var want mirrorRecord
		setFields(reflect.ValueOf(&want.Mirror).Elem())
		exported := throughJSON(t, toExportMirror(&want, false))
		got, err := exported.record()
		if err != nil {
			t.Fatal(err)
		}
		checkFieldsKept(t, got.Mirror, want.Mirror, "Configs", "Revision", "LinkID", "Status", "SourceMissing") // the last three are derived
	})
}

// Backups have these bytes.
func TestAnExportedTombstoneRetentionKeepsItsMeaning(t *testing.T) {
	var read exportCopy
	err := jsonv2.Unmarshal([]byte(`{"compacted":true,"tombstone_retention_ns":86400000000000}`), &read)
	if got := read.state(); err != nil || !got.Compacted || got.TombstoneRetention != 24*time.Hour {
		t.Errorf("got %+v, %v", got, err)
	}
}
