package reader_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestHeldCommand: a command in a variable is read where that is used, as it may go on there.
func TestHeldCommand(t *testing.T) {
	const script = `create='curl -X POST https://e.example.com/kafka/v3/clusters/lkc-1/links?link_name=l -d "{\"configs\":[{\"name\":\"link.mode\"}]}"'` + "\neval \"$create\"\n"
	items := reader.ReadFile("create.sh", []byte(script), reader.CLI).Links()
	if !slices.ContainsFunc(items[0].Findings, func(f link.Finding) bool { return f.Code == codes.MissingValue }) {
		t.Errorf("findings %v", items[0].Findings)
	}
	items = reader.ReadFile("create.sh", []byte("create='confluent kafka link create'\n"), reader.CLI).Links()
	if slices.ContainsFunc(items[0].Findings, func(f link.Finding) bool { return f.Code == codes.StrayArgument }) {
		t.Errorf("findings %v", items[0].Findings)
	}
}
