package reader

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
)

// Which file a script reads, and that none outside its folder is.
func TestReadFileIn(t *testing.T) {
	file := func(value string) *fstest.MapFile { return &fstest.MapFile{Data: []byte("link.mode=" + value + "\n")} }
	folder := fstest.MapFS{
		"f": file("here"), "d/f": file("below"), "d/e/f": file("deeper"), "etc/f": file("mounted"), "f/x": file("no"), "empty": {},
		"body.json": {Data: []byte(`{"configs":[{"name":"link.mode","value":"body"}]}`)}, "binary": {Data: []byte("\xff\xfe\x00")},
	}
	const (
		use  = "confluent kafka link create a --config-file "
		post = "curl -X POST \"$R/clusters/c/links?link_name=a\" "
	)
	for _, tc := range []struct{ script, want string }{
		{use + "f", "here"},
		{use + "./f", "here"},
		{use + "d/f", "below"},
		{"kafka-cluster-links --create --link a --config-file d/e/f", "deeper"},
		{"cd d\n" + use + "f", ""},
		{"cd d && cd e; " + use + "f", ""},
		{"cd -P d; cd -L -- e; " + use + "f", ""},
		{"cd $X; cd $X; cd -; " + use + "f", ""},
		{"if cd d; then " + use + "f; fi", ""},
		{"(cd d; true)\n" + use + "f", ""},
		{"(cd d; " + use + "f)", ""},
		{"(cd d); (" + use + "f)", ""},
		{"cd d; cd e; cd -; " + use + "f", ""},
		{"pushd d; pushd e; popd; " + use + "f", ""},
		{"cd \"$(dirname \"$0\")\"; cd d; " + use + "f", ""},
		{"cd d; " + use + "\"$(dirname \"$0\")/f\"", "here"},
		{"D=$(cd \"$(dirname \"${BASH_SOURCE[0]}\")\" && pwd)\ncd d; " + use + "\"$D/f\"", "here"},
		{"D=d; " + use + "$D/e/f", "deeper"},
		{"cd d; " + use + "$PWD/e/f", "deeper"},
		{"docker exec broker bash -c '" + use + "d/f'", "below"},
		{"docker exec broker bash -c 'cd d; " + use + "f'\n", ""},
		{"kubectl cp d/f confluent/kafka-0:/tmp/f\nkubectl exec kafka-0 -- " + use + "/tmp/f", "below"},
		{"docker cp d/f broker:/tmp/\ndocker exec broker " + use + "/tmp/f", "below"},
		{"docker exec -i broker tee /tmp/f < d/f\n" + use + "/tmp/f", "below"},
		{"cat d/f | docker exec -i broker tee /tmp/f\n" + use + "/tmp/f", "below"},
		{"cp d/f g; " + use + "g", "below"},
		{"kubectl cp -n confluent --container=kafka -c kafka d/f kafka-0:/tmp/f\n" + use + "/tmp/f", "below"},
		{"kubectl cp --namespace confluent --container kafka d/f kafka-0:/tmp/f\n" + use + "/tmp/f", "below"},
		{"mv d/f g; " + use + "g", "below"},
		{"COPY d/f /cfg/\nRUN " + use + "/cfg/f", "below"},
		{"scp d/f broker:f; ssh broker " + use + "f", "below"},
		{"docker run -v \"$PWD/d:/cfg\" cp-server " + use + "/cfg/f", "below"},
		{"docker run -v $(pwd)/d/e/f:/cfg/link.config:ro cp-server " + use + "/cfg/link.config", "deeper"},
		{"docker run --mount type=bind,source=\"$(pwd)\"/d,target=/cfg cp-server " + use + "/cfg/f", "below"},
		{"docker run -v ./d:/cfg a; docker run -v ./d/e:/cfg b; " + use + "/cfg/f", ""},
		{"cat d/f | tee; " + use + "./tee", ""},
		{"(cd d; ((1)); " + use + "f)", ""},
		{"(cd d; [[ a == (b) ]]; " + use + "f)", ""},
		{"cat d/f > g; " + use + "g", "below"},
		{"cat d/f > g; echo a=b >> g; " + use + "g", "below"},
		{"echo link.mode=added >> empty; " + use + "empty", "added"},
		{post + "-d @body.json", "body"},
		{post + "-d @- < body.json", "body"},
		{post + "-d \"$(cat body.json)\"", "body"},
		{post + "-d \"$(<body.json)\"", "body"},
		{"cat body.json | " + post + "-d @-", "body"},
		{"echo a=b > f; " + use + "f", "DESTINATION"},
		{"envsubst '$A' < d/f > g; " + use + "g", "below"},
		{"envsubst < body.json | " + post + "-d @-", "body"},
		{"{ echo a=b; cat d/f; } > g; " + use + "g", "below"},
		{"{\n  if true; then echo a=b; fi\n} > f; " + use + "f", ""},
		{use + "<(cat d/f)", "below"},
		{use + "/dev/stdin < d/f", "below"},
		{post + "-d @<(cat body.json)", "body"},
		{"A='--config-file d/f'; confluent kafka link create a $A", "below"},
		{"A=/opt/bin/confluent; $A kafka link create a --config-file d/f", "below"},
		{"A=--config-file; A=\"$A d/f\"; confluent kafka link create a $A", "below"},
		{"A=d; AB=x; A=\"$AB/f\"; " + use + "$A", ""},
		{"bash -c 'cat d/f > g'; " + use + "g", "below"},
		{"docker exec -i b sh <<E\ncat d/f > g\nE\n" + use + "g", "below"},
		{"A='docker exec broker kafka-cluster-links'; $A --create --link a --config-file d/f", "below"},
		{"declare -r A='docker exec broker confluent'; ${A} kafka link create a --config-file d/f", "below"},

		{use + "/f", ""},
		{use + "/etc/f", "mounted"},
		{use + "../f", ""},
		{use + "d/../f", "here"},
		{"cd ..; " + use + "f", ""},
		{"cd d; cd ..; " + use + "f", ""},
		{"cd d; " + use + "../f", ""},
		{"cd /etc; " + use + "f", ""},
		{"cd; " + use + "f", ""},
		{"cd $X; " + use + "f", ""},
		{"popd; " + use + "f", ""},
		{"D=..; " + use + "$D/f", ""},
		{use + "$X/f", ""},
		{use + "~/f", ""},
		{use + "d", ""},
		{use + "none", ""},
		{use + "binary", ""},
		{"envsubst < t > f; " + use + "f", ""},
		{"sed -i s/here/there/ f; " + use + "f", ""},
		{"docker cp broker:/tmp/f f; " + use + "f", ""},
		{"kubectl cp d/f kafka-0:f; " + use + "/home/f", ""},
		{post + "-d @../body.json", ""},
	} {
		items := ReadFileIn(folder, "f.sh", []byte(tc.script), CLI).Links()
		i := &items[0]
		got := ""
		if c := i.Request.Lookup("link.mode"); c != nil {
			got = c.Value.Reveal()
		}
		if i.Name != "a" || got != tc.want || (i.Unread() == "") != (tc.want != "") {
			t.Errorf("%s: mode %q, unread %q, want mode %q; %v", tc.script, got, i.Unread(), tc.want, i.Findings)
		}
		checkItem(t, i, []byte(tc.script))
	}
}

