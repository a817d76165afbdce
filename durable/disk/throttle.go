package disk

import (
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// paceBytes is how much a flush or compaction writes between two syncs.
	paceBytes = 128 << 10
	// After each sync, a flush or compaction sleeps paceShare times as long as the sync took, but
	// at most pauseMax.
	paceShare = 4
	pauseMax  = 20 * time.Millisecond
	// Throttling is suspended while Pebble's level 0 has more than sublevelsMax layers of
	// overlapping sstables, so that compactions can catch up.
	sublevelsMax = 8
	// lead is how many times faster than the incoming data a flush or compaction must write in
	// order to be throttled. Throttling a slower one would make memtables pile up.
	lead = 4
)

// pace throttles Pebble's flushes and compactions.
type pace struct {
	clock clock.Clock
	db    *pebble.DB
}

// Pace throttles db's flushes and compactions so that they do not delay commits. Throttling is
// suspended when they fall behind. Raft normally commits without waiting for a slow replica. That
// does not help here, because all replicas write the same log and so flush at the same time.
func (g *Guard) Pace(c clock.Clock, db *pebble.DB) { g.pace.Store(&pace{c, db}) }

// Hurry stops throttling flushes and compactions. Call it before closing Pebble.
func (g *Guard) Hurry() { g.pace.Store(nil) }

// behind reports whether flushes and compactions have such a backlog that writes to f must not be
// throttled.
func (p *pace) behind(f *pacedFile) bool {
	m := p.db.Metrics()
	if f.began == 0 {
		f.began = m.WAL.BytesIn
	}
	return m.MemTable.Count > 2 || m.Levels[0].Sublevels > sublevelsMax ||
		lead*(m.WAL.BytesIn-f.began) > f.written
}

// background reports whether a write category is a flush or compaction.
func background(c vfs.DiskWriteCategory) bool {
	return c == "pebble-memtable-flush" || c == "pebble-compaction"
}

// pacedFile is the throttled output file of a flush or compaction.
type pacedFile struct {
	*guardFile
	written  uint64 // total bytes written
	unsynced int    // bytes since the last sync
	began    uint64 // bytes that Pebble had logged when this file was first checked for throttling
}

// Write implements vfs.File.
func (f *pacedFile) Write(b []byte) (n int, err error) {
	n, err = f.guardFile.Write(b)
	f.written += uint64(n)
	f.unsynced += n
	p := f.fs.pace.Load()
	if err != nil || p == nil || f.unsynced < paceBytes {
		return n, err
	}
	f.unsynced = 0
	if p.behind(f) {
		return n, nil
	}
	began := p.clock.Micros()
	err = f.SyncData()
	took := time.Duration(p.clock.Micros()-began) * time.Microsecond
	if pause := min(paceShare*took, pauseMax); pause > 0 {
		clock.Wait(p.clock, pause, nil)
	}
	return n, err
}
