package store_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

const tokenEndpoint = "sasl.oauthbearer.token.endpoint.url"

// valuesWithSecrets have the secret hunter2 in the value of a key that is not sensitive.
var valuesWithSecrets = map[string]struct {
	key, value string
	isURL      bool
}{
	"a login":                    {tokenEndpoint, "https://dr:hunter2@login.example.com/token", true},
	"a login with a slash":       {tokenEndpoint, "https://dr:hunter2/x@login.example.com/token", true},
	"a login without a scheme":   {tokenEndpoint, "dr:hunter2@login.example.com/token", true},
	"digits and a slash":         {tokenEndpoint, "https://dr:77/hunter2@login.example.com/token", true},
	"digits and a question mark": {tokenEndpoint, "https://dr:77?hunter2@login.example.com/token", true},
	"digits and a number sign":   {tokenEndpoint, "https://dr:77#hunter2@login.example.com/token", true},
	"a parameter after a URL":    {tokenEndpoint, "https://login.example.com/token?resource=https://api.example.com&sig=hunter2", true},
	"a parameter":                {tokenEndpoint, "https://login.example.com/token?client_secret=hunter2", true},
	"a signature":                {"sasl.oauthbearer.jwks.endpoint.url", "https://login.example.com/keys?sig=hunter2", true},
	"two lines as one":           {"ssl.truststore.location", "/etc/trust.jks ssl.truststore.password=hunter2", false},
}

func exportOf(t *testing.T, c *store.Cluster, sealed bool) string {
	t.Helper()
	return export(t, c, &store.ExportOptions{Sealed: sealed})
}

func setConfigs(t *testing.T, c *store.Cluster, changes ...link.ConfigChange) error {
	return second(c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(changes...), nil))
}

func TestASecretWithinAValueIsNeitherListedNorExported(t *testing.T) {
	for name, c := range valuesWithSecrets {
		t.Run(name, func(t *testing.T) {
			cluster, dialled, err := spy(t, newBackend(), nil, nil)
			wantErrorIs(t, err, nil)
			wantErrorIs(t, second(cluster.CreateLink(t.Context(), "L", fromB(c.key, c.value), nil)), store.ErrPeerUnreachable)
			wantValue(t, "the Dialer's value", revealed(*dialled, c.key), c.value)
			wantErrorIs(t, second(cluster.CreateLink(t.Context(), "L", fromB(c.key, c.value), skipRemote())), nil)

			one := cluster.Do(t.Context(), store.Call{Operation: link.OpGetConfig, Link: "L", Config: c.key}).Body
			wantValue(t, "listed as sensitive", bytes.Contains(one, []byte(`sensitive":true`)), true)
			for place, text := range map[string]string{
				"the config":                        string(one),
				"the list":                          string(cluster.Do(t.Context(), store.Call{Operation: link.OpListConfigs, Link: "L"}).Body),
				"an export":                         exportOf(t, cluster, false),
				"a sealed export without a keyring": exportOf(t, cluster, true),
			} {
				if strings.Contains(text, "hunter2") || !strings.Contains(text, c.key) {
					t.Errorf("%s has the secret, or lacks its key: %s", place, text)
				}
			}

			loaded := withAgreeable(t, newBackend(), nil)
			wantErrorIs(t, loaded.Import(t.Context(), strings.NewReader(exportOf(t, cluster, false))), nil)
			wantErrorIs(t, setConfigs(t, loaded, link.SetConfig(c.key, c.value)), nil)
		})
	}
}

func TestAKeyringAndTheSimulatorRejectANewURLWithASecret(t *testing.T) {
	for name, c := range valuesWithSecrets {
		for kind, cluster := range map[string]*store.Cluster{
			"a keyring":     withAgreeable(t, newBackend(), newRing("1")),
			"the simulator": clustertest.NewT(t, "a").Cluster("a"),
		} {
			t.Run(name+" and "+kind, func(t *testing.T) {
				var want error
				if c.isURL {
					want = store.ErrInvalidRequest
				}
				dryRun := &store.CreateLinkOptions{SkipRemote: true, ValidateOnly: true}
				creation := second(cluster.CreateLink(t.Context(), "L", fromB(c.key, c.value), dryRun))
				wantErrorIs(t, second(cluster.CreateLink(t.Context(), "L", fromB(tokenEndpoint, "https://idp/a@shop?tenant=1"), skipRemote())), nil)

				for _, err := range []error{creation, setConfigs(t, cluster, link.SetConfig(c.key, c.value))} {
					wantErrorIs(t, err, want)
					if err != nil && (strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), c.key)) {
						t.Errorf("the error has the secret, or lacks its key: %v", err)
					}
				}
			})
		}
	}
}

