package reader

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// told is an operation in a few words: cluster/link, what, and each topic or
// config with its place.
func told(f *File, o *Operation) string {
	var b strings.Builder
	place := func(at link.Offset) string {
		line, column := f.Position(at)
		return fmt.Sprintf("%d:%d", line, column)
	}
	fmt.Fprintf(&b, "%s/%s@%s %s", o.LocalCluster, o.Link, place(o.Offset(LinkPointer)), o.Name)
	for _, t := range o.Names() {
		fmt.Fprintf(&b, " %s@%s", t.Name, place(t.Offset))
	}
	if o.CreateMirror != nil && o.CreateMirror.MirrorTopicName != "" && o.CreateMirror.SourceTopicName != "" {
		fmt.Fprintf(&b, " of %s", o.CreateMirror.SourceTopicName)
	}
	if o.AlterMirrors != nil && o.AlterMirrors.Pattern != "" {
		fmt.Fprintf(&b, " like %s", o.AlterMirrors.Pattern)
	}
	for i := range o.Changes {
		c := &o.Changes[i]
		fmt.Fprintf(&b, " %s=%s@%s", c.Name, c.Value.Reveal(), place(c.NameOffset))
		if c.Null {
			b.WriteString(" null")
		}
		if c.Operation == "DELETE" {
			b.WriteString(" DELETE")
		}
	}
	if o.Before != "" {
		fmt.Fprintf(&b, " before %s", o.Before)
	}
	if o.ValidateOnly {
		b.WriteString(" only-validate")
	}
	if o.Force {
		b.WriteString(" force")
	}
	for _, f := range o.Findings {
		fmt.Fprintf(&b, " !%s", f.Code)
	}
	return b.String()
}

