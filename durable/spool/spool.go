package spool

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
)

const (
	// WaitingBytesMax limits the lines buffered in memory before they are written to disk.
	WaitingBytesMax = 16 << 20
	// BatchBytesMax is the maximum size of a batch of several lines.
	BatchBytesMax = 256 << 10
	// LineBytesMax is the maximum size of a line. It fits the largest custom event, even if every
	// byte has to be escaped.
	LineBytesMax = 6 << 20
	// DiskLowBytesMax limits the backlog while disk space is low.
	DiskLowBytesMax = 1 << 20

	// drainTimeout is how long Close waits for remaining lines to be delivered.
	drainTimeout = 2 * time.Second
)

// Options configures a Spool. All fields are required.
type Options struct {
	FS       vfs.FS
	Dir      string // created if missing
	BytesMax int64  // maximum backlog on disk
	// DiskLow reports whether the disk is short of space.
	DiskLow func() bool
	// Deliver sends whole lines to the receiver and must not retain them. A failed delivery is
	// retried. The returned error can control the retries with these methods:
	//
	//   - RetryAfter() time.Duration sets a minimum delay.
	//   - SplitAfter() int marks an error that the lines' content may have caused. After that
	//     many such errors in a row, the batch is split to find the bad lines.
	Deliver func(ctx context.Context, lines []byte) error
	// DeadLetter durably stores lines that the receiver keeps rejecting while it accepts other
	// lines.
	DeadLetter func(lines []byte, cause error) error
	Clock      clock.Clock
	Random     func(n int64) int64 // returns a random number in [0, n)
	Logger     *slog.Logger
}

// Spool is a queue of lines. It is safe for concurrent use.
type Spool struct {
	o Options

	// The input buffer has its own lock, so that Take never waits for more than a memory copy.
	in struct {
		sync.Mutex
		lines  []byte
		direct []*direct // calls of Send that follow these lines
		closed bool
	}
	disk struct {
		sync.Mutex
		segments []segment // the oldest first
		mark     int64     // position of the first undelivered record
		end      int64     // position at which the next record will be written
		direct   []*direct // calls of Send, ordered by their positions
	}
	came, wrote chan struct{} // wake the writer and the deliverer
	closing     chan struct{} // closed by Close
	written     chan struct{} // closed when the writer has ended
	delivered   chan struct{} // closed when the deliverer has ended
	cancel      context.CancelFunc

	emitted, taken, dropped, failures atomic.Uint64
	rejected                          atomic.Uint64
	// write time of the oldest undelivered record, in µs
	oldest atomic.Int64
}

// Open opens a spool and starts delivering any stored lines.
func Open(o Options) (*Spool, error) {
	s := &Spool{o: o, came: make(chan struct{}, 1), wrote: make(chan struct{}, 1),
		closing: make(chan struct{}), written: make(chan struct{}), delivered: make(chan struct{})}
	if err := disk.MakeDir(o.FS, o.Dir); err != nil {
		return nil, err
	}
	mark, err := s.load()
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", o.Dir, err)
	}
	var ctx context.Context
	ctx, s.cancel = context.WithCancel(context.Background())
	go (&writer{Spool: s, began: o.Clock.Micros()}).run()
	go (&deliverer{Spool: s, markFile: mark}).run(ctx)
	return s, nil
}

// Take copies whole lines into the queue, or drops them if the queue is full. It does not block.
func (s *Spool) Take(lines []byte) {
	n := count(lines)
	s.emitted.Add(n)
	s.in.Lock()
	if s.in.closed || len(s.in.lines)+len(lines) > WaitingBytesMax {
		s.dropped.Add(n)
	} else {
		s.in.lines = append(s.in.lines, lines...)
	}
	s.in.Unlock()
	wake(s.came)
}

// Close writes and syncs the buffered lines, then waits briefly for delivery. Call it only once.
func (s *Spool) Close() {
	s.in.Lock()
	s.in.closed = true
	s.in.Unlock()
	// Take accepts no more lines, so the writer's last round gets them all. The time for delivery
	// starts only once they are on disk.
	close(s.closing)
	<-s.written
	defer s.o.Clock.AfterFunc(drainTimeout, s.cancel).Stop()
	<-s.delivered
	s.cancel()
}

// Stats holds a spool's line counters and its current backlog.
type Stats struct {
	Emitted, Delivered, Dropped uint64
	Rejected                    uint64        // lines passed to Options.DeadLetter
	Failures                    uint64        // failed delivery attempts
	BacklogBytes                int64         // undelivered bytes on disk
	Age                         time.Duration // age of the oldest undelivered line
}

// Stats returns the spool's counters and current backlog.
func (s *Spool) Stats() Stats {
	st := Stats{Emitted: s.emitted.Load(), Delivered: s.taken.Load(), Dropped: s.dropped.Load(),
		Rejected: s.rejected.Load(), Failures: s.failures.Load(), BacklogBytes: s.backlog()}
	if since := s.oldest.Load(); since != 0 {
		st.Age = time.Duration(max(0, s.o.Clock.Micros()-since)) * time.Microsecond
	}
	return st
}

// Metrics adds the statistics to r.
func (st Stats) Metrics(r *metrics.Registry) {
	r.Counter("throng_events_emitted_total", "Events emitted for the webhook or file.", st.Emitted)
	r.Counter("throng_events_delivered_total",
		"Events delivered, including events buffered before the node started.", st.Delivered)
	r.Counter("throng_events_dropped_total", "Events dropped because the buffer was full or the "+
		"disk was full, slow or failing.", st.Dropped)
	r.Counter("throng_events_rejected_total", "Events that the receiver kept rejecting, and that "+
		"were moved to rejected.jsonl.", st.Rejected)
	r.Counter("throng_events_failures_total", "Failed attempts to deliver a batch of events.",
		st.Failures)
	r.Gauge("throng_events_backlog_bytes",
		"Size of the events that wait in the buffer, up to events_buffer_bytes.", st.BacklogBytes)
	r.Gauge("throng_events_age_seconds", "Age of the oldest undelivered event; 0 if there is none.",
		st.Age)
}

func (s *Spool) backlog() int64 {
	s.disk.Lock()
	defer s.disk.Unlock()
	return s.disk.end - s.disk.mark
}

func count(lines []byte) uint64 { return uint64(bytes.Count(lines, []byte{'\n'})) }

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
