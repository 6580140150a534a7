package cli

import (
	"maps"
	"strings"
	"testing"
)

// aclResource is a ClusterLink that turns the sync of ACLs on. More configs or fields of its spec may follow.
const aclResource = `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: dr
spec:
  sourceKafkaCluster:
    clusterID: lkc-east01
    bootstrapEndpoint: east.example.com:9092
  destinationKafkaCluster:
    clusterID: lkc-west01
  configs:
    acl.filters: '` + aclFilters + `'
    acl.sync.enable: "true"
`

// fileTexts has the texts of files by their paths.
type fileTexts = map[string]string

func with(base, more fileTexts) fileTexts {
	all := maps.Clone(base)
	maps.Copy(all, more)
	return all
}

func wantSteps(t *testing.T, file string) {
	t.Helper()
	if code, out, notes := planOf(file); code != exitOK || !strings.Contains(out, "set acl.sync.enable to true") {
		t.Errorf("plan exits with %d, want 0 and a step:\n%s%s", code, out, notes)
	}
}

// wantStepsUnlessChanged plans for a file or folder of base, together with each of the other sets of files.
func wantStepsUnlessChanged(t *testing.T, file string, base fileTexts, changing, harmless map[string]fileTexts) {
	t.Helper()
	t.Run("alone", func(t *testing.T) {
		liveLink(t, maps.Clone(base))
		wantSteps(t, file)
	})
	for name, more := range changing {
		t.Run(name, func(t *testing.T) {
			liveLink(t, with(base, more))
			wantNoSteps(t, file)
		})
	}
	for name, more := range harmless {
		t.Run(name, func(t *testing.T) {
			liveLink(t, with(base, more))
			wantSteps(t, file)
		})
	}
}

func TestTemplateThatIsValidYAMLHasNoSteps(t *testing.T) {
	for name, text := range map[string]string{
		"condition of ytt":       aclResource + "    #@ if/end data.values.slow:\n    acl.sync.ms: \"9000\"\n",
		"value of ytt":           aclResource + "    acl.sync.ms: #@ data.values.interval\n",
		"around the document":    "#@ if data.values.dr:\n---\n" + aclResource + "---\n#@ end\n",
		"line ends of Windows":   strings.ReplaceAll("#@ if/end dr:\n---\n"+aclResource, "\n", "\r\n"),
		"later overlay":          aclResource + "---\nkind: Other\n#@overlay/match by=overlay.index(0)\n---\nspec: {}\n",
		"Helm around":            "{{- if .Values.dr }}\n---\n" + aclResource + "---\n{{- end }}\n",
		"Helm in comments":       aclResource + "    # {{- if .Values.slow }}\n    acl.sync.ms: \"9000\"\n    # {{- end }}\n",
		"Jinja in comments":      aclResource + "    #{% if slow %}\n    acl.sync.ms: \"9000\"\n    #{% endif %}\n",
		"resource in a text":     "kind: ConfigMap\ndata:\n  #@ if/end dr:\n  a: |" + strings.ReplaceAll("\n"+aclResource, "\n", "\n    "),
		"around a command":       strings.Replace(playbookWith(aclLines), "  - copy", "  #@ if/end acls:\n  - copy", 1),
		"ytt in a config's text": playbookWith("(@ if acls: @)\n" + aclLines + "(@ end @)\n"),
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, fileTexts{"link.yaml": parts.Replace(text)})
			wantNoSteps(t, "link.yaml")
			if code, out, _ := call("convert", "--to", "json", "link.yaml"); code != exitInvalid || out != "" {
				t.Errorf("convert exits with %d, want a refusal:\n%s", code, out)
			}
			if code, out, _ := call("check", "link.yaml"); code != exitOK {
				t.Errorf("check exits with %d, want 0:\n%s", code, out)
			}
		})
	}
}

func TestCheckJudgesTheLinesOfAYttTemplate(t *testing.T) {
	repository(t, fileTexts{"link.yaml": aclResource + "    #@ if slow:\n    acl.sync.ms: soon\n    #@ end\n"})
	if code, out, _ := call("check", "link.yaml"); code != exitInvalid || !strings.Contains(out, "acl.sync.ms") {
		t.Errorf("check exits with %d, want 1 and the wrong value:\n%s", code, out)
	}
}

func TestPlanOfAResourceBesideTemplates(t *testing.T) {
	wantStepsUnlessChanged(t, "link.yaml", fileTexts{"link.yaml": aclResource}, nil, map[string]fileTexts{
		"other comments":      {"link.yaml": "#@formatter:off\n# @param a\n## @section b\n" + aclResource},
		"template in a value": {"link.yaml": aclResource + "---\nkind: ConfigMap\ndata:\n  a: |\n    {{ range .Alerts }}\n    #@ end\n"},
	})
}

