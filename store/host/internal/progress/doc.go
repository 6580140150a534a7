// Package progress has only tests: the property that the real Work and Run finish every verb once faults
// have ended, and that meanwhile no topic has two writers, no record is lost, and every status and reason is true.
// Up to three clusters of up to three processes each run in virtual time, with logs, producers and a consumer group.
// Every third seed runs on a host.Copier, with one process for each cluster.
// TestLosses, always on a Copier, has the property that a promotion is held up exactly when it would lose something.
// TestRepairs, TestHangs and TestLateCalls give a Copier logs that are cut or missing, and calls that return late or never.
//
//	go test ./store/host/internal/progress    # the same seeds each time
//	go run ./internal/check -deep=progress    # 3000 seeds
//	RAPID_SEED=57 RAPID_CHECKS=1 go test ./store/host/internal/progress -run 'Progress$' -progress.log -progress.shrink
//
// A seed fixes the scenario, but not the order of goroutines within an instant, so add -count to repeat a rare failure.
package progress
