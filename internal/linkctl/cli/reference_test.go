package cli

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestVariableDoesNotBecomeText(t *testing.T) {
	const create, compose = "CREATE --source-api-key KEY1 --source-api-secret ", "services:\n  link:\n    command: "
	const pod = "kind: Pod\nspec:\n  containers:\n    - command: [sh, -c]\n      args:\n        - |\n          "
	for name, text := range map[string]string{
		"array":                      "a=(--source-api-key KEY1 --source-api-secret \"$SECRET\")\nCREATE \"${a[@]}\"",
		"array grows":                "a=(--source-api-key KEY1)\na+=(--source-api-secret ${SECRET})\nCREATE \"${a[@]}\"",
		"command in an array":        "a=(" + create + "\"$SECRET\")\n\"${a[@]}\"",
		"envsubst":                   "envsubst < link.tpl > link.config\nCREATE FILE",
		"envsubst with names":        "cat link.tpl | envsubst '$SECRET' > link.config\nCREATE FILE",
		"Makefile: of the shell":     "link:\n\t" + create + "$$SECRET\n",
		"Makefile: in braces":        "link:\n\t" + create + "\"$${SECRET}\"\n",
		"Makefile: of make":          "link:\n\t" + create + "'$(SECRET)'\n",
		"links.mk: small letters":    "link:\n\t" + create + "'${secret}'\n",
		"compose.yml: of the shell":  compose + "sh -c '" + create + "$$SECRET'\n",
		"compose.yml: single quotes": compose + create + "'${SECRET}'\n",
		"compose.yml: list":          compose + "[" + strings.ReplaceAll(parts.Replace(create), " ", ", ") + "'${SECRET}']\n",
		"job.yml: of Kubernetes":     "command: [" + strings.ReplaceAll(parts.Replace(create), " ", ", ") + "'$(SECRET)']\n",
		"pod.yml: single quotes":     pod + create + "'$(SECRET)'\n",
		"pod.yml: small letters":     pod + create + "'$(secret)'\n",
		"pod.yml: of the shell":      pod + create + "\"$${SECRET}\"\n",
		"pod.yml: in a file": pod + "cat > link.config <<'E'\n          security.protocol=SASL_SSL\n          sasl.mechanism=PLAIN\n          " +
			"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='KEY1' password='$(SECRET)';\n          E\n          CREATE FILE\n",
		"pod in a script":         "kubectl apply -f - <<'E'\n" + pod + create + "'$(SECRET)'\nE\n",
		"pipeline.yml: macro":     "steps:\n  - script: " + create + "'$(SECRET)'\n",
		"README.md: of the shell": "```makefile\nlink:\n\t" + create + "$$SECRET\n```\n",
		"README.md: of make":      "```make\nlink:\n\t" + create + "'$(SECRET)'\n```\n",
		"README.md: no language":  "```\nlink:\n\t" + create + "\"$${SECRET}\"\n```\n",
	} {
		t.Run(name, func(t *testing.T) {
			const template = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n" +
				"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='KEY1' password='${SECRET}';\n"
			repository(t, map[string]string{fileOf(name): parts.Replace(text), "link.tpl": template})
			_, out, notes := call("convert", "--to", "terraform", fileOf(name))
			if !strings.Contains(strings.ToLower(out), "secret = var.secret\n") || !strings.Contains(notes, "refers to") {
				t.Errorf("want a variable as the secret, and a note:\n%s%s", out, notes)
			}
		})
	}
}

func TestNestedAndAutomaticVariablesOfMakeAreReferences(t *testing.T) {
	for _, secret := range []string{"$(SECRET_$(ENV))", "$(strip $(call get,$(ENV)))", "$(SECRET_$*)", "$*", "$@"} {
		t.Run(secret, func(t *testing.T) {
			recipe := "link-%:\n\tCREATE --source-api-key KEY1 --source-api-secret '" + secret + "' --config 'cluster.link.prefix=$*.'\n"
			repository(t, map[string]string{"Makefile": parts.Replace(recipe)})
			_, out, notes := call("convert", "--to", "terraform", "Makefile")
			if !strings.Contains(out, "secret = var.") || !strings.Contains(notes, "refers to") {
				t.Errorf("want a variable as the secret, and a note:\n%s%s", out, notes)
			}
			if code, out, _ := call("check", "Makefile"); code != 0 {
				t.Errorf("check ends with %d:\n%s", code, out)
			}
		})
	}
}

