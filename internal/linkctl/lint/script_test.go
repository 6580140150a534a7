package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// wantProblems checks a file, and compares the severities and codes of its problems.
func wantProblems(t *testing.T, file, text, want string) {
	t.Helper()
	inFolder(t, map[string]string{file: words.Replace(text + "\n")})
	var got []string
	for _, line := range findings(check(&Linter{}, ".")) {
		if _, problem, _ := strings.Cut(line, " "); problem != "info defined-elsewhere" {
			got = append(got, problem)
		}
	}
	if got := strings.Join(slices.Compact(got), ", "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhatIsAConstant(t *testing.T) {
	const create = " > l.config\nkafka-cluster-links --create --link ferry --config-file l.config --bootstrap-server bern:9092"
	uses := map[string]string{
		"echo":   `{ echo bootstrap.servers=oslo:9092; echo "security.protocol=$P"; }` + create,
		"printf": `printf 'bootstrap.servers=oslo:9092\nsecurity.protocol=%s\n' "$P"` + create,
	}
	for want, lines := range map[string][]string{
		"": {
			`if [ "$P" != none ]; then :; fi`, `[[ none == ${P,,} ]] && exit`, `test x$P = xnone`, `case $P in none) exit;; esac`,
			`[ -n "$P" -a "$P" != none ]`, `[ "$P" = "$Q" ]`, `(( P > 1 ))`, `Q=$([ $P = none ] || echo y)`, `f() { [ -f "$P" ]; }`,
			`ask() { read -r "$1"; }; ask P "Protocol"`, `ask "P"`, `ask --into=P`, `declare -n ref=P`, `typeset -u P`, `trap 'P=SSL' USR1`,
			`for v in P Q; do ask $v; done`, `all=(P Q)`, `unset P`, `printf -vP SSL`,
			`Q=$P; R="${Q,,}"; [ $R = none ]`, `Q=$(echo "$P" | tr A-Z a-z); [ $Q = none ]`, `for v in "$P"; do [ $v = none ]; done`,
			`on() { [ "$1" != none ]; }; if on "$P"; then :; fi`, `f() { g a "$1"; }; g() { local v=$2; case $v in none) exit;; esac; }; f $P`,
			`if enabled "$P"; then echo $P; fi`, `echo "$P" | grep -Eq none`, `! grep -q none <<<"$P"`, `expr "$P" : none`, `$P || exit`,
			`[ -z "${P#none}" ]`, `[[ -n ${off[$P]} ]]`, `Q=$P; R=$Q; Q=$R; (( R ))`,
			`f() { shift; [ "$1" != none ]; }; f a "$P"`, `f() { while [ $# -gt 0 ]; do case $1 in none) exit;; esac; shift; done; }; f a b $P`,
			`g() { [ $3 = none ]; }; f() { g a "$@"; }; f b $P`, `f() { g "$@" $P; }; g() { [ $3 = none ]; }; f a b`, `f() { [ "$*" = none ]; }; f $P`,
			`f() { for v in "${@:2}"; do [ $v = none ]; done; }; f a $P`, `f() { for v; do [ $v = none ]; done; }; f $P`,
			`f() { local a=("$@"); [ ${a[1]} = none ]; }; f a $P`, `f() { getopts p: o; [ $OPTARG = none ]; }; f -p $P`,
			`not() { ! "$@"; }; not test $P = none`, `g() { [[ $* = none ]]; }; f() { g "$@"; }; f $P`,
		},
		"error value-not-allowed": {
			``, `[ -z "$P" ] && exit`, `[[ -n ${P:-} && $Q == a ]]`, `[ "$P" ]`, `test "$P"`, `[ "$P" != "" ]`, `[ "" = "$P" ]`, `[ "x$P" = x ]`,
			`[[ ! $P ]]`, `[[ $Q && $P ]]`, `[ "$P" = '' -o -z "$Q" ]`, `case "$P" in "") exit;; *) ;; esac`, `case $Q in a) echo $P;; esac`,
			`export P`, `# ask P`, `echo P is $P`, `log "P=$P"`, `die "P is empty"`, `show "$P"`, `[ $PP = a ]`, `: "${P:?}"`,
			`Q=$P; [ -z "$Q" ]`, `Q=$P; ask Q`, `Q=/tmp/$P; [ -f $Q ]`, `Q=$(get $P); [ $Q = a ]`, `list | grep -q "$P"`, `[ -z "${P// /}" ]`,
			`has() { [ -n "$1" ]; }; if has "$P"; then echo $P; fi`, `f() { [ $1 = a ]; }; f a $P`, `if show "$P"; then :; fi`,
			`f() { local v=$1; [ $v = a ]; }; g() { local v=$1; }; g $P`, `[ $1 = a ]; f() { echo $1; }; f $P`,
			`f() { shift; echo "$@"; }; f a $P`, `f() { [ -z "$*" ]; }; f $P`, `g() { [ -n "$1" ]; }; f() { g "$@"; }; f $P`,
			`f() { [ $1 = a ] && echo "$@"; }; f a $P`, `shift; [ $1 = a ]; f() { echo "$@"; }; f $P`,
		},
	} {
		for _, line := range lines {
			for name, use := range uses {
				t.Run(name+" after "+line, func(t *testing.T) { wantProblems(t, "a.sh", "P=none\n"+line+"\n"+use, want) })
			}
		}
	}

	for name, use := range uses {
		t.Run(name+" after source", func(t *testing.T) { wantProblems(t, "a.sh", ". ./lib\nP=none\n"+use, "warning value-not-allowed") })
		t.Run(name+" in a guide", func(t *testing.T) {
			wantProblems(t, "a.md", "Set:\n```\nexport P=none\n```\nThen:\n```sh\n"+use+"\n```", "error value-not-allowed")
		})
	}
}

func TestWhatMayAddArguments(t *testing.T) {
	lacking := map[string]string{
		"kafka-mirrors --create --link ferry --mirror-topic tickets":             "warning missing-field",
		"confluent kafka mirror create --link ferry":                             "error mirror-without-source",
		"kafka-cluster-links --create --link ferry --bootstrap-server bern:9092": "error bootstrap-missing",
		"kafka-cluster-mirrors --stop --mirror m --bootstrap-server bern:9092":   "error kafka-mirror-command",
	}
	for form, adds := range map[string]bool{
		"%s": false, "A=1 sudo -u kafka %s": false, "docker exec -it -e A=1 bern %s": false, "docker compose -f a.yml exec -T bern %s": false,
		"kubectl -n kafka exec bern-0 -c kafka -- %s": false, "ssh -p 22 bern sudo %s": false, "ssh -i key bern %s": false, "ssh bern '%s'": false,
		"docker exec bern bash -c '%s'": false, "f() { %s; }": false,
		"xargs -n1 %s": true, "on_west %s": true, "./run.sh %s": true, "$RUN %s": true, "sudo on_west %s": true, "docker exec -i bern wrap %s": true,
		"xargs docker exec bern %s": true, "on_west '%s'": true, "sudo() { :; }; sudo %s": true,
	} {
		for command, want := range lacking {
			if adds {
				want = ""
			}
			line := fmt.Sprintf(form, command)
			t.Run(line, func(t *testing.T) { wantProblems(t, "a.sh", "# --bootstrap-server\n"+line, want) })
		}
		t.Run("a wrong value in "+form, func(t *testing.T) {
			wantProblems(t, "a.sh", fmt.Sprintf(form, "confluent kafka mirror create a/b --link ferry"), "error mirror-topic-name")
		})
	}
}

func TestUnusualScripts(t *testing.T) {
	const mirror = " confluent kafka mirror create --link ferry "
	const create = "kafka-cluster-links --create --link $1 --bootstrap-server $TO --config bootstrap.servers=oslo:9092,acl.sync.ms=$2"
	for _, tc := range [][2]string{
		{"xargs -I{}" + mirror + "{}", ""},
		{"xargs -P 4 -d '\\n' -rI %" + mirror + "eu.%", ""},
		{"xargs -i" + mirror + "{}", ""},
		{"xargs --replace=@ sh -c '" + mirror + "@'", ""},
		{"xargs -I{} on_west kafka link create {}", ""},
		{"find . -exec" + mirror + `{} \;`, ""},
		{"parallel" + mirror + "{} ::: a b", ""},
		{"xargs -I%" + mirror + "{}", "error mirror-topic-name"},
		{"xargs docker exec -i bern" + mirror + "{}", "error mirror-topic-name"},
		{"confluent kafka mirror pause a-{eu,us} --link ferry", ""},
		{"T=a:b; IFS=:; confluent kafka mirror pause $T --link ferry", ""},
		{`curl $REST/clusters/lkc-bb22/links/ferry/mirrors --json "$BODY"`, ""},
		{"api curl -X POST $REST/clusters/lkc-bb22/links/ferry/mirrors", ""},
		{mirror + "shop.carts\nconfluent kafka mirror pause shop.cards --link ferry", ""},
		{mirror + "shop.carts\n" + mirror + "shop.cards", ""},
		{"kafka-cluster-links --create --link dr --bootstrap-server kafkaneu:9092 --config bootstrap.servers=kafkaweu:9092", ""},
		{mirror + "`# the topic` a", ""},
		{"kafka-mirrors --create --{link=ferry,mirror-topic=a,bootstrap-server=bern:9092}", ""},
		{": <<E\n" + mirror + "\nE\n" + mirror + "a", ""},
		{"while read -r c; do $c a; done <<E\n" + mirror + "\n" + mirror + "a/b\nE", "error mirror-topic-name"},
		{"on() { [ $1 != off ]; }; f() { on $2 && " + create + "; }; f a off", ""},
		{"[ $2 = a ]; f() { " + create + "; }; f a soon", "error value-not-number"},
		{`EU_TOPIC=a/b; read "${side}_TOPIC";` + mirror + "$EU_TOPIC", ""},
		{"T='orders*';" + mirror + "$T", ""},
		{"T='orders?'; U=$T;" + mirror + "eu.${U}", ""},
		{"T='orders[12]';" + mirror + "$T", ""},
		{"T='orders*';" + mirror + `"$T"`, "error mirror-topic-name"},
		{"T='5*'; f() { " + create + "; }; f a \"$T\"", "error value-not-number"},
		{"f() { " + create + "; }; f 'a*' 5000", ""},
		{`on() { [ $2 != off ]; }; f() { on "$@" && ` + create + "; }; f a off", ""},
		{"mirror=a/b;" + mirror + "$mirror", "error mirror-topic-name"},
		{"f() { [ $2 = off ] || " + create + "; }; f a off", ""},
		{". ./lib; TO=bern:9092; f() { " + create + "; }; f a soon", "error value-not-number"},
		{"tee a.config <<'E'\nbootstrap.servers=$FROM\nE\nkafka-cluster-links --create --link a --config-file a.config", "warning stray-argument"},
	} {
		t.Run(tc[0], func(t *testing.T) { wantProblems(t, "a.sh", tc[0], tc[1]) })
	}
}

func TestClassIsFoundAmongMany(t *testing.T) {
	var classes strings.Builder
	for i := range 150 {
		fmt.Fprintf(&classes, "kind: KafkaRestClass\nmetadata: {name: weu%d, namespace: south}\n---\n", i)
	}
	for name, want := range map[string]string{"weu149": "warning wrong-reference", "wue1": ""} {
		t.Run(name, func(t *testing.T) {
			wantProblems(t, "a.yaml", classes.String()+`apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: b, namespace: north}
spec:
  sourceKafkaCluster: {bootstrapEndpoint: 'oslo:9092', clusterID: MkU3OEVBNTcwNTJENDM2Qg}
  destinationKafkaCluster: {kafkaRestClassRef: {name: `+name+`}}`, want)
		})
	}
}

func TestLimitsSayWhatWasNotRead(t *testing.T) {
	times := func(n int, text string) string {
		var b strings.Builder
		for i := range n {
			b.WriteString(strings.ReplaceAll(strings.ReplaceAll(text, "#", strconv.Itoa(i)), "^", strconv.Itoa(i+1)))
		}
		return b.String()
	}
	const topics = `resource "confluent_kafka_mirror_topic" "all" {
  for_each = toset(var.topics)
  source_kafka_topic { topic_name = each.value }
  cluster_link { link_name = "ferry" }
  kafka_cluster { id = "lkc-bb22" }
}
`
	long := strings.Repeat("\n", link.MaxBytes)
	for name, files := range map[string]map[string]string{
		"for_each":     {"main.tf": topics, "terraform.tfvars": "topics = [" + times(101, `"t#",`) + "]"},
		"long values":  {"main.tf": topics, "terraform.tfvars": `topics = ["a"]` + long},
		"locals":       {"main.tf": strings.Replace(topics, "var.topics", "local.l0", 1) + "locals {\n" + times(21, "l# = local.l^\n") + "}"},
		"loop":         {"a.sh": "for FROM in " + times(101, "h#:9092 ") + "; do LINK_FROM; done"},
		"calls":        {"a.sh": "f() { LINK_ON $1; }\n" + times(101, "f h#:9092\n")},
		"shells":       {"a.sh": "LINK_ON bern:9092\n" + times(4, "sh <<E#\n") + "MIRROR_ON bern:9092\nE3\nE2\nE1\nE0\n"},
		"constants":    {"a.sh": "A=" + strings.Repeat("a", 20_000) + "\nLINK_ON bern:9092\n" + times(60, ": \"x$A\"\n")},
		"topics":       {"a.sh": times(201, "confluent kafka mirror create t# --link ferry\n") + "confluent kafka mirror pause $T --link ferry"},
		"providers":    {"main.tf": times(9, "terraform {}\n") + `resource "confluent_cluster_link" "a" {}`},
		"long compose": {"a.sh": "LINK_ON bern:9092", "compose.yml": long + "services: {bern: {image: confluentinc/cp-server}}"},
		"long cluster": {"a.sh": "LINK_ON bern:9092", "k.yaml": long + "apiVersion: platform.confluent.io/v1beta1\nkind: Kafka"},
		"long program": {"a.py": long + "run('LINK_ON bern:9092')"},
		"long script":  {"a.sh": long + "MIRROR_ON bern:9092"},
	} {
		t.Run(name, func(t *testing.T) {
			for file, text := range files {
				files[file] = words.Replace(text)
			}
			inFolder(t, files)
			if got := findings(check(&Linter{}, ".")); strings.Count(strings.Join(got, "\n"), "info not-read") != 1 {
				t.Errorf("got %q, want one info not-read", got)
			}
		})
	}
}
