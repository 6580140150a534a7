package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// outcome is what a plan does for a link that turns the sync of ACLs on.
type outcome struct {
	code, warnings int
	setsConfig     bool
}

var (
	planned = outcome{setsConfig: true}
	warned  = outcome{setsConfig: true, warnings: 1}
	refused = outcome{code: exitInvalid}
)

// listedTopic is the link of [liveLink] with an ACTIVE mirror topic.
const listedTopic = listedLink +
	`[{"link_name":"dr","mirror_topic_name":"old","source_topic_name":"old","mirror_status":"ACTIVE"}]`

// wantOutcome plans for some arguments of --to, and returns the steps.
func wantOutcome(t *testing.T, want outcome, files string) (steps string) {
	t.Helper()
	args := "plan --format json --cluster lkc-west01 - dr.json --to " + strings.ReplaceAll(files, " ", " --to ")
	code, out, notes := callWith(listedTopic, strings.Fields(args)...)
	var plan jsonDoctor
	if err := json.Unmarshal([]byte(out), &plan); err != nil {
		t.Fatalf("%v:\n%s", err, notes)
	}

	for _, step := range plan.Steps {
		steps += step.Text + "\n"
	}
	got := outcome{code: code, setsConfig: strings.Contains(steps, "set acl.sync.enable to true")}
	for _, f := range plan.Findings {
		if f.Severity == validate.SeverityWarning && code == exitOK {
			got.warnings++
		}
	}
	if got != want {
		t.Errorf("the plan for %s has %+v, want %+v:\n%s%v", files, got, want, steps, plan.Findings)
	}
	return steps
}

const (
	failingOver = aclResource + "  mirrorTopics:\n  - {name: old, state: FAILOVER}\n"
	mergePatch  = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: dr\n"
	patchFile   = "patches: [{path: p.yaml}]"
)

func operationAt(pointer string) string { return "[{op: add, path: " + pointer + ", value: a}]" }

func patchAt(target, pointer string) string {
	return "patches: [{target: {" + target + "}, patch: '" + operationAt(pointer) + "'}]"
}

func TestPlanBesideItsOwnKustomization(t *testing.T) {
	const annotation, ofLinks = mergePatch + "  annotations: {wave: a}\n", "kind: ClusterLink"
	const targeted = "patches: [{path: p.yaml, target: {name: dr}}]"
	for name, c := range map[string]struct {
		fields, file, spec string
		want               outcome
	}{
		"nothing":              {want: warned},
		"labels":               {fields: "namespace: prod\ncommonLabels: {a: b}", want: warned},
		"component":            {fields: "components: [../tls]", want: warned},
		"annotation":           {fields: patchAt(ofLinks, "/metadata/annotations/spec"), want: warned},
		"annotation in a file": {fields: patchFile, file: annotation, want: warned},
		"annotation to merge":  {fields: fmt.Sprintf("patchesStrategicMerge: [%q]", annotation), want: warned},
		"other kind":           {fields: patchAt("kind: Kafka|Connect", "/spec/a"), want: warned},
		"other group":          {fields: patchAt("group: apps", "/spec/a"), want: warned},
		"other name":           {fields: patchAt("name: ^web-.*$", "/spec/a"), want: warned},
		"other label":          {fields: patchAt("labelSelector: app=web", "/spec/a"), want: warned},
		"other kind in a file": {fields: patchFile, file: "kind: Kafka\nspec: {a: b}", want: warned},
		"prefix with a name":   {fields: "namePrefix: a-", spec: "  name: dr\n", want: warned},
		"replaced label": {
			fields: "replacements: [{targets: [{fieldPaths: [metadata.labels.a]}]}]", want: warned,
		},
		"label transformer": {fields: "transformers: [p.yaml]", file: "kind: LabelTransformer", want: warned},

		"spec":     {fields: patchAt(ofLinks, "/spec/configs/a"), want: refused},
		"pattern":  {fields: patchAt("kind: Cluster.*, name: d.", "/spec"), want: refused},
		"variable": {fields: patchAt(`name: "${LINK}"`, "/spec"), want: refused},
		"common label": {
			fields: "commonLabels: {a: b}\n" + patchAt("labelSelector: a=b", "/spec"), want: refused,
		},
		"operation in a file": {fields: targeted, file: operationAt("/spec/a"), want: refused},
		"spec in a file":      {fields: patchFile, file: mergePatch + "spec: {configs: {a: b}}", want: refused},
		"deletion":            {fields: patchFile, file: mergePatch + "$patch: delete", want: refused},
		"missing file":        {fields: "patches: [{path: missing.yaml}]", want: refused},
		"malformed":           {fields: "patches: [", want: refused},
		"suffix":              {fields: "nameSuffix: -a", want: refused},
		"new name":            {fields: patchAt(ofLinks, "/metadata/name"), want: refused},
		"replacement": {
			fields: "replacements: [{path: p.yaml}]", file: "targets: [{fieldPaths: [spec.a]}]", want: refused,
		},
		"transformer": {
			fields: "transformers: [p.yaml]", want: refused,
			file: "kind: PatchTransformer\ntarget: {name: dr}\npatch: '" + operationAt("/spec/a") + "'",
		},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, fileTexts{
				"k/link.yaml": aclResource + c.spec, "k/built.txt": aclResource, "k/p.yaml": c.file + "\n",
				"k/kustomization.yaml": "---\nresources: [./link.yaml]\n" + c.fields, "k/.gitignore": "built.txt",
			})
			wantOutcome(t, c.want, "k")
			wantOutcome(t, c.want, "k/link.yaml")
			if name != "malformed" {
				wantOutcome(t, warned, "k/built.txt")
			}
			if _, _, notes := call("convert", "--to", "json", "k/link.yaml"); strings.Contains(notes, "ustomiz") {
				t.Errorf("convert has a note about Kustomize:\n%s", notes)
			}
		})
	}
}