// Which file a script in a folder below reads, and what it then is called.
func TestReadBelow(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	folder := fstest.MapFS{
		"scripts/a.sh": file(""), "scripts/f": file("link.mode=near\n"), "links/f": file("link.mode=far\n"), "links/g": file("link.mode=around\r"),
		"compose.yaml": file("services:\n  metz:\n    volumes:\n      - ./links:/etc/links\n"),
	}
	for _, tc := range []struct{ script, file, want, read string }{
		{"USE f", "scripts/a.sh", "near", "f"},
		{"USE f", "other/a.sh", "", ""},
		{"USE ../links/f", "scripts/a.sh", "far", "../links/f"},
		{"cd \"$(dirname \"$0\")/..\"; USE links/g", "scripts/a.sh", "around", "../links/g"},
		{"docker compose exec metz USE /etc/links/f", "scripts/a.sh", "far", "../links/f"},
		{"docker cp ../links/f metz:/tmp/x; docker exec metz USE /tmp/x", "scripts/a.sh", "far", "../links/f"},
		{"USE ../../links/f", "scripts/a.sh", "", ""},
		{"USE links/g", "scripts/a.sh", "around", "../links/g"},
	} {
		f := ReadFileIn(folder, tc.file, []byte(strings.ReplaceAll(tc.script, "USE", "kafka-cluster-links --create --link a --config-file")), CLI)
		got := ""
		if c := f.Links()[0].Request.Lookup("link.mode"); c != nil {
			got = c.Value.Reveal()
		}
		if read := strings.Join(f.SettingsFiles(), " "); got != tc.want || read != tc.read {
			t.Errorf("%s: mode %q from %q, want %q from %q", tc.script, got, read, tc.want, tc.read)
		}
	}
}

