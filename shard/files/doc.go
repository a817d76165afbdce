// Package files keeps the segment files of a node's replicas. It writes closed periods to files,
// copies them with snapshots and moving slots, repairs damaged ones and deletes unused ones. It
// knows a period only by its closed.ID. Decisions 50 and 55 explain the design.
//
// Package host opens one Node, and a Replica for each shard. A Replica reaches its Raft group only
// through the Group interface.
//
//	sealing.go    the sweep that writes, rewrites and verifies files
//	snapshots.go  the files that a snapshot refers to
//	offers.go     fetching the files of a slot before it moves here
//	held.go       keeping those files until a snapshot covers them
//	damage.go     finding damage, and turning it into gaps
//	repair.go     ending gaps
//	copies.go     answering other nodes
//	periods.go    restoring a period for an operator
//
// # Ownership
//
// The package starts one goroutine for each transfer, through Group.Go. All other work runs on the
// caller's goroutine. Exported methods are safe for concurrent use, unless they say otherwise.
//
//	damage.repairing     held for a whole repair, so a replica has one at a time
//	damage.mu            the known damage; may be taken under the machine's lock
//	held.mu              the offered and logged files; may be taken under the machine's lock,
//	                     and is taken before transfer.mu
//	segments.publishing  held while a snapshot is published or opened, together with its files
//	segments.mu          the description of the newest snapshot
//	Node.releasedAt      the one goroutine that calls Replica.Sweep
//
// # Invariants
//
//	I1  A file stays on disk while its segment.File is reachable: from the state, the newest
//	    snapshot, an offer, a log entry that no snapshot covers, or a reader.
//	I2  A snapshot is published only after the files that it refers to are synced.
//	I3  An offer is reported as complete only after its files are verified and synced.
//	I4  A restarted replica deletes nothing until it has applied the log that it started with.
//	I5  A repair only adds files. It never changes the replica's log or its vote.
//	I6  A leader's snapshot never replaces an intact period with a gap.
//
// A failed sweep or repair leaves its work for the next one. New files never use the disk's
// reserve, and ReplacedShare bounds the extra space of rewrites.
package files
