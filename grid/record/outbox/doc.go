// Package outbox is a transactional outbox from record tables to slots. For example, kicking a
// player from a group deletes a row and must also remove the player from the group's stream.
//
//	Update     runs a function in a record transaction
//	Tx.Send    stores a command, which is sent to its slot right after the commit
//	Tx.Push    sends a best-effort push to a user's sessions after the commit
//	Sweeper    resends commands that were left behind, for example by a crash
//
// # Invariants
//
//	I1  Update returns after its commands are delivered, unless their slots time out. With a
//	    record.Batcher their rows are deleted a moment later.
//	I2  Delivery is at least once, so commands must be safe to apply late or repeatedly.
//
// # The outbox table
//
//	id        a UUID (see lanes.go)          key
//	created   Unix microseconds
//	doc       {"slot", "kind", "body"}
//
// # Ownership and failure
//
// A Tx is valid only in the function that receives it. The Sweeper logs and drops commands that a
// slot rejects permanently.
package outbox
