package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/link"
)

// plannedHalf returns the values of a link's resource on a cluster. The blocks of other modes are empty, as in a state.
func plannedHalf(mode, name, cluster, other string) string {
	const credentials = `"credentials":[{"key":"K","secret":"S"}]`
	own := fmt.Sprintf(`[{"id":%q,"rest_endpoint":"https://own.example.com:443",%s}]`, cluster, credentials)
	far := fmt.Sprintf(`[{"id":%q,"bootstrap_endpoint":"other.example.com:9092",%s}]`, other, credentials)
	blocks := map[string][]any{"DESTINATION": {far, own, "[]", "[]"}, "SOURCE": {own, far, "[]", "[]"}, "BIDIRECTIONAL": {"[]", "[]", own, far}}
	return fmt.Sprintf(`{"link_name":%q,"link_mode":%q,"connection_mode":"OUTBOUND","config":{},`, name, mode) +
		fmt.Sprintf(`"source_kafka_cluster":%s,"destination_kafka_cluster":%s,"local_kafka_cluster":%s,"remote_kafka_cluster":%s}`, blocks[mode]...)
}

// plannedLink returns the values of a link that copies from lkc-east.
func plannedLink(name, cluster string) string {
	return plannedHalf("DESTINATION", name, cluster, "lkc-east")
}

// plannedTopic returns the values of a mirror topic of the link dr.
func plannedTopic(name, source, cluster, status string) string {
	return fmt.Sprintf(`{"mirror_topic_name":%q,"source_kafka_topic":[{"topic_name":%q}],"cluster_link":[{"link_name":"dr"}],"kafka_cluster":[{"id":%q}],"status":%q}`,
		name, source, cluster, status)
}

// plannedChange returns an entry of resource_changes. The actions are separated by commas.
func plannedChange(actions, before, after string) string {
	kind := "confluent_cluster_link"
	if strings.Contains(before+after, "source_kafka_topic") {
		kind = "confluent_kafka_mirror_topic"
	}
	return fmt.Sprintf(`{"address":"module.m[0].%s.r[\"%s\"]","mode":"managed","type":%[1]q,"change":{"actions":["%[3]s"],"before":%s,"after":%s}}`,
		kind, actions, strings.ReplaceAll(actions, ",", `","`), cmp.Or(before, "null"), cmp.Or(after, "null"))
}

func terraformPlan(changes ...string) string {
	return `{"format_version":"1.2","resource_changes":[` + strings.Join(changes, ",") + `]}`
}

