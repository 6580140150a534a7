package reader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
)

// Words that look like the beginning of something which does not follow.
func TestReadScriptWords(t *testing.T) {
	const create = "\nconfluent kafka link create west --config f"
	for _, tc := range []struct {
		script string
		// want is the value of the config a, findings how many there are.
		want     string
		findings int
	}{
		{"echo a=b > f" + create, "b", 0},
		{"echo -n a=b > f" + create, "b", 0},
		{"echo a=b  c > f" + create, "b c", 0},
		{"echo -e 'a=b\\nc=d' > f" + create, "b", 0},
		{"echo 'a=b\\nc=d' > f" + create, "b\nc=d", 0}, // one line, in whose value the tool replaces the escape
		{"echo -n > f" + create, "", 0},
		{"echo -n a= > f; echo b >> f" + create, "b", 0},
		{"echo > f" + create, "", 0},
		{"printf 'a=b\\nc=d\\n' > f" + create, "b", 0},
		{"printf 'a=%s\\n' b > f" + create, "b", 0},
		{"echo a=b > f" + strings.Repeat("\necho c=d >> f", 3000) + create, "b", 0},
		{"printf '%s\\n' a=b c=d > f" + create, "b", 0},
		{"printf 'a=%s\\n' $X > f" + create, "$X", 0},
		{"printf 'a=%d\\n' 1 > f" + create, "", 1},
		{"(\necho c=d\necho a=b\n) > f" + create, "b", 0},
		{"(\nif c; then echo a=b; fi\n) > f" + create, "", 1},
		{"S='a=b'\ncat > f <<E\nc=d\n$S\nE" + create, "b", 0},
		{"cat > f <<E\na=b\n$(cat g)\nE" + create, "b", 1},
		{"docker exec -i c sh -c 'cat > f' <<E\na=b\nE" + create, "b", 0},
		{"$x = 'a=b'\necho $x > f" + create, "b", 0},
		{"A=b; A+" + create, "", 1},
		{"A=b A+\ncat <<E > f\na=b\nE" + create, "b", 0},
		{"+=a =b A+= A+=c\nread <<E\nx\nE\ncat <<E > f\na=b\nE" + create, "b", 0},
	} {
		items := ReadFile("f.sh", []byte(tc.script), CLI).Links()
		i := &items[len(items)-1]
		value := ""
		if c := i.Request.Lookup("a"); c != nil {
			value = c.Value.Reveal()
		}
		if i.Name != "west" || value != tc.want || len(i.Findings) != tc.findings {
			t.Errorf("%s: name %q, a = %q, findings %v", tc.script, i.Name, value, i.Findings)
		}
	}
}

// A value that is added to a variable stands behind the one that it has.
func TestReadScriptAppend(t *testing.T) {
	for script, want := range map[string]string{
		"A='{\"configs\":'; A+='[]}'":            "",
		"A='{\"configs\":[]}'; A+":               "",
		"A='{\"configs\":['; A+=']'; A+='}'":     "",
		"A='{\"configs\":'; A+=; A+=[]}":         "",
		"export A='{\"configs\":[]}'; export A+": "",
		"A+='{\"configs\":[]}'":                  "defined-elsewhere",
	} {
		items := ReadFile("f.sh", []byte(script+"\ncurl -X POST \"$R/clusters/lkc-1/links?link_name=west\" -d \"$A\""), CLI).Links()
		got := ""
		for _, f := range items[0].Findings {
			got += string(f.Code)
		}
		if items[0].Name != "west" || got != want {
			t.Errorf("%s: name %q, findings %v", script, items[0].Name, items[0].Findings)
		}
	}
}

