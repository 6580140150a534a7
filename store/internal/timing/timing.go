// Package timing has the durations of a store and its hosts whose order matters.
package timing

import "time"

// The work of a host.
const (
	// Stop is how long a host waits for canceled work to return, before another host may get that work.
	Stop = 1500 * time.Millisecond
	// HangsAfter is how long work may go on when its context is done, before the status shows it.
	HangsAfter = 4 * time.Second
	// StuckAfter is how long it must go on before the process counts as broken.
	StuckAfter = time.Minute
	// TaskWrite limits a write of a link's task, from before the check that it is due. The check may take half of it.
	TaskWrite = 5 * time.Second
)
