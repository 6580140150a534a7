package store

import (
	"encoding/hex"
	"encoding/json"
	"math/bits"
	"os"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/store/internal/roster"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestTheFirstRecordWithSharesKeepsItsMeaning(t *testing.T) {
	const first = "0101026472" + "120105" + "130102" + "180affffffffffffffffff01" // these bytes never change
	record, _ := hex.DecodeString(first)
	l, err := decodeLink(record)
	wantSame(t, "error", err, nil)
	wantSame(t, "shares", l.failing, [4]linktask.Failing{0: {InError: 5, InUse: 2}, 3: {InError: linktask.AllShares}})
	wantSame(t, "bytes", hex.EncodeToString(l.encode()), first)
	wantSame(t, "number of shares", bits.OnesCount64(linktask.AllShares), roster.Shares)
}

// Three hosts of 9576fd4f wrote the fixture. One was denied a commit, and the others skipped a group in use.
func TestTheFirstStoreWithSharesKnowsItsFailingTopics(t *testing.T) {
	fixture, err := os.ReadFile("testdata/shares-store.json")
	wantSame(t, "read", err, nil)
	var records map[string][]byte
	wantSame(t, "decode", json.Unmarshal(fixture, &records), nil)
	backend := memstore.New(nil)
	for key, value := range records {
		_, err := backend.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: value}}})
		wantSame(t, key, err, nil)
	}

	c, err := New("west", backend, nil)
	wantSame(t, "open", err, nil)
	l, err := c.readLink(t.Context(), "dr")
	wantSame(t, "link", err, nil)
	sharesOf := func(topics ...string) (shares uint64) {
		for _, topic := range topics {
			shares |= 1 << roster.ShareOf(topic)
		}
		return shares
	}
	wantSame(t, "message", l.Tasks[0].Message, "t0 is denied")
	wantSame(t, "shares", l.failing[0].For(l.Tasks[0]), linktask.Failing{
		InError: sharesOf("t0", "t5", "t9", "t11"),
		InUse:   sharesOf("t1", "t2", "t3", "t4", "t6", "t7", "t8", "t10"),
	})
}
