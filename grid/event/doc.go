// Package event produces the event stream, which reports changes to external systems as JSON lines
// in CloudEvents 1.0 format. For messages to game clients, see package push.
//
// A feature declares a Type, lists it in grid.Feature.Events, and adds an event to a Batch where it
// makes the change. Every change, from any edge or script, happens in one of two places, each with
// its own batch:
//
//	a slot command          grid.Turn.Events   emitted when the entry is applied
//	a record transaction    Of                 emitted on commit; see Stream.Over
//
// A crash can lose such an event. One that other systems must act on is *kept* instead: stored with
// its change, until package relay has delivered it. A transaction calls Keep for that. Deleted
// accounts have a queue in a slot, in package account/deletions.
//
// # Invariants
//
//	I1  An event is emitted once, by the node that proposed the entry or ran the transaction.
//	    Log replay and retried transactions or requests do not repeat it.
//	I2  Event ids are unique, unless Batch.AddAs is given the same id twice.
//	I3  The state never depends on a Batch.
//	I4  A nil *Stream or *Batch discards events without allocating. Nodes without an
//	    event stream use nil.
//	I5  Every line is a valid CloudEvent, whatever its values are.
//
// # Concurrency, failure and limits
//
// A Stream is safe for concurrent use, but a Batch is not. Only Keep can block or fail. The
// consumer drops other events when it is full. Each feature's own limits bound their size.
package event
