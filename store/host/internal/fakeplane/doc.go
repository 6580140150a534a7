// Package fakeplane has the two data planes and the tasks of the tests of store/host. Only tests import it.
//
// A [Script] has no records, and calls a function of the test for each duty. A [Plane] copies and cuts [Logs], which
// have starts, gaps, epochs and transactions like Kafka's. A test adds its faults and checks by the functions of a Plane.
// An [Admin] reads and writes the configs and offsets of such logs.
package fakeplane
