// Package topicid compares the ids of topics. A topic that is deleted and created again keeps its name, but not its id.
package topicid

// Differ reports whether two ids prove that they belong to different topics. An empty id is unknown, and proves nothing.
func Differ(a, b string) bool { return a != "" && b != "" && a != b }

// Matches reports whether a topic has the wanted id. An empty want accepts every topic. Unlike with [Differ], a topic
// whose id is unknown does not pass for the wanted one.
func Matches(id, want string) bool { return want == "" || id == want }
