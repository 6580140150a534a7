package hosttest

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// drawName returns a name for the topic of the ith history. Those of six histories in a row differ only by case or by
// what follows a common beginning, and one of them is as long as a name can be.
func drawName(r *rand.Rand, i, longest int) string {
	const characters = "abcxyzABCXYZ0189._-"
	group := fmt.Sprint("hosttest-", i/6)
	switch i % 6 {
	case 1:
		return strings.ToUpper(group)
	case 2:
		return group + "-0" // as the directory of a partition is called
	case 3:
		return "_" + group + "..log"
	case 4, 5:
		name := []byte(fmt.Sprint(group, ".", i%6))
		length := []int{len(name) + 1 + r.IntN(40), longest}[i%2]
		for len(name) < length {
			name = append(name, characters[r.IntN(len(characters))])
		}
		return string(name)
	}
	return group
}

// drawRecords returns records that a server damages if it takes them for text: one of an awkward form, and random bytes.
func drawRecords(r *rand.Rand) []string {
	random := make([]byte, 1+r.IntN(300))
	for i := range random {
		random[i] = byte(r.Uint32())
	}

	awkward := []string{
		"\x00", "\x00\x00\x00\x00\x01\x02", "\xff\xfe\x80", "\xef\xbb\xbfa", "ü €", " a\t", "a\nb\r\n", "\n",
		"null", `"a\"`, `{"b": 1.0, "a": "<&>"}`, "%00%s", "a,b;c=d", "007",
	}
	return []string{awkward[r.IntN(len(awkward))], string(random)}
}
