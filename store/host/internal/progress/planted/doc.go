// Package planted has only tests: faults of the host that TestProgress, in the package above, or the quick size of package
// sweep must find. Run them after each change of the rules of those tests:
//
//	go test ./store/host/internal/progress/planted -v -planted.seeds=400
//	go test ./store/host/internal/progress/planted -v -planted.sweep
//
// A fault is a statement at the start of a function of the library. The test adds all of them to one build, by the go
// command's -overlay, and an environment variable switches one on. For TestProgress, it then plays the seeds in turn
// until one fails, and requires that this seed passes without the fault. The sweep must pass without a fault, and name the
// right rule with each.
//
// Without the flags, the test only checks that the functions exist. If you rename one, change its fault too.
package planted
