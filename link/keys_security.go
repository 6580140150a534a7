package link

import (
	"slices"
	"strings"
)

// saslKeys configure how the link logs in to the other cluster. Each has a counterpart
// for the local cluster, see [localKeys].
var saslKeys = keyRows(Key{
	Category: CategorySecurity, Availability: platformListed, Modes: allModes, Connections: outbound, Confidence: Documented,
	DependsOn: "security.protocol in SASL_*",
}, []Key{
	{
		Name: "security.protocol", Type: TypeEnum, Availability: changeable, Default: "PLAINTEXT",
		Values: []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, FoldCase: true,
		DependsOn:    "SASL_* needs a non-empty sasl.mechanism",
		RequiredWhen: "the other cluster is not PLAINTEXT; Confluent Cloud needs SASL_SSL",
		Doc:          "Protocol of the connections to the other cluster: plain or TLS, with or without SASL.",
		Source:       "TFDATA 644; CPCAP 661; APACHE AdminClientConfig.java:258, SecurityProtocol.java:28-34; DOC-SEC", local: "TFDATA 284; CPCAP 312; TF 556-690",
	},
	{
		Name: "sasl.mechanism", Type: TypeEnum, Availability: changeable, Default: "GSSAPI",
		Values: []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI", "AWS_MSK_IAM"}, OpenValues: true,
		RequiredWhen: "security.protocol is SASL_SSL or SASL_PLAINTEXT",
		Doc:          "SASL mechanism with which the link logs in to the other cluster.",
		Source:       "TFDATA 629; CPCAP 599; APACHE SaslConfigs.java:200-228, CommonClientConfigs.java:285-295; DOC-SEC", local: "TFDATA 269; CPCAP 250; TF 556-690",
	},
	{
		Name: "sasl.jaas.config", Type: TypePassword, Availability: changeable, Sensitive: true,
		DependsOn:    "security.protocol in SASL_*; login module must match sasl.mechanism",
		RequiredWhen: "sasl.mechanism is set",
		Doc:          "JAAS entry, one login module with its options, for logging in to the other cluster.",
		Source:       "TFDATA 614; CPCAP 509; APACHE JaasConfig.java, JaasContext.java; TF resource_cluster_link.go:556-690", local: "TFDATA 254; CPCAP 160; TF 556-690",
	},
	{
		Name: "sasl.client.callback.handler.class", Type: TypeClass,
		Doc:    "Class that answers the callbacks of the SASL client.",
		Source: "CPCAP 504; APACHE SaslConfigs.java:200-228", local: "CPCAP 155",
	},
	{
		Name: "sasl.login.callback.handler.class", Type: TypeClass, Availability: Availability{Products: everywhere, ListedPlatform: true},
		RequiredWhen: "sasl.mechanism=OAUTHBEARER with a token endpoint",
		Doc:          "Class that carries out the login, for example by fetching an OAuth token.",
		Source:       "CPCAP 543; APACHE SaslConfigs.java:200-228; TF resource_cluster_link.go:556-690", local: "CPCAP 194; TF 556-690",
	},
	{
		Name: "sasl.login.class", Type: TypeClass,
		Doc:    "Class that replaces the built-in login.",
		Source: "CPCAP 548; APACHE SaslConfigs.java:200-228", local: "CPCAP 199",
	},
	{
		Name: "sasl.kerberos.service.name", Type: TypeString,
		RequiredWhen: "sasl.mechanism=GSSAPI (unless set in JAAS)",
		Doc:          "Kerberos service name under which the remote brokers run.",
		Source:       "CPCAP 526; APACHE SaslConfigs.java:200-228; DOC-SEC", local: "CPCAP 177",
	},
	{
		Name: "sasl.kerberos.kinit.cmd", Type: TypeString, Default: "/usr/bin/kinit",
		Doc:    "Where the kinit program is found.",
		Source: "CPCAP 514; APACHE SaslConfigs.java:200-228", local: "CPCAP 165",
	},
	{
		Name: "sasl.kerberos.ticket.renew.window.factor", Type: TypeDouble, Default: "0.8",
		Doc:    "Fraction of a ticket's lifetime after which it is renewed.",
		Source: "CPCAP 537; APACHE SaslConfigs.java:200-228", local: "CPCAP 188",
	},
	{
		Name: "sasl.kerberos.ticket.renew.jitter", Type: TypeDouble, Default: "0.05",
		Doc:    "Random fraction that is added to the renewal time.",
		Source: "CPCAP 531; APACHE SaslConfigs.java:200-228", local: "CPCAP 182",
	},
	{
		Name: "sasl.kerberos.min.time.before.relogin", Type: TypeLong, Default: "60000",
		Doc:    "Least time, in milliseconds, between two Kerberos logins.",
		Source: "CPCAP 520; APACHE SaslConfigs.java:200-228", local: "CPCAP 171",
	},
	{
		Name: "sasl.login.refresh.window.factor", Type: TypeDouble, Default: "0.8", Bounds: between(0.5, 1),
		Doc:    "Fraction of a token's lifetime after which the login is refreshed.",
		Source: "CPCAP 575; APACHE SaslConfigs.java:200-228", local: "CPCAP 226",
	},
	{
		Name: "sasl.login.refresh.window.jitter", Type: TypeDouble, Default: "0.05", Bounds: between(0, 0.25),
		Doc:    "Random fraction that is added to the refresh time.",
		Source: "CPCAP 581; APACHE SaslConfigs.java:200-228", local: "CPCAP 232",
	},
	{
		Name: "sasl.login.refresh.min.period.seconds", Type: TypeShort, Default: "60", Bounds: between(0, 900),
		Doc:    "Least time to wait before the login is refreshed.",
		Source: "CPCAP 569; APACHE SaslConfigs.java:200-228", local: "CPCAP 220",
	},
	{
		Name: "sasl.login.refresh.buffer.seconds", Type: TypeShort, Default: "300", Bounds: between(0, 3600),
		Doc:    "Time before a token expires by which it is refreshed.",
		Source: "CPCAP 563; APACHE SaslConfigs.java:200-228", local: "CPCAP 214",
	},
	{
		Name: "sasl.login.connect.timeout.ms", Type: TypeInt,
		Doc:    "Time allowed for connecting to the identity provider.",
		Source: "CPCAP 553; APACHE SaslConfigs.java:200-228", local: "CPCAP 204",
	},
	{
		Name: "sasl.login.read.timeout.ms", Type: TypeInt,
		Doc:    "Time allowed for reading from the identity provider.",
		Source: "CPCAP 558; APACHE SaslConfigs.java:200-228", local: "CPCAP 209",
	},
	{
		Name: "sasl.login.retry.backoff.ms", Type: TypeLong, Default: "100",
		Doc:    "Shortest pause before a failed login is repeated.",
		Source: "CPCAP 593; APACHE SaslConfigs.java:200-228", local: "CPCAP 244",
	},
	{
		Name: "sasl.login.retry.backoff.max.ms", Type: TypeLong, Default: "10000",
		Doc:    "Longest pause between login attempts.",
		Source: "CPCAP 587; APACHE SaslConfigs.java:200-228", local: "CPCAP 238",
	},
	{
		Name: "sasl.oauthbearer.token.endpoint.url", Type: TypeString,
		Availability: Availability{Products: everywhere, ListedPlatform: true},
		RequiredWhen: "sasl.mechanism=OAUTHBEARER with the built-in login callback handler, and no retriever of one's own",
		Doc:          "URL (http, https, file) of OAuth tokens; Kafka 4 needs it in the JVM property org.apache.kafka.sasl.oauthbearer.allowed.urls.",
		Source:       "CPCAP 656; APACHE SaslConfigs.java:200-228; TF resource_cluster_link.go:556-690", local: "CPCAP 307; TF 556-690",
	},
	{
		Name: "sasl.oauthbearer.scope.claim.name", Type: TypeString, Default: "scope",
		Doc:    "Claim of the token that contains the scope.",
		Source: "CPCAP 644; APACHE SaslConfigs.java:200-228", local: "CPCAP 295",
	},
	{
		Name: "sasl.oauthbearer.sub.claim.name", Type: TypeString, Default: "sub",
		Doc:    "Claim of the token that contains the subject.",
		Source: "CPCAP 650; APACHE SaslConfigs.java:200-228", local: "CPCAP 301",
	},
	{
		Name: "sasl.oauthbearer.jwks.endpoint.url", Type: TypeString,
		Doc:    "Address at which a validator obtains the signing keys.",
		Source: "CPCAP 639; APACHE SaslConfigs.java:200-228", local: "CPCAP 290",
	},
	{
		Name: "sasl.oauthbearer.jwks.endpoint.refresh.ms", Type: TypeLong, Default: "3600000",
		Doc:    "Time after which the signing keys are fetched again.",
		Source: "CPCAP 621; APACHE SaslConfigs.java:200-228", local: "CPCAP 272",
	},
	{
		Name: "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", Type: TypeLong, Default: "100",
		Doc:    "Shortest pause before a failed fetch of the signing keys is repeated.",
		Source: "CPCAP 633; APACHE SaslConfigs.java:200-228", local: "CPCAP 284",
	},
	{
		Name: "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", Type: TypeLong, Default: "10000",
		Doc:    "Longest pause between attempts to fetch the signing keys.",
		Source: "CPCAP 627; APACHE SaslConfigs.java:200-228", local: "CPCAP 278",
	},
	{
		Name: "sasl.oauthbearer.clock.skew.seconds", Type: TypeInt, Default: "30",
		Doc:    "Difference between clocks that is tolerated when token times are checked.",
		Source: "CPCAP 605; APACHE SaslConfigs.java:200-228", local: "CPCAP 256",
	},
	{
		Name: "sasl.oauthbearer.expected.audience", Type: TypeList,
		Doc:    "Audiences of which a token must name one.",
		Source: "CPCAP 611; APACHE SaslConfigs.java:200-228", local: "CPCAP 262",
	},
	{
		Name: "sasl.oauthbearer.expected.issuer", Type: TypeString,
		Doc:    "Issuer that a token must name.",
		Source: "CPCAP 616; APACHE SaslConfigs.java:200-228", local: "CPCAP 267",
	},
})