// What a script adds to a file has its own place, and what was in the file that of the
// file's name.
func TestReadInAdded(t *testing.T) {
	folder := fstest.MapFS{"f": {Data: []byte("link.mode=SOURCE\nacl.sync.ms=1\n")}}
	const script = "cat f > g\necho cluster.link.prefix=a >> g\nkafka-cluster-links --create --link west --config-file g\nkafka-cluster-links --create --link same --config-file f\n"
	items := ReadFileIn(folder, "f.sh", []byte(script), CLI).Links()
	places := func(i *Item) (list []int) {
		for k := range i.Request.Configs {
			list = append(list, i.Request.Configs[k].NameOffset.Index())
		}
		return list
	}
	f := strings.Index(script, "f >")
	if got := places(&items[0]); !slices.Equal(got, []int{f, f, strings.Index(script, "cluster.link")}) {
		t.Errorf("settings of west are at %d", got)
	}
	last := strings.LastIndex(script, "f\n")
	if got := places(&items[1]); !slices.Equal(got, []int{last, last}) {
		t.Errorf("settings of same are at %d", got)
	}
}

// So is one that a command of Terraform names.
func TestReadInTerraform(t *testing.T) {
	folder := fstest.MapFS{"f": {Data: []byte("link.mode=here\n")}, "d/f": {Data: []byte("link.mode=below\n")}}
	for exec, want := range map[string]string{
		`command = "USE f"`:                                        "here",
		`command = "USE ${path.module}/d/f"`:                       "below",
		`command = "cd ${path.root}/d && USE f"`:                   "",
		"working_dir = \"d\"\n command = \"USE f\"":                "",
		"working_dir = \"d\"\n command = \"USE ${path.module}/f\"": "here",
		"working_dir = \"..\"\n command = \"USE f\"":               "",
		"working_dir = var.dir\n command = \"USE f\"":              "",
		`command = "USE ${path.module}/../f"`:                      "",
		`command = "USE ${var.dir}/f"`:                             "",
	} {
		exec = strings.ReplaceAll(exec, "USE", "kafka-cluster-links --create --link a --config-file")
		data := "resource \"null_resource\" \"a\" {\n provisioner \"local-exec\" {\n " + exec + "\n }\n}\n"
		i := &ReadFileIn(folder, "f.tf", []byte(data), Terraform).Links()[0]
		got := ""
		if c := i.Request.Lookup("link.mode"); c != nil {
			got = c.Value.Reveal()
		}
		if i.Name != "a" || got != want || (i.Unread() == "") != (want != "") {
			t.Errorf("%s: mode %q, unread %q, want %q", exec, got, i.Unread(), want)
		}
	}
}

