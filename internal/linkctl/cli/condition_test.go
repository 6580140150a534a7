package cli

import (
	"strings"
	"testing"
)

// parts fills in the long parts of the scripts below. BASE writes a valid file, ACLS adds the sync of ACLs to it, and
// WRONG adds a config with an invalid value.
var parts = strings.NewReplacer(
	"CREATE", "confluent kafka link create dr "+clusterFlags,
	"CLUSTERS", clusterFlags,
	"BASE", "echo consumer.offset.sync.ms=30000 > link.config",
	"ACLS", "echo acl.sync.enable=true >> link.config",
	"WRONG", "echo acl.sync.ms=soon >> link.config",
	"FILE", "--config link.config",
	"TEST", `[ "$SYNC" = true ]`,
)

const clusterFlags = "--cluster lkc-west01 --source-cluster lkc-east01 --source-bootstrap-server east.example.com:9092"

const (
	listedLink    = `[{"link_name":"dr","source_cluster":"lkc-east01","remote_cluster":"lkc-east01","state":"ACTIVE"}]`
	listedConfigs = `[{"config_name":"dest.cluster.id","config_value":"lkc-west01","read_only":true,"sensitive":true,"source":"","synonyms":[]},
{"config_name":"bootstrap.servers","config_value":"east.example.com:9092","read_only":false,"sensitive":false,"source":"DYNAMIC_CLUSTER_LINK_CONFIG","synonyms":[]},
{"config_name":"acl.sync.enable","config_value":"false","read_only":false,"sensitive":false,"source":"DEFAULT_CONFIG","synonyms":[]}]`
)

// fileOf returns the name of the file for a case, which may begin with it.
func fileOf(name string) string {
	if file, _, named := strings.Cut(name, ": "); named {
		return file
	}
	return "link.sh"
}

