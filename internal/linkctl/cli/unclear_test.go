package cli

import (
	"strings"
	"testing"
)

// planOf plans for a file and the mirror topic of [liveLink].
func planOf(file string) (code int, out, notes string) {
	return call("plan", "--to", file, "--to", "topic.sh", "--cluster", "lkc-west01", "now.json", "dr.json")
}

func TestWriteThatMayHitTheFileHasNoSteps(t *testing.T) {
	for name, script := range map[string]string{
		"loop variable":         "BASE\nfor f in link.config back.config; do echo a=b >> \"$f\"; done\nCREATE FILE",
		"loop over a pattern":   "BASE\nfor f in ./*.config; do sed -i s/3/4/ \"$f\"; done\nCREATE FILE",
		"loop over an array":    "BASE\nALL=(a.config link.config)\nfor f in \"${ALL[@]}\"; do echo a=b | tee -a \"$f\"; done\nCREATE FILE",
		"loop over folders":     "for d in east west; do echo a=b >> \"$d/disk.config\"; done\nCREATE --config west/disk.config",
		"default":               "BASE\necho a=b >> \"${CFG:-link.config}\"\nCREATE FILE",
		"set under a condition": "BASE\nTEST && CFG=link.config\necho a=b >> \"$CFG\"\nCREATE FILE",
		"set below a function":  "add() { echo \"$1\" >> \"$CFG\"; }\nCFG=link.config\nBASE\nadd a=b\nCREATE FILE",
		"set again":             "CFG=a.config\nadd() { echo a=b >> \"$CFG\"; }\nCFG=link.config\nBASE\nadd\nCREATE FILE",
		"pattern":               "BASE\nsed -i s/3/4/ *.config\nCREATE FILE",
		"pattern on the disk":   "sed -i s/3/4/ west/*.config\nCREATE --config west/disk.config",
		"pattern in a function": "fill() { sed -i s/3/4/ *.config; }\nBASE\nfill\nCREATE FILE",
		"pattern before a call": "BASE\nmk() { CREATE FILE; }\nsed -i s/3/4/ *.config\nmk",
		"find":                  "BASE\nfind . -name '*.config' -exec sed -i s/3/4/ {} +\nCREATE FILE",
		"find in its folder":    "find k8s ./west -type f -exec sed -i s/3/4/ {} +\nCREATE --config west/disk.config",
		"find in a variable":    "BASE\nfind \"$DIR\" -type f | xargs sed -i s/3/4/\nCREATE FILE",
		"set after mktemp":      "BASE\nf=$(mktemp)\nTEST && f=link.config\necho a=b >> \"$f\"\nCREATE FILE",
		"xargs":                 "BASE\ngrep -rl 30000 . | xargs sed -i s/3/4/\nCREATE FILE",
		"copy of a pattern":     "BASE\ncp overrides/$ENV/* .\nCREATE FILE",
		"Makefile: variable":    "CFG ?= link.config\nlink:\n\tBASE\n\techo a=b >> $(CFG)\n\tCREATE FILE\n",
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, map[string]string{fileOf(name): parts.Replace(script), "west/disk.config": aclLines})
			wantNoSteps(t, fileOf(name))
		})
	}
}

func TestWriteToAnotherFileKeepsTheSteps(t *testing.T) {
	write := func(file string) string { return "cat > " + file + " <<E\n" + aclLines + "E\n" }
	around := func(commands string) string { return write("link.config") + commands + "\nCREATE FILE" }
	for name, script := range map[string]string{
		"variables of the caller": around("echo a >> \"$LOG\"\necho a=b >> $GITHUB_OUTPUT\necho a > \"$1\""),
		"log with a default":      around("LOG=${LOG:-run.log}\necho a >> \"$LOG\""),
		"long log":                around("LOG=${LOG:-run.log}\n" + strings.Repeat("echo a >> \"$LOG\"\n", 2000)),
		"other pattern":           around("sed -i s/a/b/ *.yaml\nfind . -name '*.tf' | xargs sed -i s/a/b/\ncp certs/*.pem ."),
		"search of other folders": around("find k8s -type f -exec sed -i s/a/b/ {} +\ngrep -rl a docs/ | xargs sed -i s/a/b/"),
		"variable set anew":       around("for f in *.config; do test -f $f; done\nf=$(mktemp)\necho a > $f"),
		"variable read anew":      around("for f in *.config; do test -f $f; done\nls *.log | while read f; do echo > $f; done"),
		"backup":                  around("for f in *.config; do cp \"$f\" \"$f.bak\"; cp \"$f\" \"$BACKUP/\"; done"),
		"variable of two loops":   around("for f in link.config; do test -f $f; done\nfor f in *.log; do echo > $f; done"),
		"edit before the write":   "sed -i s/a/b/ *.config\n" + around(""),
		"edit after the creation": around("") + "\nsed -i /sasl/d *.config",
		"one default":             "CFG=${CFG:-link.config}\n" + write("$CFG") + "echo acl.sync.ms=9000 >> $CFG\nCREATE --config $CFG",
		"two temporary files":     "A=$(mktemp -t x)\nB=$(mktemp -t x)\n" + write("$A") + "echo a > $B\nCREATE --config $A",
		"swapped sides":           "if TEST; then A=e; B=w; else A=w; B=e; fi\n" + write("$A.config") + "echo a > $B.config\nCREATE --config $A.config",
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, map[string]string{"link.sh": parts.Replace(script)})
			if code, out, notes := planOf("link.sh"); code != exitOK || !strings.Contains(out, "set acl.sync.enable to true") {
				t.Errorf("plan exits with %d, want 0 and a step:\n%s%s", code, out, notes)
			}
		})
	}
}

