package listing_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// Kafka's tools print more than lists.
func TestKafkaTools(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{
			"a described link", "Link name: 'ferry', link ID: 'Hb7tQw2ZRx6vK0sYpLmN4A', remote cluster ID: 'r', local cluster ID: 'l', link mode: 'DESTINATION', connection mode: 'OUTBOUND', link state: 'ACTIVE', link coordinator id: '0', link coordinator host: 'b', topics: [cargo, crew]\n" +
				`Configs: bootstrap.servers=a.example:9092,b.example:9092,acl.filters=,consumer.offset.group.filters={"groupFilters": [{"name": "*","patternType": "LITERAL"}]},ssl.keystore.password=null` + "\n",
			`ferry ACTIVE; ferry: link.mode=DESTINATION; ferry: connection.mode=OUTBOUND; ferry: bootstrap.servers=a.example:9092,b.example:9092; ferry: acl.filters=null; ferry: consumer.offset.group.filters={"groupFilters": [{"name": "*","patternType": "LITERAL"}]}; ferry: ssl.keystore.password=null`,
		},
		{"a link of version 7.0", "Link name: 'ferry', link ID: 'i', remote cluster ID: 'r', local cluster ID: 'l', link state: 'SOURCE_UNAVAILABLE'\n", "ferry UNAVAILABLE"},
		{"a cluster that went missing just now", "Link name: 'ferry', link ID: 'i', remote cluster available: 'false', link state: 'ACTIVE'\n", "ferry UNAVAILABLE"},
		{"no links", "No cluster links found.\n", ""},
		{"a refused verb", "Error while executing mirror command: Topic 'cargo' already exists.\n[2031-02-03 04:05:06,789] ERROR org.apache.kafka.common.errors.TopicExistsException: Topic 'cargo' already exists.\n\tat java.base/java.lang.Thread.run(Thread.java:833)\n", `error 0 "Topic 'cargo' already exists."`},
		{"flags that exclude each other", "Cannot specify both --topics and --link.\n", `error 0 "Cannot specify both --topics and --link."`},
		{"an accepted verb", "Calculating max offset and ms lag for mirror topics: [cargo]\nFinished calculating max offset lag and max lag ms for mirror topics: [cargo]\nRequest for stopping topic cargo's mirror was successfully scheduled. Please use the describe command with the --pending-stopped-only option to monitor progress.\n", ""},
		{"replicas", "Topic Partition Replica ClusterLink IsLeader IsObserver IsIsrEligible IsInIsr IsCaughtUp LastCaughtUpLagMs LastFetchLagMs LogStartOffset LogEndOffset\ncargo 0         1       -           true     false      true          true    true       0                 0              0              20\ncargo 0         2       ferry       true     false      true          true    true       -8                -8             0              25\n", "ferry/cargo "},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil || outline(&l) != tt.want {
			t.Errorf("%s: %s, want %s; %v", tt.name, outline(&l), tt.want, err)
		}
		if tt.name == "replicas" && !slices.Equal(l.Mirrors[0].MirrorLags, []link.MirrorLag{{Lag: 5, LastSourceFetchOffset: 25}}) {
			t.Errorf("%s: %+v", tt.name, l.Mirrors[0].MirrorLags)
		}
	}
}

// The other half of a bidirectional link may have another name, which only its description shows.
func TestRemoteState(t *testing.T) {
	for _, text := range []string{
		"Link name: 'ferry', link ID: 'i', link state: 'ACTIVE', remote link state: 'REMOTE_LINK_NOT_FOUND'\n",
		"Link name: 'ferry', link ID: 'i', link state: 'ACTIVE'\nRemote link state: REMOTE_LINK_NOT_FOUND\n",
	} {
		var l listing.Listing
		if err := l.Add([]byte(text)); err != nil || len(l.Links[0].Tasks) != 1 || l.Links[0].Tasks[0].Errors[0].ErrorCode != link.TaskRemoteLinkNotFound {
			t.Errorf("%s: %+v, %v", text, l.Links, err)
		}
	}
}

// The command before an output names its cluster.
func TestCommandNamesCluster(t *testing.T) {
	for _, command := range []string{
		"$ confluent kafka link list --cluster lkc-pier1\n",
		"ops@jump:~$ confluent kafka link list \\\n    --cluster=lkc-pier1\n",
		"$ curl -s -u k:s https://pier.example/kafka/v3/clusters/lkc-pier1/links\n",
	} {
		var l listing.Listing
		if err := l.Add([]byte(command + ferryTable)); err != nil || l.LocalCluster != "lkc-pier1" {
			t.Errorf("%q: cluster %q, %v", command, l.LocalCluster, err)
		}
	}
}

// Some lists do not say what they are about, but the command before them does.
func TestCommandNamesItems(t *testing.T) {
	const text = `$ confluent kafka link configuration list ferry -o json
[{"config_name":"acl.sync.ms","config_value":"5000"}]
$ confluent kafka --cluster lkc-pier1 link configuration list "barge" --output json | tee barge.json
[{"config_name":"acl.sync.ms","config_value":"7000"}]
$ confluent kafka link task list barge
- task_name: AclSync
  state: IN_ERROR
  errors: []
$ confluent kafka mirror state-transition-error list cargo --link=ferry -o json
[{"error_code":"INTERNAL_ERROR","error_message":""}]
$ confluent kafka link configuration list
[{"config_name":"acl.sync.ms","config_value":"9000"}]
`
	var l listing.Listing
	err := l.Add([]byte(text))
	want := "barge ; ferry/cargo ; ferry: acl.sync.ms=5000; barge: acl.sync.ms=7000; : acl.sync.ms=9000"
	if err != nil || outline(&l) != want || len(l.Links[0].Tasks) != 1 || len(l.Mirrors[0].TransitionErrors) != 1 {
		t.Errorf("%s, want %s; %v", outline(&l), want, err)
	}
}

func TestContinuedCommand(t *testing.T) {
	const output = `[{"config_name":"link.mode","config_value":"DESTINATION"}]`
	for _, command := range []string{
		"$ confluent kafka link configuration list \\\n    ferry -o json\n",
		"$ confluent kafka link configuration list \\\n>   ferry -o json\n",
		"$ confluent kafka link configuration list ferry \\\r\n  -o \\\r\n  json\r\n",
	} {
		var l listing.Listing
		if err := l.Add([]byte(command + output)); err != nil {
			t.Fatal(err)
		}
		if len(l.Configs) != 1 || l.Configs[0].LinkName != "ferry" {
			t.Errorf("%q: configs are %+v, want one of link ferry", command, l.Configs)
		}
	}
}
