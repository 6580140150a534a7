package kafkasource_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
)

func printRecord(r *kgo.Record) string {
	return fmt.Sprintf("%d %#v %#v %#v %d %d", r.Offset, r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli(), r.Attrs.TimestampType())
}

func TestEncodedRecordsKeepAllDifferences(t *testing.T) {
	t.Parallel()
	at := time.UnixMilli(1_800_000_000_000)
	seen := map[string]bool{}
	for _, r := range []*kgo.Record{
		{Timestamp: at},
		{Timestamp: time.UnixMilli(-1)},
		{Timestamp: time.UnixMilli(0), Offset: 1 << 40},
		{Timestamp: at, Attrs: kgo.NewRecordAttrs(kgo.RecordAttrsOpts{TimestampType: 1})},
		{Timestamp: at, Key: []byte{}},
		{Timestamp: at, Value: []byte{}},
		{Timestamp: at, Key: []byte("k"), Value: []byte{0xff}},
		{Timestamp: at, Headers: []kgo.RecordHeader{{}}},
		{Timestamp: at, Headers: []kgo.RecordHeader{{Value: []byte{}}, {Key: "h", Value: []byte("v")}}},
	} {
		e := kafkasource.EncodeRecord(r)
		decoded, err := kafkasource.DecodeRecord(e)
		must(t, err)
		if printRecord(decoded) != printRecord(r) || seen[string(e.Data)] {
			t.Errorf("%s has become %s, by %x", printRecord(r), printRecord(decoded), e.Data)
		}
		seen[string(e.Data)] = true
	}
}

func FuzzDecodeRecord(f *testing.F) {
	f.Add(kafkasource.EncodeRecord(&kgo.Record{Key: []byte("k"), Headers: []kgo.RecordHeader{{Key: "h"}}}).Data)
	f.Add([]byte("no record"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, err := kafkasource.DecodeRecord(host.Entry{Data: data}); err == nil && !bytes.Equal(kafkasource.EncodeRecord(r).Data, data) {
			t.Errorf("%x is taken for %s", data, printRecord(r))
		}
	})
}

func TestPartsOfABatch(t *testing.T) {
	t.Parallel()
	whole := kafkasource.Batch(cleaned(10, 15, "a", "b", "c"))
	for _, c := range []struct {
		from, until int64
		want        string
	}{
		{0, 100, "10 to 15: 10=a 11=b 12=c"},
		{11, 100, "11 to 15: 11=b 12=c"},
		{0, 12, "10 to 12: 10=a 11=b"},
		{13, 14, "13 to 14:"},
	} {
		part, err := whole.Part(c.from, c.until)
		must(t, err)
		_, err = kafkasource.SplitBatches(part)
		must(t, err)
		records, err := part.Records()
		must(t, err)

		got := fmt.Sprintf("%d to %d:", part.First(), part.Next())
		for _, r := range records {
			got += fmt.Sprintf(" %d=%s", r.Offset, r.Value)
		}
		if got != c.want {
			t.Errorf("from %d until %d: %s, want %s", c.from, c.until, got, c.want)
		}
	}
}

func TestCompareBatches(t *testing.T) {
	t.Parallel()
	own := cleaned(10, 14, "a", "b", "c")
	for name, c := range map[string]struct {
		source      []byte
		from, until int64
		want        host.CutComparison
	}{
		"equal":            {own, 10, 14, host.CutComparison{Shared: true}},
		"cleaned":          {cleaned(11, 14, "b"), 11, 14, host.CutComparison{Shared: true}},
		"other":            {cleaned(10, 14, "a", "x", "y"), 10, 14, host.CutComparison{Shared: true, Differs: true, Offset: 11}},
		"other beyond":     {cleaned(10, 14, "x", "b", "y"), 11, 12, host.CutComparison{Shared: true}},
		"no shared record": {cleaned(13, 14, "d"), 13, 14, host.CutComparison{}},
	} {
		if got, err := kafkasource.CompareBatches(own, c.source, c.from, c.until); got != c.want || err != nil {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}