func TestPlaceholderThatAnEditMayReplaceIsNotChecked(t *testing.T) {
	for name, edit := range map[string]string{
		"loop variable": `for f in link.config back.config; do sed -i s/soon/9000/ "$f"; done`,
		"pattern":       "sed -i s/soon/9000/ *.config",
		"find":          `find . -name link.config -exec sed -i s/soon/9000/ {} \;`,
	} {
		t.Run(name, func(t *testing.T) {
			wantUnknownConfigs(t, "link.sh", "BASE\nWRONG\nTEST && ACLS\n"+edit+"\nCREATE FILE")
		})
	}
}

func TestHintNamesAnEditAsTheReason(t *testing.T) {
	_, out, _ := callWith(parts.Replace("BASE\nsed -i s/3/4/ *.config\nCREATE FILE"), "check", "-v", "--input", "cli", "-")
	if !strings.Contains(out, "A later command may edit or replace the file") {
		t.Errorf("want the reason:\n%s", out)
	}
}

func TestFileTargetOfMakeHasNoStepsAndSaysWhy(t *testing.T) {
	liveLink(t, map[string]string{"Makefile": parts.Replace("link.config:\n\tBASE\n\tACLS\nlink: link.config\n\tCREATE FILE\n")})
	wantNoSteps(t, "Makefile")
	if _, out, _ := call("check", "-v", "Makefile"); !strings.Contains(out, "make may skip its recipe") {
		t.Errorf("want the reason:\n%s", out)
	}
}

func TestMirrorTopicIsNotCreatedWithAnUnknownPrefixOrStart(t *testing.T) {
	for _, key := range []string{"cluster.link.prefix", "mirror.start.offset.spec"} {
		for _, listings := range []string{"now.json old.json dr.json", "now.json old.json"} {
			t.Run(key+" with "+listings, func(t *testing.T) {
				liveLink(t, map[string]string{
					"main.tf":  moduleWith(`{"` + key + `" = var.value}`),
					"old.json": `[{"link_name":"dr","mirror_topic_name":"old","source_topic_name":"old","mirror_status":"ACTIVE"}]`,
				})
				code, out, notes := call(strings.Fields("plan --to main.tf --to topic.sh --cluster lkc-west01 " + listings)...)
				if code != exitInvalid || strings.Contains(out, "create the mirror topic") || !strings.Contains(notes, "depends on "+key) {
					t.Errorf("plan exits with %d, want 1 and no creation:\n%s%s", code, out, notes)
				}
			})
		}
	}
}

func TestValueThatAnotherFileMayOverrideHasNoSteps(t *testing.T) {
	const values = `c = {"acl.sync.ms" = "9000"}` + "\n"
	ofVariable := "variable \"c\" {}\n" + moduleWith("var.c")
	for name, files := range map[string]map[string]string{
		"local":              {"main.tf": "locals {\n" + values + "}\n" + moduleWith("local.c"), "dev_override.tf": "locals {\nc = {}\n}\n"},
		"local of a sibling": {"main.tf": moduleWith("local.c"), "a.tf": "locals {\n" + values + "}\n", "override.tf": "locals {\nc = {}\n}\n"},
		"malformed HCL":      {"main.tf": ofVariable, "terraform.tfvars": values, "z.auto.tfvars": "c = {{ c }}\n"},
		"malformed JSON":     {"main.tf": ofVariable, "terraform.tfvars": values, "z.auto.tfvars.json": `{"c": `},
		"no text":            {"main.tf": ofVariable, "terraform.tfvars": values, "z.auto.tfvars": "\x00\xc3\x28"},
	} {
		t.Run(name, func(t *testing.T) {
			liveLink(t, files)
			wantNoSteps(t, "main.tf")
		})
	}
}

