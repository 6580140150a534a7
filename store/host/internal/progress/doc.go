// Package progress has only tests, which play random histories with faults on the real Work and Run, in virtual time.
//
// A scenario of TestProgress has up to three clusters of up to three processes each, with logs, producers and a consumer
// group, and up to 300 links and 2000 topics. Every third seed runs on a host.Copier, with one process for each cluster.
// Three rules judge it:
//
//  1. Under faults and overload, only safety counts. A topic has one writer, and keeps its records and offsets, also in a
//     promotion; a failover keeps the offset that both clusters had (roles_test.go, records_test.go). No task writes
//     an older config or offset over a newer one (older_test.go). The code of each reason names an injected fault or an
//     operator's act; INTERNAL_ERROR and UNKNOWN may stand for any fault (reasons_test.go).
//  2. Then everything is healed, also a slow store, and all work must end within one fixed limit (end_test.go). In a third
//     of the runs the other clusters stay dead, and each failover must end.
//  3. Only on a quick store are statuses and speed judged (status_test.go), and the calls of Options.Changed complete. A call
//     that hangs must show in the status. Package scale measures the speed on slow stores.
//
// If a seed fails, first decide whether the library is wrong. An excuse names a fact of the run, and holds no estimate of the
// host's speed. After each change of a rule, run the faults of package planted, which the test must still find.
//
// The other properties always run on a Copier. The job progress plays so many scenarios of each:
//
//   - TestLosses, 600, with chains of links and pauses of days: a promotion is held up exactly when it would lose
//     something.
//   - TestRepairs, 300: a cluster starts without its logs, or Copier.Repair cuts mirror topics at any moment until their
//     last Drain returns. After a promotion or a reversal, the topic has every acknowledged record.
//   - TestDisasters, 1500 of each kind: an old backup of the store, an empty store, a failing search, or a log that
//     goes missing, also in a pause or a restore, with crashes around the saves of the Copier's state. No record is lost,
//     no mirror topic accepts a producer, and an operator gets a writable topic.
//   - TestHangs, 200: calls hang on both clusters, for minutes or for ever. The health check names exactly the affected
//     topics within a minute, and the other topics stay within 15 s of their sources.
//   - TestLateCalls, 200: calls ignore their context, and finish after a verb was requested or Run was canceled. None
//     sets back a consumer offset.
//
// To run them:
//
//	go test ./store/host/internal/progress    # the same seeds each time
//	go run ./internal/check -deep=progress    # 3000 seeds that begin with the date, and the planted faults
//	RAPID_SEED=57 RAPID_CHECKS=1 go test ./store/host/internal/progress -run 'Progress$' -progress.log -progress.shrink
//
// A seed fixes the scenario, but not the order of goroutines within an instant, so add -count to repeat a rare failure.
package progress
