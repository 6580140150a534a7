// Package migrate converts between cluster links and other replicators: MirrorMaker 2, and the cluster mirrors
// that are planned for Apache Kafka 4.5.
//
// Each setting of the input is carried over with the same meaning, or a [Note] names it. If a filter has no exact
// counterpart, the result copies less than the input, not more; a note says so. The exceptions, which are noted too,
// are MirrorMaker's internal topics and a dot without a backslash, which is read as a dot.
//
// The functions have no state, and are safe for concurrent use.
package migrate

import "github.com/clusterlink-go/clusterlink/link"

// Note is a difference between the input of a conversion and its result. It contains no secret; the only values
// that it quotes are names and expressions of filters.
type Note struct {
	// Link is the link's name, empty if the note is about the whole file. Setting is the name of the setting in the
	// input.
	Link, Setting string
	// Detail is a clause about the difference, Offset the position of the setting in the
	// file.
	Detail string
	Offset link.Offset
}
