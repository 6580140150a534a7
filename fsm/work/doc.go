// Package work runs the mirror topics of a control plane that has its own database: it accepts requests, and takes each
// promotion, failover, reversal and restore to its end.
//
// You supply a [Database] that stores the states, your [Brokers], and a [Peer] that reaches the other cluster. The [Worker]
// decides what to call, and what to store. Each of the two clusters runs one:
//
//	worker := work.New(db, brokers, peer)
//	worker.SetDeleteLog(brokers.DeleteLog)
//
//	// In the handlers of your API:
//	topic, err := worker.CreateMirror(ctx, "dr", "orders")
//	topic, err = worker.Request(ctx, "dr", "orders", link.ReverseAndStart)
//	topic, err = worker.CreateTopic(ctx, "invoices") // then create its log
//	err = worker.DeleteTopic(ctx, "invoices")
//
//	// In the handlers that the other cluster's Peer calls:
//	view, err := worker.View(ctx, "dr", "orders", readable, mirroredThis)
//	err = worker.Receive(ctx, message)
//
//	// Again and again, for each topic that belongs to a link:
//	err = worker.Work(ctx, "orders")
//
// The package has no I/O, clock or goroutine, so these jobs are yours:
//
//   - Create links and change their configs with [fsm.Half.FireLink], and store the result.
//   - Probe the other cluster of each link regularly, and pass [fsm.EventProbeOK] or [fsm.EventProbeFailed] to FireLink.
//     Otherwise no failover can withdraw a restore whose other cluster is dead.
//   - In each round of your loop, query your database for the topics whose Link is set, and call [Worker.Work] for each.
//     Copy [the example's loop], which also warns of lasting errors and of lost records.
//
// The three interfaces state their contracts in numbered clauses, and package fsm/work/worktest checks your
// implementations against them.
//
// [Writing a control plane] shows a whole control plane, and lists the checks that only package store/host makes.
//
// # Crashes and late calls
//
// Any call of yours may fail, before or after its effect, and the process may crash at any time. The Worker stores a state
// before it sends or truncates anything for that state, and repeats a call until its result is stored. Two rules, which
// you implement, make late calls harmless: [Database].SaveTopic rejects an outdated revision of a topic, and so do the
// [Brokers].
//
// [Writing a control plane]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/USING.md
// [the example's loop]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/examples/controlplane/loop.go
package work
