package store_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The values of this package can be read from their JSON, and written as YAML, without their secrets.
func TestValuesTravel(t *testing.T) {
	w, west := mirroredOrders(t, "orders", withLogin(annsLogin, "acl.sync.ms", "5000")...)
	w.CreateTopic("east", "bills", 1)
	m, err := west.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "bills", Configs: []link.Config{link.NewConfig("vendor.token", "blue-horse")}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	l, err := west.GetLink(t.Context(), "dr")
	if err != nil {
		t.Fatal(err)
	}

	for name, value := range map[string]any{
		"link":       &l,
		"zero link":  &store.Link{},
		"mirror":     &m.Mirror,
		"result":     &m,
		"event":      &store.WatchEvent{Kind: "mirror", LinkID: l.ID, OldLink: &l, NewMirror: &m.Mirror},
		"zero event": &store.WatchEvent{},
		"definition": &validate.Definition{Request: fromB(withLogin(annsLogin)...), Options: validate.Options{Edition: link.Edition{Product: link.Cloud}}},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := json.Marshal(value)
			if err != nil {
				t.Fatal(err)
			}
			read := reflect.New(reflect.TypeOf(value).Elem()).Interface()
			if err := json.Unmarshal(text, read); err != nil {
				t.Fatal(err)
			}
			if again, err := json.Marshal(read); err != nil || string(again) != string(text) {
				t.Errorf("%s\nbecomes %s, %v", text, again, err)
			}

			other, err := yaml.Marshal(value)
			if err != nil || strings.Contains(string(text)+string(other), "blue-horse") {
				t.Errorf("%v\n%s\n%s", err, text, other)
			}

			switch read := read.(type) {
			case *store.Link:
				if name == "link" && (read.Value("acl.sync.ms") != "5000" || read.Value("sasl.jaas.config") != "") {
					t.Errorf("the configs are %v", read.Configs)
				}
			case *store.Mirror:
				if got := read.Configs[0].Value.Reveal(); got != "[redacted]" {
					t.Errorf("the hidden value is %q", got)
				}
			}
		})
	}
}
