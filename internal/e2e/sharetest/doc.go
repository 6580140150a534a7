// Package sharetest checks that goroutines can share what link, validate and the readers promise
// they can. These packages have no goroutines of their own, so the gate runs this package under
// the race detector in their place. It exports nothing.
package sharetest
