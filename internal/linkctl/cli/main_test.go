package cli

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
)

// call runs the command with nothing on standard input.
func call(args ...string) (code int, stdout, stderr string) { return callWith("", args...) }

func callWith(stdin string, args ...string) (code int, stdout, stderr string) {
	var out, errs bytes.Buffer
	code = run(args, strings.NewReader(stdin), &out, &errs)
	return code, out.String(), errs.String()
}

// TestGolden holds whole outputs: the exit code, what was printed, and what
// was said on stderr.
func TestGolden(t *testing.T) {
	for name, args := range map[string]string{
		"check-clean":      "check testdata/check/clean.json",
		"check-slips":      "check testdata/check/slips.json",
		"check-slips.json": "check --format json testdata/check/slips.json",
		"check-properties": "check testdata/check/slips.properties",
		"check-oneline":    "check testdata/check/oneline.json",
		"check-truncated":  "check testdata/check/truncated.json testdata/check/absent.json testdata/check/envelope.json",
		"check-envelope":   "check --format json testdata/check/envelope.json testdata/check/absent.json testdata/check/clean.json",
		"check-strict":     "check --strict --ignore foreign-key,duplicate-key --format=json testdata/check/slips.properties testdata/dir",
		"check-seed":       "check demo/bodies",
		"check-yaml":       "check testdata/formats/slips.yaml",
		"check-terraform":  "check testdata/formats/slips.tf",
		"check-plan":       "check testdata/formats/slips.plan.json",
		"check-cli":        "check testdata/formats/slips.sh",
		"check-ignore":     "check testdata/formats/slips.properties",
		"check-all.json":   "check --format json testdata/formats",
		"graph-echo":       "graph testdata/graph/west.json testdata/graph/east.json",
		"graph-hub":        "graph --strict --local-cluster lkc-hub testdata/graph/hub.yaml testdata/check/absent.json testdata/check/truncated.json",
		"graph-all.json":   "graph --format json --local-cluster testdata/graph/hub.yaml=lkc-hub testdata/graph",
		"convert-cfk":      "convert --to cfk testdata/pair/east.json",
		"convert-tf":       "convert --to terraform testdata/check/slips.json",
		"convert-cli":      "convert --to cli testdata/formats/slips.yaml",
		"convert-json":     "convert --to json --name orders testdata/dir/b.properties",
		"convert-props":    "convert --to properties --strict testdata/pair/west.json",
		"convert-several":  "convert --to json testdata/formats/slips.sh",
		"convert-item":     "convert --to json --item 1 testdata/formats/slips.sh",
		"convert-broken":   "convert --to cfk testdata/check/truncated.json",
		"keys-one.json":    "keys --format json acl.sync.ms",
		"help-check":       "help check",
		"help-graph":       "help graph",
		"help-convert":     "help convert",
		"check-mm2":        "check testdata/migrate/mm2.properties",
		"convert-mm2":      "convert --from mirrormaker --to properties testdata/migrate/mm2.properties",
		"help-plan":        "help plan",
		"help-doctor":      "help doctor",
		"doctor":           "doctor testdata/doctor/links.txt testdata/doctor/mirrors.txt --wanted testdata/doctor/wanted.tf",
		"doctor.json":      "doctor --format json testdata/doctor/mirrors.txt",
		"plan-to":          "plan testdata/doctor/links.txt testdata/doctor/mirrors.txt --to testdata/doctor/wanted.tf",
		"plan-to-commands": "plan --format commands testdata/doctor/links.txt testdata/doctor/mirrors.txt --to testdata/doctor/wanted.tf",
		"plan-to.json":     "plan --format json testdata/doctor/links.txt testdata/doctor/mirrors.txt --to testdata/doctor/wanted.tf",
		"plan-goal":        "plan --format commands --goal writable --unreachable testdata/doctor/outage.json",
		"doctor-goal":      "doctor --goal mirror testdata/doctor/outage.json",
		"doctor-wrong":     "doctor testdata/doctor/wanted.tf",
		"plan-steps":       "plan STOPPED mirror",
		"doctor-text":      "doctor testdata/doctor/mirrors.txt",
		"check-github":     "check --format github testdata/check/slips.json testdata/check/clean.json testdata/check/absent.json",
		"check-junit":      "check --format junit testdata/check/slips.json testdata/check/clean.json testdata/check/absent.json testdata/formats/slips.sh testdata/check/ops.sh",
		"check-ops":        "check testdata/check/ops.sh",
		"check-ops.json":   "check --format json testdata/check/ops.sh",
		"check-unplaced":   "check --format github --name a/b testdata/pair/west.json",
		"check-name":       "check --name a/b testdata/pair/west.json testdata/formats/slips.sh",
		"pair-swapped":     "pair --local-cluster clu-west,clu-east testdata/pair/east.json testdata/pair/west.json",
		"explain-verdict":  "explain already-stopped",
		"explain-places":   "explain out-of-place",
		"help-version":     "help version",
		"help-simulate":    "help simulate",
		"simulate":         "simulate testdata/simulate/failover.txt",
		"simulate-runbook": "simulate failover",
		"simulate-false":   "simulate testdata/simulate/false.txt",
		"simulate-slips":   "simulate testdata/simulate/slips.txt",
		"simulate.json":    "simulate --format json testdata/simulate/false.txt",
		"pair-good":        "pair --local-cluster clu-east,clu-west testdata/pair/east.json testdata/pair/west.json",
		"pair-names":       "pair testdata/pair/east.json testdata/pair/waiting.json",
		"pair-names.json":  "pair --format json testdata/pair/east.json testdata/pair/waiting.json",
		"pair-alone":       "pair testdata/pair/inbound.json",
		"pair-source.json": "pair --format json --name feed testdata/pair/source.json testdata/pair/inbound.json",
		"pair-truncated":   "pair testdata/check/truncated.json testdata/pair/west.json",
		"keys-one":         "keys cluster.link.prefix",
		"keys":             "keys",
		"explain-one":      "explain unknown-key",
		"help":             "help",
		"help-states":      "help states",
	} {
		t.Run(name, func(t *testing.T) {
			code, stdout, stderr := call(strings.Fields(args)...)
			got := fmt.Sprintf("$ linkctl %s\n%s", args, stdout)
			if stderr != "" {
				got += "--- stderr\n" + stderr
			}
			golden.File(t, "internal/linkctl/cli/testdata/golden/"+name+".golden", got+fmt.Sprintf("--- exit %d\n", code))
			if again, out, _ := call(strings.Fields(args)...); again != code || out != stdout {
				t.Errorf("a second run differs")
			}
		})
	}
}

