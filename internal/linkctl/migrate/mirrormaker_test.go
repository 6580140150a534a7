package migrate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const mirrorMaker = `clusters = west, east
west.bootstrap.servers = west-1.example.com:9092,west-2.example.com:9092
west.security.protocol = SASL_SSL
west.sasl.mechanism = PLAIN
west.sasl.jaas.config = org.apache.kafka.common.security.plain.PlainLoginModule required username="k" password="hunter2";
east.bootstrap.servers = east.example.com:9092
west->east.enabled = true
west->east.topics = orders, pay\\.ments.*, a[bc]
east->west.enabled = false
sync.group.offsets.enabled = true
sync.group.offsets.interval.seconds = 5
replication.factor = 3
tasks.max = 4
`

func TestMirrorMaker(t *testing.T) {
	items, notes, err := migrate.MirrorMaker("mm2.properties", []byte(mirrorMaker))
	if err != nil || len(items) != 1 || items[0].Name != "west-to-east" {
		t.Fatalf("%+v, %v", items, err)
	}
	got := map[string]string{}
	for _, c := range items[0].Request.Configs {
		got[c.Name] = c.Value.Reveal()
	}
	for key, want := range map[string]string{
		"bootstrap.servers": "west-1.example.com:9092,west-2.example.com:9092", "security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN",
		"cluster.link.prefix": "west.", "auto.create.mirror.topics.enable": "true", "consumer.offset.sync.enable": "true", "consumer.offset.sync.ms": "5000",
		"auto.create.mirror.topics.filters": `{"topicFilters":[{"name":"orders","patternType":"LITERAL","filterType":"INCLUDE"},{"name":"pay.ments","patternType":"PREFIXED","filterType":"INCLUDE"},{"name":"__","patternType":"PREFIXED","filterType":"EXCLUDE"}]}`,
		"acl.sync.enable":                   "", // not with a prefix
	} {
		if got[key] != want {
			t.Errorf("%s is %s, want %s", key, got[key], want)
		}
	}
	if !strings.Contains(got["sasl.jaas.config"], "hunter2") {
		t.Error("the credentials are lost")
	}
	var told []string
	for _, n := range notes {
		told = append(told, n.Setting+": "+n.Detail)
	}
	all := strings.Join(told, "\n")
	for _, want := range []string{"a[bc]", "tasks.max", "replication.factor", `.*\.replica`} {
		if !strings.Contains(all, want) {
			t.Errorf("no note of %s in\n%s", want, all)
		}
	}
	if strings.Contains(all, "hunter2") {
		t.Errorf("a secret is told: %s", all)
	}
	for _, p := range validate.Create(items[0].Request, &validate.Options{Name: items[0].Name}) {
		if p.Severity == validate.SeverityError {
			t.Errorf("the link is not valid: %v", p)
		}
	}
}

