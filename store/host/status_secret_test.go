package host_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// tellingFault is a place at which a server fails with a text that has the secrets of its link.
type tellingFault struct {
	// prepare makes the server return the result of fault, which is nil at first.
	prepare func(west *copying, fault func() error)
	// isShown is set if the API shows the text.
	isShown bool
}

func failRead(wrap func(error) error) func(*copying, func() error) {
	return func(west *copying, fault func() error) {
		west.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			if err := fault(); err != nil {
				return host.ReadAnswer{}, wrap(err)
			}
			return next()
		}
	}
}

func failCall(method string, wrap func(error) error) func(*copying, func() error) {
	return func(west *copying, fault func() error) {
		west.setHook(func(_ context.Context, called, _ string) error {
			if err := fault(); err != nil && called == method {
				return wrap(err)
			}
			return nil
		})
	}
}

func tellingFaults() map[string]tellingFault {
	plain := func(err error) error { return err }
	stalled := func(err error) error { return host.Stalled(link.TaskAuthorizationError, err) }
	panics := func(err error) error { panic(err) }
	reason := func(err error) link.LinkTaskError {
		return link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: err.Error()}
	}

	return map[string]tellingFault{
		"a read":                {prepare: failRead(plain)},
		"a read with a reason":  {prepare: failRead(stalled), isShown: true},
		"a read that panics":    {prepare: failRead(panics)},
		"an append":             {prepare: failCall("Append", plain), isShown: true},
		"the log with a reason": {prepare: failCall("Describe", stalled), isShown: true},
		"a task":                {prepare: failCall("SourceConfigs", plain)},
		"a task with a reason":  {prepare: failCall("SourceConfigs", stalled), isShown: true},
		"a Dialer that panics": {prepare: func(west *copying, fault func() error) {
			west.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) {
				if err := fault(); err != nil {
					panic(err)
				}
				return peer, nil
			}
		}},
		"a single partition": {isShown: true, prepare: func(west *copying, fault func() error) {
			west.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answer, err := next()
				if told := fault(); told != nil && len(answer.Chunks) > 0 {
					answer.Chunks[0] = host.Chunk{Span: answer.Chunks[0].Span, Reason: reason(told)}
				}
				return answer, err
			}
		}},
		"a single description": {isShown: true, prepare: func(west *copying, fault func() error) {
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				if told := fault(); told != nil && err == nil {
					answer.Topics["t"] = host.SourceTopic{Reason: reason(told)}
				}
				return answer, err
			}
		}},
	}
}

func TestNoErrorOfTheServerShowsASecret(t *testing.T) {
	const (
		login    = `org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="hunter2-a";`
		endpoint = "https://dr:hunter2-b@login.example.com/token?sig=hunter2-c"
		basic    = "bGluazpodW50ZXIyLWE=" // link:hunter2-a
		short    = "Zq7"
	)
	for name, c := range tellingFaults() {
		bubbleRun(t, name, func(t *testing.T) {
			var fails atomic.Bool
			var log lockedLog
			east, west := newCopying(t, func(east, west *copying) {
				withHookedTasks(east, west)
				west.logger = slog.New(slog.NewTextHandler(&log, nil))
				c.prepare(west, func() error {
					if !fails.Load() {
						return nil
					}
					return fmt.Errorf("no login with %q at %s (Basic %s, key %s), as hunter2-a is wrong", login, endpoint, basic, short)
				})
			}, "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login, "sasl.oauthbearer.token.endpoint.url", endpoint,
				"ssl.key.password", short)
			east.produce("t", 0, "a")
			west.createMirrors("t")
			west.awaitEnd("t", 0, 1, 5*time.Second)

			fails.Store(true)
			east.produce("t", 0, "b")
			var health, api strings.Builder
			for range 30 {
				time.Sleep(10 * time.Second)
				west.writeOutputs(&health, &api)
			}

			wantNoSecrets(t, &health, &api, &log, "hunter2", basic[7:15], "key "+short)
			const rest = "as [redacted] is wrong"
			if inHealth, inAPI := strings.Contains(health.String(), rest), strings.Contains(api.String(), rest); !inHealth || inAPI != c.isShown {
				t.Errorf("the status has the rest of the text: %v, and the API: %v; want true and %v", inHealth, inAPI, c.isShown)
			}
		})
	}
}

// An error can outlast the password that it has, which is usually changed because of that error.
func TestNoErrorOfTheServerShowsAFormerSecret(t *testing.T) {
	for name, c := range tellingFaults() {
		bubbleRun(t, name, func(t *testing.T) {
			var fails, isChanged atomic.Bool
			var log lockedLog
			east, west := newCopying(t, func(east, west *copying) {
				withHookedTasks(east, west)
				west.logger = slog.New(slog.NewTextHandler(&log, nil))
				c.prepare(west, func() error {
					switch {
					case isChanged.Load():
						time.Sleep(20 * time.Second) // no new result replaces the error
					case fails.Load():
						return errors.New("hunter2 is wrong")
					}
					return nil
				})
			}, "ssl.key.password", "hunter2")
			east.produce("t", 0, "a")
			west.createMirrors("t")
			west.awaitEnd("t", 0, 1, 5*time.Second)

			fails.Store(true)
			east.produce("t", 0, "b")
			time.Sleep(2*time.Minute + 50*time.Millisecond)
			isChanged.Store(true)

			var health, api strings.Builder
			for _, password := range []string{"second-one", "third-one"} {
				west.alterLink("ssl.key.password", password)
				for range 16 {
					time.Sleep(time.Second)
					west.writeOutputs(&health, &api)
				}
			}
			wantNoSecrets(t, &health, &api, &log, "hunter2")
		})
	}
}

