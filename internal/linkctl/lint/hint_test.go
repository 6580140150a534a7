package lint

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// A problem says what is true of its file, and its hint can be followed in that format.
func TestTextFitsTheFile(t *testing.T) {
	const (
		lines   = "cat <<EOF >> l.config\nbootstrap.servers=oslo:9092\nEOF\n"
		create  = "kafka-cluster-links --create --link ferry --bootstrap-server bern:9092 --config-file "
		request = `curl "$API/kafka/v3/clusters/lkc-bb22/links?link_name=ferry" --json `
	)
	withoutMode := strings.NewReplacer("source_kafka_cluster", "remote_kafka_cluster", "destination_kafka_cluster", "local_kafka_cluster").Replace(linkResource)

	for name, tc := range map[string]struct {
		file, text  string
		code        link.Code
		want, never string
	}{
		"appended configs":      {"a.sh", lines + create + "l.config", "defined-elsewhere", "not what it held before", "here-document"},
		"a path in a variable":  {"a.sh", lines + "F=l.config\n" + create + "$F", "defined-elsewhere", "not what it held before", "here-document"},
		"a path in a container": {"a.sh", lines + "docker exec bern " + create + "/data/l.config", "defined-elsewhere", "not what it held before", "here-document"},
		"an appended body":      {"a.sh", "echo '{}' >> l.json\n" + request + "@l.json", "defined-elsewhere", "not what it held before", "here-document"},
		"another file":          {"a.sh", lines + create + "other.txt", "defined-elsewhere", "here-document", "held before"},
		"a forgotten link_mode": {"main.tf", withoutMode, "bootstrap-missing", "link_mode", "Add bootstrap.servers"},
		"no address in JSON":    {"l.json", `{"source_cluster_id":"lkc-aa11","configs":[]}`, "bootstrap-missing", "Add bootstrap.servers", "link_mode"},
		"a SOURCE half in YAML": {"l.yaml", manifest + "\n  sourceInitiatedLink: {linkMode: Source}\n  mirrorTopics: [{name: tickets}]\n", "mirror-on-source-half", "destination cluster", "request"},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{tc.file: tc.text})

			got := ""
			for _, d := range check(&Linter{}, tc.file) {
				for _, p := range d.Problems {
					if p.Code == tc.code {
						got += p.Message + ". " + p.Hint
					}
				}
			}
			if !strings.Contains(got, tc.want) || strings.Contains(got, tc.never) {
				t.Errorf("got %q, want %q and not %q", got, tc.want, tc.never)
			}
		})
	}
}
