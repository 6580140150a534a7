// Package tools pins the versions of the tools that the gate runs. It is empty, and exists so that
// go vet ./... works in its module as in every other.
package tools
