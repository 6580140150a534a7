// Package verdicts compares the tables and rules with the verdicts of Apache Kafka. The files in testdata have them, so
// only TestDeepKafkaVerdicts needs Java.
package verdicts

import (
	"fmt"
	"maps"
	"math/big"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const folder = "validate/internal/verdicts/testdata/"

// The verdicts.
const (
	works      = "works"
	fails      = "fails"
	unknowable = "unknowable"
)

func table(rows [][]string) string {
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(strings.Join(row, "\t") + "\n")
	}
	return b.String()
}

func readTable(name string) (rows [][]string) {
	for line := range strings.Lines(string(must(os.ReadFile("testdata/" + name + ".tsv")))) {
		rows = append(rows, strings.Split(strings.TrimRight(line, "\r\n"), "\t"))
	}
	return rows
}

func (c configs) request() *link.CreateRequest {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(c)) {
		pairs = append(pairs, key, c[key])
	}
	return link.NewCreateRequest(pairs...)
}

// check returns the problems of configs in a request to a cluster.
func check(kind string, c configs) validate.Problems {
	literal := &validate.Options{Literal: true}
	switch kind {
	case "topic":
		return validate.CreateMirror(nil, &link.CreateMirrorRequest{SourceTopicName: "orders", Configs: c.request().Configs}, literal)
	case "value":
		whole := configs{"bootstrap.servers": "broker.example.com:9092"}
		maps.Copy(whole, c)
		literal.SkipRemote = true // the parser accepts a client without addresses
		c = whole
	}
	return validate.Create(c.request(), literal)
}

func noticed(problems validate.Problems) bool {
	return slices.ContainsFunc(problems, func(p validate.Problem) bool {
		return p.Severity != validate.SeverityInfo && p.Code != "mirror-config-maybe-synced"
	})
}

// score compares problems with verdicts.
type score struct {
	verdicts            map[string]int
	falseErrors, misses []string
}

func (s *score) add(name, verdict string, problems validate.Problems) {
	if s.verdicts == nil {
		s.verdicts = map[string]int{}
	}
	s.verdicts[verdict]++

	switch {
	case verdict == works && !problems.Valid():
		s.falseErrors = append(s.falseErrors, fmt.Sprintf("%s works, but: %v", name, problems.Err()))
	case verdict == fails && !noticed(problems):
		s.misses = append(s.misses, name+" fails, but has no problem")
	}
}

// require wants no false error, and a problem for a share of the failures.
func (s *score) require(t *testing.T, percent int) {
	t.Helper()
	failures := s.verdicts[fails]
	t.Logf("%d work, with %d false errors; %d fail, and %d of them have a problem; %d are unknowable",
		s.verdicts[works], len(s.falseErrors), failures, failures-len(s.misses), s.verdicts[unknowable])
	for _, line := range slices.Concat(s.falseErrors, s.misses) {
		t.Log(line)
	}
	if len(s.falseErrors) > 0 || 100*(failures-len(s.misses)) < percent*failures {
		t.Errorf("want no false error, and a problem for %d %% of the failures", percent)
	}
}

// requireRecorded compares the problems of variants with the recorded verdicts.
func requireRecorded(t *testing.T, file string, variants []variant, problems func(variant) validate.Problems) {
	t.Helper()
	rows := readTable(file)
	if !slices.EqualFunc(rows, variants, func(row []string, v variant) bool { return row[0] == v.name }) {
		t.Fatal("the verdicts are for other configs; run: CLUSTERLINK_DEEP_KAFKA=1 go test ./validate/internal/verdicts -run Deep -update")
	}

	var s score
	for i, v := range variants {
		s.add(v.name, rows[i][1], problems(v))
	}
	s.require(t, 100)
}

func as(kind string) func(variant) validate.Problems {
	return func(v variant) validate.Problems { return check(kind, v.configs) }
}

func TestLogins(t *testing.T) {
	requireRecorded(t, "logins", recordedVariants(), as("login"))
}

func TestWorkingLoginsHaveNoWarning(t *testing.T) {
	for name := range logins {
		if problems := check("login", loginNamed(name)); noticed(problems) {
			t.Errorf("%s: %v", name, problems)
		}
	}
}

// The local.* configs of a half are those of another client.
func TestLocalLogins(t *testing.T) {
	requireRecorded(t, "logins", recordedVariants(), func(v variant) validate.Problems {
		local := configs{"link.mode": "SOURCE"}
		for key, value := range v.configs {
			if strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "sasl.") || key == "security.protocol" {
				key = "local." + key
			}
			local[key] = value
		}
		return check("login", local)
	})
}

func TestValues(t *testing.T) {
	requireRecorded(t, "values", edgeVariants(readTable("client-keys")), as("value"))
}

