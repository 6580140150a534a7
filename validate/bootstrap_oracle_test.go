package validate

import (
	"maps"
	"testing"
)

func TestOracleOfOtherPorts(t *testing.T) {
	want := map[string]string{"2181": "2181 is ZooKeeper's port"}
	for port, service := range map[string]string{"8081": "Schema Registry", "8083": "Kafka Connect", "8088": "ksqlDB", "9021": "Control Center"} {
		want[port] = port + " is the port of " + service
	}
	if !maps.Equal(otherPorts, want) {
		t.Errorf("got %q, want %q", otherPorts, want)
	}
}
