package validate_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestLiteralAlterLetsNoUncheckedChangePass(t *testing.T) {
	current := &validate.Current{Configs: link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", "east.example.com:9092").Configs}
	for changes, want := range map[string]link.Pointer{
		`{"name": "link.mode", "value": "SOURCE", "operation": "UPDATE"}`:            "/data/0/operation",
		`{"name": "link.mode", "value": "SOURCE", "operation": "ſet"}`:               "/data/0/operation",
		`{"name": "sasl.jaas.config", "value": "[redacted]", "operation": "UPDATE"}`: "/data/0/operation",
		`{"name": "acl.sync.ms", "value": "6000", "operation": "${OP}"}`:             "/data/0/operation",
		`{"name": "link_name", "value": "x", "operation": " SET"}`:                   "/data/0/operation",
		`{"name": "link.mode"}`: "/data/0/name",
		`{"name": "link.mode", "value": null, "operation": "set"}`:          "/data/0/name",
		`{"name": "acl.sync.ms"}, {"name": "acl.sync.ms", "value": "6000"}`: "/data/0/name",
		`{"name": "acl.sync.ms", "value": "6000", "operation": "set"}`:      "",
		`{"name": "acl.sync.ms", "operation": "Delete"}`:                    "",
	} {
		request := link.DecodeAlterConfigsRequest([]byte(`{"data": [` + changes + `]}`))
		err := validate.Alter(current, request, &validate.Options{Literal: true}).Err()
		if want == "" && err != nil || want != "" && !errors.Is(err, &validate.Problem{Code: "change-undefined-in-request", Pointer: want}) {
			t.Errorf("%s has the error %v, want one at %q", changes, err, want)
		}
		if err := validate.Alter(current, request, &validate.Options{Template: true}).Err(); err != nil {
			t.Errorf("%s has an error as a template: %v", changes, err)
		}
	}
}

func TestApplyChanges(t *testing.T) {
	const all = "a=1 acl.sync.enable=TRUE acl.filters=f a=2"
	show := func(configs []link.Config) string {
		var words []string
		for _, c := range configs {
			words = append(words, c.Name+"="+c.Value.Reveal())
		}
		return strings.Join(words, " ")
	}
	for changes, want := range map[string]string{
		`{"name": "a", "value": "3"}`:                                       "a=3 acl.sync.enable=TRUE acl.filters=f",
		`{"name": "a", "operation": "delete"}`:                              "acl.sync.enable=TRUE acl.filters=f",
		`{"name": "b", "value": "1"}, {"name": "b", "value": "2"}`:          all + " b=2",
		`{"name": "acl.sync.enable", "operation": "DELETE"}`:                "a=1 a=2",
		`{"name": "acl.sync.enable", "value": "false"}`:                     "a=1 acl.sync.enable=false a=2",
		`{"name": "acl.sync.enable", "value": "${file:/etc/link:sync}"}`:    "a=1 acl.sync.enable=${file:/etc/link:sync} acl.filters=f a=2",
		`{"name": "link.prefix", "value": "x"}`:                             all,
		`{"name": "a", "value": "3", "operation": "UPDATE"}, {"name": "a"}`: all,

		`{"name": "acl.filters", "value": "g"}, {"name": "acl.sync.enable", "value": "false"}`: "a=1 acl.sync.enable=false acl.filters=g a=2",
	} {
		configs := link.NewCreateRequest("a", "1", "acl.sync.enable", "TRUE", "acl.filters", "f", "a", "2").Configs
		request := link.DecodeAlterConfigsRequest([]byte(`{"data": [` + changes + `]}`))
		if got := show(validate.ApplyChanges(configs, request.Changes)); got != want || show(configs) != all {
			t.Errorf("%s gives %q, want %q; the argument is now %q", changes, got, want, show(configs))
		}
	}
}

func TestListConfigs(t *testing.T) {
	request := link.NewCreateRequest("cluster.link.prefix", "east.", "sasl.jaas.config", "secret", "own=secret", "secret", "acl.sync.enable", "true", "acl.sync.enable")
	list := validate.ListConfigs(request.Configs, link.Edition{})
	for name, want := range map[string]struct {
		value     *string
		isDefault bool
	}{
		"cluster.link.prefix": {new("east."), false},
		"sasl.jaas.config":    {nil, false},
		"own=[redacted]":      {nil, false},
		"acl.sync.enable":     {new("false"), true},
	} {
		i := slices.IndexFunc(list, func(d link.LinkConfigData) bool { return d.Name == name })
		if i < 0 {
			t.Fatalf("%s is not listed", name)
		}
		if got := &list[i]; !reflect.DeepEqual(got.Value, want.value) || got.IsDefault != want.isDefault {
			t.Errorf("%s is listed wrongly: %s", name, got.AppendJSON(nil))
		}
	}
}

func TestStoredConfigsAreReconciledInOnePass(t *testing.T) {
	changesTo := func(wanted *link.CreateRequest, configs []link.Config) []link.ConfigChange {
		return validate.Compare(validate.ListConfigs(configs, link.Edition{}), wanted, &validate.CompareOptions{Literal: true}).Changes()
	}
	changed := 0
	for seed := range 40 {
		stored, wanted := linktest.CreateRequest().Example(seed), linktest.CreateRequest().Example(100+seed)
		if changes := changesTo(stored, stored.Configs); len(changes) > 0 {
			t.Errorf("seed %d: a link differs from its own request by %v", seed, changes)
		}

		changes := changesTo(wanted, stored.Configs)
		changed += len(changes)
		if left := changesTo(wanted, validate.ApplyChanges(stored.Configs, changes)); len(left) > 0 {
			t.Errorf("seed %d: after %v, the changes %v are left", seed, changes, left)
		}
	}
	if changed == 0 {
		t.Error("no pair of requests differs")
	}
}
