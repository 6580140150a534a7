package store

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestAListInPartsIsTheListOfPackageLink(t *testing.T) {
	for _, names := range [][]string{nil, {"a"}, {"a", "b", "c"}} {
		list := link.List[link.LinkData]{Kind: link.KindLinkList, Metadata: link.ListMetadata{Self: "https://\"ü\"/<]>\xff"}}
		var b body
		b.beginList(list.Kind, list.Metadata.Self)
		for _, name := range names {
			item := link.LinkData{LinkName: name}
			list.Data = append(list.Data, item)
			b.beginUnsentItem()
			b.buf = item.AppendJSON(b.buf)
		}
		b.endList()

		if want := list.AppendJSON(nil); string(b.buf) != string(want) {
			t.Errorf("got  %s\nwant %s", b.buf, want)
		}
	}
}

func TestALaterListLeavesAnAnswerAsItIs(t *testing.T) {
	list := func(item string) []byte {
		var b body
		b.beginList(link.KindLinkList, "")
		b.buf = append(b.buf, item...)
		b.endList()
		return b.finish()
	}
	for name, size := range map[string]int{"short": 1, "grown": 2 * partSize, "too long to reuse": maxReusedSize} {
		t.Run(name, func(t *testing.T) {
			for range 10 { // a pool may drop a buffer
				answer := list(strings.Repeat("1", size))
				before := string(answer)
				list("2")
				if string(answer) != before {
					t.Fatalf("the answer has changed to %.100s", answer)
				}
			}
		})
	}
}
