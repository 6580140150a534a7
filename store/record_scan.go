package store

import (
	"context"
	"iter"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// scanPage is the usual number of records to read at a time, and fewPage the smallest:
// a shorter page saves nothing, and a backend may have to learn from a page.
const (
	scanPage = 256
	fewPage  = 16
)

// scan yields the records with a prefix, each page from the newest state. Like all iterators
// of this package it ends after an error.
func (c *Cluster) scan(ctx context.Context, prefix string) iter.Seq2[kv.Record, error] {
	return c.scanFrom(ctx, prefix, prefix, 0)
}

// scanFrom is like scan, but begins at a key. If some is not 0, the caller probably needs only that many records.
func (c *Cluster) scanFrom(ctx context.Context, prefix, from string, some int) iter.Seq2[kv.Record, error] {
	return func(yield func(kv.Record, error) bool) {
		for page, err := range c.pages(ctx, kv.Range{From: from, To: kv.PrefixEnd(prefix), Limit: pageSize(some, scanPage)}, scanPage) {
			if err != nil {
				yield(kv.Record{}, err)
				return
			}
			for _, rec := range page.Records {
				if !yield(rec, nil) {
					return
				}
			}
		}
	}
}

// pages yields the pages of a range, the first with the given length, later ones with
// up to most records.
func (c *Cluster) pages(ctx context.Context, r kv.Range, most int) iter.Seq2[kv.Page, error] {
	return kvutil.Pages(ctx, c.backend, r, most)
}

// pageSize returns how many records to read at once if the caller probably needs some records.
func pageSize(some, most int) int {
	if some <= 0 {
		return most
	}
	return min(max(some, fewPage), most)
}

func (c *Cluster) links(ctx context.Context, from string) iter.Seq2[*linkRecord, error] {
	return func(yield func(*linkRecord, error) bool) {
		for rec, err := range c.scanFrom(ctx, c.key(keyLink, ""), c.key(keyLink, from), 0) {
			if err != nil {
				yield(nil, err)
				return
			}
			if l := c.decodeLinkOrSkip(ctx, rec); l != nil && !yield(l, nil) {
				return
			}
		}
	}
}

// indexPage is the number of keys that etcd accepts in one request, if all entries are
// empty.
const indexPage = 120

// mirrorsIn yields the mirrors of a link with a stored status that is indexed, from a topic on.
func (c *Cluster) mirrorsIn(ctx context.Context, l *linkRecord, stored link.MirrorStatus, from string, some int) iter.Seq2[*mirrorRecord, error] {
	return func(yield func(*mirrorRecord, error) bool) {
		index := c.key(keyStatus, l.ID.String(), string(stored), "")
		r := kv.Range{From: index + from, To: kv.PrefixEnd(index), Limit: pageSize(some, indexPage)}
		for page, err := range c.pages(ctx, r, indexPage) {
			if err == nil {
				page.Records, err = c.ofEntries(ctx, l.ID, page.Records)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for _, rec := range page.Records {
				if rec.Revision == 0 {
					continue // deleted after the index was read
				}
				if m := c.decodeMirrorOrSkip(ctx, l, rec); m != nil && m.State.Status == stored && !yield(m, nil) { // skip it if its status has changed since then
					return
				}
			}
		}
	}
}

func (c *Cluster) ofEntries(ctx context.Context, id link.ID, entries []kv.Record) ([]kv.Record, error) {
	var keys []string
	var at []int
	for i, rec := range entries {
		if len(rec.Value) <= len(touched) {
			keys, at = append(keys, c.key(keyMirror, id.String(), last(rec.Key))), append(at, i)
		}
	}
	if len(keys) == 0 {
		return entries, nil
	}
	records, err := kv.GetAll(ctx, c.backend, keys)
	if err != nil {
		return nil, err
	}
	entries = slices.Clone(entries)
	for i, rec := range records {
		entries[at[i]] = rec
	}
	return entries, nil
}
