package spool

import (
	"bytes"
	"cmp"
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

const (
	// syncEvery is the sync interval. It is long because frequent syncs would delay players'
	// writes, which sync to the same disk.
	syncEvery = time.Second
	// recordBytes limits how many bytes of lines are combined into one on-disk record. A delivered
	// batch consists of whole records, so small records let a batch get closer to its size limit.
	recordBytes = 32 << 10
	// segmentBytes is the size at which a new segment file is started. A spool with a small
	// BytesMax uses smaller segments.
	segmentBytes = 4 << 20
	// segmentAgeMax is the age at which a new segment file is started. The newest file is never
	// deleted, and its events may be about players who have been deleted since.
	segmentAgeMax = time.Hour
	// calmFor is how long the spool must go without dropping a line before it logs that it has
	// recovered.
	calmFor = 10 * time.Second
	// spareBytesMax is the largest buffer that is reused, so that a burst does not keep its memory.
	spareBytesMax = WaitingBytesMax / 16
	// A segment holds about 1/segmentShare of BytesMax at most, because its delivered lines stay on
	// disk until the whole segment is delivered (I3).
	segmentShare = 8
)

var (
	errFull  = errors.New("the buffer is full: its receiver is unavailable or too slow")
	errTight = errors.New("the disk of the data directory is short of space")
	errLong  = errors.New("an event is too large")
	errSlow  = errors.New("the disk is too slow or has lost events")
)

// writer is the goroutine that appends lines to disk.
type writer struct {
	*Spool
	file   vfs.File // the current segment, or nil if the next record starts a new one
	size   int64    // size of the current segment
	dirty  bool     // the current segment has unsynced data
	began  int64    // when the newest segment was begun or found, in µs
	spare  []byte
	record []byte

	why      error  // why the writer last dropped lines
	seen     uint64 // total lines dropped, as of the last check
	before   uint64 // total lines dropped before the current period of dropping
	dropping bool
	dropTime int64 // time of the last drop, in µs
}

func (w *writer) run() {
	defer close(w.written)
	tick := make(chan struct{}, 1)
	timer := w.o.Clock.AfterFunc(syncEvery, func() { wake(tick) })
	defer timer.Stop()
	for {
		select {
		case <-w.came:
			w.writeAll()
		case <-tick:
			w.sync()
			w.retireOldSegment()
			timer.Reset(syncEvery)
		case <-w.closing:
			w.writeAll()
			w.endSegment()
			w.report()
			return
		}
		w.report()
	}
}

// writeAll writes all buffered lines to disk.
func (w *writer) writeAll() {
	w.in.Lock()
	all, calls := w.in.lines, w.in.direct
	w.in.lines, w.in.direct = w.spare[:0], nil
	w.in.Unlock()
	w.spare = all
	if cap(all) > spareBytesMax {
		w.spare = nil
	}
	for len(all) > 0 {
		n := bytes.LastIndexByte(all[:min(len(all), recordBytes)], '\n') + 1
		if n == 0 {
			line, _, _ := bytes.Cut(all, []byte{'\n'})
			n = min(len(line)+1, len(all))
		}
		if err := w.write(all[:n]); err != nil {
			w.why = err
			w.dropped.Add(count(all[:n]))
		}
		all = all[n:]
	}
	w.passDirect(calls)
}

// write appends lines to the current segment file, as one checksummed record.
func (w *writer) write(lines []byte) error {
	switch backlog := w.backlog() + int64(headBytes+len(lines)); {
	case len(lines) > LineBytesMax:
		return errLong
	case backlog > w.o.BytesMax:
		return errFull
	case backlog > DiskLowBytesMax && w.o.DiskLow():
		return errTight
	}
	if w.size >= min(segmentBytes, w.o.BytesMax/segmentShare) {
		w.endSegment()
	}
	if w.file == nil {
		if err := w.beginSegment(); err != nil {
			return err
		}
	}
	w.record = appendRecord(w.record[:0], lines, w.o.Clock.Micros())
	if _, err := w.file.Write(w.record); err != nil {
		w.endSegment() // switch files: records after a partial write would be unreadable
		return err
	}
	w.size += int64(len(w.record))
	w.dirty = true
	// Only now, because the deliverer reads up to disk.end.
	w.disk.Lock()
	w.disk.end += int64(len(w.record))
	w.disk.segments[len(w.disk.segments)-1].to = w.disk.end
	w.disk.Unlock()
	if len(lines) > BatchBytesMax {
		// Release d3e51e44 takes such a record for damage, and skips the rest of its file.
		w.endSegment()
		w.record = nil
	}
	wake(w.wrote)
	return nil
}

func (w *writer) beginSegment() error {
	from := w.disk.end // no lock is needed, because only this goroutine writes the field
	f, err := w.o.FS.Create(w.path(nameOf(from)), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if err := disk.SyncDir(w.o.FS, w.o.Dir); err != nil {
		return errors.Join(err, f.Close())
	}
	w.file = f
	w.began = w.o.Clock.Micros()
	w.disk.Lock()
	defer w.disk.Unlock()
	// If the last segment was empty, the new file has replaced it under the same name, so do not
	// list it twice.
	if n := len(w.disk.segments); n == 0 || w.disk.segments[n-1].from != from {
		w.disk.segments = append(w.disk.segments, segment{from, from})
	}
	return nil
}

// retireOldSegment starts an empty segment, so that the previous one is deleted once it has been
// delivered.
func (w *writer) retireOldSegment() {
	now := w.o.Clock.Micros()
	if now-w.began < segmentAgeMax.Microseconds() || !w.newestHasRecords() {
		return
	}
	w.began = now // a failure is retried after the same time
	w.endSegment()
	if err := w.beginSegment(); err != nil {
		w.o.Logger.Warn("failed to start a new file of events; will retry", "error", err)
	}
	wake(w.wrote)
}

func (w *writer) newestHasRecords() bool {
	w.disk.Lock()
	defer w.disk.Unlock()
	n := len(w.disk.segments)
	return n > 0 && w.disk.segments[n-1].from < w.disk.segments[n-1].to
}

func (w *writer) endSegment() {
	if w.file != nil {
		w.sync()
		_ = w.file.Close() // w.sync has already logged any I/O error
		w.file = nil
		w.size = 0
	}
}

func (w *writer) sync() {
	if !w.dirty {
		return
	}
	w.dirty = false
	if err := w.file.SyncData(); err != nil {
		w.o.Logger.Warn("failed to sync the event buffer; a power loss could lose events",
			"error", err)
	}
}

// report logs when the spool starts and stops dropping lines.
func (w *writer) report() {
	switch dropped := w.dropped.Load(); {
	case dropped > w.seen:
		if !w.dropping {
			w.o.Logger.Error("events are being dropped", "why", cmp.Or(w.why, errSlow))
			w.dropping = true
			w.before = w.seen
		}
		w.seen = dropped
		w.dropTime = w.o.Clock.Micros()
	case w.dropping && w.isCalm() && w.hasRoom():
		w.o.Logger.Warn("events are no longer being dropped", "dropped", dropped-w.before)
		w.dropping = false
		w.why = nil
	}
}

func (w *writer) isCalm() bool { return w.o.Clock.Micros()-w.dropTime >= calmFor.Microseconds() }

// hasRoom reports whether the backlog is at most 90% of its limit. Without this check, a full spool
// would seem to have recovered whenever no events arrive.
func (w *writer) hasRoom() bool {
	most := w.o.BytesMax
	if w.o.DiskLow() {
		most = min(most, DiskLowBytesMax)
	}
	return w.backlog() <= most*9/10
}
