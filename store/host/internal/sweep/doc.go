// Package sweep has only tests, which search the host for races. Two Copiers with a bidirectional link play a small day in
// virtual time, with producers, consumer groups and a config that keeps changing. The day is played once to list the calls
// that leave the library. It is then played again for each call and each verb: the call is held while the verb runs.
//
//	holds_test.go   the ways to hold a call, and the list of cases
//	sites_test.go   the two clusters, whose calls can be held
//	days_test.go    the days and the verbs
//	judge_test.go   the clients, the rules, and the four excuses
//
// A case is the subtest day/verb/hold/call, and its failure comes with its story. A case that does not reach its call is
// skipped: the order of goroutines within an instant is not fixed.
//
//	go test ./store/host/internal/sweep                                # the cases around known races, and a sample
//	CLUSTERLINK_FULL_SIZE=1 go test ./store/host/internal/sweep        # all cases; add -run 'Sweep/steady/failover' for some
//	go test ./store/host/internal/progress/planted -v -planted.sweep   # the quick size must find its planted faults
//
// If a case fails, first decide whether the library is wrong. An excuse names a documented limit and the facts of the case
// that lead to it. After a repair, add the case to knownRaces.
//
// The sweep holds one call at a time, and a cluster has one process. It has no crashes, compaction, transactions or
// overload. Package progress has those.
package sweep
