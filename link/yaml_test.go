package link_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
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
		"mirrors": {&link.AlterMirrorsRequest{Names: []string{"orders", "true", "2024-01-01"}}, `{"mirror_topic_names":["orders","true","2024-01-01"]}`},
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

func TestYAMLChangesNoText(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		into any
	}{
		"a date as a password": {"configs: [{name: ssl.key.password, value: 2024-01-01}]", &link.CreateRequest{}},
		"a time as a value":    {"data: [{name: mirror.start.offset.spec, value: 2024-01-01 08:00:00}]", &link.AlterConfigsRequest{}},
		"a date as a topic":    {"mirror_topic_names: [orders, 2024-01-01]", &link.AlterMirrorsRequest{}},
		"binary data":          {"source_topic_name: !!binary /w==", &link.CreateMirrorRequest{}},
	} {
		t.Run(name, func(t *testing.T) {
			if err := yaml.Unmarshal([]byte(c.text), c.into); err == nil || !strings.Contains(err.Error(), "in quotes") {
				t.Errorf("%v, and the request is %v", err, c.into)
			}
		})
	}
}

func TestSecretInAnotherValue(t *testing.T) {
	const endpoint = "sasl.oauthbearer.token.endpoint.url"
	for name, c := range map[string]struct {
		key, value string
		hidden     bool
	}{
		"a query":          {endpoint, "https://blue-horse.example.com/t?scope=a&Client_Secret=b", true},
		"the next line":    {"security.protocol", "SSL\nssl.key.password = blue-horse", true},
		"a login":          {"sasl.mechanism", `PlainLoginModule required username="ann" password="blue-horse";`, true},
		"a key for a path": {"ssl.keystore.location", "-----BEGIN PRIVATE KEY-----\nblue-horse", true},
		"another query":    {endpoint, "https://blue-horse.example.com/token?scope=secret", false},
	} {
		t.Run(name, func(t *testing.T) {
			request := link.NewCreateRequest(c.key, c.value)
			asJSON, err := json.Marshal(request.Configs)
			if err != nil {
				t.Fatal(err)
			}
			asYAML, err := yaml.Marshal(request)
			if err != nil {
				t.Fatal(err)
			}

			for _, text := range []string{string(asJSON), string(asYAML), fmt.Sprint(request.Configs)} {
				if strings.Contains(text, "blue-horse") == c.hidden {
					t.Errorf("it is written as %s", text)
				}
			}
		})
	}
}
