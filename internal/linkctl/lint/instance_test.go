package lint

import (
	"strings"
	"testing"
)

func TestHalvesOfFunctionsAndLoops(t *testing.T) {
	const (
		a, b, c     = "lkc-oslo01", "lkc-riga01", "lkc-bern01"
		calls       = "half " + a + " " + b + "\nhalf " + b + " " + a + "\n"
		inbound     = "printf 'link.mode=BIDIRECTIONAL\\nconnection.mode=INBOUND\\n' > link.config\n"
		byFile      = "confluent kafka link create dr --cluster $1 --remote-cluster $2 --config link.config\n"
		nobodyDials = "up.sh warning pair-nobody-dials"
	)
	function := func(body string) string { return "half() {\n" + body + "}\n" }
	waiting := function(waits(`"$1"`, `"$2"`))
	mirroring := func(name, prefix string) string {
		return strings.NewReplacer(" dr ", " "+name+" ", "BIDIRECTIONAL", "BIDIRECTIONAL,cluster.link.prefix="+prefix).Replace(connects("$1", "$2", "$2.example.com:9092", "$KEY"))
	}

	for name, tc := range map[string]struct{ script, want string }{
		"a function":              {waiting + calls, nobodyDials},
		"local variables":         {function("local own=$1 other=$2\n"+waits("$own", "${other}")) + calls, nobodyDials},
		"variables as arguments":  {waiting + "half $A $B\nhalf $B $A\n", nobodyDials},
		"a config file":           {inbound + function(byFile) + calls, nobodyDials},
		"a file that it writes":   {function(inbound+byFile) + calls, nobodyDials},
		"a call and a command":    {waiting + "half " + a + " " + b + "\n" + waits(b, a), nobodyDials + " ×2"},
		"a loop":                  {"for p in '" + a + " " + b + "' '" + b + " " + a + "'; do\nset -- $p\n" + waits("$1", "$2") + "done\n", nobodyDials},
		"one address for both":    {function(connects("$1", "$2", "oslo.example.com:9092", "$3")) + "half " + a + " " + b + " $X\nhalf " + b + " " + a + " $Y\n", "up.sh warning pair-one-bootstrap"},
		"they fit":                {function(connects("$1", "$2", "$2.example.com:9092", "$KEY")) + calls, ""},
		"values that it computes": {function("at=$(address $2)\nread -r key < $2.key\n"+connects("$1", "$2", "$at", "$key")) + calls, ""},
		"a computed prefix":       {function("p=$(name $2)\n"+mirroring("dr", "$p")) + calls, ""},
		"a computed name":         {function("n=$(name $2)\n"+mirroring("$n", "copy.")) + calls, ""},
		"two wait for a third":    {waiting + "half " + a + " " + c + "\nhalf " + b + " " + c + "\n", ""},
		"one call in each branch": {waiting + "if x; then half " + a + " " + b + "; else half " + a + " " + b + "; fi\n", ""},
		"a failback":              {function(oneWay("$1", "$2")) + calls, ""},
		"a deletion between them": {waiting + strings.Replace(calls, "\n", "\nconfluent kafka link delete dr --force --cluster "+a+"\n", 1), ""},
		"it changes its file":     {function(byFile+"sed -i s/INBOUND/OUTBOUND/ link.config\n") + inbound + calls, ""},
		"it has a branch":         {function("if [ $1 = "+a+" ]; then\n"+waits("$1", "$2")+"fi\n") + calls, ""},
		"it may return":           {function("exists $1 && return\n"+waits("$1", "$2")) + calls, ""},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"up.sh": tc.script})
			if got := summary(check(&Linter{}, "up.sh")); got != tc.want {
				t.Errorf("got  %q\nwant %q\n%s", got, tc.want, tc.script)
			}
		})
	}
}

