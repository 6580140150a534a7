package reader

import (
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/redact"
)

// shownOf is a file with an underscore in place of each part that is not public.
func shownOf(data string, f Format) string {
	var b strings.Builder
	at := 0
	for _, s := range publicOf([]byte(data), f) {
		if s.Start > at {
			b.WriteString("_")
		}
		b.WriteString(data[s.Start:s.End])
		at = s.End
	}
	if at < len(data) {
		b.WriteString("_")
	}
	return b.String()
}

// Of each file here everything is public but the word swordfish, which stands
// where secrets do, and words in ‹› that are not known.
func TestPublic(t *testing.T) {
	unknown := regexp.MustCompile(`(?:‹[^›]*›|swordfish)(?:[ =]+(?:‹[^›]*›|swordfish))*`)
	for _, tt := range []struct {
		f    Format
		data string
	}{
		{JSON, `{"source_cluster_id":"zFszFfCpQY4YDJbibFaPgw","configs":[{"name":"bootstrap.servers","value":"a.example.com:9092,b.example.com:9092"},{"name":"sasl.jaas.config","value":"swordfish"},
			{"value":"swordfish","name":"own.key"},{"value":"SASL_SSL","name":"security.protocol"},{"name":"acl.sync.ms","value":5000}], "x": null}`},
		{JSON, `{"link_name":"to-west","query":{"validate_only":"true"},"request":{"configs":[{"name":"acl.filters","value":"{\"aclFilters\":[{\"resourceFilter\":{\"resourceType\":\"any\"}}]}"}]}}`},
		{JSON, `{"planned_values":{"root_module":{"resources":[{"address":"module.a.confluent_cluster_link.b[\"‹c›\"]","values":{"link_name":"l","config":{"link.mode":"SOURCE","ssl.key.password":"swordfish"},
			"local_kafka_cluster":[{"id":"lkc-1","rest_endpoint":"https://a.example.com:443","credentials":[{"key":"swordfish","secret":"swordfish"}]}]}}]}}}`},
		{JSON, `{"mode":["‹a›"],"own":"swordfish","state":[[‹1›],{"‹own›":"swordfish"},"‹a›"]}`},
		{Terraform, "link_mode = \"SOURCE\"\n‹own› = \"swordfish\"\nstate = \"ACTIVE\"\n"},
		{JSON, `{"name":"bootstrap.servers","value":"‹SASL_SSL›:‹//swordfish@a.example.com›:‹9092›"}`},
		{Properties, "bootstrap.servers = a.example.com:9092\nssl.key.password : swordfish\n  link.mode=SOURCE\\\n  \nown=swordfish\nacl.filters={\"aclFilters\": [{\"name\":\"*\"}]}\nacl.filters=\\ {\\‹n›  \"aclFilters\": []}\\‹n›\nacl.sync.ms=30000 (sync every 30 seconds)\n"},
		{CFK, `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: to-west, namespace: "kafka"}
spec:
  destinationKafkaCluster:
    bootstrapEndpoint: kafka.example.svc.cluster.local:9071
    clusterID: 'zFszFfCpQY4YDJbibFaPgw'
    authentication: {type: plain, jaasConfig: {secretRef: credentials}}
    password: swordfish
  aclFilters:
  - resourceFilter: {resourceType: topic, name: coffee, patternType: prefixed}
    accessFilter: {principal: "User:Bob", host: "example ‹.com›", operation: read, permissionType: allow}
  mirrorTopics:
  - name: orders
    state: PROMOTTE
  topics:
  - name: orders
  - ‹payments›
  configs:
    link.mode: DESTINATION
    "own": "swordfish"
    ssl.keystore.key: |
      swordfish
    acl.sync.enable: "true"
    sasl.jaas.config: >-
      swordfish
    acl.sync.ms: 5000
`},
		{Terraform, `resource "confluent_cluster_link" "east" {
  count     = var.count ? ‹1› : ‹0›
  link_name = "to-${var.name}"
  source_kafka_cluster {
    id                 = confluent_kafka_cluster.a.id
    bootstrap_endpoint = "SASL_SSL://pkc-1.example.com:9092"
    credentials {
      key    = "swordfish"
      secret = var.secret
    }
  }
  config = {
    "link.mode"        = "SOURCE",
    "ssl.key.password" = ‹sensitive›("swordfish")
    "own"              = "‹swordfish${var.x}›"
    "acl.filters"      = jsonencode({ aclFilters = [{ name = "a", patternType = "LITERAL" }] })
    "acl.sync.ms"      = 5000
  }
}
resource "null_resource" "a" {
  provisioner "‹local-exec›" {
    working_dir = "scripts"
    command     = <<‹-EOT›
      curl -u "swordfish" -H "‹Authorization›: ‹swordfish${local.auth}›" -H "Content-Type: application/json" "${var.rest}‹/kafka/v3/clusters/lkc-1/links?link_name›=west" \
        -d '{"configs":[{"name":"link.mode","value":"SOURCE"},{"name":"ssl.key.password","value":"swordfish"}]}'
    EOT
  }
}
`},
		{CLI, `export ‹DIR›=$(cd "$(‹dirname› "$0")" && ‹pwd›)
‹PASSWORD=swordfish TOKEN›="$SECRET" confluent ‹-vv› kafka link create to-west --source-cluster lkc-1 --source-bootstrap-server a.example.com:9092 \
  --source-api-key swordfish --source-api-secret=swordfish --config link.mode=DESTINATION,ssl.key.password=swordfish --config-file "$DIR/west/link.config" --dry-run -o=‹json -ojson›
if kafka-cluster-links --create --link l --bootstrap-server a:9092 --command-config admin.properties --config 'acl.sync.ms=5000'; then echo "swordfish"; fi
kafka-mirrors --create --mirror-topic b.orders --link l && kafka-mirrors --describe --topics a,‹b› || ‹exit›
sudo confluent kafka link create --dry-run west
docker exec ‹broker› curl -s https://x.example.com/kafka/v3/clusters/lkc-1/links
docker exec ‹-it broker› bash -c "kafka-cluster-links --create --link l7 --config-file /tmp/s.config --bootstrap-server x:1"
kubectl cp ‹cfg/b.config ns/pod›:‹/home/b.config› -c kafka
curl --request POST --url "$R/kafka/v3/clusters/$C/links?link_name=x&validate_only=true" --data "{\"source_cluster_id\": \"$ID\", \"configs\": [{\"name\": \"own\", \"value\": \"swordfish\"}]}"
curl ‹-sS› -X PUT https://swordfish@x.example.com:443/kafka/v3/clusters/lkc-1/links/l/configs:alter -d ‹@body.json› > ‹out.json›
cat > ‹link.config› <<'EOF'
bootstrap.servers=a:9092
ssl.key.password=swordfish
EOF
kubectl apply -n kafka -f - <<EOF
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: west
spec:
  configs:
    link.mode: DESTINATION
    own: swordfish
EOF
`},
	} {
		for _, marked := range []string{tt.data, strings.ReplaceAll(tt.data, "\n", "\r\n")} {
			data := strings.NewReplacer("‹", "", "›", "").Replace(marked)
			spans := publicOf([]byte(data), tt.f)
			for i := 1; i < len(spans); i++ {
				if spans[i].Start <= spans[i-1].End {
					t.Errorf("%s: %v touches %v", tt.f, spans[i], spans[i-1])
				}
			}
			want := unknown.ReplaceAllString(marked, "_")
			if got := shownOf(data, tt.f); got != want {
				at := 0
				for at < min(len(got), len(want)) && got[at] == want[at] {
					at++
				}
				t.Errorf("%s at %q:\n%s", tt.f, want[max(at-30, 0):min(at+30, len(want))], got)
			}
		}
	}
}

