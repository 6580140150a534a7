// Package shared has what both the duties and the tasks of package store/host need: their errors, what these mean, and
// questions about a stored link.
package shared
