package verdicts

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

var (
	seedFlag  = flag.Uint64("seed", 0, "the seed of the logins that TestDeepKafkaVerdicts draws; 0 means a new one")
	drawsFlag = flag.Int("draws", 300, "the number of those logins")
)

// Kafka gives the recorded verdicts again, and judges new logins. With another release of Kafka, -update shows what has
// changed, and the other tests then show what to change in the tables and rules.
func TestDeepKafkaVerdicts(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	seed := *seedFlag
	if seed == 0 {
		seed = rand.Uint64()
	}
	t.Logf("-seed=%d", seed)
	random := rand.New(rand.NewPCG(seed, 0))

	j := newJudge(t)
	definitions := j.ask(t, []question{})
	golden.File(t, folder+"client-keys.tsv", table(definitions.ClientKeys))
	golden.File(t, folder+"topic-keys.tsv", table(definitions.TopicKeys))

	sets := []struct {
		name, kind string
		variants   []variant
		recorded   bool
	}{
		{"values", "value", edgeVariants(definitions.ClientKeys), true},
		{"topics", "topic", slices.Concat(edgeVariants(definitions.TopicKeys), topicVariants()), true},
		{"logins", "login", recordedVariants(), true},
		{"new logins", "login", drawVariants(random, *drawsFlag), false},
		{"linktest", "login", drawLogins(random, definitions.ClientKeys, linktest.CreateRequest().Example), false},
		{"validatetest", "login", drawLogins(random, definitions.ClientKeys, faultyRequest), false},
	}
	failed := map[string]bool{}
	for _, row := range readTable("logins") {
		failed[row[0]] = row[1] != works
	}
	var questions []question
	for _, set := range sets {
		for i := range set.variants {
			v := &set.variants[i]
			asked := v.configs
			if set.kind == "login" {
				asked = j.relocate(v.configs)
				v.configs = j.outsideTmp(asked)
			}
			questions = append(questions, question{set.kind, asked, patience(*v, set.recorded, failed)})
		}
	}

	answers := j.ask(t, questions).Answers
	for _, set := range sets {
		own := answers[:len(set.variants)]
		answers = answers[len(own):]
		t.Run(set.name, func(t *testing.T) {
			var rows [][]string
			var s score
			for i, v := range set.variants {
				verdict := verdictOf(own[i], v.configs, set.recorded || set.name == "new logins")
				rows = append(rows, []string{v.name, verdict})
				s.add(fmt.Sprintf("%s (Kafka: %.300s)", v.name, own[i].Reason), verdict, check(set.kind, v.configs))
			}

			if set.recorded {
				golden.File(t, folder+set.name+".tsv", table(rows))
				s.require(t, 100)
			} else {
				s.require(t, 97)
			}
		})
	}
}

// patience returns the seconds for which Kafka tries a login. Some never get an answer. The time is short where it changes
// no result if a login is only slow: if that is recorded to fail, or is new and has only a warning.
func patience(v variant, recorded bool, failed map[string]bool) int {
	problems := check("login", v.configs)
	if failed[v.name] || !recorded && problems.Valid() && noticed(problems) {
		return 5
	}
	return 45
}

var (
	// hiddenReason matches the failures that depend on a file, or on what the brokers have.
	hiddenReason = regexp.MustCompile(`Tiered Storage functionality is disabled|UnrecoverableKey|BadPadding|NoSuchFile`)
	// inventedReason matches the failures of invented credentials, claims and keys, and of security providers that may be installed.
	inventedReason = regexp.MustCompile(`(?i)SaslAuthentication|SunCertPathBuilder|CertPathValidator|Signature does not match|bad_certificate|certificate_unknown|NoSuchProvider|Ibm|Windows-PRNG|` +
		`No trusted certificate found|No name matching|value must be non-null|invalid claims|generating the OAuth assertion private key`)
)

// verdictOf returns works, fails, or unknowable if the configs don't show why they fail.
func verdictOf(a answer, c configs, realCredentials bool) string {
	keyInFile := c["ssl.keystore.location"] != "" && c["ssl.key.password"] != "" && strings.HasPrefix(a.Reason, "IOException")
	withoutProviders, refers, visible := true, false, false
	for key, value := range c {
		withoutProviders = withoutProviders && !strings.HasPrefix(key, "config.providers")
		refers = refers || strings.Contains(value, "${")
		ofFile := strings.HasSuffix(key, ".password") || strings.HasSuffix(key, ".location")
		visible = visible || ofFile && (value == "" || strings.HasPrefix(value, `"`))
	}

	switch {
	case a.Verdict == "works":
		return works
	case hiddenReason.MatchString(a.Reason) && !visible, keyInFile, refers && withoutProviders, !realCredentials && inventedReason.MatchString(a.Reason):
		return unknowable
	}
	return fails
}

// faultyRequest returns a request of package validatetest with one fault.
func faultyRequest(seed ...int) *link.CreateRequest {
	return validatetest.NearlyValid().Example(seed...).Request
}

// drawLogins returns the client configs of 100 requests. It skips logins that need other servers, and removes the classes
// that don't exist.
func drawLogins(random *rand.Rand, clientKeys [][]string, draw func(seed ...int) *link.CreateRequest) (list []variant) {
	for len(list) < 100 {
		seed := random.IntN(1 << 30)
		c := configs{}
		for _, entry := range draw(seed).Configs {
			value := entry.Value.Reveal()
			ofClient := slices.ContainsFunc(clientKeys, func(row []string) bool { return row[0] == entry.Name }) || strings.HasPrefix(entry.Name, "config.providers.")
			switch {
			case !ofClient, entry.Null, strings.HasPrefix(entry.Name, "sasl.kerberos."), strings.Contains(value, "[redacted]"):
			case strings.Contains(value, "com.example.") && entry.Name == "config.providers.file.class":
				c[entry.Name] = provider + "FileConfigProvider"
			case strings.Contains(value, "com.example."):
			case strings.HasSuffix(entry.Name, ".password") && value != "":
				c[entry.Name] = password
			case isExtremeTime(entry.Name, value):
			case strings.HasPrefix(value, "${file:") && !strings.Contains(entry.Name, "secret"):
			default:
				c[entry.Name] = value
			}
		}

		needsOthers := strings.Contains(c["sasl.jaas.config"], "Krb5") || strings.Contains(c["sasl.jaas.config"], "amazon")
		if c["bootstrap.servers"] != "" && !needsOthers {
			list = append(list, variant{fmt.Sprintf("Example(%d), with %v", seed, slices.Sorted(maps.Keys(c))), c})
		}
	}
	return list
}

// isExtremeTime reports whether a config is a valid time with which a login depends on the speed of the machine, or
// takes longer than the test waits.
func isExtremeTime(key, value string) bool {
	n, err := strconv.ParseInt(value, 10, 64)
	return err == nil && n >= 0 && strings.HasSuffix(key, ".ms") && (n < 30_000 || n > 1e9 || strings.Contains(key, "backoff"))
}