// What each tool's command does, by its help and the API's table of routes.
func TestOperations(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		format     Format
		want       []string
	}{
		{"mirror create", "confluent kafka mirror create orders --link west --cluster lkc-1", "cli", []string{"lkc-1/west@1:45 createKafkaMirrorTopic orders@1:31"}},
		{"mirror create, named", "confluent kafka mirror create w.orders --link west --source-topic orders", "cli", []string{"/west@1:47 createKafkaMirrorTopic w.orders@1:31 of orders"}},
		{"promote", "confluent kafka mirror promote a b --link west --dry-run", "cli", []string{"/west@1:43 promote a@1:32 b@1:34 only-validate"}},
		{"failover", "ccloud kafka mirror failover a --link west", "cli", []string{"/west@1:39 failover a@1:30"}},
		{"reverse", "confluent kafka mirror reverse-and-start a --link west", "cli", []string{"/west@1:51 reverse-and-start-mirror a@1:42"}},
		{"reverse, paused", "confluent kafka mirror reverse-and-pause a --link west", "cli", []string{"/west@1:51 reverse-and-pause-mirror a@1:42"}},
		{"restore", "confluent kafka mirror truncate-and-restore a --link west", "cli", []string{"/west@1:54 truncate-and-restore a@1:45"}},
		{"describe", "confluent kafka mirror describe a --link west", "cli", []string{"/west@1:42 readKafkaMirrorTopic a@1:33"}},
		{"update", "confluent kafka link configuration update west --config acl.sync.ms=6000,acl.sync.enable=true", "cli", []string{"/west@1:43 updateKafkaLinkConfigBatch acl.sync.ms=6000@1:57 acl.sync.enable=true@1:74"}},
		{"delete", "confluent kafka link delete west south --force", "cli", []string{"/west@1:29 deleteKafkaLink", "/south@1:34 deleteKafkaLink"}},
		{"no such flag", "confluent kafka mirror pause a --lnk west", "cli", []string{"/@0:0 pause a@1:30 !stray-argument"}},
		{"no such command", "confluent kafka link promot west; confluent kafka mirror frob a", "cli", []string{"/@0:0  !stray-argument", "/@0:0  !stray-argument"}},
		{"commands without one", "confluent kafka link configuration; confluent kafka link task", "cli", nil},
		{"configs read", "confluent kafka link configuration list west; confluent kafka link task list west", "cli", []string{"/west@1:41 listKafkaLinkConfigs", "/west@1:78 getKafkaLink"}},
		{"no such path", "curl -X POST https://h/kafka/v3/clusters/c/links/L/mirrors:explode; curl https://h/kafka/v3/clusters/c/topics", "cli", []string{"/@0:0  !stray-argument"}},
		{"other commands", "confluent kafka topic list; confluent login; kafka-configs --alter --topic t --add-config retention.ms=1", "cli", nil},

		{"kafka-mirrors create", "kafka-mirrors.sh --create --mirror-topic w.a --source-topic a --link west --bootstrap-server b:9092", "cli", []string{"b:9092/west@1:70 createKafkaMirrorTopic w.a@1:42 of a"}},
		{"kafka-mirrors promote", "kafka-mirrors --promote --topics a,b --bootstrap-server b:9092", "cli", []string{"b:9092/@0:0 promote a@1:34 b@1:36"}},
		{"kafka-mirrors list", "kafka-mirrors --list --bootstrap-server b:9092", "cli", []string{"b:9092/@0:0 listKafkaMirrorTopics"}},
		{"kafka-mirrors unpause", "kafka-mirrors -unpause --topics a --bootstrap-server b:9092", "cli", []string{"b:9092/@0:0 resume a@1:33"}},
		{"kafka-mirrors of a link", "kafka-mirrors --failover --link west --bootstrap-server b:9092", "cli", []string{"b:9092/west@1:33 failover like .*"}},
		{"kafka-mirrors, both", "kafka-mirrors --reverse-and-start --topics a --link west", "cli", []string{"/west@1:53 reverse-and-start-mirror a@1:44 !stray-argument"}},
		{"kafka-mirrors restore", "kafka-mirrors --truncate-and-restore --topics a --link west --include-partition-data", "cli", []string{"/west@1:56 truncate-and-restore a@1:47"}},
		{"old flag", "confluent kafka mirror pause a --link-name west", "cli", []string{"/west@1:44 pause a@1:30 !older-tool"}},
		{"old command", "confluent kafka link update west --config-file f", "cli", []string{"/west@1:29 updateKafkaLinkConfigBatch !older-tool !defined-elsewhere"}},
		{"flag of another command", "confluent kafka mirror pause a --link west --replication-factor 3", "cli", []string{"/west@1:39 pause a@1:30 !stray-argument"}},
		{"kafka-cluster-links alter", "kafka-cluster-links --alter --link west --add-config acl.sync.ms=1000 --delete-config acl.filters --bootstrap-server b:9092", "cli", []string{"b:9092/west@1:36 updateKafkaLinkConfigBatch acl.sync.ms=1000@1:54 acl.filters=@1:87 null DELETE"}},
		{"kafka-cluster-links delete", "kafka-cluster-links --delete --link west --force --bootstrap-server b:9092", "cli", []string{"b:9092/west@1:37 deleteKafkaLink force"}},
		{"kafka-configs", "kafka-configs --alter --cluster-link west --add-config acl.sync.ms=1000 --bootstrap-server b:9092", "cli", []string{"b:9092/west@1:38 updateKafkaLinkConfigBatch acl.sync.ms=1000@1:56"}},

		{"curl list", "curl https://h/kafka/v3/clusters/lkc-1/links", "cli", []string{"lkc-1/@0:0 listKafkaLinks"}},
		{"curl get", "curl 'https://h/kafka/v3/clusters/lkc-1/links/a%20b?include_tasks=true'", "cli", []string{"lkc-1/a b@1:47 getKafkaLink"}},
		{"curl delete", "curl -X DELETE 'https://h/kafka/v3/clusters/lkc-1/links/west?force=true&validate_only=true'", "cli", []string{"lkc-1/west@1:57 deleteKafkaLink only-validate force"}},
		{"curl configs", "curl https://h/kafka/v3/clusters/lkc-1/links/west/configs", "cli", []string{"lkc-1/west@1:46 listKafkaLinkConfigs"}},
		{"curl put", `curl -X PUT https://h/kafka/v3/clusters/lkc-1/links/west/configs/acl.sync.ms -d '{"value":"6000"}'`, "cli", []string{"lkc-1/west@1:53 updateKafkaLinkConfig acl.sync.ms=6000@1:66"}},
		{"curl reset", `curl -X DELETE https://h/kafka/v3/clusters/lkc-1/links/west/configs/acl.sync.ms`, "cli", []string{"lkc-1/west@1:56 deleteKafkaLinkConfig acl.sync.ms=@1:69 null DELETE"}},
		{"curl alter", `curl -X PUT https://h/kafka/v3/clusters/lkc-1/links/west/configs:alter -d '{"data":[{"name":"acl.sync.ms","value":"1"}]}'`, "cli", []string{"lkc-1/west@1:53 updateKafkaLinkConfigBatch acl.sync.ms=1@1:93"}},
		{"curl sends the =", `curl -X PUT https://h/kafka/v3/clusters/lkc-1/links/west/configs:alter -d='{"data":[]}'`, "cli", []string{"lkc-1/west@1:53 updateKafkaLinkConfigBatch !malformed-json"}},
		{"curl alter by POST", `curl -X POST https://h/kafka/v3/clusters/lkc-1/links/west/configs:alter -d '{"data":[]}'`, "cli", []string{"lkc-1/west@1:54 updateKafkaLinkConfigBatch !stray-argument"}},
		{"curl mirror", `curl https://h/kafka/v3/clusters/lkc-1/links/west/mirrors -d '{"source_topic_name":"a"}'`, "cli", []string{"lkc-1/west@1:46 createKafkaMirrorTopic a@1:84"}},
		{"curl mirrors of all", `curl https://h/kafka/v3/clusters/lkc-1/links/-/mirrors?mirror_status=ACTIVE`, "cli", []string{"lkc-1/@0:0 listKafkaMirrorTopics"}},
		{"curl one mirror", `curl https://h/kafka/v3/clusters/lkc-1/links/west/mirrors/a`, "cli", []string{"lkc-1/west@1:46 readKafkaMirrorTopic a@1:59"}},
		{"curl verb", `curl -X POST https://h/kafka/v3/clusters/lkc-1/links/west/mirrors:failover -d '{"mirror_topic_names":["a","b"]}'`, "cli", []string{"lkc-1/west@1:54 failover a@1:103 b@1:107"}},
		{"curl verb by pattern", `curl -X POST https://h/kafka/v3/clusters/lkc-1/links/west/mirrors:pause -d '{"mirror_topic_name_pattern":".*"}'`, "cli", []string{"lkc-1/west@1:54 pause like .*"}},
		{"curl verb, cut off", `curl -X POST https://h/kafka/v3/clusters/lkc-1/links/west/mirrors:pause -d '{"mirror_topic_names":["a"'`, "cli", []string{"lkc-1/west@1:54 pause a@1:100 !malformed-truncated"}},
		{"curl of something else", `curl https://h/kafka/v3/clusters/lkc-1/topics; curl https://h/links`, "cli", nil},
		{"in a container of the tool's name", "docker exec confluent kafka-mirrors --pause --topics a --bootstrap-server b:9092", "cli", []string{"b:9092/@0:0 pause a@1:54"}},
		{"in a shell", `docker exec broker bash -c "kafka-mirrors --pause --topics a --bootstrap-server b:9092"`, "cli", []string{"b:9092/@0:0 pause a@1:60"}},

		{
			"resource", "resource \"confluent_cluster_link\" \"w\" {\n  link_name = \"west\"\n}\nresource \"confluent_kafka_mirror_topic\" \"m\" {\n  source_kafka_topic {\n    topic_name = \"a\"\n  }\n  cluster_link {\n    link_name = confluent_cluster_link.w.link_name\n  }\n  kafka_cluster {\n    id = \"lkc-1\"\n  }\n  status = \"PAUSED\"\n}\n",
			"terraform",
			[]string{"lkc-1/west@9:17 createKafkaMirrorTopic a@6:18", "lkc-1/west@9:17 pause a@14:12 before ACTIVE"},
		},
		{
			"plan with a link to come", `{"resource_changes":[{"address":"m","type":"confluent_kafka_mirror_topic","change":{"before":null,
"after":{"mirror_topic_name":"a","cluster_link":[
{}]},"after_unknown":{"cluster_link":[{"link_name":true}]}}}]}`, "terraform", []string{"/${m.cluster_link[0].link_name}@3:1 createKafkaMirrorTopic a@2:30"},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := ReadFile("file", []byte(tt.text), tt.format)
			var got []string
			for i := range f.Operations {
				got = append(got, told(f, &f.Operations[i]))
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
			}
		})
	}
}