func TestAClusterThatABranchSelectsIsUnknownAfterIt(t *testing.T) {
	const use, create = "confluent kafka cluster use lkc-", "confluent kafka link create dr --source-cluster lkc-east01 --source-bootstrap-server east:9092\n"
	for script, isKnown := range map[string]bool{
		use + "west01\n" + create: true,
		"if [ \"$A\" = a ]; then " + use + "west01; " + create + "fi\n":                    true,
		"if [ \"$A\" = a ]; then " + use + "prod01; else " + use + "west01; fi\n" + create: false,
		use + "prod01\n[ \"$A\" = a ] && " + use + "west01\n" + create:                     false,
	} {
		repository(t, map[string]string{"a.sh": script})
		if _, out, _ := call("convert", "--to", "cli", "a.sh"); strings.Contains(out, "lkc-west01") != isKnown || strings.Contains(out, "lkc-prod01") {
			t.Errorf("%s\nbecomes\n%s", script, out)
		}
	}
}

func TestDoubledDollar(t *testing.T) {
	const (
		providers = "config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
		flags     = "CREATE --config config.providers=env,config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider "
		setting   = "metadata.max.age.ms=$${env:AGE}"
		request   = `{"source_cluster_id": "lkc-east01", "configs": [{"name": "config.providers", "value": "env"},
			{"name": "config.providers.env.class", "value": "org.apache.kafka.common.config.provider.EnvVarConfigProvider"},
			{"name": "metadata.max.age.ms", "value": "$${env:AGE}"}]}`
		configs = `{"config.providers": "env", "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider", "metadata.max.age.ms": "$${env:AGE}"}`
	)
	for name, c := range map[string]struct {
		text    string
		isWrong bool
	}{
		"a.properties: plain":           {providers + setting, true},
		"a.json: request":               {request, true},
		"single quotes":                 {flags + "--config '" + setting + "'", true},
		"a.properties: one dollar":      {providers + strings.Replace(setting, "$$", "$", 1), false},
		"a.properties: with a variable": {providers + setting + "\nbootstrap.servers=${servers}", false},
		"a.properties.tftpl: template":  {providers + setting, false},
		"Makefile: recipe":              {"link:\n\t" + flags + "--config '" + setting + "'\n", false},
		"compose.yml: command":          {"services:\n  link:\n    command: " + flags + "--config '" + setting + "'\n", false},
		"main.tf: escape":               {"resource \"confluent_cluster_link\" \"dr\" {\n  config = " + configs + "\n}\n", false},
		"main.tf.json: escape":          {`{"resource": {"confluent_cluster_link": {"dr": {"config": ` + configs + `}}}}`, false},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{fileOf(name): parts.Replace(c.text)})
			if _, out, _ := call("check", fileOf(name)); strings.Contains(out, "[provider-reference]") != c.isWrong || !strings.Contains(out, "1 definition") {
				t.Errorf("want a warning: %t\n%s", c.isWrong, out)
			}
		})
	}

	for name, want := range map[string]string{"Makefile: one": "pa$word", "compose.yml: one": "pa$word", "script": "pa$$word"} {
		t.Run(name, func(t *testing.T) {
			text := "link:\n\t"
			if fileOf(name) == "compose.yml" {
				text = "services:\n  link:\n    command: "
			}
			repository(t, map[string]string{fileOf(name): text + parts.Replace("CREATE --source-api-key K --source-api-secret 'pa$$word'\n")})
			if _, out, _ := call("convert", "--to", "properties", fileOf(name)); !strings.Contains(out, want) {
				t.Errorf("want the password %s:\n%s", want, out)
			}
		})
	}
}