func TestCheckMissesNothingInTheOverrideOfAMirrorTopic(t *testing.T) {
	for status, want := range map[string]int{"PAUSED": exitOK, "PAUSE": exitInvalid} {
		repository(t, fileTexts{"override.tf": "resource \"confluent_kafka_mirror_topic\" \"a\" {\nstatus = \"" + status + "\"\n}\n"})
		if code, out, _ := call("check", "override.tf"); code != want {
			t.Errorf("check exits with %d for %s, want %d:\n%s", code, status, want, out)
		}
	}
}

const linkOverride = `{"resource": {"confluent_cluster_link": {"dr": {"config": {}}}}}`

func TestPlanOfAModuleWithOverrideFiles(t *testing.T) {
	for _, file := range []string{"tf/main.tf", "tf"} {
		wantStepsUnlessChanged(t, file, fileTexts{"tf/main.tf": "locals {\nc = " + aclMap + "\n}\n" + moduleWith("local.c")}, map[string]fileTexts{
			"JSON":           {"tf/override.tf.json": linkOverride},
			"JSON of lists":  {"tf/a_override.tofu.json": `{"resource": [{"confluent_cluster_link": [{"dr": [{"config": {}}]}]}]}`},
			"local in JSON":  {"tf/a_override.tf.json": "\ufeff" + `{"locals": [{"c": {}}]}`},
			"OpenTofu":       {"tf/override.tofu": "locals {\nc = {}\n}\n"},
			"malformed":      {"tf/override.tf": "{{ overrides }}\n"},
			"malformed JSON": {"tf/override.tf.json": `{"locals": `},
			"no text":        {"tf/override.tf": "\x00\xc3\x28"},
			"too long":       {"tf/override.tf": strings.Repeat("#\n", 1<<20)},
		}, map[string]fileTexts{
			"backend":         {"tf/backend_override.tf": "terraform {\nbackend \"local\" {}\n}\n"},
			"backend in JSON": {"tf/backend_override.tf.json": `{"terraform": {"backend": {"local": {}}}}`},
			"other local":     {"tf/override.tf.json": `{"locals": {"d": 1}}`},
			"blank":           {"tf/override.tf": "\n"},
			"hidden":          {"tf/.#a_override.tf": "{{"},
		})
	}
}

func TestCheckNamesAnOverrideFileThatItCannotRead(t *testing.T) {
	repository(t, fileTexts{"main.tf": moduleWith(aclMap), "override.tf": "locals {"})
	if _, out, _ := call("check", "main.tf"); !strings.Contains(out, "override.tf can't be read") {
		t.Errorf("want the name of the file:\n%s", out)
	}
}

func TestConvertNamesAFileThatMayChangeTheDefinition(t *testing.T) {
	repository(t, fileTexts{"main.tf": moduleWith(aclMap), "override.tf.json": linkOverride})
	if _, _, notes := call("convert", "--to", "json", "main.tf"); !strings.Contains(notes, "override.tf.json may change the definition") {
		t.Errorf("want the name of the file:\n%s", notes)
	}
}

func TestPlanOfAModuleInJSON(t *testing.T) {
	module := `{"resource": {"confluent_cluster_link": {"dr": {"link_name": "dr", "destination_kafka_cluster": {"id": "lkc-west01"},
		"source_kafka_cluster": {"id": "lkc-east01", "bootstrap_endpoint": "${var.bootstrap}"},
		"config": {"acl.sync.enable": "true", "acl.filters": "` + strings.ReplaceAll(aclFilters, `"`, `\"`) + `"}}}}}`
	wantStepsUnlessChanged(t, "main.tf.json", fileTexts{"main.tf.json": module}, map[string]fileTexts{
		"JSON": {"override.tf.json": linkOverride},
		"HCL":  {"override.tf": "resource \"confluent_cluster_link\" \"dr\" {\n config = {}\n}\n"},
	}, nil)
}

func TestPlanOfAnOverriddenCall(t *testing.T) {
	wantStepsUnlessChanged(t, "tf", fileTexts{"tf/main.tf": "module \"l\" {\nsource = \"./m\"\n}\n", "tf/m/main.tf": moduleWith(aclMap)}, map[string]fileTexts{
		"source":    {"tf/override.tf": "module \"l\" {\nsource = \"./other\"\n}\n"},
		"count":     {"tf/override.tf.json": `{"module": {"l": {"count": 0}}}`},
		"malformed": {"tf/override.tf": "module {"},
	}, nil)
}

func TestPlanOfAResourceInTerraform(t *testing.T) {
	manifest := func(configs string) fileTexts {
		return fileTexts{"main.tf": `resource "kubernetes_manifest" "dr" {
  manifest = {
    apiVersion = "platform.confluent.io/v1beta1", kind = "ClusterLink", metadata = { name = "dr" }
    spec = {
      sourceKafkaCluster      = { clusterID = "lkc-east01", bootstrapEndpoint = var.bootstrap }
      destinationKafkaCluster = { clusterID = "lkc-west01" }
      configs                 = ` + configs + "\n}\n}\n}\n"}
	}
	wantStepsUnlessChanged(t, "main.tf", manifest(aclMap), map[string]fileTexts{
		"merge":    manifest("merge(" + aclMap + ", var.more)"),
		"variable": manifest("var.configs"),
		"override": {"override.tf.json": `{"resource": {"kubernetes_manifest": {"dr": {}}}}`},
	}, nil)
}

