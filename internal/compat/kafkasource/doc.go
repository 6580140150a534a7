// Package kafkasource reads Apache Kafka as the source of a cluster link. It is an example to copy, with franz-go as
// the client.
//
// A [Pool] is the [store.Dialer] of a server, and does the Fetch and Drain of its [host.DataPlane] for any [Log].
// Below that, a [Cluster] describes topics and a [Reader] reads their batches.
//
// The brokers must have version 2.1 or later, which checks leader epochs, and records in the format of 0.11 or later.
// The link's user needs READ and DESCRIBE_CONFIGS on the topics.
package kafkasource
