// Package progress has only tests: the property that the real Work and Run finish every verb once faults
// have ended, that the status of Run is true meanwhile, and that Options.Changed gets what Watch does. Two
// clusters of up to three processes each run in virtual time.
//
//	go test ./store/host/internal/progress    # the same seeds each time
//	go run ./internal/check -deep=progress    # 2000 others
package progress
