// Package trace reads, writes and checks recorded calls of the cluster linking API: lines
// of JSON with method, path, body, status and answer, which a proxy in front of a real
// system can write.
package trace

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/route"
)

// Line is a call and its answer. The zero Line is invalid.
type Line struct {
	_ struct{}

	// Call has no Operation if the request is not about links, mirror topics or topics.
	Call store.Call
	// Status and Answer are the status and body of the reply; a Status of 0 means
	// unknown.
	Status int
	Answer []byte
}

// Operations of Kafka's REST API on topics, which can be mirror topics.
const (
	// OpCreateTopic creates an ordinary topic: topic_name and partitions_count of the body.
	OpCreateTopic link.Operation = "createKafkaTopic"
	// OpDeleteTopic deletes a topic, which may be a mirror topic.
	OpDeleteTopic link.Operation = "deleteKafkaTopic"
	// OpProduce appends a record to a topic.
	OpProduce link.Operation = "produceRecord"
)

var routes = append(link.Routes(),
	link.Route{Operation: OpCreateTopic, Method: "POST", Path: "/clusters/{cluster_id}/topics"},
	link.Route{Operation: OpDeleteTopic, Method: "DELETE", Path: "/clusters/{cluster_id}/topics/{mirror_topic_name}"},
	link.Route{Operation: OpProduce, Method: "POST", Path: "/clusters/{cluster_id}/topics/{mirror_topic_name}/records"},
)

// Request returns method and path of a call, with the query and without the base of the
// API. A call without an operation has neither.
func Request(call *store.Call) (method, path string) {
	for i := range routes {
		r := &routes[i]
		if r.Operation != call.Operation {
			continue
		}
		linkName := call.Link
		if call.Operation == link.OpListMirrors && linkName == "" {
			linkName = "-"
		}
		path := strings.NewReplacer(
			"{cluster_id}", url.PathEscape(call.Cluster), "{link_name}", url.PathEscape(linkName),
			"{config_name}", url.PathEscape(call.Config), "{mirror_topic_name}", url.PathEscape(call.Topic),
		).Replace(r.Path)
		if len(call.Query) > 0 {
			path += "?" + url.Values(call.Query).Encode()
		}
		return r.Method, path
	}
	return "", ""
}

type document struct {
	Method string          `json:"method"`
	Path   string          `json:"path"`
	Body   json.RawMessage `json:"body,omitempty"`
	Status int             `json:"status,omitempty"`
	Answer json.RawMessage `json:"answer,omitempty"`
}

// String returns the line as JSON. IT REVEALS SECRETS of the call's body; [Record] does not.
func (l *Line) String() string {
	d := document{Body: raw(l.Call.Body), Status: l.Status, Answer: raw(l.Answer)}
	d.Method, d.Path = Request(&l.Call)
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(&d) // can't fail for strings and JSON
	return strings.TrimSpace(b.String())
}

// raw returns JSON unchanged, and any other text as a JSON string.
func raw(text []byte) json.RawMessage {
	if len(text) == 0 || json.Valid(text) {
		return text
	}
	quoted, _ := json.Marshal(string(text)) // can't fail for a string
	return quoted
}

func unraw(m json.RawMessage) []byte {
	var quoted string
	if json.Unmarshal(m, &quoted) == nil {
		return []byte(quoted)
	}
	return m
}

// Read yields the lines of a trace. It ends after an error: the reader failed, or a line is
// not JSON or has no path.
func Read(r io.Reader) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		d := json.NewDecoder(r)
		for n := 1; ; n++ {
			var doc document
			err := d.Decode(&doc)
			if errors.Is(err, io.EOF) {
				return
			}
			l := Line{Status: doc.Status, Answer: unraw(doc.Answer)}
			if err == nil {
				l.Call, err = callOf(&doc)
			}
			if err != nil {
				yield(Line{}, fmt.Errorf("trace: line %d: %w", n, err))
				return
			}
			if !yield(l, nil) {
				return
			}
		}
	}
}

