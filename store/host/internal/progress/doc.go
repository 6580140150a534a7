// Package progress has only tests: the property that the real Work and Run finish every verb once faults
// have ended. Two clusters of up to three processes each run in virtual time.
//
//	go test ./store/host/internal/progress                          # the seeds of the gate
//	RAPID_CHECKS=5000 go test ./store/host/internal/progress -v     # other seeds each time
package progress