// A request may have references outside its strings, and a command its arguments in an array.
func TestReadFilled(t *testing.T) {
	const (
		post = "curl -X POST \"$R/clusters/lkc-1/links?link_name=west\" -d "
		body = `"{\"configs\": $C}"`
		list = `[{"name":"a","value":"b"}]`
	)
	for script, want := range map[string]string{
		"C='" + list + "'\n" + post + body:                                                   "b",
		"C=$(jq .c f)\n" + post + body:                                                       "unread",
		post + "@- <<E\n{\"configs\": [{\"name\":\"a\",\"value\":\"$C\"}]}\nE":               "$C",
		post + "@- <<E\n{\"configs\": $(echo '" + list + "')}\nE":                            "b",
		"A=(--create --link west)\nA+=(\n  --config a=b\n)\nkafka-cluster-links \"${A[@]}\"": "b",
		"kafka-cluster-links --create --link west --config \"c=d,$X\"":                       "",
		"X=a=b\nkafka-cluster-links --create --link west --config \"c=d,$X\"":                "b",
	} {
		i := &ReadFile("f.sh", []byte(script), CLI).Links()[0]
		got := ""
		if c := i.Request.Lookup("a"); c != nil {
			got = c.Value.Reveal()
		} else if i.Unread() != "" {
			got = "unread"
		}
		if i.Name != "west" || got != want {
			t.Errorf("%s: a = %q, want %q; %v", script, got, want, i.Findings)
		}
		checkItem(t, i, []byte(script))
	}
}

// Shells in each other are looked into up to a bound, whatever they are given.
func TestShellsInShells(t *testing.T) {
	for name, shell := range map[string]func(string, int) string{
		"here-document": func(script string, n int) string { return fmt.Sprintf("sh <<'E%d'\n%s\nE%d\n", n, script, n) },
		"argument":      func(script string, _ int) string { return "sh -c " + quote.Literal(script) },
		"substitution":  func(script string, _ int) string { return "A=$(" + script + ")" },
	} {
		script := "kafka-cluster-links --create --link west"
		for n := range maxShells + 2 {
			items := ReadFile("f.sh", []byte(script), CLI).Links()
			if found := items[0].Name == "west"; found != (n <= maxShells) {
				t.Errorf("%s: found %v in %d shells:\n%s", name, found, n, script)
			}
			script = shell(script, n)
		}
	}
}

// A command that is only said is none.
func TestReadSaid(t *testing.T) {
	for script, want := range map[string]int{
		"echo Run: confluent kafka link create west":                                     0,
		"usage() {\n  cat <<E\nconfluent kafka link create west\nE\n}":                   0,
		"cat <<E | ssh broker\nconfluent kafka link create west\nE\n":                    1,
		"cat <<E > create.sh\nconfluent kafka link create west\nE\n":                     1,
		"A=$(cat <<E\nconfluent kafka link create west\nE\n)":                            1,
		"CMD [\"sh\", \"-c\", \"confluent kafka link create west\"]":                     1,
		"CMD [\"confluent\", \"kafka\", \"link\", \"create\", \"west\"":                  1, // it is named as not read
		"A=$(confluent kafka link create west)\n[ $A = 1 ]":                              1,
		"A='confluent kafka link create west'\n$A":                                       1,
		"create:\n\t@confluent kafka link create west\n\t-confluent kafka link create b": 2,
	} {
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		if items[0].Findings != nil && items[0].Findings[0].Code == codes.MalformedNoLink {
			items = nil
		}
		if len(items) != want {
			t.Errorf("%s: %s", script, dump(items))
		}
	}
}

// The names of unknown flags are compared with the known ones up to a bound.
func TestHintsBounded(t *testing.T) {
	items := ReadFile("f.sh", []byte(strings.Repeat("confluent kafka link create west --dry-ru\n", maxHints+1)), CLI).Links()
	for k := range items {
		if hint := strings.Contains(items[k].Findings[0].Detail, "did you mean --dry-run?"); hint != (k < maxHints) {
			t.Errorf("command %d: %v", k, items[k].Findings)
		}
	}
}