func TestPlanOfAConfigFileOnTheDisk(t *testing.T) {
	script := func(commands string) fileTexts { return fileTexts{"run": parts.Replace(commands + "CREATE FILE\n")} }
	wantStepsUnlessChanged(t, "run", with(script(""), fileTexts{"link.config": aclLines}), map[string]fileTexts{
		"given to a function": script("off() { echo acl.sync.enable=false >> \"$1\"; }\noff link.config\n"),
		"sed in a function":   script("off() { local f=$1; sed -i s/true/false/ \"$f\"; }\noff link.config\n"),
		"sed after a program": script("./tune link.config\nsed -i s/true/false/ link.config\n"),
		"sed of make":         script("link:\n\t@sed -i s/true/false/ link.config\n\t"),
		"perl":                script("perl -pi -e s/true/false/ link.config\n"),
		"variable of make":    script("CFG = link.config\n$(CFG):\n\tenvsubst < in > $@\nlink: $(CFG)\n\t"),
		"target of make":      script("link.config: prod.env\n\tenvsubst < in > $@\nlink: link.config\n\t"),
		"pattern of make":     script("%.config: %.in\n\tenvsubst < $< > $@\nlink: link.config\n\t"),
	}, map[string]fileTexts{
		"shown":             script("cat link.config\ngrep acl link.config\nsha256sum link.config\ngit diff link.config\n"),
		"checked":           script("linkctl check link.config\nkafka-topics --list --command-config link.config\n"),
		"edited afterwards": {"run": parts.Replace("CREATE FILE\nshred link.config\n")},
		"prerequisite":      script("link: link.config\n\t"),
	})
}

func TestPlanOfAConfigFileThatAnsibleChanges(t *testing.T) {
	playbook := func(task string) fileTexts {
		return fileTexts{"link.config": aclLines, "play.yml": parts.Replace("- tasks:\n  - " + task + "\n  - command: CREATE FILE\n")}
	}
	wantStepsUnlessChanged(t, "play.yml", playbook("copy: {src: link.config, dest: link.config}"), map[string]fileTexts{
		"lineinfile": playbook("ansible.builtin.lineinfile: {path: link.config, line: acl.sync.enable=false}"),
		"template":   playbook("template: {src: link.j2, dest: link.config}"),
	}, nil)
}

func TestPlanWarnsOfAResourceInAConditionalTask(t *testing.T) {
	for field, warns := range map[string]bool{"when": true, "name": false} {
		liveLink(t, fileTexts{"play.yml": "- " + field + ": cutover\n  k8s:\n    definition:" + strings.ReplaceAll("\n"+aclResource, "\n", "\n      ")})
		if _, out, notes := planOf("play.yml"); strings.Contains(notes, "only under a condition") != warns {
			t.Errorf("want a warning with %s: %t\n%s%s", field, warns, out, notes)
		}
	}
}

func TestMirrorTopicThatMayBeChangedHasNoSteps(t *testing.T) {
	resource := func(status string) string {
		return "resource \"confluent_kafka_mirror_topic\" \"a\" {\nsource_kafka_topic {\ntopic_name = \"old\"\n}\n" +
			"cluster_link {\nlink_name = \"dr\"\n}\nkafka_cluster {\nid = \"lkc-west01\"\n}\nstatus = " + status + "\n}\n"
	}
	const topic, state = aclResource + "  mirrorTopics:\n  - name: old\n", "    state: FAILOVER\n"
	for name, c := range map[string]struct {
		file, command string
		base, change  fileTexts
	}{
		"ytt": {"a.yaml", "mirror failover", fileTexts{"a.yaml": topic + state}, fileTexts{"a.yaml": topic + "    #@ if/end disaster:\n" + state}},
		"override": {
			"a.tf", "mirror failover",
			fileTexts{"a.tf": resource(`"FAILED_OVER"`)},
			fileTexts{"override.tf": "resource \"confluent_kafka_mirror_topic\" \"a\" {\nstatus = \"ACTIVE\"\n}\n"},
		},
		"script": {"a.sh", "mirror create", fileTexts{"a.sh": mirrorCommand}, fileTexts{"a.sh": "{% if orders %}\n" + mirrorCommand + "\n{% endif %}\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.base["old.json"] = `[{"link_name":"dr","mirror_topic_name":"old","source_topic_name":"old","mirror_status":"ACTIVE"}]`
			args := strings.Fields("plan --format commands --cluster lkc-west01 now.json old.json --to " + c.file)

			liveLink(t, c.base)
			if _, out, notes := call(args...); !strings.Contains(out, c.command) {
				t.Fatalf("the plain definition has no step:\n%s%s", out, notes)
			}
			liveLink(t, with(c.base, c.change))
			if code, out, notes := call(args...); code != exitInvalid || strings.Contains(out, c.command) {
				t.Errorf("plan exits with %d, want 1 and no step:\n%s%s", code, out, notes)
			}
		})
	}
}
