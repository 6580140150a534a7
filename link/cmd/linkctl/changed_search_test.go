package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	patchOfLink  = "patches:\n- {path: p.yaml, target: {name: dr}}\n"
	patchOfKafka = "patches:\n- {path: p.yaml, target: {kind: Kafka}}\n"
	fluxOfBase   = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec:\n  path: ./base\n"
	fluxPatch    = "  patches: [{target: {name: dr}}]\n"
)

func kustomizedLink() fileTexts {
	return fileTexts{"base/link.yaml": aclResource, "base/kustomization.yaml": "resources: [link.yaml]\n"}
}

func TestPlanBesideAKustomizationThatIsNotPlainYAML(t *testing.T) {
	const plain, template = "prod/kustomization.yaml", "prod/kustomization.yaml.j2"
	const base, own = "resources:\n- ../base\n", "resources:\n- web.yaml\n"
	wantStepsUnlessChanged(t, "base", kustomizedLink(), map[string]fileTexts{
		"condition":           {template: base + "{% if dr %}\n" + patchOfLink + "{% endif %}\n"},
		"first branch":        {template: base + "{{ if .dr }}\n" + patchOfLink + "{{ else }}\n" + patchOfKafka + "{{ end }}\n"},
		"inserted patches":    {template: base + "patches:\n  {{ patches | to_yaml }}\n"},
		"included file":       {template: "{% include 'common.j2' %}\n"},
		"computed base":       {template: "resources:\n- {{ base }}\n" + patchOfLink},
		"variable in a base":  {plain + ".in": "resources:\n- ../${BASE}\n" + patchOfLink},
		"other delimiters":    {template: "resources:\n- [[ base ]]\n" + patchOfLink},
		"ERB":                 {plain + ".erb": base + "<% if dr %>\n" + patchOfLink + "<% end %>\n"},
		"ytt":                 {plain: base + "patches: #@ data.values.patches\n"},
		"rendered elsewhere":  {"roles/kafka/templates/kustomization.yaml.j2": base + patchOfLink},
		"variant":             {"prod/kustomization-dr.yaml": base + patchOfLink},
		"any name":            {"prod/dr.yaml": "apiVersion: kustomize.config.k8s.io/v1beta1\n" + base + patchOfLink},
		"malformed":           {plain: "resources:\r\n\r\n- ../base\r\npatches: [\r\n"},
		"long":                {plain: base + strings.Repeat("#\n", 1<<17) + patchOfLink},
		"Latin-1":             {plain: "# Z\xfcrich\n" + base + patchOfLink},
		"template in between": {template: "{% if dr %}\n" + base + "{% endif %}\n", "eu/kustomization.yaml": "resources: [../prod]\n" + patchOfLink},
		"chart":               {plain: "helmGlobals: {chartHome: ..}\nhelmCharts: [{name: base}]\n" + patchOfLink},
		"URL":                 {plain: "resources:\n- https://example.com/a/b/c//base?ref=${TAG}\n" + patchOfLink},
		"URL of SSH":          {plain: "resources:\n- git@example.com:a/b.git/base\n" + patchOfLink},
		"URL of a file":       {plain: "resources:\n- https://example.com/a/b/main/base/link.yaml\n" + patchOfLink},
		"letter case":         {plain: "Resources: [../base]\nnameprefix: a-\n"},
		"short name":          {"prod/dr-kustomization.j2": base + patchOfLink},
		"malformed flow":      {plain: "{resources: [../base], patches: ["},
		"after the metadata":  {template: "metadata:\n  name: a\n{% include 'patches.j2' %}\n" + base},
		"after a text":        {template: base + "patches:\n- target: {kind: Kafka}\n  patch: |\n    a\n    {{- include \"p\" . | nindent 0 }}\n"},
		"rendered name":       {"base/kustomization.yaml.j2": "resources: [link-dr.yaml]\n" + patchOfLink},
		"no API group":        {plain: "apiVersion: v1beta1\n" + base + patchOfLink},
		"way round":           {plain: "resources:\n- ../../checkout/base\n" + patchOfLink},
	}, map[string]fileTexts{
		"condition of another patch": {template: base + "{% if big %}\n" + patchOfKafka + "{% endif %}\n"},
		"computed namespace":         {template: base + "namespace: {{ env }}\n"},
		"computed file":              {template: "resources:\n- {{ app }}.yaml\nnamePrefix: a-\n"},
		"malformed, of other files":  {plain: own + "patches: [\n"},
		"URL of another folder":      {plain: "resources:\n- https://example.com/a/b/deploy/base\nnamePrefix: a-\n"},
		"URL of another file":        {plain: "resources:\n- https://example.com/a/b/${TAG}/install.yaml\nnamePrefix: a-\n"},
		"backup":                     {plain + ".orig": base + patchOfLink},
		"conflict":                   {plain: own + "<<<<<<< HEAD\n- a.yaml\n=======\n- b.yaml\n>>>>>>> web\n"},
		"template of a patch":        {template: "resources:\n- {{ f }}\npatches: [{path: p.yaml}]\n", "prod/p.yaml.j2": "kind: Kafka\nspec: {{ spec }}\n"},
		"script":                     {"bin/build-kustomization": "#!/bin/sh\nkustomize build $1\n"},
		"comments":                   {plain: "# nothing yet\n"},
	})
}