// A plan says how each mirror topic is and how it is to be.
func TestOperationsOfPlan(t *testing.T) {
	for _, tt := range []struct {
		name, change string
		want         []string
	}{
		{"create", `"before":null,"after":{"mirror_topic_name":"a","status":"ACTIVE","cluster_link":[{"link_name":"west"}],"source_kafka_topic":[{"topic_name":"a"}]}`, []string{"createKafkaMirrorTopic"}},
		{"nothing", `"before":{"mirror_topic_name":"a","status":"ACTIVE"},"after":{"mirror_topic_name":"a","status":"ACTIVE"}`, []string{"readKafkaMirrorTopic"}},
		{"pause", `"before":{"mirror_topic_name":"a","status":"ACTIVE"},"after":{"mirror_topic_name":"a","status":"PAUSED"}`, []string{"pause before ACTIVE"}},
		{"resume", `"before":{"mirror_topic_name":"a","status":"PAUSED"},"after":{"mirror_topic_name":"a","status":"ACTIVE"}`, []string{"resume before PAUSED"}},
		{"promote", `"before":{"mirror_topic_name":"a","status":"ACTIVE"},"after":{"mirror_topic_name":"a","status":"PROMOTED"}`, []string{"promote before ACTIVE"}},
		{"again", `"before":{"mirror_topic_name":"a","status":"PROMOTED"},"after":{"mirror_topic_name":"a","status":"FAILED_OVER"}`, []string{"failover before STOPPED"}},
		{"delete", `"before":{"mirror_topic_name":"a","status":"ACTIVE"},"after":null,"after_unknown":{}`, []string{"deleteKafkaTopic"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text := `{"format_version":"1.2","terraform_version":"1.11","resource_changes":[{"type":"confluent_kafka_mirror_topic","change":{` + tt.change + `}}]}`
			f := ReadFile("plan.json", []byte(text), "")
			var got []string
			for i := range f.Operations {
				o := &f.Operations[i]
				s := string(o.Name)
				if o.Before != "" {
					s += " before " + string(o.Before)
				}
				got = append(got, s)
				for _, n := range o.Names() {
					if n.Name != "a" || n.Offset == 0 {
						t.Errorf("names %+v", n)
					}
				}
			}
			if !slices.Equal(got, tt.want) || len(f.Items) != 0 {
				t.Errorf("got %q and %d links, want %q", got, len(f.Items), tt.want)
			}
		})
	}
}

