// Package record keeps record tables (package grid/record) in a Pebble of their
// own: for a single node, which needs no database.
//
// # How data flows
//
// Update takes the write lock, so that there is one writer at a time, and gathers what its
// function puts in a batch, which the function also reads through if it reads after that. The
// batch is applied to Pebble without a sync, and the lock released. Then the call waits
// until a sync covers it: a group commit, one sync for all that were applied when it began
// (syncer.go). Transactions that write are numbered, and once the sync is done, the number
// of the last one becomes the high-water mark (mark.go); then the calls return. View reads a
// snapshot. Rows that were found by an Update are remembered for the next ones (recent.go).
//
// What others have applied and not yet synced can be read at once. So every
// transaction, also one that only reads or that fails, returns only when all
// that it may have read is on disk.
//
// # Files
//
//	Dir/records/      Pebble: its write-ahead log, tables and manifest
//	Dir/records/LOCK  held while a process has the tables open
//	Dir/records.facts the high-water mark: the last transaction known to be on disk
//
// # Keys and values in Pebble
//
// Numbers are big-endian but for crc, which is little-endian: the crc32c over
// the key and all of the value but itself, so that no value can stand under
// another's key. A tuple is what record.AppendTuple writes.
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
//	| X | id | index | columns | key columns | no value                     of an index
//	| 1 | 4  | 1     | tuple   | tuple       |
//	+---+----+-------+---------+-------------+
//	+---+----+                                +---------+-----+------+
//	| I | id |                                | version | crc | upto |      new indexes
//	| 1 | 4  |                                | 1       | 4   | …    |
//	+---+----+                                +---------+-----+------+
//	+---+                                     +---------+-----+--------+
//	| T |                                     | version | crc | number |
//	+---+                                     +---------+-----+--------+
//
//	field    meaning
//	version  1 in all of them
//	name     of the table
//	id       the table's number, from 1; never given to another table
//	schema   msgpack: [key columns, further columns, indexes, versions], a column being
//	         [name, type], an index [name, [column's name, …]], a version [columns that it
//	         adds, the tuple of their defaults, indexes that it adds]; three fields only if
//	         there is no version beyond the first
//	index    the position of the index in its table
//	n        how many columns follow: as many as the version had in which the row was written
//	upto     the key columns, as a tuple, up to which rows have their entries in the indexes of
//	         the newest version; there is no such key once these are complete
//	doc      the document, to the end of the value
//	number   of the last transaction that a sync has covered, 8 bytes; it lies behind all up
//	         to that one in Pebble's log. Each that writes has the next number
//
// The high-water mark is the 8 bytes "thrgrecs", then a number as under T, sealed with
// those 8 bytes as its key. It is written over in place after each sync, and not synced
// itself: it survives the process, and what a power cut leaves of it is an older number or
// none. One that is missing, short or damaged says nothing. Open compares it with T: a
// Pebble that has less lost what was acknowledged, and is refused with a
// *disk.CorruptionError, at this start and all later ones. Else it is written anew.
//
// # Versions of tables
//
// Open makes tables as the first feature level has them, and leaves those that are there as
// they are: what it writes is what the last release wrote. Raise goes from version to version.
// It writes the new schema, which is one small transaction however many rows there are: these
// stay as they are, and get their defaults when they are read. Then it builds the new indexes,
// up to 1,000 rows at a time under the write lock, so that others write in between; they write
// entries of the new indexes, too, from the first step on. Each step notes how far it is.
//
// # Invariants
//
//	I1  Pebble's log holds transactions in the order in which they were applied,
//	    whole: after a crash a first part of them is there, and with it all that
//	    were acknowledged.
//	I2  A row has exactly one entry in each index that is complete, written in its transaction.
//	I3  A table is opened only if a version of it was stored: same columns, defaults and
//	    indexes. Before a level is raised, nothing is stored that it brings.
//	I4  The high-water mark names no transaction that is not on disk, and one at least
//	    as late as all that were acknowledged, unless a power cut took that back.
//	I5  After the first failure nothing is acknowledged, nothing on disk changes
//	    and Options.Fatal was called once.
//
// # Goroutines
//
// There are none of our own. Functions of transactions run on their callers'
// goroutines. Locks are never held over a read, write or sync; the write lock is a
// channel, so that a simulation's clock goes on while somebody waits for it.
// Close waits for transactions that are running, and for the step that Raise is at.
// Fatal is called on the goroutine that met the failure, possibly below Pebble's locks.
//
// # Failure
//
// The first failed write, sync, rename, create or close, an unreadable or corrupt
// row, and whatever Pebble calls fatal is latched, given to Fatal, and returned by
// every later call. Package disk says why the disk below Pebble is frozen then.
// An Update that it meets does not know whether it is stored, and says so. A
// write that finds the disk full is such a failure only without Options.Space; with
// it, the write waits until there is space.
//
// # What cannot be noticed
//
// Pebble takes damage to the newest file of its log for the end that a crash left,
// and drops what follows. The high-water mark tells the two apart, except for these:
//
//   - After a power cut, transactions that it had not reached the disk to name.
//   - A file of the log that is not the newest, which there is only while a flush
//     is due, cut exactly between two records, or damaged in the number of the log
//     that a chunk has: Pebble goes on with the next file, and transactions in
//     the middle are missing.
//   - A data directory that is gone altogether: it looks like a new one.
//   - A disk that acknowledges syncs it has not done.
//
// # Looking at tables
//
// Inspect reads tables that no node has open and changes nothing: it takes no lock, leaves
// the high-water mark alone, and names all damage that it finds; where Pebble cannot read on,
// it goes on with the next of its tables. InspectMark reads the high-water mark alone.
//
// # Limits
//
// Those of grid/record. Memory is the cache with the memtables in it, half as much again for
// rows that are remembered, and what running transactions hold: an Update at most
// TransactionBytesMax three times over, a page PageBytesMax. A function holds up all other
// writers while it runs.
//
// Rows that are read and written together are cheaper if they lie together: begin their keys
// with the same columns.
package record
