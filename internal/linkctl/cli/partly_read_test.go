package cli

import (
	"strings"
	"testing"
)

const (
	mirrorCommand = "confluent kafka mirror create orders --link dr --cluster lkc-west01"
	aclFilters    = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
	// aclLines turn the sync of ACLs on. They are valid, so that nothing else keeps a plan from setting them.
	aclLines = "acl.sync.enable=true\nacl.filters=" + aclFilters + "\n"
	aclMap   = `{"acl.sync.enable" = "true", "acl.filters" = jsonencode(` + aclFilters + `)}`
)

// moduleWith returns a Terraform module whose link has an expression as its config.
func moduleWith(config string) string {
	return `resource "confluent_cluster_link" "dr" {
  link_name = "dr"
  source_kafka_cluster {
    id                 = "lkc-east01"
    bootstrap_endpoint = var.bootstrap
  }
  destination_kafka_cluster {
    id = "lkc-west01"
  }
  config = ` + config + "\n}\n"
}

// scriptWith returns a script that creates a link from a here-document.
func scriptWith(lines string) string { return "cat > link.config <<E\n" + lines + "E\nCREATE FILE\n" }

// playbookWith returns a playbook that writes a config file, and creates a link from it.
func playbookWith(lines string) string {
	return "- tasks:\n  - copy:\n      dest: link.config\n      content: |" + strings.ReplaceAll("\n"+lines, "\n", "\n        ") + "\n  - command: CREATE FILE\n"
}

// liveLink writes files, beside the listings of the link dr with an ACTIVE topic and without ACL sync, and a script that
// creates another mirror topic.
func liveLink(t *testing.T, files map[string]string) {
	t.Helper()
	files["now.json"] = listedLink + `[{"link_name":"dr","mirror_topic_name":"users","mirror_status":"ACTIVE"}]`
	files["dr.json"] = strings.TrimSuffix(listedConfigs, "]") +
		`,{"config_name":"acl.filters","config_value":"","read_only":false,"sensitive":false,"source":"DEFAULT_CONFIG","synonyms":[]}]`
	files["topic.sh"] = mirrorCommand
	repository(t, files)
}

// wantNoSteps checks that plan and doctor fail for a file, and neither set a config nor create the mirror topic.
func wantNoSteps(t *testing.T, file string) {
	t.Helper()
	for command, flag := range map[string]string{"plan": "--to", "doctor": "--wanted"} {
		for _, more := range []string{"dr.json", "dr.json --link dr", ""} {
			if command == "doctor" && strings.Contains(more, "--link") {
				continue
			}
			code, out, notes := call(append([]string{command, flag, file, flag, "topic.sh", "--cluster", "lkc-west01", "now.json"}, strings.Fields(more)...)...)
			hasStep := strings.Contains(out, "set acl.") || strings.Contains(out, "create the mirror topic")
			if code != exitInvalid || hasStep || !strings.Contains(out+notes, "was not read") {
				t.Errorf("%s with %q exits with %d, want 1 and no step:\n%s%s", command, more, code, out, notes)
			}
		}
	}
}

