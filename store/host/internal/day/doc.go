// Package day has only tests: an ordinary day of a host.Copier. Nothing fails and nothing hangs, but producers and
// consumers run, and every call of the log, the source, the tasks and the store costs time. That time is virtual.
//
//	go test -v ./store/host/internal/day -run TestADrawnDay -day.cases=200   # part of -deep=progress
package day
