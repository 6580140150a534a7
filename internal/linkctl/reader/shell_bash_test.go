package reader

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

// bash is the program that tells what a script is, empty where there is none: then
// there is nothing to compare with.
func bash(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("bash")
	if err != nil {
		t.Log("no bash to compare with")
	}
	return path
}

// bashReads reports whether bash reads a script to its end without a word.
func bashReads(bash string, script []byte) bool {
	cmd := exec.Command(bash, "-n")
	cmd.Stdin = bytes.NewReader(script)
	cmd.Env = []string{"LC_ALL=C.UTF-8"}
	said, err := cmd.CombinedOutput()
	return err == nil && len(said) == 0
}

// seen is a command that stands behind a script.
const seen = "\nkafka-cluster-links --create --link seen\n"

// checkAgainst asserts that what bash reads to its end is read so, and that what
// stands behind it is seen. It reports whether bash does.
func checkAgainst(t interface{ Errorf(string, ...any) }, bash string, script []byte) bool {
	script = append(bytes.Clone(script), seen...)
	if !bashReads(bash, script) {
		return false
	}
	if _, err := parseShell(document.Whole(script)); err != nil {
		t.Errorf("bash reads this, and it is called malformed: %s at %d\n%s", err.Detail, err.Offset, script)
	}
	items := ReadFile("f.sh", script, CLI).Links()
	if last := items[len(items)-1]; last.Name != "seen" {
		t.Errorf("the command behind the script is not seen\n%s", script)
	}
	return true
}

// TestBashReads compares the scripts that are at hand with bash.
func TestBashReads(t *testing.T) {
	bash := bash(t)
	if bash == "" {
		return
	}
	n := 0
	for _, pattern := range []string{"testdata/format/*.sh", "testdata/shell/*.sh", "testdata/fuzz/FuzzReadCLI/*", "../../../validate/validatetest/cases/*.sh", "../cli/testdata/*.sh"} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			script, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if checkAgainst(t, bash, script) {
				n++
			}
		}
	}
	if n < 5 {
		t.Errorf("bash reads %d of the scripts", n)
	}
}

