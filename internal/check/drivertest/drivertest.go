// Package drivertest tests the three drivers of the state machines against each other: script.Halves, fsm/work and the
// simulated clusters. So a procedure that passes on one of them passes on the others. The intended differences are in
// differences_test.go.
package drivertest
