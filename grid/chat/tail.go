package chat

import (
	"iter"
	"slices"

	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/pack"
)

// tail holds a channel's newest messages in encoded form. When archiving falls behind, the older of
// these messages are moved to disk (spilled). They still count as part of the tail.
type tail struct {
	gen     uint64   // the copy-on-write generation that may overwrite elements of t.rows
	spilled *spilled // older messages that were moved to disk, or nil
	rows    [][]byte // in-memory messages, each immutable
	bytes   int      // total size of the messages, including the ones on disk
}

// spilled holds a channel's older unarchived messages, which were moved to disk to save memory. It
// is immutable, so every change creates a new value.
type spilled struct {
	head  [][]byte // the oldest messages, loaded back into memory
	runs  []run    // the other messages, in on-disk batches; clones do not see appends
	count int      // total number of messages, both loaded and on disk
	bytes int
}

// run is a batch of consecutive messages that were moved to disk together.
type run struct {
	count, bytes int
	piece        swap.Piece
}

// Thresholds for moving a channel's older unarchived messages to disk. spillMessages limits the
// number of messages in memory. spillBytes limits how far their total size may exceed the channel's
// target size.
const (
	spillMessages = 4 * TailMessages
	spillBytes    = 128 << 10
)

func (t *tail) len() int { return t.spilledCount() + len(t.rows) }

func (t *tail) spilledCount() int {
	if t.spilled == nil {
		return 0
	}
	return t.spilled.count
}

// inMemory returns the size in bytes of the messages that have not been moved to disk.
func (t *tail) inMemory() int {
	if t.spilled == nil {
		return t.bytes
	}
	return t.bytes - t.spilled.bytes
}

// at returns the message at index i.
func (t *tail) at(i int) []byte {
	for _, m := range t.from(i) {
		return m
	}
	return nil
}

// from iterates over the messages, starting at index i.
func (t *tail) from(i int) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		at := 0
		some := func(count int, rows func() [][]byte) bool {
			if from := max(i-at, 0); from < count {
				for j, m := range rows()[from:] {
					if !yield(at+from+j, m) {
						return false
					}
				}
			}
			at += count
			return true
		}
		if a := t.spilled; a != nil {
			if !some(len(a.head), func() [][]byte { return a.head }) {
				return
			}
			for _, r := range a.runs {
				if !some(r.count, r.load) {
					return
				}
			}
		}
		some(len(t.rows), func() [][]byte { return t.rows })
	}
}

// window returns the messages with indexes in [from, to).
func (t *tail) window(from, to int) [][]byte {
	if n := t.spilledCount(); from >= n {
		return t.rows[from-n : to-n]
	}
	all := make([][]byte, 0, to-from)
	for i, m := range t.from(from) {
		if i == to {
			break
		}
		all = append(all, m)
	}
	return all
}

// load reads a batch of messages back from disk.
func (r run) load() [][]byte {
	b, rows := r.piece.Bytes(), make([][]byte, r.count)
	in := pack.NewCursor(b)
	for i := range rows {
		from := in.Offset()
		in.Skip()
		rows[i] = b[from:in.Offset():in.Offset()]
	}
	return rows
}

// write makes the slice of in-memory messages safe to modify, by copying it if a clone may share
// it.
func (t *tail) write(gen uint64) {
	if t.gen != gen {
		t.rows, t.gen = grow(t.rows), gen
	}
}

// grow returns a copy of rows with 25% spare capacity.
func grow(rows [][]byte) [][]byte {
	return append(make([][]byte, 0, len(rows)+len(rows)/4+1), rows...)
}

// push appends a message. A long slice grows by 25% instead of doubling, because a channel's number
// of in-memory messages usually stays about the same.
func (t *tail) push(gen uint64, message []byte) {
	if n := len(t.rows); n == cap(t.rows) {
		if n >= TailMessages/4 {
			t.rows = grow(t.rows)
		}
		t.gen = gen // the full slice gets reallocated, so it is no longer shared with a clone
	}
	t.rows = append(t.rows, message)
	t.bytes += len(message)
}

// front returns the oldest message, loading it from disk if necessary.
func (t *tail) front() []byte {
	if t.spilled == nil {
		return t.rows[0]
	}
	if a := t.spilled; len(a.head) == 0 {
		t.spilled = &spilled{a.runs[0].load(), slices.Clone(a.runs[1:]), a.count, a.bytes}
	}
	return t.spilled.head[0]
}

// pop drops the oldest message.
func (t *tail) pop(gen uint64) {
	size := len(t.front())
	t.bytes -= size
	switch a := t.spilled; {
	case a == nil:
		t.write(gen)
		t.rows[0] = nil // let the message be garbage collected
		t.rows = t.rows[1:]
	case a.count == 1:
		t.spilled = nil
	default:
		t.spilled = &spilled{a.head[1:], a.runs, a.count - 1, a.bytes - size}
	}
}

// set replaces the message at index i.
func (t *tail) set(gen uint64, i int, message []byte, disk swap.Disk) {
	if n := t.spilledCount(); i >= n {
		t.write(gen)
		t.bytes += len(message) - len(t.rows[i-n])
		t.rows[i-n] = message
		return
	}
	a := *t.spilled
	grown := 0
	if i < len(a.head) {
		a.head = slices.Clone(a.head)
		grown = len(message) - len(a.head[i])
		a.head[i] = message
	} else {
		at, from := 0, len(a.head)
		for ; i >= from+a.runs[at].count; at++ {
			from += a.runs[at].count
		}
		rows := a.runs[at].load()
		grown = len(message) - len(rows[i-from])
		rows[i-from] = message
		a.runs = slices.Clone(a.runs)
		a.runs[at] = newRun(rows, disk)
	}
	a.bytes += grown
	t.bytes += grown
	t.spilled = &a
}

func newRun(rows [][]byte, disk swap.Disk) run {
	b := slices.Concat(rows...)
	return run{len(rows), len(b), swap.Put(disk, b)}
}

// spill moves the oldest messages to disk if the in-memory messages far exceed their target size or
// count.
func (t *tail) spill(gen uint64, keep int, disk swap.Disk) {
	left := t.inMemory()
	if len(t.rows) <= spillMessages && left <= keep+spillBytes {
		return
	}
	n := 0
	for ; len(t.rows)-n > 1 && (len(t.rows)-n > TailMessages || left > keep); n++ {
		left -= len(t.rows[n])
	}
	r, a := newRun(t.rows[:n], disk), spilled{}
	if t.spilled != nil {
		a = *t.spilled
	}
	a.runs, a.count, a.bytes = append(a.runs, r), a.count+r.count, a.bytes+r.bytes
	t.spilled, t.rows, t.gen = &a, grow(t.rows[n:]), gen
}
