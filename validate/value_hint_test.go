package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The cure of the rule would not help in these cases.
func TestHintsFitTheRequest(t *testing.T) {
	for name, tc := range map[string]struct {
		problems Problems
		want     string
	}{
		"an empty change of configs": {
			ProblemsOf(link.DecodeAlterConfigsRequest(nil).Findings()), "Send a JSON object with the member data.",
		},
		"half of a surrogate pair": {
			Create(link.DecodeCreateRequest([]byte(`{"source_cluster_id":"\ud800 and more"}`)), nil),
			"Add the other half of the pair, or write the character without an escape.",
		},
		"a name of two dots": {Create(nil, &Options{Name: ".."}), "Add a letter or a digit to the name."},
	} {
		t.Run(name, func(t *testing.T) {
			if len(tc.problems) == 0 || tc.problems[0].Hint != tc.want {
				t.Errorf("the problems are %+v, want the hint %q first", tc.problems, tc.want)
			}
		})
	}
}

// Hints name what is meant, where that can be told.
func TestHintsNameWhatIsMeant(t *testing.T) {
	for _, c := range []struct{ key, value, hint string }{
		{"acl.sync.ms", "30s", "Use 30000, without a unit. The unit is milliseconds."},
		{"acl.sync.ms", "5 min", "Use 300000, without a unit. The unit is milliseconds."},
		{"replica.fetch.max.bytes", "5MB", "Use 5242880, without a unit. The unit is bytes."},
		{"sasl.login.refresh.min.period.seconds", "1m", "Use 60, without a unit. The unit is seconds."},
		{"acl.sync.ms", "30_000", "Use 30000. The unit is milliseconds."},
		{"acl.sync.ms", "30,000", "Use 30000. The unit is milliseconds."},
		{"acl.sync.ms", "1e4", "Use 10000. The unit is milliseconds."},
		{"acl.sync.ms", "5000L", "Use 5000. The unit is milliseconds."},
		{"acl.sync.ms", "5.000", "Use only digits. The unit is milliseconds."},
		{"acl.sync.ms", "99999999999", "Use a whole number between 1000 and 2147483647. The unit is milliseconds."},
		{"retries", "5s", "Use only digits."},
		{"retries", "5 # times", "Remove the comment: it is part of the value. Use only digits."},
		{"cluster.link.prefix", "west. # mine", "Remove the comment: it is part of the value. Use only a-z A-Z 0-9 . _ and -."},
		{"acl.sync.ms", "NTAwMA==", "Decode the value: it looks like base64. Use only digits. The unit is milliseconds."},
		{"cluster.link.paused", "Yes", "Use true."},
		{"cluster.link.paused", "off", "Use false."},
		{"cluster.link.paused", "maybe", "Use true or false."},
		{"cluster.link.paused", "'false'", "Remove the quotes: they are part of the value. Use false."},
		{"sasl.login.refresh.window.factor", "80%", "Use 0.8."},
		{"sasl.login.refresh.window.factor", "0,8", "Use 0.8."},
		{"security.protocol", "SASL", "Use SASL_SSL; the valid values are PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL."},
		{"security.protocol", "mTLS", "Use SSL; the valid values are PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL."},
		{"security.protocol", "ＳＡＳＬ_ＳＳＬ", "Replace the value by typing it again: some characters only look like plain ones. Use SASL_SSL; the valid values are PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL."},
		{"mirror.start.offset.spec", "beginning", "Use earliest."},
		{"topic.config.sync.include", "retention.ms;cleanup.policy", "Use commas between the names."},
		{"topic.config.sync.include", `["retention.ms"]`, "Use commas between the names, without brackets and quotes."},
		{"ssl.enabled.protocols", "TLSv1.2;TLSv1.3", "Use commas between the items, and nothing else."},
		{"ssl.truststore.location", "file:/etc/kafka/trust.jks", "Remove file: before the path."},
	} {
		var hints []string
		for _, p := range Create(link.NewCreateRequest(dest(c.key, c.value)...), nil) {
			if p.Key == c.key && p.Severity != SeverityInfo {
				hints = append(hints, p.Hint)
			}
		}
		if len(hints) == 0 || hints[0] != c.hint {
			t.Errorf("%s=%s: %q, want %q", c.key, c.value, hints, c.hint)
		}
	}
}

// Any key takes any text: it may be wrong, but nothing breaks, and what is not
// known of a password is not said.
func TestAnyValueOfAnyKey(t *testing.T) {
	odd := []string{
		"", " ", "x", "5s", "1e999", "-", "=", ",", ";", "|", ">-", "~", "null", "%", "%41", "%zz", "&quot;", `"`, `""`, `'x'`, "`", "`a b`", `\`, `\"x\"`, "{", "{}", "[", "[]", "[x]",
		"((", "((x))", "$", "${", "${x}", "$[x]", "!", "!Ref x", "__", "__x__", "%%", "%%x%%", "%(", "*", "***", "…", "••", "?", "???", "\u00a0", "x\u200b", "ｘ", "х", "–", "/", "/tmp/", ":", "a:b", "://",
		"BEGIN ", "-----BEGIN CERTIFICATE-----", "-----BEGIN CERTIFICATE-----x", "END ", "-begin ", "dGV4dA==", "dGV4dCB0ZXh0", "<no value>", "true", "TRUE", "a\nb", "a\tb", "x #y", "lkc-", strings.Repeat("x", 5000),
	}
	for _, k := range link.Keys() {
		for _, value := range odd {
			problems := Create(link.NewCreateRequest(dest(k.Name, value)...), nil)
			for i := range problems {
				if p := &problems[i]; p.Message == "" || p.Key == "" && p.Pointer != "" {
					t.Errorf("%s=%q: a problem says too little: %v", k.Name, value, p)
				}
			}
		}
	}
}

func TestNumberHints(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{"consumer.offset.sync.ms", "30s", "Use 30000, without a unit."},
		{"consumer.offset.sync.ms", "30,000", "Use 30000."},
		{"consumer.offset.sync.ms", "", "Use only digits."},
		{"consumer.offset.sync.ms", "1,5s", "Use only digits."},
		{"cluster.link.retry.timeout.ms", "30d", "Use a whole number between 0 and 2147483647."},
		{"cluster.link.retry.timeout.ms", "99999999999", "Use a whole number between 0 and 2147483647."},
		{"sasl.login.refresh.window.jitter", "80%", "Use a number between 0 and 0.25."},
		{"sasl.login.refresh.window.jitter", "some", "Use a number such as 0.05."},
	} {
		t.Run(c.key+"="+c.value, func(t *testing.T) {
			ps := Create(link.NewCreateRequest(dest(c.key, c.value)...), nil)
			if len(ps) != 1 || !strings.HasPrefix(ps[0].Hint, c.want) {
				t.Errorf("%+v, want %q", ps, c.want)
			}
		})
	}
}