func TestHalvesOfForEach(t *testing.T) {
	const (
		values = `locals {
ids = { oslo = "lkc-oslo01", riga = "lkc-riga01" }
peer = { oslo = "riga", riga = "oslo" }
clusters = { oslo = confluent_kafka_cluster.oslo, riga = confluent_kafka_cluster.riga }
halves = { oslo = { own = "lkc-oslo01", other = "lkc-riga01" }, riga = { own = "lkc-riga01", other = "lkc-oslo01" } }
on = var.on ? toset(["x"]) : toset([])
}
`
		login       = "credentials {\nkey = lookup(var.keys, each.key)\nsecret = lookup(var.secrets, each.key)\n}\n"
		nobodyDials = "a.tf error pair-nobody-dials"
	)
	waiting := func(each, own, other string) string {
		return "resource \"confluent_cluster_link\" \"half\" {\nfor_each = " + each + "\nlink_name = \"dr\"\nlink_mode = \"BIDIRECTIONAL\"\nconnection_mode = \"INBOUND\"\n" +
			"local_kafka_cluster {\nid = " + own + "\nrest_endpoint = var.rest[each.key]\n" + login + "}\n" +
			"remote_kafka_cluster {\nid = " + other + "\nbootstrap_endpoint = lookup(var.brokers, each.key)\n}\n}\n"
	}
	both := waiting("local.halves", "each.value.own", "each.value.other")
	connecting := strings.NewReplacer("INBOUND", "OUTBOUND", "brokers, each.key)\n", "brokers, each.key)\n"+login).Replace(both)
	asOneWay := strings.NewReplacer("BIDIRECTIONAL", "DESTINATION", "local_kafka", "destination_kafka", "remote_kafka", "source_kafka").Replace
	twice := func(first, second string) string {
		const own, other = `"lkc-oslo01"`, `"lkc-riga01"`
		return asOneWay(waiting(first, own, other) + strings.Replace(waiting(second, own, other), "half", "other", 1))
	}

	for name, tc := range map[string]struct{ text, want string }{
		"a map of objects":     {both, nobodyDials},
		"a set and indexes":    {waiting(`toset(["oslo", "riga"])`, "local.ids[each.key]", "local.ids[local.peer[each.value]]"), nobodyDials},
		"resources by a local": {waiting("local.peer", "local.clusters[each.key].id", "local.clusters[each.value].id"), nobodyDials},
		"resources by index":   {waiting("local.peer", "confluent_kafka_cluster.all[each.key].id", "confluent_kafka_cluster.all[each.value].id"), nobodyDials},
		"both connect":         {connecting, ""},
		"a computed prefix":    {strings.Replace(connecting, "link_name", "config = { \"cluster.link.prefix\" = upper(each.key) }\nlink_name", 1), ""},
		"computed names of one-way links": {
			asOneWay(strings.Replace(connecting, `"dr"`, "upper(each.key)", 1)), "",
		},
		"two wait for a third": {waiting("local.ids", "each.value", `"lkc-bern01"`), ""},
		"an unknown map":       {waiting("var.halves", "each.value.own", "each.value.other"), ""},

		"two resources":             {twice(`toset(["x"])`, `toset(["x"])`), "a.tf warning link-created-twice"},
		"exclusive conditions":      {twice(`var.on ? toset(["x"]) : toset([])`, `var.on ? toset([]) : toset(["x"])`), ""},
		"conditions in other forms": {twice("local.on", `toset(var.on ? [] : ["x"])`), ""},
		"filters":                   {twice("{ for k, v in var.all : k => v if v.on }", "{ for k, v in var.all : k => v if !v.on }"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"a.tf": values + tc.text})
			if got := summary(check(&Linter{}, ".")); got != tc.want {
				t.Errorf("got  %q\nwant %q\n%s", got, tc.want, tc.text)
			}
		})
	}
}