// An unknown config or option may be a secret, or a region that the address of a broker has too.
func TestAnErrorLosesOnlyItsSecrets(t *testing.T) {
	const (
		noHost  = "lookup b-3.orders.kafka.us-east-1.example.com: no such host"
		expired = "x509: the certificate of 10.0.0.7, which is b-3.example.com, has expired"
		key     = "q8Zr1made7upLm0aXw3kT5vB"
	)
	login := func(option string) []string {
		jaas := `com.example.LoginModule required username="dr" password="hunter2" ` + option + `;`
		return []string{"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas}
	}

	for name, c := range map[string]struct {
		configs    []string
		text, want string
	}{
		"a region in an option": {login(`awsStsRegion="us-east-1"`), noHost, noHost},
		"a region in a config":  {[]string{"myserver.region", "us-east-1"}, noHost, noHost},
		"a number in an option": {login(`awsMaxRetries="3"`), expired, expired},
		"a number in a config":  {[]string{"myserver.retries", "0"}, expired, expired},
		"a password":            {login(`debug="0"`), "10.0.0.7 rejects hunter2", "10.0.0.7 rejects [redacted]"},
		"a key in an option":    {login(`signature="` + key + `"`), "10.0.0.7 rejects x" + key, "10.0.0.7 rejects x[redacted]"},
		"a key in a config":     {[]string{"myserver.hmac", key}, "10.0.0.7 rejects x" + key, "10.0.0.7 rejects x[redacted]"},
	} {
		for _, call := range []string{"Read", "Dial"} {
			bubbleRun(t, name+", in "+call, func(t *testing.T) {
				var fails atomic.Bool
				var log lockedLog
				fault := func(in string) error {
					if in != call || !fails.Load() {
						return nil
					}
					return errors.New(c.text)
				}
				east, west := newCopying(t, func(_, west *copying) {
					west.logger = slog.New(slog.NewTextHandler(&log, nil))
					west.onDial = func(_ context.Context, peer store.Peer) (store.Peer, error) { return peer, fault("Dial") }
					failRead(func(err error) error { return err })(west, func() error { return fault("Read") })
				}, c.configs...)
				east.produce("t", 0, "a")
				west.createMirrors("t")
				settle()

				fails.Store(true)
				east.produce("t", 0, "b")
				time.Sleep(3 * time.Minute)
				var health, api strings.Builder
				west.writeOutputs(&health, &api)
				wantNoSecrets(t, &health, &api, &log, "hunter2", key)
				if !strings.Contains(log.String(), c.want) {
					t.Errorf("the log lacks %q: %s", c.want, &log)
				}
			})
		}
	}
}

// writeOutputs writes the status to health, and an export and the API's answers about the link and its topic to api.
func (s *copying) writeOutputs(health, api *strings.Builder) {
	ctx := asAdmin(context.Background())
	s.must(json.NewEncoder(health).Encode(s.host.Monitor().Status()))
	s.must(s.host.Cluster().Export(ctx, api, nil))
	for _, op := range []link.Operation{link.OpGetMirror, link.OpGetLink, link.OpListConfigs} {
		query := map[string][]string{"include_state_transition_errors": {"true"}, "include_tasks": {"true"}}
		api.Write(s.host.Cluster().Do(ctx, store.Call{Operation: op, Link: "dr", Topic: "t", Query: query}).Body)
	}
}

func wantNoSecrets(t *testing.T, health, api, log fmt.Stringer, secrets ...string) {
	t.Helper()
	for place, text := range map[string]string{"the status": health.String(), "the API or an export": api.String(), "the log": log.String()} {
		for _, secret := range secrets {
			if at := strings.Index(text, secret); at >= 0 {
				t.Errorf("%s has the secret %q: %s", place, secret, text[max(at-300, 0):at+len(secret)])
			}
		}
	}
}

type tellingKeyring struct{}

func (tellingKeyring) Current() string { return "1" }

func (tellingKeyring) Key(context.Context, string) ([]byte, error) {
	return nil, errors.New("GET https://vault.example.com/key?token=hunter2 fails")
}

func TestTheStatusHasNoLoginOfTheKeyService(t *testing.T) {
	bubbleRun(t, "a missing key", func(t *testing.T) {
		_, west := newCopying(t, func(_, west *copying) { west.keys = tellingKeyring{} })
		settle()
		if err := west.health(); !errors.Is(err, store.ErrSealed) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the health is %v", err)
		}
	})
}