// Commands behind, and in, back quotes that stand in back quotes are seen.
func TestReadBackQuotes(t *testing.T) {
	for _, script := range []string{
		"ID=`kafka-cluster cluster-id --bootstrap-server \\`hostname\\`:9092 | cut -d\":\" -f2`\nkafka-cluster-links --bootstrap-server `hostname`:9092 --create --link west --config a=b",
		"OUT=`kafka-cluster-links --bootstrap-server \\`hostname\\`:9092 --create --link west --config a=b`",
		"ID=`echo \\`hostname\\``\ncurl \"$R/clusters/$C/links?link_name=west\" -d '{\"configs\":[{\"name\":\"a\",\"value\":\"b\"}]}'",
	} {
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		if len(items) != 1 || items[0].Name != "west" || len(items[0].Findings) > 0 || items[0].Request.Lookup("a") == nil {
			t.Errorf("%s: %s", script, dump(items))
		}
	}
}

// Flags on a line of their own belong to the command before, which lacks a backslash.
func TestEndedCommand(t *testing.T) {
	const create = "confluent kafka link create west --cluster lkc-b"
	for script, want := range map[string]int{
		create + "\n  --config acl.sync.ms=6000\n  --dry-run": len(create + "\n  "),
		create + " \\\n  --dry-run":                           -1, create + "\necho\n  --dry-run": -1,
	} {
		f := ReadFile("f.sh", []byte(script), CLI)
		got := -1
		for _, found := range f.Items[0].Findings {
			if found.Code == codes.StrayArgument {
				got = found.Offset.Index()
			}
		}
		if got != want {
			t.Errorf("%s: at %d, want %d: %v", script, got, want, f.Items[0].Findings)
		}
	}
	f := ReadFile("f.sh", []byte("kafka-mirrors --pause --topics orders\n--link west"), CLI)
	if o := f.Operations[0]; len(o.Findings) != 1 || o.Findings[0].Offset.Index() != len("kafka-mirrors --pause --topics orders\n") {
		t.Errorf("%v", o.Findings)
	}
}

// An & in the address takes the body with it: that is one fault.
func TestCutAddress(t *testing.T) {
	const request = "curl -X POST https://h/kafka/v3/clusters/lkc-b/links?link_name=west&validate_only=true"
	for script, want := range map[string]string{
		request + " -d '{\"configs\":[]}'":                                  "malformed-command",
		strings.Replace(request, "https", "-d '{\"configs\":[]}' https", 1): "stray-argument",
	} {
		got := ""
		for _, f := range ReadFile("f.sh", []byte(script), CLI).Links()[0].Findings {
			got += string(f.Code)
		}
		if got != want {
			t.Errorf("%s: %s, want %s", script, got, want)
		}
	}
}

// In single quotes the shell fills in nothing, but make and Docker Compose do, before it.
func TestLiteralVariable(t *testing.T) {
	const request = "curl -X POST https://h/kafka/v3/clusters/lkc-b/links?link_name=west -d "
	for _, tc := range []struct{ file, text, want string }{
		{"f.sh", request + `'{"source_cluster_id":"$SOURCE"}'`, "$SOURCE"},
		{"f.sh", request + `'{"source_cluster_id":"${SOURCE}"}'`, "${SOURCE}"},
		{"f.sh", request + `'{"source_cluster_id":"'"$SOURCE"'"}'`, ""},
		{"f.sh", request + `"{\"source_cluster_id\":\"$SOURCE\"}"`, ""},
		{"f.sh", "confluent kafka link create west --source-api-key k --source-api-secret 'pass$WORD'", ""},
		{"f.sh", "bash -c 'confluent kafka link create west --cluster $CLUSTER'", ""},
		{"f.sh", "echo '$SOURCE'; confluent kafka link create west", ""},
		{"Makefile", "link:\n\t" + request + `'{"source_cluster_id":"${SOURCE}"}'`, ""},
		{"f.yml", "command: >\n  " + request + `'{"source_cluster_id":"${SOURCE}"}'`, ""},
	} {
		got := ""
		for _, f := range ReadFile(tc.file, []byte(tc.text), "").Links()[0].Findings {
			if f.Code == codes.StrayArgument {
				got = tc.text[f.Offset.Index():]
			}
		}
		if !strings.HasPrefix(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%s: at %q, want %q", tc.text, got, tc.want)
		}
	}
}
