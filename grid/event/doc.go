// Package event makes the events that tell a studio's other systems what has changed: lines of
// JSON, as CloudEvents 1.0 has it. What clients are sent is something else: see package push.
//
// A feature declares a Type, lists it in grid.Feature's Events, and adds an event to a Batch where
// the change is made. All changes pass one of two places, whatever edge or script has asked for
// them, and each of the two has a batch:
//
//	a command of a slot     grid.Turn.Events   handed on when the entry is applied
//	a record transaction    Of                 handed on when it is committed: see Stream.Over
//
// # Invariants
//
//	I1  An event is handed on once: by the node that proposed the entry or did the transaction;
//	    not when a log is replayed, a transaction is tried again, or a request is answered
//	    again.
//	I2  No two events have the same id, unless Batch.AddAs is told so.
//	I3  The state never depends on events.
//	I4  A nil *Stream and a nil *Batch take everything and do nothing: that is a node without a
//	    stream, and it allocates nothing for it.
//
// # Ownership, failure and limits
//
// A Stream may be used by any goroutine, a Batch by one. Nothing here blocks or fails: who takes
// the lines drops what it has no room for. An event is as large as what its feature puts in, which
// the limits of that feature bound.
package event
