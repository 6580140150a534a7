// Package testutil has small helpers for the tests of all modules: [Setup] for a package with properties, [Memory] and
// [CPUTime] for tests of limits, and [FreeAddress] for servers that can't choose their own port, or must keep it.
package testutil
