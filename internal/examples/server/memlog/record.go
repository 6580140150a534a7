package memlog

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// Record is an entry with its decoded content. The entry stays as it came, because logs are compared by its bytes.
type Record struct {
	host.Entry `json:"-"`

	UnixMilli  int64
	Key, Value []byte // a nil Value is a tombstone, which deletes its key
}

// NewRecord encodes the record of a producer.
func NewRecord(offset int64, key, value []byte, now time.Time) Record {
	r := Record{UnixMilli: now.UnixMilli(), Key: key, Value: value}
	data, _ := json.Marshal(r) // numbers and bytes can't fail
	r.Entry = host.Entry{Offset: offset, Data: data}
	return r
}

// Decode returns the record of an entry.
func Decode(e host.Entry) (Record, error) {
	r := Record{Entry: e}
	if err := json.Unmarshal(e.Data, &r); err != nil {
		return Record{}, fmt.Errorf("the record at offset %d is malformed: %w", e.Offset, err)
	}
	return r, nil
}
