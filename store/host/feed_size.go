package host

import (
	"cmp"
	"math"
	"time"
)

const (
	// firstBytes limits the first answer to a [queue], and leastBytes is the lowest limit that [readSize] chooses later.
	// If the link's replica.fetch.response.max.bytes is lower than either, that config counts.
	firstBytes = 1 << 20
	leastBytes = 32 << 10
	// quickAnswer is how long an answer of the source should take, not counting the wait for records. The round trip is
	// then a small part of it, and the next partitions still get their turn soon. After an answer that is slower than
	// lateAnswer, the request is made smaller or is divided.
	quickAnswer = time.Second
	lateAnswer  = 2 * quickAnswer
	// answersPerRound is the number of answers within which each partition of a queue should be served, unless they
	// are a backlog. If every answer served all partitions, each would get few bytes. That is wasteful, because Kafka
	// ends each partition's data with an incomplete record batch, which it must send again.
	answersPerRound = 5
	// quotaWindow is a little longer than the time over which Kafka averages a quota. If all answers are throttled and
	// empty for that long, an entry of one partition may be too large for the whole quota, so the request is divided.
	// For that long after a throttled answer, requests also grow only slowly.
	quotaWindow = 12 * time.Second
)

// readSize decides how many bytes the requests of a [queue] ask for. It adapts the size to the speed of the network and
// to the source's quota, because a request that is too large times out or gets an empty answer. The zero value is
// ready.
type readSize struct {
	// answerBytes is the limit on the bytes of the next answer. It is 0 before the first answer, and firstBytes counts
	// then.
	answerBytes int
	// entryBytes is the size of the largest entry in the last answer that had one.
	entryBytes int
	// isCrowded is set if the last answer had no room for another such entry.
	isCrowded bool
	// refusedSince is the time since when all answers have been throttled and empty, or zero.
	refusedSince time.Time
	// throttledAt is the time of the last throttled answer.
	throttledAt time.Time
}

// limits returns how many bytes a request for that many partitions asks for: in the whole answer, and from each
// partition. Neither exceeds its limit in config.
func (s *readSize) limits(config *readLimits, partitions int) (answerBytes, partitionBytes int) {
	answerBytes = min(cmp.Or(s.answerBytes, firstBytes), config.answerBytes)
	// The share is rounded to the nearest number of entries. Rounding down could halve it, and double the source's reads.
	share := max(answersPerRound*answerBytes/partitions+s.entryBytes/2, cmp.Or(s.entryBytes, firstBytes))
	return s.inWholeEntries(answerBytes), s.inWholeEntries(min(share, answerBytes, config.partitionBytes))
}

// requestSizes are the limits of one request, in bytes.
type requestSizes struct {
	answer int
	// smallShare lets all partitions be served within answersPerRound.
	smallShare int
	// largeShare is at least about half an answer. A source may read a backlog's partitions in turn. With a small share
	// for each, the time of those reads could keep the backlog's rate below that of its producers.
	largeShare int
}

// sizes returns the limits of a request for that many partitions.
func (s *readSize) sizes(config *readLimits, partitions int) requestSizes {
	answer, small := s.limits(config, partitions)
	half := s.inWholeEntries(min(answer/2+s.entryBytes/2, answer, config.partitionBytes))
	return requestSizes{answer: answer, smallShare: small, largeShare: max(small, half)}
}

// inWholeEntries rounds a size down to a multiple of entryBytes, so that an answer wastes less on an incomplete entry.
func (s *readSize) inWholeEntries(size int) int {
	if s.entryBytes == 0 || size < s.entryBytes {
		return size
	}
	return size - size%s.entryBytes
}

// adapt adjusts the size of the next request to the result of a read. It reports whether a single partition may be
// holding up the others, because a smaller request is no remedy: the read has failed at the least size, or was slow
// although it brought few bytes, or all answers have been throttled and empty for quotaWindow.
func (s *readSize) adapt(rd *read, config *readLimits, now time.Time) (isSuspect bool) {
	got, largest := 0, 0
	for i := range rd.answer.Chunks {
		for _, e := range rd.answer.Chunks[i].Entries {
			got, largest = got+len(e.Data), max(largest, len(e.Data))
		}
	}
	s.entryBytes = cmp.Or(largest, s.entryBytes)
	s.isCrowded = got+largest > rd.MaxBytes

	asked := min(cmp.Or(s.answerBytes, firstBytes), config.answerBytes)
	next, isFull := asked, got >= min(asked, config.partitionBytes)/4
	// An answer that was only partly full does not show that the line carries a whole one in time.
	carried := bytesWithin(quickAnswer, got, rd.took)
	switch {
	case rd.err != nil:
		next, isSuspect = leastBytes, asked <= leastBytes
	case rd.answer.Throttle > 0:
		s.throttledAt = now
		next, isSuspect = asked/2, now.Sub(cmp.Or(s.refusedSince, now)) > quotaWindow
	case rd.took > lateAnswer+rd.MaxWait && !isFull:
		isSuspect = true
	case rd.took > lateAnswer+rd.MaxWait:
		next = min(asked/2, carried)
	case rd.took < quickAnswer && isFull && now.Sub(s.throttledAt) < quotaWindow:
		// Grow slowly: a few large answers would use up the quota, and starve most partitions.
		next = min(asked+asked/16, max(asked, carried))
	case rd.took < quickAnswer && isFull:
		next = min(2*asked, max(asked, carried))
	}

	if rd.answer.Throttle == 0 || got > 0 || isSuspect {
		s.refusedSince = time.Time{}
	} else {
		s.refusedSince = cmp.Or(s.refusedSince, now)
	}
	s.answerBytes = min(max(next, leastBytes), config.answerBytes)
	return isSuspect
}

// bytesWithin returns how many bytes pass in a period, at the speed of a call that took a time for size bytes.
func bytesWithin(period time.Duration, size int, took time.Duration) int {
	return int(min(float64(size)*float64(period)/float64(max(took, 1)), math.MaxInt32))
}
