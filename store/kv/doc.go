// Package kv is the contract between package store and the storage of its records: a
// [Backend] is an ordered key-value store with transactions, scans of a snapshot and a
// watch. An implementation imports only this package, not the rules and state machines
// of cluster links.
//
// Package store/memstore keeps records in memory and is the reference; store/boltstore,
// store/etcdstore and store/pgstore are separate modules. Package kvtest checks an
// implementation against the clauses below.
//
// # Contract
//
// Each transaction that changes something creates a revision; "newest" is the last one. If
// other programs share the engine, revisions may skip numbers; its author sets
// Caps.SharedRevisions for kvtest.
//
// C1 keys: Keys are byte strings, ordered byte by byte. Every key of 1 to MaxKeyBytes
// bytes is stored unchanged, and two different keys are two records.
//
// C2 get: Get returns the newest state of a record. For an absent key it returns the key
// with revision 0, a nil value and no error. A record with an empty value is not absent.
//
// C3 revision: A Commit that changes something returns the revision after the newest, 1 in
// a new store, and each record that it wrote has that revision.
//
// C4 no change: A Commit that changes nothing, because it has no operations or deletes
// only absent keys, still checks its conditions. It creates no revision and returns the
// newest.
//
// C5 atomic: Every reader sees either all operations of a transaction or none of them.
//
// C6 condition: A transaction is applied if and only if all its conditions are met: the
// key was last written at exactly that revision or, for revision 0, is absent.
//
// C7 conflict: A Commit with a condition that is not met returns ErrConflict. It changes
// neither the records nor the newest revision, and watches don't show it.
//
// C8 delete: A deleted key is absent from Get and Scan until it is written again, at a
// revision that it never had before.
//
// C9 misuse: An empty key, two operations on one key, and a Limit that is not positive
// return ErrMisuse, and nothing is applied.
//
// C10 limits: MaxOps is at least 64. A transaction is accepted if its conditions and
// operations are together at most MaxOps, and its keys and values at most MaxKeyBytes and
// MaxTxnBytes. A larger one returns ErrTooLarge, and nothing is applied.
//
// C11 scan: Scan returns the records with From <= key < To in key order, at most Limit of
// them; an empty To means to the end. More tells whether the range has more records, and
// At is the newest revision.
//
// C12 snapshot: Pages that are read at the At of a page with More show the records and
// revisions of that revision, whatever is committed in between.
//
// C13 compacted: A Scan at, or a Watch from, a revision that is no longer kept or does not
// exist yet returns ErrCompacted and nothing else. A Watch never skips a change. If a restore
// or a failover of the engine loses a change that a running Watch has yielded, the Watch ends
// with ErrCompacted, even if other changes have the same revisions by then.
//
// C14 watch: Watch yields each change under its prefix after revision from exactly once,
// with the value of its revision. Changes are ordered by revision, and within a revision
// like the operations. An operation that changed nothing yields nothing.
//
// C15 watch end: A Watch also yields changes that are committed while it runs. It ends,
// without an error, when its context is done or its consumer stops. A slow consumer delays
// neither writers nor other watches.
//
// C16 context: A call whose context is done before it has an effect returns the context's
// error, and nothing is applied.
//
// C17 isolation: A caller may modify a value after Commit without changing the record. A
// value that a call returned never changes, whatever is committed later.
//
// C18 close: After Close, every other call and every running Watch returns ErrClosed, and
// closing again returns nil.
//
// C19 concurrent: Calls from any number of goroutines have the same results as if they
// took effect one after the other, each between its begin and its end. This includes the
// calls and watches of all handles, if several processes can open one store. A Commit whose
// connection is cut is applied at most once, and returns its true result or
// ErrUnknownOutcome. A connection that has become silent is given up, and calls and watches
// continue on another.
//
// C20 durable: A durable backend that is opened again has everything that it acknowledged,
// and its revisions continue from there.
//
// C21 leases: If the backend is a Leaser, a lease is alive for at least its ttl after the
// begin of its Grant or of its last successful Renew, and expires soon after. Then Alive
// returns false and Renew returns ErrExpired, for good. Leases create no revisions.
// A backend for one process may end its leases at a restart.
package kv
