package link

// fetchKeys tune how data is fetched from the source.
var fetchKeys = keyRows(Key{
	Category: CategoryFetch, Availability: fixedInCloud, Modes: receiving, Connections: anyConnection, Confidence: Documented,
}, []Key{
	{
		Name: "num.cluster.link.fetchers", Type: TypeInt, Default: "1", Bounds: likely(1),
		Doc:    "Number of fetcher threads that the link may use.",
		Source: "TFDATA 464; CPCAP 426; LAB13",
	},
	{
		Name: "link.fetcher.max.lagging.partitions", Type: TypeInt, Availability: platformListed, Default: "-1", Bounds: likely(-1),
		Doc:    "Judging by its name, the number of lagging partitions one fetcher may carry, with -1 for no limit.",
		Source: "CPCAP 137", Confidence: Observed,
	},
	{
		Name: "link.fetcher.lagging.partition.ms", Type: TypeInt, Availability: platformListed, Default: "300000", Bounds: likely(0),
		Doc:    "Judging by its name, the time for which a partition must lag before it counts as lagging.",
		Source: "CPCAP 131", Confidence: Observed,
	},
	{
		Name: "link.fetcher.enforce.max.lagging.partitions.ms", Type: TypeInt, Availability: platformListed,
		Default: "300000", Bounds: likely(0),
		Doc:    "Judging by its name, the period or grace time in which the limit on lagging partitions is enforced.",
		Source: "CPCAP 125", Confidence: Observed,
	},
	{
		Name: "confluent.replica.fetch.backoff.max.ms", Type: TypeInt, Availability: platformListed, Default: "1000", Bounds: likely(0),
		Doc:    "Judging by its name, the longest pause between failed fetches.",
		Source: "CPCAP 84", Confidence: Observed,
	},
	{
		Name: "replica.fetch.backoff.ms", Type: TypeInt, Default: "1000", Bounds: atLeast(0),
		Doc:    "Pause after a partition could not be fetched.",
		Source: "TFDATA 479; CPCAP 444; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.fetch.max.bytes", Type: TypeInt, Default: "5242880", Bounds: atLeast(0),
		Doc:    "Greatest number of bytes per partition that a fetch asks for, although a single larger batch still arrives.",
		Source: "TFDATA 494; CPCAP 450; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.fetch.min.bytes", Type: TypeInt, Default: "1",
		Doc:    "Least amount of data that a fetch waits for.",
		Source: "TFDATA 509; CPCAP 456; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.fetch.response.max.bytes", Type: TypeInt, Default: "10485760", Bounds: atLeast(0),
		Doc:    "Largest size of a whole fetch response, in bytes.",
		Source: "TFDATA 524; CPCAP 462; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.fetch.wait.max.ms", Type: TypeInt, Default: "500",
		Doc:    "Longest time for which the source waits for more data before it answers a fetch.",
		Source: "TFDATA 539; CPCAP 468; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.socket.receive.buffer.bytes", Type: TypeInt, Availability: bothListed, Default: "-1",
		Doc:    "TCP receive buffer of the connections that fetch, with -1 for the operating system's choice.",
		Source: "TFDATA 554; CPCAP 474; APACHE ReplicationConfigs.java:157-163",
	},
	{
		Name: "replica.socket.timeout.ms", Type: TypeInt, Default: "30000",
		Doc:    "Socket timeout of fetch requests.",
		Source: "TFDATA 569; CPCAP 480; APACHE ReplicationConfigs.java:157-163",
	},
})