func TestConditionalChangeIsUnknown(t *testing.T) {
	for name, script := range map[string]string{
		"if":                     "BASE\nif TEST; then ACLS; fi\nCREATE FILE",
		"else":                   "BASE\nif TEST; then :; else ACLS; fi\nCREATE FILE",
		"elif":                   "BASE\nif TEST; then ACLS; elif other; then :; else :; fi\nCREATE FILE",
		"each branch writes":     "if TEST; then BASE; else echo acl.sync.enable=true > link.config; fi\nCREATE FILE",
		"only a branch writes":   "if [ ! -f link.config ]; then BASE; ACLS; fi\nCREATE FILE",
		"nested":                 "if a; then BASE; if TEST; then ACLS; fi; CREATE FILE; fi",
		"case":                   "BASE\ncase $1 in dr) ACLS;; *) ;; esac\nCREATE FILE",
		"case falls through":     "BASE\ncase $1 in dr) ACLS;& *) CREATE FILE;; esac",
		"and":                    "BASE\nTEST && ACLS\nCREATE FILE",
		"and after a program":    "BASE\ngrep -q acls features && echo on && ACLS\nCREATE FILE",
		"or":                     "BASE\nTEST || ACLS\nCREATE FILE",
		"block":                  "BASE\nTEST && { echo on; ACLS; }\nCREATE FILE",
		"redirected block":       "BASE\nTEST && { echo acl.sync.enable=true; } >> link.config\nCREATE FILE",
		"for":                    "BASE\nfor x in $LIST; do ACLS; done\nCREATE FILE",
		"while":                  "BASE\nwhile read -r x; do ACLS; done < list\nCREATE FILE",
		"here-document":          "BASE\nif TEST; then\ncat >> link.config <<E\nacl.sync.enable=true\nE\nfi\nCREATE FILE",
		"tee":                    "BASE\nif TEST; then echo acl.sync.enable=true | tee -a link.config; fi\nCREATE FILE",
		"sed":                    "BASE\nACLS\nTEST || sed -i /acl/d link.config\nCREATE FILE",
		"rm":                     "BASE\nACLS\nTEST || rm link.config\necho acl.sync.ms=9000 >> link.config\nCREATE FILE",
		"optional line":          "cat > link.config <<E\n${SYNC:+acl.sync.enable=true}\nE\nCREATE FILE",
		"copy":                   "BASE\necho acl.sync.enable=true > other\nTEST && cp other link.config\nCREATE FILE",
		"file on the disk":       "TEST && echo acl.sync.enable=true >> disk.config\nCREATE --config disk.config",
		"inner shell":            "BASE\nif TEST; then sh -c 'ACLS'; fi\nCREATE FILE",
		"name of the file":       "BASE\necho acl.sync.enable=true > b.config\nF=link.config\nTEST && F=b.config\nCREATE --config $F",
		"flags":                  "F=\nif TEST; then F='--config acl.sync.enable=true'; fi\nCREATE $F",
		"flags grow":             "F=--no-validate\nTEST && F=\"$F --config acl.sync.enable=true\"\nCREATE $F",
		"dry run":                "if TEST; then F=--dry-run; fi\nCREATE $F",
		"line in a variable":     "L=\nTEST && L=acl.sync.enable=true\ncat > link.config <<E\n$L\nE\nCREATE FILE",
		"array":                  "a=(--no-validate)\nif TEST; then a+=(--config acl.sync.enable=true); fi\nCREATE \"${a[@]}\"",
		"element":                "a=(--config acl.sync.enable=true)\nTEST || a[1]=acl.sync.enable=false\nCREATE \"${a[@]}\"",
		"two conditions":         "a=(--no-validate)\nTEST && a+=(--config cluster.link.prefix=eu.)\nTEST || a+=(--config acl.sync.enable=true)\nCREATE \"${a[@]}\"",
		"command in an array":    "a=(CREATE)\nTEST && a+=(--config acl.sync.enable=true)\n\"${a[@]}\"",
		"command in a variable":  "C=\"CREATE\"\nTEST && C+=' --config acl.sync.enable=true'\neval \"$C\"",
		"command in each branch": "if TEST; then C=\"CREATE --config acl.sync.enable=true\"; else exit 1; fi\neval \"$C\"",
		"call":                   "BASE\nacls() { ACLS; }\nif TEST; then acls; fi\nCREATE FILE",
		"function comes first":   "acls() { ACLS; }\nBASE\nTEST && acls\nCREATE FILE",
		"call of a call":         "BASE\nacls() { ACLS; }\nboth() { acls; }\nTEST && both\nCREATE FILE",
		"no call":                "BASE\nacls() { ACLS; }\nCREATE FILE",
		"early return":           "BASE\nacls() { TEST || return 0; ACLS; }\nacls\nCREATE FILE",
		"array below a function": "a=(--no-validate)\nmk() { CREATE \"${a[@]}\"; }\nTEST && a+=(--config acl.sync.enable=true)\nmk",
		"file below a function":  "BASE\nmk() { CREATE FILE; }\nTEST && ACLS\nmk",
		"body of curl": `B='{"source_cluster_id":"lkc-east01"}'` + "\n" + `TEST && B='{"configs":[{"name":"acl.sync.enable","value":"true"}]}'` +
			"\n" + `curl --json "$B" 'https://west/kafka/v3/clusters/lkc-west01/links?link_name=dr'`,
		"Makefile: ifeq":       "link:\n\tBASE\nifeq ($(SYNC),true)\n\tACLS\nendif\n\tCREATE FILE\n",
		"Makefile: else":       "link:\n\tBASE\nifdef SYNC\n\tACLS\nelse ifneq \"$(A)\" \"\"\n\t@echo no\nendif\n\tCREATE FILE\n",
		"Makefile: shell's if": "link:\n\tBASE\n\tif [ -n \"$$SYNC\" ]; then ACLS; fi\n\tCREATE FILE\n",
		"ci.yml: step":         "jobs:\n  a:\n    steps:\n      - run: BASE\n      - if: inputs.sync\n        run: ACLS\n      - run: CREATE FILE\n",
		"play.yml: task":       "- tasks:\n    - shell: BASE\n    - shell: ACLS\n      when: sync\n    - shell: CREATE FILE\n",
	} {
		t.Run(name, func(t *testing.T) { wantUnknownConfigs(t, fileOf(name), script) })
	}
}