func TestPartlyReadDefinitionHasNoSteps(t *testing.T) {
	for name, text := range map[string]string{
		"main.tf: overrides":                 moduleWith("merge(" + aclMap + ", var.overrides)"),
		"main.tf: unknown first":             moduleWith("merge(var.defaults, " + aclMap + ")"),
		"main.tf: condition":                 moduleWith("merge(" + aclMap + `, var.prod ? {"acl.sync.enable" = "false"} : {})`),
		"main.tf: directive":                 "resource \"null_resource\" \"a\" {\nprovisioner \"local-exec\" {\ncommand = <<T\n" + scriptWith(aclLines+"%{ if var.off }\nacl.sync.enable=false\n%{ endif }\n") + "T\n}\n}\n",
		"variable":                           scriptWith(aclLines + "$EXTRA_CONFIG\n"),
		"substitution":                       scriptWith(aclLines + "$(if TEST; then\n  echo acl.sync.enable=false\nfi)\n"),
		"more flags":                         strings.Replace(scriptWith(aclLines), "FILE", `FILE "$@"`, 1),
		"optional line":                      strings.Replace(scriptWith(aclLines), "CREATE", "TEST && echo acl.sync.enable=false >> link.config\nCREATE", 1),
		"copy of an open file":               "cat > a <<E\n" + aclLines + "E\nTEST && echo acl.sync.enable=false >> a\ncp a link.config\nCREATE FILE",
		"open file in one of two containers": "cat > a <<E\n" + aclLines + "E\nTEST && cat more >> a\nBASE\ndocker cp a west:/c\ndocker cp link.config east:/c\ndocker exec west CREATE --config /c",
		"edited below a function":            "BASE\nmk() { CREATE FILE; }\nTEST && sed -i s/a/b/ link.config\nmk",
		"replaced by a call":                 "w() { BASE; }\nBASE\nACLS\nw\nCREATE FILE",
		"appended before the call":           "BASE\nmk() { CREATE FILE; }\nACLS\nmk",
		"appended for the next round":        "BASE\nwhile TEST; do CREATE FILE && break; ACLS; done",
		"variable among pairs":               `CREATE --config "acl.sync.ms=9000,$MORE"`,
		"downloaded":                         "BASE\ncurl -fsSLo link.config \"$URL\"\nCREATE FILE",
		"directive around a command":         "BASE\n{% if sync %}\nACLS\n{% endif %}\nCREATE FILE",
		"directive around a flag":            "CREATE \\\n{% if sync %}\n --config acl.sync.enable=true \\\n{% endif %}\n --no-validate",
		"directive in a body": "cat <<E | curl --json @- 'https://west/kafka/v3/clusters/lkc-west01/links?link_name=dr'\n" +
			"{\"source_cluster_id\":\"lkc-east01\",\"configs\":[\n{% if sync %}\n{\"name\":\"acl.sync.enable\",\"value\":\"true\"}\n{% endif %}\n]}\nE\n",
		"play.yml: lineinfile":        strings.Replace(playbookWith(aclLines), "  - command", "  - lineinfile: {path: link.config, line: acl.sync.enable=false}\n  - command", 1),
		"dr.properties: long comment": "{#\n" + aclLines + "#}\n",
		"dr.properties: expression":   aclLines + "{{ extra_configs }}\n",
		"dr.properties: in a line":    aclLines + "acl.sync.ms={% if a %}5000{% else %}9000{% endif %}\n",
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, map[string]string{fileOf(name): parts.Replace(text)})
			wantNoSteps(t, fileOf(name))
			if code, out, _ := call("convert", "--to", "json", fileOf(name)); code != exitInvalid || out != "" {
				t.Errorf("convert exits with %d, want a refusal:\n%s", code, out)
			}
		})
	}
}

func TestUpdatedLinkHasNoSteps(t *testing.T) {
	const update = "confluent kafka link configuration update "
	for name, c := range map[string]struct {
		command  string
		hasSteps bool
	}{
		"another value":    {command: update + "dr --cluster lkc-west01 --config acl.sync.enable=false"},
		"another config":   {command: update + "dr --cluster lkc-west01 --config mirror.start.offset.spec=latest"},
		"an unread file":   {command: update + "dr --config missing.config"},
		"an optional line": {command: "TEST && echo acl.sync.enable=false >> link.config\n" + update + "dr --config link.config"},
		"an unknown link":  {command: update + `"$LINK" --config acl.sync.enable=false`},
		"a reset":          {command: "curl -X DELETE https://west/kafka/v3/clusters/lkc-west01/links/dr/configs/acl.sync.enable"},
		"the same file":    {command: update + "dr --cluster lkc-west01 --config link.config", hasSteps: true},
		"another link":     {command: update + "other --cluster lkc-west01 --config acl.sync.enable=false", hasSteps: true},
		"the other half":   {command: update + "dr --cluster lkc-east01 --config acl.sync.enable=false", hasSteps: true},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, map[string]string{"link.sh": parts.Replace(scriptWith(aclLines) + c.command + "\n")})
			if !c.hasSteps {
				wantNoSteps(t, "link.sh")
				return
			}
			if _, out, notes := call("plan", "--to", "link.sh", "--cluster", "lkc-west01", "now.json", "dr.json"); !strings.Contains(out, "set acl.") {
				t.Errorf("the plan sets no config:\n%s%s", out, notes)
			}
		})
	}
}

