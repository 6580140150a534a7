package reader

import (
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
)

// Modules in each other are read as deep as JSON may be.
func TestPlanModules(t *testing.T) {
	for _, depth := range []int{1, 4000} {
		data := `{"planned_values":{"root_module":` + strings.Repeat(`{"child_modules":[`, depth) +
			`{"resources":[{"type":"confluent_cluster_link","values":{"link_name":"west"}}]}` + strings.Repeat("]}", depth) + "}}"
		i := ReadFile("f.json", []byte(data), Terraform).Links()[0]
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
		if i := ReadFile("f.json", []byte(data), Terraform).Links()[0]; !strings.HasSuffix(i.Name, want) || len(i.Name) > maxAddress+len("${}") {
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
		for _, f := range ReadFile("f.json", []byte(data), Terraform).Links()[0].Findings {
			if f.Code == codes.FixedByTool {
				got += f.Key
			}
		}
		if got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestPlanLooksUpAnUnknownConfigInItsModule(t *testing.T) {
	const (
		omits         = `{"type":"confluent_cluster_link","name":"l","expressions":{}}`
		sets          = `{"type":"confluent_cluster_link","name":"l","expressions":{"config":{}}}`
		data          = `{"mode":"data","type":"confluent_cluster_link","name":"l"}`
		inner         = `{"resources":[` + sets + `,` + data + `],"module_calls":{"module":{"module":{"resources":[` + omits + `]}}}}`
		configuration = `{"root_module":{"resources":[` + omits + `],"module_calls":{"a":{"module":` + inner + `}}}}`
		created       = `"actions":["create"],"before":null`
	)
	for _, c := range []struct{ name, module, change, wantUnknown string }{
		{"omitted", "", created, ""},
		{"set in a module", "module.a.", created, "*"},
		{"omitted in a nested module", "module.a[0].module.module[1].", created, ""},
		{"a key that looks like a module", `module.a["x\"].module.module[\"y"].`, created, "*"},
		{"a module that is not shown", "module.b.", created, "*"},
		{"replaced", "", `"actions":["delete","create"],"before":{}`, ""},
		{"updated", "", `"actions":["update"],"before":{}`, "*"},
	} {
		t.Run(c.name, func(t *testing.T) {
			plan := `{"resource_changes":[{"type":"confluent_cluster_link","address":` + strconv.Quote(c.module+"confluent_cluster_link.l") +
				`,"change":{` + c.change + `,"after":{"link_name":"dr"},"after_unknown":{"config":true}}}],"configuration":` + configuration + `}`
			if i := ReadFile("f.json", []byte(plan), Terraform).Links()[0]; i.Name != "dr" || i.Unknown() != c.wantUnknown {
				t.Errorf("link %q has the unknown configs %q, want dr and %q", i.Name, i.Unknown(), c.wantUnknown)
			}
		})
	}
}

func FuzzResourceAddress(f *testing.F) {
	f.Add(`x"].module.a["y`)
	inner := &configuredModule{setFields: map[string][]string{"t.n": {"config"}}}
	root := &configuredModule{calls: map[string]*configuredModule{"a": inner}}
	f.Fuzz(func(t *testing.T, key string) {
		root.fieldsSetBy(key)
		address := "module.a[" + strconv.Quote(key) + "].t.n[" + strconv.Quote(key) + "]"
		if fields, _ := root.fieldsSetBy(address); len(fields) != 1 {
			t.Errorf("%s sets %q, want config", address, fields)
		}
	})
}

func TestPlanKnowsAnEmptyConstant(t *testing.T) {
	for expression, wantUnknown := range map[string]string{
		`{"constant_value":{}}`:                  "",
		`{"constant_value":null}`:                "",
		`{"constant_value":{"acl.sync.ms":"5"}}`: "*",
		`{"references":["var.config"]}`:          "*",
	} {
		t.Run(expression, func(t *testing.T) {
			plan := `{"resource_changes":[{"type":"confluent_cluster_link","address":"confluent_cluster_link.l",` +
				`"change":{"actions":["create"],"after":{"link_name":"dr"},"after_unknown":{"config":true}}}],` +
				`"configuration":{"root_module":{"resources":[{"type":"confluent_cluster_link","name":"l","expressions":{"config":` + expression + `}}]}}}`
			if i := ReadFile("f.json", []byte(plan), Terraform).Links()[0]; i.Name != "dr" || i.Unknown() != wantUnknown {
				t.Errorf("link %q has the unknown configs %q, want dr and %q", i.Name, i.Unknown(), wantUnknown)
			}
		})
	}
}
