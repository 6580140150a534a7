package verdicts

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
)

// judge is a broker with a listener for each kind of login, a server of tokens, and the files of the logins.
type judge struct {
	cluster *kafka.Cluster
	tokens  *httptest.Server
	dir     string
}

func newJudge(t *testing.T) *judge {
	j := &judge{dir: t.TempDir()}
	for name, text := range material() {
		if err := os.WriteFile(filepath.Join(j.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	j.tokens = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := `{"access_token":"` + material()["token"] + `"}`
		if r.URL.Path == "/keys" {
			answer = material()["keys.json"]
		}
		if _, err := w.Write([]byte(answer)); err != nil {
			t.Log("the client of the server of tokens has gone:", err)
		}
	}))
	t.Cleanup(j.tokens.Close)

	// The listeners SIGNED_… check the signatures of tokens, and the others accept only unsecured ones.
	options := &kafka.Options{
		Listeners: map[string]string{"SSL": "SSL", "SASL_SSL": "SASL_SSL", "SASL_PLAINTEXT": "SASL_PLAINTEXT", "SIGNED_SASL_SSL": "SASL_SSL", "SIGNED_SASL_PLAINTEXT": "SASL_PLAINTEXT"},
		Settings: []string{
			"ssl.keystore.type=PEM", "ssl.keystore.location=" + j.dir + "/broker-store.pem", "ssl.truststore.type=PEM", "ssl.truststore.location=" + j.dir + "/ca.pem",
			"ssl.client.auth=requested", "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER", "connection.failed.authentication.delay.ms=0",
			oauth + "jwks.endpoint.url=file:" + j.dir + "/keys.json", oauth + "expected.audience=kafka", oauth + "expected.issuer=judge",
		},
		FormatArgs: []string{"--add-scram", "SCRAM-SHA-256=[name=link,password=" + password + "]", "--add-scram", "SCRAM-SHA-512=[name=link,password=" + password + "]"},
	}
	for name := range options.Listeners {
		prefix := "listener.name." + strings.ToLower(name) + "."
		options.Settings = append(options.Settings,
			prefix+"plain.sasl.jaas.config="+plainModule+` required user_link="`+password+`";`,
			prefix+"scram-sha-256.sasl.jaas.config="+scramModule+" required;",
			prefix+"scram-sha-512.sasl.jaas.config="+scramModule+" required;",
			prefix+"oauthbearer.sasl.jaas.config="+oauthModule+` required unsecuredLoginStringClaim_sub="broker";`)
		if strings.HasPrefix(name, "SIGNED") {
			options.Settings = append(options.Settings, prefix+"oauthbearer.sasl.server.callback.handler.class="+security+"oauthbearer.OAuthBearerValidatorCallbackHandler")
		}
	}

	// Kafka reads no other URLs and files for OAuth than these.
	urls := []string{j.tokens.URL + "/token", j.tokens.URL + "/keys", "file://" + j.dir + "/token", "file:" + j.dir + "/keys.json"}
	files := []string{j.dir + "/rsa.key", j.dir + "/token", j.dir + "/template.json"}
	t.Setenv("JAVA_TOOL_OPTIONS", "-Dorg.apache.kafka."+oauth+"allowed.urls="+strings.Join(urls, ",")+" -Dorg.apache.kafka."+oauth+"allowed.files="+strings.Join(files, ","))
	t.Setenv("LINK_PASSWORD", password)
	j.cluster = kafka.NewForTest(t, options)
	return j
}

// question and answer are those of Judge.java.
type (
	question struct {
		Kind    string  `json:"kind"`
		Configs configs `json:"configs"`
		Seconds int     `json:"seconds"`
	}
	answer struct{ Verdict, Reason string }
)

// answers also has the rows of Kafka's ConfigDefs: name, type, default and valid values.
type answers struct {
	ClientKeys, TopicKeys [][]string
	Answers               []answer
}

