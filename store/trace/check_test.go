package trace_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// Lines of traces of cluster east, link L and topic T.
const (
	linked   = `{"method":"POST","path":"/kafka/v3/clusters/east/links?link_name=L","body":{"remote_cluster_id":"west"},"status":201}`
	mirrored = `{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"},"status":204}`
	deleted  = `{"method":"DELETE","path":"/clusters/east/links/L","status":200}`
	silenced = `{"method":"PUT","path":"/clusters/east/links/L/configs/cluster.link.paused","body":{"value":"true"},"status":204}`
	resumed  = `{"method":"DELETE","path":"/clusters/east/links/L/configs/cluster.link.paused","status":204}`
	prefixed = `{"method":"PUT","path":"/clusters/east/links/L/configs/cluster.link.prefix","body":{"value":"p."},"status":204}`
	missing  = `{"method":"GET","path":"/clusters/east/links/L","status":404,"answer":{}}`
	west     = `{"method":"GET","path":"/clusters/west/links","status":200,"answer":{"data":[]}}`
)

func asked(verb link.Verb, code int) string {
	return fmt.Sprintf(`{"method":"POST","path":"/clusters/east/links/L/mirrors:%s","body":{"mirror_topic_names":["T"]},"status":200,"answer":{"data":[{"mirror_topic_name":"T","error_code":%d}]}}`, verb, code)
}

func shown(status link.MirrorStatus) string {
	return fmt.Sprintf(`{"method":"GET","path":"/clusters/east/links/L/mirrors","status":200,"answer":{"data":[{"link_name":"L","mirror_topic_name":"T","mirror_status":%q}]}}`, status)
}

func failed(why link.MirrorError) string {
	return strings.Replace(shown(link.MirrorFailed), `"mirror_status"`, fmt.Sprintf(`"mirror_topic_error":%q,"mirror_status"`, why), 1)
}

func TestCheck(t *testing.T) {
	for name, c := range map[string]struct {
		lines []string
		want  string // a part of the error, empty for none
	}{
		"a promotion that is none":            {[]string{linked, missing, mirrored, west, shown("ACTIVE"), missing, asked(link.Promote, 0), shown("ACTIVE")}, "line 6"},
		"a promotion that takes its time":     {[]string{linked, mirrored, asked(link.Promote, 0), shown("PENDING_STOPPED"), shown("STOPPED")}, ""},
		"from the middle":                     {[]string{shown("PENDING_RESTORE"), shown("ACTIVE"), asked(link.Resume, 0)}, ""},
		"stopped twice":                       {[]string{linked, shown("STOPPED"), west, asked(link.Promote, 0)}, "line 4: POST /clusters/east/links/L/mirrors:promote: promote was accepted, which is impossible in STOPPED by T26 ("},
		"back by itself":                      {[]string{linked, shown("STOPPED"), west, shown("ACTIVE")}, "the answer shows ACTIVE, but before it was STOPPED, which only these events can change: delete-topic by T9 ("},
		"back by the other side":              {[]string{shown("STOPPED"), shown("ACTIVE")}, ""},
		"refused for nothing":                 {[]string{shown("PAUSED"), west, asked(link.Resume, 400)}, "resume was rejected, which is impossible in PAUSED by T12 ("},
		"paused by nobody":                    {[]string{linked, mirrored, shown("ACTIVE"), shown("LINK_PAUSED")}, "line 4"},
		"paused":                              {[]string{linked, mirrored, silenced, shown("LINK_PAUSED"), resumed, shown("SOURCE_UNAVAILABLE")}, ""},
		"STOPPED hidden by its link":          {[]string{linked, shown("STOPPED"), west, silenced, shown("LINK_PAUSED")}, "line 5"},
		"gone":                                {[]string{shown("ACTIVE"), missing}, "the answer shows nothing, but before it was ACTIVE"},
		"again under a new prefix":            {[]string{linked, mirrored, asked(link.Failover, 0), prefixed, mirrored}, ""},
		"again under the same name":           {[]string{linked, mirrored, asked(link.Failover, 0), mirrored}, "line 4"},
		"linked twice":                        {[]string{linked, linked}, "L7"},
		"deleted in use":                      {[]string{linked, mirrored, shown("ACTIVE"), deleted}, "L22"},
		"deleted":                             {[]string{linked, mirrored, asked(link.Failover, 0), deleted, linked}, ""},
		"no JSON":                             {[]string{linked, "{"}, "line 2"},
		"no answer":                           {[]string{linked, `{"method":"GET","path":"/clusters/east/links/L","status":200,"response":{}}`}, `line 2: GET /clusters/east/links/L: status 200, but no answer`},
		"no request":                          {[]string{"{}"}, "no method"},
		"an interrupted restore is repeated":  {[]string{shown("PENDING_RESTORE"), failed("ILLEGAL_STATE"), asked(link.TruncateAndRestore, 0), shown("PENDING_SETUP_FOR_RESTORE")}, ""},
		"an interrupted restore is withdrawn": {[]string{shown("PENDING_RESTORE"), failed("ILLEGAL_STATE"), asked(link.Failover, 0), shown("STOPPED")}, ""},
		"a failed mirror topic is restored":   {[]string{shown("PENDING_RESTORE"), failed("UNEXPECTED_TRUNCATION"), asked(link.TruncateAndRestore, 0)}, "truncate-and-restore was accepted, which is impossible in FAILED by M4 ("},
		"no restore was interrupted":          {[]string{shown("ACTIVE"), failed("ILLEGAL_STATE"), asked(link.TruncateAndRestore, 0)}, "truncate-and-restore was accepted, which is impossible in FAILED by M4 ("},
		"something else":                      {[]string{`{"method":"GET","path":"/v3/clusters","status":200}`, linked}, ""},
		"only something else":                 {[]string{`{"method":"GET","path":"/v3/clusters","status":200}`}, "nothing was checked"},
	} {
		t.Run(name, func(t *testing.T) {
			err := trace.Check(strings.NewReader(strings.Join(c.lines, "\n")))
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%v, want %q", err, c.want)
			}
		})
	}
}

