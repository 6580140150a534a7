// Package kafkasource reads Apache Kafka as the source of a cluster link. It is an example to copy, with franz-go as
// the client. It only speaks Kafka's protocol: a [host.Copier] decides what is read, and when.
//
// A [Pool] is the [store.Dialer] of a server, has the reads of [host.Tasks], and connects a Copier:
//
//	s.Copier = host.NewCopier(log, pool.Batches) // for a [host.BatchLog]; see [Batch]
//	s.Copier = host.NewCopier(log, pool.Records) // for a log of single records; see [DecodeRecord]
//
// The brokers must have version 2.8 or later, which has topic ids, and records in the format of 0.11 or later.
// "linkctl explain AUTHORIZATION_ERROR" lists the rights that the link's user needs.
//
// # A start at a timestamp
//
// With a timestamp in mirror.start.offset.spec, a partition begins earlier if that keeps a transaction whole. Kafka tells
// only where open transactions begin. So this package reads 256 kB from the timestamp on, and then backwards to the first
// record of each transaction that it has found, or to its producer's marker before that. It misses an ended transaction that
// has no record in those 256 kB. If that search passes 16 MB, the partition begins at the start of the source's log.
//
// On a slow network that search needs several descriptions. A [Cluster] keeps its progress for as long as the topic has
// the same id, and the partition the same leader epoch.
package kafkasource