func TestCertainChangeIsChecked(t *testing.T) {
	for name, script := range map[string]string{
		"own branch":              "if TEST; then BASE; WRONG; CREATE FILE; fi",
		"outer branch":            "if TEST; then BASE; WRONG; if other; then CREATE FILE; fi; fi",
		"else has the old file":   "BASE\nWRONG\nif TEST; then BASE; else CREATE FILE; fi",
		"second case adds":        "a=(CLUSTERS)\ncase $1 in a) a+=(--dry-run);; b) a+=(--config acl.sync.ms=soon); confluent kafka link create dr \"${a[@]}\";; esac",
		"chain":                   "TEST && BASE && WRONG && CREATE FILE",
		"after mkdir":             "mkdir -p out && BASE && WRONG\nCREATE FILE",
		"before or":               "BASE\nWRONG || exit 1\nCREATE FILE",
		"first condition":         "BASE\nif ! WRONG; then exit 1; fi\nCREATE FILE",
		"block":                   "{ BASE; WRONG; }\nCREATE FILE",
		"written again":           "TEST && ACLS\nBASE\nWRONG\nCREATE FILE",
		"another file":            "BASE\nWRONG\nTEST && echo a > other\nCREATE FILE",
		"changed afterwards":      "BASE\nWRONG\nCREATE FILE\nTEST && ACLS",
		"loop":                    "for x in $LIST; do BASE; WRONG; CREATE FILE; done",
		"call":                    "w() { BASE; WRONG; return 0; }\nw\nCREATE FILE",
		"call in the same branch": "w() { BASE; WRONG; }\nif TEST; then w; CREATE FILE; fi",
		"main":                    "w() { BASE; WRONG; }\nmk() { CREATE FILE; }\nmain() { w; mk; }\nif TEST; then main; fi",
		"choice of the tool":      "BASE\nWRONG\nif TEST; then C='docker exec a confluent'; else C=confluent; fi\n$C kafka link create dr CLUSTERS FILE",
		"Makefile: own branch":    "link:\nifeq ($(A),b)\n\tBASE\n\tWRONG\n\tCREATE FILE\nendif\n",
		"Makefile: else":          "link:\n\tBASE\n\tWRONG\nifdef A\n\tBASE\nelse\n\tCREATE FILE\nendif\n",
		"ci.yml: job":             "jobs:\n  a:\n    if: inputs.link\n    steps:\n      - run: BASE\n      - run: WRONG\n      - run: CREATE FILE\n",
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{fileOf(name): parts.Replace(script)})
			code, out, _ := call("check", fileOf(name))
			if code != exitInvalid || !strings.Contains(out, "error: acl.sync.ms") || strings.Contains(out, "[defined-elsewhere]") {
				t.Errorf("check exits with %d, want only an error for acl.sync.ms:\n%s", code, out)
			}
		})
	}
}

func TestAlternativesAreNotAddedUp(t *testing.T) {
	for name, script := range map[string]string{
		"verbs": "a=(--bootstrap-server west:9092 --topics orders)\nif TEST; then a+=(--promote); else a+=(--failover); fi\nkafka-mirrors \"${a[@]}\"",
		"tool":  "if TEST; then M='docker exec a kafka-mirrors'; else M=kafka-mirrors; fi\n$M --bootstrap-server west:9092 --pause --topics orders",
		"own command in each": "a=(--source-api-key \"$KEY\" --source-api-secret \"$SECRET\")\nif TEST; then a+=(--config link.mode=DESTINATION); CREATE \"${a[@]}\"\n" +
			"else a+=(--config link.mode=DESTINATION); CREATE \"${a[@]}\"; fi",
		"in each call": "mk() { BASE; grep -q a b && WRONG; confluent kafka link create $1 CLUSTERS FILE; }\nmk dr",
	} {
		t.Run(name, func(t *testing.T) {
			if code, out, _ := callWith(parts.Replace(script), "check", "--input", "cli", "--strict", "-"); code != exitOK {
				t.Errorf("check exits with %d, want 0:\n%s", code, out)
			}
		})
	}
}

func TestConditionalValueStaysAReference(t *testing.T) {
	for name, script := range map[string]string{
		"protocol": "if TEST; then P=SSL; else P=PLAINTEXT; fi\nprintf 'security.protocol=%s\\n' \"$P\" > link.config\nCREATE FILE",
		"address":  "U='https://west/kafka/v3/clusters/lkc-west01/links?link_name=dr'\nTEST && U+='&validate_only=true'\ncurl --json '{}' \"$U\"",
	} {
		t.Run(name, func(t *testing.T) {
			code, out, notes := callWith(parts.Replace(script), "convert", "--input", "cli", "--strict", "--to", "json", "-")
			if code != exitInvalid || !strings.Contains(notes, "refers to a shell variable") || strings.Contains(out, "PLAINTEXT") {
				t.Errorf("convert exits with %d, want a note on the variable:\n%s%s", code, out, notes)
			}
		})
	}
}

