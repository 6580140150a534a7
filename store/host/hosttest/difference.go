package hosttest

import (
	"fmt"
	"strings"
)

// difference describes where two logs part.
func difference(got, want []string) string {
	at := commonLength(got, want)
	counts := fmt.Sprintf("has %d records instead of %d", len(got), len(want))
	switch {
	case at == len(got) && at == len(want):
		return "has the same records"
	case at == len(got):
		return fmt.Sprintf("%s; the first that it lacks is %s", counts, excerpt(want[at], 0))
	case at == len(want):
		return fmt.Sprintf("%s; the first too many is %s", counts, excerpt(got[at], 0))
	}

	from := commonLength([]byte(got[at]), []byte(want[at]))
	other := fmt.Sprintf("%s instead of %s as record %d", excerpt(got[at], from), excerpt(want[at], from), at)
	if len(got) == len(want) {
		return "has " + other
	}
	return counts + ", and " + other
}

func commonLength[T comparable](a, b []T) int {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// excerpt quotes the part of a record around a byte.
func excerpt(record string, at int) string {
	const around = 20
	from, to := max(0, at-around), min(len(record), at+around)
	text := fmt.Sprintf("%q", record[from:to])
	if from > 0 {
		text = "…" + text
	}
	if to < len(record) {
		text += "…"
	}
	return text
}

// differenceOfEntries describes the first entry in which two logs differ.
func differenceOfEntries(got, want []Entry) string {
	at := commonLength(got, want)
	switch {
	case at == len(got) && at == len(want):
		return "has the same records"
	case at == len(got):
		return "lacks " + describeEntry(want[at])
	case at == len(want):
		return "also has " + describeEntry(got[at])
	}
	return fmt.Sprintf("has %s instead of %s", describeEntry(got[at]), describeEntry(want[at]))
}

func describeEntry(e Entry) string {
	text := excerpt(e.Record, 0)
	if e.Tombstone {
		text = "a tombstone"
	}
	if e.Key != "" {
		text += " with the key " + excerpt(e.Key, 0)
	}
	return fmt.Sprintf("%s at offset %d", text, e.Offset)
}

// differenceOfResults describes a wrong result of a read. Of sorted texts, it names the first that is missing or too many.
func differenceOfResults[T any](got, want T) string {
	gotTexts, _ := any(got).([]string)
	wantTexts, _ := any(want).([]string)
	var parts []string
	if missing := without(wantTexts, gotTexts); len(missing) > 0 {
		parts = append(parts, fmt.Sprintf("lacks %d of %d, first %q", len(missing), len(wantTexts), missing[0]))
	}
	if extra := without(gotTexts, wantTexts); len(extra) > 0 {
		parts = append(parts, fmt.Sprintf("has %d too many, first %q", len(extra), extra[0]))
	}

	if parts == nil {
		return fmt.Sprintf("is %v instead of %v", got, want)
	}
	return strings.Join(parts, "; and ")
}

// without returns the texts of a list that remain if each of the others removes one.
func without(list, others []string) (rest []string) {
	counts := map[string]int{}
	for _, text := range others {
		counts[text]++
	}
	for _, text := range list {
		counts[text]--
		if counts[text] < 0 {
			rest = append(rest, text)
		}
	}
	return rest
}
