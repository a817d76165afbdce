// Package host runs a node's Raft replicas: one for each local shard and one for the meta group,
// all sharing one log (package wal). It implements grid.Shards.
//
// Start opens a replica, Drop stops and erases it, and SetMembers sets the configuration that its
// leader works toward. Package cluster supplies the slot table, the dead node incarnations and the
// feature level. Metrics, Health and Watch are for monitoring.
//
// # Writes and reads
//
// ShardClient.Write stages a command, and Flush moves staged commands to each group's queue. The
// batcher proposes each batch as one entry, normally on the goroutine that made it ready, and
// groups share fsyncs. Once the entry is committed, the group's applier (Raft's FSM goroutine)
// executes it and delivers the outcomes, in one call per client.
//
// ShardClient.Read queries the machine on the caller's goroutine and then checks that this node
// still holds the leader lease (lease.go).
//
// # Background work
//
// An entry's side effects run only in the process that proposed it. Pushes go to the listener
// (Listen) right after the outcomes, and slots with new outbox messages go to their dispatcher. For
// its share of the groups led here, a dispatcher delivers outbox messages, fires timers and sweeps
// the sessions of dead incarnations. It rescans all outboxes at the start of a term. Without
// UseClients it can only deliver to slots that this node leads.
//
// The archiver writes chat messages to Options.Archive and then acknowledges them to their slots.
// No request waits for the archiver. The evictor removes idle, archived objects from memory. A
// command that needs such an object waits on the leader while it is loaded (loads.go).
//
// Backup pauses all appliers just long enough to clone the machines and open a view of the record
// tables. See Cut.
//
// The scrubber reads the snapshots and the log in the background, and replaces a damaged snapshot
// from memory (scrub.go).
//
// Package files keeps each shard's segments: it seals, moves and repairs them. It calls back only
// through files.Options and files.Group (files.go).
//
// # Ownership
//
//	client      its event loop's goroutine
//	queue       own lock; clients append, the batcher takes
//	batcher     the holder of its proposing lock; clients and appliers never wait for that lock
//	machine     the applier (Raft's FSM goroutine) writes, queries read
//	between     the applier holds it per entry; a backup holds it for all groups
//	pending     own lock; the batcher adds, the applier or the watcher takes
//	serving     set by the group's leadership goroutine while it holds leaderToken
//	roster      and groups: written while holding the changing semaphore
//	goroutines  per group, only while it leads or has work: watcher, read confirmation,
//	            snapshots, membership steps
//	membership  one goroutine that changes the configurations of all led groups
//	effects     the applier; listeners must not retain them
//	inbox       own lock; carries events to the dispatcher, which owns its other state
//	backlog     own lock; carries slots to the archiver, which owns its other state
//
// Lock order: each group's fsm.between first, by group number, and then machine.mu. No other lock
// is taken while holding queue.mu, pending.mu, inbox.mu or backlog.mu.
//
// # Invariants
//
//	I1  A batch is answered exactly once, by the goroutine that removes it from pending:
//	    the applier with outcomes, or the watcher with "failed" or "unknown".
//	I2  No command is acknowledged before its entry is committed and applied. No entry is
//	    applied before a majority, including the leader, has synced it (unsynced.go). A change
//	    to an account also waits for the gateways' caches (invalidate.go).
//	I3  A batch is reported as "failed" only if Raft never accepted it. Any other error
//	    is reported as "unknown".
//	I4  A read at level Leader succeeds only if the lease held after the state was read.
//	I5  Effects run only on the incarnation that proposed the entry, never on followers or
//	    during replay.
//	I6  Within a term, a pair of slots has at most one delivery or acknowledgement in flight.
//	    Dispatcher and archiver commands may fail or repeat; slots deduplicate them.
//	I7  A disk failure or an undecodable entry calls Options.Fatal. No command is
//	    acknowledged afterwards.
//	I8  A configuration changes by one server at a time, and only from the configuration that
//	    the step was planned for. A dropped replica keeps its term and vote and never
//	    bootstraps a group. One whose disk has gone back votes like a dropped one (forgotten.go).
//
// The limits are deliveriesMax, deliveryBytesMax, archiveBytesMax, QueueBytesMax and ConfirmsMax.
package host
