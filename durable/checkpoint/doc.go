// Package checkpoint copies the in-memory state (accounts, leaderboards, rooms and sessions) into
// record tables, so that a cluster can be rebuilt after losing all its nodes.
//
// A checkpoint consists of content-defined chunks, so a change affects only the chunks that contain
// it. The new chunks are stored first, one transaction then switches to the new checkpoint, and
// finally the unreferenced chunks are deleted. Open reads both formats:
//
//   - In the slot format, each slot is a tree of chunks. One node coordinates (Saver.SaveCut), and
//     every node writes the slots that it leads (Writer). A node does not encode a slot or a
//     section again if its pack.Version is unchanged, nor a block whose hash the database has.
//     A section that knows its changes is extended with them. A restored backup becomes a
//     checkpoint through Writer.WriteStream.
//   - In the shard format, which feature levels 1 and 2 wrote, each shard's snapshot is a list of
//     chunks. The next checkpoint replaces it.
//
// If a slot is Incomplete, the checkpoint also holds the slot's last version from before each gap,
// until the gap has ended. Only Reader.Before reads it.
//
// # Tables
//
//	checkpoint         one row: the latest checkpoint's metadata, and the ID of the current writer
//	checkpoint_pages   the slots' roots, or the shards' 16-byte chunk hashes
//	checkpoint_chunks  chunk data, by hash
//	checkpoint_loose   hashes of possibly unreferenced chunks: new chunks of an unfinished
//	                   checkpoint, and old chunks that are about to be dropped
//
// # Invariants
//
//	I1  The latest checkpoint is complete. Its chunks stay until it is replaced.
//	I2  A Saver stores its ID in the checkpoint row. Every transaction on every node checks it,
//	    so the older of two attempts fails.
//	I3  Every unreferenced chunk is listed in checkpoint_loose. A Saver empties that table before
//	    any node writes, so no chunk is deleted while a checkpoint is being written.
//	I4  A Writer skips a section only if the database has all its chunks.
//	I5  Each write checks that the same node's previous write is still there, and the final one
//	    checks every node's last write. An attempt therefore fails if a database failover loses
//	    any of its transactions.
//	I6  A Writer verifies the chunks that it reuses, unless it wrote them itself. It reads up to
//	    verifyBytes of a slot in each checkpoint.
//	I7  No checkpoint stores a section as changes to a base that is older than baseAgeMax, so
//	    deleted data leaves the tables even if nothing else changes. A new Writer extends nothing.
package checkpoint
