// Package docgen generates parts of the documents from code. Its test compares each part with the
// code, and rewrites it with -update.
package docgen
