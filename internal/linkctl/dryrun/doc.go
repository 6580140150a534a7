// Package dryrun follows the operations of a file on cluster links, and reports those that the
// service would reject or that the user will regret: a mirror topic without the prefix of its
// link, a verb that the topic's state does not allow, a failover without a check of the lag.
//
// It knows only the file: other links and mirror topics may exist, in any state. A problem that rests
// on an earlier request is reported only if both certainly go to the same cluster, and nothing unknown happens between
// them: see [reader.Context]. If an operation is only probably about a link of the file, an error
// that rests on that link is a warning.
//
// All functions are pure.
package dryrun
