package text

import "strings"

// JoinSentences returns two sentences as one text, with a full stop after the first one unless it ends in a mark. If the
// second one is empty, it returns the first one as it is.
func JoinSentences(first, second string) string {
	switch {
	case second == "":
		return first
	case strings.HasSuffix(first, "."), strings.HasSuffix(first, "?"):
		return first + " " + second
	}
	return first + ". " + second
}
