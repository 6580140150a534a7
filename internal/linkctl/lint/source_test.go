package lint

import (
	"strings"
	"testing"
)

// What is not a definition is read to a bound, too: a device never ends.
func TestReadAtMost(t *testing.T) {
	for text, want := range map[string]string{"": "", "abc": "", "abcd": "the file has more than 3 bytes"} {
		data, err := readAtMost(strings.NewReader(text), 3)
		if want == "" && (err != nil || string(data) != text) || want != "" && (err == nil || err.Error() != want) {
			t.Errorf("%q: %q, %v", text, data, err)
		}
	}
}
