//go:build at0f34ed4

package main

// playCompare does nothing, because this commit has no validate.Compare.
func playCompare(*scenario) {}
