package spool

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// gatherFor is how long delivery pauses when less than a full batch is waiting, so that more
	// lines can accumulate.
	gatherFor = 50 * time.Millisecond
	// The retry backoff doubles from pauseFirst to pauseLongest. The receiver may request a delay
	// of up to retryAfterMax.
	pauseFirst    = 100 * time.Millisecond
	pauseLongest  = 10 * time.Second
	retryAfterMax = 5 * time.Minute
	// readTries is the number of retries, one per second, before an unreadable spool file is
	// treated as lost.
	readTries = 600
)

var errClosing = errors.New("the spool is closed")

// deliverer is the goroutine that sends spooled lines to the receiver.
type deliverer struct {
	*Spool
	markFile vfs.File
	raw      []byte // read buffer
	lines    []byte // the lines that are being delivered
	isolation
}

func (d *deliverer) run(ctx context.Context) {
	defer close(d.delivered)
	defer d.markFile.Close()
	d.early = map[string]bool{}
	for last := false; ctx.Err() == nil; {
		in, at, found := d.next()
		d.sendDirect(ctx, at)
		if !found {
			d.oldest.Store(0)
			if last {
				return
			}
			select {
			case <-d.wrote:
			case <-d.written:
				last = true
			}
			continue
		}
		to := d.read(in, at)
		if to == at || len(d.lines) > 0 && !d.deliver(ctx, to) {
			return
		}
		d.move(to)
		if d.backlog() < BatchBytesMax {
			d.pause(gatherFor)
		}
	}
}

// next returns the oldest segment file with undelivered records, and the position up to which all
// records are delivered. It deletes fully delivered segments, except the newest, which the writer
// may still append to.
func (d *deliverer) next() (in segment, at int64, found bool) {
	k := &d.disk
	for {
		k.Lock()
		if len(k.segments) == 0 {
			at = k.mark
			k.Unlock()
			return in, at, false
		}
		in = k.segments[0]
		k.mark = max(k.mark, in.from)
		at, found = k.mark, k.mark < in.to
		over := !found && len(k.segments) > 1
		if over {
			k.segments = k.segments[1:]
		}
		k.Unlock()
		if !over {
			return in, at, found
		}
		if err := d.o.FS.Remove(d.path(nameOf(in.from))); err != nil {
			d.o.Logger.Warn("failed to delete a file of delivered events", "error", err)
		}
	}
}

// read loads a batch of lines from a spool position into d.lines, and returns the position of the
// next batch. If the spool is closed first, it returns the position that it was given.
func (d *deliverer) read(in segment, at int64) (to int64) {
	lines, micros, to, err := d.readBatch(d.lines, in, at)
	d.lines = lines
	if err == errClosing {
		return at
	}
	if len(lines) > 0 {
		d.oldest.Store(micros)
		return to
	}
	d.dropped.Add(1)
	d.o.Logger.Warn("the event buffer has a torn or damaged record; skipping the rest of its file",
		"file", d.path(nameOf(in.from)), "bytes", in.to-at, "error", err)
	return to
}

// readBatch reads the batch of lines at a position, reusing buf. It also returns the first record's
// timestamp and the position of the next batch. If no record could be read, that position is the
// end of the segment.
func (d *deliverer) readBatch(
	buf []byte, in segment, at int64,
) (lines []byte, first, next int64, err error) {
	if d.raw == nil {
		d.raw = make([]byte, BatchBytesMax+headBytes)
	}
	raw := d.raw[:min(in.to-at, int64(len(d.raw)))]
	name := d.path(nameOf(in.from))
	n, err := d.readAt(name, raw, at-in.from)
	if size := recordSize(raw[:n]); size > len(raw) && size <= LineBytesMax+headBytes {
		raw = make([]byte, min(in.to-at, int64(size))) // a long line is a batch of its own
		n, err = d.readAt(name, raw, at-in.from)
	}
	lines, next = buf[:0], in.to
	for rest := raw[:n]; ; {
		record, micros, size := cutRecord(rest)
		if size == 0 {
			return lines, first, next, err
		}
		if len(lines) == 0 {
			first = micros
		}
		lines, rest = append(lines, record...), rest[size:]
		next = at + int64(n-len(rest))
	}
}

// readAt reads up to len(b) bytes of a file. It retries temporary errors, such as running out of
// file descriptors.
func (d *deliverer) readAt(name string, b []byte, at int64) (n int, err error) {
	for failed := 0; ; failed++ {
		var f vfs.File
		if f, err = d.o.FS.Open(name); err == nil {
			n, err = f.ReadAt(b, at)
			_ = f.Close() // the file was only read, so a Close error does not matter
		}
		if err == nil || errors.Is(err, io.EOF) {
			return n, nil
		}
		if errors.Is(err, fs.ErrNotExist) || failed == readTries {
			return n, err
		}
		if !d.pause(time.Second) {
			return 0, errClosing
		}
	}
}

// deliver sends d.lines to the receiver, and retries until every line is accepted or dead-lettered.
// It returns false if the spool is closed first. The end argument is the spool position that
// follows these lines.
func (d *deliverer) deliver(ctx context.Context, end int64) bool {
	d.beginBatch(end)
	failures := 0
	for pause := pauseFirst; len(d.lines) > 0; pause = min(2*pause, pauseLongest) {
		err := d.send(ctx, d.lines)
		if err == nil {
			break
		}
		if failures++; failures == 1 && ctx.Err() == nil {
			d.o.Logger.Warn("events are not being delivered; buffering and retrying", "error", err)
		}
		if d.suspects(err) {
			if d.isolate(ctx); len(d.lines) == 0 {
				break
			}
			d.sendDirect(ctx, anywhere)
		} else {
			d.delayDirect(err)
		}
		wait := pause/2 + time.Duration(d.o.Random(int64(pause/2))) // randomize the backoff
		var asked interface{ RetryAfter() time.Duration }
		if errors.As(err, &asked) {
			wait = max(wait, min(asked.RetryAfter(), retryAfterMax))
		}
		if !d.pause(wait) {
			return false
		}
	}
	if failures > 0 {
		d.o.Logger.Info("events are being delivered again")
	}
	return true
}

// send makes one delivery attempt and updates the statistics.
func (d *deliverer) send(ctx context.Context, lines []byte) error {
	err := d.o.Deliver(ctx, lines)
	if err != nil {
		d.failures.Add(1)
	} else {
		d.taken.Add(count(lines))
	}
	return err
}

// move records, in memory and on disk, that everything before the given spool position has been
// delivered.
func (d *deliverer) move(to int64) {
	d.disk.Lock()
	d.disk.mark = to
	d.disk.Unlock()
	// Ignore the error. A stale saved position only causes duplicate deliveries.
	_, _ = d.markFile.WriteAt(appendMark(nil, to), 0)
}

// pause sleeps for the given duration. It returns false if the spool is
// closed first.
func (d *deliverer) pause(long time.Duration) bool { return clock.Wait(d.o.Clock, long, d.written) }