// TestUnknownCommand tells the command that was probably meant.
func TestUnknownCommand(t *testing.T) {
	for name, want := range map[string]string{
		"chek": `no command "chek"; did you mean check?`, "simulat": "did you mean simulate?", "lint": `no command "lint"` + "\n",
	} {
		if code, stdout, stderr := call(name); code != exitUsage || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%s: %d %q %q", name, code, stdout, stderr)
		}
	}
}

// TestMeant finds what was asked for with other words than the tables have.
func TestMeant(t *testing.T) {
	for _, test := range []struct {
		args          string
		code          int
		stdout, stdno string
		stderr        string
	}{
		{"explain unknownkey", exitOK, "unknown-key (warning)", "", ""},
		{"explain Unknown_Key", exitOK, "unknown-key (warning)", "", ""},
		{"explain foo", exitUsage, "", "foreign", "linkctl explain lists them"},
		{"explain unknown-kex", exitUsage, "", "unknown", `did you mean "unknown-key"?`},
		{"keys PREFIX", exitOK, "  cluster.link.prefix ", "acl.sync.ms", ""},
		{"keys offset MS", exitOK, "  consumer.offset.sync.ms ", "prefix", ""},
		{"explain Bootstrap port", exitOK, "bootstrap-without-port ", "bootstrap-loopback", ""},
		{"keys --format json prefix", exitOK, `"name": "cluster.link.prefix"`, "acl.sync.ms", ""},
		{"keys link.mod", exitUsage, "", "link", "did you mean link.mode?"},
		{"check --strct -", exitUsage, "", "link", "did you mean --strict?"},
		{"check --format xml -", exitUsage, "", "", `invalid value "xml" for flag --format: want one of text`},
		{"schema x", exitUsage, "", "", "takes no arguments\nusage: linkctl schema\n"},
		{"simulate failovr", exitUsage, "", "", "did you mean the runbook failover?"},
		{"simulate --strict failover", exitUsage, "", "", "can't be used with a runbook"},
		{"simulate --mid-reverse checked failover", exitUsage, "", "", "can't be used with a runbook"},
		{"convert --from mirrormaker --input json --to cli testdata/migrate/mm2.properties", exitUsage, "", "", "--input can't be used with"},
		{"convert --to cli --name x testdata/formats/slips.sh", exitUsage, "", "", "--name needs a single definition, but the file has 2; select one with --item 0 to 1"},
		{"graph --format dot testdata/graph testdata/check/absent.json", exitUsage, "digraph", "warning", "absent.json: no such file"},
		{"graph --format mermaid testdata/graph", exitOK, "flowchart", "warning", "[graph-echo]"},
		{"check --input properties testdata/check/oneline.json", exitOK, "", `id": unknown`, ""},
		{"pair", exitUsage, "", "", "name one or two files"},
		{"plan --goal writable", exitUsage, "", "", "name a file with a listing"},
		{"plan --to testdata/check/truncated.json testdata/doctor/links.txt", exitUsage, "", "nothing", "truncated.json: can't be read completely"},
		{"plan --to testdata/check/clean.json testdata/doctor/links.txt", exitOK, "nothing to do", "", "clean.json does not name its link"},
		{"plan --to testdata/simulate testdata/doctor/links.txt", exitUsage, "", "nothing", "no file in the directory defines a link"},
		{"plan --format commands --goal mirror testdata/doctor/links.txt", exitInvalid, "", "nothing", "no mirror topic is listed"},
		{"plan --format=commands --goal writable testdata/doctor/absent.json", exitUsage, "\nexit 1\n", "", "absent.json"},
		{"plan --count --goal writable testdata/doctor/calm.json", exitUsage, "", "", "--count needs --goal mirror or --goal source"},
		{"plan --count --goal source testdata/doctor/calm.json", exitOK, "nothing to count", "reverse", "[plan-counts-first]"},
		{"doctor --resolve var.a testdata/doctor/calm.json", exitUsage, "", "", "such as var.dr_cluster=lkc-abc123"},
		{"doctor --resolve var.a=one --resolve var.a=two testdata/doctor/calm.json", exitUsage, "", "", "var.a already has the id one"},
		{"plan --goal writable --unreachable testdata/doctor/outage.json", exitOK, "failover", "promote", ""},
		{"plan --unreachable --goal writable testdata/doctor/calm.json", exitOK, "failover", "promote", ""},
		{"plan --goal writable testdata/doctor/calm.json", exitOK, "promote", "failover", ""},
		{"plan --goal writable testdata/doctor/refused.json", exitInvalid, "", "nothing", "the API rejected a request with the error 40101: Authentication failed"},
		{"doctor testdata/graph", exitUsage, "", "link", "testdata/graph: no file in the directory lists links"},
		{"pair a b c", exitUsage, "", "", "name one or two files"},
		{"convert --to json --item 1 testdata/check/clean.json", exitUsage, "", "{", "there is no definition 1: the file has 1 definition"},
		{"convert --to json --item -1 testdata/check/clean.json", exitUsage, "", "{", "want a number from 0"},
		{"check --zzzzz -", exitUsage, "", "link", "not defined: --zzzzz\n"},
	} {
		code, stdout, stderr := call(strings.Fields(test.args)...)
		if code != test.code || !strings.Contains(stdout, test.stdout) || test.stdno != "" && strings.Contains(stdout, test.stdno) || !strings.Contains(stderr, test.stderr) {
			t.Errorf("linkctl %s: %d\n%s\n%s", test.args, code, stdout, stderr)
		}
	}
}