func TestPlanOfAFailoverBesideOverlays(t *testing.T) {
	const dev, base, state = "k/dev/kustomization.yaml", "resources: [../base]\n", "/spec/mirrorTopics/0/state"
	const topics, configs = "spec:\n  mirrorTopics: [{name: old}]\n", "spec:\n  configs: {a: b}\n"
	const ytt = "#@overlay/match by=overlay.subset({\"kind\":\"ClusterLink\",\"metadata\":{\"name\":\"dr\"}})\n---\n"
	const flux = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec:\n  path: k/base\n  "
	onlyConfigs := outcome{code: exitInvalid, setsConfig: true}
	for name, c := range map[string]struct {
		passed string
		files  fileTexts
		want   outcome
	}{
		"not passed":      {"k/base", fileTexts{dev: base + patchAt("name: dr", state)}, warned},
		"scaffold":        {"k/base", fileTexts{dev: "patches:\n- target:\n    name: {{ .app }}\n"}, warned},
		"Flux":            {"k", fileTexts{"k/flux.yaml": flux + patchAt("name: dr", state)}, warned},
		"configs":         {"k", fileTexts{dev: base + patchAt("name: dr", "/spec/configs/a")}, warned},
		"other link":      {"k", fileTexts{dev: base + patchAt("name: other", state)}, warned},
		"other resources": {"k", fileTexts{dev: "resources: [a.yaml]\n" + patchAt("name: dr", state)}, warned},
		"file of another link": {"k", fileTexts{
			dev: base + "patches: [{path: p.yaml, target: {name: other}}]", "k/dev/p.yaml": operationAt(state),
		}, warned},
		"ytt, not passed": {"k/base/link.yaml", fileTexts{"k/base/o.yml": ytt + topics}, warned},
		"ytt of configs":  {"k", fileTexts{"k/base/o.yml": ytt + "kind: ClusterLink\n" + configs}, warned},
		"ytt of a cluster": {"k", fileTexts{
			"k/base/o.yml": ytt + "kind: ClusterLink\nspec: {sourceKafkaCluster: {bootstrapEndpoint: 'a:9092'}}",
		}, warned},
		"ytt of another link": {"k", fileTexts{"k/o.yml": strings.Replace(ytt, "dr", "other", 1) + topics}, warned},

		"inline":            {"k", fileTexts{dev: base + patchAt("name: dr", state)}, onlyConfigs},
		"two folders":       {"k/base k/dev", fileTexts{dev: base + patchAt("name: dr", state)}, onlyConfigs},
		"to merge":          {"k", fileTexts{dev: base + patchFile, "k/dev/p.yaml": mergePatch + topics}, onlyConfigs},
		"operation":         {"k/base p.yaml", fileTexts{"p.yaml": operationAt(state)}, onlyConfigs},
		"ytt":               {"k", fileTexts{"k/base/o.yml": ytt + topics}, onlyConfigs},
		"ytt by name":       {"k o.yml", fileTexts{"o.yml": ytt + topics}, onlyConfigs},
		"ytt with its kind": {"k", fileTexts{"k/o.yml": ytt + mergePatch + topics}, onlyConfigs},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, with(c.files, fileTexts{
				"k/base/link.yaml": failingOver, "k/base/kustomization.yaml": "resources: [link.yaml]",
				".git/HEAD": "\n",
			}))
			steps := wantOutcome(t, c.want, c.passed+" topic.sh")
			if strings.Contains(steps, "failover") != (c.want == warned) ||
				!strings.Contains(steps, "create the mirror") {
				t.Errorf("want the script's topic, and a failover only without an error:\n%s", steps)
			}
		})
	}
}

