package memory

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// measureEvery is how often a Watcher measures.
const measureEvery = 250 * time.Millisecond

// While writes are being rejected, forced garbage collections are at least collectEvery apart and
// use at most 1/collectShare of the time.
const (
	collectEvery = time.Second
	collectShare = 20
)

// refuseRetry is the retry delay suggested to rejected clients.
const refuseRetry = 2 * time.Second

// Options configures a Watcher. Clock and Gate are required.
type Options struct {
	Clock  clock.Clock
	Gate   *gate.Gate
	Logger *slog.Logger // nil disables logging

	// LimitBytes is the memory limit. The default is 80% of Total.
	LimitBytes int64

	// InUse returns the bytes in use and Collect runs a garbage collection. Both default to the Go
	// runtime.
	InUse   func() int64
	Collect func()
}

// Watcher watches the memory of the process.
type Watcher struct {
	o            Options
	restoreLimit func()

	mu struct {
		sync.Mutex
		used      int64 // bytes in use at the last measurement
		high      bool
		since     int64 // when usage rose above the limit, in µs
		collectAt int64 // when to force the next collection, µs
		timer     clock.Timer
		closed    bool
	}
}

// Watch starts monitoring memory. If InUse is nil, it also lowers the runtime's soft memory limit
// until Close. The process has only one such limit, so close Watchers with different limits in the
// reverse order of their creation.
func Watch(o Options) (*Watcher, error) {
	if o.Clock == nil || o.Gate == nil {
		return nil, errors.New("watch the memory: Clock and Gate must be set")
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.LimitBytes == 0 {
		total, err := Total()
		if err != nil {
			return nil, fmt.Errorf("determine the available memory: %w; set memory_limit", err)
		}
		o.LimitBytes = total / 5 * 4
	}
	restoreLimit := func() {}
	if o.InUse == nil {
		o.InUse = newSampler().inUse
		restoreLimit = lowerSoftLimit(o.LimitBytes + o.LimitBytes/10)
	}
	if o.Collect == nil {
		o.Collect = runtime.GC
	}
	w := &Watcher{o: o, restoreLimit: restoreLimit}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mu.timer = o.Clock.AfterFunc(measureEvery, w.measure)
	return w, nil
}

// measure samples memory use and starts or stops rejecting writes. It rearms the timer last, so
// calls never overlap.
func (w *Watcher) measure() {
	used := w.o.InUse()
	if w.updateGate(used) {
		begin := w.o.Clock.Micros()
		w.o.Collect()
		end := w.o.Clock.Micros()
		w.updateGate(w.o.InUse())
		w.mu.Lock()
		w.mu.collectAt = end + max(collectEvery.Microseconds(), collectShare*(end-begin))
		w.mu.Unlock()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.mu.closed {
		w.mu.timer.Reset(measureEvery)
	}
}

// updateGate starts or stops rejecting writes, and reports whether to collect garbage now.
func (w *Watcher) updateGate(used int64) (collect bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.mu.closed {
		return false
	}
	limit := w.o.LimitBytes
	w.mu.used = used
	log := w.o.Logger.With("in_use", size(used), "memory_limit", size(limit))
	switch {
	case !w.mu.high && used > limit:
		w.mu.high, w.mu.since = true, w.o.Clock.Micros()
		w.o.Gate.Close(gate.MemoryHigh, &fault.Error{
			Code: fault.ResourceExhausted, Retry: refuseRetry, Message: fmt.Sprintf(
				"the node's memory is full and it is rejecting new data: memory_limit is %s; "+
					"delete unneeded data or raise the limit", size(limit)),
		})
		log.Warn("memory use is above its limit: rejecting writes and new sessions until it " +
			"falls to 90 percent, but serving reads and deletions; delete unneeded boards or " +
			"records, or raise memory_limit")
	case w.mu.high && used < limit/10*9:
		w.mu.high = false
		w.o.Gate.Open(gate.MemoryHigh)
		log.Info("memory use is below its limit; accepting writes again")
	}
	return w.mu.high && w.o.Clock.Micros() >= w.mu.collectAt
}

// Close stops monitoring, stops rejecting writes and restores the runtime's soft memory limit. It
// is safe to call on a nil Watcher.
func (w *Watcher) Close() {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mu.closed = true
	w.mu.timer.Stop()
	w.restoreLimit()
	w.o.Gate.Open(gate.MemoryHigh)
}

// Stats holds a Watcher's latest measurement.
type Stats struct {
	UsedBytes  int64         // bytes in use, measured at most 250 ms ago
	LimitBytes int64         // the effective memory_limit setting
	High       bool          // writes that grow the state are being rejected
	HighFor    time.Duration // how long High has been true
}

// Stats returns the last measurement.
func (w *Watcher) Stats() Stats {
	if w == nil {
		return Stats{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	s := Stats{UsedBytes: w.mu.used, LimitBytes: w.o.LimitBytes, High: w.mu.high}
	if w.mu.high {
		s.HighFor = time.Duration(w.o.Clock.Micros()-w.mu.since) * time.Microsecond
	}
	return s
}

// Metrics adds the last measurement to r.
func (w *Watcher) Metrics(r *metrics.Registry) {
	s := w.Stats()
	r.Gauge("throng_memory_used_bytes",
		"Memory in use, excluding garbage. This is compared with memory_limit.", s.UsedBytes)
	r.Gauge("throng_memory_limit_bytes", "The value of memory_limit.", s.LimitBytes)
	r.Gauge("throng_memory_high",
		"1 while new data and sessions are rejected because memory is low, else 0.", s.High)
}

// size formats a byte count for display.
func size(bytes int64) string {
	if bytes >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}

// lowerSoftLimit lowers the Go runtime's memory limit to at most the given value. The returned
// function restores the old limit, unless the limit has changed again.
func lowerSoftLimit(limit int64) (restore func()) {
	previous := debug.SetMemoryLimit(-1)
	limit = min(limit, previous)
	debug.SetMemoryLimit(limit)
	return sync.OnceFunc(func() {
		if debug.SetMemoryLimit(-1) == limit {
			debug.SetMemoryLimit(previous)
		}
	})
}
