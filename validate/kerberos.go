package validate

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

var (
	ruleNoServiceName = &Rule{
		Code: "kerberos-service-name", Severity: SeverityError, Confidence: link.Documented, Source: "APACHE SaslChannelBuilder.java",
		Title:   "GSSAPI has no service name.",
		Why:     "Kafka rejects the login: No serviceName defined.",
		Cure:    "Add sasl.kerberos.service.name=kafka, or the name that your brokers use.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=GSSAPI", "sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;"),
	}
	ruleTwoServiceNames = &Rule{
		Code: "kerberos-service-names-differ", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE KerberosLogin.java; KBROKER",
		Title:   "The login and sasl.kerberos.service.name name different services.",
		Why:     "Kafka can't log in until they are the same. It is only a warning, because a link that changes one config at a time passes through this state.",
		Cure:    "Use the name of your brokers' service in both, or remove the wrong one.",
		Example: exampleWith("security.protocol=SASL_SSL", "sasl.mechanism=GSSAPI", "sasl.kerberos.service.name=broker", `sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true serviceName="kafka";`),
	}
)

const (
	// ibmKerberosPackage has the login module for Kerberos in IBM's Java. Its options differ, and are not checked.
	ibmKerberosPackage = "com.ibm.security.auth.module."
	// kafkaKerberosPackage has Kafka's classes for Kerberos. None of them is a login module.
	kafkaKerberosPackage = "org.apache.kafka.common.security.kerberos."
)

// checkKerberos reports a login for Kerberos that can't work. at is the value that selects Kerberos.
func checkKerberos(r *report, e connectionSide, login *jaas.Login, at place) {
	if lacksServiceName(e, login) {
		e.addMissing(r, ruleNoServiceName, kServiceName, at,
			e.name(kMechanism)+" is GSSAPI, but neither "+e.name(kServiceName)+
				" nor serviceName in "+e.name(kJAAS)+" names the service",
			"Add "+e.name(kServiceName)+"=kafka, or the name that your brokers use.")
		return
	}
	if e.mayHaveOwnClass(kLoginClass) {
		return // it can log in in any way
	}

	checkServiceNamesAgree(r, e, login)
	if moduleOf(login) == (loginModule{jaas.PackageOf[jaas.KerberosModule], jaas.KerberosModule}) && !e.key(kJAAS).mayBeMisplaced() {
		checkKerberosKeys(r, e, login)
	}
}

func lacksServiceName(e connectionSide, login *jaas.Login) bool {
	return !e.key(kServiceName).set && login.Value("serviceName") == ""
}

// mayHaveOwnClass reports whether a key may name a class that is not Kafka's.
func (e connectionSide) mayHaveOwnClass(id keyID) bool {
	return !e.lacks(id) && !isKafkaClass(e.key(id).value)
}

// checkServiceNamesAgree reports two service names that differ. For Kafka, an empty name is a name too.
func checkServiceNamesAgree(r *report, e connectionSide, login *jaas.Login) {
	config, option := e.key(kServiceName), login.Value("serviceName")
	if !config.given || config.conflicting || !login.Has("serviceName") || r.hasPlaceholder(config.value) || isUnknownOption(r, option) {
		return
	}
	if config.value != unescape(option) {
		r.add(ruleTwoServiceNames, e.valueOf(kServiceName),
			e.name(kServiceName)+" and serviceName in "+e.name(kJAAS)+" differ, so Kafka can't log in")
	}
}

// isUnknownOption reports whether the value of an option has a placeholder, or had one before [parseLogin] filled it in.
func isUnknownOption(r *report, v string) bool {
	return r.hasPlaceholder(v) || strings.Contains(v, filler)
}

// checkKerberosKeys reports a login that gets its keys neither from a keytab nor from the ticket cache.
func checkKerberosKeys(r *report, e connectionSide, login *jaas.Login) {
	mayBeOn := func(option string) bool {
		v := login.Value(option)
		return text.EqualFold(v, "true") || isUnknownOption(r, v)
	}
	usesKeytab, usesCache := mayBeOn("useKeyTab"), mayBeOn("useTicketCache")

	var fault string
	switch {
	case login.Has("keyTab") && !usesKeytab:
		fault = "has keyTab without useKeyTab=true, which Java rejects"
	case login.Has("ticketCache") && !usesCache:
		fault = "has ticketCache without useTicketCache=true, which Java rejects"
	case e.mayHaveOwnClass(kLoginHandler): // it can supply a name and a password
		return
	case usesCache && !usesKeytab && text.EqualFold(login.Value("storeKey"), "true"):
		fault = "has storeKey=true, but the ticket cache has no key to store"
	case usesCache:
		return
	case !usesKeytab:
		fault = "has neither useKeyTab=true nor useTicketCache=true, and Kafka can't log in to Kerberos with a password"
	case login.Value("principal") == "":
		fault = "uses a keytab, but has no principal"
	case !login.Has("keyTab") && login.OtherSpelling("keyTab") != "":
		fault = "spells the option keyTab differently, so that the file is not read"
	default:
		return
	}

	hint := "Replace the options about keys with" + usualOptions[jaas.KerberosModule] + ", spelt like this. " +
		"To use the ticket cache instead, set useTicketCache=true, and remove keyTab and storeKey."
	r.add(ruleNoCredential, e.valueOf(kJAAS), e.name(kJAAS)+" "+fault, hint)
}