// sslKeys are for TLS with the other cluster. Each has a counterpart in localKeys, too.
var sslKeys = keyRows(Key{
	Category: CategorySecurity, Availability: platformListed, Modes: allModes, Connections: outbound, Confidence: Documented,
	DependsOn: "security.protocol in SSL, SASL_SSL",
}, []Key{
	{
		Name: "ssl.protocol", Type: TypeString, Availability: bothListed, Default: "TLSv1.3",
		Values: []string{"TLSv1.3", "TLSv1.2", "TLS", "SSL"}, OpenValues: true, FoldCase: true, NonEmpty: true,
		Doc:    "TLS version with which the SSL context is built.",
		Source: "TFDATA 794; CPCAP 738; APACHE SslConfigs.java:127-145", local: "TFDATA 404; CPCAP 377",
	},
	{
		Name: "ssl.provider", Type: TypeString, NonEmpty: true,
		Values: []string{"SunJSSE", "BCJSSE", "Conscrypt", "IBMJSSE2", "OpenJSSE"}, OpenValues: true,
		Doc:    "Java security provider that does the TLS work.",
		Source: "CPCAP 744; APACHE SslConfigs.java:127-145", local: "CPCAP 383",
	},
	{
		Name: "ssl.cipher.suites", Type: TypeList, Availability: bothListed,
		Doc:    "Cipher suites to allow, or all of them when not set.",
		Source: "TFDATA 689; CPCAP 679; APACHE SslConfigs.java:127-145", local: "TFDATA 299; CPCAP 318",
	},
	{
		Name: "ssl.enabled.protocols", Type: TypeList, Availability: bothListed, Default: "TLSv1.2,TLSv1.3",
		Values: []string{"TLSv1.2", "TLSv1.3", "TLSv1.1", "TLSv1"}, OpenValues: true,
		Doc:    "TLS versions that are offered.",
		Source: "TFDATA 704; CPCAP 684; APACHE SslConfigs.java:127-145", local: "TFDATA 314; CPCAP 323",
	},
	{
		Name: "ssl.endpoint.identification.algorithm", Type: TypeString, Availability: bothListed, Default: "https",
		Values: []string{"https", ""},
		Doc:    "How the host name in the server's certificate is checked, with an empty value for not at all.",
		Source: "TFDATA 719; CPCAP 690; APACHE SslConfigs.java:127-145", local: "TFDATA 329; CPCAP 329",
	},
	{
		Name: "ssl.keystore.type", Type: TypeEnum, Availability: changeable, Default: "JKS", Values: []string{"JKS", "PKCS12", "PEM"},
		RequiredWhen: "mTLS",
		Doc:          "Format of the key store with the client's own key.",
		Source:       "TFDATA 779; CPCAP 732; APACHE SslConfigs.java:127-145; DOC-SEC; KCP clusterlink.go:679-763", local: "TFDATA 389; CPCAP 371",
	},
	{
		Name: "ssl.keystore.location", Type: TypeString,
		DependsOn:    "JKS and PKCS12 also need ssl.keystore.password; a PEM file must not have one",
		RequiredWhen: "mTLS with a file store",
		Doc:          "Path of the key store file, the same on every broker.",
		Source:       "CPCAP 722; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "CPCAP 361",
	},
	{
		Name: "ssl.keystore.password", Type: TypePassword, Sensitive: true,
		DependsOn:    "ssl.keystore.location",
		RequiredWhen: "ssl.keystore.location is set and the type is JKS or PKCS12",
		Doc:          "Password that opens the key store file.",
		Source:       "CPCAP 727; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "CPCAP 366",
	},
	{
		Name: "ssl.key.password", Type: TypePassword, Availability: changeable, Sensitive: true,
		RequiredWhen: "private key is encrypted",
		Doc:          "Password that the private key is encrypted with.",
		Source:       "TFDATA 734; CPCAP 701; APACHE SslConfigs.java:127-145", local: "TFDATA 344; CPCAP 340",
	},
	{
		Name: "ssl.keystore.key", Type: TypePassword, Availability: changeable, Sensitive: true,
		DependsOn:    "ssl.keystore.type=PEM and ssl.keystore.certificate.chain; excludes ssl.keystore.location and ssl.keystore.password",
		RequiredWhen: "ssl.keystore.type=PEM without a file",
		Doc:          "Private key as PEM text in PKCS#8 form.",
		Source:       "TFDATA 764; CPCAP 717; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "TFDATA 374; CPCAP 356",
	},
	{
		Name: "ssl.keystore.certificate.chain", Type: TypePassword, Availability: changeable, Sensitive: true,
		DependsOn:    "ssl.keystore.key, and the other way round",
		RequiredWhen: "ssl.keystore.key is set",
		Doc:          "Certificate chain of the client as PEM text.",
		Source:       "TFDATA 749; CPCAP 712; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "TFDATA 359; CPCAP 351",
	},
	{
		Name: "ssl.truststore.type", Type: TypeEnum, Availability: changeable, Default: "JKS", Values: []string{"JKS", "PKCS12", "PEM"},
		RequiredWhen: "private CA",
		Doc:          "Format of the trusted certificates.",
		Source:       "TFDATA 824; CPCAP 775; APACHE SslConfigs.java:127-145; DOC-SEC; KCP clusterlink.go:679-763", local: "TFDATA 434; CPCAP 414",
	},
	{
		Name: "ssl.truststore.location", Type: TypeString,
		DependsOn:    "password optional for JKS",
		RequiredWhen: "private CA with a file store",
		Doc:          "Path of the trust store file, the same on every broker.",
		Source:       "CPCAP 765; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "CPCAP 404",
	},
	{
		Name: "ssl.truststore.password", Type: TypePassword, Sensitive: true,
		DependsOn: "ssl.truststore.location; not with PEM",
		Doc:       "Password that opens the trust store file.",
		Source:    "CPCAP 770; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "CPCAP 409",
	},
	{
		Name: "ssl.truststore.certificates", Type: TypePassword, Availability: changeable, Sensitive: true,
		DependsOn:    "ssl.truststore.type=PEM; excludes ssl.truststore.location and ssl.truststore.password",
		RequiredWhen: "ssl.truststore.type=PEM without a file",
		Doc:          "Certificates of the trusted authorities as PEM text.",
		Source:       "TFDATA 809; CPCAP 760; APACHE SslConfigs.java:127-145, DefaultSslEngineFactory.java:278-326; DOC-SEC", local: "TFDATA 419; CPCAP 399",
	},
	{
		Name: "ssl.keymanager.algorithm", Type: TypeString, Default: "SunX509", NonEmpty: true,
		Values: []string{"SunX509", "NewSunX509", "PKIX", "IbmX509"}, OpenValues: true, FoldCase: true,
		Doc:    "Algorithm of the factory that makes key managers.",
		Source: "CPCAP 706; APACHE SslConfigs.java:127-145", local: "CPCAP 345",
	},
	{
		Name: "ssl.trustmanager.algorithm", Type: TypeString, Default: "PKIX", NonEmpty: true,
		Values: []string{"PKIX", "SunX509", "SunPKIX", "X509", "X.509", "IbmX509", "IbmPKIX"}, OpenValues: true, FoldCase: true,
		Doc:    "Algorithm of the factory that makes trust managers.",
		Source: "CPCAP 754; APACHE SslConfigs.java:127-145", local: "CPCAP 393",
	},
	{
		Name: "ssl.secure.random.implementation", Type: TypeString, NonEmpty: true,
		Values: []string{"SHA1PRNG", "NativePRNG", "NativePRNGBlocking", "NativePRNGNonBlocking", "DRBG", "Windows-PRNG"}, OpenValues: true, FoldCase: true,
		Doc:    "Implementation of the secure random generator.",
		Source: "CPCAP 749; APACHE SslConfigs.java:127-145", local: "CPCAP 388",
	},
	{
		Name: "ssl.engine.factory.class", Type: TypeClass,
		Doc:    "Class that makes the SSL engines.",
		Source: "CPCAP 696; APACHE SslConfigs.java:127-145", local: "CPCAP 335",
	},
})

// localKeys returns the local.* counterparts of the security keys, for a link's
// connections to its own cluster. Each has the type, default, values and availability
// of its original. They came with source-initiated links, and only halves that connect
// to both clusters need them.
func localKeys() []Key {
	twin := strings.NewReplacer("security.protocol", "local.security.protocol",
		"sasl.", "local.sasl.", "ssl.", "local.ssl.")
	keys := slices.Concat(saslKeys, sslKeys)
	for i := range keys {
		k := &keys[i]
		k.Doc = "Like " + k.Name + ", but for the link's connections to its local cluster."
		k.Source, k.local = k.local+"; CFKX 977-1035", ""
		k.Category = CategoryLocalSecurity
		k.Modes = localModes
		k.Since = "CP 7.1.0 (source-initiated links)"
		k.DependsOn = twin.Replace(k.DependsOn)
		k.RequiredWhen = twin.Replace(k.RequiredWhen)
		if k.Name == "security.protocol" {
			k.RequiredWhen = "SOURCE with OUTBOUND, or BIDIRECTIONAL with OUTBOUND facing INBOUND, on a secured local cluster"
		}
		k.Name = "local." + k.Name
	}
	return keys
}
