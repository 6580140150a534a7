package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// ordinaryKeys returns the keys whose values are printed and can be addresses.
func ordinaryKeys() (names []string) {
	for _, k := range link.Keys() {
		if !k.Sensitive && !strings.Contains(k.Name, "<") && k.Type != link.TypeBoolean {
			names = append(names, k.Name)
		}
	}
	return names
}

// TestLoginsStayHidden draws definitions with a password in the address of an ordinary config.
func TestLoginsStayHidden(t *testing.T) {
	testsize.Checks(t, 12)
	testsize.Soak(t, 300)
	names := ordinaryKeys()
	rapid.Check(t, func(t *rapid.T) {
		secret := rapid.StringMatching(`[A-Z][a-z0-9]{3}[A-Za-z0-9+/,?#:;!*]{12,24}`).Draw(t, "secret")
		form := rapid.SampledFrom([]string{
			"https://link:%s@idp.example.com/token", "http://%s@proxy.example.com:3128", "ftp://link:%s@idp.example.com",
			"link:%s@broker-a.example.com:9092", "broker-b.example.com:9092,SASL_SSL://link:%s@broker-a.example.com:9092",
		}).Draw(t, "form")
		if form[:8] == "http://%" { // without a name, only a valid address shows what the password is
			secret = strings.NewReplacer("/", "x", "?", "x", "#", "x").Replace(secret)
		}
		configs := []map[string]any{
			{"name": rapid.SampledFrom(names).Draw(t, "key"), "value": fmt.Sprintf(form, secret)},
			{"name": "link.mode", "value": "x"},
		}
		input := "json"
		body, _ := json.MarshalIndent(map[string]any{"source_cluster_id": "lkc-a", "configs": configs}, "", "  ") // of texts
		if layout := rapid.SampledFrom([]string{"", "yaml", "block", "hcl", "plan", "shell", "lines", "curl", "pipe", "markdown"}).Draw(t, "layout"); layout != "" {
			input, body = inFormat(layout, configs, "S3cretOfAnotherKind")
		}
		searchOutput(t, input, string(body), secret)
	})
}

// TestPlanHidesLogins: a plan needs the value, so its commands take it from a variable.
func TestPlanHidesLogins(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const key = "sasl.oauthbearer.token.endpoint.url"
	wanted := write("create.sh", "confluent kafka link create east --cluster lkc-a --source-cluster lkc-b --config "+key+"=https://link:hunter2hunter2@idp.example.com/token\n")
	links := write("links.json", `{"kind":"KafkaLinkDataList","data":[{"kind":"KafkaLinkData","cluster_id":"lkc-a","link_name":"east","link_state":"ACTIVE"}]}`)
	configs := write("configs.json", `{"kind":"KafkaLinkConfigDataList","data":[{"kind":"KafkaLinkConfigData","cluster_id":"lkc-a","link_name":"east","name":"`+key+`","value":"https://idp.example.com/old"}]}`)
	for _, listed := range [][]string{{links, configs}, {write("none.json", `{"kind":"KafkaLinkDataList","data":[]}`)}} {
		for _, args := range [][]string{{"plan", "--to", wanted}, {"plan", "--format", "commands", "--to", wanted}, {"plan", "--format", "json", "--to", wanted}, {"doctor", "--wanted", wanted}, {"doctor", "--format", "json", "--wanted", wanted}} {
			_, stdout, stderr := call(slices.Concat(args, listed)...)
			if strings.Contains(stdout+stderr, "hunter2") {
				t.Errorf("linkctl %s:\n%s%s", args, stdout, stderr)
			}
			if args[1] == "--format" && args[0] == "plan" && !strings.Contains(stdout, "SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL") {
				t.Errorf("linkctl %s names no variable:\n%s%s", args, stdout, stderr)
			}
		}
	}
}
