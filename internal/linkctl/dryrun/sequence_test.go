package dryrun_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// sequence is a script, and for each of its problems the beginning of "line severity code: message hint".
// Three dots in that stand for any text.
type sequence struct {
	name     string
	commands []string
	want     []string
}

func (s sequence) check(t *testing.T) {
	t.Helper()
	f := reader.ReadFile("file", []byte(strings.Join(s.commands, "\n")), reader.CLI)
	var got []string
	for _, p := range dryrun.Check(f, link.Edition{}) {
		line, _ := f.Position(p.Offset)
		got = append(got, fmt.Sprintf("%d %s %s: %s %s", line, p.Severity, p.Code, p.Message, p.Hint))
	}

	matches := func(got, want string) bool {
		begin, later, _ := strings.Cut(want, "...")
		return strings.HasPrefix(got, begin) && strings.Contains(got, later)
	}
	if !slices.EqualFunc(got, s.want, matches) {
		t.Errorf("%s:\n\t%s\nwant\n\t%s", s.name, strings.Join(got, "\n\t"), strings.Join(s.want, "\n\t"))
	}
}

// What a command may have changed under another name is unknown afterwards, and nothing else is.
func TestWhatStaysKnown(t *testing.T) {
	const (
		on      = " --cluster lkc-b"
		west    = on + " --link west"
		create  = "confluent kafka link create west --source-cluster lkc-a --source-bootstrap-server a.example.com:9092" + on
		mirror  = "confluent kafka mirror create orders" + west
		look    = "confluent kafka mirror list" + west
		promote = "confluent kafka mirror promote orders" + west
		restore = "confluent kafka mirror truncate-and-restore orders" + west
		count   = "confluent kafka mirror truncate-and-restore users --dry-run" + west
		remove  = "confluent kafka link delete west" + on
		refused = "warning operation-refused-in-state"
		again   = "mirror-over-stopped-topic"
	)
	for _, s := range []sequence{
		{"the hint names the verbs that work", []string{count, mirror, restore}, []string{"3 " + refused + "...Remove the verb, or wait until the topic has a status that allows it. Possible in this status: promote, failover, pause"}},
		{"another topic", []string{count, mirror, "confluent kafka mirror pause prices" + west, restore}, []string{"4 " + refused}},
		{"a topic in a variable", []string{count, mirror, `confluent kafka mirror pause "$T"` + west, restore}, nil},
		{"a pattern", []string{count, mirror, `curl -X POST https://h/kafka/v3/clusters/lkc-b/links/west/mirrors:pause -d '{"mirror_topic_name_pattern":"o.*"}'`, restore}, nil},
		{"a stray argument", []string{count, mirror, "confluent kafka link describe west east" + on, restore}, []string{"3 warning stray-argument"}},
		{"a deleted topic in a variable", []string{mirror, look, promote, `confluent kafka topic delete "$T"` + on, mirror}, nil},
		{"another deleted topic", []string{mirror, look, promote, "confluent kafka topic delete prices" + on, mirror}, []string{"5 warning " + again}},
		{"a deleted link in a variable", []string{create, `confluent kafka link delete "$L"` + on, create}, nil},
		{"a deleted link of another cluster", []string{create, `confluent kafka link delete "$L" --cluster lkc-z`, create}, []string{"3 warning link-created-twice"}},
		{"the link of a paused topic", []string{mirror, "confluent kafka mirror pause orders" + west, "confluent kafka mirror create orders --link east" + on}, []string{"3 warning mirror-of-two-links"}},
		{"a deleted link of a promoted topic", []string{look, promote, remove, "confluent kafka mirror create orders --link east" + on}, []string{"4 warning " + again}},
		{"a verb may end an old link", []string{create, look, "confluent kafka mirror promote orders --link legacy" + on}, nil},
		{"a deletion may end an old link", []string{create, "confluent kafka link delete legacy" + on}, nil},
	} {
		s.check(t)
	}
}

// A request for the wrong cluster is told what that cluster is to the link.
func TestRequestsOnTheSource(t *testing.T) {
	const (
		create  = "confluent kafka link create west --cluster lkc-b"
		oneWay  = create + " --source-cluster lkc-a --source-bootstrap-server a.example.com:9092"
		both    = create + " --remote-cluster lkc-a --remote-bootstrap-server a.example.com:9092 --config link.mode=BIDIRECTIONAL"
		mirror  = "confluent kafka mirror create orders --link west --cluster lkc-a"
		unknown = "2 warning operation-on-unknown-link..."
	)
	between := func(local, remote string) string {
		return "kafka-cluster-links --create --link west --bootstrap-server " + local + " --config bootstrap.servers=" + remote
	}
	mirrorOn := func(address string) string {
		return "kafka-mirrors --create --mirror-topic orders --link west --bootstrap-server " + address
	}
	for _, s := range []sequence{
		{"one way", []string{oneWay, mirror}, []string{unknown + "that cluster is the source of the link"}},
		{"bidirectional", []string{both, mirror}, []string{unknown + "only the other cluster gets its half"}},
		{"another listener", []string{between("b:9092", "a:9071"), mirrorOn("a:9092")}, []string{unknown + "that cluster is the source"}},
		{"another port of this computer", []string{between("b:9092", "localhost:9071"), mirrorOn("localhost:9092")}, nil},
		{"a host in a variable", []string{between("b:9092", "$HOST:9071"), mirrorOn("$HOST:9092")}, nil},
		{"the ends of a link differ, although their names are alike", []string{
			between("kafka-1:9092", "kafka-2:9092"), mirrorOn("kafka-1:9092"), "kafka-topics --delete --topic orders --bootstrap-server kafka-2:9092",
			"kafka-mirrors --create --mirror-topic orders --link east --bootstrap-server kafka-1:9092",
		}, []string{"4 warning mirror-of-two-links", "4 warning operation-on-unknown-link"}},
		{"the same for a request to the destination", []string{
			between("kafka-1:9092", "kafka-2:9092"), "kafka-mirrors --create --mirror-topic orders --link east --bootstrap-server kafka-2:9092",
			"kafka-topics --delete --topic orders --bootstrap-server kafka-1:9092",
			"kafka-mirrors --create --mirror-topic orders --link north --bootstrap-server kafka-2:9092",
		}, []string{"4 warning mirror-of-two-links"}},
	} {
		s.check(t)
	}
}

