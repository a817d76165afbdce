package logging

import (
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/thronggrid/throng/grid/core/metrics"
)

const (
	// QueueBytesMax is the capacity of a Queue.
	QueueBytesMax = 1 << 20
	// lineBytes is added to each queued line's length when it is counted against QueueBytesMax.
	lineBytes = 64

	// retryEvery is the retry interval after a failed write.
	retryEvery = time.Second
	// fullPause is the delay before retrying a write to a full non-blocking pipe.
	fullPause = 10 * time.Millisecond
)

// A Queue is a writer that never blocks or fails. Each Write is one line, which is either buffered
// or counted as lost.
type Queue struct {
	out    io.Writer
	reader *reader               // nil unless out is a pipe or socket
	notice func(lost int) []byte // formats the notice about lost lines; set by Handler
	lost   atomic.Uint64

	// Owned by the writer goroutine.
	unreported int         // number of lost lines not yet reported in the log
	torn       bool        // the last line was only partly written
	again      *time.Timer // retries the notice about lost lines

	mu struct {
		sync.Mutex
		lines []line
		bytes int
		done  chan struct{} // closed when the writer goroutine exits; nil if it is not running

		followed bool // the goroutine that detects a stalled reader is running
	}
}

// A line is a queued line or, if text is nil, a placeholder for lost lines.
type line struct {
	text []byte
	lost int
}

// ExitTimeout is how long an exiting process waits for a Queue to flush.
const ExitTimeout = time.Second

// NewQueue returns a queue that writes to out.
func NewQueue(out io.Writer) *Queue {
	q := &Queue{out: out}
	if f, ok := out.(*os.File); ok {
		q.reader = readerOf(f)
	}
	return q
}

// Lost returns how many lines were lost.
func (q *Queue) Lost() uint64 { return q.lost.Load() }

// Metrics adds the queue's metrics to r.
func (q *Queue) Metrics(r *metrics.Registry) {
	if q == nil {
		q = new(Queue)
	}
	r.Counter("throng_logging_lines_lost_total",
		"Log lines dropped because the output was blocked or the disk was full.", q.Lost())
}

// Write implements io.Writer.
func (q *Queue) Write(text []byte) (int, error) {
	cost := len(text) + lineBytes
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mu.bytes+cost > QueueBytesMax {
		q.lost.Add(1)
		if last := len(q.mu.lines) - 1; last < 0 || q.mu.lines[last].text != nil {
			q.mu.lines = append(q.mu.lines, line{})
		}
		q.mu.lines[len(q.mu.lines)-1].lost++
	} else {
		q.mu.bytes += cost
		q.mu.lines = append(q.mu.lines, line{text: append([]byte{}, text...)})
	}
	q.start()
	return len(text), nil
}

// start starts the background goroutines if necessary. The caller must hold q.mu.
func (q *Queue) start() {
	if q.mu.done == nil {
		q.mu.done = make(chan struct{})
		go q.drain()
	}
	if q.reader != nil && !q.mu.followed {
		q.mu.followed = true
		go q.reader.follow(q.idle)
	}
}

// idle reports whether the writer goroutine has exited. It is called by the goroutine that watches
// for a stalled log reader. A true result also marks that watcher as stopped, so the watcher must
// then exit.
func (q *Queue) idle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.mu.followed = q.mu.done != nil
	return !q.mu.followed
}

// Flush waits until the queue is empty or the timeout expires. It does nothing on a nil Queue.
func (q *Queue) Flush(most time.Duration) {
	if q == nil {
		return
	}
	q.mu.Lock()
	done := q.mu.done
	q.mu.Unlock()
	if done == nil {
		return
	}
	select {
	case <-done:
	case <-time.After(most):
	}
}

// drain writes lines until the queue is empty.
func (q *Queue) drain() {
	for lines := q.next(); len(lines) > 0; lines = q.next() {
		for _, l := range lines {
			q.take(l)
		}
		if !q.reportLost() { // retry on a timer, since no further line may come for a long time
			q.scheduleRetry()
		}
	}
}

// next removes and returns the queued lines. If there are none, it marks the writer goroutine as
// stopped, so the caller must return.
func (q *Queue) next() []line {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines := q.mu.lines
	q.mu.lines = nil
	if len(lines) == 0 {
		close(q.mu.done)
		q.mu.done = nil
	}
	return lines
}

// scheduleRetry schedules a retry of the notice about lost lines.
func (q *Queue) scheduleRetry() {
	if q.again == nil {
		q.again = time.AfterFunc(retryEvery, q.retry)
	} else {
		q.again.Reset(retryEvery)
	}
}

// retry wakes the writer goroutine to report lost lines.
func (q *Queue) retry() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mu.done == nil { // a running writer reports the lost lines itself
		q.mu.lines = append(q.mu.lines, line{})
		q.start()
	}
}

// take writes one line, preceded by a notice if earlier lines were lost.
func (q *Queue) take(l line) {
	if l.text == nil {
		q.unreported += l.lost
		return
	}
	if !q.reportLost() || !q.write(l.text) {
		q.unreported++
		q.lost.Add(1)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.mu.bytes -= len(l.text) + lineBytes
}

// reportLost writes the notice about lost lines, if any. It returns false if the write fails.
func (q *Queue) reportLost() bool {
	if q.unreported > 0 && q.notice != nil && !q.write(q.notice(q.unreported)) {
		return false
	}
	q.unreported = 0
	return true
}

// write writes one line, waiting as long as necessary, and reports whether it succeeded.
func (q *Queue) write(text []byte) bool {
	if q.torn {
		text = append([]byte{'\n'}, text...)
	}
	for {
		n, err := q.out.Write(text)
		text = text[n:]
		q.torn = err != nil && (q.torn || n > 0)
		if !errors.Is(err, syscall.EAGAIN) {
			return err == nil
		}
		time.Sleep(fullPause)
	}
}