func TestPlanWarnsOnceOfWhatWasNotApplied(t *testing.T) {
	const ytt, values = "#@overlay/match by=overlay.all\n---\nspec: {}\n", "c = " + aclMap + "\n"
	module := "variable \"c\" {}\n" + moduleWith("var.c")
	for name, c := range map[string]struct {
		files fileTexts
		want  outcome
	}{
		"ytt":       {fileTexts{"a/link.yaml": aclResource, "a/o.yml": ytt}, warned},
		"ytt above": {fileTexts{"a/link.yaml": aclResource, "o.yml": ytt}, planned},
		"kustomized from above": {
			fileTexts{"a/l.yaml": aclResource, "kustomization.yaml": "resources: [a/l.yaml]"}, warned,
		},
		"other kustomization": {
			fileTexts{"a/link.yaml": aclResource, "kustomization.yaml": "namePrefix: a-"}, planned,
		},
		"no input": {fileTexts{"a/main.tf": moduleWith(aclMap), "a/dev.tfvars": "c = {}"}, planned},
		"input": {fileTexts{
			"a/main.tf": module, "a/terraform.tfvars": values, "a/dev.tfvars": "c = {}", "ci/b.tfvars": "c = #{C}#",
		}, warned},
		"input of a caller": {fileTexts{
			"a/main.tf": "module \"l\" {\nsource = \"./m\"\nc = var.c\n}\n", "a/m/main.tf": module,
			"a/b.auto.tfvars": values,
		}, warned},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, c.files)
			wantOutcome(t, c.want, "a")
		})
	}
}

func TestPlanOfAConfigFileThatACommandGets(t *testing.T) {
	const write = "cat > link.config <<E\n" + aclLines + "E\n"
	const update = "confluent kafka link configuration update dr --cluster lkc-west01 FILE"
	for name, c := range map[string]struct {
		script string
		want   outcome
	}{
		"program": {"dos2unix link.config\n./tune link.config\nCREATE FILE", warned},
		"function": {
			"need() { [ -f \"$1\" ] || echo \"no $1\" >&2; }\nneed link.config\nCREATE FILE", warned,
		},
		"log":              {"note() { echo \"$2\" >> \"$1\"; }\nnote run.log link.config\nCREATE FILE", warned},
		"before a call":    {"mk() { CREATE FILE; }\n./tune --in=link.config\nmk", warned},
		"copied":           {"./tune link.config\ndocker cp link.config west:link.config\nCREATE FILE", warned},
		"Makefile: editor": {"edit:\n\t$(EDITOR) link.config\nlink:\n\tCREATE FILE\n", warned},
		"written":          {write + "./tune link.config\nCREATE FILE", warned},
		"written and copied": {
			write + "./tune link.config\ncp link.config b.config\nCREATE --config b.config", warned,
		},
		"written and updated":   {write + "./tune link.config\nCREATE FILE || " + update, warned},
		"before an update":      {write + "CREATE FILE\n./tune link.config\n" + update, warned},
		"written and inspected": {write + "sha256sum link.config\nCREATE FILE", planned},

		"optional line after":  {write + "./tune link.config\nTEST && ACLS\nCREATE FILE", refused},
		"optional line before": {write + "TEST && ACLS\n./tune link.config\nCREATE FILE", refused},
		"line of a call":       {"a() { ACLS; }\n" + write + "./tune link.config\nTEST && a\nCREATE FILE", refused},
		"unknown lines":        {write + "./tune link.config\nvault read a >> link.config\nCREATE FILE", refused},
		"more flags":           {write + "./tune link.config\nCREATE FILE \"$@\"", refused},
		"editing function":     {write + "a() { echo a=b >> \"$1\"; }\na link.config\nCREATE FILE", refused},
		"edited for an update": {write + "CREATE FILE\nperl -pi -e s/a/b/ link.config\n" + update, refused},
		"Makefile: rule":       {"link.config:\n\t./make link.config\nlink: link.config\n\tCREATE FILE\n", refused},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, fileTexts{fileOf(name): parts.Replace(c.script), "link.config": aclLines})
			wantOutcome(t, c.want, fileOf(name))
		})
	}
}

