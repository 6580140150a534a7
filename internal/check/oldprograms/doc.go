// Package oldprograms has only tests: servers that were right with a release, and that notice how the library calls them.
// They have one slow connection to the other cluster, and a lock around their callbacks. The job "released" runs them
// with that commit too, so they use only its API.
package oldprograms