func TestAnOverrideHidesOnlyItsArgumentsOfAModule(t *testing.T) {
	for argument, hasStep := range map[string]bool{"c = {}": false, "region = 1": true, "providers = {}": true} {
		t.Run(argument, func(t *testing.T) {
			liveLink(t, map[string]string{
				"tf/main.tf":     "module \"l\" {\nsource = \"./m\"\nc = " + aclMap + "\n}\n",
				"tf/override.tf": "module \"l\" {\n" + argument + "\n}\n",
				"tf/m/main.tf":   "variable \"c\" {}\n" + moduleWith("var.c"),
			})
			if _, out, notes := planOf("tf"); strings.Contains(out, "set acl.sync.enable to true") != hasStep {
				t.Errorf("want a step: %t\n%s%s", hasStep, out, notes)
			}
		})
	}
}

func TestValueAfterAnUnreadFileHasItsSteps(t *testing.T) {
	liveLink(t, map[string]string{
		"main.tf":       "variable \"c\" {}\n" + moduleWith("var.c"),
		"a.auto.tfvars": "c = {{ c }}\n", "b.auto.tfvars": "c = " + aclMap + "\n", "c.auto.tfvars": "\n",
	})
	if code, out, notes := planOf("main.tf"); code != exitOK || !strings.Contains(out, "set acl.sync.enable to true") {
		t.Errorf("plan exits with %d, want 0 and a step:\n%s%s", code, out, notes)
	}
}

func TestPlanMakesNoStepFromAGuessedFile(t *testing.T) {
	for script, isGuess := range map[string]bool{
		`CREATE --config "$DIR/link.config"`:                                   true,
		"cd \"envs/$ENV\"\nCREATE FILE":                                        true,
		"cp \"$DIR/link.config\" my.config\nCREATE --config my.config":         true,
		"cp -r \"envs/$ENV/.\" dev/\nCREATE --config dev/link.config":          true,
		"rsync -a prod/ .\nCREATE --config dev/link.config":                    true,
		"cp certs/*.pem dev/\nmv a.log b.log\nCREATE --config dev/link.config": false,
		"CREATE --config dev/link.config":                                      false,
		"cd /tmp\nCREATE --config \"$(dirname \"$0\")/dev/link.config\"":       false,
		"docker run -v ./dev:/c cli CREATE --config /c/link.config":            false,
	} {
		t.Run(script, func(t *testing.T) {
			liveLink(t, map[string]string{"link.sh": parts.Replace(script), "dev/link.config": aclLines})
			code, out, notes := planOf("link.sh")
			const guess = "dev/link.config, which is a guess"
			if code != invalidIf(isGuess) || strings.Contains(out, "set acl.") == isGuess || strings.Contains(notes, guess) != isGuess {
				t.Errorf("plan exits with %d; want an error in place of the step: %t\n%s%s", code, isGuess, out, notes)
			}
			if _, _, notes := call("convert", "--to", "json", "link.sh"); strings.Contains(notes, guess) != isGuess {
				t.Errorf("convert says %q; want a note about a guess: %t", notes, isGuess)
			}
		})
	}
}

func TestFunctionIsForTheClusterThatIsSelectedAtItsCalls(t *testing.T) {
	const step, other, unclear = "set acl.sync.enable", "[wanted-on-other-cluster]", "[wanted-cluster-unclear]"
	words := strings.NewReplacer(
		"DEFINE", "mk() { confluent kafka link create dr --source-cluster lkc-east01 --source-bootstrap-server east.example.com:9092 --config link.config; }",
		"WEST", "confluent kafka cluster use lkc-west01", "NORTH", "confluent kafka cluster use lkc-north1",
	)
	for script, want := range map[string]string{
		"DEFINE\nNORTH\nmk":                           other,
		"WEST\nDEFINE\nNORTH\nmk":                     other,
		"main() { NORTH; mk; }\nWEST\nDEFINE\nmain":   other,
		"DEFINE\nWEST\nmk\nNORTH":                     step,
		"NORTH\nDEFINE\nWEST\nmk":                     step,
		"w() { WEST; }\nn() { NORTH; }\nDEFINE\nw;mk": step,
		"DEFINE\nWEST\nmk\nNORTH\nmk":                 unclear,
		"WEST\nDEFINE\n[ -n \"$N\" ] && NORTH\nmk":    unclear,
	} {
		t.Run(script, func(t *testing.T) {
			liveLink(t, map[string]string{"link.sh": words.Replace(script), "link.config": aclLines})
			_, out, notes := call("plan", "--to", "link.sh", "--cluster", "lkc-west01", "now.json", "dr.json")
			if !strings.Contains(out+notes, want) || want != step && strings.Contains(out, step) {
				t.Errorf("want only %s, got:\n%s%s", want, out, notes)
			}
		})
	}
}
