package link_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
)

// The arguments are the names and values of the configs. The cluster ids are fields of the request.
func ExampleNewCreateRequest() {
	req := link.NewCreateRequest(
		"link.mode", "BIDIRECTIONAL",
		"bootstrap.servers", "east.example.com:9092",
	)
	req.RemoteClusterID = "east"

	fmt.Println(req.Mode())
	fmt.Printf("%s\n", req.AppendJSON(nil)) // the body of "create a cluster link"
	// Output:
	// BIDIRECTIONAL
	// {"remote_cluster_id":"east","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"east.example.com:9092"}]}
}

func ExampleDecodeCreateRequest() {
	req := link.DecodeCreateRequest([]byte(`{
		"source_cluster_id": "east",
		"configs": [
			{"name": "bootstrap.servers", "value": "east.example.com:9092"},
			{"name": "ssl.key.password", "value": "made-up"}
		]
	}`))

	address, _ := req.Value("bootstrap.servers")
	fmt.Println(req.Mode(), req.SourceClusterID, address)
	fmt.Println(req.Configs[1]) // a secret does not print
	// Output:
	// DESTINATION east east.example.com:9092
	// ssl.key.password=[redacted]
}

// Decoding returns no error: the request has what could be read, and the findings say what could not.
func ExampleCreateRequest_Findings() {
	req := link.DecodeCreateRequest([]byte(`{"sourceClusterId": "east", "configs": [{"name": "acl.sync.ms", "value": 5000}]}`))

	for _, f := range req.Findings() {
		fmt.Println(f.Code, f.Pointer)
	}
	// Output:
	// unknown-member /sourceClusterId
	// wrong-type /configs/0/value
}

// Send what AppendJSON writes, and log what json.Marshal writes.
func ExampleCreateRequest_AppendJSON() {
	req := link.NewCreateRequest("ssl.key.password", "made-up")
	req.SourceClusterID = "east"

	fmt.Printf("%s\n", req.AppendJSON(nil))
	logged, _ := req.MarshalJSON()
	fmt.Printf("%s\n", logged)
	// Output:
	// {"source_cluster_id":"east","configs":[{"name":"ssl.key.password","value":"made-up"}]}
	// {"source_cluster_id":"east","configs":[{"name":"ssl.key.password","value":"[redacted]"}]}
}

func ExampleLookupKey() {
	if key, known := link.LookupKey("acl.sync.ms"); known {
		fmt.Println(key.Type, key.Default, key.Sensitive)
	}
	// Output: int 5000 false
}
