package doctor_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/link/listing"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/store/doctor"
	"github.com/clusterlink-go/clusterlink/validate"
)

// flatFS can list only its top folder.
type flatFS struct{ fstest.MapFS }

func (f flatFS) ReadDir(name string) ([]fs.DirEntry, error) {
	if name != "." {
		return nil, fs.ErrPermission
	}
	return f.MapFS.ReadDir(name)
}

func TestPlanWarnsOfAFolderThatWasNotSearched(t *testing.T) {
	folder := flatFS{fstest.MapFS{"terraform.tfvars": {Data: []byte(`name = "dr"`)}, "env/prod.tfvars": {}}}
	for _, resource := range []string{"confluent_cluster_link", "confluent_kafka_mirror_topic"} {
		module := reader.ReadFileIn(folder, "main.tf", []byte("resource \""+resource+"\" \"a\" {\n}\n"), reader.Terraform)
		_, findings := doctor.Plan(&listing.Listing{}, []*reader.File{module}, "", nil)
		if !slices.ContainsFunc(findings, func(f doctor.Finding) bool {
			return f.Severity == validate.SeverityWarning && strings.Contains(f.Text, "the folder env can't be listed")
		}) {
			t.Errorf("for %s, got %v, want a warning about the folder", resource, findings)
		}
	}
}
