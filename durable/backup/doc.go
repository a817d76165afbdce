// Package backup writes, verifies and restores backup files.
//
// Write streams a Source (the node's settings, a snapshot of each shard and a view of the record
// tables) to an io.Writer. Reader reads a backup sequentially and returns only verified bytes.
// Verify recomputes all digests, and Restore creates a data directory. The package starts no
// goroutines.
//
// Rows in an external database are optional. A restored node reconciles its in-memory state
// with the database at its first start; see Rewrite in shard/host.
//
// # File format
//
// Integers are little-endian, crc is CRC-32C, and values are msgpack.
//
//	+-------+---------+------+-----+
//	| magic | version | made | crc |                       header
//	| 8     | 1       | 8    | 4   |
//	+-------+---------+------+-----+
//	+------+--------+-----+---------+
//	| kind | length | crc | payload |                      block 0 …
//	| 1    | 4      | 4   | length  |
//	+------+--------+-----+---------+
//
//	field       meaning
//	magic       "thrgback"
//	version     1; higher versions are rejected
//	made        start time of the backup, in Unix µs
//	header crc  covers the preceding bytes and seeds the block checksums
//	block crc   covers the u64 block number, kind, length and payload
//
// A part consists of a begin block, data blocks and an end block. An index block ends the file:
//
//	kind   payload
//	begin  [part kind, shard, term, log index]
//	data   1 to BlockBytesMax bytes of the part
//	end    [data bytes, rows, digest]
//	index  [parts, preceding blocks, data bytes,
//	        [part kind, shard, term, log index, offset, bytes, rows, digest] …]
//
// Parts appear in this order:
//
//	node     [version, node, [key, value]… of its settings]
//	shard    one per shard, from 0: a snapshot (package shard), with the shard's digest
//	         at (term, log index)
//	records  a zstd stream of pack chunks with these values:
//	         [0, name, schema]                   a table
//	         [1, key, columns, bytes, document]  a row, in key order
//	         [2, document]                       continuation of a large document
//	         [3, tables, rows]                   end marker
//	         The digest is the xxhash64 of the table and row values, with whole documents.
//	keys     optional: [name, text]… of the node's secret files
//
// # Invariants
//
//	I1  All parts are from one point in time, so no part contains an effect whose cause is
//	    missing from another. The creator of the Source ensures this.
//	I2  A Reader returns only verified bytes, and io.EOF only after a matching index at the
//	    end of the file. Any flipped bit or truncation is an error.
//	I3  The file Unfinished exists from before a restore's first write until all data is
//	    synced and verified against the backup's digests.
//
// # Errors and limits
//
// Damage is reported as a *CorruptionError with a byte offset. A failed restore leaves an unusable
// directory, which should be removed.
//
// The limits are PartsMax, BlockBytesMax and NodeBytesMax. A reader holds one block in memory, plus
// one slot in Verify or one transaction of rows in Restore.
package backup
