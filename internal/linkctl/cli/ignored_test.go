package cli

import (
	"regexp"
	"strings"
	"testing"
)

func ignoring(entries string) string { return "\nlifecycle {\nignore_changes = " + entries + "\n}\n" }

var setStep = regexp.MustCompile(`set (\S+) to`)

// wantSet checks that the plan for a file succeeds, and sets exactly these configs.
func wantSet(t *testing.T, file, want string) {
	t.Helper()
	code, out, notes := planOf(file)
	var names []string
	for _, m := range setStep.FindAllStringSubmatch(out, -1) {
		names = append(names, m[1])
	}
	got := strings.Join(names, " ")
	if code != exitOK || got != want || !strings.Contains(out, "topic orders: create") {
		t.Errorf("plan exits with %d and sets %q, want 0, %q and the topic:\n%s%s", code, got, want, out, notes)
	}
}

func TestIgnoredConfigOfAnExistingLinkHasNoStep(t *testing.T) {
	const all = "acl.filters acl.sync.enable acl.sync.ms"
	const login = `"security.protocol" = "SASL_SSL", "sasl.mechanism" = "PLAIN", "sasl.jaas.config" = var.login`
	for name, c := range map[string]struct{ entries, more, want string }{
		"other field":      {"[source_kafka_cluster[0].credentials]", "", all},
		"comment":          {"[\n# not all of the config\nlink_name,\n]", "", all},
		"undefined secret": {`[config["sasl.jaas.config"]]`, "", all},
		"one config":       {`[config["acl.sync.ms"]]`, "", "acl.filters acl.sync.enable"},
		"old spelling":     {`["config.acl.sync.ms"]`, "", "acl.filters acl.sync.enable"},
		"filters":          {`[config["acl.filters"]]`, "", "acl.sync.ms"},
		"sync":             {`[config["acl.sync.enable"]]`, "", "acl.sync.ms"},
		"login":            {`[config["sasl.jaas.config"]]`, login, all},
		"mechanism":        {`[config["sasl.mechanism"]]`, login, all},
		"prefix":           {`[config["cluster.link.prefix"]]`, `"cluster.link.prefix" = "a."`, all},
		"unknown start":    {`[config["mirror.start.offset.spec"]]`, `"mirror.start.offset.spec" = var.s`, all},
		"login for another address": {
			`[config["sasl.jaas.config"]]`, login + `, "bootstrap.servers" = "north.example.com:9092"`, all,
		},
		"equal value": {
			`[config["bootstrap.servers"]]`,
			`"bootstrap.servers" = "east.example.com:9092", "security.protocol" = "SSL"`,
			all + " security.protocol",
		},
	} {
		t.Run(name, func(t *testing.T) {
			configs := "merge(" + aclMap + `, {"acl.sync.ms" = "9000", ` + c.more + "})"
			liveLink(t, fileTexts{"main.tf": moduleWith(configs + ignoring(c.entries))})
			wantSet(t, "main.tf", c.want)
		})
	}
}

func TestWhollyIgnoredConfigsHaveNoSteps(t *testing.T) {
	for _, entries := range []string{"all", "[link_name, config]"} {
		liveLink(t, fileTexts{"main.tf": moduleWith(aclMap + ignoring(entries))})
		wantNoSteps(t, "main.tf")
	}
}

func TestIgnoredConfigInJSON(t *testing.T) {
	liveLink(t, fileTexts{"main.tf.json": `{"resource": {"confluent_cluster_link": {"dr": {"link_name": "dr",
		"source_kafka_cluster": [{"id": "lkc-east01", "bootstrap_endpoint": "east.example.com:9092"}],
		"config": {"acl.sync.ms": "9000", "topic.config.sync.ms": "9000"},
		"lifecycle": {"ignore_changes": ["config[\"acl.sync.ms\"]"]}}}}}`})
	wantSet(t, "main.tf.json", "topic.config.sync.ms")
}

func TestNewLinkGetsItsIgnoredConfigs(t *testing.T) {
	repository(t, fileTexts{"main.tf": moduleWith(aclMap + ignoring(`[config["acl.sync.enable"]]`))})
	code, out, notes := callWith("[]", strings.Fields("plan --format commands --to main.tf --cluster lkc-west01 -")...)
	if code != exitOK || !strings.Contains(out, "acl.sync.enable=true") {
		t.Errorf("plan exits with %d, want 0 and the config:\n%s%s", code, out, notes)
	}
}

func TestIgnoredStatusCountsOnlyForANewTopic(t *testing.T) {
	for topic, want := range map[string]string{"old": "", "new": "create the mirror topic\npause\n"} {
		liveLink(t, fileTexts{"main.tf": `resource "confluent_kafka_mirror_topic" "a" {
			source_kafka_topic { topic_name = "` + topic + `" }
			cluster_link { link_name = "dr" }
			kafka_cluster { id = "lkc-west01" }
			status = "PAUSED"` + ignoring("[status]") + "}\n"})
		if steps := wantOutcome(t, outcome{}, "main.tf"); steps != want {
			t.Errorf("the %s topic has the steps %q, want %q", topic, steps, want)
		}
	}
}

func TestIgnoredFieldsOfAManifest(t *testing.T) {
	for entry, c := range map[string]struct {
		want   outcome
		pauses bool
	}{
		"manifest":                             {refused, false},
		"manifest.spec.configs":                {refused, false},
		"manifest.metadata.annotations":        {planned, true},
		`manifest.spec.configs["acl.filters"]`: {outcome{}, true},
		"manifest.spec.mirrorTopics":           {planned, false},
		"manifest.spec.mirrorTopics[0].state":  {planned, false},
		"manifest.spec.mirrorTopics[1].state":  {planned, true},
	} {
		t.Run(entry, func(t *testing.T) {
			liveLink(t, fileTexts{"main.tf": `resource "kubernetes_manifest" "dr" {
			manifest = {
				apiVersion = "platform.confluent.io/v1beta1", kind = "ClusterLink", metadata = { name = "dr" }
				spec = {
					sourceKafkaCluster      = { clusterID = "lkc-east01", bootstrapEndpoint = "east.example.com:9092" }
					destinationKafkaCluster = { clusterID = "lkc-west01" }
					mirrorTopics            = [{ name = "old", state = "PAUSE" }, { name = "new" }]
					configs                 = ` + aclMap + "\n}\n}" + ignoring("["+entry+"]") + "}\n"})
			if steps := wantOutcome(t, c.want, "main.tf"); strings.Contains(steps, "pause") != c.pauses {
				t.Errorf("want a pause: %t, got:\n%s", c.pauses, steps)
			}
		})
	}
}
