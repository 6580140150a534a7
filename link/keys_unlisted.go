package link

// providerKeys are the settings of config providers, the format of stored secrets,
// and a row that only one tool shows.
var providerKeys = keyRows(Key{
	Category: CategoryProvider, Availability: platformListed, Modes: allModes, Connections: anyConnection, Confidence: Documented,
}, []Key{
	{
		Name: "config.providers", Type: TypeList, Sensitive: true,
		Doc:    "Names of the providers that resolve ${provider:path:key} placeholders in other settings.",
		Source: "CPCAP 74; APACHE AbstractConfig.java",
	},
	{
		Name: "config.providers.file.class", Type: TypeClass, Sensitive: true,
		DependsOn: "config.providers contains file",
		Doc:       "Class of the config provider that is named file.",
		Source:    "CPCAP 79", Confidence: Observed,
	},
	{
		Name: storedSecret + family, Category: CategoryInternal, Type: TypePassword,
		Availability: Availability{Products: onPlatform, MutablePlatform: No}, Sensitive: true,
		Doc:    "Form in which Confluent Platform stores an encrypted secret of the link, seen in metadata dumps and not for users to set.",
		Source: "LAB4 README.md:189-205", Confidence: Observed,
	},
	{
		Name: "dest.cluster.id", Category: CategoryPseudo, Type: TypeString,
		Availability: Availability{Products: everywhere, MutableCloud: No, MutablePlatform: No}, Sensitive: true,
		Doc:    "Row that the CLI adds to a listing of settings to show the local cluster id; the service has no such setting.",
		Source: "CLI command_link_configuration_list.go:40-46",
	},
})

// unlistedKeys are settings of Apache Kafka's admin client that neither published
// listing shows; defaults and ranges are Apache's.
var unlistedKeys = keyRows(Key{
	Category: CategoryClientUnlisted, Availability: platformUnlisted, Modes: allModes, Connections: anyConnection, Confidence: Inferred,
}, []Key{
	{
		Name: "default.api.timeout.ms", Type: TypeInt, Default: "60000", Bounds: atLeast(0),
		Doc:    "Default time limit of admin calls.",
		Source: "APACHE AdminClientConfig.java:221",
	},
	{
		Name: "retry.backoff.max.ms", Type: TypeLong, Default: "1000", Bounds: atLeast(0),
		Doc:    "Longest pause between retries.",
		Source: "APACHE AdminClientConfig.java:183",
	},
	{
		Name: "client.id", Type: TypeString, HasDefault: true,
		Doc:    "Label that goes with every request, for logs and quotas.",
		Source: "APACHE AdminClientConfig.java:161",
	},
	{
		Name: "send.buffer.bytes", Type: TypeInt, Default: "131072", Bounds: atLeast(-1),
		Doc:    "TCP send buffer, with -1 for the operating system's choice.",
		Source: "APACHE AdminClientConfig.java:163",
	},
	{
		Name: "receive.buffer.bytes", Type: TypeInt, Default: "65536", Bounds: atLeast(-1),
		Doc:    "TCP receive buffer, with -1 for the operating system's choice.",
		Source: "APACHE AdminClientConfig.java:164",
	},
	{
		Name: "retries", Type: TypeInt, Default: "2147483647", Bounds: between(0, 2147483647),
		Doc:    "Number of times that a failed request may be repeated.",
		Source: "APACHE AdminClientConfig.java:215",
	},
	{
		Name: "metadata.recovery.strategy", Type: TypeEnum, Default: "rebootstrap", Values: []string{"none", "rebootstrap"}, FoldCase: true,
		Doc:    "Behaviour of the client when it can't reach any known broker; before Apache Kafka 4.0 the default was none.",
		Source: "APACHE AdminClientConfig.java:267, upgrade notes of 4.0",
	},
	{
		Name: "metadata.recovery.rebootstrap.trigger.ms", Type: TypeLong, Default: "300000", Bounds: atLeast(0),
		Since: "Apache Kafka 4.0", DependsOn: "metadata.recovery.strategy=rebootstrap",
		Doc:    "Time without metadata after which the client begins again with bootstrap.servers.",
		Source: "APACHE CommonClientConfigs.java",
	},
	{
		Name: "metadata.cluster.check.enable", Type: TypeBoolean, Default: "true",
		Since: "Apache Kafka 4.4", DependsOn: "metadata.recovery.strategy=rebootstrap",
		Doc:    "Whether brokers check that a connection reached the cluster and broker that the client means.",
		Source: "APACHE CommonClientConfigs.java, KIP-1242",
	},
	{
		Name: "bootstrap.resolve.timeout.ms", Type: TypeLong, Default: "0", Bounds: atLeast(0),
		Since:  "Apache Kafka 4.4",
		Doc:    "Time for which the client tries to resolve the host names in bootstrap.servers, with 0 for a single try.",
		Source: "APACHE KIP-909, upgrade notes of 4.4",
	},
	{
		Name: "bootstrap.controllers", Type: TypeList,
		Since:  "Apache Kafka 3.7",
		Doc:    "Addresses of KRaft controllers, which admin tools use in place of bootstrap.servers.",
		Source: "APACHE AdminClientConfig.java",
	},
	{
		Name: "security.providers", Type: TypeString,
		Doc:    "Classes that create the Java security providers to register.",
		Source: "APACHE AdminClientConfig.java:253",
	},
	{
		Name: "enable.metrics.push", Type: TypeBoolean, Default: "false",
		Doc:    "Whether the client pushes its telemetry to the brokers.",
		Source: "APACHE AdminClientConfig.java:189",
	},
	{
		Name: "metrics.num.samples", Type: TypeInt, Default: "2", Bounds: atLeast(1),
		Doc:    "Number of samples that each metric keeps.",
		Source: "APACHE AdminClientConfig.java:227-244",
	},
	{
		Name: "metrics.sample.window.ms", Type: TypeLong, Default: "30000", Bounds: atLeast(0),
		Doc:    "Length of one window of metric samples.",
		Source: "APACHE AdminClientConfig.java:227-244",
	},
	{
		Name: "metrics.recording.level", Type: TypeEnum, Default: "INFO", Values: []string{"INFO", "DEBUG", "TRACE"},
		Doc:    "Lowest level of the metrics that are recorded.",
		Source: "APACHE AdminClientConfig.java:227-244",
	},
	{
		Name: "metric.reporters", Type: TypeList, Default: "org.apache.kafka.common.metrics.JmxReporter",
		Doc:    "Classes to which metrics are reported.",
		Source: "APACHE AdminClientConfig.java:227-244",
	},
})

