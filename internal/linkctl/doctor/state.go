package doctor

import (
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// State is a summary of one link.
type State struct {
	Link string `json:"link"`
	// LinkState is empty if no listing has it.
	LinkState link.LinkState `json:"state,omitempty"`
	// Mirrors has the number of its mirror topics by displayed status.
	Mirrors map[link.MirrorStatus]int `json:"mirrors"`
}

// States lists the links of a listing, in its order, then the links that only mirror
// topics name, and then the cluster mirrors of Apache Kafka with their partitions. It skips the
// entries with the state UNMANAGED_SOURCE, which have no name.
func States(l *listing.Listing) []State {
	l = newest(l)
	var list []State
	places := map[string]int{}
	of := func(name string) *State {
		at, known := places[name]
		if !known {
			at, places[name] = len(list), len(list)
			list = append(list, State{Link: name, Mirrors: map[link.MirrorStatus]int{}})
		}
		return &list[at]
	}
	for i := range l.Links {
		if name := l.Links[i].LinkName; name != "" {
			of(name).LinkState = l.Links[i].LinkState
		}
	}
	for i := range l.Mirrors {
		of(l.Mirrors[i].LinkName).Mirrors[l.Mirrors[i].MirrorStatus]++
	}
	kafkaStates(l, of)
	return list
}
