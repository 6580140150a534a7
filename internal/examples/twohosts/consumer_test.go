package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// consume returns all records of a partition.
func (b *broker) consume(ctx context.Context, topic string, partition int) (records []memlog.Record, _ error) {
	err := b.readPages(ctx, topic, partition, func(page []memlog.Record) error {
		records = append(records, page...)
		return nil
	})
	return records, err
}

// watchedStorage calls beforeRead with the number of each read, from 1.
type watchedStorage struct {
	storage
	reads      int
	beforeRead func(n int) error
}

func (s *watchedStorage) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	s.reads++
	if err := s.beforeRead(s.reads); err != nil {
		return nil, err
	}
	return s.storage.Read(ctx, topic, partition, from, maxBytes)
}

// largeValues returns different values of 50 kB. A page has 16 of them.
func largeValues(prefix string, count int) []string {
	values := make([]string, count)
	for n := range values {
		values[n] = fmt.Sprintf("%s%03d", prefix, n) + strings.Repeat("x", 50_000)
	}
	return values
}

// appendValues creates the topic "large" if it is missing, and stores values from an offset on. With a step above 1,
// a gap follows each record. All records have one time, so equal values have equal bytes.
func appendValues(ctx context.Context, log storage, values []string, offset, step int64) error {
	var entries []host.Entry
	for _, value := range values {
		entries = append(entries, memlog.NewRecord(offset, nil, []byte(value), time.UnixMilli(1)).Entry)
		offset += step
	}
	return errors.Join(log.Grow(ctx, "large", 1, nil), log.Append(ctx, "large", 0, entries, offset))
}

// getLarge requests the topic "large" over a real connection, and returns the error of reading the body.
func getLarge(t *testing.T, log storage) (status int, body string, _ error) {
	t.Helper()
	server := httptest.NewServer(routes("east", newBroker(log, "password")))
	defer server.Close()

	answer, err := server.Client().Get(server.URL + "/topics/large")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	read, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(read), err
}

func checkBody(t *testing.T, body string, values []string) {
	t.Helper()
	var want strings.Builder
	if err := json.NewEncoder(&want).Encode(values); err != nil {
		t.Fatal(err)
	}
	if body != want.String() {
		t.Errorf("the answer is %.40q with %d bytes, want %.40q with %d", body, len(body), want.String(), want.Len())
	}
}

// testPages compares answers with the encoding of all values at once.
func testPages(t *testing.T, log storage) {
	huge := strings.Repeat("h", pageBytes)
	for name, c := range map[string]struct {
		values      []string
		start, step int64
	}{
		"no record":                  {nil, 0, 1},
		"values that JSON escapes":   {[]string{"", `<"\&>`, "\x00\xff\u2028", "],["}, 0, 1},
		"exactly one page":           {largeValues("v", 16), 0, 1},
		"one record more":            {largeValues("v", 17), 0, 1},
		"gaps, also at both ends":    {largeValues("v", 40), 100, 7},
		"records larger than a page": {[]string{huge, huge, "small"}, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			err := errors.Join(log.DeleteTopic(t.Context(), "large"), appendValues(t.Context(), log, c.values, c.start, c.step))
			if err != nil {
				t.Fatal(err)
			}

			status, body, err := getLarge(t, log)
			if err != nil || status != http.StatusOK {
				t.Fatalf("the answer has the status %d and the error %v, want 200 and none", status, err)
			}
			checkBody(t, body, c.values)
		})
	}
}

func TestGetWritesEachPageBeforeItReadsTheNext(t *testing.T) {
	values := largeValues("v", 60)
	answer := httptest.NewRecorder()
	var written []int // how many values, at each read
	log := &watchedStorage{storage: &memoryStorage{}, beforeRead: func(int) error {
		written = append(written, strings.Count(answer.Body.String(), "v"))
		return nil
	}}
	if err := appendValues(t.Context(), log, values, 0, 1); err != nil {
		t.Fatal(err)
	}

	routes("east", newBroker(log, "password")).ServeHTTP(answer, httptest.NewRequest("GET", "/topics/large", nil))
	checkBody(t, answer.Body.String(), values)
	if want := []int{0, 16, 32, 48}; !slices.Equal(written, want) {
		t.Errorf("at its reads, the request has written %v values, want %v", written, want)
	}
}

func TestGetBesideAChangeIsWholeOrBroken(t *testing.T) {
	ctx := t.Context()
	old, other := largeValues("old", 40), largeValues("new", 40)

	// Each change comes after the first page, which ends with the offset 15.
	for name, c := range map[string]struct {
		change func(storage) error
		want   []string // nil for a broken answer
	}{
		"an error":                     {change: func(storage) error { return errors.New("the database is down") }},
		"retention of unread records":  {change: func(log storage) error { return log.Trim(ctx, "large", 0, 30) }},
		"retention of the page's last": {change: func(log storage) error { return log.Trim(ctx, "large", 0, 16) }},
		"retention of earlier records": {change: func(log storage) error { return log.Trim(ctx, "large", 0, 15) }, want: old},
		"a deletion":                   {change: func(log storage) error { return log.DeleteTopic(ctx, "large") }},
		"a new topic": {change: func(log storage) error {
			return errors.Join(log.DeleteTopic(ctx, "large"), log.Grow(ctx, "large", 1, nil))
		}},
		"the same record at a later offset": {change: func(log storage) error {
			return errors.Join(log.DeleteTopic(ctx, "large"), appendValues(ctx, log, old[15:], 20, 1))
		}},
		"a restore of read records": {change: func(log storage) error {
			return errors.Join(log.Cut(ctx, "large", 0, 10), appendValues(ctx, log, other[10:], 10, 1))
		}},
		"a restore of unread records": {change: func(log storage) error {
			return errors.Join(log.Cut(ctx, "large", 0, 20), appendValues(ctx, log, other[:5], 20, 1))
		}, want: slices.Concat(old[:20], other[:5])},
		"producers that are faster": {change: func(log storage) error {
			return appendValues(ctx, log, other, 40, 1)
		}, want: slices.Concat(old, other[:8])}, // the rest of the third page
	} {
		t.Run(name, func(t *testing.T) {
			memory := &memoryStorage{}
			if err := appendValues(ctx, memory, old, 0, 1); err != nil {
				t.Fatal(err)
			}

			status, body, err := getLarge(t, &watchedStorage{storage: memory, beforeRead: func(n int) error {
				if n != 2 {
					return nil
				}
				return c.change(memory)
			}})
			switch {
			case c.want == nil && !errors.Is(err, io.ErrUnexpectedEOF):
				t.Errorf("the answer has the status %d, %d bytes and the error %v; want a broken connection", status, len(body), err)
			case c.want != nil && err != nil:
				t.Errorf("the answer is broken: %v", err)
			case c.want != nil:
				checkBody(t, body, c.want)
			}
		})
	}
}

func TestGetReturnsAnErrorOfTheFirstPageAsAStatus(t *testing.T) {
	log := &watchedStorage{storage: &memoryStorage{}, beforeRead: func(int) error { return errors.New("the database is down") }}
	client{t, newBroker(log, "password")}.expect("GET", "large", "", http.StatusServiceUnavailable, "the database is down")
}
