package validate

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

var (
	ruleCloudProtocol = &Rule{
		Code: "cloud-protocol", Severity: SeverityWarning, Confidence: link.Documented, Source: "DOC-SEC; TF 609-638",
		Title:   "The link connects to Confluent Cloud without SASL_SSL.",
		Why:     "Its listeners accept only SASL_SSL.",
		Cure:    "Set security.protocol=SASL_SSL.",
		Example: exampleWith("bootstrap.servers=pkc-0example.eu-west-1.aws.confluent.cloud:9092"),
	}
	ruleCloudMechanism = &Rule{
		Code: "cloud-mechanism", Severity: SeverityWarning, Confidence: link.Documented, Source: "DOC-SEC; TF 609-638; KCP",
		Title:   "Confluent Cloud doesn't accept this mechanism.",
		Why:     "Its listeners accept only PLAIN and OAUTHBEARER, and its links can't log in with IAM.",
		Cure:    "Use PLAIN with an API key to log in to Confluent Cloud. To log in from there to Amazon MSK, use SCRAM-SHA-512 or a client certificate.",
		Example: exampleWith("bootstrap.servers=pkc-0example.eu-west-1.aws.confluent.cloud:9092", "security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="wonder";`),
	}
)

// checkCloudRemote checks that a half which connects to Confluent Cloud uses a login that its
// listeners accept. Messages begin with cluster, the result of cloudRemote.
func checkCloudRemote(r *report, e connectionSide, cluster string) {
	switch protocol := e.key(kProtocol); {
	case protocol.likelyEntry != 0 || e.mayHideKeys:
	case protocol.given:
		checkCloudLogin(r, e, cluster)
	case !e.key(kJAAS).set: // if it is set, checkUnused reports the missing protocol
		r.add(ruleCloudProtocol, e.valueOf(kBootstrap), cluster+", which doesn't accept PLAINTEXT, the default of security.protocol",
			"Add security.protocol=SASL_SSL, sasl.mechanism=PLAIN and sasl.jaas.config with an API key.")
	}
}

// checkCloudLogin checks the login to a cluster in Confluent Cloud. Messages begin with cluster.
func checkCloudLogin(r *report, e connectionSide, cluster string) {
	protocol := e.protocol()
	mechanism, said := e.mechanism()
	switch {
	case protocol == "SSL" && e.lacks(kKeystoreLocation) && e.lacks(kKeystoreKey):
		protocol += " without a certificate of the client"
	case protocol == "PLAINTEXT" || protocol == "SASL_PLAINTEXT":
	case protocol == "SASL_SSL" && unsupportedByCloud(mechanism) && (mechanism != kerberos || e.opts.Edition.Product != link.Cloud):
		r.add(ruleCloudMechanism, e.valueOf(said), cluster+", which accepts only PLAIN and OAUTHBEARER, but "+e.name(kMechanism)+" is "+show(mechanism), apiKeyHint(e))
		return
	default:
		return
	}
	r.add(ruleCloudProtocol, e.valueOf(kProtocol), cluster+", which doesn't accept "+protocol+" ("+e.name(kProtocol)+")", "Set "+e.name(kProtocol)+"=SASL_SSL.")
}

// apiKeyHint returns the hint for a side that logs in to Confluent Cloud with another mechanism.
func apiKeyHint(e connectionSide) string {
	return "Set " + e.name(kMechanism) + "=PLAIN, and use " + fullName(jaas.PlainModule) + " with an API key."
}

// checkCloudIAM reports that a half in Confluent Cloud logs in with IAM, unless the mechanism has a problem already.
func checkCloudIAM(r *report, e connectionSide) {
	if !e.logsInWithIAM() || e.hasProblem(r, kMechanism) {
		return
	}

	hint := "Replace the login and its callback handlers with SCRAM-SHA-512 or a client certificate, and use the port for that login. " +
		"If the other cluster accepts only IAM, link through a cluster of Confluent Platform."
	if e.side == localSide || cloudRemote(e.half) != "" {
		hint = apiKeyHint(e)
	}
	r.add(ruleCloudMechanism, e.valueOf(kMechanism),
		e.name(kMechanism)+" is "+e.key(kMechanism).value+" and logs in with IAM, which a link in Confluent Cloud can't do", hint)
}

// logsInWithIAM reports whether a side uses Amazon's mechanism, or OAUTHBEARER with Amazon's handler.
func (e connectionSide) logsInWithIAM() bool {
	isUnused := e.inbound || e.side == localSide && e.mode == link.ModeDestination
	if protocol := e.protocol(); isUnused || protocol == "PLAINTEXT" || protocol == "SSL" {
		return false
	}
	mechanism := e.key(kMechanism).value
	return mechanism == iam || mechanism == oauth && strings.HasPrefix(e.key(kLoginHandler).value, jaas.PackageOf[jaas.IAMModule])
}

// unsupportedByCloud reports whether Confluent Cloud's listeners reject a mechanism. It is false for
// unknown mechanisms, which another rule reports.
func unsupportedByCloud(mechanism string) bool {
	return mechanism != "PLAIN" && mechanism != "OAUTHBEARER" && jaas.ModuleOf[mechanism] != ""
}
