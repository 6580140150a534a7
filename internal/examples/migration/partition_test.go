package main

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestTheOffsetForATimeCanLieWithinABatch(t *testing.T) {
	var p partition
	for _, seconds := range [][]int64{{10, 20, 30}, {40, 50}} {
		var batch []*kgo.Record
		for _, second := range seconds {
			batch = append(batch, &kgo.Record{Timestamp: time.Unix(second, 0)})
		}
		if err := p.produce(batch); err != nil {
			t.Fatal(err)
		}
	}
	p.trim(1)

	for second, want := range map[int64]int64{0: 1, 20: 1, 21: 2, 40: 3, 50: 4, 51: 5} {
		if got, err := p.offsetAt(time.Unix(second, 0)); got != want || err != nil {
			t.Errorf("the offset for second %d is %d, with the error %v; want %d", second, got, err, want)
		}
	}
}
