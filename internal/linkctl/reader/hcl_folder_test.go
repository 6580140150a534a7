package reader

import (
	"testing"
	"testing/fstest"
)

// Whatever a module, its caller and their variables contain, every offset is in its own file, and every origin in the
// file that it names.
func FuzzReadModules(f *testing.F) {
	const call = "module \"m\" {\n  source = \"./m\"\n  a = var.a\n  b = { \"acl.sync.ms\" = var.b, x = local.x }\n}\nlocals { x = [var.a] }\n"
	const mirror = "resource \"confluent_kafka_mirror_topic\" \"t\" {\n  status = var.a\n  mirror_topic_name = \"${var.a}\"\n}\n"
	f.Add(call, resource("l", "SOURCE", "config = merge(var.b, { c = var.a == \"x\" ? var.a : var.b.x })")+mirror, "a = \"x\"\nb = 5")
	f.Add(call, "resource \"confluent_cluster_link\" \"l\" {\n  link_name = var.a\n  source_kafka_cluster = var.b\n}\n", `{"a": {"b": [1]}, "b": null}`)
	f.Add(call, "module \"again\" {\n  source = \"../m\"\n  a = var.a\n}\n"+mirror, "a = var.a")

	f.Fuzz(func(t *testing.T, root, module, variables string) {
		texts := map[string][]byte{"main.tf": []byte(root), "m/main.tf": []byte(module)}
		folder := fstest.MapFS{"terraform.tfvars": {Data: []byte(variables)}}
		for name, text := range texts {
			folder[name] = &fstest.MapFile{Data: text}
		}

		for _, file := range ReadModules(folder, texts) {
			for k := range file.Items {
				item := &file.Items[k]
				checkItem(t, item, file.Kept())
				for p, from := range item.origins {
					if other := folder[from.file]; other == nil || from.at.Index() > len(other.Data) {
						t.Errorf("%s is at %d of %q", p, from.at, from.file)
					}
				}
			}
			for k := range file.Operations {
				for p, at := range file.Operations[k].places {
					if at.Index() > len(file.Kept()) {
						t.Errorf("%s is at %d", p, at)
					}
				}
			}
		}
	})
}
