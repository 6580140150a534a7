package cli

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// plainLogin is what holds most passwords; § stands for a secret.
const plainLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="U" password="§";`

// secretFiles are files of all formats with secrets where people write them, by the value
// of --input. LOGIN stands for plainLogin.
var secretFiles = []struct{ input, text string }{
	{"json", `{
  "link_name": "a",
  "request": {
    "source_cluster_id": "lkc-a",
    "configs": [
      {"name": "bootstrap.servers", "value": "a.example.com:9092"},
      {"name": "sasl.jaas.config", "value": "LOGIN"},
      {"name": "ssl.key.password",
       "value": "§"},
      {"value": "§", "name": "ssl.keystore.key"},
      {"name": "acl.sync.ms", "value": 5000}
    ]
  }
}
`},
	{"json", `{"configs": {
  "bootstrap.servers": "a.example.com:9092",
  "sasl.jaas.config": "LOGIN",
  "ssl.key.password": "§"
}}
`},
	{"properties", `# link
bootstrap.servers=a.example.com:9092
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
  username="U" \
  password="§";
ssl.key.password : §
ssl.truststore.password §
ssl.keystore.key=-----BEGIN PRIVATE KEY----- \
§ \
-----END PRIVATE KEY-----
link.mode=DESTINATION
`},
	{"cfk", `apiVersion: v1
kind: Secret
metadata:
  name: cred
stringData:
  plain.txt: |
    username=U
    password=§
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: a
spec:
  destinationKafkaCluster:
    clusterID: lkc-a
  configs:
    sasl.jaas.config: "LOGIN"
    ssl.key.password: §
    ssl.keystore.key: |-
      -----BEGIN PRIVATE KEY-----
      §
    ssl.truststore.password: '§
      §'
    link.mode: SOURCE
  mirrorTopics: [{name: x}]
`},
	{"cfk", `jobs:
  a:
    env:
      SECRET: §
    steps:
      - run: |
          confluent kafka link create a --source-cluster lkc-a --source-api-key U --source-api-secret § \
            --config ssl.key.password=§
          confluent kafka mirror create x --link a
`},
	{"terraform", `locals {
  jaas = <<-EOT
    password="§";
  EOT
}
resource "confluent_cluster_link" "a" {
  link_name = "a"
  source_kafka_cluster {
    id = "lkc-a"
    credentials {
      key    = "U"
      secret = "§"
    }
  }
  config = merge({
    "sasl.jaas.config" = "LOGIN"
    "ssl.key.password" = "§"
  }, { "link.mode" = "SOURCE", "ssl.keystore.password" : "§" })
}
`},
	{"cfk", `- hosts: all
  tasks:
    - uri:
        url: "https://a.example.com/kafka/v3/clusters/lkc-a/links?link_name=a"
        method: POST
        user: U
        password: §
        headers: {Authorization: "Basic §"}
        body:
          source_cluster_id: lkc-b
          configs:
            - {name: sasl.jaas.config, value: "LOGIN"}
            - name: ssl.key.password
              value: §
`},
	{"markdown", `# Link

The password is §.

` + "```properties" + `
ssl.key.password=§
link.mode=DESTINATION
` + "```" + `

1. Create it:

   ` + "```sh" + `
   $ confluent kafka link create a --source-cluster lkc-a --source-api-key U --source-api-secret § \
   >   --config 'ssl.key.password=§'
   ` + "```" + `

> ~~~json
> {"configs": [{"name": "sasl.jaas.config", "value": "LOGIN"}, {"name": "ssl.key.password", "value": "§"}]}
> ~~~
`},
	{"json", `{"configs": [{"name": "ssl.key.password", "value": "§"}]}
{"configs": [{"name": "sasl.jaas.config", "value": "LOGIN"}]}
`},
	{"cli", `export API_SECRET="§"
cat > a.properties <<EOF
bootstrap.servers=a.example.com:9092
ssl.key.password=§
EOF
kafka-cluster-links --bootstrap-server a:9092 --create --link a --config-file a.properties
confluent kafka link create a \
  --source-cluster lkc-a \
  --source-api-secret "§" \
  --config 'ssl.key.password=§,link.mode=DESTINATION'
curl -u "U:§" -X POST -H "Authorization: Basic §" \
  "https://a.example.com/kafka/v3/clusters/lkc-a/links?link_name=a" \
  -d '{"source_cluster_id": "lkc-b", "configs": [
    {"name": "sasl.jaas.config", "value": "LOGIN"},
    {"name": "ssl.key.password", "value": "§"}
  ]}'
`},
}

// TestSecretsStayHiddenInDamagedFiles makes the slips that people make, one to three in
// a file, and searches what the command prints.
func TestSecretsStayHiddenInDamagedFiles(t *testing.T) {
	testsize.Checks(t, 40)
	testsize.Soak(t, 2000)
	rapid.Check(t, func(t *rapid.T) {
		secret := rapid.StringMatching(`[A-Z][a-z0-9]{3}[A-Za-z0-9+/]{12,24}`).Draw(t, "secret")
		file := rapid.SampledFrom(secretFiles).Draw(t, "file")
		text := strings.ReplaceAll(file.text, "LOGIN", strings.ReplaceAll(plainLogin, `"`, `\"`))
		for range rapid.IntRange(1, 3).Draw(t, "slips") {
			text = slip(t, text)
		}
		text = strings.ReplaceAll(text, "§", secret)
		other := rapid.SampledFrom([]string{"graph --format json", "pair --format sarif", "check --format github", "simulate", "doctor"}).Draw(t, "command")
		for _, command := range []string{"check", other} {
			args := append(strings.Fields(command), "-")
			if command != "simulate" && command != "doctor" {
				args = append(args, "--input", file.input)
			}
			_, stdout, stderr := callWith(text, args...)
			if part, ok := leaked(stdout+stderr, secret); ok {
				t.Fatalf("linkctl %s printed %q of the secret:\n%s\n%s%s", args, part, text, stdout, stderr)
			}
		}
	})
}

// slip makes one slip in a text, and none in a secret.
func slip(t *rapid.T, text string) string {
	lines := strings.SplitAfter(text, "\n")
	line := &lines[rapid.IntRange(0, len(lines)-1).Draw(t, "line")]
	var signs []int
	for i, c := range *line {
		if strings.ContainsRune("\"'{}[]()=:,;\\|-<", c) {
			signs = append(signs, i)
		}
	}
	at := 0
	if len(signs) > 0 {
		at = rapid.SampledFrom(signs).Draw(t, "at")
	}
	switch kind := rapid.SampledFrom([]string{"lost", "twice", "more", "indented", "outdented", "no line", "joined", "cut", "carriage returns"}).Draw(t, "kind"); {
	case kind == "lost" && len(signs) > 0:
		*line = (*line)[:at] + (*line)[at+1:]
	case kind == "twice" && len(signs) > 0:
		*line = (*line)[:at+1] + (*line)[at:]
	case kind == "more":
		*line = (*line)[:at] + rapid.SampledFrom(strings.Split("\"'\\{}[](),:;=|# \n\t$<>&!*-`", "")).Draw(t, "sign") + (*line)[at:]
	case kind == "indented":
		*line = "  " + *line
	case kind == "outdented":
		*line = strings.TrimPrefix(*line, "  ")
	case kind == "no line":
		*line = ""
	case kind == "joined":
		*line = strings.TrimSuffix(*line, "\n")
	case kind == "cut":
		return text[:strings.Index(text, *line)+at]
	case kind == "carriage returns":
		return strings.ReplaceAll(text, "\n", "\r\n")
	}
	return strings.Join(lines, "")
}
