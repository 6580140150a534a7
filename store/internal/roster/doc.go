// Package roster knows which hosts of a cluster are alive, and which share of the work each has.
//
// # The protocol
//
// The work of a cluster is divided into shares. The name of a link or mirror topic determines its
// share. One record, the roster, assigns the shares to hosts. Each host also has a record of its own.
//
//   - In each [pacing.ConfirmInterval], a host confirms its membership: it reads the roster, and renews its
//     lease or writes its record again (a heartbeat). It stops its work if it could not do that for
//     [pacing.LeaseTimeout].
//   - Another host evicts it when its lease of [pacing.EvictAfter] has expired, or when its record has not
//     changed for that time, by the clock of the other host. A host that has just joined first waits as long,
//     unless the roster shows several such waits.
//   - A host stops the work of a share before it releases the share.
//   - Each change of the roster requires that the roster is still the one that was read.
//
// A call to the backend can last for [pacing.BackendPatience] after its context is done. Even then, a host stops
// before it is evicted. The clocks may show different times, but their speeds must not differ by more
// than a tenth.
//
// # The duties of a host
//
//  1. Call [Roster.AwaitFitness] and then [Roster.Join], each time with the same [Identity].
//  2. Run [Membership.KeepAlive] and [Membership.RunSteward], each in a goroutine.
//  3. Watch the record at [Config].Key, and [Decode] each version from [Membership.Joined] on. If [Membership.IsIn] is
//     false, go to step 5. Otherwise call [Membership.MarkSurplus], stop the work for which [Membership.TermOf] is 0,
//     and call [Membership.ReleaseSurplus].
//  4. Start work only while [Membership.Check] returns nil.
//  5. At the end, stop all work. Then call [Membership.Leave] if Check still returns nil, and [Identity.NoteLoss].
package roster
