package migrate_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
)

// Each flow of MirrorMaker 2 becomes a link on its target, and each setting without a counterpart a note.
func ExampleMirrorMaker() {
	const properties = `clusters = east, west
east.bootstrap.servers = east.example.com:9092
east->west.enabled = true
topics = orders
sync.topic.acls.enabled = false
tasks.max = 4
`
	items, notes, err := migrate.MirrorMaker("mm2.properties", []byte(properties))
	if err != nil {
		log.Fatal(err)
	}

	prefix, _ := items[0].Request.Value("cluster.link.prefix")
	fmt.Println(items[0].Name, "has the prefix", prefix)
	for _, n := range notes {
		fmt.Println("not converted:", n.Setting)
	}
	// Output:
	// east-to-west has the prefix east.
	// not converted: tasks.max
}
