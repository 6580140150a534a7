// Package oldprograms has only tests: programs that were right with a release, and that its own tests don't cover. Most
// are servers that notice how the library calls them: they have one slow connection to the other cluster, and a lock
// around their callbacks. The job "released" runs them with that commit too, so they use only its API.
package oldprograms
