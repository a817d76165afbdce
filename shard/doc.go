// Package shard defines the slot table, the format of log entries, and the state machine that
// applies entries to a shard's slots. It does no I/O: shard/host runs it under Raft, and
// shard/internal/sim runs it in a simulation.
//
// A Raft log entry is a batch of commands (slot.Command) for one shard:
//
//	[format, level, time µs, origin, number, commands]  command  command …
//
// Level is the feature level that the commands require. Origin and number let the proposing node
// find the waiting clients; the state never depends on them.
//
// A snapshot is a zstd stream of chunks (see package pack):
//
//	head   [format, level, last applied log index, slots, [fence…]]
//	slot   [number], then slot.Slot.Encode     … for each slot, in ascending order
//	move   see move_snapshot.go                … for each slot that is moving or has moved
//
// A replica's own snapshots refer to its segments, the files that hold closed periods.
// So do migrations, from FilesLevel. Backups and digests have the same encoding with their content
// instead.
//
// # Slot migration
//
// A slot's state is determined by its commands and their timestamps. A migration therefore sends a
// copy of the slot, followed by all later commands, which the target shard replays. Each step is a
// command in the log of the source or the target:
//
//	source  begin     clone the slot and start recording its commands
//	target  part …    receive the clone, then the recorded commands
//	source  freeze    reject further commands and queries as "moving"
//	target  part …    receive the last commands
//	target  install   verify the number and checksum of the parts
//	        ... the slot table switches to the target ...
//	target  activate  start serving the slot
//	source  drop      delete the slot
//
// Until the table switches, cancel resumes the slot on the source and discard deletes the target's
// copy. Each attempt has a higher epoch than the last, and a shard ignores steps of older epochs. A
// new leader takes over a migration by restarting it in a new epoch.
//
// A shard does not know the slot table, so its callers uphold I4. They activate only attempts that
// the table has switched, and route parts only by a table that is as new as their epoch. Releases
// up to feature level 6 could break I4; strays.go finds the copies that they have left.
//
// Invariants:
//
//	I1  Only the goroutine that applies entries (the applier) modifies a machine. Queries
//	    run on any goroutine under the read lock. The applier releases the lock after
//	    every 64 small commands, or fewer large ones.
//	I2  Equal logs give equal digests, wherever a snapshot was taken and restored.
//	I3  An undecodable entry stops the node. Skipping it would make replicas diverge.
//	I4  At most one shard serves a slot, and the meta group's newest table names it.
package shard