func TestConfigWithAnUnknownNameHasNoSteps(t *testing.T) {
	liveLink(t, map[string]string{"main.tf": moduleWith(`{"acl.sync.ms" = "9000", (var.name) = "5000"}`)})
	wantNoSteps(t, "main.tf")
}

func TestOverriddenResourceHasNoSteps(t *testing.T) {
	liveLink(t, map[string]string{"main.tf": moduleWith(aclMap), "override.tf": "resource \"confluent_cluster_link\" \"dr\" {\n config = {}\n}\n"})
	wantNoSteps(t, "main.tf")
}

func TestPartlyReadHalfKeepsOnlyItsOwnTopicsFromBeingCreated(t *testing.T) {
	for cluster, isCreated := range map[string]bool{"lkc-west01": false, `"$CLUSTER"`: false, "lkc-east01": true} {
		t.Run(cluster, func(t *testing.T) {
			liveLink(t, map[string]string{"link.sh": "confluent kafka link create dr --config missing.config --cluster " + cluster})
			_, out, notes := call("plan", "--to", "link.sh", "--to", "topic.sh", "--cluster", "lkc-west01", "now.json")
			if strings.Contains(out, "create the mirror topic") != isCreated {
				t.Errorf("want a step for the mirror topic: %t, got:\n%s%s", isCreated, out, notes)
			}
		})
	}
}

func TestPartlyReadLinkKeepsTheVerbsOfItsTopics(t *testing.T) {
	liveLink(t, map[string]string{
		"main.tf": moduleWith("var.config") + `resource "confluent_kafka_mirror_topic" "orders" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west01" }
  status = "PAUSED"
}`,
		"topics.json": `{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}`,
	})
	code, out, notes := call("plan", "--to", "main.tf", "--cluster", "lkc-west01", "now.json", "topics.json")
	if code != exitInvalid || !strings.Contains(out, "pause") {
		t.Errorf("plan exits with %d, want 1 and a pause:\n%s%s", code, out, notes)
	}
}

func TestWhollyReadDefinitionHasItsSteps(t *testing.T) {
	for name, text := range map[string]string{
		"main.tf: known merge":   moduleWith("merge({}, " + aclMap + ")"),
		"here-document":          scriptWith(aclLines),
		"calls in order":         "w() {\ncat > link.config <<E\n" + aclLines + "E\n}\nmk() { CREATE FILE; }\nmain() { w; mk; }\nmain",
		"formats of tools":       "curl -w '%{http_code}' x\ndocker inspect -f '{{range .Mounts}}{{end}}' a\n" + scriptWith(aclLines),
		"directive below":        scriptWith(aclLines) + "{% if verbose %}\necho done\n{% endif %}\n",
		"play.yml: value":        playbookWith(aclLines + "acl.sync.ms={{ period }}\n"),
		"dr.properties: comment": "{# ACLs #}\n" + aclLines,
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, map[string]string{fileOf(name): parts.Replace(text)})
			code, out, notes := call("plan", "--to", fileOf(name), "--to", "topic.sh", "--cluster", "lkc-west01", "now.json", "dr.json")
			if code != exitOK || !strings.Contains(out, "set acl.sync.enable to true") || !strings.Contains(out, "create the mirror topic") {
				t.Errorf("plan exits with %d, want 0 and both steps:\n%s%s", code, out, notes)
			}
		})
	}
}