// oauthKeys are OAuth settings of newer Apache Kafka clients; that links accept them is
// inferred.
var oauthKeys = keyRows(Key{
	Category: CategoryOAuthKafka4, Availability: platformUnlisted, Modes: allModes, Connections: outbound, Confidence: Inferred,
	Since: "Apache Kafka 4.1", DependsOn: "sasl.mechanism=OAUTHBEARER",
}, []Key{
	{
		Name: "sasl.oauthbearer.header.urlencode", Type: TypeBoolean, Default: "false",
		Since:  "Apache Kafka 4.0",
		Doc:    "Whether client id and secret are URL-encoded in the header of a token request.",
		Source: "APACHE SaslConfigs.java:200-228",
	},
	{
		Name: "sasl.oauthbearer.jwt.retriever.class", Type: TypeClass, Default: "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever",
		Doc:    "Class that obtains the token.",
		Source: "APACHE 4.1 ClientCredentialsJwtRetriever, JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.jwt.validator.class", Type: TypeClass, Default: "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
		Doc:    "Class that decides whether the token is valid.",
		Source: "APACHE 4.1 ClientCredentialsJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.client.credentials.client.id", Type: TypeString,
		Doc:    "Client id of the client-credentials grant.",
		Source: "APACHE 4.1 ClientCredentialsJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.client.credentials.client.secret", Type: TypePassword, Sensitive: true,
		Doc:    "Client secret of the client-credentials grant.",
		Source: "APACHE 4.1 ClientCredentialsJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.scope", Type: TypeString,
		Doc:    "Scope that is requested from the identity provider.",
		Source: "APACHE 4.1 ClientCredentialsJwtRetriever, JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.algorithm", Type: TypeEnum, Default: "RS256", Values: []string{"RS256", "ES256"}, FoldCase: true,
		Doc:    "Algorithm with which a client assertion is signed.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.aud", Type: TypeString,
		Doc:    "Audience that a client assertion claims.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.exp.seconds", Type: TypeInt, Default: "300", Bounds: between(0, 86400),
		Doc:    "Time until a client assertion expires.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.iss", Type: TypeString,
		Doc:    "Issuer that a client assertion claims.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.jti.include", Type: TypeBoolean, Default: "false",
		Doc:    "Whether a client assertion carries an id of its own.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.nbf.seconds", Type: TypeInt, Default: "60", Bounds: between(0, 3600),
		Doc:    "Time between the not-before time of a client assertion and its creation.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.claim.sub", Type: TypeString,
		Doc:    "Subject that a client assertion claims.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.file", Type: TypeString,
		Doc:    "File with a signed client assertion; Kafka needs it in the JVM property org.apache.kafka.sasl.oauthbearer.allowed.files.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.private.key.file", Type: TypeString,
		Doc:    "File with the key that signs assertions; Kafka needs it in the JVM property org.apache.kafka.sasl.oauthbearer.allowed.files.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.private.key.passphrase", Type: TypePassword, Sensitive: true,
		Doc:    "Passphrase of the key that signs client assertions.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.assertion.template.file", Type: TypeString,
		Doc:    "JSON file with more header and payload members for a client assertion.",
		Source: "APACHE 4.1 JwtBearerJwtRetriever",
	},
	{
		Name: "sasl.oauthbearer.allow.unverified.audience", Type: TypeBoolean, Default: "false",
		Since:  "Apache Kafka 4.4",
		Doc:    "Whether a validator with signing keys accepts tokens although sasl.oauthbearer.expected.audience is not set.",
		Source: "KBROKER",
	},
	{
		Name: "sasl.oauthbearer.allow.unverified.issuer", Type: TypeBoolean, Default: "false",
		Since:  "Apache Kafka 4.4",
		Doc:    "Whether a validator with signing keys accepts tokens although sasl.oauthbearer.expected.issuer is not set.",
		Source: "KBROKER",
	},
})