func TestTopics(t *testing.T) {
	requireRecorded(t, "topics", slices.Concat(edgeVariants(readTable("topic-keys")), topicVariants()), as("topic"))
}

// ownDefaults are the keys for which links list another default than Kafka's admin client has.
var ownDefaults = []string{"connections.max.idle.ms", "reconnect.backoff.max.ms"}

func TestClientKeys(t *testing.T) {
	for _, row := range readTable("client-keys") {
		name, kind, usual := row[0], row[1], row[2]
		key, known := link.LookupKey(name)
		if !known {
			t.Errorf("the table of keys lacks %s", name)
			continue
		}

		// An enum is a string for Kafka. An empty list and none are the same.
		if have := strings.Replace(string(key.Type), "enum", "string", 1); have != kind {
			t.Errorf("%s has the type %s, in Kafka %s", name, have, kind)
		}
		if same := key.Default == usual || !key.HasDefault && (usual == "null" || usual == "" && kind == "list"); same == slices.Contains(ownDefaults, name) {
			t.Errorf("%s has the default %s, in Kafka %q; ownDefaults lists those that differ", name, key.DefaultText(), usual)
		}
	}
}

func TestTopicKeys(t *testing.T) {
	var names []string
	for _, row := range readTable("topic-keys") {
		name, kind, usual := row[0], row[1], row[2]
		names = append(names, name)
		if config, known := topicconfig.Lookup(name); known && string(config.Type) != kind {
			t.Errorf("%s has the type %s, in Kafka %s", name, config.Type, kind)
		}
		if have, known := topicconfig.Defaults()[name]; known && have != usual {
			t.Errorf("%s has the default %s, in Kafka %s", name, have, usual)
		}
	}

	ours := slices.DeleteFunc(topicconfig.Names(), func(name string) bool { return strings.HasPrefix(name, "confluent.") })
	if !slices.Equal(ours, names) {
		t.Errorf("the configs of topics are\n%v, in Kafka\n%v", ours, names)
	}
}

var (
	validNumber = regexp.MustCompile(`-?\d+(\.\d+)?`)
	validWord   = regexp.MustCompile(`[A-Za-z][\w-]*`)
)

// edgeVariants returns the values at and beyond the limits of each row of a ConfigDef.
func edgeVariants(rows [][]string) (list []variant) {
	for _, row := range rows {
		name, kind, valid := row[0], row[1], row[3]
		var values []string
		switch kind {
		case "boolean":
			values = []string{"", "TRUE", "yes"}
		case "short", "int", "long":
			values = []string{"", "-3", "0", "1.5", map[string]string{"short": "32768", "int": "2147483648", "long": "9223372036854775808"}[kind]}
			for _, limit := range validNumber.FindAllString(valid, -1) {
				for step := range int64(3) {
					values = append(values, new(big.Int).Add(big.NewInt(must(strconv.ParseInt(limit, 10, 64))), big.NewInt(step-1)).String())
				}
			}
		case "double":
			values = []string{"", "NaN", "0.5f", "-0.01", "0.26", "0.49", "1.01"}
			values = append(values, validNumber.FindAllString(valid, -1)...)
		case "list":
			values = []string{",a"}
		}

		if _, words, closed := strings.Cut(valid, "["); closed && (kind == "string" || kind == "list") && !strings.Contains(words, ":") {
			for _, word := range validWord.FindAllString(words, -1) {
				values = append(values, word, strings.ToUpper(word), strings.ToLower(word), word+"x", "")
			}
		}
		slices.Sort(values)
		for _, value := range slices.Compact(values) {
			list = append(list, variant{name + "=" + value, configs{name: value}})
		}
	}
	return list
}

// topicVariants returns wrong names, lists and combinations of the configs of a topic.
func topicVariants() (list []variant) {
	for line := range strings.Lines(`min.insync.replica=2
log.retention.ms=1000
Segment.ms=1000
message.format.version=3.0
message.downconversion.enable=true
message.timestamp.difference.max.ms=1000
cleanup.policy=compact,delete
cleanup.policy=compact,
leader.replication.throttled.replicas=*
leader.replication.throttled.replicas=0:1,1:2,
leader.replication.throttled.replicas=0
follower.replication.throttled.replicas=*,0:1
min.compaction.lag.ms=1000 max.compaction.lag.ms=1000
min.compaction.lag.ms=1001 max.compaction.lag.ms=1000`) {
		v := variant{strings.TrimSpace(line), configs{}}
		for setting := range strings.FieldsSeq(line) {
			key, value, _ := strings.Cut(setting, "=")
			v.configs[key] = value
		}
		list = append(list, v)
	}
	return list
}
