package disk

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// refuseRetry is the retry delay suggested to clients when disk space is low.
const refuseRetry = 2 * time.Second

// setLow starts or stops rejecting writes that add data. The caller holds mu.
func (s *Space) setLow(low bool) {
	if low == s.mu.low {
		return
	}
	s.mu.low = low
	log := s.o.Logger.With("dir", s.o.Dir, "free", size(s.mu.free), "of", size(s.mu.total),
		"disk_free_min", size(s.o.FreeMin), "ballast_bytes", size(s.o.BallastBytes),
		"ballast", s.mu.ballast.there)
	if !low {
		s.o.Gate.Open(gate.DiskLow)
		log.Info("disk space is available; accepting writes again")
		return
	}
	s.mu.since = s.o.Clock.Micros()
	s.o.Gate.Close(gate.DiskLow, &fault.Error{
		Code: fault.ResourceExhausted, Retry: refuseRetry, Message: fmt.Sprintf(
			"the node's disk is low on space and is rejecting new data (disk_free_min is %s, "+
				"plus ballast_bytes %s); free space on the disk of the data directory",
			size(s.o.FreeMin),
			size(s.o.BallastBytes)),
	})
	log.Warn("disk space is low: rejecting writes but serving reads; free space on the disk, " +
		"enlarge it, or lower disk_free_min")
}

// setFull starts or stops rejecting all writes. The caller holds mu.
func (s *Space) setFull(full bool) {
	if full == s.mu.full {
		return
	}
	s.mu.full = full
	if !full {
		s.o.Gate.Open(gate.DiskFull)
		if s.mu.gaveUp {
			return
		}
		s.o.Logger.Info("writes that were waiting for disk space have completed", "dir", s.o.Dir)
		return
	}
	s.o.Gate.Close(gate.DiskFull, &fault.Error{
		Code: fault.ResourceExhausted, Retry: refuseRetry,
		Message: "the node's disk is full and writes are waiting: free space on the disk of the " +
			"data directory (see disk_free_min)",
	})
	s.mu.timer.Reset(waitEvery)
	s.o.Logger.Error("the disk is full and the ballast is used up: writes are waiting, reads are "+
		"served; free space on the disk", "dir", s.o.Dir)
}

// size formats a byte count for display.
func size(bytes int64) string {
	if bytes >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}

// SpaceStats describes the free disk space and which writes are being rejected.
type SpaceStats struct {
	Known        bool          // the file system reports its free space
	FreeBytes    int64         // free space, measured about once a second
	TotalBytes   int64         // disk capacity
	FreeMinBytes int64         // the effective value of SpaceOptions.FreeMin
	BallastBytes int64         // size of the reserve file; 0 if disabled
	Ballast      bool          // the ballast file exists
	Low          bool          // space is low, so writes that add data are rejected
	LowFor       time.Duration // how long space has been low
	Full         bool          // a write is waiting for space, so new writes are rejected
	Waiting      int           // number of writes waiting for space
}

// Stats returns the latest measurement of the free space, and which writes are being rejected.
func (s *Space) Stats() SpaceStats {
	if s == nil {
		return SpaceStats{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st := SpaceStats{
		Known: s.mu.known, FreeBytes: s.mu.free, TotalBytes: s.mu.total,
		FreeMinBytes: s.o.FreeMin, BallastBytes: s.o.BallastBytes, Ballast: s.mu.ballast.there,
		Low: s.mu.low, Full: s.mu.full, Waiting: s.mu.waiting,
	}
	if s.mu.low {
		st.LowFor = time.Duration(s.o.Clock.Micros()-s.mu.since) * time.Microsecond
	}
	return st
}

// Metrics adds the disk's metrics to r.
func (s *Space) Metrics(r *metrics.Registry) {
	st := s.Stats()
	r.Gauge("throng_disk_free_bytes", "Free space on the data directory's disk.", st.FreeBytes)
	r.Gauge("throng_disk_size_bytes", "Size of the data disk.", st.TotalBytes)
	r.Gauge("throng_disk_low", "1 while writes that add data are rejected, else 0.", st.Low)
	r.Gauge("throng_disk_full", "1 while every write is refused, else 0.", st.Full)
	r.Gauge("throng_disk_ballast", "1 while the ballast file exists, else 0. It is deleted when "+
		"the disk fills up.", st.Ballast)
}