// Of a document that can't be read, names and the values of plain keys are shown.
func TestPublicBroken(t *testing.T) {
	for _, tt := range []struct {
		f          Format
		data, want string
	}{
		{JSON, `{"configs":[{"name":"link.mode" "value":"hunter"}]`, `{"configs":[{"name":"link.mode" "value":"_"}]`},
		{JSON, `{"configs": {"bootstrap.servers": ["a:9092", "ssl.key.password": "hunter"]}}`, `{"configs": {"bootstrap.servers": ["_:_", "ssl.key.password": "_"]}}`},
		{JSON, "{\n+ \"configs\": []\n}", "{\n+ \"configs\": []\n}"},
		{JSON, "{\n# \"link.mode\": \"hunter\"\n}", "{\n# \"link.mode\": \"hunter\"\n}"},
		{CFK, "configs:\n  link.mode: hunter\n hunter\n", "configs:\n  link.mode: hunter\n _\n"},
		{Terraform, "config = merge({}, { (\"link.mode\" = \"hunter\" })\n", "config = _({}, { (\"link.mode\" = \"hunter\" })\n"},
		{CLI, "confluent kafka link create west --source-api-secret 'hunter", "confluent kafka link create _ --source-api-secret '_"},
		{CLI, "confluent kafka link create west --source<-api-secret hunter", "confluent kafka link create west --source<_"},
	} {
		if got := shownOf(tt.data, tt.f); got != tt.want {
			t.Errorf("%s\ngot  %s\nwant %s", tt.data, got, tt.want)
		}
	}
}

// Of a pattern, a lookaround is shown, but no more of its words.
func TestPublicLookaround(t *testing.T) {
	const command = `curl -X POST "$U/kafka/v3/clusters/lkc-1/links/dr/mirrors:failover" -d '{"mirror_topic_name_pattern":"`
	for pattern, want := range map[string]string{`(?!hunter).*`: `(?!_).*`, `.*(?<!hunter)`: `.*(?<!_)`} {
		if got := shownOf(command+pattern+`"}'`, CLI); !strings.HasSuffix(got, `"`+want+`"}'`) {
			t.Errorf("%s is shown in %s, want %s", pattern, got, want)
		}
	}
}

