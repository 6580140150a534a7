// Package host runs the cluster links of a server that supplies its log as a [DataPlane].
// [Run] does the rest: it calls the data plane when a duty is due, reports the result to the
// [store.Cluster], talks to the other cluster, probes links, enforces deadlines, and repeats what fails.
// With the reads and writes of [Tasks], it also creates mirror topics and copies offsets, configs and ACLs.
//
//	cluster, err := store.New("west", backend, &store.Options{Host: "broker-1", Dialer: b, Topics: b})
//	…
//	err = host.Run(ctx, cluster, b, &host.Options{Tasks: &host.Tasks{SourceTopics: b.list, Configs: b, Offsets: b, ACLs: b}})
//
// If the other cluster of a link is in another process, [NewPeer] and [ServePeer] carry the requests
// between the two over any transport of bytes. Package store/host/hosttest checks a data plane and its
// tasks, package store/servertest the API of a whole server, and store/SERVER.md has one that passes both.
package host