func TestPlanBesideADeploymentThatIsNotPlainYAML(t *testing.T) {
	const argo = "apiVersion: argoproj.io/v1alpha1\nspec:\n  source:\n    path: base\n    kustomize:\n"
	const ofFlux = "patches:\n- target: {kind: Kustomization}\n  patch: |\n    spec: {patches: [{patch: x, target: {kind: KIND}}]}\n"
	padding := strings.Repeat("#"+strings.Repeat("x", 1022)+"\n", 1100)
	wantStepsUnlessChanged(t, "base", kustomizedLink(), map[string]fileTexts{
		"long file":           {"a.yaml": padding + "---\n" + fluxOfBase + fluxPatch},
		"long document":       {"a.yaml": fluxOfBase + padding[:1<<18] + fluxPatch},
		"UTF-16":              {"a.yaml": "\xff\xfe" + strings.Join(strings.Split(fluxOfBase+fluxPatch, ""), "\x00") + "\x00"},
		"malformed":           {"a.yaml": fluxOfBase + "  patches: [\n"},
		"malformed, no path":  {"a.yaml": "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec:\n  patches: [{path: /spec\n"},
		"inserted fields":     {"a.yaml": fluxOfBase + "  {{- toYaml .Values.more | nindent 2 }}\n"},
		"inserted in Argo":    {"a.yaml": argo + "      {{- toYaml .Values.more | nindent 6 }}\n"},
		"path in branches":    {"a.yaml": fluxOfBase + "  {{ else }}\n  path: ./web\n" + fluxPatch},
		"JSON":                {"a.json": `{"spec": {"source": {"path": "base", "kustomize": {"namePrefix": "a-"}}}}`},
		"templatePatch":       {"a.yaml": "spec:\n  template: {spec: {source: {path: base}}}\n  templatePatch: 'spec: {source: {kustomize: {namePrefix: a-}}}'\n"},
		"patched deployment":  {"prod/kustomization.yaml": strings.Replace(ofFlux, "KIND", "ClusterLink", 1)},
		"inserted components": {"a.yaml": fluxOfBase + "  components:\n  {{- toYaml .c | nindent 4 }}\n"},
		"inserted patches":    {"a.yaml": fluxOfBase + "  patches:\n  {{- toYaml .p | nindent 4 }}\n"},
		"values of a chart":   {"values.yaml": "extra: {patches: [{target: {kind: ClusterLink}}]}\n"},
		"malformed values":    {"values.yaml": "patches:\n- target:\n    name: dr\n    kind: ClusterLink\nmore: [\n"},
		"long overlay":        {"base/a.yaml": padding + "#@overlay/match by=overlay.all\n---\nspec: {}\n"},
	}, map[string]fileTexts{
		"long file without patches":  {"a.yaml": padding + "---\n" + fluxOfBase},
		"inserted labels":            {"a.yaml": "metadata:\n  name: a\n{{ include \"labels\" . | indent 2 }}\n" + fluxOfBase},
		"malformed, other folder":    {"a.yaml": strings.Replace(fluxOfBase, "base", "web", 1) + "  patches: [\n"},
		"inserted in another field":  {"a.yaml": fluxOfBase + "  dependsOn:\n  {{- toYaml .d | nindent 4 }}\n"},
		"named like a kustomization": {"chart/kustomization.yaml": "{{- include \"validate\" . }}\n---\n" + fluxOfBase},
		"values for another link":    {"values.yaml": "extra: {patches: [{target: {kind: ClusterLink, name: other}}]}\n"},
		"links of another folder":    {"a.yaml": strings.Replace(fluxOfBase, "base", "web", 1) + "  patches: [{target: {kind: ClusterLink}}]\n"},
		"malformed, other target":    {"values.yaml": "patches: [{target: {kind: Kafka}}]\nwatch: [ClusterLink\n"},
		"schema":                     {"a.yaml": "---\nkind: CustomResourceDefinition\npath: {type: string}\nkustomize: {patches: {type: array}}\n"},
		"deployment of other kinds":  {"prod/kustomization.yaml": strings.Replace(ofFlux, "KIND", "Kafka", 1)},
	})
}

