// Package shared has what both the duties and the tasks of package store/host need: their errors, what these mean,
// questions about a stored link, and the wait for a call that may hang.
package shared
