package store_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestARejectedReplyKeepsItsProblems(t *testing.T) {
	const misspelt, wrong = `{"name":"acl.sync.enabel","value":"true"}`, `{"name":"acl.sync.ms","value":"5s"}`
	for name, c := range map[string]struct {
		request, body string
		want          link.Code
	}{
		"an invalid link": {"POST links?link_name=M", `{"configs":[` + misspelt + `]}`, "unknown-key"},
		"a taken name":    {"POST links?link_name=L", `{"configs":[{"name":"bootstrap.servers","value":"b.example.com:9092"},` + misspelt + `]}`, "unknown-key"},
		"changes":         {"PUT links/L/configs:alter", `{"data":[` + misspelt + "," + wrong + `]}`, "unknown-key"},
		"one change":      {"PUT links/L/configs/acl.sync.ms", `{"value":"5s"}`, "value-not-number"},
		"a mirror topic":  {"POST links/L/mirrors", `{"source_topic_name":"absent","configs":[` + misspelt + `]}`, "mirror-config-unknown"},
		"a verb":          {"POST links/L/mirrors:promote", `{"mirror_topic_names":["a"],"mirror_topic_name_pattern":"a"}`, "mirrors-names-and-pattern"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.do(w.a, "POST links?link_name=L", fromBBody)
			reply := w.do(w.a, c.request, c.body)
			if reply.Err == nil || !slices.ContainsFunc(reply.Problems, func(p validate.Problem) bool { return p.Code == c.want }) {
				t.Errorf("the answer is %d %s with the problems %v, want a rejection with %s", reply.Status, reply.Body, reply.Problems, c.want)
			}
		})
	}
}

// Wherever a request has a long text, the message of its rejection quotes only a part of it.
func TestAMessageIsShortHoweverLongTheRequestIs(t *testing.T) {
	const longestMessage = 1200
	testsize.Checks(t, 10)
	testsize.Soak(t, 3000)
	w := newWorld(t, nil)
	w.do(w.a, "POST links?link_name=L", fromBBody)

	rapid.Check(t, func(t *rapid.T) {
		unit := rapid.SampledFrom([]string{"a", "ab.", "a,", "a ", "a|", "1", "é", "a:1,", "(", "a-b/"}).Draw(t, "unit")
		long := strings.Repeat(unit, 3000) + rapid.SampledFrom([]string{"", ".*", ":9092", "=1"}).Draw(t, "end")
		key := rapid.SampledFrom(link.Keys()).Draw(t, "key").Name
		fill := func(form string) []byte { return []byte(strings.NewReplacer("LONG", long, "KEY", key).Replace(form)) }
		filter := func(key, member, entry string) string {
			return fmt.Sprintf(`{"name":%q,"value":%q}`, key, `{"`+member+`":[`+entry+`]}`)
		}

		calls := []store.Call{
			{Operation: link.OpGetLink, Link: long},
			{Operation: link.OpGetLink, Cluster: long, Link: "L"},
			{Operation: link.OpGetMirror, Link: "L", Topic: long},
			{Operation: link.OpListMirrors, Link: "L", Query: url.Values{"mirror_status": {long}}},
			{Operation: link.OpDeleteLink, Link: "L", Query: url.Values{"force": {long}}},
			{Operation: link.OpAlterConfig, Link: "L", Config: long, Body: []byte(`{}`)},
			{Operation: link.OpCreateLink, Query: url.Values{"link_name": {long}}, Body: []byte(fromBBody)},
			{Operation: link.OpCreateMirror, Link: "L", Body: fill(`{"source_topic_name":"LONG"}`)},
			{Operation: link.OpCreateMirror, Link: "L", Body: fill(`{"source_topic_name":"a","configs":[{"name":"cleanup.policy","value":"LONG"}]}`)},
			{Operation: link.Operation(link.Promote), Link: "L", Body: fill(`{"mirror_topic_name_pattern":"(LONG"}`)},
			{Operation: link.OpAlterConfigs, Link: "L", Body: fill(`{"data":[{"name":"LONG","value":"1","operation":"LONG"}]}`)},
		}
		bodies := []string{`{"source_cluster_id":"LONG"}`, `{"cluster_link_id":"LONG"}`, `{"LONG":1,"LONG":1}`, `{"LONG":{"dry_run":true}}`}
		for _, config := range []string{
			`{"name":"KEY","value":"LONG"}`, `{"name":"KEY.LONG","value":"[redacted]"}`, `{"name":"LONG"}`, `{"name":"LONG","value":1}`,
			`{"name":"sasl.jaas.config","value":"LONG required LONG;"}`,
			filter("auto.create.mirror.topics.filters", "topicFilters", `{"name":"LONG","patternType":"REGEX","filterType":"INCLUDE"}`),
			filter("consumer.offset.group.filters", "groupFilters", `{"LONG":"a","patternType":"LONG"}`),
			filter("acl.filters", "aclFilters", `{"resourceFilter":{"name":"LONG","patternType":"REGEX"},"accessFilter":{"principal":"LONG"}}`),
		} {
			bodies = append(bodies, `{"configs":[{"name":"bootstrap.servers","value":"b.example.com:9092"},`+config+`]}`)
		}
		for _, body := range bodies {
			calls = append(calls, store.Call{Operation: link.OpCreateLink, Query: url.Values{"link_name": {"M"}, "validate_only": {"true"}}, Body: fill(body)})
		}

		for _, call := range calls {
			reply := w.a.Do(t.Context(), call)
			if reply.Err == nil {
				continue
			}
			var answer link.ErrorBody
			if err := json.Unmarshal(reply.Body, &answer); err != nil || len(answer.Message) > longestMessage {
				t.Fatalf("%s %.200s has a message of %d bytes: %.200s (%v)", call.Operation, call.Body, len(answer.Message), answer.Message, err)
			}
		}
	})
}

// A server may have stored such a link while the missing port was only a warning.
func TestAStoredLinkWithoutAPortStaysUsable(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", scramLogin))
	w.mirror(w.a, "L", "orders")
	w.settle()
	var documents []string
	for _, request := range []string{"GET links", "GET links/L/configs", "GET links/L/mirrors"} {
		documents = append(documents, strings.ReplaceAll(string(w.do(w.a, request, "").Body), "b.example.com:9092", "b.example.com"))
	}
	c, err := store.New("a", memstore.New(nil), nil)
	w.must(err)
	_, err = c.ImportListings(t.Context(), listed(t, documents...))
	w.must(err)

	change := func(changes ...link.ConfigChange) error {
		_, err := c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(changes...), nil)
		return err
	}
	if err := change(link.SetConfig("sasl.jaas.config", scramLogin), link.SetConfig("bootstrap.servers", "b.example.com")); err != nil {
		t.Errorf("a new secret beside the stored address: %v", err)
	}
	if err := change(link.SetConfig("bootstrap.servers", "c.example.com")); !errors.Is(err, &validate.Problem{Code: "bootstrap-malformed"}) {
		t.Errorf("another address without a port gets %v, want bootstrap-malformed", err)
	}
	if m, err := c.AlterMirror(t.Context(), "L", "orders", link.Failover, nil); err != nil || m.Status != link.MirrorPendingStopped {
		t.Errorf("the failover leads to %s, %v", m.Status, err)
	}
}
