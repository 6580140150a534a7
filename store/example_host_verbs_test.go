package store_test

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// examplePair has the brokers of ExampleCluster_Duties. At first, east mirrors the topic "orders" of west.
type examplePair struct {
	t          *testing.T
	west, east *broker
}

func newExamplePair(t *testing.T) examplePair {
	west, east, err := linkedBrokers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p := examplePair{t, west, east}
	p.want("west REGULAR [one two], east ACTIVE [one two]")
	return p
}

func (p examplePair) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p examplePair) request(b *broker, verb link.Verb) {
	p.t.Helper()
	_, err := b.links.AlterMirror(p.t.Context(), "dr", "orders", verb, nil)
	p.must(err)
}

func (p examplePair) produce(b *broker, record string) {
	p.t.Helper()
	p.must(b.produce(p.t.Context(), "orders", record))
}

// want lets both brokers work, and compares the statuses, the records and the stored reasons.
func (p examplePair) want(want string) {
	p.t.Helper()
	for range 10 {
		p.must(p.east.attend(p.t.Context()))
		p.must(p.west.attend(p.t.Context()))
	}
	if got := "west " + p.describe(p.west) + ", east " + p.describe(p.east); got != want {
		p.t.Fatalf("got %s\nwant %s", got, want)
	}
}

func (p examplePair) describe(b *broker) string {
	page, err := b.links.ListMirrors(p.t.Context(), store.MirrorQuery{})
	p.must(err)
	if len(page.Mirrors) == 0 {
		return fmt.Sprint("REGULAR ", b.topics["orders"])
	}

	m := page.Mirrors[0]
	text := fmt.Sprintf("%s %v", m.State.Status, b.topics["orders"])
	if m.Reason.ErrorCode != "" {
		text += " with a reason"
	}
	return text
}

func TestTheLoopOfTheExampleEndsEveryVerb(t *testing.T) {
	p := newExamplePair(t)

	p.request(p.east, link.Pause)
	p.produce(p.west, "3")
	p.want("west REGULAR [one two 3], east PAUSED [one two]")
	p.request(p.east, link.Resume)
	p.want("west REGULAR [one two 3], east ACTIVE [one two 3]")

	p.request(p.east, link.ReverseAndStart)
	p.produce(p.west, "4")
	p.want("west ACTIVE [one two 3 4], east STOPPED [one two 3 4]")
	p.request(p.west, link.ReverseAndPause)
	p.want("west STOPPED [one two 3 4], east PAUSED [one two 3 4]")

	p.produce(p.west, "uncopied")
	p.request(p.east, link.Failover)
	p.want("west STOPPED [one two 3 4 uncopied], east STOPPED [one two 3 4]")
	p.produce(p.east, "5")
	p.request(p.west, link.TruncateAndRestore)
	p.want("west ACTIVE [one two 3 4 5], east STOPPED [one two 3 4 5]")

	p.produce(p.east, "6")
	p.request(p.west, link.Promote)
	p.want("west STOPPED [one two 3 4 5 6], east STOPPED [one two 3 4 5 6]")
}

func TestTheLoopOfTheExampleLetsAnOperatorGiveUpAReversal(t *testing.T) {
	p := newExamplePair(t)
	p.request(p.east, link.ReverseAndStart)
	for range 3 { // west answers, but never reports its fence
		p.must(p.east.attend(t.Context()))
	}

	p.request(p.east, link.Pause)
	p.want("west REGULAR [one two], east PAUSED [one two]")
	p.produce(p.west, "3")
}

func TestTheLoopOfTheExampleShowsAReasonWhileItLasts(t *testing.T) {
	p := newExamplePair(t)
	others := p.east.others

	p.east.others = nil
	p.produce(p.west, "3")
	p.want("west REGULAR [one two 3], east ACTIVE [one two] with a reason")
	p.east.others = others
	p.want("west REGULAR [one two 3], east ACTIVE [one two 3]")

	p.east.others = nil
	p.produce(p.west, "4")
	p.request(p.east, link.Promote)
	p.want("west REGULAR [one two 3 4], east PENDING_STOPPED [one two 3] with a reason")
	p.east.others = others
	p.want("west REGULAR [one two 3 4], east STOPPED [one two 3 4]")
}

func TestTheLoopOfTheExampleDropsALateTruncation(t *testing.T) {
	p := newExamplePair(t)
	p.request(p.east, link.Failover)
	p.want("west REGULAR [one two], east STOPPED [one two]")

	p.request(p.west, link.TruncateAndRestore)
	var late []store.Duty
	for range 10 {
		page, err := p.west.links.Duties(t.Context(), store.MirrorQuery{})
		p.must(err)
		late = append(late, page.Duties...)
		p.must(p.west.attend(t.Context()))
	}
	p.request(p.west, link.Promote)
	p.want("west STOPPED [one two], east STOPPED [one two]")
	p.produce(p.west, "kept")

	p.must(p.west.attendTopic(t.Context(), late))
	p.want("west STOPPED [one two kept], east STOPPED [one two]")
}
