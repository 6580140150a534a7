package cli

import (
	"strings"
	"testing"
)

// wide returns ASCII in UTF-16, little endian and without a mark.
func wide(ascii string) string { return strings.Join(strings.Split(ascii, ""), "\x00") + "\x00" }

const (
	healthyLink = `[{"link_name":"dr","link_id":"eEBkTffYSESld6EO898x3w","remote_cluster":"lkc-east","state":"ACTIVE"}]` + "\n"
	failedTable = `  Link Name | Mirror Topic Name | Source Topic Name | Mirror Status | Num Partition
------------+-------------------+-------------------+---------------+----------------
  dr        | users             | users             | FAILED        |             1
`
	failedLine = "Topic: users\tLinkName: dr\tLinkId: eEBkTffYSESld6EO898x3w\tMirrorTopic: users\tState: FAILED\n"
)

// A FAILED topic is reported, or the encoding that hides it.
func TestNoEncodingHidesAFailedTopic(t *testing.T) {
	const failed, unmarked, notUTF8 = "topic users: the mirror topic has failed", "UTF-16 without a byte order mark", "not UTF-8"
	for name, c := range map[string]struct{ text, want string }{
		"UTF-8 with a mark":           {"\ufeff" + healthyLink + failedTable, failed},
		"UTF-16 with a mark":          {"\xff\xfe" + wide(healthyLink+failedTable), failed},
		"UTF-16, joined":              {"\xff\xfe" + wide(healthyLink) + "\xff\xfe" + wide(failedTable), failed},
		"the rest of a colour":        {healthyLink + strings.Replace(failedTable, "FAILED", "^[[31mFAILED^[[0m", 1), failed},
		"no-break spaces":             {healthyLink + strings.ReplaceAll(failedLine, " ", "\u00a0"), failed},
		"JSON with no-break spaces":   {"[\u00a0{\"link_name\":\u00a0\"dr\",\"mirror_topic_name\":\"users\",\"mirror_status\":\"FAILED\"}]", failed},
		"JSON with curly quotes":      {healthyLink + "[{“link_name”:“dr”,“mirror_topic_name”:“users”,“mirror_status”:“FAILED”}]", failed},
		"carriage returns":            {strings.ReplaceAll(healthyLink+failedTable, "\n", "\r"), failed},
		"Latin-1 in a prompt":         {"C:\\Users\\J\xf6rg> type now.txt\n" + failedTable, failed},
		"Latin-1 in a message":        {strings.Replace(healthyLink, `"state"`, "\"error_message\":\"zu sp\xe4t\",\"state\"", 1) + failedTable, failed},
		"UTF-16 without a mark":       {wide(failedTable), unmarked},
		"appended UTF-16":             {healthyLink + wide(failedTable), unmarked},
		"appended UTF-16 with a mark": {healthyLink + "\xff\xfe" + wide(failedTable), unmarked},
		"ASCII after UTF-16":          {"\xff\xfe" + wide(healthyLink) + failedTable, "goes on in another encoding"},
		"Latin-1 in a name":           {strings.Replace(failedTable, "dr", "d\xfc", 1), notUTF8},
		"no-break spaces in Latin-1":  {healthyLink + strings.ReplaceAll(failedLine, " ", "\xa0"), notUTF8},
		"escapes of HTML":             {strings.ReplaceAll(healthyLink, `"`, "&quot;") + failedTable, "escapes of HTML"},
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, fileTexts{"now/all.txt": c.text, "now/links.json": healthyLink})
			if code, out, errs := call("doctor", "now/all.txt"); code == exitOK || !strings.Contains(out+errs, c.want) {
				t.Errorf("exit code %d, want %q in\n%s%s", code, c.want, out, errs)
			}
			if code, out, errs := call("doctor", "now"); code == exitOK && (c.want == failed || c.want == unmarked || c.want == notUTF8) {
				t.Errorf("in a directory: exit code 0\n%s%s", out, errs)
			}
		})
	}
}