// The place behind the definitions is of the same file.
func TestRest(t *testing.T) {
	f := ReadFile("f.sh", []byte("a\nconfluent kafka link delete west\n"), "")
	rest := f.Rest()
	if line, column := rest.Position(f.Operations[0].Start); line != 2 || column != 1 || rest.Index != 0 || rest.File != "f.sh" || rest.Request != nil {
		t.Errorf("%d:%d %+v", line, column, rest)
	}
	if none := ReadFile("f.sh", []byte("date\n"), ""); len(none.Items) != 1 || none.Items[0].Findings[0].Code != "malformed-no-link" {
		t.Errorf("a file about nothing gives %+v", none.Items)
	}
	both := ReadFile("f.sh", []byte("confluent kafka link create west\nconfluent kafka link delete west\n"), "")
	if list := both.Links(); len(list) != 1 || list[0].Name != "west" {
		t.Errorf("%d links", len(list))
	}
	if items := ReadFile("f.sh", []byte("confluent kafka link delete west\n"), "").Links(); len(items) != 1 || items[0].Findings[0].Code != "malformed-no-link" {
		t.Errorf("Read gives %+v", items)
	}
}

// What was meant by a request that the API does not take.
func TestMeantRequest(t *testing.T) {
	for request, want := range map[string]string{
		"POST links/west/mirrors/a:promote": "Use mirrors:promote in the address, ",
		"POST links/west/mirrors/a:explode": "Use -X GET.",
		"DELETE links/west/mirrors/a":       "A mirror topic is deleted like any other topic: ",
		"DELETE links/west/configs:alter":   "Use -X PUT.",
		"PUT links -d {}":                   "Use -X POST.",
		"PUT links":                         "Use -X GET or POST.",
	} {
		method, path, _ := strings.Cut(request, " ")
		f := ReadFile("f.sh", []byte("curl -X "+method+" https://h/kafka/v3/clusters/lkc-1/"+path), CLI)
		if found := f.Operations[0].Findings; len(found) == 0 || !strings.HasPrefix(found[0].Cure, want) {
			t.Errorf("%s: %v, want %s", request, found, want)
		}
	}
}

// A file may be the body of a request about a link that is there.
func TestBodies(t *testing.T) {
	for data, want := range map[string]string{
		`{"data":[{"name":"x"},{"name":"acl.sync.ms","value":"1"}]}`:                     "/@0:0 updateKafkaLinkConfigBatch x=@1:18 null acl.sync.ms=1@1:31",
		`{"configs":[],"source_topic_name":"a"}`:                                         "/@0:0 createKafkaMirrorTopic a@1:35",
		`{"mirror_topic_names":["a"]}`:                                                   "/@0:0 pause a@1:24",
		`{"mirror_topic_name_pattern":"a.*"`:                                             "/@0:0 pause like a.* !malformed-truncated",
		`{"data":[{"name":"retention.ms","value":"1"}]}`:                                 "",
		`{"kind":"KafkaLinkConfigDataList","data":[{"name":"acl.sync.ms","value":"1"}]}`: "",
		`{"source_topic_name":"a","link_name":"west"}`:                                   "",
		`{"source_cluster_id":"a","data":[{"name":"acl.sync.ms","value":"1"}]}`:          "",
	} {
		f := ReadFile("f.json", []byte(data), "")
		got := ""
		for i := range f.Operations {
			got += told(f, &f.Operations[i])
		}
		if got != want || (want == "") != (len(f.Items) == 1) {
			t.Errorf("%s: %q, want %q", data, got, want)
		}
	}
}
