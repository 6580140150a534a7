package validate

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// These tests have a second copy of the short lists of names that the rules know, and check what each name causes.

// problemOf returns the problem of a rule in a half with these configs, or nil.
func problemOf(rule *Rule, pairs ...string) *Problem {
	found := Create(link.NewCreateRequest(dest(pairs...)...), nil)
	if i := slices.IndexFunc(found, func(p Problem) bool { return p.Code == rule.Code }); i >= 0 {
		return &found[i]
	}
	return nil
}

func TestEachClassFitsItsKeyAndMechanisms(t *testing.T) {
	const (
		security = "org.apache.kafka.common.security."
		password = "PLAIN SCRAM-SHA-256 SCRAM-SHA-512"
		all      = password + " OAUTHBEARER GSSAPI AWS_MSK_IAM"
	)
	oracle := map[string]map[string]string{ // the mechanisms, by key and class
		"sasl.login.callback.handler.class": {
			security + "oauthbearer.OAuthBearerLoginCallbackHandler":                              "OAUTHBEARER",
			security + "oauthbearer.secured.OAuthBearerLoginCallbackHandler":                      "OAUTHBEARER",
			security + "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler": "OAUTHBEARER",
			security + "authenticator.AbstractLogin$DefaultLoginCallbackHandler":                  password + " GSSAPI AWS_MSK_IAM",
		},
		"sasl.client.callback.handler.class": {
			security + "authenticator.SaslClientCallbackHandler":                    password,
			security + "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler": "OAUTHBEARER",
			security + "kerberos.KerberosClientCallbackHandler":                     "GSSAPI",
			"software.amazon.msk.auth.iam.IAMClientCallbackHandler":                 "AWS_MSK_IAM",
		},
		"sasl.login.class": {
			security + "authenticator.DefaultLogin":                       all,
			security + "kerberos.KerberosLogin":                           "GSSAPI",
			security + "oauthbearer.internals.OAuthBearerRefreshingLogin": "OAUTHBEARER",
		},
		"ssl.engine.factory.class": {
			security + "ssl.DefaultSslEngineFactory":           all,
			security + "ssl.CommonNameLoggingSslEngineFactory": all,
		},
		"sasl.oauthbearer.jwt.retriever.class": {
			security + "oauthbearer.DefaultJwtRetriever":           all,
			security + "oauthbearer.ClientCredentialsJwtRetriever": all,
			security + "oauthbearer.JwtBearerJwtRetriever":         all,
			security + "oauthbearer.FileJwtRetriever":              all,
		},
		"sasl.oauthbearer.jwt.validator.class": {
			security + "oauthbearer.DefaultJwtValidator": all,
			security + "oauthbearer.ClientJwtValidator":  all,
			security + "oauthbearer.BrokerJwtValidator":  all,
		},
		"metric.reporters": {
			"org.apache.kafka.common.metrics.JmxReporter":                         all,
			"org.apache.kafka.common.telemetry.internals.ClientTelemetryReporter": all,
		},
	}

	count := 0
	for key, classes := range oracle {
		count += len(classes)
		for class, fitting := range classes {
			if p := problemOf(ruleWrongClass, key, class); p != nil {
				t.Errorf("%s=%s: %s", key, class, p.Message)
			}
			for mechanism := range strings.FieldsSeq(all) {
				p := problemOf(ruleWrongHandler, "security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", "${LOGIN}", key, class)
				if fits := slices.Contains(strings.Fields(fitting), mechanism); fits != (p == nil) {
					t.Errorf("%s with %s: the problem is %v", class, mechanism, p)
				}
			}
		}
	}
	if count != len(knownClasses) {
		t.Errorf("the oracle has %d of %d classes", count, len(knownClasses))
	}
}

func TestUsualProvidersGetTheirClassInTheHint(t *testing.T) {
	for name, class := range map[string]string{"file": "File", "dir": "Directory", "directory": "Directory", "env": "EnvVar"} {
		want := "Add config.providers." + name + ".class=org.apache.kafka.common.config.provider." + class + "ConfigProvider."
		if p := problemOf(ruleProviderNoClass, "config.providers", name); p == nil || p.Hint != want {
			t.Errorf("%s: the problem is %+v, want the hint %q", name, p, want)
		}
	}
}

func TestOldAndDatagramProtocolsAreUnusable(t *testing.T) {
	for _, protocol := range []string{"TLSv1.1", "TLSv1", "SSLv3", "DTLS", "DTLSv1.2", "DTLSv1.0"} {
		if p := problemOf(ruleNoTLSVersion, "security.protocol", "SSL", "ssl.protocol", protocol); p == nil || p.Hint != "Use TLSv1.3 or TLSv1.2." {
			t.Errorf("%s: the problem is %+v", protocol, p)
		}
	}
}

func TestStoresOfOtherProvidersAreKnown(t *testing.T) {
	for _, kind := range []string{"BCFKS", "BKS", "JCEKS", "DKS", "PKCS11", "XKS"} {
		if known := otherStore(specOf["ssl.keystore.type"], kind); known != (kind != "XKS") {
			t.Errorf("%s is known: %t", kind, known)
		}
	}
}

func TestOtherNamesOfVerbsGetTheVerbInTheHint(t *testing.T) {
	for want, names := range map[link.Verb][]link.Verb{
		link.ReverseAndStart:    {"promote-local-and-start-remote-mirror", "reverse-and-start", "reverse"},
		link.ReverseAndPause:    {"promote-local-and-pause-remote-mirror", "reverse-and-pause"},
		link.TruncateAndRestore: {"restore", "truncate"},
		link.Resume:             {"unpause"},
	} {
		for _, name := range names {
			if got := verbHint(name); got != "Use "+string(want)+"." {
				t.Errorf("%s: the hint is %q, want %s", name, got, want)
			}
		}
	}
}

func TestMessagesNameOnlyKnownLoginOptions(t *testing.T) {
	for option := range strings.FieldsSeq(`username password clientId clientSecret scope principal keyTab useKeyTab storeKey
		useTicketCache serviceName tokenauth metadataServerUrls extension_logicalCluster extension_identityPoolId`) {
		if got := optionText(option); got != "the option "+option {
			t.Errorf("%s is called %q", option, got)
		}
	}
	if got := optionText("wonder"); got != "an option" {
		t.Errorf("a part of a secret is called %q", got)
	}
}
