package wal

import (
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// pebbleOptions tunes Pebble for a log: most entries are written once, read
// from the ring, and deleted together. The returned function releases the
// caller's hold on the cache once Pebble has its own.
func (db *DB) pebbleOptions() (*pebble.Options, *disk.Stalls, func()) {
	o := db.options
	cache := pebble.NewCache(o.CacheBytes)
	po := &pebble.Options{
		FS:                          db.fs,
		Cache:                       cache,
		FormatMajorVersion:          o.Formats.At(1),
		MemTableSize:                o.MemTableBytes,
		MemTableStopWritesThreshold: 6,
		L0CompactionThreshold:       4,
		L0StopWritesThreshold:       24,
		MaxOpenFiles:                128,

		DisableAutomaticCompactions: o.AtRest,
	}
	stalls := disk.Listen(po, "the log", o.Logger, db.latch, o.Clock)
	po.Experimental.SpanPolicyFunc = db.tableEnd
	// Entries are mostly user data that the shard may have compressed already,
	// and few live long enough to be worth the processor's time.
	po.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		return pebble.DBCompressionNone
	})
	return po, stalls, cache.Unref
}

// apartMax is up to how many groups have tables of their own: of more, these would be too small.
const apartMax = 9

// tableEnd says before which key a table ends that begins with another: it has the entries of one
// group alone. Then it overlaps no older table, and lies where it is until its entries are deleted.
// One with those of two groups spans all that the second has, which compactions would write anew.
func (db *DB) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	switch group, _, is := parseEntryKey(first); {
	case len(db.Groups()) > apartMax:
	case is && group < math.MaxUint32:
		end = appendEntryKey(nil, group+1, 0)
	case len(first) == 0 || first[0] < entryPrefix:
		end = []byte{entryPrefix}
	case first[0] == entryPrefix:
		end = []byte{entryPrefix + 1}
	}
	return pebble.SpanPolicy{}, end, nil
}
