// Package topicid compares the ids of topics. A topic that is deleted and created again keeps its name, but not its id.
package topicid

// Differ reports whether two ids prove that they belong to different topics. An empty id is unknown, and proves nothing.
func Differ(a, b string) bool { return a != "" && b != "" && a != b }