// A half that connects needs its INBOUND half, unless the link is deleted between the two.
func TestOrderOfHalves(t *testing.T) {
	const (
		create   = "confluent kafka link create west --config link.mode=BIDIRECTIONAL"
		outbound = create + " --cluster lkc-a --remote-cluster lkc-b --remote-bootstrap-server b.example.com:9092"
		inbound  = create + ",connection.mode=INBOUND --cluster lkc-b --remote-cluster lkc-a"
		remove   = "confluent kafka link delete west --cluster "
		wrong    = " warning halves-in-wrong-order"
	)
	for _, s := range []sequence{
		{"a look between them", []string{outbound, "confluent kafka link describe west --cluster lkc-a", inbound}, []string{"1" + wrong}},
		{"a deletion between them", []string{outbound, remove + "lkc-a", inbound}, nil},
		{"an INBOUND half that was deleted", []string{inbound, remove + "lkc-b", outbound}, nil},
		{"only the next INBOUND half counts", []string{outbound, inbound, remove + "lkc-b", inbound}, []string{"1" + wrong}},
	} {
		s.check(t)
	}
}

// A change of configs is known afterwards only if it certainly is about the link.
func TestChangedConfigs(t *testing.T) {
	const create = "confluent kafka link create west --cluster lkc-b --source-cluster lkc-a --source-bootstrap-server a.example.com:9092"
	update := func(cluster, config string) string {
		return "confluent kafka link configuration update west --cluster " + cluster + " --config " + config
	}
	const enable, disable = "acl.sync.enable=true", "acl.sync.enable=false"
	for _, s := range []sequence{
		{"after a certain change", []string{create, update("lkc-b", disable), update("lkc-b", enable)}, []string{"3 warning sync-without-filter"}},
		{"after a change on an unknown cluster", []string{create, update(`"$C"`, disable), update("lkc-b", enable)}, nil},
	} {
		s.check(t)
	}
}

func TestCommandsOfKafkaMirrors(t *testing.T) {
	const tool = "kafka-cluster-mirrors.sh --bootstrap-server b:9092 --mirror "
	do := func(action, topics string) string { return tool + "dr " + action + " --topics " + topics }
	const (
		describe = tool + "dr --describe"
		early    = "info kafka-mirror-needs-state...until the earlier --start has finished"
		refused  = "error kafka-mirror-refused-in-state"
	)
	for _, s := range []sequence{
		{"a stop at once", []string{do("--start", "a"), do("--stop", "a")}, []string{"2 " + early}},
		{"a pause at once", []string{do("--start", "a"), do("--pause", "a")}, []string{"2 " + early}},
		{"a stop after a look", []string{do("--start", "a"), describe, do("--stop", "a")}, nil},
		{"a stop of another topic", []string{do("--start", "a"), do("--stop", "b")}, nil},
		{"a pause of a stopped topic", []string{do("--stop", "a"), do("--start", "b"), do("--pause", "a")}, []string{"3 " + refused}},
		{"a start by a pattern", []string{do("--stop", "a"), do("--start", "'a.*'"), describe, do("--pause", "a")}, nil},
		{"a start in another mirror", []string{do("--stop", "a"), tool + "up --start --topics a", do("--pause", "a")}, []string{"3 " + refused}},
		{"only a new name is checked", []string{tool + "'d r' --describe"}, nil},
		{"a wrong new name", []string{tool + "'d r' --create"}, []string{"1 error kafka-mirror-command", "1 error kafka-mirror-name"}},
	} {
		s.check(t)
	}
}

// No lag shows how many records a restore deletes.
func TestOnlyADryRunCountsBeforeARestore(t *testing.T) {
	const (
		west    = " --link west --cluster lkc-b"
		restore = "confluent kafka mirror truncate-and-restore orders" + west
		warning = "2 warning operation-without-a-look: truncate-and-restore can't be undone, and no dry run...Run the verb with --dry-run"
	)
	for _, s := range []sequence{
		{"a list", []string{"confluent kafka mirror list" + west, restore}, []string{warning}},
		{"a description", []string{"confluent kafka mirror describe orders" + west, restore}, []string{warning}},
		{"the dry run of another verb", []string{"confluent kafka mirror promote users --dry-run" + west, restore}, []string{warning}},
		{"a dry run after it", []string{"true", restore, restore + " --dry-run"}, []string{warning}},
		{"its dry run", []string{restore + " --dry-run", restore, "confluent kafka mirror failover payments" + west}, nil},
		{"its dry run by curl", []string{
			`curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-b/links/west/mirrors:truncate-and-restore?validate_only=true' -d '{"mirror_topic_names":["orders"]}'`, restore,
		}, nil},
	} {
		s.check(t)
	}
}