// A line may end with a carriage return alone; the text of the value begins behind it.
func TestPublicCarriageReturn(t *testing.T) {
	const secret = "A00a+++++++U++++"
	data := "jobs:\r\n- run: |\r    confluent kafka link create a --source-api-key U --source-api-secret " + secret + " \\\r\n      --config ssl.key.password=" + secret + "\r\n"
	if shown := shownOf(data, CFK); strings.Contains(shown, "A00a") || !strings.Contains(shown, "--config ssl.key.password=_") {
		t.Errorf("%q", shown)
	}
}

// What is shown of the values of settings; an underscore stands for what is not.
func TestPublicValues(t *testing.T) {
	for data, want := range map[string]string{
		"url=https://a.example.com/b?link_name=west&password=c&mode=SOURCE": "url=_",
		"url=https://a.example.com/b?c":                                     "url=https://a.example.com/b?c",
		"url=b=c":                                                           "url=_",
		"url=https://a.example.com?b":                                       "url=https://a.example.com?b",
		"url=https://@a.example.com/b":                                      "url=_",
		"url=https://u:p@a.example.com/b":                                   "url=https://_@a.example.com/b",
		"url=a,SSL://u@v@a.example.com/b@c":                                 "url=a,SSL://_@_",
		"url=://u@a.example.com":                                            "url=://_@a.example.com",
		"url=SSL://a:9092,SSL://b:123456":                                   "url=_",
		"own=++++++++,++++++++":                                             "own=_",
		"url=file:///a@b":                                                   "url=_",
		"url=https://a.example.com:123456/":                                 "url=_",
		"url=$A.b.$C":                                                       "url=$A.b.$C",
		"own=$A.b.$C d ${E}":                                                "own=_",
		"own=pa$word":                                                       "own=_",
		"own=$word":                                                         "own=_",
		"own=pa${word}":                                                     "own=_",
		"own={{ .Values.a }}b":                                              "own=_",
		"mode=$(cat a)":                                                     "mode=_",
		"mode=`cat a`":                                                      "mode=_",
		"mode=a b":                                                          "mode=a b",
		"mode=a link.mode=SOURCE":                                           "mode=_",
		"mode=link.mode=SOURCE":                                             "mode=link.mode=SOURCE",
		"mode=link.mode=SOURCE,own=b":                                       "mode=_",
		"mode=a link.mode=SOURCE own=b":                                     "mode=_",
		"mode=a own: b":                                                     "mode=_",
		"mode=a ssl.key.password":                                           "mode=_",
		"mode=a,myPassword":                                                 "mode=_",
		"mode=Zq7TopSecretXy12":                                             "mode=Zq7TopSecretXy12",
		"mode=a Zq7TopSecretXy12":                                           "mode=_",
		"file=a/b,c d":                                                      "file=a/b,c d",
		"file=a/Zq7TopSecretXy12/b":                                         "file=_",
		"file=a,Zq7TopSecretXy12":                                           "file=_",
		"file=a Zq7TopSecretXy12":                                           "file=_",
		"Zq7TopSecretXy12=a":                                                "_",
		"ssl.key.password=+":                                                "ssl.key.password=_",
		"own=+":                                                             "own=_",
		"own=++++++++":                                                      "own=_",
		"own=":                                                              "own=",
		"mode=" + strings.Repeat("a", redact.MaxShown):                      "mode=" + strings.Repeat("a", redact.MaxShown),
		"mode=" + strings.Repeat("a", redact.MaxShown+1):                    "mode=_",
		"own=kafka-cluster-links --create --link a":                         "own=_",
		"ssl.key.password=kafka-cluster-links --create --link a": "ssl.key.password=_",
		"a=b # c\n# d\nmode=e": "a=_\n# _\nmode=e",
	} {
		if got := shownOf(data, Properties); got != want {
			t.Errorf("%.100s\ngot  %.100s\nwant %.100s", data, got, want)
		}
	}
}

// What is said to a pipe is hidden, also behind a flag that names things elsewhere.
func TestSpokenHidden(t *testing.T) {
	for _, said := range []string{"echo -n opensesame | base64", "echo --name opensesame", "echo -nopensesame", "printf 'opensesame' | sudo -S id", "grep -f opensesame x"} {
		if shown := shownOf(said+"\n", CLI); strings.Contains(shown, "sesame") {
			t.Errorf("%s: shown as %s", said, shown)
		}
	}
}

// publicOf returns the public parts of a text as it is, so that they index the text.
func publicOf(data []byte, f Format) []Span { return readText(disk{}, "", data, f).Public() }
