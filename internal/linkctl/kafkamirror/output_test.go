package kafkamirror

import (
	"reflect"
	"testing"
)

func TestReadOutput(t *testing.T) {
	const (
		described = "MIRROR TOPIC PARTITION SOURCE-OFFSET DESTINATION-OFFSET LAG STATE\n"
		failed    = "MIRROR TOPIC PARTITION RETRY ERROR\n"
		listed    = "MIRROR TOPICS SOURCE-CLUSTER-ID SOURCE-BOOTSTRAP\n"
		asJSON    = `{"mirror":"dr","topic":"orders","partition":1,"sourceOffset":9,"destinationOffset":7,"lag":2,"state":"MIRRORING"}`
	)
	lagging := Partition{Mirror: "dr", Topic: "orders", Partition: 1, SourceOffset: 9, DestinationOffset: 7, Lag: 2, State: "MIRRORING"}
	withoutOffsets := func(state string, retry int, message string) []Partition {
		return []Partition{{
			Mirror: "dr", Topic: "orders", SourceOffset: -1, DestinationOffset: -1, Lag: -1, State: state, RetryAttempt: retry, ErrorMessage: message,
		}}
	}

	for _, c := range []struct {
		name, text string
		want       Output
		ok         bool
	}{
		{"a table", described + "dr orders 1 9 7 2 MIRRORING\n", Output{Partitions: []Partition{lagging}}, true},
		{"a log between the rows", described + "WARN the broker is slow\ndr orders 1 9 7 2 MIRRORING\n", Output{Partitions: []Partition{lagging}}, true},
		{"unknown offsets", described + "dr orders 0 - - - PAUSED\n", Output{Partitions: withoutOffsets("PAUSED", 0, "")}, true},
		{"no columns of offsets", "MIRROR TOPIC PARTITION STATE\ndr orders 0 PAUSED\n", Output{Partitions: withoutOffsets("PAUSED", 0, "")}, true},
		{"a row without its state", described + "dr orders 1 9 7\n", Output{}, true},
		{"a failure that is retried", failed + "dr orders 0 2/5 no such topic\n", Output{Partitions: withoutOffsets("FAILED", 2, "no such topic")}, true},
		{"a failure for good", failed + "dr orders 0 - loop\n", Output{Partitions: withoutOffsets("FAILED", -1, "loop")}, true},
		{"a list", listed + "dr 3 id a:9092\nnot a row here\n", Output{Mirrors: []Listed{{"dr", 3}}}, true},
		{"no mirrors", "No mirrors found\n", Output{}, true},
		{"no partitions", "No mirror partitions found\n", Output{}, true},
		{"no failures", "No failed partitions found\n", Output{}, true},
		{"an array of JSON", "starting\n[" + asJSON + "]", Output{Partitions: []Partition{lagging}}, true},
		{"lines of JSON", asJSON + "\n" + asJSON, Output{Partitions: []Partition{lagging, lagging}}, true},
		{"JSON without a state", `{"mirror":"dr"}`, Output{}, false},
		{"JSON without a mirror", `{"mirror":"","state":"PAUSED"}`, Output{}, false},
		{"three words of a title", "MIRROR TOPIC PARTITION\n", Output{}, false},
		{"a row without a title", "dr orders 1 9 7 2 MIRRORING\n", Output{}, false},
	} {
		got, ok := ReadOutput(c.text)
		if !reflect.DeepEqual(got, c.want) || ok != c.ok {
			t.Errorf("%s: %+v, %v; want %+v, %v", c.name, got, ok, c.want, c.ok)
		}
	}
}
