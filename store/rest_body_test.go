package store

import (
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