// TestNearestCode finds the code that a slip was meant to be: by its spelling, or by
// half of it or more at the beginning.
func TestNearestCode(t *testing.T) {
	for code, want := range map[link.Code]link.Code{
		"self-lnik": "self-link", "self-link": "self-link", "self-linkages": "self-link", "self-li": "self-link",
		"selfxxxx": "self-link", "selfxxxxx": "", "unknown-xxxxxxx": "unknown-member", "x": "", "": "",
	} {
		if got, ok := lint.NearestCode(code); got != want || ok != (want != "") {
			t.Errorf("%q: %q, want %q", code, got, want)
		}
	}
}

// An empty word is the name of no key.
func TestEmptyWord(t *testing.T) {
	if code, stdout, _ := call("keys", ""); code != exitUsage || stdout != "" {
		t.Errorf("exit %d, %q", code, stdout)
	}
}

// A link in error makes doctor fail, one that somebody paused does not.
func TestDoctorExit(t *testing.T) {
	for state, want := range map[string]int{"ACTIVE": exitOK, "PAUSED": exitOK, "FAILED": exitInvalid} {
		if code, stdout, _ := callWith("Link name: 'a', remote cluster available: 'true', link state: '"+state+"'\n", "doctor", "-"); code != want {
			t.Errorf("%s: exit %d, %s", state, code, stdout)
		}
	}
}