// A link of the file system leads to no file outside the folder.
func TestReadInRoot(t *testing.T) {
	dir := t.TempDir()
	inside := filepath.Join(dir, "inside")
	if err := os.Mkdir(inside, 0o700); err != nil {
		t.Fatal(err)
	}
	secret := filepath.Join(dir, "secret")
	if err := os.WriteFile(secret, []byte("link.mode=SOURCE\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(secret, filepath.Join(inside, "f.config")); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(inside)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	i := ReadFileIn(root.FS(), "f.sh", []byte("confluent kafka link create a --config-file f.config"), CLI).Links()[0]
	if i.Unread() != "f.config" || len(i.Request.Configs) > 0 {
		t.Errorf("unread %q, %d configs", i.Unread(), len(i.Request.Configs))
	}
}

// Resources that a script gives to Kubernetes are read with their places in it.
func TestReadResources(t *testing.T) {
	const resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: west\nspec:\n  configs:\n    acl.sync.ms: \"5000\"\n"
	for _, script := range []string{
		"kubectl apply -f - <<EOF\n" + resource + "EOF\n",
		"kubectl -n kafka apply -f- <<'EOF'\n" + resource + "EOF\n",
		"cat <<EOF | kubectl create --filename=-\n" + resource + "EOF\n",
		"cat > l.yaml <<EOF\n" + resource + "EOF\noc replace --filename l.yaml\n",
	} {
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		i := &items[0]
		c := i.Request.Lookup("acl.sync.ms")
		if len(items) != 1 || i.Name != "west" || c == nil || script[c.NameOffset-1:c.NameOffset+10] != "acl.sync.ms" || script[i.NameOffset-1:i.NameOffset+3] != "west" {
			t.Errorf("%s: %s", script, dump(items))
		}
		checkItem(t, i, []byte(script))
	}
	for _, script := range []string{"kubectl get -f - <<EOF\n" + resource + "EOF\n", "kubectl apply -f - <<EOF\nkind: Pod\nEOF\n", "kubectl apply -f l.yaml", "kubectl apply -f"} {
		if f := ReadFile("f.sh", []byte(script), CLI).Links()[0].Findings; len(f) != 1 || f[0].Code != codes.MalformedNoLink {
			t.Errorf("%s: %v", script, f)
		}
	}
}

// A resource that does not name both clusters is a patch where Kustomize puts the files together.
func TestReadPatch(t *testing.T) {
	const patch = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: west\nspec:\n  configs: {acl.sync.ms: \"5000\"}\n"
	kustomized := fstest.MapFS{"kustomization.yaml": {Data: []byte("patches: [{path: f.yaml}]\n")}}
	for _, tc := range []struct {
		folder fstest.MapFS
		text   string
		want   int
	}{
		{kustomized, patch, 1},
		{kustomized, patch + "  sourceKafkaCluster: {}\n", 1},
		{kustomized, patch + "  sourceKafkaCluster: {}\n  destinationKafkaCluster: {}\n", 0},
		{fstest.MapFS{}, patch, 0},
	} {
		if f := ReadFileIn(tc.folder, "f.yaml", []byte(tc.text), CFK).Links()[0].Findings; len(f) != tc.want || tc.want > 0 && f[0].Code != codes.Elsewhere {
			t.Errorf("%s: %v", tc.text, f)
		}
	}
}

// After a change of the folder, the hint does not ask to put a file where it is.
func TestUnreadAfterChangeOfFolder(t *testing.T) {
	folder := fstest.MapFS{"east/f.config": {Data: []byte("a=b\n")}, "west/f.config": {Data: []byte("a=c\n")}}
	f := ReadFileIn(folder, "f.sh", []byte("cd east\nconfluent kafka link create a --config-file f.config"), CLI).Links()[0].Findings
	if len(f) != 1 || !strings.Contains(f[0].Cure, `"$(dirname "$0")/PATH"`) {
		t.Errorf("findings %v", f)
	}
}
