package kafka_test

import (
	"net"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
)

// outcome records how a test would have ended.
type outcome struct {
	*testing.T
	ended string
}

func (o *outcome) Fatal(...any) { o.ended = "failed" }
func (o *outcome) Skip(...any)  { o.ended = "skipped" }

func TestWithoutJava(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for required, want := range map[string]string{"": "skipped", "1": "failed"} {
		t.Setenv(kafka.RequiredVariable, required)
		o := &outcome{T: t}
		kafka.SkipIfMissing(o)
		if o.ended != want {
			t.Errorf("with %s=%s, the test is %q, want %q", kafka.RequiredVariable, required, o.ended, want)
		}
	}

	if _, err := kafka.New(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "Java is not installed") {
		t.Errorf("New: %v", err)
	}
}

func TestDeepKafkaSurvivesItsFirstBroker(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	c := kafka.NewForTest(t, &kafka.Options{Brokers: 2, Listeners: map[string]string{"OTHER": "PLAINTEXT"}})
	first, second := c.Brokers()[0], c.Brokers()[1]
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	must(first.Suspend())
	must(first.Stop())
	create, err := kafka.Java(t.Context(), "org.apache.kafka.tools.TopicCommand", "--bootstrap-server", c.Addresses("OTHER")[1], "--create", "--topic", "orders")
	must(err)
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	must(second.Kill())
	must(first.Start(t.Context()))
	if !first.Running() || second.Running() {
		t.Errorf("running: %t and %t, want only the first", first.Running(), second.Running())
	}

	must(c.Close())
	if conn, err := net.Dial("tcp", first.Address()); err == nil {
		conn.Close()
		t.Error("a broker listens after Close")
	}
}
