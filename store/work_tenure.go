package store

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/clusterlink-go/clusterlink/store/internal/roster"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// tenure is the time during which a host has the work of a topic. The zero tenure is not checked.
type tenure struct {
	topic string
	term  kv.Revision
}

// check returns the condition for a transaction that the tenure has not ended. record is the roster.
func (t tenure) check(record kv.Record) (kv.Condition, error) {
	if roster.Decode(record.Value).Term(t.topic) != t.term {
		return kv.Condition{}, fmt.Errorf("%w: topic %q is another host's", errStale, escapeInvisible(t.topic))
	}
	return kv.Condition{Key: record.Key, Revision: record.Revision}, nil
}

// checkedTenures has the terms that were found in the newest roster, so that it is not decoded
// for each report. The zero value is ready.
type checkedTenures struct {
	mu     sync.Mutex
	record []byte
	terms  [roster.Shares]kv.Revision
}

// check is [tenure.check].
func (c *checkedTenures) check(t tenure, record kv.Record) (kv.Condition, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !bytes.Equal(c.record, record.Value) {
		c.record = record.Value
		clear(c.terms[:])
	}
	share := roster.ShareOf(t.topic)
	if c.terms[share] != t.term {
		if _, err := t.check(record); err != nil {
			return kv.Condition{}, err
		}
		c.terms[share] = t.term
	}
	return kv.Condition{Key: record.Key, Revision: record.Revision}, nil
}
