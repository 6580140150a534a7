package validate

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/addr"
	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

var (
	ruleNoHandler = &Rule{
		Code: "oauth-handler-missing", Severity: SeverityWarning, Confidence: link.Documented, Source: "APACHE OAuthBearerLoginModule.java; TF 627-630",
		Title:   "OAUTHBEARER has no login callback handler.",
		Why:     "The default handler creates unsecured tokens, which secured clusters reject.",
		Cure:    "Add sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="link" clientSecret="wonder";`),
	}
	ruleOAuthCluster = &Rule{
		Code: "oauth-cluster-differs", Severity: SeverityWarning, Confidence: link.Inferred, Source: "TF resource_cluster_link.go:627-630",
		Title:   "The token is for another cluster than the one that the link logs in to.",
		Why:     "extension_logicalCluster names the cluster that the token is for.",
		Cure:    "Set extension_logicalCluster to the id of the cluster that the link logs in to.",
		Example: exampleWith("source_cluster_id=lkc-b2222", "security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler", "sasl.oauthbearer.token.endpoint.url=https://login.example.com/token", `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="link" clientSecret="wonder" extension_logicalCluster="lkc-c3333";`),
	}
	ruleNoTokenURL = &Rule{
		Code: "oauth-endpoint-missing", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE ConfigurationUtils.java; TF 627-630",
		Title:   "The OAuth login handler has no token endpoint.",
		Why:     "It rejects the configuration.",
		Cure:    "Add sasl.oauthbearer.token.endpoint.url, such as https://login.example.com/token.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler", `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="link" clientSecret="wonder";`),
	}
	ruleNoCredential = &Rule{
		Code: "sasl-no-credential", Severity: SeverityWarning, Confidence: link.Inferred, Source: "APACHE PlainLoginModule.java, ScramLoginModule.java",
		Title:   "The login module has no user name or no password.",
		Why:     "The login fails.",
		Cure:    "Add the missing option before the semicolon.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=PLAIN", `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="alice";`),
	}
)

// Handlers of Apache Kafka that fetch tokens, and the one of Amazon MSK.
const (
	iamHandler           = "software.amazon.msk.auth.iam.IAMClientCallbackHandler"
	apacheHandler        = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
	apacheHandlerSecured = "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler"
)

// handlers has the classes for hints.
var handlers = []string{apacheHandler, apacheHandlerSecured, iamHandler}

// checkOAuth checks the configs that OAUTHBEARER needs in addition to the JAAS value.
func checkOAuth(r *report, e connectionSide, login *jaas.Login) {
	handler := e.key(kLoginHandler).value
	if handler == "" {
		if e.key(kLoginHandler).likelyEntry == 0 && !e.key(kLoginClass).set && !login.HasPrefix("unsecured") {
			hint := "Add " + e.name(kLoginHandler) + "=" + apacheHandler
			if !e.key(kTokenURL).set {
				hint += " and " + e.name(kTokenURL)
			}
			r.add(ruleNoHandler, e.missing(kLoginHandler, kMechanism), e.name(kMechanism)+" is OAUTHBEARER, but "+e.name(kLoginHandler)+" is missing: the default handler creates unsecured tokens",
				hint+".")
		}
		return
	}
	if handler != apacheHandler && handler != apacheHandlerSecured {
		return
	}
	url := e.key(kTokenURL).value
	if !hasScheme(url, "file") {
		checkOAuthClient(r, e, login)
	}
	want := e.remote
	if e.side == localSide {
		want = e.local
	}
	if is := login.Value("extension_logicalCluster"); addr.IsCloudID(want) && addr.IsCloudID(is) && is != want {
		r.add(ruleOAuthCluster, e.valueOf(kJAAS), e.name(kJAAS)+" requests a token for cluster "+show(is)+", but the link logs in to cluster "+show(want), "Set extension_logicalCluster="+want+".")
	}
	if !e.key(kTokenURL).given { // checkTokenURL reports an empty one
		e.addMissing(r, ruleNoTokenURL, kTokenURL, e.missing(kTokenURL, kLoginHandler), e.name(kTokenURL)+" is missing, which "+e.name(kLoginHandler)+" needs to fetch tokens",
			"Add "+e.name(kTokenURL)+", such as https://login.example.com/token.")
	}
}

func hasScheme(url string, schemes ...string) bool {
	scheme, _, ok := strings.Cut(url, ":")
	return ok && containsFold(schemes, scheme)
}

// checkOAuthClient reports missing client credentials, which Apache Kafka's handler needs to request a
// token. In newer releases, other keys than the JAAS value can have them.
func checkOAuthClient(r *report, e connectionSide, login *jaas.Login) {
	if login.Value("clientId") != "" && login.Value("clientSecret") != "" || e.key(kProviders).set || e.key(kJAAS).likelyEntry != 0 {
		return
	}
	for i := range e.req.Configs {
		_, setting, _ := strings.Cut(e.req.Configs[i].Name, "sasl.oauthbearer.")
		if strings.HasPrefix(setting, "client.credentials.") || strings.HasPrefix(setting, "assertion.") || strings.HasPrefix(setting, "jwt.retriever.") {
			return
		}
	}
	for _, option := range [...]string{"clientId", "clientSecret"} {
		if login.Value(option) == "" {
			r.add(ruleNoCredential, e.valueOf(kJAAS), e.name(kJAAS)+" has no "+option+", which "+e.name(kLoginHandler)+" needs", "Add "+option+`="…" before the semicolon.`+login.OtherSpelling(option))
		}
	}
}
