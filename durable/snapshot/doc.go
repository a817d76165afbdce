// Package snapshot stores a Raft group's latest snapshot in a checksummed file.
//
// Raft calls Store.Create, the shard writes an already compressed payload to the Sink, and
// Sink.Close makes it durable. Raft reads it with List and Open, at startup or to send it to a
// follower.
//
// # File format
//
// The path is Dir/snapshots/<group>/<term>-<index>.snap. Integers are little-endian and crc is
// CRC-32C.
//
//	+-------+---------+-------------+-------+------------------+
//	| magic | version | meta length | crc   | meta             |   header
//	| 8     | 1       | 4           | 4     | meta length      |
//	+-------+---------+-------------+-------+------------------+
//	| length        | crc           | payload                  |   block 0 …
//	| 4             | 4             | length                   |
//	+---------------+---------------+--------------------------+
//	| 0             | crc           | blocks    | payload size |   trailer
//	| 4             | 4             | 8         | 8            |
//	+---------------+---------------+-----------+--------------+
//
//	field        meaning
//	magic        "thrgsnap"
//	version      1; higher versions are rejected
//	header crc   covers the rest of the header and seeds the other checksums
//	meta         u32 group, u64 index, u64 term, u64 configuration index,
//	             then the output of raft.EncodeConfiguration
//	length       1 to BlockBytesMax; 0 marks the trailer
//	block crc    covers the u64 block number, u32 length and payload
//	trailer crc  covers the block count, 0 and the two totals
//
// # Invariants
//
//	I1  A file is synced before it gets its final name.
//	I2  The old snapshot is removed only after the new name is durable, so one complete
//	    snapshot always exists.
//	I3  List returns the newest snapshot or an error. It never falls back to an older one,
//	    because the log entries after that may be gone.
//	I4  Read returns only verified bytes, and io.EOF only if the totals match the trailer.
//
// # Recovery
//
//  1. Remove unfinished .tmp files.
//  2. Check that the newest file by (term, index) has a valid header and trailer that match its
//     name, group and size. Fail otherwise.
//  3. Remove older files left by a crash.
//
// Blocks are verified as they are read.
//
// # Concurrency and failures
//
// A Store is safe for concurrent use, but a Sink or reader is not. An open reader keeps working
// after its file is replaced.
//
// The first failure to write is latched and passed to Options.Fatal. A snapshot that cannot be read
// is only reported to Options.Damaged, because its owner may still have the state. A failure to
// remove an old file is logged, and retried at the next start. A full disk (disk.IsFull) fails only
// the snapshot being written, which Cancel removes.
//
// # Limits
//
// Writing a snapshot needs disk space for both the old and the new one. The store cannot detect a
// deleted snapshot, so the caller must check that there is no gap between the snapshot and the log.
package snapshot
