// Package progress has only tests: the property that the real Work and Run finish every verb once faults
// have ended, and that meanwhile no topic has two writers, no record is lost, and every status and reason is true.
// Up to three clusters of up to three processes each run in virtual time, with logs, producers and a consumer group.
// Every third seed runs on a host.Copier, with one process for each cluster.
// A scenario has up to 300 links and 2000 topics. The test also compares host.Status with the store every second, and the
// calls of Options.Changed with the events of Watch.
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
//	go run ./internal/check -deep=progress    # 3000 seeds
//	RAPID_SEED=57 RAPID_CHECKS=1 go test ./store/host/internal/progress -run 'Progress$' -progress.log -progress.shrink
//
// A seed fixes the scenario, but not the order of goroutines within an instant, so add -count to repeat a rare failure.
package progress
