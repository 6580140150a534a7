package store_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

const annsLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="blue-horse";`

// withLogin returns the configs of a connection with a login, and others.
func withLogin(login string, configs ...string) []string {
	return append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login}, configs...)
}

// mirroredOrders returns the clusters east and west, with the link dr and a mirror of a topic on west.
func mirroredOrders(t *testing.T, topic string, configs ...string) (*clustertest.T, *store.Cluster) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", configs...)
	w.CreateTopic("east", topic, 1)
	w.Mirror("west", "dr", topic)
	return w, w.Cluster("west")
}

// What json.Marshal writes for logs is not stored in place of a secret, and AppendJSON is.
func TestMarshalledRequestsAreRejected(t *testing.T) {
	type request interface{ AppendJSON([]byte) []byte }
	for name, c := range map[string]struct {
		op      link.Operation
		request request
	}{
		"a link":            {link.OpCreateLink, link.NewCreateRequest(withLogin(annsLogin, "bootstrap.servers", "east.example.com:9092")...)},
		"a new login":       {link.OpAlterConfigs, link.NewAlterConfigsRequest(link.SetConfig("sasl.jaas.config", annsLogin+" "))},
		"an unknown key":    {link.OpAlterConfigs, link.NewAlterConfigsRequest(link.SetConfig("vendor.token", "blue-horse"))},
		"a query in a URL":  {link.OpAlterConfigs, link.NewAlterConfigsRequest(link.SetConfig("sasl.oauthbearer.token.endpoint.url", "https://idp.example.com/t?tenant=blue"))},
		"a topic's configs": {link.OpCreateMirror, &link.CreateMirrorRequest{SourceTopicName: "bills", Configs: []link.Config{link.NewConfig("segment.ms", "600000")}}},
	} {
		t.Run(name, func(t *testing.T) {
			w, west := mirroredOrders(t, "orders", withLogin(annsLogin)...)
			w.CreateTopic("east", "bills", 1)
			call := store.Call{Operation: c.op, Link: "dr", Query: map[string][]string{"link_name": {"new"}}}

			var err error
			if call.Body, err = json.Marshal(c.request); err != nil {
				t.Fatal(err)
			}
			r := west.Do(t.Context(), call)
			if r.Status != 400 || !errors.Is(r.Err, &validate.Problem{Code: "value-redacted-in-request"}) || !strings.Contains(string(r.Body), "AppendJSON") {
				t.Errorf("%d, %v and %s for %s", r.Status, r.Err, r.Body, call.Body)
			}

			call.Body = c.request.AppendJSON(nil)
			if r := west.Do(t.Context(), call); r.Err != nil {
				t.Errorf("with its secrets: %v", r.Err)
			}
		})
	}
}

func TestPlaceholdersAreRejected(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{"cluster.link.paused", "$PAUSE", "value-not-boolean"},
		{"acl.sync.enable", "<yes>", "value-not-boolean"},
		{"consumer.offset.sync.ms", "TODO", "value-not-number"},
		{"consumer.offset.sync.ms", "${PERIOD}", "value-not-number"},
		{"consumer.offset.sync.ms", "${PERIOD:-5000}", "value-not-number"},
		{"acl.sync.ms", "%d", "value-not-number"},
		{"acl.sync.ms", "<hidden>", "value-not-number"},
		{"sasl.login.refresh.window.factor", "$(factor)", "value-not-number"},
		{"security.protocol", "xxx", "value-not-allowed"},
		{"security.protocol", "{{ protocol }}", "value-not-allowed"},
		{"sasl.login.class", "<class>", "value-no-class"},
		{"sasl.jaas.config", "${LOGIN}", "jaas-malformed"},
		{"sasl.jaas.config", "YOUR_LOGIN", "jaas-malformed"},
		{"consumer.offset.group.filters", "{{ filters }}", "filter-not-json"},
		{"acl.sync.ms", "${file:/etc/link.properties:period}", ""},
		{"cluster.link.paused", "${env:PAUSE}", "value-not-followed"},
		{"sasl.jaas.config", "${securepass:/etc/secrets:login}", ""},
		{"sasl.jaas.config", strings.Replace(annsLogin, "blue-horse", "$ecret<1>", 1), ""},
		{"vendor.token", "${NOT_A_TEMPLATE}", ""},
	} {
		t.Run(c.key+"="+c.value, func(t *testing.T) {
			cluster, _ := standalone(t, store.Options{})
			skip, configs := &store.CreateLinkOptions{SkipRemote: true}, withLogin(annsLogin)
			if _, err := cluster.CreateLink(t.Context(), "old", fromB(configs...), skip); err != nil {
				t.Fatal(err)
			}
			_, altered := cluster.AlterLinkConfigs(t.Context(), "old", link.NewAlterConfigsRequest(link.SetConfig(c.key, c.value)), nil)

			req := fromB(configs...)
			req.Configs = slices.DeleteFunc(req.Configs, func(e link.Config) bool { return e.Name == c.key })
			req.Configs = append(req.Configs, link.NewConfig(c.key, c.value))
			_, created := cluster.CreateLink(t.Context(), "new", req, skip)

			for _, err := range []error{created, altered} {
				if (c.want == "" && err != nil) || (c.want != "" && !errors.Is(err, &validate.Problem{Code: link.Code(c.want)})) {
					t.Errorf("%v, want %q", err, c.want)
				}
			}
			if err := validate.Create(req, &validate.Options{Template: true}).Err(); err != nil {
				t.Errorf("as a template: %v", err)
			}
		})
	}
}

func TestValuesOfTopicConfigs(t *testing.T) {
	for _, c := range []struct{ key, value, want string }{
		{"retention.ms", "$RETENTION", "value-not-number"},
		{"segment.ms", "7d", "value-not-number"},
		{"segment.bytes", "4294967296", "value-not-number"},
		{"min.cleanable.dirty.ratio", "<ratio>", "value-not-number"},
		{"preallocate", "TODO", "value-not-boolean"},
		{"cleanup.policy", "compact,${POLICY}", "value-not-allowed"},
		{"compression.type", "xxx", "value-not-allowed"},
		{"compression.type", "", "value-not-allowed"},
		{"retention.ms", " -1 ", ""},
		{"retention.bytes", "4294967296", ""},
		{"retention.ms", "${env:RETENTION}", ""},
		{"min.cleanable.dirty.ratio", "0.5", ""},
		{"preallocate", "TRUE", ""},
		{"cleanup.policy", "compact, delete", ""},
		{"cleanup.policy", "", ""},
		{"message.timestamp.type", "LogAppendTime", ""},
		{"vendor.token", "$ecret", ""},
	} {
		t.Run(c.key+"="+c.value, func(t *testing.T) {
			w, west := mirroredOrders(t, "orders")
			w.CreateTopic("east", "bills", 1)
			req := &link.CreateMirrorRequest{SourceTopicName: "bills", Configs: []link.Config{link.NewConfig(c.key, c.value)}}

			_, err := west.CreateMirror(t.Context(), "dr", req, nil)
			if (c.want == "" && err != nil) || (c.want != "" && !errors.Is(err, &validate.Problem{Code: link.Code(c.want)})) {
				t.Errorf("%v, want %q", err, c.want)
			}
			if err := validate.CreateMirror(nil, req, &validate.Options{Template: true}).Err(); err != nil {
				t.Errorf("as a template: %v", err)
			}
		})
	}
}

// Earlier versions stored such values. They are in nobody's way, and can be corrected.
func TestStoredPlaceholders(t *testing.T) {
	ctx := t.Context()
	w, west := mirroredOrders(t, "orders", "acl.sync.ms", "7777", "ssl.provider", "SunJSSE", "security.protocol", "SSL")
	old := strings.NewReplacer(`"7777"`, `"$PERIOD"`, `"SunJSSE"`, `"[redacted]"`, `"SSL"`, `"xxx"`).Replace(export(t, west, nil))
	c, err := store.New("west", memstore.New(nil), &store.Options{Dialer: dialer{w.Cluster("east")}})
	if err == nil {
		err = c.Import(ctx, strings.NewReader(old))
	}
	if err != nil {
		t.Fatal(err)
	}

	l, err := c.AlterLinkConfigs(ctx, "dr", link.NewAlterConfigsRequest(link.SetConfig("consumer.offset.sync.ms", "6000"), link.SetConfig("acl.sync.ms", "$PERIOD")), nil)
	if err != nil || l.Value("ssl.provider") != "[redacted]" || l.Value("security.protocol") != "xxx" {
		t.Errorf("another change: %v, %v", l.Configs, err)
	}
	if _, err := c.AlterMirror(ctx, "dr", "orders", link.Failover, nil); err != nil {
		t.Errorf("failover: %v", err)
	}
	if _, err := c.AlterLinkConfigs(ctx, "dr", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "$OTHER")), nil); !errors.Is(err, validate.ErrInvalid) {
		t.Errorf("another placeholder: %v", err)
	}
	if _, err := c.AlterLinkConfigs(ctx, "dr", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000"), link.DeleteConfig("ssl.provider")), nil); err != nil {
		t.Errorf("correction: %v", err)
	}
}

func TestUnbalancedPattern(t *testing.T) {
	for _, pattern := range []string{"orders)|(payments", "x)|(?:.*", "orders-eu)(?:"} {
		t.Run(pattern, func(t *testing.T) {
			_, west := mirroredOrders(t, "orders-eu")
			body := (&link.AlterMirrorsRequest{Pattern: pattern}).AppendJSON(nil)
			r := west.Do(t.Context(), store.Call{Operation: link.Operation(link.Failover), Link: "dr", Body: body})
			if m, err := west.GetMirror(t.Context(), "dr", "orders-eu"); err != nil || r.Status != 400 || m.Status != link.MirrorActive {
				t.Errorf("%d, and orders-eu is %s: %v", r.Status, m.Status, err)
			}
		})
	}
}

func TestRepeatedConfig(t *testing.T) {
	_, west := mirroredOrders(t, "orders", "acl.sync.ms", "5000", "topic.config.sync.ms", "7000", "acl.sync.ms", "5000")
	l, err := west.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000")), nil)
	left := slices.DeleteFunc(l.Configs, func(c link.Config) bool { return c.Name != "acl.sync.ms" })
	if err != nil || len(left) != 1 || left[0].Value.Reveal() != "6000" {
		t.Errorf("%v, %v", left, err)
	}
}
