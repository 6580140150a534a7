// Package host runs the cluster links of a server. It copies records, consumer offsets, configs and ACLs, creates
// mirror topics, talks to the other cluster of each link, and repeats what fails. These are its main names:
//
//   - [Log] is the server's storage, and [Source] reads the other cluster.
//   - [Copier] copies records from a Source into the Log, and decides who may write to that log.
//   - [Server] is all that a server supplies. That includes its [Tasks], which read and write offsets, configs and
//     ACLs.
//   - [Host] calls the server whenever work is due, and its [Monitor] tells whether that work succeeds.
//
// A server connects them like this; the package's example, in example_test.go, is a whole program:
//
//	server.Copier = host.NewCopier(log, connect)
//	h, err := host.New("west", "broker-1", backend, server, &store.Options{Edition: edition})
//	…
//	server.Bind(h.Cluster()) // the cluster also answers the API
//	err = h.Run(ctx, nil)    // meanwhile, h.Monitor() has the health
//
// If the other cluster is in another process, the server's transport carries the calls of a Source, and the bytes of
// [NewPeer] and [ServePeer]. A cluster in which several processes store topics implements [DataPlane] itself, with a
// [Gate] for producers and [Job.CheckSource] for copying.
//
// Limits and timings are described with [Options], [Host.Run] and [Tasks]. Package store/host/hosttest checks a log and
// its tasks, and package store/servertest the API of a whole server. The manual shows
// [how to build a server], [how to copy from Apache Kafka], and [how to write a data plane].
//
// [how to build a server]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/SERVER.md
// [how to copy from Apache Kafka]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/KAFKA.md
// [how to write a data plane]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/PLANE.md
package host
