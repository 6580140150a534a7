// Package deptest checks rules for the source code that the compiler does not check: which package
// may import which, and what no file may contain. The rules are in its tests.
package deptest
