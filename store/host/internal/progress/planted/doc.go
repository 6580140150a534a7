// Package planted has only tests: faults of the host that TestProgress, in the package above, must find. Run them after
// each change of that test's rules:
//
//	go test ./store/host/internal/progress/planted -v -planted.seeds=400
//
// A fault is a statement at the start of a function of the library. The test adds all of them to one build of
// TestProgress, by the go command's -overlay, and an environment variable switches one on. It then plays the seeds in turn
// until one fails, and requires that this seed passes without the fault.
//
// Without the flag, the test only checks that the functions exist. If you rename one, change its fault too.
package planted
