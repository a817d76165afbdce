// Package retention removes old chat messages and idle guests, if the studio has asked for that.
//
// One slot stores the Rules and the progress of the current pass. The node that leads this slot
// makes a pass each day, and after each change of the rules. A pass goes through the archived
// messages, the messages in memory and the accounts, one batch at a time. It stores its Cursor
// after each batch, so another node can continue it. Preview finds the same batches, and only
// counts them.
//
// Every node also reports the guests who have played without opening a socket (seen.go).
//
// # Invariants
//
//	I1  Every step is idempotent, and a guest's own slot makes the final decision. Two nodes may
//	    therefore work at once during a failover.
//	I2  Rules that were replaced remove at most one more guest, or one more batch of messages.
//	I3  An account with an unknown day counts as seen when the rule for guests was first set.
//	I4  If the time is further than jumpMax from the last stored step, nothing is removed until
//	    the rules are set again. A clock that has jumped would make everything look old. Every
//	    guest then counts as seen on that day.
//	I5  A guest who was locked out is deleted, even if the rules are turned off meanwhile. Only
//	    a restore cancels that.
//	I6  After a restore, nothing is removed until the rules are set again, and every guest counts
//	    as seen, even if there are no rules yet (restore.go).
//
// # Failure and limits
//
// A failed batch is retried after retryDelay. A pass works at most half of the time.
package retention
