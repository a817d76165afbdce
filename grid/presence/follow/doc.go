// Package follow delivers status changes to the followers on one gateway. Following and unfollowing
// write nothing to the log: the follows exist only in the gateway's memory, and end with their
// connection. See docs/internals/decisions/0030-following.md.
//
// A Tracker caches the visible sessions of each user that a local connection follows. It reads them
// once, and then applies the status changes that every gateway receives. If changes may have been
// lost, it reads the sessions again. Every event is the difference between two cached states.
//
// In a cluster, those reads normally go to a local copy of all statuses (mirror.go).
//
// The follows that are stored with a session get their events here too (stored.go).
//
// # Invariants
//
//	I1  The reply to a follow, with the later events applied in order, equals the cache.
//	I2  The cache never goes back in time. Reads and changes carry the slot's logical time,
//	    and a change that arrives during a read is applied after it. A slot whose time is set
//	    back announces that as a loss of changes.
//	I3  A change is dropped only if the user is then read again, so the cache converges.
//	I4  A user is cached only while followed or being read.
//	I5  The mirror learns of a change or a loss before any partition does. A partition that
//	    has ignored a change therefore finds it in the mirror.
//	I6  A loss of changes visits only the users of the slots that it concerns.
//
// # Memory
//
// Users, follows and cached sessions are stored in pages without pointers (table.go), and a status
// change allocates nothing. Freed space is reused. It is released when nobody follows anybody.
//
// # Concurrency
//
// The connections are divided among partitions, each with its own cache, inbox and goroutine. The
// exported methods add to the inboxes, and never wait for a partition. Its goroutine owns its other
// state and makes its callbacks. Long tasks, such as rereading statuses or ending the follows of
// closed connections, are spread over many of its iterations. The partitions share the mirror.
// Lock order: the caller's locks, a mirrored slot, an inbox.
//
// # Limits
//
// See limits.go. Only the first presence.PageMembersMax visible sessions of a status stream are
// tracked, which is more than a player can have.
package follow