// clientKeys configure how the link finds the other cluster and connects to it.
var clientKeys = keyRows(Key{
	Category: CategoryClient, Availability: fixedInCloud, Modes: allModes, Connections: anyConnection, Confidence: Documented,
}, []Key{
	{
		Name: "reverse.connection.setup.timeout.ms", Type: TypeInt, Availability: platformListed, Default: "60000", Bounds: likely(1),
		Doc:    "Judging by its name, the time allowed for setting up a connection in the reverse direction.",
		Source: "CPCAP 498", Confidence: Observed,
	},
	{
		Name: "bootstrap.servers", Type: TypeList, Availability: bothListed, Connections: outbound, NonEmpty: true,
		RequiredWhen: "connection.mode is OUTBOUND or not set; ignored for INBOUND",
		Doc:          "Addresses of brokers of the other cluster to connect to first, as host:port with an optional protocol before it.",
		Source:       "TFDATA 89; CPCAP 45; TF resource_cluster_link.go:556-690; APACHE ClientUtils.java:66-105",
	},
	{
		Name: "local.bootstrap.servers", Type: TypeList, Availability: Availability{Products: everywhere}, Modes: []Mode{ModeSource},
		Connections: outbound,
		Doc:         "Address of the local cluster on a source-initiated link, as one community walkthrough has it.",
		Confidence:  Inferred,
		Source:      "WALK README.md:74",
	},
	{
		Name: "client.dns.lookup", Type: TypeEnum, Availability: bothListed, Connections: outbound, Default: "use_all_dns_ips",
		Values: []string{"use_all_dns_ips", "resolve_canonical_bootstrap_servers_only"},
		Doc:    "How the host names of the bootstrap servers are turned into addresses.",
		Source: "TFDATA 104; CPCAP 51; APACHE AdminClientConfig.java:245; DOC-CFG",
	},
	{
		Name: "metadata.max.age.ms", Type: TypeLong, Default: "300000", Bounds: atLeast(0),
		Doc:    "Time after which cluster metadata is fetched again, which is also the longest until new topics and partitions are seen.",
		Source: "TFDATA 449; CPCAP 420; APACHE AdminClientConfig.java:162; DOC-CFG",
	},
	{
		Name: "request.timeout.ms", Type: TypeInt, Default: "30000", Bounds: atLeast(0),
		Doc:    "Time for which the link waits for the answer to one request.",
		Source: "TFDATA 584; CPCAP 486; APACHE AdminClientConfig.java:194; DOC-CFG",
	},
	{
		Name: "retry.backoff.ms", Type: TypeLong, Default: "100", Bounds: atLeast(0),
		Doc:    "Pause before a request that failed is sent again.",
		Source: "TFDATA 599; CPCAP 492; APACHE AdminClientConfig.java:177; DOC-CFG",
	},
	{
		Name: "reconnect.backoff.ms", Type: TypeLong, Availability: platformListed, Default: "50", Bounds: atLeast(0),
		Doc:    "Shortest pause before connecting to a host again.",
		Source: "CPCAP 438; APACHE AdminClientConfig.java:165",
	},
	{
		Name: "reconnect.backoff.max.ms", Type: TypeLong, Availability: platformListed, Default: "10000", Bounds: atLeast(0),
		Doc:    "Longest pause before connecting to a host again.",
		Source: "CPCAP 432; APACHE AdminClientConfig.java:171",
	},
	{
		Name: "connections.max.idle.ms", Type: TypeLong, Default: "600000",
		Doc:    "Idle time after which a connection is closed.",
		Source: "TFDATA 164; CPCAP 95; APACHE AdminClientConfig.java:210, SocketServerConfigs.java:160",
	},
	{
		Name: "socket.connection.setup.timeout.ms", Type: TypeLong, Connections: outbound, Default: "10000",
		Doc:    "Time limit for opening a TCP connection at the first attempt.",
		Source: "TFDATA 674; CPCAP 673; APACHE AdminClientConfig.java:200",
	},
	{
		Name: "socket.connection.setup.timeout.max.ms", Type: TypeLong, Connections: outbound, Default: "30000",
		Doc:    "Time limit for opening a TCP connection after several attempts.",
		Source: "TFDATA 659; CPCAP 667; APACHE AdminClientConfig.java:205",
	},
})