// TestRecord: what clients ask is written with its answer, and without its secrets.
func TestRecord(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	var text bytes.Buffer
	do := trace.Record(&text, w.Cluster("east").Do)
	ask := func(op link.Operation, config, body string) {
		call := store.Call{Operation: op, Cluster: "east", Link: "L", Config: config, Body: []byte(body)}
		if op == link.OpCreateLink {
			call.Link, call.Query = "", map[string][]string{"link_name": {"L"}}
		}
		do(context.Background(), call)
	}
	ask(link.OpCreateLink, "", `{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"},{"name":"sasl.jaas.config","value":"hush"}]}`)
	ask(link.OpAlterConfig, "sasl.jaas.config", `{"value":"hush"}`)
	ask(link.OpAlterConfig, "metadata.max.age.ms", `{"value":"60000"}`)
	ask(link.OpAlterConfigs, "", `{"data":[{"name":"sasl.jaas.config","value":"hush"}]}`)
	ask(link.OpAlterConfigs, "", `{"data":[{"name":"sasl.jaas.config","value":"hush"`)
	if err := trace.Check(bytes.NewReader(text.Bytes())); err != nil {
		t.Error(err)
	}
	if got := text.String(); strings.Count(got, "\n") != 5 || strings.Contains(got, "hush") || strings.Count(got, "[redacted]") != 3 || !strings.Contains(got, "60000") {
		t.Errorf("%s", got)
	}
}

// TestRecordHidesLogins: an ordinary config can have a password in its address, which the answers of other servers show.
func TestRecordHidesLogins(t *testing.T) {
	const key, value = "sasl.oauthbearer.token.endpoint.url", "https://link:hush@idp.example.com/t"
	var text bytes.Buffer
	do := trace.Record(&text, func(_ context.Context, call store.Call) store.Reply {
		if call.Operation == link.OpCreateLink {
			return store.Reply{Status: 201}
		}
		return store.Reply{Status: 200, Body: []byte(`{"name":"` + key + `","value":"` + value + `"}`)}
	})
	create := store.Call{Operation: link.OpCreateLink, Cluster: "east", Query: map[string][]string{"link_name": {"L"}}}
	create.Body = []byte(`{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"},{"name":"` + key + `","value":"` + value + `"}]}`)
	do(context.Background(), create)
	reply := do(context.Background(), store.Call{Operation: link.OpGetConfig, Cluster: "east", Link: "L", Config: key})
	if !strings.Contains(string(reply.Body), value) {
		t.Errorf("the client gets %s", reply.Body)
	}
	if got := text.String(); strings.Contains(got, "hush") || strings.Count(got, "https://[redacted]@idp.example.com/t") != 2 {
		t.Errorf("%s", got)
	}
}

func FuzzCheck(f *testing.F) {
	f.Add(strings.Join([]string{linked, mirrored, silenced, shown("LINK_PAUSED"), missing, asked(link.Promote, 0), deleted}, "\n"))
	f.Fuzz(func(_ *testing.T, text string) { _ = trace.Check(strings.NewReader(text)) })
}

func TestNothingChecked(t *testing.T) {
	for name, text := range map[string]string{"empty": "", "no answers": `{"method":"GET","path":"/clusters/east/links"}`} {
		t.Run(name, func(t *testing.T) {
			if err := trace.Check(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), "nothing was checked") {
				t.Error(err)
			}
		})
	}
}

func TestWhichAnswersCountAsChecked(t *testing.T) {
	for _, c := range []struct {
		method, path string
		status       int
		counts       bool
	}{
		{"DELETE", "links/L", 204, true},
		{"DELETE", "links/L", 400, true},
		{"GET", "links/L", 404, true},
		{"GET", "links", 401, false},
		{"GET", "links", 403, false},
		{"GET", "links", 429, false},
		{"GET", "links", 500, false},
		{"GET", "links", 503, false},
		{"POST", "topics", 201, false},
		{"DELETE", "topics/t", 204, false},
		{"POST", "topics/t/records", 200, false},
	} {
		t.Run(fmt.Sprint(c.method, " ", c.path, " ", c.status), func(t *testing.T) {
			line := fmt.Sprintf(`{"method":%q,"path":"/clusters/east/%s","status":%d,"answer":{}}`, c.method, c.path, c.status)
			if err := trace.Check(strings.NewReader(line)); (err == nil) != c.counts {
				t.Errorf("alone, Check returns %v; want the line to count: %t", err, c.counts)
			}
			if err := trace.Check(strings.NewReader(linked + line)); !c.counts && err != nil {
				t.Errorf("after a creation, Check returns %v", err)
			}
		})
	}
}
