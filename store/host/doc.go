// Package host runs the cluster links of a server. The server supplies its log as a [DataPlane], and
// [Run] does the rest: it calls the data plane when a duty is due, reports the result to the
// [store.Cluster], talks to the other cluster, probes links, lets deadlines pass, and repeats what fails.
//
//	cluster, err := store.New("west", backend, &store.Options{Host: "broker-1", Dialer: b, Topics: b})
//	…
//	err = host.Run(ctx, cluster, b, nil)
//
// store/SERVER.md has a complete server.
package host
