package doctor

// Right is a permission that the principal of a link needs on its source cluster. It is a comparable value.
type Right struct {
	_ struct{}

	// Operation and ResourceType have the names of Kafka's enums.
	Operation, ResourceType string
	// For says what needs the right. Without says what Apache Kafka hides, with no error, if it is missing; it is
	// empty if Kafka hides nothing.
	For, Without string
}

// Rights lists the permissions that Apache Kafka demands of a link which copies everything, as observed with version
// 4.4.0. The result is a fresh slice.
func Rights() []Right {
	return []Right{
		{
			Operation: "READ", ResourceType: "TOPIC", For: "records, offsets and the list of topics",
			Without: "unless the link has DESCRIBE on it, the topic is not listed, and the offsets of groups for it are omitted",
		},
		{Operation: "DESCRIBE_CONFIGS", ResourceType: "TOPIC", For: "configs, without which a new mirror topic gets no records; READ does not imply it"},
		{
			Operation: "DESCRIBE", ResourceType: "GROUP", For: "offsets",
			Without: "unless the link has DESCRIBE on the cluster, the group is not listed",
		},
		{Operation: "DESCRIBE", ResourceType: "CLUSTER", For: "ACLs, and a complete list of groups"},
	}
}
