// Package hostcall has the values that travel with the calls of a host, between packages store, store/host and its kit.
// These are:
//
//   - the errors that one package returns and another one looks for (errors.go),
//   - the sizes of the largest calls (limits.go),
//   - three values in a context: the mark of a host's own work for tracing ([IsHost]), the record of the calls that have
//     not returned ([Work]), and the [Probe] by which the kit watches a data plane.
package hostcall
