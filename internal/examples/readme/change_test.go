package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func Example_change() {
	stored := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092")
	current := &validate.Current{RemoteClusterID: "east", Configs: stored.Configs} // only the configs that are set

	for _, body := range []string{ // of PUT …/links/dr/configs:alter
		`{"data": [{"name": "link.mode", "value": "SOURCE"}]}`,
		`{"data": [{"name": "cluster.link.prefix", "value": "east."}]}`,
		`{"data": [{"name": "bootstrap.servers", "operation": "DELETE"}]}`,
	} {
		request := link.DecodeAlterConfigsRequest([]byte(body))
		for _, p := range validate.Alter(current, request, &validate.Options{Name: "dr", LocalCluster: "west"}) {
			fmt.Println(p.Severity, p.Code, p.Pointer)
		}
	}
	// Output:
	// error immutable-key /data/0/name
	// warning immutable-prefix /data/0/name
	// error bootstrap-missing /data/0/name
}
