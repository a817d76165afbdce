// Package record stores record tables (package grid/record) in a dedicated Pebble instance, so that
// a single node needs no database.
//
// # Transactions
//
// Updates run in parallel, with optimistic concurrency control. Each collects its writes in a
// batch, and takes the write lock only to append the batch to Pebble's log, without syncing. If a
// concurrent commit has changed what it read (conflicts.go), it runs once more, under that lock. It
// then waits for a group commit (syncer.go). Write transactions are numbered, and after each sync
// the last number is recorded as the high-water mark (mark.go) before the calls return. View reads
// a snapshot. Rows read by an Update are cached (row_cache.go).
//
// Unsynced writes are visible immediately. Every transaction, even a read-only or failed one,
// therefore waits until everything that it may have read is on disk.
//
// # Files
//
//	Dir/records/      Pebble's write-ahead log, sstables and manifest
//	Dir/records/LOCK  held while a process has the tables open
//	Dir/records/ERASED when deleted rows were last removed from these files (erase.go)
//	Dir/records.facts the high-water mark: the last transaction known to be on disk
//
// # Keys and values
//
// Integers are big-endian. crc is the little-endian CRC-32C of the key and the rest of the value.
// Tuples are encoded by record.AppendTuple.
//
//	key                                       value
//	+---+                                     +---------+-----+
//	| C |                                     | version | crc |             the store
//	+---+                                     +---------+-----+
//	+---+------+                              +---------+-----+----+--------+
//	| C | name |                              | version | crc | id | schema | a table
//	+---+------+                              | 1       | 4   | 4  | …      |
//	                                          +---------+-----+----+--------+
//	+---+----+-------------+                  +---------+-----+---+---------+-----+
//	| R | id | key columns |                  | version | crc | n | columns | doc | a row
//	| 1 | 4  | tuple       |                  | 1       | 4   | 1 | tuple   | …   |
//	+---+----+-------------+                  +---------+-----+---+---------+-----+
//	+---+----+-------+---------+-------------+
//	| X | id | index | columns | key columns | no value                     index entry
//	| 1 | 4  | 1     | tuple   | tuple       |
//	+---+----+-------+---------+-------------+
//	+---+----+                                +---------+-----+------+
//	| I | id |                                | version | crc | upto |      index build
//	| 1 | 4  |                                | 1       | 4   | …    |
//	+---+----+                                +---------+-----+------+
//	+---+                                     +---------+-----+--------+
//	| T |                                     | version | crc | number |
//	+---+                                     +---------+-----+--------+
//
//	field    meaning
//	version  always 1
//	name     the table's name
//	id       the table's number, from 1; never reused
//	schema   see schema.Encode
//	index    the position of the index in its table
//	n        the number of columns in the table version that wrote the row
//	upto     the key tuple of the last row in the new indexes; deleted when the build ends
//	doc      the document, to the end of the value
//	number   the last synced transaction, 8 bytes; follows that transaction in Pebble's log
//
// From feature level 4, the index of a bulk table whose key ends in a number also has block entries
// (blocks.go). The key of one lacks the last byte, and its value is the byte 1. A table must
// therefore stay a bulk table.
//
// The high-water mark file holds "thrgrecs" followed by a value in the same format as the value of
// the key T. Its checksum uses "thrgrecs" as the key. The file is overwritten in place after each
// sync but is not synced itself, so a power loss can leave an older or invalid mark. An invalid
// mark is ignored. If the number stored under the key T is below the mark, acknowledged data was
// lost, and every Open fails with a *disk.CorruptionError. Otherwise Open rewrites the mark.
//
// # Schema versions
//
// Open creates tables as of feature level 1 and leaves existing ones unchanged. Raise upgrades them
// one version at a time. It stores only the new schema; old rows get their defaults when read. It
// then builds new indexes in resumable steps of up to 1,000 rows. Other writers run between the
// steps and maintain the new indexes.
//
// # Invariants
//
//	I1  Pebble's log holds whole transactions in order. A crash leaves a prefix that
//	    includes every acknowledged transaction.
//	I2  A row has exactly one entry in each complete index, or is covered by a block entry,
//	    written in its transaction. Every entry refers to a row.
//	I3  A table opens only if its stored schema matches one of its versions. Nothing that
//	    needs a feature level is stored before that level is raised.
//	I4  The high-water mark covers only transactions that are on disk. It covers all
//	    acknowledged ones, unless a power loss reverted it.
//	I5  After the first failure nothing is acknowledged, nothing on disk changes, and
//	    Options.Fatal has been called once.
//
// # Concurrency
//
// The package starts no goroutines. No mutex is held during I/O. The write lock is a channel, so
// that simulated time advances while a goroutine waits for it. Close waits for running transactions
// and for Raise's current step.
//
// # Failures
//
// The first I/O error, corrupt row or fatal Pebble error is latched (package disk), passed to Fatal
// and returned by all later calls. An interrupted Update reports an unknown outcome. With
// Options.Space, a write to a full disk waits instead.
//
// Pebble treats damage in its newest log file as the end of the log. The high-water mark detects
// that, but these losses go unnoticed:
//
//   - Transactions beyond the mark that survived a power loss.
//   - Transactions in an older log file (present only while a flush is pending) that is truncated
//     exactly between records or has a damaged log number.
//   - A deleted data directory, which looks new.
//   - Writes to a disk that acknowledges syncs without performing them.
//
// Inspect reads a stopped node's tables without changing them and reports all damage. InspectMark
// reads only the mark.
//
// # Limits
//
// The limits of grid/record apply. Memory use is the block cache (including memtables), half as
// much for the row cache, up to three times TransactionBytesMax per Update, and about two pages per
// Scan. An Update's second attempt blocks all other writers. Give rows that are used together a
// common key prefix.
package record