func (j *judge) ask(t *testing.T, questions []question) (a answers) {
	in, out := filepath.Join(j.dir, "questions.json"), filepath.Join(j.dir, "answers.json")
	if err := os.WriteFile(in, must(json.Marshal(questions)), 0o600); err != nil {
		t.Fatal(err)
	}

	cmd, err := kafka.Java(t.Context(), "-Djavax.net.ssl.trustStore="+j.dir+"/truststore.jks", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
		must(filepath.Abs("testdata/com/example/Judge.java")), j.dir, j.cluster.Bootstrap(), in, out)
	if err != nil {
		t.Fatal(err)
	}
	cmd.Dir = j.dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("Judge.java: %v\n%s", err, output)
	}
	if err := json.Unmarshal(must(os.ReadFile(out)), &a); err != nil {
		t.Fatal(err)
	}
	return a
}

var (
	brokerAddress = regexp.MustCompile(`([^,\s]*://)?[^,\s]+`)
	// place matches a URL with a host, or a host without a scheme. fileURL has a path, and reference the path of a provider.
	place     = regexp.MustCompile(`(?i)(https?:)?(/+[^\s"]*|[\w.-]+\.[a-z]+[^\s"]*)`)
	fileURL   = regexp.MustCompile(`(?i)file:[^\s"]*`)
	reference = regexp.MustCompile(`(\$\{[^:}]*:\s*)([^:}]*):`)
)

// relocate returns configs in which each address is that of one of the judge's servers, and each path one of its files.
func (j *judge) relocate(c configs) configs {
	c = maps.Clone(c)
	for key, value := range c {
		switch {
		case strings.TrimSpace(value) == "":
		case strings.HasPrefix(key, "bootstrap.") && !strings.HasSuffix(key, ".ms"):
			value = brokerAddress.ReplaceAllString(value, "${1}"+j.listener(c))
		case strings.HasSuffix(key, ".url") && fileURL.MatchString(value) && !strings.Contains(value, "${"):
			value = fileURL.ReplaceAllLiteralString(value, "file://"+secrets+"/token")
		case strings.HasSuffix(key, ".url"):
			value = place.ReplaceAllStringFunc(value, func(found string) string {
				url := j.tokens.URL + "/token"
				if strings.Contains(key, "jwks") {
					url = j.tokens.URL + "/keys"
				}
				if !strings.HasPrefix(strings.ToLower(found), "http") {
					url = strings.TrimPrefix(url, "http://")
				}
				return url
			})
		case (strings.HasSuffix(key, ".location") || strings.HasSuffix(key, ".file")) && !strings.Contains(value, secrets):
			value = secrets + "/" + fileFor(key, c)
		}

		value = reference.ReplaceAllStringFunc(value, func(found string) string {
			if strings.Contains(found, secrets) {
				return found
			}
			return reference.ReplaceAllString(found, "${1}"+secrets+"/link.properties:")
		})
		c[key] = strings.ReplaceAll(value, secrets, j.dir)
	}
	return c
}

// outsideTmp returns configs for the rules, which would warn of each store in the judge's temporary directory.
func (j *judge) outsideTmp(c configs) configs {
	c = maps.Clone(c)
	for key, value := range c {
		c[key] = strings.ReplaceAll(value, j.dir, secrets)
	}
	return c
}

// listener returns the address of the listener for a login.
func (j *judge) listener(c configs) string {
	switch protocol := strings.ToUpper(strings.TrimSpace(c["security.protocol"])); {
	case protocol != "SSL" && protocol != "SASL_SSL" && protocol != "SASL_PLAINTEXT":
		return j.cluster.Bootstrap()
	case protocol != "SSL" && c["sasl.login.callback.handler.class"] != "":
		return j.cluster.Addresses("SIGNED_" + protocol)[0]
	default:
		return j.cluster.Addresses(protocol)[0]
	}
}

// fileFor returns the name of a file that fits a config.
func fileFor(key string, c configs) string {
	store, isStore := strings.CutSuffix(key, ".location")
	switch kind := strings.ToUpper(c[store+".type"]); {
	case isStore && kind == "PEM":
		return strings.TrimPrefix(store, "ssl.") + ".pem"
	case isStore && kind == "PKCS12":
		return strings.TrimPrefix(store, "ssl.") + ".p12"
	case isStore:
		return strings.TrimPrefix(store, "ssl.") + ".jks"
	case strings.HasSuffix(key, "key.file"):
		return "rsa.key"
	case strings.HasSuffix(key, "template.file"):
		return "template.json"
	}
	return "token"
}
