package wal

import (
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// pebbleOptions tunes Pebble for a log, whose entries are written once, read from memory and
// deleted in bulk.
func (db *DB) pebbleOptions() (*pebble.Options, *disk.Stalls) {
	o := db.options
	po := &pebble.Options{
		FS:                          db.fs,
		CacheSize:                   o.CacheBytes,
		FormatMajorVersion:          o.Formats.At(1),
		MemTableSize:                o.MemTableBytes,
		MemTableStopWritesThreshold: 6,
		L0CompactionThreshold:       4,
		L0StopWritesThreshold:       24,
		MaxOpenFiles:                128,

		DisableAutomaticCompactions: o.NoCompactions,
	}
	stalls := disk.Listen(po, "the log", o.Logger, db.latch, o.Clock)
	po.Experimental.SpanPolicyFunc = db.tableEnd
	// Compression is not worth the CPU time: entries are short-lived and may already be compressed.
	po.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		return pebble.DBCompressionNone
	})
	return po, stalls
}

// splitGroupsMax is the maximum number of groups that get separate sstables. With more, the files
// would be too small.
const splitGroupsMax = 9

// tableEnd is Pebble's SpanPolicyFunc. It keeps each Raft group's entries in separate sstables. A
// new sstable then overlaps no older one, so compactions never rewrite it. Keys are sorted by group
// and then index, so an sstable with new entries from two groups would span all older entries of
// the second group.
func (db *DB) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	switch group, _, is := parseEntryKey(first); {
	case len(db.Groups()) > splitGroupsMax:
	case is && group < math.MaxUint32:
		end = appendEntryKey(nil, group+1, 0)
	case len(first) == 0 || first[0] < entryPrefix:
		end = []byte{entryPrefix}
	case first[0] == entryPrefix:
		end = []byte{entryPrefix + 1}
	}
	return pebble.SpanPolicy{}, end, nil
}
