// Package kafkasource reads Apache Kafka as the source of a cluster link. It is an example to copy, with franz-go as
// the client.
//
// A [Pool] is the [store.Dialer] of a server, and does the Fetch and Drain of its [host.DataPlane] for any [Log].
// Below that, a [Cluster] describes topics and a [Reader] reads their batches. A Cluster also has the reads of
// [host.Tasks]: configs, groups and ACLs.
//
// The brokers must have version 2.1 or later, which checks leader epochs, and records in the format of 0.11 or later.
// A server of [host.New] needs version 2.8 or later, which has topic ids.
// "linkctl explain AUTHORIZATION_ERROR" lists the rights that the link's user needs.
package kafkasource
