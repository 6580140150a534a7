package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A single broker that lacks a config for links is reported beside the link, and nothing else.
func TestLoneBroker(t *testing.T) {
	const setting = "      KAFKA_CONFLUENT_CLUSTER_LINK_METADATA_TOPIC_REPLICATION_FACTOR: "
	const broker = "services:\n  pier:\n    image: confluentinc/cp-server:8.0.0\n    environment:\n      KAFKA_PROCESS_ROLES: broker\n"
	dock := strings.TrimPrefix(strings.ReplaceAll(broker, "pier", "dock"), "services:\n")
	for name, tt := range map[string]struct {
		compose string
		want    bool
	}{
		"one broker":                     {broker, true},
		"with the config":                {broker + setting + "1\n", false},
		"with its default":               {broker + setting + "3\n", true},
		"in a comment":                   {broker + "      #" + setting + "1\n", true},
		"from another file":              {broker + "    env_file: pier.env\n", false},
		"a list of variables":            {"services:\n  pier:\n    image: ${REPOSITORY:-confluentinc}/cp-server:8.0.0\n    environment:\n      - KAFKA_PROCESS_ROLES=broker\n", true},
		"two clusters":                   {broker + "      CLUSTER_ID: a\n" + dock + "      CLUSTER_ID: b\n", true},
		"a broker and its controller":    {broker + strings.Replace(dock, "broker", "controller", 1), true},
		"with the property in a command": {broker + "    command: run --override confluent.cluster.link.metadata.topic.replication.factor=1\n", false},
		"docker run":                     {"#!/bin/sh\ndocker run -d --name pier \\\n  -e KAFKA_PROCESS_ROLES=broker,controller confluentinc/cp-server:8.0.0\n", true},
		"docker run with the config":     {"#!/bin/sh\ndocker run -d --name pier -e KAFKA_PROCESS_ROLES=broker -e" + strings.Replace(strings.TrimSpace(setting), ":", "=", 1) + "1 confluentinc/cp-server:8.0.0\n", false},
		"with ZooKeeper":                 {strings.Replace(broker, "PROCESS_ROLES: broker", "ZOOKEEPER_CONNECT: zk:2181", 1), false},
		"another broker":                 {strings.ReplaceAll(broker, "pier", "dock"), false},
		"by its host name":               {strings.ReplaceAll(broker, "pier", "dock") + "    hostname: pier\n", true},
		"beside a tool":                  {broker + "  seed:\n    image: confluentinc/cp-server:8.0.0\n", true},
		"two brokers":                    {broker + dock, false},
		"copies of one":                  {broker + "    deploy:\n      replicas: 3\n", false},
		"Apache Kafka":                   {strings.ReplaceAll(broker, "confluentinc/cp-server", "apache/kafka"), false},
		"a Connect worker":               {strings.ReplaceAll(broker, "cp-server", "cp-server-connect"), false},
	} {
		dir := t.TempDir()
		brokers := "docker-compose.yml"
		if strings.HasPrefix(tt.compose, "#!") {
			brokers = "brokers.sh"
		}
		for file, text := range map[string]string{brokers: tt.compose, "link.sh": "kafka-cluster-links --bootstrap-server pier:9092 --create --link ferry --config bootstrap.servers=dock:9092\n"} {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		_, stdout, _ := call("check", dir)
		if got := strings.Contains(stdout, "[single-broker]"); got != tt.want {
			t.Errorf("%s: %q", name, stdout)
		}
	}
}
