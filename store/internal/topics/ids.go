package topics

// IDsDiffer reports whether two ids prove that they belong to different topics. An empty id is unknown, and proves nothing.
func IDsDiffer(a, b string) bool { return a != "" && b != "" && a != b }

// IDMatches reports whether a topic has the wanted id. An empty want accepts every topic. Unlike with [IDsDiffer], a topic
// whose id is unknown does not pass for the wanted one.
func IDMatches(id, want string) bool { return want == "" || id == want }
