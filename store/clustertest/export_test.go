package clustertest

// Whats returns the valid values of [Match.What].
func Whats() []string { return actionNames }