func TestTemplateIsCheckedButNotActedOn(t *testing.T) {
	for language, directives := range map[string][3]string{
		"Jinja":     {"{% if env == 'prod' %}", "{%- else %}", "{% endif %}"},
		"Terraform": {"%{ if sync ~}", "%{ else }", "%{ endif ~}"},
		"Go":        {"{{- if .Values.sync }}", "{{- else }}", "{{end}}"},
		"ERB":       {"<% if @sync -%>", "<% else %>", "<% end %>"},
	} {
		lines := "acl.sync.ms=9000\n" + directives[0] + "\n" + aclLines + directives[1] + "\nacl.sync.enable=false\n" + directives[2] + "\n"
		for file, text := range map[string]string{"dr.properties.j2": lines, "link.sh": scriptWith(lines), "play.yml": playbookWith(lines)} {
			t.Run(language+" in "+file, func(t *testing.T) {
				text := parts.Replace(text)
				liveLink(t, map[string]string{file: text, "wrong-" + file: strings.Replace(text, "9000", "soon", 1)})
				wantNoSteps(t, file)
				if code, out, _ := call("convert", "--to", "json", file); code != exitInvalid || out != "" {
					t.Errorf("convert exits with %d, want a refusal:\n%s", code, out)
				}
				if code, out, _ := call("check", "--strict", file); code != exitOK {
					t.Errorf("check exits with %d, want 0:\n%s", code, out)
				}
				if _, out, _ := call("check", "wrong-"+file); !strings.Contains(out, "error: acl.sync.ms") {
					t.Errorf("check misses the wrong value:\n%s", out)
				}
			})
		}
	}
}

func TestLinesThatStayAreChecked(t *testing.T) {
	for name, script := range map[string]string{
		"optional line":              "BASE\nWRONG\nif TEST; then ACLS; fi\nCREATE FILE",
		"two optional lines":         "BASE\nWRONG\nTEST && ACLS\nTEST || ACLS\nCREATE FILE",
		"after an optional line":     "BASE\nTEST && ACLS\nWRONG\nCREATE FILE",
		"each branch appends":        "BASE\nWRONG\ncase $1 in a) ACLS;; *) if TEST; then ACLS; fi;; esac\nCREATE FILE",
		"each branch writes it":      "if TEST; then BASE; ACLS; WRONG; else BASE; WRONG; fi\nCREATE FILE",
		"loop":                       "BASE\nWRONG\nfor x in $LIST; do echo \"$x\" >> link.config; done\nCREATE FILE",
		"unknown lines":              "BASE\nWRONG\nTEST && cat more >> link.config\nCREATE FILE",
		"unknown lines always":       "BASE\nWRONG\nvault read login >> link.config\nCREATE FILE",
		"filters may follow":         "BASE\nWRONG\nACLS\nTEST && echo \"acl.filters=$F\" >> link.config\nCREATE FILE",
		"unless it exists":           "if [ ! -f link.config ]; then BASE; WRONG; fi\nCREATE FILE",
		"subcommands":                "w() { BASE; WRONG; }\nmk() { CREATE FILE; }\ncase $1 in up) w; mk;; *) exit 2;; esac",
		"in a function":              "w() { BASE; WRONG; TEST && ACLS; }\nw\nCREATE FILE",
		"function comes first":       "acls() { ACLS; }\nBASE\nWRONG\nTEST && acls\nCREATE FILE",
		"below a function":           "BASE\nWRONG\nmk() { CREATE FILE; }\nTEST && ACLS\nmk",
		"copy":                       "BASE\nWRONG\nTEST && ACLS\ndocker cp link.config a:/tmp/b\ndocker exec a CREATE --config /tmp/b",
		"ci.yml: same condition":     "steps:\n  - if: inputs.up\n    run: BASE; WRONG\n  - if: inputs.up\n    run: CREATE FILE\n",
		"play.yml: same condition":   "- tasks:\n    - shell: BASE; WRONG\n      when: up\n    - shell: CREATE FILE\n      when: up\n",
		"Makefile: ifdef":            "link:\n\tBASE\n\tWRONG\nifdef SYNC\n\tACLS\nendif\n\tCREATE FILE\n",
		"Makefile: make again":       "link:\n\tBASE\n\tWRONG\n\t$(MAKE) acls\n\tCREATE FILE\nacls:\n\tACLS\n",
		"Makefile: function":         "link:\n\tBASE\n\tWRONG\n\t$(if $(SYNC),ACLS)\n\tCREATE FILE\n",
		"Makefile: macro":            "define acls\nACLS\nendef\nlink:\n\tBASE\n\tWRONG\n\t$(acls)\n\tCREATE FILE\n",
		"Makefile: all":              "all: config link\nconfig:\n\tBASE\n\tWRONG\nlink:\n\tCREATE FILE\nclean:\n\trm link.config\n",
		"Makefile: optional targets": "config:\n\tBASE\n\tWRONG\na: config\n\tACLS\nb: config\n\tACLS\nlink: config\n\tCREATE FILE\n",
	} {
		t.Run(name, func(t *testing.T) {
			file, text := fileOf(name), parts.Replace(script)
			liveLink(t, map[string]string{file: text})
			if code, out, _ := call("check", file); code != exitInvalid || !strings.Contains(out, "error: acl.sync.ms") {
				t.Errorf("check exits with %d, want an error for acl.sync.ms:\n%s", code, out)
			}

			corrected := strings.ReplaceAll(text, "soon", "9000")
			liveLink(t, map[string]string{file: corrected})
			wantNoSteps(t, file)
			wantUnknownConfigs(t, file, corrected)
		})
	}
}

