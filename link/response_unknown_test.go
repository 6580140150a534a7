package link_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestAnUnknownNumberOfRecordsIsNotZero(t *testing.T) {
	for name, c := range map[string]struct {
		lag, count string // members, with a comma before them
		records    int64
		isUnknown  bool
		written    string
	}{
		"zero":     {`,"lag":0`, `,"messages_truncated":0`, 0, false, "0"},
		"seven":    {`,"lag":7`, `,"messages_truncated":7`, 7, false, "7"},
		"negative": {`,"lag":-1`, `,"messages_truncated":-1`, -1, false, "-1"},
		"null":     {`,"lag":null`, `,"messages_truncated":null`, 0, true, "null"},
		"missing":  {``, ``, 0, true, "null"},
	} {
		t.Run(name, func(t *testing.T) {
			lag, cut := `{"partition":2`+c.lag+`,"last_source_fetch_offset":9}`, `{"partition_id":2`+c.count+`,"offset_truncated_to":9}`
			wantLag := link.MirrorLag{Partition: 2, Lag: c.records, LastSourceFetchOffset: 9, Unknown: c.isUnknown}
			wantCut := link.PartitionTruncation{PartitionID: 2, OffsetTruncatedTo: 9, MessagesTruncated: c.records, Unknown: c.isUnknown}
			writtenLag := `{"partition":2,"lag":` + c.written + `,"last_source_fetch_offset":9}`
			writtenCut := `{"partition_id":2,"offset_truncated_to":9,"messages_truncated":` + c.written + `}`

			var mirrors link.List[link.MirrorData]
			readAndWrite(t, `{"data":[{"mirror_lags":[`+lag+`]}]}`, &mirrors, writtenLag)
			var result link.AlterMirrorData
			readAndWrite(t, `{"mirror_lags":[`+lag+`],"partition_level_truncation_data":[`+cut+`]}`, &result, writtenCut)

			for _, got := range []link.MirrorLag{mirrors.Data[0].MirrorLags[0], result.MirrorLags[0]} {
				if got != wantLag {
					t.Errorf("%s is read as %+v, want %+v", lag, got, wantLag)
				}
			}
			if got := result.Partitions[0]; got != wantCut {
				t.Errorf("%s is read as %+v, want %+v", cut, got, wantCut)
			}
		})
	}
}

// readAndWrite reads a document into v, and checks that the JSON of v contains a text.
func readAndWrite[T any](t *testing.T, document string, v *T, want string) {
	t.Helper()
	if err := json.Unmarshal([]byte(document), v); err != nil {
		t.Fatalf("reading %s: %v", document, err)
	}
	written, err := json.Marshal(v)
	if err != nil || !strings.Contains(string(written), want) {
		t.Errorf("%s is written as %s, %v; want it to contain %s", document, written, err, want)
	}
}
