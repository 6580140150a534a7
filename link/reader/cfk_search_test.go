package reader_test

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/link/reader"
)

const (
	patchOfLink  = "patches:\n- {path: p.yaml, target: {name: dr}}\n"
	patchOfKafka = "patches:\n- {path: p.yaml, target: {kind: Kafka}}\n"
	fluxOfBase   = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec:\n  path: ./base\n"
	fluxPatch    = "  patches: [{target: {name: dr}}]\n"
)

// fileTexts has the texts of files by their paths.
type fileTexts = map[string]string

const baseResource = "kind: ClusterLink\nmetadata: {name: dr}\nspec: {}\n"

// baseWith returns a repository with a link in a base of Kustomize, and with more files.
func baseWith(more fileTexts) fstest.MapFS {
	repository := fstest.MapFS{
		"base/link.yaml":          {Data: []byte(baseResource)},
		"base/kustomization.yaml": {Data: []byte("resources: [link.yaml]\n")},
	}
	for name, text := range more {
		repository[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return repository
}

func wantMark(t *testing.T, repository fs.FS, file string, want bool) {
	t.Helper()
	f := reader.ReadFile(file, []byte(baseResource), reader.CFK)
	if err := reader.MarkPatched(repository, map[string]*reader.File{file: f}); err != nil {
		t.Fatal(err)
	}
	if by := f.Items[0].Context().ChangedBy; (by != "") != want {
		t.Errorf("the link is changed by %q, want a change: %t", by, want)
	}
}

// wantMarks checks the link of [baseWith] beside each set of files.
func wantMarks(t *testing.T, changing, harmless map[string]fileTexts) {
	t.Helper()
	for name, more := range changing {
		t.Run(name, func(t *testing.T) { wantMark(t, baseWith(more), "base/link.yaml", true) })
	}
	for name, more := range harmless {
		t.Run(name, func(t *testing.T) { wantMark(t, baseWith(more), "base/link.yaml", false) })
	}
}

func TestMarkPatchedBesideAKustomizationThatIsNotPlainYAML(t *testing.T) {
	const plain, template = "prod/kustomization.yaml", "prod/kustomization.yaml.j2"
	const base, own = "resources:\n- ../base\n", "resources:\n- web.yaml\n"
	wantMarks(t, map[string]fileTexts{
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

func TestMarkPatchedBesideADeploymentThatIsNotPlainYAML(t *testing.T) {
	const argo = "apiVersion: argoproj.io/v1alpha1\nspec:\n  source:\n    path: base\n    kustomize:\n"
	const ofFlux = "patches:\n- target: {kind: Kustomization}\n  patch: |\n    spec: {patches: [{patch: x, target: {kind: KIND}}]}\n"
	padding := strings.Repeat("#"+strings.Repeat("x", 1022)+"\n", 1100)
	wantMarks(t, map[string]fileTexts{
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

func TestMarkPatchedBesideAPatchOfADeployment(t *testing.T) {
	const argo = "spec: {source: {repoURL: a, path: base}}\n"
	fluxOfWeb := strings.Replace(fluxOfBase, "base", "web", 1)
	edit := func(deployment, name, patch string) fileTexts {
		return fileTexts{
			"prod/a.yaml":             "metadata: {name: apps}\n" + deployment,
			"prod/kustomization.yaml": "resources: [a.yaml]\npatches: [{target: {name: " + name + "}, patch: '" + patch + "'}]\n",
		}
	}
	wantMarks(t, map[string]fileTexts{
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

func TestMarkPatchedFollowsKustomizations(t *testing.T) {
	const own, prod, ofLinks = "base/kustomization.yaml", "overlays/prod/kustomization.yml", "patches:\n- {path: p.yaml, target: {kind: ClusterLink}}\n"
	const flux, argo = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec: ", "apiVersion: argoproj.io/v1alpha1\nspec:\n  sources: ["
	const link, base = "resources: [link.yaml]\n", "resources: [../../base]\n"
	wantMarks(t, map[string]fileTexts{
		"own patch":              {own: link + ofLinks},
		"overlay":                {prod: base + ofLinks},
		"two overlays":           {prod: base, "eu/kustomization.yaml": "bases: [../overlays/prod/]\n" + ofLinks},
		"file of a patch":        {prod: base + "patchesStrategicMerge: [p.yaml]\n", "overlays/prod/p.yaml": "kind: ClusterLink\n"},
		"missing patch":          {prod: base + "patches: [{path: p.yaml}]\n"},
		"text of a patch":        {prod: base + "patches: [{patch: 'kind: ClusterLink'}]\n"},
		"target by name":         {prod: base + "patches: [{path: p.yaml, target: {name: dr}}]\n"},
		"replacement":            {prod: base + "replacements: [{targets: [{select: {kind: Cluster.*}}]}]\n"},
		"component":              {prod: base + "components: [../../tls]\n"},
		"patch in a component":   {prod: base + "components: [../../tls]\n", "tls/kustomization.yaml": ofLinks},
		"circle of components":   {prod: base + "components: [.]\n"},
		"hidden overlay":         {".k8s/prod/kustomization.yaml": base + ofLinks},
		"Flux":                   {"a.yaml": flux + "{path: ./base, patches: [{target: {name: dr}}]}"},
		"Flux of a folder above": {"a.yaml": flux + "{patches: [{target: {name: dr}}]}"},
		"Argo CD":                {"a.yaml": argo + "{path: overlays/prod, kustomize: {namePrefix: a-}}]", prod: base},
		"set of Argo CD":         {"a.yaml": argo + "{path: 'overlays/{{env}}', kustomize: {namePrefix: a-}}]", prod: base},
		"Argo CD in a chart":     {"a.yaml": "{{- if .Values.a }}\n" + argo + "{repoURL: {{ .Values.url }}, path: base, kustomize: {namePrefix: a-}}]\n{{- end }}\n"},
		"source of Argo CD":      {"base/.argocd-source.yaml": "kustomize: {namePrefix: a-}"},
		"variable of Flux":       {"a.yaml": flux + "{path: './${ENV}', patches: [{target: {name: dr}}]}"},
		"HelmRelease":            {"a.yaml": "spec: {chart: {spec: {chart: ./base}}, postRenderers: [{kustomize: {patches: [{target: {name: dr}}]}}]}"},
		"template":               {prod + ".j2": base + ofLinks},
		"prefix of names":        {prod: base + "namePrefix: prod-\n"},
		"malformed":              {own: "resources: ["},
		"marked document":        {prod: "# prod\n---\n" + base + ofLinks},
		"circle of folders":      {own: "resources: [link.yaml, ../overlays/prod]\n", prod: base + ofLinks},
	}, map[string]fileTexts{
		"namespace":              {prod: base + "namespace: prod\n"},
		"other target":           {prod: base + "patches: [{path: p.yaml, target: {kind: Kafka}}]\n"},
		"other patch":            {prod: base + "patches: [{path: p.yaml}]\n", "overlays/prod/p.yaml": "kind: Kafka\n"},
		"other link":             {prod: base + "patches: [{path: p.yaml, target: {kind: ClusterLink, name: other}}]\n"},
		"other component":        {prod: base + "components: [../../tls]\n", "tls/kustomization.yaml": "patches: [{path: p.yaml}]", "tls/p.yaml": "---\nkind: Kafka\n---\n"},
		"Flux without patches":   {"a.yaml": flux + "{path: ./base}"},
		"Flux of another folder": {"a.yaml": flux + "{path: ./apps, patches: [{target: {name: dr}}]}"},
		"other base":             {prod: "resources: [../../other]\n" + ofLinks},
		"output of a build":      {own: "resources: [source.yaml]\n" + ofLinks},
	})
}

func TestMarkPatchedBesideAnOverlayOfYtt(t *testing.T) {
	overlay := func(by string) fileTexts {
		return fileTexts{"prod.yml": "#@overlay/match by=overlay." + by + "\n---\nspec: {}\n"}
	}
	wantMarks(t, map[string]fileTexts{
		"of links":          overlay(`subset({"kind": "ClusterLink"})`),
		"in another folder": {"prod/a.yml": "#@overlay/match by=overlay.index(0)\n---\nkind: ClusterLink\n"},
		"of all":            overlay("all"),
	}, map[string]fileTexts{"of services": overlay(`subset({"kind": "Service"})`)})
}

func TestMarkPatchedFollowsSymbolicLinks(t *testing.T) {
	symlink := func(to string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(to), Mode: fs.ModeSymlink} }
	for name, c := range map[string]struct{ target, resource, passed string }{
		"folder":            {"../base", "shared", "base/link.yaml"},
		"file":              {"../base/link.yaml", "shared", "base/link.yaml"},
		"within a path":     {"..", "shared/base", "base/link.yaml"},
		"absolute":          {"/checkout/base", "shared", "base/link.yaml"},
		"passed through it": {"../base", "../base", "prod/shared/link.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			overlay := "resources: [circle, " + c.resource + "]\n" + patchOfLink
			repository := baseWith(fileTexts{"prod/kustomization.yaml": overlay})
			repository["prod/shared"] = symlink(c.target)
			repository["prod/circle"] = symlink("circle")
			wantMark(t, repository, c.passed, true)
		})
	}
	t.Run("in a folder of Flux", func(t *testing.T) {
		repository := fstest.MapFS{"link.yaml": {}, "base/a.yaml": {Data: []byte(fluxOfBase + fluxPatch)}}
		wantMark(t, repository, "link.yaml", false)
		repository["base/dr.yaml"] = symlink("../link.yaml")
		wantMark(t, repository, "link.yaml", true)
	})
}

func TestMarkPatchedNamesAFileThatIsTooLong(t *testing.T) {
	f := reader.ReadFile("a.yaml", []byte(baseResource), reader.CFK)
	repository := fstest.MapFS{"dump.yaml": {Data: make([]byte, 64<<20+1)}}
	err := reader.MarkPatched(repository, map[string]*reader.File{"a.yaml": f})
	if err == nil || !strings.Contains(err.Error(), "dump.yaml has more than 64 MiB") {
		t.Errorf("MarkPatched returns %v, want an error about the file", err)
	}
}