func TestPlanBesideAPatchOfADeployment(t *testing.T) {
	const argo = "spec: {source: {repoURL: a, path: base}}\n"
	fluxOfWeb := strings.Replace(fluxOfBase, "base", "web", 1)
	edit := func(deployment, name, patch string) fileTexts {
		return fileTexts{
			"prod/a.yaml":             "metadata: {name: apps}\n" + deployment,
			"prod/kustomization.yaml": "resources: [a.yaml]\npatches: [{target: {name: " + name + "}, patch: '" + patch + "'}]\n",
		}
	}
	wantStepsUnlessChanged(t, "base", kustomizedLink(), map[string]fileTexts{
		"folder":        edit(fluxOfWeb+fluxPatch, "apps", "[{op: replace, path: /spec/path, value: ./base}]"),
		"merged folder": edit(fluxOfWeb+fluxPatch, "a.*", "{kind: Kustomization, spec: {path: ./base}}"),
		"prefix":        edit(fluxOfBase, "apps", "[{op: add, path: /spec/namePrefix, value: a-}]"),
		"component":     edit(fluxOfBase, "apps", "[{op: add, path: /spec/components/-, value: ../dr}]"),
		"missing patch": {"prod/a.yaml": fluxOfBase, "prod/kustomization.yaml": "patches: [{path: p.yaml, target: {kind: Kustomization}}]"},
		"text to merge": {"prod/a.yaml": fluxOfBase, "prod/kustomization.yaml": "patchesStrategicMerge:\n- |\n  kind: Kustomization\n  spec: {namePrefix: a-}\n"},
		"Argo CD":       edit(argo, "apps", "[{op: add, path: /spec/source/kustomize, value: {nameSuffix: -a}}]"),
	}, map[string]fileTexts{
		"folder without patches": edit(fluxOfWeb, "apps", "[{op: replace, path: /spec/path, value: ./base}]"),
		"other deployment":       edit(fluxOfBase+"  interval: {{ i }}\n", "web", "[{op: add, path: /spec/namePrefix, value: a-}]"),
		"interval":               edit(fluxOfBase, "apps", "[{op: add, path: /spec/interval, value: 1m}]"),
	})
}

func TestPatchIsFoundAroundASubmodule(t *testing.T) {
	base := with(kustomizedLink(), fileTexts{".git/HEAD": "\n", ".gitmodules": "\n", "base/.git": "gitdir: ../.git/modules/base\n"})
	wantStepsUnlessChanged(t, "base", base, map[string]fileTexts{"overlay": {"prod/kustomization.yaml": "resources: [../base]\n" + patchOfLink}}, nil)
}

// symlinkIn makes a symbolic link below the current directory, for which TOP stands in the target.
func symlinkIn(t *testing.T, name, target string) {
	t.Helper()
	top, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(strings.Replace(target, "TOP", top, 1), name); err != nil {
		t.Skipf("no symbolic links: %v", err)
	}
}

