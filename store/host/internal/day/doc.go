// Package day has only tests: an ordinary day of a host.Copier. Producers and consumers run, and every call of the log,
// the source, the tasks and the store costs time. That time is virtual. Nothing hangs, but a pause, a restart or an
// outage can interrupt the copying.
//
//	go test -v ./store/host/internal/day -run TestADrawnDay -day.cases=200   # part of -deep=progress
//	go test ./store/host/internal/day -run TestAFixedDay -day.record         # rewrites testdata/figures.txt
//	CLUSTERLINK_FULL_SIZE=1 go test ./store/host/internal/day -run TestTheGrid -day.seed=1
package day