func TestLinesOfAFileOnTheDiskStay(t *testing.T) {
	repository(t, map[string]string{"link.sh": parts.Replace("TEST && ACLS\nCREATE FILE"), "link.config": "# ACLs\nacl.sync.ms=soon\n"})
	if _, out, _ := call("check", "link.sh"); !strings.Contains(out, "link.config:2:13: error: acl.sync.ms") {
		t.Errorf("want an error in the config file:\n%s", out)
	}
}

func TestLinesThatMayGoAreNotChecked(t *testing.T) {
	for name, script := range map[string]string{
		"edited":                     "BASE\nWRONG\nTEST && sed -i s/soon/9000/ link.config\nCREATE FILE",
		"replaced":                   "BASE\nWRONG\nif TEST; then BASE; else ACLS; fi\nCREATE FILE",
		"edited by a function":       "fill() { sed -i s/soon/9000/ link.config; }\nBASE\nWRONG\nTEST && fill\nCREATE FILE",
		"edited between calls":       "w() { BASE; WRONG; }\nmk() { CREATE FILE; }\nif TEST; then w; sed -i s/soon/9000/ link.config; mk; fi",
		"edited before the call":     "BASE\nWRONG\nTEST && ACLS\nmk() { CREATE FILE; }\nsed -i s/soon/9000/ link.config\nmk",
		"replaced by a call":         "w() { BASE; }\necho acl.sync.ms=soon > link.config\nTEST && ACLS\nw\nCREATE FILE",
		"replaced before a branch":   "w() { BASE; }\necho acl.sync.ms=soon > link.config\nw\nTEST && ACLS\nCREATE FILE",
		"replaced by a later call":   "BASE\nw() { BASE; WRONG; }\nTEST && ACLS\nCREATE FILE\nw",
		"appended by a later call":   "BASE\nTEST && ACLS\nw() { WRONG; }\nCREATE FILE\nw",
		"replaced by an inner call":  "main() { w; }\nw() { BASE; }\nBASE\nWRONG\nTEST && ACLS\nmain\nCREATE FILE",
		"replaced between functions": "BASE\nWRONG\nTEST && ACLS\nmk() { CREATE FILE; }\nw() { BASE; }\nw\nmk",
		"replaced before the call":   "BASE\nWRONG\nmk() { TEST && ACLS; CREATE FILE; }\nBASE\nmk",
		"replaced as an argument":    "w() { echo > \"$1\"; }\nBASE\nWRONG\nTEST && ACLS\nw link.config\nCREATE FILE",
		"program after a branch":     "BASE\nWRONG\nTEST && ACLS\nperl -pi -e s/soon/9000/ link.config\nCREATE FILE",
		"program before a branch":    "BASE\nWRONG\n./fill link.config\nTEST && ACLS\nCREATE FILE",
		"half a line":                "printf acl.sync.ms= > link.config\nif TEST; then echo 5000 >> link.config; else echo 9000 >> link.config; fi\nCREATE FILE",
		"exists on the disk":         "[ -f disk.config ] || echo acl.sync.ms=soon > disk.config\nCREATE --config disk.config",
		"Makefile: alternatives":     "a:\n\tBASE\nb:\n\tBASE\n\tWRONG\nlink: a\n\tCREATE FILE\n",
		"Makefile: edited below":     "all: a fill link\na:\n\tBASE\n\tWRONG\nlink:\n\tCREATE FILE\nfill:\n\tsed -i s/soon/9000/ link.config\n",
		"substitution":               scriptWith("$(if TEST; then\n  echo \"acl.sync.ms=9000\"\nfi)\n"),
		"substitution with case":     scriptWith("$(case $1 in\n  a) echo acl.sync.ms=9000;;\nesac)\n"),
		"substitution as a value":    scriptWith("acl.sync.ms=$(if TEST; then\n  echo 9000\nfi)\n"),
		"nested substitution":        scriptWith("$(TEST && echo \"acl.sync.ms=$(period)\")\n"),
		"back quotes":                scriptWith("`if TEST; then\n  echo acl.sync.ms=9000\nfi`\n"),
		"optional lines":             scriptWith("${SYNC:+acl.sync.ms=9000\nconsumer.offset.sync.ms=9000}\n"),
	} {
		t.Run(name, func(t *testing.T) { wantUnknownConfigs(t, fileOf(name), script) })
	}
}

