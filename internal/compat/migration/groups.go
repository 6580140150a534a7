package main

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// groupOffsets are the committed offsets of one topic.
type groupOffsets map[position]int64

type position struct {
	group     string
	partition int
}

// lower keeps consumers from skipping the records that are appended next.
func (g groupOffsets) lower(ends []int64) {
	for at, offset := range g {
		g[at] = min(offset, ends[at.partition])
	}
}

func (s *server) groupActive(context.Context, *host.Job) (bool, error) { return false, nil }
