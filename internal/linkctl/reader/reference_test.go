package reader

import (
	"encoding/csv"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// withPrefix returns a definition whose cluster.link.prefix is written like this in a format.
func withPrefix(f Format, value string) string {
	return map[Format]string{
		Properties: "cluster.link.prefix=" + value,
		JSON:       `{"configs":[{"name":"cluster.link.prefix","value":"` + value + `"}]}`,
		CLI:        "confluent kafka link create a --source-cluster \"$ID\" --config cluster.link.prefix=" + value,
		Terraform:  "resource \"confluent_cluster_link\" \"a\" {\n  config = {\n    \"cluster.link.prefix\" = " + value + "\n  }\n}\n",
		CFK:        "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n  configs:\n    cluster.link.prefix: " + value,
	}[f]
}

// prefixInShell runs a script and returns the prefix that the Confluent CLI would get.
func prefixInShell(t *testing.T, script []byte) string {
	t.Helper()
	cmd := exec.Command("sh", "-c", "confluent() { printf '%s\\0' \"$@\"; }\n"+string(script))
	cmd.Env = []string{"ID=id", "KEY=shell", `LINK_KEY=a="b",c`, "PATH=" + os.Getenv("PATH")}
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v in\n%s", err, script)
	}

	for word := range strings.SplitSeq(string(out), "\x00") {
		fields, _ := csv.NewReader(strings.NewReader(word)).Read()
		if value, ok := strings.CutPrefix(strings.Join(fields, ","), "cluster.link.prefix="); ok {
			return value
		}
	}
	return ""
}

// prefixInModule returns the expression for the prefix in a module, after checking that its variables are declared.
func prefixInModule(t *testing.T, module []byte) string {
	t.Helper()
	if _, diags := hclsyntax.ParseConfig(module, "", hcl.InitialPos); diags.HasErrors() {
		t.Fatalf("%v in\n%s", diags, module)
	}
	_, resource, _ := strings.Cut(string(module), "\nresource ")
	_, rest, _ := strings.Cut(resource, `"cluster.link.prefix" = `)
	expression, _, _ := strings.Cut(rest, "\n")

	for _, use := range variableUse.FindAllStringSubmatch(strings.ReplaceAll(resource, "$${var.", ""), -1) {
		if strings.Count(string(module), `variable "`+use[1]+`"`) != 1 {
			t.Errorf("%s is not declared once in\n%s", use[0], module)
		}
	}
	return expression
}

