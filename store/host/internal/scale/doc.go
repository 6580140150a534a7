// Package scale has only tests: how long the verbs for thousands of topics take under Run, and what they
// cost. Two clusters run in virtual time, with 70 ms to the other cluster and back, 2 ms for a call of the
// store, and no time for the data plane, except in the tests on a Copier. With -v the tests print their figures.
//
//	go test -v ./store/host/internal/scale                       # 1000 topics
//	go test -v ./store/host/internal/scale -scale.topics=10000   # part of -deep=scale
package scale
