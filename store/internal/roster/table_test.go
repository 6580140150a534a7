package roster

import (
	"strings"
	"testing"
	"time"
)

func TestADamagedRosterIsEmpty(t *testing.T) {
	for name, record := range map[string]string{
		"absent":         "",
		"too few shares": `{"hosts":{"a":"p"},"shares":[{"host":"a","term":1}]}`,
		"cut off":        `{"hosts":{"a":"p"},"shares":[{}` + strings.Repeat(",{}", 63) + `]`,
	} {
		t.Run(name, func(t *testing.T) {
			table := Decode([]byte(record))
			wantEqual(t, "hosts", len(table.Hosts), 0)
			wantEqual(t, "shares", len(table.Shares), 64)
		})
	}
}

// Processes of different versions must agree on these.
func TestShareOf(t *testing.T) {
	wantEqual(t, "share of T", ShareOf("T"), 3)
	wantEqual(t, "share of d", ShareOf("d"), 51)
}

func TestDeal(t *testing.T) {
	now := time.UnixMilli(7)
	table := Table{Shares: make([]share, 3)}.join("b", "q", now).join("a", "p", now).deal(now)

	t.Run("hosts get shares in turn, by name", func(t *testing.T) {
		const want = `{"hosts":{"a":"p","b":"q"},"shares":[{"host":"a","term":7},{"host":"b","term":7},{"host":"a","term":7}]}`
		wantEqual(t, "record", string(table.encode()), want)
	})
	t.Run("a wait is stored until its host joins", func(t *testing.T) {
		awaiting, _ := table.await([]string{"b"}, time.UnixMilli(7000))
		_, member, _ := strings.Cut(string(awaiting.encode()), "],")
		wantEqual(t, "last member", member, `"awaited":{"b":{"count":1,"lastBegan":7000}}}`)
		wantEqual(t, "awaited hosts after the join", len(awaiting.join("b", "q", now).Awaited), 0)
	})
	t.Run("one share more is no surplus", func(t *testing.T) {
		_, has := table.surplus("a")
		wantEqual(t, "surplus", has, false)
	})
	t.Run("terms increase although the clock is behind", func(t *testing.T) {
		wantEqual(t, "share", table.leave("b").deal(time.UnixMilli(2)).Shares[1], share{Host: "a", Term: 8})
	})
	t.Run("no term begins without hosts", func(t *testing.T) {
		wantEqual(t, "share", table.leave("a").leave("b").deal(time.UnixMilli(9)).Shares[0], share{Term: 7})
	})
}
