package logcheck

import (
	"fmt"
	"regexp"

	"github.com/clusterlink-go/clusterlink/link"
)

// Stall is a partition that is copied slowly or not at all, although Fetch or Drain does not fail.
type Stall struct {
	Kind      StallKind
	Partition int
	// Offset is where the copy stands, or where the transaction begins.
	Offset      int64
	IsThrottled bool
	// Cause is set for the kind Failing.
	Cause *Reason
}

// StallKind says what a stall is. A higher kind is worse.
type StallKind int

// The kinds of stalls.
const (
	// Throttled advances, but a quota slows it down.
	Throttled StallKind = iota + 1
	// AwaitsTransaction has all records that a reader of committed records gets.
	AwaitsTransaction
	// Stuck has a lag and does not advance.
	Stuck
	// Failing can't be read or written, for a cause that the server has named.
	Failing
)

// Describe returns the text of the reason. It has no number that changes while the stall lasts, because each new text
// is a write of the store.
func (s *Stall) Describe() string {
	const raiseQuota = "raise the quota of the link's user or client.id at the source"
	switch {
	case s.Kind == Throttled:
		return "the source throttles the link, so the copy advances slowly; wait, or " + raiseQuota
	case s.Kind == AwaitsTransaction:
		return describeOpenTransaction(s.Partition, s.Offset)
	case s.Kind == Failing:
		return fmt.Sprintf("partition %d is not copied: %s", s.Partition, s.Cause.Text)
	case s.IsThrottled:
		return fmt.Sprintf("partition %d has a lag and stays at offset %d, because the source throttles the link; %s", s.Partition, s.Offset, raiseQuota)
	}
	return fmt.Sprintf("partition %d has a lag and stays at offset %d; check the network and the source's leader", s.Partition, s.Offset)
}

var stallText = regexp.MustCompile(`^(the source throttles the link|a transaction is open in partition|partition \d+ (is not copied:|has a lag and stays))`)

// IsStall reports whether a stored reason is a text of [Stall.Describe].
func IsStall(text string) bool { return stallText.MatchString(text) }

// codeOf returns the code of a row that applies with this text. A partition that fails has the code of its cause.
func (c *Case) codeOf(cause *Cause, text string) link.TaskErrorCode {
	if c.Stall != nil && c.Stall.Kind == Failing && IsStall(text) && c.Stall.Cause.Code != "" {
		return c.Stall.Cause.Code
	}
	return cause.Code
}

// describeStall returns the function of a row for one kind of stall.
func describeStall(kind StallKind) func(*Case) string {
	return func(c *Case) string {
		if c.Stall == nil || c.Stall.Kind != kind {
			return ""
		}
		return c.Stall.Describe()
	}
}

func describeOpenTransaction(partition int, from int64) string {
	return fmt.Sprintf("a transaction is open in partition %d of the source topic, from offset %d; stop its producer, or wait for its timeout", partition, from)
}
