package reader

import "testing"

// What is not in the file may be anything, so its defaults are none.
func TestUnknown(t *testing.T) {
	const (
		request  = "curl -X POST \"$R/clusters/c/links?link_name=a\" -d @f\n"
		clusters = "  source_kafka_cluster {\n    id = \"lkc-a\"\n  }\n  destination_kafka_cluster {\n    id = \"lkc-b\"\n  }\n}\n"
	)
	for name, tt := range map[string]struct {
		f    Format
		data string
		want string
	}{
		"whole":                     {CLI, "kafka-cluster-links --create --link a --config link.mode=SOURCE\n", ""},
		"a file that is not there":  {CLI, "kafka-cluster-links --create --link a --config-file f\n", "*"},
		"a file in the script":      {CLI, "cat > f <<E\na=b\nE\nkafka-cluster-links --create --link a --config-file f\n", ""},
		"the output of a program":   {CLI, "python3 - > f <<E\nprint('{}')\nE\n" + request, "*"},
		"a text that a tool copies": {CLI, "sudo tee f > f <<E\n{\"configs\":[]}\nE\n" + request, ""},
		"a mode":                    {Terraform, "resource \"confluent_cluster_link\" \"a\" {\n  link_mode = \"DESTINATION\"\n" + clusters, ""},
		"a mode of a variable":      {Terraform, "resource \"confluent_cluster_link\" \"a\" {\n  link_mode = var.mode\n" + clusters, "*"},
		"a mode of two kinds":       {Terraform, "resource \"confluent_cluster_link\" \"a\" {\n  link_mode = var.mode\n  remote_kafka_cluster {\n    id = \"lkc-a\"\n  }\n" + clusters, "*"},
		"an expression of settings": {Terraform, "resource \"confluent_cluster_link\" \"a\" {\n  config = var.settings\n" + clusters, "*"},
	} {
		items := ReadFile("f", []byte(tt.data), tt.f).Links()
		if got := items[0].Unknown(); got != tt.want {
			t.Errorf("%s: %q, want %q; %v", name, got, tt.want, items[0].Findings)
		}
	}
}