func TestPlanNamesTheCommandThatGetsAConfigFile(t *testing.T) {
	for name, c := range map[string]struct{ command, want string }{
		"path":     {"./scripts/tune.sh", "any edit of link.config by the command tune.sh ["},
		"variable": {`"$EDITOR"`, "any edit of link.config by a command ["},
		"secret":   {"./hunTer2x", "any edit of link.config by a command ["},
		"editor":   {"/usr/bin/perl -pi -e s/a/b/", "the command perl, which is given link.config"},
	} {
		t.Run(name, func(t *testing.T) {
			script := c.command + parts.Replace(" link.config\nCREATE FILE")
			liveLink(t, fileTexts{"link.sh": script, "link.config": aclLines})
			if _, _, notes := planOf("link.sh"); !strings.Contains(notes, c.want) {
				t.Errorf("the notes of the plan lack %q:\n%s", c.want, notes)
			}
		})
	}
}

func TestWarningChangesNoExitCode(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	const paused = `[{"link_name":"dr","mirror_topic_name":"old","source_topic_name":"old","mirror_status":"PAUSED"}]`
	const confluent = `confluent() { case "$*" in *"link list"*) cat now.json;; *"mirror list"*) cat old.json;; esac; }`
	same, _, _ := strings.Cut(aclResource, "  configs:")
	for name, c := range map[string]struct {
		resource string
		ofDoctor int
	}{
		"steps":         {same + "  configs: {acl.sync.ms: \"9000\"}\n", exitInvalid},
		"nothing to do": {same, exitOK},
		"only a check":  {same + "  mirrorTopics: [{name: old, state: PAUSE}]\n", exitOK},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, fileTexts{
				"a.yaml": c.resource, "kustomization.yaml": "resources: [a.yaml]", "old.json": paused,
			})
			const args = " a.yaml --cluster lkc-west01 now.json old.json dr.json"
			code, out, _ := call(strings.Fields("doctor --wanted" + args)...)
			if code != c.ofDoctor || strings.Count(out, "[wanted-not-applied]") != 1 {
				t.Errorf("doctor exits with %d, want %d and one warning:\n%s", code, c.ofDoctor, out)
			}

			code, script, _ := call(strings.Fields("plan --format commands --to" + args)...)
			if code != exitOK || strings.Count(script, "# WARNING: ") != 1 || strings.Contains(script, "LEFT OUT") {
				t.Errorf("plan exits with %d, want 0 and one warning:\n%s", code, script)
			}
			if out, err := exec.Command("sh", "-c", confluent+"\n"+script).CombinedOutput(); err != nil {
				t.Errorf("the script fails: %v\n%s", err, out)
			}
		})
	}
}

func TestDefinitionFromAPipeIsFinished(t *testing.T) {
	liveLink(t, fileTexts{"kustomization.yaml": "resources: [link.yaml]\nnamePrefix: a-"})
	out, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = out.Close() })
	_, err = in.WriteString(aclResource)
	if err := errors.Join(err, in.Close()); err != nil {
		t.Fatal(err)
	}

	name := fmt.Sprint("/dev/fd/", out.Fd())
	if _, err := os.Stat(name); err != nil {
		t.Skipf("a pipe has no path: %v", err)
	}
	if err := os.Symlink(name, "link.yaml"); err != nil {
		t.Skipf("no symbolic links: %v", err)
	}
	wantOutcome(t, planned, "link.yaml")
}

