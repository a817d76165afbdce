package wal

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Defaults for Options.
const (
	DefaultMemTableBytes = 4 << 20
	DefaultCacheBytes    = 1 << 20
	DefaultRingBytes     = 1 << 20
	DefaultRetainBytes   = 16 << 20
	DefaultGatherWait    = 100 * time.Microsecond
)

// Options configures Open. FS, Dir, Clock and Fatal are required, and the other fields have
// defaults.
type Options struct {
	FS    vfs.FS      // the OS file system, or an in-memory one in tests
	Dir   string      // the data directory; the log lives in Dir/log
	Clock clock.Clock // used to measure stalled writes and for the GatherWait timer

	// Fatal is called once, with the first I/O failure or corruption. All later DB calls return
	// that error. Fatal may run on any goroutine and under Pebble's locks, so it must not block or
	// call the DB. It is not called for failures during Open.
	Fatal func(error)

	Logger *slog.Logger // nil disables logging

	// Space handles writes that hit a full disk. If Space is nil, a full disk is fatal.
	Space *disk.Space

	// Formats lists the supported file formats. Nil selects disk.OwnFormats.
	Formats disk.Formats

	// NoCompactions disables compactions, for callers that only read.
	NoCompactions bool

	MemTableBytes uint64 // size of a memtable; Pebble holds two, or six in a burst
	CacheBytes    int64  // size of Pebble's block cache, which few reads need
	RingBytes     int    // size of each group's in-memory cache of recent entries
	RetainBytes   int64  // bytes of each log to keep on disk when Raft compacts it
	// GatherWait is how long a commit may wait for entries promised with Log.Announce. A negative
	// value disables the wait.
	GatherWait time.Duration
}

func (o Options) withDefaults() (Options, error) {
	if o.FS == nil || o.Dir == "" || o.Clock == nil || o.Fatal == nil {
		return o, errors.New("open the log: FS, Dir, Clock and Fatal must be set")
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Formats == nil {
		o.Formats = disk.OwnFormats()
	}
	o.MemTableBytes = cmp.Or(o.MemTableBytes, DefaultMemTableBytes)
	o.CacheBytes = cmp.Or(o.CacheBytes, DefaultCacheBytes)
	o.RingBytes = cmp.Or(o.RingBytes, DefaultRingBytes)
	o.RetainBytes = cmp.Or(o.RetainBytes, DefaultRetainBytes)
	o.GatherWait = cmp.Or(o.GatherWait, DefaultGatherWait)
	return o, nil
}