func TestValidJSONIsNeverChanged(t *testing.T) {
	for _, message := range []string{"<p>Unknown client &quot;dr&quot;</p>", "no [31mcolour[0m", "‘dr’ and “dr”"} {
		answer := `{"kind":"KafkaLinkData","link_name":"dr","link_error":"AUTHENTICATION_ERROR","link_error_message":"` + message + `","link_state":"UNAVAILABLE"}` + "\n"
		for _, text := range []string{answer, "$ curl https://h/links/dr\n" + answer + "see\u00a0above", healthyLink + "\ufeff" + answer} {
			if code, out, errs := callWith(text, "doctor", "-"); code != exitInvalid || !strings.Contains(out, message) {
				t.Errorf("%q: exit code %d\n%s%s", text, code, out, errs)
			}
		}
	}

	repository(t, fileTexts{
		"now.txt":       "$ confluent kafka link list\n" + healthyLink + "[{\"config_name\":\"cluster.link.prefix\",\"config_value\":\"\"},{\"config_name\":\"client.id\",\"config_value\":\"a\u00a0b\",\"source\":\"DYNAMIC_CLUSTER_LINK_CONFIG\"}]",
		"dr.properties": `client.id=a\u00a0b`,
	})
	if _, out, notes := call("plan", "--to", "dr.properties", "now.txt"); !strings.HasPrefix(out, "nothing to do") {
		t.Errorf("a value with a no-break space differs from itself:\n%s%s", out, notes)
	}
}

// Each text has VALUE in a value of a link, and REMARK in a comment.
var textsWithValue = map[string]fileTexts{
	"a.sh": {"a.sh": "# REMARK\nconfluent kafka link create dr --source-cluster lkc-east --source-bootstrap-server b.example.com:9092 --source-api-key ABCDEFGH12345678 --source-api-secret 'paVALUEss-w0rd' # REMARK\n"},
	"b.sh": {
		"b.sh":        "confluent kafka link create dr --source-cluster lkc-east --config link.config\n",
		"link.config": "# REMARK\nbootstrap.servers=b.example.com:9092\nclient.id=VALUE\n",
	},
	"c.sh": {"c.sh": "# REMARK\n" + `curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr' ` +
		`-d '{"source_cluster_id":"lkc-east","configs":[{"name":"bootstrap.servers","value":"b.example.com:9092"},{"name":"client.id","value":"VALUE"}]}'`},
	"name.sh": {"name.sh": "# REMARK\nconfluent kafka link create dVALUEr --source-cluster lkc-east --source-bootstrap-server b.example.com:9092\n"},
	"a.md":    {"a.md": "REMARK\n\n```sh\nconfluent kafka link create dr --source-cluster lkc-east --config bootstrap.servers=b.example.com:9092,client.id=VALUE\n```\n"},
	"a.yaml": {"a.yaml": "# REMARK\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: dr}\nspec:\n  destinationKafkaCluster: {kafkaRestClassRef: {name: west}}\n" +
		"  sourceKafkaCluster: {clusterID: east, bootstrapEndpoint: \"b.example.com:9092\"}\n  configs: {client.id: VALUE}\n"},
	"main.tf": {
		"main.tf": "# REMARK\nvariable \"name\" {}\nresource \"confluent_cluster_link\" \"dr\" {\n  link_name = var.name\n  source_kafka_cluster {\n    id = \"east\"\n" +
			"    bootstrap_endpoint = \"b.example.com:9092\"\n  }\n  destination_kafka_cluster { id = \"west\" }\n}\n",
		"terraform.tfvars": "# REMARK\nname = \"dVALUEr\"\n",
	},
}

func filledIn(files fileTexts, remark, value string) fileTexts {
	filled := fileTexts{"now.json": healthyLink}
	for name, text := range files {
		filled[name] = strings.NewReplacer("REMARK", remark, "VALUE", value).Replace(text)
	}
	return filled
}

