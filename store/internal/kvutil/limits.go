package kvutil

const (
	// LargestPage is the largest Limit that the store chooses for a scan.
	LargestPage = 2048
	// MostCalls is how many calls of a working cluster reach a backend at one time.
	MostCalls = 64
)