func TestVariableChangesBetweenHalves(t *testing.T) {
	const mixed = "up.sh warning clusters-mixed ×2"
	for between, want := range map[string]string{
		"read -r KEY SECRET < oslo.key":        "",
		"IFS=: read -r -p Key KEY SECRET":      "",
		"read -ra KEY":                         "",
		"printf -v KEY %s \"$OSLO\"":           "",
		"mapfile -t KEY < oslo.key":            "",
		"getopts k: KEY":                       "",
		"export SECRET KEY=$OSLO":              "",
		"export $(cat oslo.env)":               "",
		"declare \"$name=$value\"":             "",
		"eval \"$(keys oslo)\"":                "",
		"read -r -p KEY ANSWER":                mixed,
		"printf -v OTHER %s KEY":               mixed,
		"export KEY OTHER=\"$(cat oslo.key)\"": mixed,
	} {
		t.Run(between, func(t *testing.T) {
			inFolder(t, map[string]string{"up.sh": connects("lkc-oslo01", "lkc-riga01", "riga.example.com:9092", "$KEY") + between + "\n" +
				connects("lkc-riga01", "lkc-oslo01", "oslo.example.com:9092", "$KEY")})
			if got := summary(check(&Linter{}, ".")); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}

	for between, want := range map[string]string{"shift": "", "set -- $REST": "", "set -e": "up.sh warning link-created-twice"} {
		t.Run(between, func(t *testing.T) {
			inFolder(t, map[string]string{"up.sh": oneWay("$1", "lkc-oslo01") + between + "\n" + oneWay("$1", "lkc-oslo01")})
			if got := summary(check(&Linter{}, ".")); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestOnePathInSeveralPlaces(t *testing.T) {
	const create = " kafka-cluster-links --bootstrap-server localhost:9092 --create --link dr --config-file /tmp/link.properties\n"
	for name, tc := range map[string]struct{ write, run string }{
		"namespaces":       {"kubectl cp SIDE.txt SIDE/kafka-0:/tmp/link.properties", "kubectl -n SIDE exec kafka-0 --"},
		"a flag behind":    {"kubectl cp SIDE.txt kafka-0:/tmp/link.properties -n SIDE", "kubectl exec --namespace=SIDE kafka-0 --"},
		"contexts":         {"kubectl --context=SIDE cp SIDE.txt kafka-0:/tmp/link.properties", "kubectl --context=SIDE exec kafka-0 --"},
		"configs":          {"KUBECONFIG=SIDE kubectl cp SIDE.txt kafka-0:/tmp/link.properties", "KUBECONFIG=SIDE kubectl exec kafka-0 --"},
		"pods":             {"kubectl exec -i SIDE-0 -- tee /tmp/link.properties < SIDE.txt", "kubectl exec SIDE-0 --"},
		"containers":       {"docker cp SIDE.txt SIDE:/tmp/link.properties", "docker exec SIDE"},
		"hosts":            {"scp SIDE.txt admin@SIDE:/tmp/link.properties", "ssh admin@SIDE"},
		"a shell in there": {"docker exec -i SIDE sh -c 'cat > /tmp/link.properties' < SIDE.txt", "docker exec SIDE"},
	} {
		t.Run(name, func(t *testing.T) {
			onBoth := func(line string) string {
				return strings.ReplaceAll(line, "SIDE", "oslo") + strings.ReplaceAll(line, "SIDE", "riga")
			}
			inFolder(t, map[string]string{
				"up.sh":    onBoth(tc.write+"\n") + onBoth(tc.run+create),
				"oslo.txt": "link.mode=BIDIRECTIONAL\nbootstrap.servers=riga.example.com:9092\n",
				"riga.txt": "link.mode=BIDIRECTIONAL\nbootstrap.servers=oslo.example.com:9092\n",
			})
			list := check(&Linter{}, "up.sh")
			first, _ := list[0].Item.Request.Value("bootstrap.servers")
			second, _ := list[1].Item.Request.Value("bootstrap.servers")
			if got := summary(list); got != "" || first != "riga.example.com:9092" || second != "oslo.example.com:9092" {
				t.Errorf("the halves connect to %q and %q, with the problems %q", first, second, got)
			}
		})
	}

	t.Run("a place that has no copy", func(t *testing.T) {
		inFolder(t, map[string]string{
			"up.sh":    "scp oslo.txt oslo:/tmp/link.properties\nscp riga.txt riga:/tmp/link.properties\nssh $HOST" + create,
			"oslo.txt": "bootstrap.servers=riga.example.com:9092\n", "riga.txt": "bootstrap.servers=oslo.example.com:9092\n",
		})
		if got := check(&Linter{}, "up.sh")[0].Item.Unknown(); got != "*" {
			t.Errorf("the unknown configs are %q, want all", got)
		}
	})
}
