package reader_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link/reader"
)

// Read finds the links of a script, and Write turns one into another format.
func Example() {
	const script = `confluent kafka link create dr --cluster lkc-west \
  --source-cluster lkc-east --source-bootstrap-server east.example.com:9092`

	item := &reader.Read("create.sh", []byte(script), reader.CLI)[0]
	fmt.Println(item.Name, "copies from", item.Request.SourceClusterID, "to", item.LocalCluster)

	text, losses, err := reader.Write(item, reader.Properties)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s%d parts are lost\n", text, len(losses))
	// Output:
	// dr copies from lkc-east to lkc-west
	// # cluster link dr
	// # source_cluster_id lkc-east
	// link.mode=DESTINATION
	// bootstrap.servers=east.example.com:9092
	// 3 parts are lost
}
