// Package oncall tests the commands that linkctl prints for an outage: a shell runs them against
// the example server. It exports nothing.
package oncall
