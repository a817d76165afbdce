// Package wal stores the Raft logs and stable stores of all of a node's groups, and the node's
// settings, in one Pebble instance.
//
// Log.StoreLogs encodes entries and joins a group commit shared by all groups (commit.go).
// In-memory state is updated, and the call returns, only after the batch is on disk. GetLog reads
// recent entries from a ring buffer and older ones from Pebble. Votes and settings are read from
// memory.
//
// # Files
//
//	Dir/LOCK       held while a process has the data directory open
//	Dir/log.facts  the high-water marks, which detect lost data
//	Dir/log.probe  synced to measure the disk; it holds no data
//	Dir/log/       Pebble's write-ahead log (WAL), sstables and manifest
//
// # Keys and values
//
// Integers in keys are big-endian. crc is the CRC-32C of the key and the rest of the value.
//
//	key                        value
//	+---+-------+-------+      +---------+-----+------+------+------+------+------+-----+
//	| L | group | index |      | version | crc | type | term | time | size | data | ext |
//	| 1 | 4     | 8     |      | 1       | 4   | 1    | uv   | uv   | uv   | size | …   |
//	+---+-------+-------+      +---------+-----+------+------+------+------+------+-----+
//	+---+-------+              +---------+-----+-------+
//	| F | group |              | version | crc | index |                  8 bytes, LE
//	+---+-------+              +---------+-----+-------+
//	+---+-------+------+       +---------+-----+-----+------+
//	| S | group | name |       | version | crc | seq | data |             seq 8 bytes, LE
//	+---+-------+------+       +---------+-----+-----+------+
//	+---+------+               +---------+-----+-----+------+
//	| N | name |               | version | crc | seq | data |
//	+---+------+               +---------+-----+-----+------+
//
//	field    meaning
//	version  1
//	uv       an unsigned varint
//	time     Raft's AppendedAt in Unix nanoseconds; 0 is the zero time
//	ext      Raft's Extensions, to the end of the value
//	F index  the group's first log index, written whenever it changes
//	S, N     a group's stable value, a node setting
//	seq      counts the writes to that group's stable values, or to the settings
//
// # Sstables
//
// An entry is written twice: to Pebble's WAL, and to an sstable. Keys are sorted by group, so an
// sstable with new entries of two groups would span all older entries of the second, and Pebble
// would rewrite those to merge it. Each flush therefore writes one sstable for each group. It
// overlaps nothing, moves to the last level as it is, and stays there until it is truncated.
//
// A group that logs under 1/64 of the node's bytes would collect too many small files that way.
// Its sstables are merged 32 at a time, so its entries are written three times (tables.go). The
// same happens to all groups while Pebble cannot move sstables as fast as it flushes them.
//
// Older releases shared sstables and used several levels. Truncation frees those sstables that it
// covers entirely, and Erase frees the rest.
//
// # High-water marks
//
//	+----------+---------+-----+-------+----------+--------+----------
//	| thrglogs | version | crc | clean | settings | groups | group …
//	| 8        | 1       | 4   | 1     | keys     | uv     |
//	+----------+---------+-----+-------+----------+--------+----------
//	group: uv number, uv first, uv last, keys
//	keys:  uv count, then for each uv length, name, uv seq
//
// The version covers everything that this package stores, and higher ones are rejected. The marks
// record how far each log and stable store has been written. While the node runs, the clean flag is
// 0 and the marks are lower bounds. The file is replaced atomically at Open, about once a second
// during commits, before Pebble removes or reuses a WAL file, and before marked entries are
// truncated. Close writes exact values and sets the clean flag to 1.
//
// # Invariants
//
//	I1  Only one commit is written at a time: a WAL record starts only after all earlier
//	    records are synced.
//	I2  A group's indexes are consecutive from F's index. Storing entries after a gap deletes
//	    all earlier ones in the same batch.
//	I3  An index, vote or setting is visible only once it is on disk.
//	I4  The marks cover only data that is on disk. They are lowered before a log's end is
//	    deleted.
//	I5  After the first failure nothing is acknowledged, nothing on disk changes, and
//	    Options.Fatal has been called once.
//	I6  Returned entries share no memory with the log or with each other.
//	I7  An entry is hidden from GetLog, FirstIndex and LastIndex before its deletion is
//	    committed. A visible entry that Pebble does not have is therefore corruption.
//
// # Recovery
//
//  1. Lock the directory and read the marks. A log without marks is corrupt.
//  2. Find the first invalid chunk in each WAL file and the manifest. By I1 it is corruption if a
//     valid record follows it, or if only its file number is wrong.
//  3. Open Pebble, which replays its WAL up to that chunk.
//  4. Read every key, and check the checksums, that indexes are consecutive, and that each log
//     starts at F.
//  5. Check that the data reaches the marks, or equals them after a clean Close.
//  6. Rewrite the marks with clean 0 before accepting writes.
//
// A failed check makes Open return a *disk.CorruptionError that names the file or entry. Nothing is
// repaired or skipped.
//
// Step 2 is needed because Pebble's own check is weaker. It resumes at the next 32 KiB block,
// relies on sync offsets that lag, and treats any chunk with the next file's number as a clean end
// without verifying its checksum.
//
// After a clean Close, all relevant damage is detected. After a crash, these losses go undetected:
//
//   - Damage to the last WAL record (one commit), which looks like a torn write.
//   - A truncated or zeroed end of the last WAL file, beyond the marks (about one second).
//   - Writes to a disk that acknowledges syncs without performing them.
//
// Other replicas still have such entries, but a lost vote may be cast again.
//
// Deleted entries stay in Pebble's files until Erase, or until new ones displace them.
//
// Inspect reads a stopped node's log without changing it and reports all damage. InspectMarks reads
// only the marks.
//
// # Concurrency and failures
//
// All methods are safe for concurrent use, and writes to one group are serialized. The package has
// no goroutine; one caller of each group commit writes it. Only write locks are held during I/O.
// They are channels, so that simulated time can advance.
//
// The first I/O error, corrupt entry or fatal Pebble error is latched (package disk), passed to
// Fatal and returned by all later calls. With Options.Space, a write to a full disk waits instead.
//
// # Limits
//
// KeyBytesMax and ValueBytesMax limit stable values and settings, which are all kept in memory.
// Other memory use is up to six memtables, the cache and one ring per group. Log compaction keeps
// about RetainBytes and deletes at least a quarter of that at a time. Open reads all entries,
// taking about 60 ms per 16 MiB. There is at most about one sstable for each 1/64 of a memtable
// of entries, plus 32 for each group.
package wal
