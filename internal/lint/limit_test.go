package lint

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// allocated returns how many bytes a function allocates.
func allocated(do func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestHugeFileIsNotRead(t *testing.T) {
	inFolder(t, map[string]string{"huge.json": ""})
	if err := os.Truncate("huge.json", maxListing+1); err != nil {
		t.Fatal(err)
	}

	var listing, baseline error
	size := allocated(func() {
		_, listing = (&Linter{}).ReadText("huge.json")
		_, baseline = ReadBaseline("huge.json")
	})
	if listing == nil || baseline == nil || size > link.MaxBytes {
		t.Errorf("errors %v and %v after %d bytes", listing, baseline, size)
	}
}

func TestLongFileInFolder(t *testing.T) {
	padding := strings.Repeat("#"+strings.Repeat(" ", 1022)+"\n", link.MaxBytes/1024)
	create := words.Replace("LINK_ON bern:9092\n")
	for name, tc := range map[string]struct {
		file, text string
		want       []string
	}{
		"a script that lists links": {"long.sh", padding + `curl "$REST/v3/clusters/a/links/"`, nil},
		"the schema of a resource":  {"long.yaml", padding + "spec:\n  names:\n    kind: ClusterLink\n", nil},
		"a script with a link":      {"long.sh", padding + create, []string{"long.sh:0 error malformed-too-long"}},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"a.sh": create, tc.file: tc.text})
			if got := findings(check(&Linter{}, ".")); !slices.Equal(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// mirrorTopics returns a module with a link and n mirror topics, in so many files.
func mirrorTopics(n, files int) map[string]string {
	module := map[string]string{"link.tf": words.Replace("resource \"confluent_cluster_link\" \"ferry\" {\nlink_name = \"ferry\"\nCLUSTERS\n}\n")}
	for i := range n {
		module[fmt.Sprintf("t%d.tf", i%files)] += fmt.Sprintf(`resource "confluent_kafka_mirror_topic" "t%d" {
  source_kafka_topic { topic_name = "t%[1]d" }
  cluster_link { link_name = confluent_cluster_link.ferry.link_name }
}
`, i)
	}
	return module
}

func TestModuleIsReadOnce(t *testing.T) {
	const n = 200
	cost := func(files int) uint64 {
		inFolder(t, mirrorTopics(n, files))
		return allocated(func() { check(&Linter{}, ".") })
	}
	if one, many := cost(1), cost(n); many > 3*one {
		t.Errorf("%d files allocate %d bytes, and one file %d", n, many, one)
	}
}

func BenchmarkModule(b *testing.B) {
	for _, files := range []int{1, 1000} {
		b.Run(fmt.Sprintf("files=%d", files), func(b *testing.B) {
			inFolder(b, mirrorTopics(1000, files))
			for b.Loop() {
				if got := findings(check(&Linter{}, ".")); got != nil {
					b.Fatal(got)
				}
			}
		})
	}
}
