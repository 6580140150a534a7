package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/validate"
)

// tree writes files below a new directory: name, text, name, text, …
func tree(t *testing.T, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i := 0; i < len(files); i += 2 {
		file := filepath.Join(dir, filepath.FromSlash(files[i]))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const goodLink = `{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"a.example.com:9092"}]}`

// A repository has many files that are no definitions, of the same formats.
func TestRepository(t *testing.T) {
	dir := tree(
		t,
		"link.json", goodLink,
		"package.json", `{"name":"app","version":"1.0.0"}`,
		"tsconfig.json", `{"compilerOptions":{}}`,
		"log4j.properties", "log4j.rootLogger=INFO\n",
		"requirements.txt", "kafka-python==2.0\n",
		"main.tf", "resource \"aws_instance\" \"a\" {}\n",
		"empty.json", `{}`,
		"app.ts", "export {}\n",
		"tool.py", "print(1)\n",
	)
	code, stdout, stderr := call("check", dir)
	if want := "1 definition: 1 valid, 0 errors, 0 warnings; 8 files skipped\n"; code != exitOK || stdout != want || stderr != "" {
		t.Errorf("exit %d, %s%s", code, stdout, stderr)
	}
	_, stdout, stderr = call("check", "-v", "--format", "json", dir)
	for _, name := range []string{"package.json", "tsconfig.json", "log4j.properties", "requirements.txt", "main.tf", "empty.json", "app.ts", "tool.py"} {
		if !strings.Contains(stderr, filepath.Join(dir, name)+": skipped: ") {
			t.Errorf("-v does not list %s:\n%s", name, stderr)
		}
	}
	if strings.Count(stdout, `"file"`) != 1 {
		t.Errorf("JSON has other files: %s", stdout)
	}
}

// What has the words of links and defines none is skipped, and what defines
// some in a way of its own is not.
func TestRepositoryOfWords(t *testing.T) {
	const resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: a\nspec:\n  destinationKafkaCluster: {}\n  sourceKafkaCluster:\n    bootstrapEndpoint: a.example.com:9092\n"
	dir := tree(
		t,
		"about.sh", "# see confluent kafka link create\nkubectl get pods\n",
		"crd.yaml", "kind: CustomResourceDefinition\nspec:\n  names:\n    kind: ClusterLink\n",
		"data.tf", "data \"confluent_cluster_link\" \"a\" {\n  link_name = \"a\"\n}\n",
		"apply.sh", "kubectl apply -f - <<E\n"+resource+"E\n",
		"exec.tf", "resource \"null_resource\" \"a\" {\n  provisioner \"local-exec\" {\n    command = \"kafka-cluster-links --create --link a --config bootstrap.servers=a:9092\"\n  }\n}\n",
	)
	code, stdout, stderr := call("check", dir)
	if want := "2 definitions: 2 valid, 0 errors, 0 warnings; 3 files skipped\n"; code != exitOK || stdout != want || stderr != "" {
		t.Errorf("exit %d, %s%s", code, stdout, stderr)
	}
}

// Directories in each other, what is left out of them, and every extension.
func TestDirectories(t *testing.T) {
	script := "confluent kafka link create a --source-cluster lkc-a --source-bootstrap-server a.example.com:9092\n"
	dir := tree(
		t,
		".git/config", "",
		".gitignore", "/build/\n*.tmp.json\nlink.json/\n",
		"a/.gitignore", "skipped.json\n",
		"a/b/link.json", goodLink,
		"a/b/skipped.json", goodLink,
		"a/b/out.tmp.json", goodLink,
		"a/link.sh", script,
		"a/create", "#!/bin/sh\n"+script,
		"a/notes", "nothing",
		"a/gen/.gitignore", "*.json\n!kept.json\n",
		"a/gen/out.json", goodLink,
		"a/gen/kept.json", goodLink,
		"build/link.json", goodLink,
		"x.tmp.json", goodLink,
		".hidden/link.json", goodLink,
		"node_modules/x/link.json", goodLink,
		"test/link.json", goodLink,
		"link.yaml", "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: a\nspec:\n  sourceKafkaCluster:\n    bootstrapEndpoint: a.example.com:9092\n    clusterID: lkc-a\n",
		"link.properties", "bootstrap.servers=a.example.com:9092\nacl.sync.ms=5000\n",
	)
	files := func(args ...string) (list []string) {
		t.Helper()
		_, found := objects(t, "", args...)
		for _, o := range found {
			rel, err := filepath.Rel(dir, o.File)
			if err != nil {
				t.Fatal(err)
			}
			list = append(list, filepath.ToSlash(rel))
		}
		return list
	}
	want := []string{"a/b/link.json", "a/create", "a/gen/kept.json", "a/link.sh", "link.properties", "link.yaml", "test/link.json"}
	if got := files(dir); !slices.Equal(got, want) {
		t.Errorf("reads %q, want %q", got, want)
	}
	if got := files("--exclude", "test/", "--exclude", "*.sh", "--exclude", "/a/gen", dir); !slices.Equal(got, []string{"a/b/link.json", "a/create", "link.properties", "link.yaml"}) {
		t.Errorf("with --exclude reads %q", got)
	}
	// A directory of a repository has the rules of those above it.
	if got := files(filepath.Join(dir, "a", "gen")); !slices.Equal(got, []string{"a/gen/kept.json"}) {
		t.Errorf("of a/gen reads %q", got)
	}
	if got := files(filepath.Join(dir, "a", "b")); !slices.Equal(got, []string{"a/b/link.json"}) {
		t.Errorf("of a/b reads %q", got)
	}
	// Who names a file wants it.
	if got := files(filepath.Join(dir, "x.tmp.json")); len(got) != 1 {
		t.Errorf("a file that .gitignore names: %q", got)
	}
	if code, _, stderr := call("check", "--exclude", "[", dir); code != exitUsage || !strings.Contains(stderr, "bracket") {
		t.Errorf("exit %d, %s", code, stderr)
	}
}

// What a directory has besides files is skipped: links that lead nowhere or
// round, and devices, which may never end.
func TestNoFiles(t *testing.T) {
	dir := tree(t, "link.json", goodLink)
	for name, to := range map[string]string{"gone.json": "none.json", "round": ".", "device.json": os.DevNull} {
		if err := os.Symlink(to, filepath.Join(dir, name)); err != nil {
			t.Skip(err)
		}
	}
	code, stdout, stderr := call("check", "-v", dir)
	if !strings.Contains(stderr, "device.json: skipped: it is not a regular file") || !strings.Contains(stderr, "gone.json: skipped: it is a symbolic link to") {
		t.Errorf("-v says %s", stderr)
	}
	if want := "1 definition: 1 valid, 0 errors, 0 warnings; 2 files skipped\n"; code != exitOK || stdout != want {
		t.Errorf("exit %d, %s%s", code, stdout, stderr)
	}
}

// A file whose format nobody knows is not guessed to be anything.
func TestUnknownFormat(t *testing.T) {
	dir := tree(t, "a.ts", "const link = 1\n", "b.py", "x = 1\n", "c", "x=1\n", "link.json", goodLink)
	for _, name := range []string{"a.ts", "b.py", "c"} {
		file := filepath.Join(dir, name)
		code, stdout, stderr := call("check", file, filepath.Join(dir, "link.json"))
		if code != exitUsage || !strings.Contains(stderr, name+": unknown file format; set it with --input json|properties|cfk|terraform|cli") || !strings.Contains(stdout, "1 definition: 1 valid") {
			t.Errorf("%s: exit %d, %s%s", name, code, stdout, stderr)
		}
		if code, _, _ := call("check", "--input", "properties", file); code == exitUsage {
			t.Errorf("%s with --input: exit %d", name, code)
		}
	}
}

// What files do to links that are there is checked, too, and told as an object
// behind the definitions.
func TestOperations(t *testing.T) {
	create := "confluent kafka link create west --cluster lkc-b --source-cluster lkc-a --source-bootstrap-server a.example.com:9092 --source-api-key K --source-api-secret S --config cluster.link.prefix=w.\n"
	dir := tree(
		t,
		"ops.sh", create+"confluent kafka mirror create x.orders --cluster lkc-b --link west --source-topic orders\n",
		"good.sh", create+"confluent kafka mirror create orders --cluster lkc-b --link west\n",
		"only.sh", "confluent kafka mirror pause orders --link west\n",
	)
	code, stdout, _ := call("check", filepath.Join(dir, "ops.sh"))
	if code != exitInvalid || !strings.Contains(stdout, `ops.sh:2:31: error: mirror_topic_name is "x.orders", but must be "w.orders" [mirror-renamed]`) ||
		!strings.HasSuffix(stdout, "1 definition: 1 valid, but the rest (mirror topics, commands, references) is not: 1 error, 0 warnings, 1 operation\n") {
		t.Errorf("exit %d, %s", code, stdout)
	}
	_, list := objects(t, "", filepath.Join(dir, "ops.sh"))
	if len(list) != 2 || !*list[0].Valid || *list[1].Valid || list[1].Problems[0].Line != 2 {
		t.Errorf("%+v", list)
	}
	ignored := tree(t, "ops.sh", create+"confluent kafka mirror create x.orders --cluster lkc-b --link west --source-topic orders # linkctl:ignore mirror-renamed\n")
	if code, list := objects(t, "", filepath.Join(ignored, "ops.sh")); code != exitOK || len(list) != 2 || len(list[1].Problems) > 0 {
		t.Errorf("with a problem left out: exit %d, %+v", code, list)
	}
	if _, list := objects(t, "", filepath.Join(dir, "good.sh")); len(list) != 1 || !*list[0].Valid {
		t.Errorf("%+v", list)
	}
	if code, list := objects(t, "", filepath.Join(dir, "only.sh")); code != exitOK || len(list) != 1 || !*list[0].Valid {
		t.Errorf("exit %d, %+v", code, list)
	}
	if _, stdout, _ := call("check", filepath.Join(dir, "only.sh")); stdout != "0 definitions: 0 valid, 0 errors, 0 warnings, 1 operation\n" {
		t.Error(stdout)
	}
	// So is what definitions do to mirror topics by themselves.
	mirrors := tree(t, "link.yaml", "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: west}\nspec:\n"+
		"  sourceKafkaCluster: {bootstrapEndpoint: 'a.example.com:9092', clusterID: lkc-a}\n  mirrorTopicOptions: {prefix: w.}\n  mirrorTopics:\n  - {name: orders, sourceTopicName: orders}\n")
	if code, stdout, _ := call("check", filepath.Join(mirrors, "link.yaml")); code != exitInvalid || !strings.Contains(stdout, "link.yaml:8:") || !strings.Contains(stdout, "[mirror-renamed]") {
		t.Errorf("exit %d, %s", code, stdout)
	}
	// Commands about definitions pass it over, or say that there is none.
	if code, _, _ := call("graph", filepath.Join(dir, "good.sh")); code != exitOK {
		t.Errorf("graph: exit %d", code)
	}
	if code, _, stderr := call("convert", "--to", "json", filepath.Join(dir, "only.sh")); code != exitInvalid || !strings.Contains(stderr, "no command that creates a cluster link") {
		t.Errorf("convert: exit %d, %s", code, stderr)
	}
}

// A fault of this program names the input, and hides nothing of the others.
func TestProtect(t *testing.T) {
	err := lint.Protect("definition 3", func() { panic("index out of range") })
	if err == nil || !strings.Contains(err.Error(), "definition 3: ") || !strings.Contains(err.Error(), "index out of range") {
		t.Errorf("got %v", err)
	}
	if err := lint.Protect("", func() {}); err != nil {
		t.Error(err)
	}
	link := filepath.Join(tree(t, "link.json", goodLink), "link.json")
	var stdout, stderr strings.Builder
	code := run([]string{"check", "-", link}, faulty{}, &stdout, &stderr)
	if code != exitUsage || !strings.Contains(stderr.String(), "linkctl: -: reading: ") || !strings.Contains(stdout.String(), "1 definition: 1 valid") {
		t.Errorf("exit %d, %s%s", code, &stdout, &stderr)
	}
	// An excerpt that can't be made costs the excerpt, and is told.
	e := &env{out: &output{w: &stdout}}
	out := newText(e)
	unparsed := &lint.Document{File: files.File{Name: "a.json"}, Data: []byte("text")}
	out.excerpt(&lint.Definition{Document: unparsed}, &validate.Problem{Offset: 1}, 1)
	out.printf("next\n")
	if err := e.fault; err == nil || !strings.Contains(err.Error(), "a.json: ") || !strings.HasSuffix(stdout.String(), "next\n") {
		t.Errorf("%v, %s", err, &stdout)
	}
}

// faulty is an input that this program stumbles over.
type faulty struct{}

func (faulty) Read([]byte) (int, error) { panic("index out of range") }

// The hook is given the files that linkctl's page speaks of.
func TestHookMatchesTheReadme(t *testing.T) {
	hook, err := os.ReadFile("../../../.pre-commit-hooks.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(hook), "  files: ")
	text, _, _ := strings.Cut(rest, "\n")
	readme, err := os.ReadFile("../../../link/cmd/linkctl/README.md")
	if err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(text)
	n := 0
	for line := range strings.Lines(string(readme)) {
		if _, args, ok := strings.Cut(line, "linkctl check "); ok {
			for word := range strings.FieldsSeq(strings.ReplaceAll(args, "`", " ")) {
				if ext := filepath.Ext(word); ext == ".json" || ext == ".tf" || ext == ".yaml" || ext == ".sh" {
					if n++; !pattern.MatchString(word) {
						t.Errorf("the hook does not match %s of the page", word)
					}
				}
			}
		}
	}
	if n == 0 {
		t.Error("the page names no file")
	}
	for name, want := range map[string]bool{
		"links/east.json": true, "deploy/cluster-link.tf": true, "mylink.properties": true, "a/b/link-create.sh": true, "clusterLinks.yaml": true,
		"package.json": false, "linkedin.json": false, "src/blink.json": false, "README.md": false,
	} {
		if pattern.MatchString(name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

// A plan that is far longer than a definition may be is read as a stream, and its
// problems have their places in it.
func TestLongPlan(t *testing.T) {
	var b strings.Builder
	b.WriteString(`{"format_version":"1.2","terraform_version":"1.11","resource_changes":[` + "\n")
	for b.Len() < 8<<20 {
		b.WriteString(`{"address":"aws_instance.a","mode":"managed","type":"aws_instance","change":{"actions":["create"],"before":null,"after":{"tags":"` + strings.Repeat("x", 500) + `"}}},` + "\n")
	}
	line := strings.Count(b.String(), "\n") + 1
	b.WriteString(`{"address":"confluent_kafka_mirror_topic.m","mode":"managed","type":"confluent_kafka_mirror_topic","change":{"actions":["update"],"before":{"status":"FAILED","mirror_topic_name":"orders"},"after":{"status":"FAILED_OVER","mirror_topic_name":"orders"}}}]}` + "\n")
	dir := tree(t, "plan.json", b.String(), "other/package-lock.json", `{"x":"`+strings.Repeat("y", 2<<20)+`"}`)
	for _, arg := range []string{filepath.Join(dir, "plan.json"), dir} {
		code, list := objects(t, "", arg)
		if code != exitInvalid || len(list) != 1 || len(list[0].Problems) != 1 || list[0].Problems[0].Code != "provider-refuses-transition" || list[0].Problems[0].Line != line {
			t.Errorf("exit %d, %+v, want line %d", code, list, line)
		}
	}
	if code, list := objects(t, b.String(), "--input", "terraform", "-"); code != exitInvalid || len(list) != 1 {
		t.Errorf("standard input: exit %d, %+v", code, list)
	}
	code, stdout, _ := call("check", "--max-bytes", "100000", filepath.Join(dir, "plan.json"))
	if code != exitInvalid || !strings.Contains(stdout, "more than 100000 bytes") {
		t.Errorf("with --max-bytes: exit %d, %s", code, stdout)
	}
	if code, _, stderr := callWith(strings.Repeat(" ", 3<<20), "check", "--max-bytes", "2500000", "-"); code != exitUsage || !strings.Contains(stderr, "more than the 2500000 bytes") {
		t.Errorf("a long file that is no plan: exit %d, %s", code, stderr)
	}
	small := filepath.Join(tree(t, "link.json", goodLink), "link.json")
	if code, _, stderr := call("check", "--max-bytes", "10", small); code != exitUsage || !strings.Contains(stderr, "more than the 10 bytes that --max-bytes allows") {
		t.Errorf("a small file: exit %d, %s", code, stderr)
	}
	if code, _, stderr := call("check", "--max-bytes", strconv.Itoa(len(goodLink)), small); code != exitOK {
		t.Errorf("a file of that length: exit %d, %s", code, stderr)
	}
	for _, bad := range []string{"0", "-1", "x", "1e3"} {
		if code, _, stderr := call("check", "--max-bytes", bad, small); code != exitUsage || !strings.Contains(stderr, "max-bytes") {
			t.Errorf("--max-bytes %s: exit %d, %s", bad, code, stderr)
		}
	}
}

// A listing is not a request with many faults: whoever has one is sent to doctor.
func TestCheckOfAListing(t *testing.T) {
	for _, file := range []string{"links.txt", "mirrors.txt", "calm.json", "outage.json"} {
		code, stdout, _ := call("check", "testdata/doctor/"+file)
		if code != exitInvalid || !strings.Contains(stdout, "1:1: error: the file lists existing links, but defines none [malformed-no-link]") || !strings.Contains(stdout, "1 definition: 0 valid, 1 error, 0 warnings\n") {
			t.Errorf("%s: exit %d, %s", file, code, stdout)
		}
	}
	if _, stdout, _ := callWith(`{"link_name":"a"}`, "check", "-"); strings.Contains(stdout, "lists links") {
		t.Errorf("of a name alone: %s", stdout)
	}
	dir := tree(t, "link.json", goodLink, "links.json", `{"kind":"KafkaLinkDataList","data":[{"kind":"KafkaLinkData","link_name":"l","link_id":"a","topic_names":[]}]}`)
	if code, stdout, _ := call("check", dir); code != exitOK || !strings.HasPrefix(stdout, "1 definition: 1 valid") {
		t.Errorf("beside a definition: exit %d, %s", code, stdout)
	}
}