func TestAKeyringAcceptsAndListsAHarmlessURL(t *testing.T) {
	c := withAgreeable(t, newBackend(), newRing("1"))
	wantErrorIs(t, second(c.CreateLink(t.Context(), "L", fromB(), skipRemote())), nil)

	err := setConfigs(t, c, link.SetConfig(tokenEndpoint, "https://idp:8443/users/a@b.com/token"))
	if err == nil || !strings.Contains(err.Error(), "%40") {
		t.Errorf("the error for an @ after a port is %v; want the hint %%40", err)
	}

	for _, url := range []string{"https://idp:8443/users/a%40b.com/token", "https://idp/token?auth=basic"} {
		wantErrorIs(t, setConfigs(t, c, link.SetConfig(tokenEndpoint, url)), nil)
		listed := c.Do(t.Context(), store.Call{Operation: link.OpGetConfig, Link: "L", Config: tokenEndpoint}).Body
		wantValue(t, url+" is listed", bytes.Contains(listed, []byte(url)), true)
	}
}

func TestAHiddenURLThatIsWrittenBackStaysAsItIs(t *testing.T) {
	const url = "https://idp:8443/users/a@b.com/token"
	c, dialled, err := spy(t, newBackend(), nil, nil)
	wantErrorIs(t, err, nil)
	wantErrorIs(t, second(c.CreateLink(t.Context(), "L", fromB(tokenEndpoint, url), skipRemote())), nil)

	_, printed, _ := strings.Cut(link.NewConfig(tokenEndpoint, url).String(), "=")
	for _, change := range []link.ConfigChange{{Name: tokenEndpoint, Null: true}, link.SetConfig(tokenEndpoint, printed)} {
		if setConfigs(t, c, change) == nil {
			t.Errorf("the change %v is accepted", change)
		}
	}

	wantErrorIs(t, second(c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)), store.ErrPeerUnreachable)
	wantValue(t, "the Dialer's URL", revealed(*dialled, tokenEndpoint), url)
}

func TestAStoredURLWithASecretGoesOnWorking(t *testing.T) {
	for name, url := range map[string]string{
		"a login":           "https://dr:hunter2@login.example.com/token",
		"an @ after a port": "https://login.example.com:8443/hunter2@shop/token",
	} {
		t.Run(name, func(t *testing.T) { checkStoredURLWorks(t, url) })
	}
}

func checkStoredURLWorks(t *testing.T, url string) {
	backend := newBackend()
	wantErrorIs(t, second(withAgreeable(t, backend, nil).CreateLink(t.Context(), "L", fromB(tokenEndpoint, url), skipRemote())), nil)

	// A reconciler sends each hidden config again.
	sealing := withAgreeable(t, backend, newRing("1"))
	wantErrorIs(t, setConfigs(t, sealing, link.SetConfig(tokenEndpoint, url), link.SetConfig("ssl.key.password", "Zq-other")), nil)
	wantErrorIs(t, setConfigs(t, sealing, link.SetConfig(tokenEndpoint, url+"2")), store.ErrInvalidRequest)
	wantValue(t, "in an export without secrets", strings.Contains(exportOf(t, sealing, false), "hunter2"), false)

	loaded, dialled, err := spy(t, newBackend(), newRing("1"), nil)
	wantErrorIs(t, err, nil)
	wantErrorIs(t, loaded.Import(t.Context(), strings.NewReader(exportOf(t, sealing, true))), nil)
	wantErrorIs(t, second(loaded.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)), store.ErrPeerUnreachable)
	wantValue(t, "the Dialer's URL", revealed(*dialled, tokenEndpoint), url)
	wantValue(t, "the Dialer's password", revealed(*dialled, "ssl.key.password"), "Zq-other")
	wantErrorIs(t, setConfigs(t, loaded, link.DeleteConfig(tokenEndpoint)), nil)
}

func TestTheMessageOfATaskLacksTheSecretsOfItsLink(t *testing.T) {
	c := withAgreeable(t, newBackend(), newRing("1"))
	wantErrorIs(t, second(c.CreateLink(t.Context(), "L", fromB("ssl.key.password", "hunter2-made-up"), skipRemote())), nil)

	filler := strings.Repeat(".", 990) // the secret would be cut in two
	report := store.TaskReport{Task: link.TaskTopicConfigsSync, Event: fsm.EventTaskError, Error: link.TaskInternalError, Message: filler + "hunter2-made-up"}
	l, err := c.ReportTask(t.Context(), "L", report, nil)
	wantErrorIs(t, err, nil)
	wantValue(t, "the message", l.Tasks[slices.Index(link.TaskNames(), report.Task)].Message, filler+"[redacted]")
}
