package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestSecretInTheWrongPlaceIsNotShown(t *testing.T) {
	const key = "Q9xZk2LmN8pR4sT6Q9xZk2LmN8pR4sT6Q9xZk2Lm+8pR4sT6Q9xZk2LmN8pR4sT6"
	const create = "\nkafka-cluster-links --bootstrap-server west:9092 --create --link dr --config bootstrap.servers=east:9092"
	const topic = `resource "confluent_kafka_mirror_topic" "m" {
  for_each = local.all
  source_kafka_topic { topic_name = VALUE }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-bb22" }
}
locals {
  all = { a = { secret = "Q9xZ!" } }
  password_east = "Q9xZ?"
}`
	for file, text := range map[string]string{
		"address.sh":   "API_SECRET_EAST=" + key + create + ",$API_SECRET_EAST",
		"short.sh":     "PASSWORD_PROD='Q9xZ w\\d'" + create + `",acl.sync.ms=$PASSWORD_PROD"`,
		"derived.sh":   "SECRET_SRC=Q9xZ; B=a$SECRET_SRC" + create + ",link.mode=$B",
		"printf.sh":    "TOKEN_A=Q9xZ; printf 'acl.sync.ms=%s' $TOKEN_A > f.config" + create + " --config-file f.config",
		"link.sh":      "DB_PASS=Q9xZ" + create + "\nkafka-mirrors --bootstrap-server west:9092 --create --mirror-topic t --link $DB_PASS",
		"argument.sh":  "f() { local secret=$1" + create + ",acl.sync.ms=$secret; }; f Q9xZ",
		"topic.sh":     "confluent kafka mirror pause " + key + " --link dr",
		"each.tf":      strings.Replace(topic, "VALUE", "each.value.secret", 1),
		"local.tf":     strings.Replace(topic, "VALUE", "local.password_east", 1),
		"a.properties": "bootstrap.servers=" + key,
		"a.json":       `{"link_name":"` + key + `","request":{"source_cluster_id":"` + key + `","configs":[{"name":"link.mode","value":"` + key + `"}]}}`,
	} {
		t.Run(file, func(t *testing.T) {
			path := filepath.Join(tree(t, file, text), file)
			for _, format := range []string{"text", "json", "sarif", "github", "junit"} {
				code, out, errs := call("check", "--strict", "--format", format, path)
				if code != exitInvalid || strings.Contains(strings.ToLower(out+errs), "q9xz") {
					t.Errorf("as %s: exit %d\n%s%s", format, code, out, errs)
				}
			}
		})
	}
}

func TestSecretAsANameIsNotShown(t *testing.T) {
	dir := tree(t, "now.json", `[{"link_name":"other","source_cluster":"lkc-aa11","state":"ACTIVE"}]`, "main.tf", `locals {
  password = "q9xzw"
}
resource "confluent_cluster_link" "a" {
  link_name = local.password
  source_kafka_cluster { id = "lkc-aa11" }
  destination_kafka_cluster { id = local.password }
}
resource "confluent_kafka_mirror_topic" "m" {
  source_kafka_topic { topic_name = local.password }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-cc33" }
}`)
	for _, command := range []string{
		"graph", "graph --format json", "graph --format dot", "graph --format mermaid", "check --format junit", "convert --to cli",
		"doctor --cluster lkc-bb22 --wanted", "plan --cluster lkc-bb22 --format json --to",
	} {
		t.Run(command, func(t *testing.T) {
			args := append(strings.Fields(command), filepath.Join(dir, "main.tf"))
			if strings.Contains(command, "--cluster") {
				args = append(args, filepath.Join(dir, "now.json"))
			}
			_, out, errs := call(args...)
			if args[0] == "convert" { // a definition needs its secrets
				out = ""
			}
			if all := out + errs; strings.Contains(all, "q9xzw") || !strings.Contains(all, "[not shown]") {
				t.Errorf("the secret is not hidden:\n%s", all)
			}
		})
	}
}

func TestOtherValuesAreShownBesideASecret(t *testing.T) {
	for _, value := range []string{"MkU3OEVBNTcwNTJENDM2Qg", "lkc-east12", "5f0e0b1c-6a55-4c3e-9d0a-2f6b8c1d7e42", "orders-of-the-shop-in-the-west-of-europe-v2", "kafka.corp.net"} {
		script := "PASSWORD=kafka; CREDS=lkc-east12.env; V=" + value + "\nconfluent kafka link create dr --cluster lkc-bb22 --source-cluster lkc-aa11 --config bootstrap.servers=$V"
		if _, out, _ := callWith(script, "check", "--input", "cli", "-"); !strings.Contains(out, `bootstrap.servers contains "`+value+`"`) {
			t.Errorf("%s is not shown:\n%s", value, out)
		}
	}
}

func TestConvertedScriptSendsNoEmptyPassword(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	for password, value := range map[string]string{
		`$(cat "$V/pw")`: ".", "`cat $V/pw`": ".", `${V%x}`: "made-upx", `${V:-}`: "made-up", `$(for f in $V; do cat $f; done)`: "pw",
	} {
		t.Run(password, func(t *testing.T) {
			script := "V=" + value + "\ncat > l.config <<E\nbootstrap.servers=east:9092\nsasl.jaas.config=Login required password=\"" + password +
				"\";\nE\nkafka-cluster-links --create --link dr --config-file l.config"
			_, out, errs := callWith(script, "convert", "--input", "cli", "--to", "cli", "-")
			if !strings.Contains(errs, "the command that sets it is left out") {
				t.Errorf("no note names the lost assignment:\n%s", errs)
			}
			for before, works := range map[string]bool{"unset V": false, "V=" + value: true} {
				cmd := exec.Command("sh", "-c", before+"\nconfluent() { echo \"$@\"; }\n"+out)
				cmd.Dir = tree(t, "pw", "made-up")
				sent, err := cmd.Output()
				if (err == nil) != works || strings.Contains(string(sent), `password=""made-up""`) != works {
					t.Errorf("after %s: %v, sent %s\n%s", before, err, sent, out)
				}
			}
		})
	}
}

func TestFolderWithoutLinksHasNoUnreadableFile(t *testing.T) {
	if code, out, _ := call("check", tree(t, "a.sh", "ls")); code != exitUsage || strings.Contains(out, "unreadable") {
		t.Errorf("exit %d: %s", code, out)
	}
}
