package reader_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// Read finds the links of a script, and Write turns one into another format.
func Example() {
	const script = `confluent kafka link create dr --cluster lkc-west \
  --source-cluster lkc-east --source-bootstrap-server east.example.com:9092`

	item := &reader.ReadFile("create.sh", []byte(script), reader.CLI).Links()[0]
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

// Filled shows the value that a script gives to a variable, and where it does so.
func ExampleFile_Filled() {
	const script = `SOURCE=east.example.com
kafka-cluster-links --create --link dr --config "bootstrap.servers=$SOURCE"`

	written := reader.ReadFile("create.sh", []byte(script), reader.CLI)
	filled := written.Filled()
	for _, file := range []*reader.File{written, filled} {
		fmt.Println(file.Items[0].Request.Lookup("bootstrap.servers").Value.Reveal())
	}

	address := filled.Items[0].Request.Lookup("bootstrap.servers")
	_, at := filled.Origin(address.ValueOffset, "", address.Name)
	fmt.Println(filled.Items[0].Position(at))
	// Output:
	// $SOURCE
	// east.example.com
	// 1 8
}
