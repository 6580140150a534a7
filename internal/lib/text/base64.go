package text

import (
	"regexp"
	"slices"
	"strings"
)

const shortestKey = 40

var base64Word = regexp.MustCompile(`[\w+/-]{38}(?:[\w+/-]{2,}|[\w+/=-]=)`)

// Base64Words returns the start and the end of each word of 40 or more characters of base64, which is probably a secret.
// A word with hyphens or underscores, or beside a dot, counts only if it looks random: names and paths can be as long.
// A path of the API, which has the id of a cluster, and a word that is nearly all one character never count.
func Base64Words(s string) [][]int {
	if len(s) < shortestKey {
		return nil
	}
	return slices.DeleteFunc(base64Word.FindAllStringIndex(s, -1), func(m []int) bool {
		word := s[m[0]:m[1]]
		isMixed := strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != word && strings.ToUpper(word) != word
		looksRandom := isMixed && strings.Count(word, "-")+strings.Count(word, "_") <= len(word)/8
		isPart := strings.ContainsAny(s[max(m[0]-1, 0):min(m[1]+1, len(s))], "-_.")
		isOfAPI := strings.Contains(word, "/clusters/") && !slices.ContainsFunc(strings.Split(word, "/"), base64Word.MatchString)
		return isPart && !looksRandom || isOfAPI || strings.Count(word, word[:1]) > len(word)*9/10
	})
}
