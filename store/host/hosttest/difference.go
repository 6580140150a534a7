package hosttest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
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

	if g, w := got[at], want[at]; g.Offset == w.Offset && g.Tombstone == w.Tombstone {
		what, gotText, wantText := "record", g.Record, w.Record
		if g.Record == w.Record {
			what, gotText, wantText = "key", g.Key, w.Key
		}
		from := commonLength([]byte(gotText), []byte(wantText))
		return fmt.Sprintf("has the %s %s instead of %s at offset %d", what, excerpt(gotText, from), excerpt(wantText, from), g.Offset)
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

// differenceOfEnds describes the first wrong end of a log.
func differenceOfEnds(got, want []int64) string {
	at := commonLength(got, want)
	if at == len(got) || at == len(want) {
		return fmt.Sprintf("%d end offsets for %d partitions", len(got), len(want))
	}
	return fmt.Sprintf("the end offset %d for partition %d, which ends at %d", got[at], at, want[at])
}

// fewOffsets prints the first offsets of a topic.
func fewOffsets(offsets []int64) string {
	const most = 5
	if len(offsets) > most {
		return strings.TrimSuffix(fmt.Sprint(offsets[:most]), "]") + " …]"
	}
	return fmt.Sprint(offsets)
}

// quoted quotes a name or a value. Of a long one it keeps both ends, and tells the length.
func quoted(text string) string {
	const end = 30
	if len(text) <= 3*end {
		return strconv.Quote(text)
	}
	return fmt.Sprintf("%q…%q (%d bytes)", text[:end], text[len(text)-end:], len(text))
}

// differenceOfResults names the first item of a read that is missing, and the first that is too many. It is empty if
// there is none.
func differenceOfResults[T comparable](got, want []T) string {
	var parts []string
	missing := without(want, got)
	if len(missing) == 0 && len(got) == len(want) {
		return ""
	}
	if len(missing) > 0 {
		parts = append(parts, fmt.Sprintf("lacks %d of %d, first %s", len(missing), len(want), firstOf(missing)))
	}
	if extra := without(got, want); len(extra) > 0 {
		parts = append(parts, fmt.Sprintf("has %d too many, first %s", len(extra), firstOf(extra)))
	}
	return strings.Join(parts, "; and ")
}

// firstOf describes the item whose description sorts first, so that a missing and a surplus one usually belong together.
func firstOf[T any](items []T) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = describeItem(item)
	}
	return slices.Min(texts)
}

func describeItem(item any) string {
	switch item := item.(type) {
	case string:
		return quoted(item)
	case validate.ACL:
		return fmt.Sprintf("(%s %s from %s to %s %s %s %s)",
			item.Permission, quoted(item.Principal), item.Host, item.Operation, item.PatternType, item.ResourceType, quoted(item.Name))
	case host.GroupOffset:
		text := fmt.Sprint(item.Offset)
		if item.Pending {
			text = "pending"
		}
		if item.Metadata != "" {
			text += " with the metadata " + quoted(item.Metadata)
		}
		if item.Active {
			text += ", Active"
		}
		return fmt.Sprintf("(%s %s, partition %d of %s: %s)", strings.TrimSpace(string(item.Kind)+" group"), quoted(item.Group), item.Partition, quoted(item.Topic), text)
	}
	return fmt.Sprint(item)
}

// without returns the items of a list that remain if each of the others removes one.
func without[T comparable](list, others []T) (rest []T) {
	counts := make(map[T]int, len(others))
	for _, item := range others {
		counts[item]++
	}
	for _, item := range list {
		counts[item]--
		if counts[item] < 0 {
			rest = append(rest, item)
		}
	}
	return rest
}
