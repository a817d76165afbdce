package record

import (
	"cmp"
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// Default sizes. Pebble preallocates up to five log files of about the memtable size, 88 MiB in
// total. Two memtables count against the cache size, so the cache must be larger than two memtables
// to keep Bloom filters in memory.
const (
	DefaultMemTableBytes = 16 << 20
	DefaultCacheBytes    = 64 << 20
)

// Options configures Open. FS, Dir, Clock and Fatal are required, and the other fields have
// defaults.
type Options struct {
	FS     vfs.FS // the OS file system, or an in-memory one in tests
	Dir    string // the data directory; the tables live in Dir/records
	Tables []*record.Table
	Clock  clock.Clock // measures transaction latency

	// Fatal is called once, with the first I/O failure or corruption. All later Store calls return
	// that error. Fatal may run on any goroutine and under Pebble's locks, so it must not block or
	// call the Store. It is not called for failures during Open.
	Fatal func(error)

	Logger *slog.Logger // nil disables logging

	// Space handles writes that hit a full disk. If Space is nil, a full disk is fatal.
	Space *disk.Space

	// Formats lists the supported file formats. Nil selects disk.OwnFormats.
	Formats disk.Formats

	// NoCompactions disables compactions, for callers that only read.
	NoCompactions bool

	MemTableBytes uint64 // size of a memtable; Pebble may hold two, plus a large transaction
	CacheBytes    int64  // size of Pebble's block cache, including two memtables
}

func (o Options) withDefaults() (Options, error) {
	if o.FS == nil || o.Dir == "" || o.Clock == nil || o.Fatal == nil {
		return o, errors.New("open the record tables: FS, Dir, Clock and Fatal must be set")
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Formats == nil {
		o.Formats = disk.OwnFormats()
	}
	o.MemTableBytes = cmp.Or(o.MemTableBytes, DefaultMemTableBytes)
	o.CacheBytes = cmp.Or(o.CacheBytes, DefaultCacheBytes)
	return o, nil
}

// filterBits is the Bloom filter size per row. Ten bits give 1% false positives.
const filterBits = 10

// pebbleOptions tunes Pebble for long-lived rows, with compression and Bloom filters.
func pebbleOptions(o Options, fs *disk.Guard, l *disk.Latch) (*pebble.Options, *disk.Stalls) {
	po := &pebble.Options{
		FS:                    fs,
		CacheSize:             o.CacheBytes,
		FormatMajorVersion:    o.Formats.At(1),
		MemTableSize:          o.MemTableBytes,
		L0CompactionThreshold: 4,
		L0StopWritesThreshold: 24,
		MaxOpenFiles:          256,

		DisableAutomaticCompactions: o.NoCompactions,
	}
	for i := range po.Levels {
		po.Levels[i].FilterPolicy = bloom.FilterPolicy(filterBits)
	}
	po.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		return pebble.DBCompressionFastest
	})
	return po, disk.Listen(po, "the record tables", o.Logger, l, o.Clock)
}
