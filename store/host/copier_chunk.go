package host

import (
	"fmt"
	"slices"
)

// entriesBelow returns the entries that begin below an offset.
func entriesBelow(entries []Entry, end int64) []Entry {
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.Offset >= end }); i >= 0 {
		return entries[:i]
	}
	return entries
}

// entriesWithin returns the first entries that fit into a size, and with atLeastOne the first one in any case.
func entriesWithin(entries []Entry, maxBytes int, atLeastOne bool) []Entry {
	for i := range entries {
		maxBytes -= sizeOf(entries[i : i+1])
		if maxBytes < 0 && (i > 0 || !atLeastOne) {
			return entries[:i]
		}
	}
	return entries
}

// sizeOf returns the bytes of entries. An empty entry counts as one, so that a limit on bytes also limits their number.
func sizeOf(entries []Entry) (size int) {
	for i := range entries {
		size += max(len(entries[i].Data), 1)
	}
	return size
}

// check returns an error unless the chunk is a valid answer to a read from this offset: its entries are in order, and
// Next is not before their end.
func (c *Chunk) check(from int64) error {
	next := from
	for i, e := range c.Entries {
		if e.LastDelta < 0 || e.Next() <= next || i > 0 && e.Offset < next {
			return fmt.Errorf("the entry with the offsets %d to %d can't follow offset %d", e.Offset, e.Next()-1, next-1)
		}
		next = e.Next()
	}
	if c.Next < next {
		return fmt.Errorf("Next is %d, but the offsets up to %d were read", c.Next, next-1)
	}
	return nil
}

// skipped returns how many offsets have no entry in the chunk, counting from the offset from up to, but excluding,
// Next.
func (c *Chunk) skipped(from int64) int64 {
	skipped := c.Next - from
	for _, e := range c.Entries {
		skipped -= e.Next() - max(e.Offset, from)
	}
	return skipped
}

// hasGap reports whether compaction may have removed a record from a chunk that was read from the offset from. That is
// so if an entry is Sparse, or if more offsets lack an entry than Hidden explains.
func (c *Chunk) hasGap(from int64) bool {
	return c.skipped(from) > c.Hidden || slices.ContainsFunc(c.Entries, func(e Entry) bool { return e.Sparse })
}
