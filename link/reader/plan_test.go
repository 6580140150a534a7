package reader

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
)

// Modules in each other are read as deep as JSON may be.
func TestPlanModules(t *testing.T) {
	for _, depth := range []int{1, 4000} {
		data := `{"planned_values":{"root_module":` + strings.Repeat(`{"child_modules":[`, depth) +
			`{"resources":[{"type":"confluent_cluster_link","values":{"link_name":"west"}}]}` + strings.Repeat("]}", depth) + "}}"
		i := Read("f.json", []byte(data), Terraform)[0]
		if i.Name != "west" {
			t.Errorf("%d deep: %s", depth, brief(&i))
		}
	}
}

// What is known only after a plan is applied has a placeholder of a bounded length.
func TestPlanAddresses(t *testing.T) {
	for length, want := range map[int]string{
		maxAddress - len(".link_name"):     ".link_name}",
		maxAddress - len(".link_name") + 1: "a}",
		maxAddress + 1:                     "a}",
	} {
		data := `{"resource_changes":[{"type":"confluent_cluster_link","address":"` + strings.Repeat("a", length) + `","change":{"after":{},"after_unknown":{"link_name":true}}}]}`
		if i := Read("f.json", []byte(data), Terraform)[0]; !strings.HasSuffix(i.Name, want) || len(i.Name) > maxAddress+len("${}") {
			t.Errorf("%d bytes: %d bytes, %s", length, len(i.Name), i.Name)
		}
	}
}

// A plan can delete an object, create it again, or forget it.
func TestPlanDeletes(t *testing.T) {
	const link, mirror = "confluent_cluster_link", "confluent_kafka_mirror_topic"
	for _, tc := range []struct{ kind, actions, after, want string }{
		{link, `"delete"`, "null", "deleteKafkaLink plan-deletes-link"},
		{link, `"forget"`, "null", ""},
		{link, `"delete","create"`, "{}", "plan-deletes-link"},
		{link, `"create","delete"`, "{}", "plan-deletes-link"},
		{link, `"update"`, "{}", ""},
		{mirror, `"delete","create"`, "{}", "deleteKafkaTopic createKafkaMirrorTopic"},
		{mirror, `"forget"`, "null", ""},
	} {
		f := ReadFile("f.json", []byte(`{"resource_changes":[{"type":"`+tc.kind+`","change":{"actions":[`+tc.actions+`],"before":{},"after":`+tc.after+`}}]}`), Terraform)
		var got []string
		for _, o := range f.Operations {
			got = append(got, string(o.Name))
			for _, f := range o.Findings {
				got = append(got, string(f.Code))
			}
		}
		for _, i := range f.Items {
			for _, f := range i.Findings {
				if f.Code == codes.LinkDeleted {
					got = append(got, string(f.Code))
				}
			}
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s %s: %q, want %q", tc.kind, tc.actions, got, tc.want)
		}
	}
}

// A plan may change what the provider then refuses to change; of a link that is made anew it
// may change all.
func TestPlanRefused(t *testing.T) {
	const config = `{"config":{"acl.sync.ms":"6000","request.timeout.ms":"30000"}}`
	for name, tc := range map[string]struct{ action, after, want string }{
		"refused":   {"update", strings.Replace(config, "30000", "5000", 1), "request.timeout.ms"},
		"changed":   {"update", strings.Replace(config, "6000", "7000", 1), ""},
		"made anew": {"delete", strings.Replace(config, "30000", "5000", 1), ""},
	} {
		data := `{"resource_changes":[{"type":"confluent_cluster_link","change":{"actions":["` + tc.action + `"],"before":` + config + `,"after":` + tc.after + `}}]}`
		got := ""
		for _, f := range Read("f.json", []byte(data), Terraform)[0].Findings {
			if f.Code == codes.FixedByTool {
				got += f.Key
			}
		}
		if got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}
