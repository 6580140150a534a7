package cli

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
)

// contractCalls run on files in testdata/contract that no other test uses. Together their
// outputs have every member of every JSON output.
var contractCalls = []string{
	"check good.json", "check bad.json", "check absent.json", "check --strict warned.json", "check --ignore unknown-member warned.json", "check --nonsense", "nonsense",
	"check --format json bad.json commands.sh absent.json commented.sh", "check --format json --baseline known.json bad.json", "check --format sarif bad.json",
	"pair east.json west.json", "pair east.json other.json", "pair --format json east.json other.json", "pair --format json east.json absent.json", "pair --format json east.json elsewhere.sh",
	"graph --format json east.json west.json loop.sh elsewhere.sh absent.json", "graph --format json unread.sh",
	"convert --to json good.json", "convert --to json absent.json", "convert --to cfk --strict good.json", "convert --to terraform --strict bad.json",
	"doctor healthy.json", "doctor --format json --wanted wanted.tf listed.txt", "doctor absent.json",
	"plan ACTIVE writable", "plan --format json STOPPED mirror", "plan STOPPED gone", "plan --format json --one-way --unreachable ACTIVE source", "plan --format json --unreachable ACTIVE writable", "plan --format json --to wanted.tf listed.txt", "plan ACTIVE nowhere",
	"simulate story.txt", "simulate false.txt", "simulate --format json false.txt",
	"states mirror", "states --format json mirror", "states nothing", "keys link.mode", "keys --format json", "keys no.such.key",
	"explain unknown-key", "explain no-such-code", "schema", "completion bash", "completion nothing", "version", "help",
}

// Scripts of users rely on the commands, their flags, the exit codes and the members of the
// JSON outputs.
func TestContract(t *testing.T) {
	t.Chdir("testdata/contract")
	var lines []string
	for _, c := range commands() {
		lines = append(lines, "command "+c.name)
		for _, f := range c.flagList() {
			value, _ := flag.UnquoteUsage(f)
			line := fmt.Sprintf("flag %s --%s", c.name, f.Name)
			if value != "" {
				lines = append(lines, line+" VALUE")
			} else {
				lines = append(lines, line)
			}
			for word := range strings.SplitSeq(value, "|") {
				if word != value {
					lines = append(lines, line+" "+word)
				}
			}
		}
	}
	for _, args := range contractCalls {
		code, stdout, _ := call(strings.Fields(args)...)
		lines = append(lines, fmt.Sprintf("exit code %d: linkctl %s", code, args))
		if !strings.Contains(args, "--format json") && !strings.Contains(args, "--format sarif") && !strings.Contains(args, "--to json") {
			continue
		}
		name, _, _ := strings.Cut(args, " ")
		if strings.Contains(args, "sarif") {
			name += " sarif"
		}
		for dec := json.NewDecoder(strings.NewReader(stdout)); ; {
			var v any
			if err := dec.Decode(&v); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Errorf("linkctl %s: %v", args, err)
				break
			}
			members(v, "", func(path, kind string) { lines = append(lines, "JSON "+name+" "+path+" "+kind) })
		}
	}
	slices.Sort(lines)
	golden.File(t, "internal/linkctl/cli/testdata/contract/contract.txt", strings.Join(slices.Compact(lines), "\n")+"\n")
}

// dataKeys matches members whose names are data: states, events and statuses.
var dataKeys = regexp.MustCompile(`\.(matrix(\.\*)?|mirrors|guards|labels)$`)

// members calls yield for every member below v with its path and type.
func members(v any, path string, yield func(path, kind string)) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if dataKeys.MatchString(path) {
				name = "*"
			}
			members(value, path+"."+name, yield)
		}
	case []any:
		for _, value := range v {
			members(value, path+"[]", yield)
		}
	case nil:
	default:
		yield(path, strings.Replace(fmt.Sprintf("%T", v), "float64", "number", 1))
	}
}