func TestOnlyReferencesAreReplaced(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("no sh")
	}
	for _, test := range []struct {
		name             string
		from             Format
		value            string
		shell, terraform string
	}{
		{"password in properties", Properties, "x7$KEY", "x7$KEY", `"x7$KEY"`},
		{"braces in JSON", JSON, "${KEY}${var.key}", "${KEY}${var.key}", `"$${KEY}$${var.key}"`},
		{"substitution in a resource", CFK, "$(id)`id`", "$(id)`id`", "\"$(id)`id`\""},
		{"variable of a script", CLI, `"a,$KEY"`, "a,shell", `"a,${var.KEY}"`},
		{"variable before a letter", CLI, `"$KEY"s`, "shells", `"${var.KEY}s"`},
		{"variable after a dollar", CLI, `'$'"$KEY"`, "$shell", `"${"$"}${var.KEY}"`},
		{"variable with a default", CLI, `"${NONE:-"d"}"`, "d", "var.NONE_d"},
		{"single quotes in a script", CLI, `'x7$KEY'`, "x7$KEY", `"x7$KEY"`},
		{"escape in a script", CLI, `x7\$KEY`, "x7$KEY", `"x7$KEY"`},
		{"password that contains a used variable", CLI, `'x7$ID'`, "x7$ID", `"x7$ID"`},
		{"variable of a module", Terraform, "var.key", `a="b",c`, "var.key"},
		{"template", Terraform, `"$KEY-${var.key}"`, `$KEY-a="b",c`, `"$KEY-${var.key}"`},
		{"variable in JSON", Terraform, `jsonencode([var.key])`, `["a="b",c"]`, `jsonencode([var.key])`},
		{"escape in a module", Terraform, `"$${var.key}"`, "${var.key}", `"$${var.key}"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			item := &ReadFile("f", []byte(withPrefix(test.from, test.value)), test.from).Links()[0]

			script, _, _ := Write(item, CLI)
			if got := prefixInShell(t, script); got != test.shell {
				t.Errorf("the tool gets %s, want %s", got, test.shell)
			}
			module, _, _ := Write(item, Terraform)
			if got := prefixInModule(t, module); got != test.terraform {
				t.Errorf("the module has %s, want %s", got, test.terraform)
			}
		})
	}
}

func TestScriptStopsWithoutItsVariables(t *testing.T) {
	item := &ReadFile("f", []byte(withPrefix(Terraform, "var.user")), Terraform).Links()[0]
	script, _, _ := Write(item, CLI)
	if want := ": \"${LINK_USER?}\"\n"; !strings.HasPrefix(string(script), want) {
		t.Errorf("want %sat the beginning of\n%s", want, script)
	}
}

// details returns the losses as text.
func details(losses []Loss) (list []string) {
	for _, l := range losses {
		list = append(list, strings.TrimPrefix(l.Key+": "+l.Detail, ": "))
	}
	return list
}

func TestLossesOfReferences(t *testing.T) {
	const prefix = "cluster.link.prefix: the value "
	for _, test := range []struct {
		name        string
		from, to    Format
		value, want string
	}{
		{"variable of a script", CLI, JSON, "$KEY", prefix + "refers to a shell variable or command; the reference is written unchanged"},
		{"variable in small letters", CLI, CFK, "$key", prefix + "refers to a shell variable or command; the reference is written unchanged"},
		{"command", CLI, Terraform, "$(cat f)", prefix + "refers to a shell variable or command; set the variable that the output declares for it"},
		{"both meanings", CLI, CLI, `'a$ID'`, prefix + "contains a text that the file has both as a reference and as plain text; check which was written"},
		{"function", Terraform, CLI, `upper(var.a)`, prefix + "refers to a Terraform expression; set the variable that the output declares for it"},
		{"other resource", Terraform, Terraform, "random_id.a.hex", prefix + "refers to a Terraform expression; it needs other blocks of its module"},
		{"backslash", Properties, CLI, `CORP\\tom`, prefix + `is changed: the tool reads \n, \r and \t as control characters, and drops a carriage return before a line feed`},
		{"expression of a workflow", CLI, CLI, "${{ secrets.KEY }}", prefix + "refers to an expression of a template; set the variable that the output declares for it"},
		{"variable of make", CLI, CLI, "$(KEY)", prefix + "refers to an expression of a template; set the variable that the output declares for it"},
		{"text in a script", CLI, JSON, `'$KEY'`, ""},
		{"text in a module", Terraform, JSON, `"$${key}"`, ""},
		{"function of variables", Terraform, Terraform, `join("}", var.a)`, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, losses, _ := Write(&ReadFile("f", []byte(withPrefix(test.from, test.value)), test.from).Links()[0], test.to)
			got := slices.DeleteFunc(details(losses), func(d string) bool { return !strings.HasPrefix(d, prefix) })
			if strings.Join(got, "\n") != test.want {
				t.Errorf("losses %q, want %q", got, test.want)
			}
		})
	}
}

func TestAssignmentIsALoss(t *testing.T) {
	_, losses, _ := Write(&ReadFile("f", []byte("ID=lkc-1\n"+withPrefix(CLI, "a")), CLI).Links()[0], CLI)
	want := []string{"source_cluster_id refers to a shell variable or command; the command that sets it is left out"}
	if got := details(losses); !slices.Equal(got, want) {
		t.Errorf("losses %q, want %q", got, want)
	}
}

func TestMirrorScriptKeepsVariables(t *testing.T) {
	const script = "cat > m <<END\nbootstrap.servers=$SOURCE\nssl.key.password=x7\\$Kq\nEND\nkafka-cluster-mirrors.sh --bootstrap-server $HERE --create --mirror m --mirror-config m\n"
	got := string(WriteMirror(&ReadFile("f", []byte(script), CLI).Mirrors[0].Item))
	if want := "<<END\nbootstrap.servers=${SOURCE}\nssl.key.password=x7\\$Kq\nEND\nkafka-cluster-mirrors.sh --bootstrap-server \"$HERE\" "; !strings.Contains(got, want) {
		t.Errorf("no %q in\n%s", want, got)
	}
}