func TestDoubledDollarInAContainerOrAGuide(t *testing.T) {
	const create, pod = "CREATE --source-api-key K --source-api-secret ", "containers:\n  - args:\n      - "
	for name, c := range map[string]struct{ text, want string }{
		"pod.yml: one":           {pod + create + "'pa$$word'\n", "pa$word"},
		"pod.yml: no reference":  {pod + create + "'$$(WORD)'\n", "$(WORD)"},
		"README.md: make":        {"```make\nlink:\n\t" + create + "'pa$$word'\n```\n", "pa$word"},
		"README.md: Compose":     {"# Links\n\n```yaml\nservices:\n  link:\n    command: " + create + "'pa$$word'\n```\n", "pa$word"},
		"README.md: shell after": {"```make\na:\n\tb\n```\n```sh\n" + create + "'pa$$word'\n```\n", "pa$$word"},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{fileOf(name): parts.Replace(c.text)})
			if _, out, notes := call("convert", "--to", "properties", fileOf(name)); !strings.Contains(out, c.want) || strings.Contains(notes, "refers to") {
				t.Errorf("want the password %s as text:\n%s%s", c.want, out, notes)
			}
		})
	}
}

func TestFilterFromExpression(t *testing.T) {
	const (
		topics = "auto.create.mirror.topics"
		entry  = `{ name = "a", patternType = "LITERAL", filterType = "INCLUDE" }`
		module = `resource "confluent_cluster_link" "dr" {
  link_name = "dr"
  source_kafka_cluster {
    id                 = "lkc-east01"
    bootstrap_endpoint = "east.example.com:9092"
  }
  config = {
    "KEY" = jsonencode({
      VALUE
    })
  }
}
`
	)
	for name, c := range map[string]struct {
		key, value string
		isKnown    bool
	}{
		"for":          {topics + ".filters", `topicFilters = [for t in var.topics : ` + entry + `]`, false},
		"variable":     {"consumer.offset.group.filters", `groupFilters = var.groups`, false},
		"concat":       {topics + ".filters", `topicFilters = concat([` + entry + `], var.more)`, false},
		"condition":    {topics + ".filters", `topicFilters = var.all ? [` + entry + `] : []`, false},
		"entry":        {topics + ".filters", `topicFilters = [` + entry + `, var.entry]`, false},
		"merged entry": {topics + ".filters", `topicFilters = [merge(var.base, { name = "a" })]`, false},
		"inner object": {"acl.filters", `aclFilters = [{ resourceFilter = var.resource, accessFilter = var.access }]`, false},
		"name":         {topics + ".filters", `topicFilters = [{ name = var.name, patternType = "PREFIX", filterType = "INCLUDE" }]`, true},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{"main.tf": strings.NewReplacer("KEY", c.key, "VALUE", c.value).Replace(module)})
			if _, out, _ := call("check", "main.tf"); strings.Contains(out, "[filter-unknown-value]") != c.isKnown || strings.Contains(out, "[filter-wrong-type]") {
				t.Errorf("want a problem of the filter: %t\n%s", c.isKnown, out)
			}
			if _, out, notes := call("convert", "--to", "cli", "main.tf"); strings.Contains(out, "Filters\"") != c.isKnown || !strings.Contains(notes, c.key) {
				t.Errorf("want the filter as JSON: %t, and a note\n%s%s", c.isKnown, out, notes)
			}
			if _, out, _ := call("convert", "--to", "terraform", "main.tf"); !strings.Contains(out, c.value) {
				t.Errorf("the module lacks the expression:\n%s", out)
			}
		})
	}
}

const resource = `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: dr
spec:
  destinationKafkaCluster:
    kafkaRestClassRef:
      name: default
  sourceKafkaCluster:
    bootstrapEndpoint: east.example.com:9092
    clusterID: q1Sh-9_ISia_zwGINzRvyQ
`

func TestEntryOfResourceIsPlaceholder(t *testing.T) {
	text := resource + "  consumerGroupFilters:\n    - ${ENTRY}\n"
	if code, out, _ := callWith(text, "check", "--strict", "-"); code != exitOK || !strings.Contains(out, "the filters are unknown") {
		t.Errorf("check exits with %d, want 0 and an info:\n%s", code, out)
	}
}

