// Package kafkaname has Kafka's rules for the names of topics and consumer groups.
package kafkaname

import "strings"

// IsPlain reports whether name has only the characters that Kafka allows in names:
// [a-zA-Z0-9._-].
func IsPlain(name string) bool {
	for i := range len(name) {
		if c := name[i]; (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '.' && c != '_' && c != '-' {
			return false
		}
	}
	return true
}

// IsInternal reports whether a topic belongs to the cluster itself. Auto-create
// skips such topics, even if the filters select them.
func IsInternal(name string) bool {
	switch name {
	case "__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata":
		return true
	}
	return strings.HasPrefix(name, "_confluent")
}

// CollisionKey returns the name of a topic with an underscore for each dot. Kafka can't have two topics with the same
// key, such as orders.eu and orders_eu, because their metrics would have the same names.
func CollisionKey(topic string) string { return strings.ReplaceAll(topic, ".", "_") }

// IsGroupPattern reports whether a name is probably meant as a pattern for consumer groups. A group may be called
// anything, so only characters count that a real name is unlikely to have.
func IsGroupPattern(name string) bool {
	return strings.ContainsAny(name, `*?|^\`) || strings.Contains(name, ".+")
}
