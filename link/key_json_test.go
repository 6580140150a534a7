package link_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestTheJSONOfAKeyHasItsDefaultAndBounds(t *testing.T) {
	key, _ := link.LookupKey("acl.sync.ms")
	data, err := json.Marshal(key)
	for _, want := range []string{`"default":"5000"`, `"has_default":true`, `"min":1000`, `"has_min":true`} {
		if err != nil || !strings.Contains(string(data), want) {
			t.Errorf("%s is missing in %s (%v)", want, data, err)
		}
	}
}

func TestTheJSONOfAKeyHasEveryExportedField(t *testing.T) {
	for _, key := range link.Keys() {
		var back link.Key
		data, err := json.Marshal(key)
		if err = errors.Join(err, json.Unmarshal(data, &back)); err != nil {
			t.Fatal(err)
		}
		for field, value := range reflect.ValueOf(key).Fields() {
			if got := reflect.ValueOf(back).FieldByIndex(field.Index); field.IsExported() && fmt.Sprint(got) != fmt.Sprint(value) {
				t.Errorf("%s of %s reads back as %v, want %v", field.Name, key.Name, got, value)
			}
		}
	}
}