func TestStandInOfKustomize(t *testing.T) {
	address := func(v string) string { return strings.Replace(resource, "east.example.com:9092", v, 1) }
	for name, c := range map[string]struct {
		text string
		want int
	}{
		"capitals":        {address("PATCHED_BY_OVERLAY"), exitOK},
		"small letters":   {address("set-by-overlay"), exitOK},
		"phrase":          {address("to be patched"), exitOK},
		"variable's name": {address("BOOTSTRAP_ENDPOINT"), exitOK},
		"empty":           {address(`""`), exitOK},
		"name":            {strings.Replace(resource, "name: dr", "name: OVERRIDE_ME", 1), exitOK},
		"mode":            {resource + "  sourceInitiatedLink:\n    linkMode: \"\"\n", exitOK},
		"config":          {resource + "  configs:\n    acl.sync.ms: SET_IN_OVERLAY\n    metadata.max.age.ms: \"\"\n    sasl.login.class: \"\"\n", exitOK},
		"no port":         {address("east.example.com"), exitInvalid},
		"short host":      {address("overlay-kafka"), exitInvalid},
		"wrong config":    {address("PATCHED_BY_OVERLAY") + "  configs:\n    security.protocol: SASL_TLS\n", exitInvalid},
		"wrong mode":      {address(`""`) + "  sourceInitiatedLink:\n    linkMode: SOURCE\n", exitInvalid},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{"base/kustomization.yaml": "resources: [link.yaml]", "base/link.yaml": c.text, "alone/link.yaml": c.text})
			if code, out, _ := call("check", "base"); code != c.want {
				t.Errorf("check exits with %d, want %d:\n%s", code, c.want, out)
			}
			if code, out, _ := call("check", "--strict", "alone"); code != exitInvalid {
				t.Errorf("without Kustomize, check exits with %d, want 1:\n%s", code, out)
			}
		})
	}
}

func TestYAMLOnStandardInput(t *testing.T) {
	chart := "---\n# Source: chart/templates/map.yaml\nkind: ConfigMap\napiVersion: v1\n---\n" + resource
	for name, text := range map[string]string{"resource": resource, "helm template": chart, "Windows": "\ufeff" + strings.ReplaceAll(resource, "\n", "\r\n")} {
		if code, out, errs := callWith(text, "check", "-"); code != exitOK || !strings.Contains(out, "1 valid") {
			t.Errorf("%s: check exits with %d, want a valid definition:\n%s%s", name, code, out, errs)
		}
	}
	if _, out, _ := callWith("kind: ClusterLink\n", "check", "-"); !strings.Contains(out, "malformed-json") {
		t.Errorf("a text without apiVersion was not read as JSON:\n%s", out)
	}
}

func TestHelpBeginsWithUsageAndFits(t *testing.T) {
	for _, c := range append(commands(), command{}) {
		_, out, _ := call(strings.Fields("help " + c.name)...)
		sections := strings.Split(out, "\n\n")
		if !strings.HasPrefix(out, "usage: ") || c.name != "" && len(c.flagList()) > 0 && !strings.HasPrefix(sections[1], "flags:") {
			t.Errorf("help %s does not begin with usage and flags:\n%s", c.name, out)
		}
		for line := range strings.SplitSeq(out, "\n") {
			if utf8.RuneCountInString(line) > 100 {
				t.Errorf("help %s has a line of more than 100 columns: %s", c.name, line)
			}
		}
	}
}

func TestMostlyHiddenLineIsLeftOut(t *testing.T) {
	repository(t, map[string]string{"main.tf": "resource \"confluent_cluster_link\" \"dr\" {\n  config = lookup(things, {})\n}\n"})
	_, out, _ := call("check", "main.tf")
	if !strings.Contains(out, "main.tf:2:3: info") || strings.Contains(out, "    2 | ") || !strings.Contains(out, "    1 | ") {
		t.Errorf("want line 1, and only the position in line 2:\n%s", out)
	}
}