func TestPlanNotesAConditionalCreation(t *testing.T) {
	const mirror, other = "confluent kafka mirror create orders --link dr --cluster lkc-west01", "confluent kafka link create new CLUSTERS"
	const ofTopic, ofLink = "link dr, topic orders", "link new"
	for name, c := range map[string]struct{ script, noted string }{
		"if":                 {"if TEST; then MIRROR; fi", ofTopic},
		"and":                {"TEST && MIRROR", ofTopic},
		"describe or create": {"confluent kafka mirror describe orders --link dr || MIRROR", ofTopic},
		"unless it exists":   {"if ! confluent kafka link describe new; then LINK; fi", ofLink},
		"case":               {"case $1 in up) LINK;; esac", ofLink},
		"call of a call":     {"mk() { MIRROR; }\nup() { mk; }\nTEST && up", ofTopic},
		"early return":       {"mk() { TEST || return 0; MIRROR; }\nmk", ofTopic},
		"inner shell":        {"TEST && sh -c 'MIRROR'", ofTopic},
		"curl":               {`TEST && curl --json '{"source_topic_name":"orders"}' https://west/kafka/v3/clusters/lkc-west01/links/dr/mirrors`, ofTopic},
		"prefix":             {"LINK --config cluster.link.prefix=eu.\nTEST && confluent kafka mirror create a --link new --cluster lkc-west01", "link new, topic eu.a"},
		"prefix in a source": {"LINK --config cluster.link.prefix=eu.\nTEST && confluent kafka mirror create a --link new --cluster lkc-west01\nconfluent kafka mirror create eu.a --link new --cluster lkc-west01", "link new, topic eu.a"},
		"Makefile: ifdef":    {"up:\nifdef A\n\tMIRROR\nendif\n", ofTopic},
		"ci.yml: step":       {"steps:\n  - if: inputs.up\n    run: MIRROR\n", ofTopic},
		"always":             {"TEST && echo a\nMIRROR\nLINK", ""},
		"always called":      {"main() { mk; }\nmk() { MIRROR; return 0; }\nmain", ""},
		"is the condition":   {"if ! MIRROR; then exit 1; fi", ""},
		"link has no step":   {"TEST && CREATE\nMIRROR", ""},
		"Makefile: target":   {"up:\n\tMIRROR\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			script := parts.Replace(strings.NewReplacer("MIRROR", mirror, "LINK", other).Replace(c.script))
			repository(t, map[string]string{fileOf(name): script, "now.json": listedLink, "dr.json": listedConfigs})
			code, out, notes := call("plan", "--to", fileOf(name), "--cluster", "lkc-west01", "now.json", "dr.json")
			if code != exitOK || !strings.Contains(out, "create") {
				t.Errorf("plan exits with %d, want 0 and a creation:\n%s%s", code, out, notes)
			}
			if strings.Contains(notes, c.noted+": the script creates it only under a condition") != (c.noted != "") {
				t.Errorf("want a note about %q, got:\n%s", c.noted, notes)
			}
		})
	}
}

// wantUnknownConfigs checks that no command acts on the configs of a script.
func wantUnknownConfigs(t *testing.T, file, script string) {
	t.Helper()
	repository(t, map[string]string{file: parts.Replace(script), "disk.config": "acl.sync.ms=9000\n", "now.json": listedLink, "dr.json": listedConfigs})
	if code, out, _ := call("check", "--strict", file); code != exitOK || !strings.Contains(out, "[defined-elsewhere]") {
		t.Errorf("check exits with %d, want 0 and an info:\n%s", code, out)
	}
	if code, out, _ := call("convert", "--to", "json", file); code != exitInvalid || out != "" {
		t.Errorf("convert exits with %d, want a refusal:\n%s", code, out)
	}
	if _, out, _ := call("plan", "--to", file, "--cluster", "lkc-west01", "now.json", "dr.json"); strings.Contains(out, "acl.sync.enable") {
		t.Errorf("plan changes the sync of ACLs:\n%s", out)
	}
}