func TestPatchIsFoundBehindASymbolicLink(t *testing.T) {
	for name, c := range map[string]struct{ target, resource, passed string }{
		"folder":            {"../base", "shared", "base"},
		"file":              {"../base/link.yaml", "shared", "base"},
		"within a path":     {"..", "shared/base", "base"},
		"absolute":          {"TOP/base", "shared", "base"},
		"passed through it": {"../base", "../base", "prod/shared/link.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, with(kustomizedLink(), fileTexts{"prod/kustomization.yaml": "resources: [circle, " + c.resource + "]\n" + patchOfLink}))
			symlinkIn(t, "prod/shared", c.target)
			symlinkIn(t, "prod/circle", "circle")
			wantNoSteps(t, c.passed)
		})
	}
	t.Run("in a folder of Flux", func(t *testing.T) {
		liveLink(t, fileTexts{"link.yaml": aclResource, "base/a.yaml": fluxOfBase + fluxPatch})
		wantSteps(t, "link.yaml")
		symlinkIn(t, "base/dr.yaml", "../link.yaml")
		wantNoSteps(t, "link.yaml")
	})
}

func TestPlanNamesAFileThatWasNotSearched(t *testing.T) {
	liveLink(t, with(kustomizedLink(), fileTexts{"dump.yaml": "a: b\n"}))
	if err := os.Truncate("dump.yaml", 64<<20+1); err != nil {
		t.Fatal(err)
	}
	code, out, _ := call("plan", "--format", "json", "--to", "base", "--cluster", "lkc-west01", "now.json", "dr.json")
	if code != exitOK || !strings.Contains(out, "dump.yaml has more than 64 MiB") {
		t.Errorf("plan exits with %d, want 0 and a finding about the file:\n%s", code, out)
	}
}

func TestDefinitionFromAPipeIsFinished(t *testing.T) {
	liveLink(t, fileTexts{"kustomization.yaml": "resources: [link.yaml]\n" + patchOfLink})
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
	symlinkIn(t, "link.yaml", name)
	wantSteps(t, "link.yaml")
}

func moduleWithInput() fileTexts {
	return fileTexts{"tf/main.tf": "variable \"c\" {}\n" + moduleWith("var.c"), "tf/terraform.tfvars": "c = " + aclMap + "\n"}
}

func TestChangingFileIsFoundFromAnyFolder(t *testing.T) {
	for name, c := range map[string]struct{ from, to, cause string }{
		"from the module":      {"tf", ".", "env/prod.tfvars"},
		"from the variables":   {"env", "../tf", "env/prod.tfvars"},
		"from outside":         {t.TempDir(), "TOP/tf/main.tf", "env/prod.tfvars"},
		"linked module":        {".", "a/b/current", "env/prod.tfvars"},
		"in a linked module":   {"TOP/a/b/current", ".", "env/prod.tfvars"},
		"from a linked folder": {"TOP/a/b/current", "../base", "env/kustomization.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, with(with(moduleWithInput(), kustomizedLink()), fileTexts{
				"env/prod.tfvars": "c = {}\n", "env/kustomization.yaml": "resources: [../base]\n" + patchOfLink, ".git/HEAD": "\n", "a/b/README": "\n",
			}))
			symlinkIn(t, "a/b/current", "../../tf")
			top, err := filepath.Abs(".")
			if err != nil {
				t.Fatal(err)
			}
			t.Chdir(strings.Replace(c.from, "TOP", top, 1))

			code, out, notes := callWith(listedLink, "plan", "--to", strings.Replace(c.to, "TOP", top, 1), "--cluster", "lkc-west01", "-")
			if code != exitInvalid || !strings.Contains(notes, c.cause+" may change") {
				t.Errorf("plan exits with %d, want 1 and the file:\n%s%s", code, out, notes)
			}
		})
	}
}

func TestFileOfVariablesIsFoundBehindASymbolicLink(t *testing.T) {
	liveLink(t, with(moduleWithInput(), fileTexts{"net/main.tf": "variable \"c\" {}\n", "net/env/prod.tfvars": "c = {}\n"}))
	symlinkIn(t, "tf/circle", "..")
	wantSteps(t, "tf")
	symlinkIn(t, "tf/absolute", "TOP/net/env")
	if _, _, notes := planOf("tf"); !strings.Contains(notes, "tf/absolute can't be listed") {
		t.Errorf("want a warning about the absolute link:\n%s", notes)
	}
	symlinkIn(t, "tf/env", "../net/env")
	wantNoSteps(t, "tf")
}
