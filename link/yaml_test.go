package link_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestYAML(t *testing.T) {
	create := link.NewCreateRequest("acl.sync.ms", "5000", "sasl.jaas.config", "blue-horse")
	create.SourceClusterID = "west"
	for name, c := range map[string]struct {
		request any
		want    string
	}{
		"create":  {create, `{"configs":[{"name":"acl.sync.ms","value":"5000"},{"name":"sasl.jaas.config","value":"[redacted]"}],"source_cluster_id":"west"}`},
		"alter":   {link.NewAlterConfigsRequest(link.DeleteConfig("acl.sync.ms")), `{"data":[{"name":"acl.sync.ms","operation":"DELETE","value":null}]}`},
		"mirror":  {&link.CreateMirrorRequest{SourceTopicName: "orders", ReplicationFactor: 3}, `{"replication_factor":3,"source_topic_name":"orders"}`},
		"mirrors": {&link.AlterMirrorsRequest{Names: []string{"orders", "true"}}, `{"mirror_topic_names":["orders","true"]}`},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := yaml.Marshal(reflect.ValueOf(c.request).Elem().Interface())
			if err != nil {
				t.Fatal(err)
			}
			var members any
			if err := yaml.Unmarshal(text, &members); err != nil {
				t.Fatal(err)
			}
			if got, err := json.Marshal(members); err != nil || string(got) != c.want {
				t.Errorf("the YAML is %s, %v", got, err)
			}

			read := reflect.New(reflect.TypeOf(c.request).Elem()).Interface()
			if err := yaml.Unmarshal(text, read); err != nil {
				t.Fatal(err)
			}
			want, _ := json.Marshal(c.request)
			if got, err := json.Marshal(read); err != nil || string(got) != string(want) {
				t.Errorf("it is read as %s, %v", got, err)
			}
		})
	}
}

// Older YAML libraries return maps whose keys can have any type.
func TestYAMLWithOtherMaps(t *testing.T) {
	var r link.CreateRequest
	err := r.UnmarshalYAML(func(into any) error {
		*into.(*any) = map[any]any{"configs": []any{map[any]any{"name": "acl.sync.ms", "value": "5000"}}}
		return nil
	})
	if value, _ := r.Value("acl.sync.ms"); err != nil || value != "5000" {
		t.Errorf("%v, %v", r.Configs, err)
	}
}
