// Package fsm holds the state machines of cluster links: the states of a link half, a
// mirror topic and a link task, the events that each state accepts, and the duties of
// the host.
//
// Begin with [Half], the part of a link that one cluster stores, and [Topic], which is all that it stores about a topic:
//
//	next, err := half.Fire(topic, fsm.MirrorEvent{Name: fsm.EventFailover}, fsm.Observation{})
//
// [The package's guide] says what each event needs, and [Writing a control plane] shows a whole program. It needs only
// these names:
//
//   - [Half.Fire] applies an event to a topic, and [Half.FireLink] to the link. Both are pure, and have every protection on.
//   - [github.com/clusterlink-go/clusterlink/fsm/work] takes each promotion, failover, reversal and restore to its end. It
//     calls Fire, and your database, your brokers and your transport.
//   - [HalfConfigOf] reads the configs of a link.
//   - [Writable] says whether a topic accepts producers.
//   - [DisplayMirror] and [DisplayLink] return the status that the API shows, and [TransitionError.Answer] its
//     answer to a rejected request.
//
// [Plan] finds the steps that lead to a goal. Package fsmtest has a kit for a control plane, and generators for property
// and fuzz tests.
//
// # Other ways
//
// A [Machine] keeps a state in memory and calls [Hooks]. [DeriveMirrorEvent], [StepMirror], [DeriveLinkEvent], [StepLink] and
// [MirrorDuties] are the parts of Half and package work. Use them for another [Policy] or a table of your own; their
// comments say what you must then check yourself.
//
// # Tables and events
//
// A machine is a [Table]: states, events and, for every pair of them, a list of
// [Outcome] values in guard order, each with its source and its confidence. [Mirror],
// [Link] and [Task] return the three machines; [StepTask] is the step of a task.
//
// A verb such as promote is a request: it is accepted or rejected at once, and the
// status changes later, when the host has done its duties and reports events. A
// [TransitionError] has the reason for a rejection and the events that are possible
// instead.
//
// # Two halves
//
// A reversal changes both halves of a link. In this table L has the mirror
// topic at the beginning and R its source topic; the columns are half, status, event
// and result:
//
//	L ACTIVE               reverse        PENDING_SYNCHRONIZE, asks the peer to reverse
//	R REGULAR or STOPPED   peer-reverse   PENDING_MIRROR, read-only
//	R PENDING_MIRROR       fenced         the same, and no broker accepts records any more
//	L PENDING_SYNCHRONIZE  peer-fenced    the same, and knows that R is read-only
//	L PENDING_SYNCHRONIZE  synchronized   PENDING_STOPPED
//	L PENDING_STOPPED      drained        STOPPED and writable, tells the peer
//	R PENDING_MIRROR       peer-stopped   ACTIVE, or PAUSED: a mirror of L
//	L STOPPED              peer-told      the same, and no longer tells the peer
//
// Each reversal has a number, [MirrorState.Attempt], that is new to both halves and
// becomes the sequence number of the stop. Requests carry it, so that a lost request
// can be repeated, a repeated one has no effect, and a late one is recognised. A late
// request can still fence a topic after its reversal has ended. A fenced topic therefore
// asks for the state of its peer, and [PeerNews] returns the event that follows from
// the answer.
//
// [The package's guide]: https://github.com/clusterlink-go/clusterlink/blob/main/fsm/README.md#what-each-event-needs
// [Writing a control plane]: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/USING.md
package fsm
