package bench

import (
	"fmt"
	"iter"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// adversary is a file that is made to cost more than its size.
type adversary struct {
	format reader.Format
	data   []byte
}

// adversaries are files of at most size bytes, each made when its turn comes.
func adversaries(size int) iter.Seq2[string, adversary] {
	return func(yield func(string, adversary) bool) {
		stopped := false
		each := func(name string, f reader.Format, data string) {
			stopped = stopped || !yield(name, adversary{f, []byte(data)})
		}
		declared(size, each)
		scripts(size, each)
	}
}

// scripts are files with commands.
func scripts(size int, each func(name string, f reader.Format, data string)) {
	// script adds one that repeats a text between two others; %d counts.
	script := func(name, before, repeat, after string) {
		var b strings.Builder
		b.WriteString(before)
		for i := 0; b.Len()+len(repeat)+len(after)+8 < size; i++ {
			if strings.Contains(repeat, "%d") {
				fmt.Fprintf(&b, repeat, i)
			} else {
				b.WriteString(repeat)
			}
		}
		b.WriteString(after)
		each(name, reader.CLI, b.String())
	}
	half := func(s string) string { return strings.Repeat(s, size*3/8/len(s)) }
	const (
		create  = "confluent kafka link create a "
		request = "curl -X POST \"$R/clusters/c/links?link_name=a\" "
	)
	body := func(open, close string) string { return open + `{"configs":[]` + half(" ") + "}" + close }
	settings := "cat > f <<E\n" + half("a=b\n") + "E\n"
	script("here-document as a body again", body("cat > f <<E\n", "\nE\n")+request, "-d @f ", "\n")
	script("here-document as a body of many", body("cat > f <<E\n", "\nE\n"), request+"-d @f\n", "")
	script("here-document as a file again", settings+create, "--config f ", "\n")
	script("here-document as a file of many", settings, create+"--config-file f\n", "")
	script("here-document as properties of many", settings, "kafka-cluster-links --create --link a --config-file f\n", "")
	script("here-document as filters of many", "cat > f <<E\n"+half("a ")+"\nE\n", "kafka-cluster-links --create --link a --acl-filters-json-file f\n", "")
	script("here-document as filters again and again", "cat > f <<E\n"+half("a ")+"\nE\n", "kafka-cluster-links --create --link a --acl-filters-json \"$(cat f)\"\n", "")
	script("variable as a body again", body("A='", "'\n")+request, "-d $A ", "\n")
	script("variable as a body of many", body("A='", "'\n"), request+"-d \"$A\"\n", "")
	script("output as a body of many", body("cat > f <<E\n", "\nE\n"), request+"-d \"$(cat f)\"\n", "")
	script("output behind a pipe of many", body("cat > f <<E\n", "\nE\n"), "cat f | "+request+"-d @-\n", "")
	script("variable added to", "A=b\n", "A+=b%d\n", create)
	script("file added to", "echo a > f\n", "echo a=%d >> f\n", create+"--config f\n")
	script("file added to itself", "echo a=b > f\necho a=b >> f\n", "cat f >> f\n", create+"--config f\n")
	script("file added to others", settings, "cat f >> g%d\n", create+"--config g1\n")
	script("copies added to", settings, "cp f g%d\necho a=b >> g%d\n", create+"--config g1\n")
	script("folders in folders", "", "cd a%d\n", create+"--config-file f\n")
	script("folders of variables", "A="+strings.Repeat("$A", 40)+"\n", "cd $A$A$A$A\n", create+"--config-file f\n")
	script("words of kubectl", "", "kubectl apply ", "\n"+create)
	script("input of kubectl again", "kubectl apply ", "-f - ", "<<E\nkind: ClusterLink\nE\n"+create)
	script("aliases in here-documents", "", "kubectl apply -f - <<E\nkind: List\nitems:\n- &r {apiVersion: platform.confluent.io/v1, kind: ClusterLink, spec: {configs: {"+
		strings.Repeat("k: v,", 100)+"}}}\n"+strings.Repeat("- *r\n", 200)+"E\n", create)
	script("lines of a here-document", "cat > f <<E\n", "a=\n", "E\n"+create+"--config f\n")
	script("lines for a shell", "bash <<E\n", "a\n", create+"\nE\n")
	script("lines for properties", "cat > f <<E\n", "a\n", "E\nkafka-cluster-links --create --link a --config-file f\n")
	script("lines that are none", "cat > f <<E\n", "a\n", "E\n"+create+"--config f\n")
	script("commands of a here-document", "bash <<E\n", create+"\n", "E\n")
	script("commands in a variable", "A='", create+"\n", "'\n")
	script("commands in variables", "", "A%d='"+create+"'\n", "")
	script("command in a variable again", "A='"+create+half("b ")+"'\n", "$A\n", "")
	script("flags in a variable again", "A='"+half("-a ")+"'\n", create+"$A\n", "")
	script("names before a command", "", "a=", "'"+create+"'\n")
	script("array added to itself", "A=(a '')\n", "A+=(\"${A[@]}\")\n", create+"\"${A[@]}\"\n")
	script("array of many", "A=("+half("a ")+")\n", create+"\"${A[@]}\"\n", "")
	script("function of many", "f() {\ncurl "+half("a ")+"\"$@\"\n}\n", "f\n", create)
	script("functions", "", "f%d() { curl \"$@\"; }\nf%[1]d a\n", create)
	script("variable added to itself", "A=b\n", "A=\"$A c\"\n", create)
	script("variable that doubles", "A=b\n", "A=\"$A$A\"\n", create+"$A\n")
	script("scripts of a shell", "", "sh -c 'a'\n", create)
	script("words of an array", "A=(", "a ", ")\n"+create+"\"${A[@]}\"\n")
	script("formats", "", "printf '"+strings.Repeat("a", 500)+"%%s'"+strings.Repeat(" b", 250)+" > f%d\n", create)
	script("groups", "", "{ echo a; } > f\n", create+"--config f\n")
	script("groups in groups", "", "{ echo a\n", strings.Repeat("} > f\n", 1000)+create)
	script("group of many", "{\n", "echo a\n", "} > f\n"+create+"--config f\n")
	script("settings of commands", create, "--config <(echo a=b) ", "\n")
	script("settings of what is given", create, "--config - ", "<<E\na=b\nE\n")
	script("words of a Dockerfile", "CMD [", "\"a\",", "\"b\"]\n"+create)
	script("lists of a Dockerfile", "", "CMD [\"a\", ", "\n"+create)
	script("commands in shells", "bash -c \"bash -c 'bash -c \\\"", create+";", "\\\"'\"\n")
	script("commands in substitutions", "", "$("+create+")", "")
	script("commands in back quotes", "", "A=`"+create+"`\n", "")
	script("commands", "", create+"\n", "")
	script("requests", "", request+"-d '{}'\n", "")
	script("unknown flags", create, "--source-clustr-%d ", "\n")
	script("unknown flags of many", "", create+"--sourc-cluster b\n", "")
	script("unknown letters", create, "-v%d ", "\n")
	script("words", create, "b ", "\n")
	script("settings", create, "--config a%d=b ", "\n")
	script("settings in one", create+"--config a=b", ",a%d=b", "\n")
	script("cut settings", create+"--config a=b", ",b", "\n")
	script("data", request, "-d a ", "\n")
	script("pipes", "", "a|", "\n"+create)
	script("names", "", "a=b ", "\n"+create)
	script("subscripts", "", "a[;", "\n"+create)
	script("brackets", "", "((", "\n"+create)
	script("closed brackets", half("(("), "))", "\n"+create)
	script("closed groups", half("(("), ") )", "\n"+create)
	script("substitutions", "", "$(", "\n"+create)
	script("quotes", "", `"$(`, "\n"+create)
	script("braces", "", `"${a:-`, "\n"+create)
	script("nested braces", "", strings.Repeat(`"${a:-`, 400)+strings.Repeat(`}"`, 400), "\n"+create)
	script("cases", "", "case a in ", "\n"+create)
	script("here-documents", "", "<<E ", "\n"+create+"\n")
	script("placeholders", "", "<a", "\n"+create)
	script("back quotes", "", "\\`", "\n"+create)
	script("suppressions", "", "# linkctl:ignore a\n", create)
	script("suppressions of lines that go on", "", "# linkctl:ignore a\nb \\\n", create)
	script("suppressions behind lines that go on", "", "b \\ # linkctl:ignore a\n\\\n", create)
	script("suppressions of the file", "# linkctl:ignore a\n", "# linkctl:ignore-file a\n", create)
	script("suppressions and those of the file", "", "# linkctl:ignore a\n# linkctl:ignore-file a\n", create)
	script("suppressed codes", "# linkctl:ignore a", ",a%d", "\n"+create)
	script("signs", "", "# linkctl:ignore", "\n"+create)
	script("lines that go on", "# linkctl:ignore a\n", "\\\n", create)
}

// declared are files of the formats that declare links, of about size bytes.
func declared(size int, each func(name string, f reader.Format, data string)) {
	add := func(f reader.Format, name, before, repeat, after string) {
		each(string(f)+" "+name, f, before+strings.Repeat(repeat, max((size-len(before)-len(after))/len(repeat), 1))+after)
	}
	const (
		resource = "resource \"confluent_cluster_link\" \"a\" {\n"
		yaml     = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n"
	)
	add(reader.Terraform, "splats", "a = b", "[*]", "\n")
	add(reader.Terraform, "splats with attributes", "a = b", "[*].c", "\n")
	add(reader.Terraform, "splats of attributes", "a = b", ".*", "\n")
	add(reader.Terraform, "indexes", "a = b", "[0]", "\n")
	add(reader.Terraform, "expressions as indexes", "a = b", "[c]", "\n")
	add(reader.Terraform, "attributes", "a = b", ".c", "\n")
	add(reader.Terraform, "conditions of a template", `a = "`, "%{if b}", "\"\n")
	add(reader.Terraform, "loops of a template", `a = "`, "%{for b in c}", "\"\n")
	add(reader.Terraform, "conditions of a heredoc", "a = <<E\n", "%{if b}\n", "E\n")
	add(reader.Terraform, "closed conditions of a template", `a = "`, "%{if b}%{endif}", "\"\n")
	add(reader.Terraform, "conditions that trim", `a = "`, " %{~if b~} ", "\"\n")
	add(reader.Terraform, "interpolations", `a = "`, "${b}", "\"\n")
	add(reader.Terraform, "lines of a heredoc", "a = <<-E\n", "  b\n", "E\n")
	add(reader.Terraform, "interpolations of a heredoc", "a = <<-E\n", "  ${b}\n", "E\n")
	add(reader.Terraform, "dollars", `a = "`, "$$", "\"\n")
	add(reader.Terraform, "namespaces", "a = ", "f::", "f()\n")
	add(reader.Terraform, "parentheses", "a = ", "(", "\n")
	add(reader.Terraform, "signs on lines", "a = (", "-\n", "1)\n")
	add(reader.Terraform, "negations in a call", "a = f(", "!\n", "b)\n")
	add(reader.Terraform, "conditions on lines", "a = (", "b?c:\n", "d)\n")
	add(reader.Terraform, "loops", "a = ", "[for b in c: ", "\n")
	add(reader.Terraform, "loops over objects", "a = ", "{for b in c: ", "\n")
	add(reader.Terraform, "heredocs in heredocs", "a = ", "<<E\n${", "\n")
	add(reader.Terraform, "sum", "a = b", "+b", "\n")
	add(reader.Terraform, "list", "a = [", "1,", "]\n")
	add(reader.Terraform, "attributes of one name", "", "a=1\n", "")
	add(reader.Terraform, "digits", "a = ", "9", "\n")
	add(reader.Terraform, "blocks", "", "a {\n", "")
	add(reader.Terraform, "resources", "", resource+"}\n", "")
	add(reader.Terraform, "settings", resource+"config = {\n", "a=b\n", "}\n}\n")
	add(reader.Terraform, "merged settings", resource+"config=merge(", "{a=b},", ")\n}\n")
	add(reader.Terraform, "ambiguous settings", resource+"config={", "a.b=1\n", "}\n}\n")
	add(reader.Terraform, "unknown blocks", resource, "source_kafka_clustr{\n}\n", "}\n")
	add(reader.Terraform, "settings of the provider", "provider \"confluent\" {\noauth {\noauth_external_client_secret = \""+strings.Repeat("s", size*3/4)+"\"\n}\n}\n", resource+"source_kafka_cluster {\n}\n}\n", "")
	add(reader.Terraform, "encoded texts", resource+"config = {\n", "a = "+strings.Repeat("jsonencode(", 20)+`"\""`+strings.Repeat(")", 20)+"\n", "}\n}\n")
	add(reader.Terraform, "texts in calls", resource+"config = {\na = "+strings.Repeat("f(", 190)+"\n\"", "a", "\""+strings.Repeat(")", 190)+"\n}\n}\n")
	add(reader.Terraform, "scripts", "", "resource \"a\" \"b\" {\nprovisioner \"local-exec\" {\ncommand = <<E\necho aaaa > f\n"+strings.Repeat("cat f >> f\n", 18)+"E\n}\n}\n", "")
	add(reader.Terraform, "local values", "locals {\n", "a = local.a\n", "}\n"+resource+"link_name = local.a\n}\n")
	add(reader.Terraform, "local value of many", "locals {\na = {"+strings.Repeat("k = 1,", size/12)+"}\n}\n", resource+"config = local.a\n}\n", "")
	doubled := "a0 = \"a\"\n"
	for i := range 40 {
		doubled += fmt.Sprintf("a%d = [local.a%d, local.a%d]\nb%d = \"${local.b%d}${local.b%d}\"\n", i+1, i, i, i+1, i, i)
	}
	add(reader.Terraform, "local values that multiply", "locals {\nb0 = \"b\"\n"+doubled+"}\n", resource+"link_name = local.b20\nconfig = local.a20\n}\n", "")
	add(reader.Terraform, "characters that are none", "", "@", "")
	add(reader.Terraform, "brackets of a plan", `{"planned_values":`, "[", "")
	add(reader.Terraform, "changes of a plan", `{"resource_changes":[`, `{"type":"confluent_cluster_link","change":{"after":{}}},`, `0]}`)
	add(reader.Terraform, "unknown values of a plan", `{"resource_changes":[{"type":"confluent_cluster_link","change":{"after":{},"after_unknown":{`, `"a":true,`, `"a":true}}}]}`)
	long := strings.Repeat("a", size/3)
	add(reader.Terraform, "unknown values of a long address", `{"resource_changes":[{"address":"`+long+`","type":"confluent_cluster_link","change":{"after":{},"after_unknown":{`, `"a":true,`, `"a":true}}}]}`)
	add(reader.Terraform, "unknown values of a long name", `{"resource_changes":[{"type":"confluent_cluster_link","change":{"after":{"`+long+`":{}},"after_unknown":{"`+long+`":{`, `"a":true,`, `"a":true}}}}]}`)
	add(reader.Terraform, "unknown objects", `{"resource_changes":[{"type":"confluent_cluster_link","change":{"after":{`+strings.Repeat(`"b":{},`, size/21)+`"a":{}},"after_unknown":{`, `"a":{},`, `"a":{}}}}]}`)
	add(reader.Terraform, "fields of JSON", `{"resource":{"confluent_cluster_link":{"a":{`, `"a":1,`, `"a":{}}}}}`)
	add(reader.Terraform, "resources of JSON", `{"resource":{"confluent_cluster_link":{`, `"a":[{}],`, `"a":{}}}}`)
	add(reader.JSON, "brackets", "", "[", "")
	add(reader.JSON, "envelopes", "[", `{"request":{"a":0}},`, `{"request":{}}]`)
	add(reader.JSON, "configs", `{"configs":[`, `{"name":"a","value":"b"},`, `{}]}`)
	add(reader.JSON, "names", `{"request":{},`, `"link_name":1,`, `"a":1}}`)
	add(reader.JSON, "requests", "[", `{"configs":[]},`, `{}]`)
	add(reader.JSON, "requests one after the other", "", `{"configs":[]}`+"\n", "")
	add(reader.Markdown, "blocks", "", "```sh\nconfluent kafka link create a\n```\n", "")
	add(reader.Markdown, "blocks of settings", "", "- f.properties:\n  ```\n  link.mode=SOURCE\n  ```\n", "")
	add(reader.Markdown, "fences", "", "```\n", "")
	add(reader.Markdown, "indented fences", "", " > ", "```")
	add(reader.Properties, "keys", "", "a\n", "")
	add(reader.Properties, "backslashes", "", "a=\\q\n", "")
	add(reader.Properties, "lines that go on", "a=", "\\\n", "")
	add(reader.CFK, "resources", "", "---\n"+yaml, "")
	add(reader.CFK, "other resources", "", "---\nkind: ClusterLink\n", "")
	add(reader.CFK, "aliases that multiply", "", "---\n"+yaml+bomb(30)+"  aclFilters: *l29\n  consumerGroupFilters: *l29\n", "")
	merged := "{"
	for i := range 90 {
		merged += fmt.Sprintf("a%d: b,", i)
	}
	add(reader.CFK, "merged objects", "", "---\nkind: List # ClusterLink\nitems:\n- &r "+merged+"}\n"+strings.Repeat("- {<<: *r}\n", 85), "")
	// One document may be a quarter as long.
	size /= 4
	add(reader.CFK, "brackets", yaml+" a: ", "[", "")
	add(reader.CFK, "dashes", yaml+" a:\n  ", "- ", "")
	add(reader.CFK, "list", yaml+" a: [", "b,", "]\n")
	add(reader.CFK, "lines of a list", yaml+" a:\n", " - b\n", "")
	add(reader.CFK, "quotes", yaml+` a: "`, `\n`, `"`)
	add(reader.CFK, "texts", yaml+" a: ", `""`, "")
	add(reader.CFK, "comments", yaml, "#\n", "")
	add(reader.CFK, "blank lines", yaml+" a: |\n", "\n", "")
	add(reader.CFK, "numbers", yaml+" a: [", "1,", "]\n")
	add(reader.CFK, "commands", "run: |\n", "  confluent kafka link create a\n", "")
	add(reader.CFK, "commands one by one", "run:\n", "- confluent kafka link create a\n", "")
	add(reader.CFK, "words", "run: [kafka-cluster-links, --create, ", "a,", "]\n")
	add(reader.CFK, "aliases of a command", "x: &a \"kafka-cluster-links --create "+strings.Repeat("a ", size/6)+"\"\nrun: [", "*a,", "]\n")
	add(reader.CFK, "aliases of commands", "x: &a {run: \"kafka-cluster-links --create "+strings.Repeat("a ", size/6)+"\"}\nrun: [", "*a,", "]\n")
	add(reader.CFK, "aliases", "x: &a b\n"+yaml+" l: [", "*a,", "]\n")
	size /= 4 // about as many aliases as there may be
	const head = "kind: List\nitems:\n"
	link := func(spec string) string {
		return "{apiVersion: platform.confluent.io/v1beta1, kind: ClusterLink, spec: {" + spec + "}}\n"
	}
	half := strings.Repeat("k: v,", size/10)
	add(reader.CFK, "aliases of a resource", head+"- &r "+link("configs: {"+half+"}"), "- *r\n", "")
	add(reader.CFK, "aliases of settings", "x: &s {"+half+"}\n"+head, "- "+link("configs: *s"), "")
	add(reader.CFK, "aliases of a filter", "x: &f ["+strings.Repeat("v,", size/4)+"]\n"+head, "- "+link("aclFilters: *f"), "")
	add(reader.CFK, "aliases of a mirror topic", "x: &m {"+half+"}\n"+head+"- {apiVersion: platform.confluent.io/v1beta1, kind: ClusterLink, spec: {mirrorTopics: [", "*m,", "]}}\n")
	add(reader.CFK, "merged settings", "x: &s {"+half+"}\n"+head, "- {<<: *s}\n", "")
}

// bomb makes lists whose aliases multiply ten times at each level.
func bomb(levels int) string {
	var b strings.Builder
	b.WriteString("  l0: &l0 [x]\n")
	for i := 1; i < levels; i++ {
		fmt.Fprintf(&b, "  l%d: &l%d [%s*l%d]\n", i, i, strings.Repeat(fmt.Sprintf("*l%d, ", i-1), 9), i-1)
	}
	return b.String()
}
