// Package oncall tests the commands that linkctl prints for an outage: a shell runs them against
// linksim. It exports nothing.
package oncall