func TestBytesThatAreNotUTF8AreAnErrorOnlyInAValue(t *testing.T) {
	for file, files := range textsWithValue {
		t.Run(file, func(t *testing.T) {
			for _, value := range []string{"x", "€", "\ufffd"} {
				repository(t, filledIn(files, "Z\xfcrich", value))
				if code, out, errs := call("check", file); code != exitOK || strings.Contains(out, "not read") {
					t.Errorf("check with the value %q: exit code %d\n%s%s", value, code, out, errs)
				}
				if code, out, errs := call("convert", "--to", "json", file); code != exitOK || !strings.Contains(out, value) {
					t.Errorf("convert with the value %q: exit code %d\n%s%s", value, code, out, errs)
				}
			}

			repository(t, filledIn(files, "Zurich", "\x80"))
			for _, args := range []string{"check", "convert --to json", "plan now.json --to"} {
				code, out, errs := call(append(strings.Fields(args), file)...)
				if code == exitOK || !strings.Contains(out+errs, "not UTF-8") || args != "check" && out != "" {
					t.Errorf("%s: exit code %d\n%s%s", args, code, out, errs)
				}
			}
		})
	}

	repository(t, fileTexts{"a.sh": "confluent kafka mirror create z\xfcrich --link dr\n", "now.json": healthyLink})
	if code, _, errs := call("plan", "--to", "a.sh", "now.json"); code != exitUsage || !strings.Contains(errs, "Save the file as UTF-8") {
		t.Errorf("the name of a topic: exit code %d, %s", code, errs)
	}
}

// Kafka's tools read such a value as Latin-1, and would read other letters if the file were saved as UTF-8.
func TestLatin1InPropertiesGetsAWarningButIsNotCarriedOver(t *testing.T) {
	const (
		properties = "# REMARK\nbootstrap.servers=b.example.com:9092\nsecurity.protocol=SSL\nssl.truststore.location=/etc/t.jks\nssl.truststore.password=grVALUEn\n"
		create     = "kafka-cluster-links --bootstrap-server west:9092 --create --link dr --config-file link.config\n"
	)
	for file, files := range map[string]fileTexts{
		"dr.properties": {"dr.properties": properties},
		"disk.sh":       {"disk.sh": create, "link.config": properties},
		"here.sh":       {"here.sh": "cat > link.config <<E\n" + properties + "E\n" + create},
	} {
		t.Run(file, func(t *testing.T) {
			repository(t, filledIn(files, "Z\xfcrich", `\u00fc`))
			if code, out, errs := call("convert", "--to", "json", file); code != exitOK || !strings.Contains(out, "grün") {
				t.Errorf("with an escape: exit code %d\n%s%s", code, out, errs)
			}

			repository(t, filledIn(files, "Z\xfcrich", "\xfc"))
			for args, want := range map[string]int{"check": exitOK, "convert --to json": exitInvalid, "plan now.json --to": exitUsage} {
				code, out, errs := call(append(strings.Fields(args), file)...)
				if said := out + errs; code != want || !strings.Contains(said, `\u00fc`) || strings.Contains(said, "as UTF-8") || args != "check" && out != "" {
					t.Errorf("%s: exit code %d, want %d\n%s", args, code, want, said)
				}
				if args == "check" && !strings.Contains(out, ":27: warning: ") {
					t.Errorf("the warning is not at the byte:\n%s", out)
				}
			}
		})
	}

	mirrorMaker := "clusters=a,b\na.bootstrap.servers=a:9092\nb.bootstrap.servers=b:9092\na->b.enabled=true\na.security.protocol=SSL\na.ssl.truststore.password=gr\xfcn\n"
	if code, out, errs := callWith(mirrorMaker, "convert", "--from", "mirrormaker", "--to", "json", "-"); code != exitInvalid || !strings.Contains(errs, `\u00fc`) {
		t.Errorf("from MirrorMaker: exit code %d\n%s%s", code, out, errs)
	}
}

func TestUTF16WithoutAMarkIsNamed(t *testing.T) {
	all := map[string]fileTexts{
		"link.properties": {"link.properties": "link.mode=DESTINATION\nbootstrap.servers=b.example.com:9092\n"},
		"link.json":       {"link.json": ownLink},
		"create.txt":      {"create.txt": textsWithValue["a.sh"]["a.sh"]},
	}
	for _, file := range []string{"a.sh", "a.md", "a.yaml", "main.tf"} {
		all[file] = textsWithValue[file]
	}
	for file, files := range all {
		for order, text := range map[string]string{"little endian": wide(files[file]), "big endian": "\x00" + strings.TrimSuffix(wide(files[file]), "\x00")} {
			repository(t, fileTexts{file: text})
			for _, argument := range []string{file, "."} {
				if code, out, errs := call("check", argument); code != exitInvalid || !strings.Contains(out, "is UTF-16, and the file begins with no byte order mark") {
					t.Errorf("%s, %s, as %s: exit code %d\n%s%s", file, order, argument, code, out, errs)
				}
			}
		}
	}
}