// callOf reads a call. The path before /clusters is the base of the API.
func callOf(d *document) (store.Call, error) {
	path, query, _ := strings.Cut(d.Path, "?")
	if at := strings.Index(path, "/clusters/"); at > 0 {
		path = path[at:]
	}
	values, err := url.ParseQuery(query)
	if err != nil {
		return store.Call{}, fmt.Errorf("%s: %w", d.Path, err)
	}
	if d.Method == "" || path == "" {
		return store.Call{}, errors.New("no method or no path")
	}

	m := route.Find(routes, d.Method, path)
	return store.Call{
		Operation: m.Operation, Cluster: m.Cluster, Link: m.Link, Config: m.Config, Topic: m.Topic, Query: values, Body: unraw(d.Body),
	}, nil
}

// Do handles a call like [store.Cluster.Do].
type Do func(ctx context.Context, call store.Call) store.Reply

// Record returns a Do that writes each call and its answer to w, in the order of the
// answers. Secrets are replaced in both, also within a value, as in [link.Config.String], and in the name of a config.
// After an error of w, it stops recording, but still handles calls.
func Record(w io.Writer, do Do) Do {
	var mu sync.Mutex
	var broken error
	return func(ctx context.Context, call store.Call) store.Reply {
		var streamed bytes.Buffer
		if call.To != nil {
			call.To = io.MultiWriter(call.To, &streamed)
		}
		reply := do(ctx, call)
		l := Line{Call: call, Status: reply.Status, Answer: withoutSecrets(append(streamed.Bytes(), reply.Body...))}
		l.Call.Body = masked(&call)
		l.concealNames(call.Body)
		mu.Lock()
		defer mu.Unlock()
		if broken == nil {
			_, broken = fmt.Fprintln(w, l.String())
		}
		return reply
	}
}

// configValue matches the value of a config in an answer.
var configValue = regexp.MustCompile(`("value"\s*:\s*)("(?:[^"\\]|\\.)*")`)

// withoutSecrets replaces the secrets within the values of configs.
func withoutSecrets(answer []byte) []byte {
	return configValue.ReplaceAllFunc(answer, func(member []byte) []byte {
		parts := configValue.FindSubmatch(member)
		var value string
		if json.Unmarshal(parts[2], &value) != nil {
			value = string(parts[2]) // a malformed string may have a secret too
		}
		shown := userinfo.Conceal(value)
		if shown == value {
			return member
		}
		text, _ := json.Marshal(shown) // can't fail for a string
		return slices.Concat(parts[1], text)
	})
}

// masked returns the body of a call without its secrets. If the body has errors, every
// part that may contain a secret is omitted.
func masked(call *store.Call) []byte {
	var body []byte
	var found []link.Finding
	switch call.Operation {
	case link.OpCreateLink:
		req := link.DecodeCreateRequest(call.Body)
		found = req.Findings()
		body, _ = req.MarshalJSON()
	case link.OpAlterConfigs:
		req := link.DecodeAlterConfigsRequest(call.Body)
		found = req.Findings()
		body, _ = req.MarshalJSON()
	case link.OpAlterConfig:
		change := link.DecodeUpdateConfigRequest(call.Config, call.Body)
		found = change.Findings()
		config := link.NewConfig(call.Config, change.Value.Reveal())
		body, _ = json.Marshal(map[string]string{"value": strings.TrimPrefix(config.String(), call.Config+"=")})
	case link.OpCreateMirror:
		return maskedMirror(call.Body)
	default:
		return call.Body
	}
	if len(found) > 0 {
		return nil
	}
	return body
}

// maskedMirror returns the body of "create a mirror topic" without the values of unknown topic configs, which
// may be secrets, and without the parts that could not be read.
func maskedMirror(body []byte) []byte {
	req := link.DecodeCreateMirrorRequest(body)
	changed := len(req.Findings()) > 0
	for i := range req.Configs {
		config := &req.Configs[i]
		shown := userinfo.Redacted
		if topicconfig.Known(config.Name) {
			shown = userinfo.Conceal(config.Value.Reveal())
		}
		changed = changed || shown != config.Value.Reveal()
		config.Value = link.NewSecret(shown)
	}
	if !changed {
		return body
	}
	return req.AppendJSON(nil)
}
