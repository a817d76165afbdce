package disk

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// Stats holds the gauges and counters of a Pebble instance.
type Stats struct {
	WALBytes      uint64 // size of the write-ahead log that a restart would replay
	MemTableBytes uint64 // memory used by memtables
	MemTables     int    // more than one means that a flush is pending
	DiskBytes     uint64 // size of all files, including obsolete ones
	Reads         int    // read amplification: how many sstables a lookup may have to read

	Flushes            uint64 // memtable flushes since Open
	Compactions        uint64 // compactions since Open
	CompactionsRunning int    // compactions in progress
	DebtBytes          uint64 // estimated compaction backlog

	Stalls      uint64 // times that writes had to wait for a flush or compaction
	StallMicros uint64 // total stall time, including the current stall
	Stalled     bool   // writes are stalled now
}

// Stalls counts Pebble's write stalls.
type Stalls struct {
	clock  clock.Clock
	count  atomic.Uint64
	micros atomic.Int64 // total duration of finished stalls
	since  atomic.Int64 // start of the current stall in µs, or 0
}

func (s *Stalls) begin() {
	s.count.Add(1)
	s.since.Store(max(1, s.clock.Micros()))
}

func (s *Stalls) end() {
	if since := s.since.Swap(0); since != 0 {
		s.micros.Add(max(0, s.clock.Micros()-since))
	}
}

// Read returns the statistics of db, which must be open. It is safe for concurrent use and takes
// about 20 µs.
func (s *Stalls) Read(db *pebble.DB) Stats {
	m := db.Metrics()
	t := Stats{
		WALBytes:      m.WAL.Size,
		MemTableBytes: m.MemTable.Size,
		MemTables:     int(m.MemTable.Count),
		DiskBytes:     m.DiskSpaceUsage(),
		Reads:         m.ReadAmp(),

		Flushes:            uint64(m.Flush.Count),
		Compactions:        uint64(m.Compact.Count),
		CompactionsRunning: int(m.Compact.NumInProgress),
		DebtBytes:          m.Compact.EstimatedDebt,

		Stalls:      s.count.Load(),
		StallMicros: uint64(s.micros.Load()),
	}
	if since := s.since.Load(); since != 0 {
		t.Stalled = true
		t.StallMicros += uint64(max(0, s.clock.Micros()-since))
	}
	return t
}

// Metrics adds the statistics to r, for the Pebble instance with the given name.
func (s Stats) Metrics(r *metrics.Registry, engine string) {
	r = r.With("engine", engine)
	r.Gauge("throng_engine_disk_bytes", "Bytes of all files of a Pebble instance: log or records.",
		s.DiskBytes)
	r.Gauge("throng_engine_memtable_bytes", "Size of Pebble's memtables.", s.MemTableBytes)
	r.Gauge("throng_engine_debt_bytes", "Estimated compaction backlog.", s.DebtBytes)
	r.Counter("throng_engine_compactions_total", "Compactions.", s.Compactions)
	r.Counter("throng_engine_stalls_total",
		"How often writes had to wait for a flush or a compaction.", s.Stalls)
	r.Counter("throng_engine_stall_seconds_total", "Time spent in write stalls.",
		metrics.Seconds(s.StallMicros))
}