// TestBashReadsShort compares what is easily taken for something else.
func TestBashReadsShort(t *testing.T) {
	bash := bash(t)
	var words strings.Builder
	for _, script := range []string{
		"echo `echo \\`hostname\\``", "echo `a # it's`", "echo \"`a \"b c`\"", "echo `\n -a`", "echo `\n -a `\n -b c", "echo `cat <<E\nit's\nE\n`",
		"echo $(a # it's\n)", "echo $(cat <<E\nit's )\nE\n)", "echo \"$(\n# it's )\n)\"", "echo $(echo a;#)\n)", "echo $(echo `)`)",
		"cat <<E $(a\nb)\nit's\nE\nc", "cat <<E $(cat <<F\nit's f\nF\nb)\nit's\nE\nc", "cat <<E\na\\\nE\nit's\nE", "cat <<E\nE\\\nx\n\\E\nit's\nE",
		"cat <<\"a b\"\nit's\na b", "cat <<E && echo 'a\nb'\nit's\nE", "cat <<E # it's\nit's\nE", "cat <<\\$E\nit's \\$E\n\\$E\n$E", "cat <<'E'\n\\\nit's\\\nE",
		"((a<<1)); b", "for ((i=1<<2; i; i++)); do a; done", "a[1<<2]=3", "a[b c #d]+=3", "echo $[1<<2]", "echo $((1<<2))", "((a); (b))", "( (a); (b) )", "echo $((a); (b))", "[[ a =~ (it\\'s) ]]",
		"echo $(case x in a) b;; (c|d) e;; esac)", "echo $(case in in in) x;; esac)", "echo $(case x in esac)", "echo $(case x\nin\n # it's )\n a) b\n ;; esac)", "echo $(case x in(a) b;; esac)",
		"echo $(case $(case y in b) c;; esac) in a) b;; esac)", "echo $(! case x in a) b;; esac)", "echo $(if case x in a) b;; esac; then c; fi)", "echo $(f() case x in a) b;; esac)", "echo $(case x in a) b;& c) d;;& e) f; esac)",
		"a=(case x in y)", "echo $(a=(case x in y); b)", "echo $(echo case x in y)", "echo $(echo a case x in y)", "((a))# it's", "echo $(for x in case; do a; done)", "echo $(>f case x in a)", "echo $([[ x == case ]])", "echo $([[ (case = a) || b =~ (c) ]])", "echo $([[ a =~ ^(b|c #)$ ]])",
		"echo ${a:-$(echo })}", "echo ${a:-`echo }`}", "echo ${a:-\"}\"}", "echo ${a//\\}/x}", "echo ${a:-{b}} x", "echo \"${a:-{}\"", "echo ${a:-<(b})}", "echo ${a:-$'it\\'s}'}", "echo \"${a:-'}'}\"",
		"echo $\"a'b\"", "echo \"$'a\"", "echo $'it\\'s'", "echo <(echo \")\" # )\n)", "echo \\\n#it's", "echo a#'b' #'c", "echo a <b>'c'", "cat <a`b`>c", "cat <in>'out' <in>\"it's\"", "a () { echo $1; }; a 'b'",
		"echo $(cat <<E\nit's\nE\n) $(cat <<'E'\n`\nE\n)", "echo \"$(echo \"$(echo \"it's\")\")\"", "echo ^\n-b", "echo a ^\n --b 'c'", "cat <<<'it' <<<\"it's\"", "cat <<-'E'>f\n\tit's\n\tE", "a=b case c", "a&b|&c", "{ a; } 2>&1 | b", "a >&- <&-",
		"echo $$'$(' \"$${\"", "echo ${#a} ${a#'#'} $# $$ $!", "echo $(( (1) + $(echo ')') ))", "a 'b\r\n'\r", "select a in case; do b; done",
	} {
		if bash != "" && !bashReads(bash, []byte(script+seen)) {
			t.Errorf("bash does not read %q", script)
		}
		commands, err := parseShell(document.Whole([]byte(script + seen)))
		if err != nil {
			t.Errorf("%q is called malformed: %s at %d", script, err.Detail, err.Offset)
		}
		fmt.Fprintf(&words, "%q\n  %q\n", script, parsed(commands[:max(len(commands)-1, 0)], nil))
		items := ReadFile("f.sh", []byte(script+seen), CLI).Links()
		if last := items[len(items)-1]; last.Name != "seen" {
			t.Errorf("the command behind %q is not seen", script)
		}
	}
	golden.File(t, "internal/linkctl/reader/testdata/shell.golden", words.String())
}

// TestNotRun: a text that no shell is known to run is never called malformed.
func TestNotRun(t *testing.T) {
	for script, want := range map[string]link.Code{
		`git commit -m "don't say confluent kafka link create a"`:             codes.MalformedNoLink,
		"cat <<E\ndon't say confluent kafka link create a\nE":                 codes.MalformedNoLink,
		"TEXT=\"it's confluent kafka link create a\"":                         codes.MalformedNoLink,
		`bash -c "confluent kafka link create 'a"`:                            codes.MalformedCommand,
		"/bin/sh <<E\nconfluent kafka link create 'a\nE":                      codes.MalformedCommand,
		`docker exec kafka bash -c "kafka-cluster-links --create --link 'a "`: codes.MalformedCommand,
	} {
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		last := items[len(items)-1]
		if len(last.Findings) == 0 || last.Findings[0].Code != want {
			t.Errorf("%s: %v, want %s", script, last.Findings, want)
		}
	}
}

// A word that begins a loop in a text of people ends nothing: the commands after it are read.
func TestWordsOfLoops(t *testing.T) {
	items := ReadFile("f.txt", []byte("for orders\nwhile\nconfluent kafka link create west --source-cluster lkc-1\n"), CLI).Links()
	if len(items) != 1 || items[0].Name != "west" {
		t.Errorf("%v", items[0].Findings)
	}
}
