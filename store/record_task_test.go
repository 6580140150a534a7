package store

import (
	"encoding/hex"
	"math/bits"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
	"github.com/clusterlink-go/clusterlink/store/internal/roster"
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