func TestExitCodes(t *testing.T) {
	const clean, slips, absent = "testdata/check/clean.json", "testdata/check/slips.json", "testdata/check/absent.json"
	for args, want := range map[string]int{
		"":                                     2,
		"nonsense":                             2,
		"graph":                                2,
		"graph " + clean:                       0,
		"graph " + absent:                      2,
		"graph " + clean + " " + absent:        2,
		"graph --local-cluster lkc-a " + clean: 0,
		"graph --local-cluster lkc-orders " + clean:                 1,
		"graph --local-cluster = " + clean:                          2,
		"graph --local-cluster =lkc-a " + clean:                     2,
		"graph --local-cluster other=lkc-a " + clean:                2,
		"graph --local-cluster " + clean + "=lkc-orders " + clean:   1,
		"graph --local-cluster " + clean + "#0=lkc-orders " + clean: 1,
		"graph --local-cluster " + clean + "#1=lkc-orders " + clean: 2,
		"convert":                                                 2,
		"plan --to testdata/doctor/wanted.tf":                     2,
		"convert " + clean:                                        2,
		"convert --to yaml " + clean:                              2,
		"convert --to cfk " + absent:                              2,
		"convert --to json " + clean:                              0,
		"convert --to json --strict " + clean:                     0,
		"convert --to json " + clean + " " + clean:                2,
		"convert --to json --item 0 " + clean:                     0,
		"convert --to json --item 1 " + clean:                     2,
		"convert --to json --item -1 " + clean:                    2,
		"check --baseline " + absent + " " + clean:                2,
		"check --baseline " + slips + " " + slips:                 2,
		"check --baseline testdata/check/truncated.json " + slips: 2,
		"pair --format sarif " + clean:                            0,
		"graph --format sarif " + clean:                           0,
		"keys --format json":                                      0,
		"keys --format json link.mode":                            0,
		"keys --format markdown":                                  0,
		"keys --format schema":                                    0,
		"keys --format schema link.mode":                          2,
		"schema":                                                  0,
		"schema x":                                                2,
		"keys --format yaml":                                      2,
		"help":                                                    0,
		"help check":                                              0,
		"help nonsense":                                           2,
		"--help":                                                  0,
		"version":                                                 0,
		"--version":                                               0,
		"version now":                                             2,
		"check":                                                   2,
		"check -h":                                                0,
		"check --nonsense " + clean:                               2,
		"check " + clean:                                          0,
		"check " + slips:                                          1,
		"check " + clean + " " + slips:                            1,
		"check " + absent:                                         2,
		"check " + slips + " " + absent:                           2,
		"check --format xml " + clean:                             2,
		"check --format sarif " + clean:                           0,
		"check --input yaml " + clean:                             2,
		"check --input json " + clean:                             0,
		"check --edition cloud " + clean:                          0,
		"check --edition platform:7.5 " + clean:                   0,
		"check --edition mars " + clean:                           2,
		"check --ignore nonsense " + clean:                        2,
		"check --ignore unknown-kez " + clean:                     2,
		"check --name good " + clean:                              0,
		"check " + clean + " --name a/b":                          1,
		"check --local-cluster lkc-orders " + clean:               1,
		"check -- " + clean:                                       0,
		"check -- --name":                                         2,
		"check testdata/dir":                                      0,
		"check - -":                                               2,
		"check testdata/simulate":                                 2,
		"pair":                                                    2,
		"pair " + absent:                                          2,
		"pair " + clean:                                           0,
		"pair " + slips:                                           1,
		"pair " + clean + " " + clean + " " + clean:               2,
		"pair --local-cluster a,b,c " + clean:                     2,
		"pair testdata/check":                                     2,
		"states":                                                  2,
		"states mirror":                                           0,
		"states mirror --format dot":                              0,
		"states --format markdown link":                           0,
		"states task --format json":                               0,
		"states galaxy":                                           2,
		"states link mirror":                                      2,
		"states --format svg link":                                2,
		"keys":                                                    0,
		"keys link.mode":                                          0,
		"keys link.mod":                                           2,
		"keys zzz":                                                2,
		"keys zz b":                                               2,
		"explain":                                                 0,
		"explain unknown-key":                                     0,
		"explain unknown-kez":                                     2,
		"explain zz b":                                            2,
		"demo now":                                                2,
	} {
		code, stdout, stderr := call(strings.Fields(args)...)
		if code != want {
			t.Errorf("linkctl %s: exit %d, want %d\n%s", args, code, want, stderr)
		}
		if (code == exitUsage) != (stderr != "") {
			t.Errorf("linkctl %s: exit %d with stderr %q", args, code, stderr)
		}
		if code == exitOK && stdout == "" {
			t.Errorf("linkctl %s: printed nothing", args)
		}
	}
}