// writeListing returns a file that lists the links dr and old, and two topics of dr. It does not name its cluster.
func writeListing(t *testing.T) string {
	t.Helper()
	const listed = `[{"link_name":"dr","source_cluster":"lkc-east","state":"ACTIVE"},{"link_name":"old","source_cluster":"lkc-east","state":"ACTIVE"}]
[{"link_name":"dr","mirror_topic_name":"orders","source_topic_name":"orders","mirror_status":"ACTIVE"},
 {"link_name":"dr","mirror_topic_name":"audit","source_topic_name":"audit","mirror_status":"STOPPED"}]`
	file := filepath.Join(t.TempDir(), "now.json")
	if err := os.WriteFile(file, []byte(listed), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// deletionsAndRemarks returns the findings wanted-not-applied and listed-not-wanted in the JSON output.
func deletionsAndRemarks(t *testing.T, output string) (list []string) {
	t.Helper()
	var printed struct{ Findings []doctor.Finding }
	if err := json.Unmarshal([]byte(output), &printed); err != nil {
		t.Fatalf("%v in\n%s", err, output)
	}
	for _, f := range printed.Findings {
		subject := strings.TrimSuffix(f.Link+"/"+f.Topic, "/")
		switch f.Code {
		case "wanted-not-applied":
			list = append(list, subject+": "+strings.TrimPrefix(f.Text, "Terraform's plan "))
		case "listed-not-wanted":
			list = append(list, subject+" stays")
		}
	}
	return list
}

func TestPlannedDeletions(t *testing.T) {
	const (
		west, north = "lkc-west", "lkc-north"
		here        = "--cluster " + west

		deleted       = ": deletes the link: its mirror topics stop"
		replaced      = ": deletes and replaces the link: its mirror topics stop"
		sourceDeleted = ": deletes the link: without this SOURCE half, the mirror topics on the other cluster get no records"
		topicDeleted  = ": deletes the mirror topic: its records are deleted too"
		topicReplaced = ": deletes and replaces the mirror topic: its records are deleted too"
		wasStopped    = " the topic: it was promoted or failed over, so its newer records exist nowhere else"
		mayBeHere     = " the link on cluster lkc-west, which may be the listed one: its mirror topics stop"
	)
	var (
		dr, old  = plannedLink("dr", west), plannedLink("old", west)
		orders   = plannedTopic("orders", "orders", west, "ACTIVE")
		audit    = plannedTopic("audit", "audit", west, "STOPPED")
		prefixed = plannedTopic("east.sales", "sales", west, "ACTIVE")

		change     = plannedChange
		remove     = func(values string) string { return change("delete", values, "") }
		keep       = func(values string) string { return change("no-op", values, values) }
		withMember = func(member, resource string) string { return "{" + member + "," + resource[1:] }
		withDR     = func(changes ...string) string { return terraformPlan(append(changes, keep(dr))...) }

		unnamed = strings.Replace(change("delete,create", old, plannedLink("late", west)), `"after":{"link_name":"late",`, `"after_unknown":{"link_name":true},"after":{`, 1)
	)
	listing := writeListing(t)

	for _, c := range []struct {
		name, plan, flags string
		want              []string
		wantCode          int
	}{
		{"a link", withDR(remove(old)), here, []string{"old" + deleted}, 0},
		{"the last link", terraformPlan(remove(old)), here, []string{"old" + deleted, "dr stays"}, 0},
		{"everything", terraformPlan(remove(dr), remove(old), remove(orders)), here, []string{"dr" + deleted, "old" + deleted, "dr/orders" + topicDeleted}, 0},
		{"a long plan", withDR(remove(old)) + strings.Repeat(" ", link.MaxBytes), here, []string{"old" + deleted}, 0},
		{"a link that is not listed", withDR(remove(plannedLink("gone", west))), here, []string{"gone" + deleted, "old stays"}, 0},
		{"replaced", terraformPlan(change("delete,create", dr, dr)), here, []string{"dr" + replaced, "old stays"}, 0},
		{"renamed", terraformPlan(change("delete,create", old, plannedLink("new", west))), here, []string{"old" + replaced, "dr stays"}, 0},
		{"created before it is deleted", withDR(change("create,delete", old, plannedLink("new", west))), here, []string{"old" + replaced}, 0},
		{"an unknown new name", withDR(unnamed), here, []string{"old" + replaced}, 0},
		{"another key of a for_each", withDR(remove(old), change("create", "", old)), here, []string{"old" + deleted}, 0},
		{"deposed objects", withDR(withMember(`"deposed":"0a"`, remove(old)), withMember(`"deposed":"0b"`, remove(old))), here, []string{"old" + deleted}, 0},

		{"forgotten", withDR(change("forget", old, "")), here, []string{"old stays"}, 0},
		{"everything forgotten", terraformPlan(change("forget", dr, ""), change("forget", orders, "")), here, nil, 0},
		{"only a forgotten topic", terraformPlan(change("forget", audit, "")), here, nil, 0},
		{"forgotten and created", withDR(change("create,forget", old, plannedLink("new", west))), here, []string{"old stays"}, 0},
		{"another address", withDR(withMember(`"previous_address":"confluent_cluster_link.r"`, keep(old))), here, nil, 0},
		{"drift", withMember(`"resource_drift":[`+remove(old)+`]`, withDR()), here, []string{"old stays"}, 0},

		{"the same name on another cluster", withDR(remove(plannedLink("old", north))), here, []string{"old stays"}, 0},
		{"replaced on another cluster", withDR(change("delete,create", plannedLink("dr", north), plannedLink("dr", north))), here, []string{"old stays"}, 0},
		{"moved away", withDR(change("delete,create", old, plannedLink("old", north))), here, []string{"old" + replaced}, 0},
		{"moved here", withDR(change("delete,create", plannedLink("old", north), old)), here, nil, 0},
		{"the other half", withDR(remove(plannedHalf("SOURCE", "old", "lkc-east", west))), here, []string{"old stays"}, 0},
		{"a source's half", withDR(remove(plannedHalf("SOURCE", "up", west, north))), here, []string{"up" + sourceDeleted, "old stays"}, 0},
		{"a bidirectional half", withDR(remove(plannedHalf("BIDIRECTIONAL", "old", west, "lkc-east"))), here, []string{"old" + deleted}, 0},
		{"the other bidirectional half", withDR(remove(plannedHalf("BIDIRECTIONAL", "old", "lkc-east", west))), here, []string{"old stays"}, 0},

		{"no id", withDR(remove(old)), "", []string{"old: deletes" + mayBeHere}, 0},
		{"no id, moved away", terraformPlan(change("delete,create", old, plannedLink("old", north))), "", []string{"old: deletes and replaces" + mayBeHere, "dr stays"}, 0},
		{"no id, the other half", withDR(remove(plannedHalf("SOURCE", "old", "lkc-east", west))), "", []string{"old stays"}, 0},
		{"no id, another source", withDR(remove(plannedHalf("DESTINATION", "old", north, "lkc-south"))), "", []string{"old stays"}, 0},
		{"no id, an unlisted link elsewhere", withDR(remove(plannedLink("gone", north))), "", []string{"old stays"}, 0},
		{"another source is still an error", withDR(change("delete,create", old, plannedHalf("DESTINATION", "old", west, north))), here, []string{"old" + replaced}, 1},

		{"a topic", withDR(remove(orders)), here, []string{"dr/orders" + topicDeleted, "old stays"}, 0},
		{"only a topic", terraformPlan(remove(orders)), here, []string{"dr/orders" + topicDeleted}, 0},
		{"a topic without its own name", terraformPlan(remove(plannedTopic("", "orders", west, "ACTIVE"))), here, []string{"dr/orders" + topicDeleted}, 0},
		{"a renamed topic", terraformPlan(change("create,delete", orders, plannedTopic("east.orders", "orders", west, "ACTIVE"))), here, []string{"dr/orders" + topicReplaced}, 0},
		{"another topic at the same index", terraformPlan(change("create,delete", orders, prefixed)), here, []string{"dr/orders" + topicDeleted}, 0},
		{"a stopped topic", terraformPlan(remove(audit)), here, []string{"dr/audit: deletes" + wasStopped}, 0},
		{"a stopped topic is replaced", terraformPlan(change("delete,create", audit, plannedTopic("audit", "audit", west, "ACTIVE"))), here, []string{"dr/audit: deletes and replaces" + wasStopped}, 0},
		{"a topic of another cluster", withDR(remove(plannedTopic("orders", "orders", north, "ACTIVE"))), here, []string{"old stays"}, 0},
		{"a forgotten topic", withDR(change("forget", orders, "")), here, []string{"old stays"}, 0},

		{"a selected link", withDR(remove(old), remove(orders)), here + " --link old", []string{"old" + deleted}, 0},
		{"a selected topic", withDR(remove(old), remove(orders), remove(audit)), here + " --link dr --topic orders", []string{"dr/orders" + topicDeleted}, 0},
		{"a pattern for an unlisted topic", terraformPlan(remove(prefixed)), here + " --topic *s", []string{"dr/east.sales" + topicDeleted}, 0},
		{"the name in the definition", terraformPlan(change("delete,create", prefixed, plannedTopic("", "sales", west, "ACTIVE"))), here + " --topic sales", []string{"dr/east.sales" + topicReplaced}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			flags := append(strings.Fields(c.flags), "--format", "json", listing)
			code, stdout, stderr := callWith(c.plan, append([]string{"plan", "--to", "-"}, flags...)...)
			if got := deletionsAndRemarks(t, stdout); code != c.wantCode || !slices.Equal(got, c.want) {
				t.Errorf("plan: exit code %d with %q, want %d with %q\n%s%s", code, got, c.wantCode, c.want, stdout, stderr)
			}

			if strings.Contains(c.flags, "--link") || strings.Contains(c.flags, "--topic") { // doctor has no such flags
				return
			}
			_, stdout, _ = callWith(c.plan, append([]string{"doctor", "--wanted", "-"}, flags...)...)
			if got := deletionsAndRemarks(t, stdout); !slices.Equal(got, c.want) {
				t.Errorf("doctor: %q, want %q", got, c.want)
			}
		})
	}
}

// The hint of plan-deletes-stopped-topic leads to such a plan.
func TestCheckAcceptsAPlanThatOnlyForgets(t *testing.T) {
	plan := terraformPlan(plannedChange("forget", plannedTopic("audit", "audit", "lkc-west", "STOPPED"), ""))
	if code, stdout, stderr := callWith(plan, "check", "-"); code != exitOK {
		t.Errorf("exit code %d, want 0:\n%s%s", code, stdout, stderr)
	}
}

func TestEachOutputNamesAPlannedDeletion(t *testing.T) {
	const warning = "link old: Terraform's plan deletes the link"
	removal := plannedChange("delete", plannedLink("old", "lkc-west"), "")
	creation := plannedChange("create", "", plannedLink("new", "lkc-west"))
	listing := writeListing(t)

	for _, c := range []struct{ name, plan, command, want string }{
		{"plan", terraformPlan(removal), "plan --to -", "linkctl: " + warning},
		{"doctor", terraformPlan(removal), "doctor --wanted -", "warning: " + warning},
		{"a script without steps", terraformPlan(removal), "plan --format commands --to -", "# WARNING: " + warning},
		{"a script with steps", terraformPlan(removal, creation), "plan --format commands --to -", "# WARNING: " + warning},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, stdout, stderr := callWith(c.plan, append(strings.Fields(c.command), "--cluster", "lkc-west", listing)...)
			if output := stdout + stderr; code != exitOK || !strings.Contains(output, c.want) || strings.Contains(output, "LEFT OUT") {
				t.Errorf("exit code %d, want 0 with %q and nothing left out:\n%s", code, c.want, output)
			}
		})
	}
}

func TestTheConfigsOfAReplacedLinkDoNotStay(t *testing.T) {
	const configs = `{"kind":"KafkaLinkConfigDataList","data":[{"kind":"KafkaLinkConfigData","cluster_id":"lkc-west","link_name":"dr",` +
		`"name":"acl.sync.ms","value":"7000","source":"DYNAMIC_CLUSTER_LINK_CONFIG"}]}`
	file := filepath.Join(t.TempDir(), "dr.json")
	if err := os.WriteFile(file, []byte(configs), 0o600); err != nil {
		t.Fatal(err)
	}

	dr := plannedLink("dr", "lkc-west")
	for actions, wantStays := range map[string]bool{"no-op": true, "delete,create": false} {
		_, _, notes := callWith(terraformPlan(plannedChange(actions, dr, dr)), "plan", "--to", "-", writeListing(t), file)
		if stays := strings.Contains(notes, "stay as they are: acl.sync.ms"); stays != wantStays {
			t.Errorf("%s: the config stays: %v, want %v\n%s", actions, stays, wantStays, notes)
		}
	}
}
