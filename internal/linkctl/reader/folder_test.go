package reader_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// countedFS counts the bytes and the entries of directories that are opened.
type countedFS struct {
	files fstest.MapFS
	work  int
}

func (c *countedFS) Open(name string) (fs.File, error) {
	if f := c.files[name]; f != nil {
		c.work += len(f.Data)
	} else if name == "." {
		c.work += len(c.files)
	}
	return c.files.Open(name)
}

func TestFolderIsSearchedOnce(t *testing.T) {
	const resource = `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: site, namespace: shops}
spec:
  destinationKafkaCluster: {kafkaRestClassRef: {name: hub}}
  sourceKafkaCluster: {clusterID: site, authentication: {type: plain, jaasConfig: {secretRef: login}}}
`
	const kafka = "apiVersion: platform.confluent.io/v1beta1\nkind: Kafka\nmetadata: {name: kafka, namespace: shops}\nspec: {replicas: 3}\n"

	for name, tc := range map[string]struct{ extension, text, finding string }{
		"resources": {".yaml", resource, "the Kafka resource in zone.yaml has no spec.passwordEncoder"},
		"scripts":   {".sh", "kafka-cluster-links --create --link ferry --config-file missing.config\n", "which was not read"},
	} {
		t.Run(name, func(t *testing.T) {
			work := func(n int) int {
				counted := &countedFS{files: fstest.MapFS{
					"zone.yaml":          {Data: []byte(kafka)},
					"kustomization.yaml": {Data: []byte("resources:\n" + strings.Repeat("- site-0000.yaml\n", n))},
				}}
				names := make([]string, n)
				for i := range names {
					names[i] = fmt.Sprintf("site-%04d%s", i, tc.extension)
					counted.files[names[i]] = &fstest.MapFile{Data: []byte(tc.text)}
				}

				folder := reader.NewFolder(counted)
				for _, name := range names {
					if found := folder.ReadFile(name, []byte(tc.text), "").Items[0].Findings; !strings.Contains(fmt.Sprint(found), tc.finding) {
						t.Fatalf("%s has %v", name, found)
					}
				}
				return counted.work
			}

			// At full size, the larger folder has more files than one script may search.
			n := testsize.Of(20, 110)
			if few, many := work(n), work(10*n); many > 11*few {
				t.Errorf("%d files take %d units of work, %d take %d", n, few, 10*n, many)
			}
		})
	}
}