func TestMirrorMakerIdentity(t *testing.T) {
	items, _, err := migrate.MirrorMaker("x", []byte("a.bootstrap.servers=a.example.com:9092\na->b.enabled=TRUE\nb.topics=t\na->b.replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy\nsync.topic.acls.enabled=false\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range items[0].Request.Configs {
		if c.Name == "cluster.link.prefix" || c.Name == "acl.sync.enable" || c.Name == "consumer.offset.sync.enable" {
			t.Errorf("%s is set", c.Name)
		}
	}
}

func TestMirrorMakerRefused(t *testing.T) {
	for _, doc := range []string{"", "clusters = a, b", "a->b.enabled = false", "link.mode = SOURCE"} {
		if _, _, err := migrate.MirrorMaker("x", []byte(doc)); err == nil || doc != "" && !errors.Is(err, migrate.ErrNoFlow) {
			t.Errorf("%q gives error %v", doc, err)
		}
	}
}

func FuzzMirrorMaker(f *testing.F) {
	f.Add([]byte(mirrorMaker))
	f.Fuzz(func(t *testing.T, data []byte) {
		items, _, err := migrate.MirrorMaker("x", data)
		if err != nil {
			return
		}
		for i := range items {
			if findings := link.DecodeCreateRequest(items[i].Request.AppendJSON(nil)).Findings(); len(findings) > 0 {
				t.Fatalf("the link can't be read again: %v", findings)
			}
		}
	})
}

// TestInheritance holds which setting counts for a flow from a to b (Apache Kafka, MirrorMakerConfig).
func TestInheritance(t *testing.T) {
	const file = "clusters=a,b\na.bootstrap.servers=a.example.com:9092\nb.bootstrap.servers=b.example.com:9092\na->b.enabled=true\n"
	for _, row := range []struct{ settings, config, want string }{
		{"security.protocol=SSL", "security.protocol", "SSL"},
		{"security.protocol=SSL\na.security.protocol=SASL_SSL", "security.protocol", "SASL_SSL"},
		{"a.security.protocol=SASL_SSL\na.consumer.security.protocol=SSL", "security.protocol", "SSL"},
		{"a.consumer.security.protocol=SSL\na->b.source.consumer.security.protocol=PLAINTEXT", "security.protocol", "PLAINTEXT"},
		{"b.security.protocol=SSL", "security.protocol", ""},
		{"a.producer.security.protocol=SSL", "security.protocol", ""},
		{"bootstrap.servers=c:1", "bootstrap.servers", "a.example.com:9092"},
		{"a.consumer.auto.offset.reset=latest", "mirror.start.offset.spec", "latest"},
		{"a.auto.offset.reset=latest", "mirror.start.offset.spec", ""},
		{"a->b.consumer.fetch.min.bytes=5", "replica.fetch.min.bytes", "5"},
		{"topics=x", "auto.create.mirror.topics.filters", `"name":"x"`},
		{"topics=x|y.*", "auto.create.mirror.topics.filters", `"name":"y","patternType":"PREFIXED"`},
		{"a->b.topics=y\ntopics=x", "auto.create.mirror.topics.filters", `"name":"y"`},
		{"b.topics=z", "auto.create.mirror.topics.filters", `"name":"*"`},
		{"a.topics=z", "auto.create.mirror.topics.filters", `"name":"*"`},
		{"a->b.sync.group.offsets.enabled=True", "consumer.offset.sync.enable", "true"},
		{"replication.policy.class=IdentityReplicationPolicy\nsync.topic.acls.enabled=TRUE", "acl.sync.enable", "true"},
	} {
		items, _, err := migrate.MirrorMaker("x", []byte(file+row.settings))
		if err != nil || len(items) != 1 {
			t.Fatalf("%s: %d links, %v", row.settings, len(items), err)
		}
		if got, _ := items[0].Request.Value(row.config); row.want == "" && got != "" || !strings.Contains(got, row.want) {
			t.Errorf("%q: %s is %q, want %q", row.settings, row.config, got, row.want)
		}
	}
}

// TestFlows holds which flows become links.
func TestFlows(t *testing.T) {
	for settings, want := range map[string]string{
		"clusters=a,b\na->b.enabled=true\na->b.emit.heartbeats.enabled=true":               "a-to-b",
		"a->b.enabled=true\na->b.sync.group.offsets.enabled=true":                          "a-to-b",
		"clusters=a,b\na->b.enabled=true\na->c.enabled=true":                               "a-to-b",
		"clusters=a.x,b.y\na.x->b.y.enabled=true":                                          "a.x-to-b.y",
		"clusters=a,b\nenabled=true":                                                       "a-to-b b-to-a",
		"clusters=a,b\nenabled=true\na->b.enabled=false":                                   "b-to-a",
		"clusters=a,b,c\nenabled=true\nemit.heartbeats.enabled=false\nb->c.enabled=true":   "b-to-c",
		"clusters = a , b\na->b.enabled = true\na->b.enabled = true\nb->a.enabled = yes\n": "a-to-b",
	} {
		items, _, err := migrate.MirrorMaker("x", []byte(settings))
		var got []string
		for _, item := range items {
			got = append(got, item.Name)
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: %q, %v, want %s", settings, got, err, want)
		}
	}
}

// TestNotes holds why a setting is no part of the link.
func TestNotes(t *testing.T) {
	const file = "clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\n"
	for setting, want := range map[string]string{
		"b.topics=x":                  "SOURCE->TARGET.topics",
		"b.security.protocol=SSL":     "needs no client",
		"a->c.enabled=true":           "clusters does not name c",
		"offset.lag.max=5":            "no counterpart",
		"replication.factor=3":        "replication_factor",
		"wibble=1":                    "unknown setting",
		"topics.blacklist=x":          "up to version 3.9",
		"a.sasl.jaas.config=${f:p:k}": "config provider",
	} {
		_, notes, err := migrate.MirrorMaker("x", []byte(file+setting))
		name, _, _ := strings.Cut(setting, "=")
		found := false
		for _, n := range notes {
			found = found || n.Setting == name && strings.Contains(n.Detail, want)
		}
		if err != nil || !found {
			t.Errorf("%s: %+v, %v", setting, notes, err)
		}
	}
}

func TestWhyNothingIsConverted(t *testing.T) {
	const strimzi = "apiVersion: kafka.strimzi.io/v1beta2\nkind: "
	for name, tc := range map[string]struct{ text, want string }{
		"Strimzi":                  {strimzi + "KafkaMirrorMaker2\nspec:\n  mirrors: [{sourceCluster: oslo}]\n", "is a KafkaMirrorMaker2 resource"},
		"Strimzi in JSON":          {`{"apiVersion":"kafka.strimzi.io/v1","kind":"KafkaMirrorMaker2"}`, "is a KafkaMirrorMaker2 resource"},
		"Strimzi's first version":  {strimzi + "KafkaMirrorMaker\n", "for MirrorMaker 1"},
		"Strimzi's connector":      {strimzi + "KafkaConnector\nspec:\n  class: org.apache.kafka.connect.mirror.MirrorSourceConnector\n", "of a connector"},
		"a connector in JSON":      {`{"name":"copy","config":{"connector.class":"org.apache.kafka.connect.mirror.MirrorSourceConnector","topics":"a\u"}}`, "of a connector"},
		"a connector's properties": {"name=copy\nconnector.class = MirrorCheckpointConnector\n", "of a connector"},
		"a connector in a comment": {"# connector.class=MirrorSourceConnector\ntopics=bills\n", "set SOURCE->TARGET.enabled"},
		"no flow":                  {"clusters=oslo,riga\nconnector.class=MirrorSourceConnector\n", "set SOURCE->TARGET.enabled"},
		"quotes around true":       {"clusters=oslo,riga\noslo->riga.enabled=\"true\"\n", "remove the quotes in the value of oslo->riga.enabled"},
		"a comment after true":     {"clusters=oslo,riga\noslo->riga.enabled=true # it's on\n", "oslo->riga.enabled: the value is neither true nor false, so it enables no flow; move the comment"},
		"yes for all flows":        {"clusters=oslo,riga\nenabled=yes\n", "enabled: the value is neither true nor false, so it enables no flow; set it"},
		"quotes around clusters":   {"clusters='oslo,riga'\noslo->riga.enabled=true\n", "remove the quotes in the value of clusters"},
		"an alias is not listed":   {"clusters=oslo\noslo->riga.enabled=true\n", "clusters does not name riga"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := migrate.MirrorMaker("copy", []byte(tc.text))
			if !errors.Is(err, migrate.ErrNoFlow) || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("got %v, want %q", err, tc.want)
			}
			if advice := "set SOURCE->TARGET.enabled"; tc.want != advice && strings.Contains(err.Error(), advice) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestSettingsOfTheWorker(t *testing.T) {
	const flow = "clusters=oslo,riga\noslo.bootstrap.servers=oslo:9092\noslo->riga.enabled=true\n"
	for name, want := range map[string]string{
		"offset.storage.replication.factor":      "a link needs no internal topics",
		"status.storage.replication.factor":      "a link needs no internal topics",
		"riga.config.storage.replication.factor": "a link needs no internal topics",
		"offset.storage.min.insync.replicas":     "a link needs no internal topics",
		"value.converter.schemas.enable":         "a link copies records unchanged, so it needs no converter",
		"riga.exactly.once.source.support":       "a link runs in the brokers, so it needs no worker of Kafka Connect",
		"offset.storage.replication.facter":      "unknown setting, not converted; did you mean offset.storage.replication.factor?",
		"topic.exclude":                          "unknown setting, not converted; did you mean topics.exclude?",
		"oslo->riga.topic.blacklist":             "unknown setting, not converted; did you mean topics.blacklist?",
		"favourite.colour":                       "unknown setting, not converted",
	} {
		t.Run(name, func(t *testing.T) {
			_, notes, err := migrate.MirrorMaker("mm2.properties", []byte(flow+name+"=3\n"))
			i := slices.IndexFunc(notes, func(n migrate.Note) bool { return n.Setting == name })
			if err != nil || i < 0 || notes[i].Detail != want {
				t.Errorf("got %+v, %v", notes, err)
			}
		})
	}
}
