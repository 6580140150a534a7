package reader

import "testing"

// FuzzPublic asserts that the spans of any file are in order, and that none panics.
func FuzzPublic(f *testing.F) {
	seeds(f, "*.sh")
	seeds(f, "*.tf")
	seeds(f, "*.yaml")
	seeds(f, "*.json")
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, format := range Formats() {
			at := -1
			for _, s := range publicOf(data, format) {
				if s.Start <= at || s.End <= s.Start || s.End > len(data) {
					t.Fatalf("%s: %v behind %d of %d bytes", format, s, at, len(data))
				}
				at = s.End
			}
		}
	})
}
