package wal

import (
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// mergedTableBytes is the size at which a compaction starts another sstable (Pebble's default).
const mergedTableBytes = 4 << 20

// pebbleOptions tunes Pebble for a log, whose entries are written once, read from memory and
// deleted in bulk.
func (db *DB) pebbleOptions() (*pebble.Options, *disk.Stalls) {
	o := db.options
	po := &pebble.Options{
		FS:                 db.fs,
		CacheSize:          o.CacheBytes,
		FormatMajorVersion: o.Formats.At(1),
		MemTableSize:       o.MemTableBytes,

		// A write stall stops every shard of the node, so both limits are above Pebble's defaults
		// of 2 and 12. That costs memory in a slow flush, and speed for the rare reads from disk.
		MemTableStopWritesThreshold: 6,
		L0StopWritesThreshold:       24,
		L0CompactionThreshold:       4, // Pebble's default
		// Sstables are rarely read, and players' sockets need the file descriptors.
		MaxOpenFiles: 128,

		// Move each new sstable out of level 0 at once. Pebble moves only single files, and would
		// rewrite several that had collected there.
		L0CompactionFileThreshold: 1,
		// Use only the last level. Levels in between would delay truncations from freeing space.
		LBaseMaxBytes: 1 << 50,
		// Open replays the manifest, which grows with every sstable written.
		MaxManifestFileSize: int64(o.MemTableBytes),

		DisableAutomaticCompactions: o.NoCompactions,
	}
	// Only tableEnd splits a flush. To choose its own splits, Pebble would scan the existing
	// sstables for each new one. It replaces a FlushSplitBytes of zero with twice level 0's file
	// size, so the only way to disable that is a size that overflows.
	po.TargetFileSizes[0] = math.MaxInt64
	po.TargetFileSizes[1] = mergedTableBytes
	stalls := disk.Listen(po, "the log", o.Logger, db.latch, o.Clock)
	// Each memtable has its own WAL file.
	po.EventListener.WALCreated = func(pebble.WALCreateInfo) { db.memTables.Add(1) }
	po.Experimental.SpanPolicyFunc = db.tableEnd
	// Compression is not worth the CPU time: entries are short-lived and may already be compressed.
	po.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		return pebble.DBCompressionNone
	})
	return po, stalls
}