func TestOptionalLinesOfALogDoNotEndTheReading(t *testing.T) {
	log := "echo begin > log\n" + strings.Repeat("echo "+strings.Repeat("step ", 20)+">> log\nTEST && echo more >> log\n", 300)
	_, out, _ := callWith(parts.Replace(log+"BASE\nWRONG\nCREATE FILE"), "check", "--input", "cli", "-")
	if !strings.Contains(out, "error: acl.sync.ms") || strings.Contains(out, "malformed") {
		t.Errorf("want only an error for acl.sync.ms:\n%s", out)
	}
}

func TestCreationBeforeAnExitIsAnAlternative(t *testing.T) {
	for first, isTwice := range map[string]bool{
		"TEST || { CREATE; exit 0; }":        false,
		"grep -q a b && { CREATE; exit; }":   false,
		"CREATE && exit 0":                   false,
		"CREATE && { echo done; exit 0; }":   false,
		"if TEST; then CREATE; exit 0; fi":   false,
		"CREATE || exit 1":                   true,
		"CREATE || { echo failed; exit 1; }": true,
	} {
		t.Run(first, func(t *testing.T) {
			_, out, _ := callWith(parts.Replace(first+"\nCREATE\n"), "check", "--input", "cli", "-")
			if strings.Contains(out, "[link-created-twice]") != isTwice {
				t.Errorf("want the warning link-created-twice: %t, got:\n%s", isTwice, out)
			}
		})
	}
}

func TestLongWorkflowIsSaidToBeTooLong(t *testing.T) {
	repository(t, map[string]string{"ci.yml": parts.Replace("steps:\n  - run: CREATE\n") + "  - name: " + strings.Repeat("a", 256<<10)})
	if _, out, _ := call("check", "ci.yml"); !strings.Contains(out, "at most 262144 are read") {
		t.Errorf("want the limit in the message:\n%s", out)
	}
}
