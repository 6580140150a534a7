package oncall

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// rehearsal has the indented commands of the outage guide.
type rehearsal struct{ server, begin, heal, diverge, cure string }

func readGuide(t testing.TB) string {
	t.Helper()
	manual, err := os.ReadFile("../../docs/OUTAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(manual)
}

func readRehearsal(t *testing.T) rehearsal {
	t.Helper()
	blocks := regexp.MustCompile(`\n(?:\n {4}.*)+`).FindAllString(readGuide(t), -1)
	if len(blocks) != 5 {
		t.Fatalf("the manual has %d indented blocks, want 5", len(blocks))
	}
	return rehearsal{blocks[1], blocks[2] + "\n", blocks[3] + "\n", blocks[4] + "\n", blocks[0] + "\n"}
}

// inlineCommand returns the command in the text of the outage guide that begins with a prefix.
func inlineCommand(t *testing.T, prefix string) string {
	t.Helper()
	command := regexp.MustCompile("`(" + regexp.QuoteMeta(prefix) + ".*)`").FindStringSubmatch(readGuide(t))
	if command == nil {
		t.Fatalf("the manual has no command %q", prefix)
	}
	return command[1]
}

// curl runs a command of the guide that calls the REST API of the rehearsal.
func (p *place) curl(command string) (stdout, stderr string, code int) {
	p.t.Helper()
	return p.sh(strings.Replace(command, "http://127.0.0.1:8090", p.url, 1), "NO_PROXY=127.0.0.1", "no_proxy=127.0.0.1")
}

// forOtherTopics returns commands of the guide for a user who runs a script although the plan leaves topics out.
func forOtherTopics(commands string) string {
	return regexp.MustCompile(`> (\w+\.sh) &&`).ReplaceAllString(commands, "> $1 || grep -q 'LEFT OUT' $1 &&")
}

// The guide runs word for word in one shell, except for the port.
func TestRehearsal(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the whole guide")
	}
	r := readRehearsal(t)
	g := readBlocks(t)
	tolerant := strings.NewReplacer("set -e", "set +e")
	for name, c := range map[string]struct {
		restore string
		said    []string
	}{
		"healthy topics": {g.count + g.restore, []string{`"messages_truncated": 4`}},
		"a diverged topic": {
			r.diverge + tolerant.Replace(g.count+forOtherTopics(g.restore)) + "[ $? = 1 ] || exit 1\nset -e\n" + r.cure,
			[]string{"rejected: orders: ", "the logs have diverged", "left out: link dr, topic orders", "hint: Compare both topics"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := startWith(t, west, strings.Fields(r.server)[1:]...)
			script := "set -e\n" + r.begin + g.failover + r.heal + c.restore + g.watch + g.reverse + "control settle"
			stdout, stderr, code := p.sh(strings.ReplaceAll(script, "http://127.0.0.1:8090", p.url), "NO_PROXY=127.0.0.1", "no_proxy=127.0.0.1")
			for _, want := range c.said {
				if code != 0 || !strings.Contains(stdout+stderr, want) {
					t.Fatalf("exit code %d, want 0 and %q in\n%s", code, want, stderr)
				}
			}
			t.Log(stderr)

			p.checkReversals(defaultMaxLag)
			for topic, records := range map[string]int{"orders": 300_100, "users": 100} {
				p.is(west, "dr", topic, link.MirrorActive, records)
				p.is(east, "dr", topic, link.MirrorStopped, records)
			}
		})
	}
}

// An interactive zsh has no comments by default. A remark would be an argument, or the end of a chain of commands.
func TestBlocksOfTheGuideHaveNoRemarks(t *testing.T) {
	blocks := regexp.MustCompile("(?s:```sh.*?```)|\n(?:\n {4}.*)+").FindAllString(readGuide(t), -1)
	if len(blocks) == 0 {
		t.Fatal("the guide has no blocks")
	}
	for _, block := range blocks {
		if strings.Contains(block, "#") {
			t.Errorf("this block has a remark:\n%s", block)
		}
	}
}

func TestOnlyATypedWordRunsAScript(t *testing.T) {
	const (
		quitLess = `less() { :; }`
		// After Ctrl-C, less fails only if it has the flag -K.
		interruptedLess = `less() { [ "$1" != -K ]; }`
		failingPlan     = quitLess + "\nlinkctl() { false; }"
	)
	asWritten := readBlocksWith(t, func(block string) string { return block })

	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil && os.Getenv("CI") == "" {
				t.Skip(err)
			}
			p := withKafkaLogs(t)
			// play runs a block whose reader types a text. An earlier block has left its answer behind.
			play := func(block, functions, typed string) (output string, code int) {
				p.write("block", "word=yes\n"+functions+strings.TrimPrefix(block, "set -e"))
				p.write("typed", typed)
				stdout, stderr, code := p.sh(shell + " block < typed")
				return stdout + stderr, code
			}
			backOutThenRun := func(block string) {
				t.Helper()
				for _, c := range []struct{ functions, typed string }{
					{quitLess, ""}, {quitLess, "\nyes\n"}, {quitLess, "q\n"}, {quitLess, "y\n"}, {interruptedLess, "yes\n"}, {failingPlan, "yes\n"},
				} {
					if output, code := play(block, c.functions+"\nsh() { echo STARTED; }", c.typed); code == 0 || strings.Contains(output, "STARTED") {
						t.Fatalf("%s\nwith %s and the answer %q has the exit code %d, want no script run:\n%s", block, c.functions, c.typed, code, output)
					}
				}
				if output, code := play(block, quitLess, "yes\n"); code != 0 || !strings.Contains(output, "Done") {
					t.Fatalf("%s\nwith the answer yes has the exit code %d:\n%s", block, code, output)
				}
				p.control("settle")
			}

			backOutThenRun(asWritten.failover)
			p.must(asWritten.count)
			backOutThenRun(asWritten.restore)
			backOutThenRun(asWritten.reverse)
		})
	}
}
