package resttest_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// readPage returns the items of a page as JSON, and the path of the next page.
func (c *client) readPage(path string) (items []string, next string) {
	c.t.Helper()
	var page struct {
		Metadata struct{ Next string }
		Data     []json.RawMessage
	}
	status, text := c.send("GET", path, "")
	if err := json.Unmarshal([]byte(text), &page); err != nil || status != 200 {
		c.t.Fatalf("GET %s: %d %s: %v", path, status, text, err)
	}
	for _, item := range page.Data {
		items = append(items, string(item))
	}
	return items, strings.TrimPrefix(page.Metadata.Next, c.url)
}

func newPagedClient(t *testing.T, size int) *client {
	c := newClient(t, &resttest.Options{PageSize: size})
	c.world.Link("second", "east", "west")
	c.world.Link("third", "east", "west")
	for _, topic := range []string{"a", "b", "c", "d", "e"} {
		c.world.CreateTopic("east", topic, 1)
		c.world.Mirror("west", "dr", topic)
	}
	return c
}

func TestThePagesOfAListHaveEachItemOnce(t *testing.T) {
	whole, paged := newPagedClient(t, 0), newPagedClient(t, 2)
	for _, path := range []string{"/links", "/links/dr/configs", "/links/dr/mirrors", "/links/-/mirrors?mirror_status=ACTIVE"} {
		t.Run(path, func(t *testing.T) {
			want, _ := whole.readPage(west + path)
			var got []string
			for next := west + path; next != ""; {
				var items []string
				items, next = paged.readPage(next)
				if len(items) == 0 || len(items) > 2 {
					t.Fatalf("a page has %d items, want 1 or 2", len(items))
				}
				got = append(got, items...)
			}

			slices.Sort(got)
			slices.Sort(want)
			if !slices.Equal(got, want) || len(want) < 3 {
				t.Errorf("the pages have\n%s\nwant at least three items:\n%s", got, want)
			}
		})
	}
}

func TestADeletionBetweenTwoPagesHidesNoOtherItem(t *testing.T) {
	c := newPagedClient(t, 2)
	_, next := c.readPage(west + "/links/dr/mirrors")
	c.world.DeleteTopic("west", "a")
	c.expect(200, `"mirror_topic_name":"c"`, "GET", next, "")
}
