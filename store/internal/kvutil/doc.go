// Package kvutil has the loops with which package store calls a backend, and the most that it asks of one at a time.
// Package kvtest asks for more.
package kvutil