func TestKindOfJSONOnStandardInputIsDetected(t *testing.T) {
	for name, text := range map[string]string{
		"Terraform": `{"resource_changes":[{"type":"confluent_cluster_link","change":{"after":
			{"source_kafka_cluster": [{"id": "lkc-east01", "bootstrap_endpoint": "east.example.com:9092"}],
			"link_name":"dr","config":{"acl.sync.ms":"9000"}}}}]}`,
		"Kubernetes": `{"apiVersion":"platform.confluent.io/v1beta1","kind":"ClusterLink","metadata":{"name":"dr"},
			"spec":{"configs":{"acl.sync.ms":"9000"}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, fileTexts{"kustomization.yaml": "patches: [", "override.tf": "{"})
			code, out, notes := callWith(text, strings.Fields("plan --to - --cluster lkc-west01 now.json dr.json")...)
			if code != exitOK || !strings.Contains(out, "set acl.sync.ms to 9000") ||
				strings.Contains(notes, "applied") {
				t.Errorf("plan exits with %d, want 0, a step and no warning:\n%s%s", code, out, notes)
			}
		})
	}
}

func TestRootAndModuleInTwoArguments(t *testing.T) {
	liveLink(t, fileTexts{
		"envs/prod/main.tf":    "module \"l\" {\nsource = \"../../modules/link\"\nc = " + aclMap + "\n}\n",
		"envs/web/main.tf":     "module \"w\" {\nsource = \"../../modules/web\"\n}\n",
		"modules/link/main.tf": "variable \"c\" {}\nvariable \"bootstrap\" {}\n" + moduleWith("var.c"),
	})
	top, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	prod, module := filepath.Join(top, "envs/prod"), filepath.Join(top, "modules/link")
	for name, c := range map[string]struct{ from, first, second string }{
		"from the top":  {top, "envs/prod", "modules/link"},
		"from the root": {prod, "../../modules/link", "."},
		"absolute":      {top, prod, module},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(c.from)
			code, out, notes := call("plan", "--to", c.first, "--to", c.second, top+"/now.json", top+"/dr.json")
			if code != exitOK || !strings.Contains(out, "set acl.sync.enable to true") {
				t.Errorf("plan exits with %d, want 0 and a step:\n%s%s", code, out, notes)
			}
			want, _, _ := call("check", module)
			if code, out, notes := call("check", c.first, c.second); code != want {
				t.Errorf("check exits with %d, want %d as for the module:\n%s%s", code, want, out, notes)
			}
		})
	}
	for _, args := range []string{"check envs/prod", "check envs/web modules/link"} {
		if code, _, _ := call(strings.Fields(args)...); code != exitUsage {
			t.Errorf("%s exits with %d, want 2 for a root whose module was not passed", args, code)
		}
	}
}

func TestHintsNameNoFlagThatTheCommandLacks(t *testing.T) {
	liveLink(t, fileTexts{"a.xyz": "a", "a.yaml": "a: b", "a.properties": aclLines})
	for args, flag := range map[string]string{
		"plan --to a.xyz": "--input", "plan --to a.yaml": "--input", "doctor --wanted a.properties": "--link",
	} {
		_, out, notes := call(strings.Fields(args + " now.json")...)
		if text := out + notes; strings.Contains(text, flag) || !strings.Contains(text, ".properties") {
			t.Errorf("%s: want a hint about the file's name, without %s:\n%s", args, flag, text)
		}
	}
}

func TestDoctorNamesPlanForItsFlags(t *testing.T) {
	stopped := strings.Replace(listedTopic, `"mirror_status":"ACTIVE"`, `"mirror_status":"STOPPED"`, 1)
	_, out, _ := callWith(stopped, strings.Fields("doctor --goal source --cluster lkc-west01 -")...)
	if !strings.Contains(out, "with --other. Use linkctl plan for that.") {
		t.Errorf("want a hint that names the command with the flag --other:\n%s", out)
	}
}
