// Package script reads and runs lifecycle scripts: actions of operators on two clusters
// with one link and one topic, and the states that must follow. [Parse] reads a script,
// [Script.Run] runs it on [Clusters]; [Halves] are clusters that consist of the
// machines of package fsm. Package fsmtest runs scripts as tests, and the command
// linkctl simulate prints the events.
//
// A script has one command on each line, and # begins a comment. At first, the side L has an ordinary topic, and the side
// R has none. These are the usual commands; "linkctl help simulate" lists all:
//
//	do R create                     create, delete-topic or a verb, which must be accepted
//	deny R promote already-stopped  one that must be rejected, with that code
//	set net off                     cuts the network; on repairs it
//	write L                         a record that must be accepted; deny-write: rejected
//	settle                          both sides do their duties until nothing changes
//	expect REGULAR:ACTIVE           the displayed statuses of L and R
package script

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Half is one side of a script: at first, Left has the source topic, and Right will have
// its mirror. The zero Half is Left.
type Half int

// The two halves.
const (
	Left Half = iota
	Right
)

// String returns the letter of the side in scripts: L or R.
func (h Half) String() string {
	if h == Right {
		return "R"
	}
	return "L"
}

// Shown is the state that [Clusters] show: the displayed status of the topic on each
// side, which can also be [fsm.Absent] or [fsm.Regular], and the displayed state of
// each link half, which is empty if the half does not exist. It is a comparable value.
type Shown struct {
	Topic [2]link.MirrorStatus
	Link  [2]link.LinkState
}

// Topics returns the two statuses as in scripts, with a colon between them.
func (s Shown) Topics() string { return string(s.Topic[Left]) + ":" + string(s.Topic[Right]) }

// Links returns the two link states as in scripts.
func (s Shown) Links() string {
	show := func(l link.LinkState) string {
		if l == "" {
			return string(fsm.Absent)
		}
		return string(l)
	}
	return show(s.Link[Left]) + ":" + show(s.Link[Right])
}

// Clusters are two clusters with one link and one topic, on which a script runs. Its
// methods are never called concurrently.
type Clusters interface {
	// Reset restores the beginning: a working bidirectional link without a prefix, an
	// ordinary topic on the left, no topic on the right, and the initial value of each of
	// the [Settings].
	Reset() error
	// Do applies an operator's event to a topic: create, delete-topic or a verb. It
	// returns the code of the rejection, [AnyCode] if the code is unknown, and the
	// empty code if the event was accepted.
	Do(at Half, e fsm.Event) (refusal link.Code, err error)
	// Link applies an event of the link machine to a link half. The result is like that of
	// Do.
	Link(at Half, e fsm.Event) (refusal link.Code, err error)
	// Set changes one of the [Settings]. It returns [ErrCannot] if it can't.
	Set(what string, on bool) error
	// Write produces one record, and reports whether the topic accepted it.
	Write(to Half) (bool, error)
	// Advance lets both sides do each of their duties once, and reports whether anything
	// changed.
	Advance() (changed bool, err error)
	Show() (Shown, error)
}

// AnyCode is a rejection whose code is unknown.
const AnyCode link.Code = "*"

// ErrCannot is the error of [Clusters] for a setting that they can't change.
var ErrCannot = errors.New("script: the pair can't do this")

// Setting is a condition around a pair that a script can switch, such as the network. The
// zero Setting is invalid.
type Setting struct {
	// Name is its name in scripts, Doc a clause about its meaning.
	Name, Doc string
	// On is the initial value.
	On bool
	// fact is the fact of package fsm.
	fact fsm.Facts
}

// Settings lists the settings that [Clusters.Set] changes. The result is a fresh slice.
func Settings() []Setting {
	return []Setting{
		{"net", "the clusters reach each other", true, fsm.PeerReachable},
		{"group", "a consumer group of the topic is active", false, fsm.GroupActive},
		{"bidirectional", "the link is bidirectional on both sides", true, fsm.Bidirectional},
		{"prefix", "the link has a prefix", false, fsm.Prefixed},
		{"validated", "the checks of the remote cluster pass when a link is created", true, fsm.Validated},
		{"force", "links are deleted by force", false, fsm.Force},
	}
}
