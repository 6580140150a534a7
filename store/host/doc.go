// Package host runs the cluster links of a server. The server implements [Server]: its log, its topics, its connection
// to other clusters, and the reads and writes of [Tasks]. A [Host] does the rest: it calls the log when a duty is due,
// reports the result to the [store.Cluster], talks to the other cluster, probes links, enforces deadlines, creates
// mirror topics, copies offsets, configs and ACLs, and repeats what fails.
//
//	h, err := host.New("west", "broker-1", backend, server, &store.Options{Edition: edition})
//	…
//	server.links = h.Cluster() // answers the API, and tells whether producers may write
//	err = h.Run(ctx, nil)      // meanwhile, h.Monitor() has the health
//
// A Host has every protection on. The function [Run] does the same work for a server that sets each one itself.
// A server with its own scheduler uses [store.Cluster.Work] and [store.Cluster.Done] instead.
//
// Read [Server] first, then [DataPlane] for the five duties, [Gate] for producers, and [Job.CheckSource] for copying.
//
// If the other cluster of a link is in another process, [NewPeer] and [ServePeer] carry the requests
// between the two over any transport of bytes. Package store/host/hosttest checks a data plane and its
// tasks, package store/servertest the API of a whole server.
//
// In the repository, store/SERVER.md builds a server step by step. store/LOGS.md adds retention and compaction, and
// store/KAFKA.md adds Apache Kafka as a source.
package host
