// Package released has data that released versions stored, in a directory for each commit. It
// tests that the current version opens and imports the data, and finishes the pending work in it.
// It exports nothing.
package released
