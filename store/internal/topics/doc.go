// Package topics compares the offsets, ids and names of topics.
//
// A list of offsets has one for each partition. A topic that is deleted and created again keeps its name, but not its id.
// Kafka can't have two topics whose names differ only in dots and underscores.
package topics
