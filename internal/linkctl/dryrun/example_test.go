package dryrun_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// The script creates its link on one cluster, and asks the other one for the mirror topic.
func ExampleCheck() {
	const script = `confluent kafka link create dr --cluster "$WEST" --source-cluster "$EAST" --source-bootstrap-server "$ADDRESS"
confluent kafka mirror create orders --link dr --cluster "$EAST"`

	file := reader.ReadFile("create.sh", []byte(script), reader.CLI)
	for _, p := range dryrun.Check(file, link.Edition{}) {
		line, _ := file.Position(p.Offset)
		fmt.Println("line", line, p.Severity, p.Code)
	}
	// Output: line 2 warning operation-on-unknown-link
}
