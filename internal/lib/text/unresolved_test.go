package text

import "testing"

func TestUnresolved(t *testing.T) {
	for value, want := range map[string]bool{
		`{"name":"${var.group}"}`: true, `{"name":"TODO-list","other":"<group>"}`: true, `{"name":"YOUR_GROUP"}`: true, `{{ filters }}`: true, "your-broker:9092": true,
		`{"name":"TODO-list"}`: false, `{"name":"your-app"}`: false, `{"name":"__a__"}`: false, `{"filters":[]}`: false, "broker:9092": false,
	} {
		if got := Unresolved(value); got != want {
			t.Errorf("%s: got %t", value, got)
		}
	}
}
