package event

import (
	"encoding/hex"
	"strconv"
)

const (
	// source is that of all events: ids are unique among all nodes of a cluster.
	source = "/throng"
	noSlot = -1
	// keptBytes is the largest buffer that a batch uses again.
	keptBytes = 1 << 20
)

// Batch gathers the events of an entry, or of a transaction.
type Batch struct {
	stream *Stream
	lines  []byte
	micros int64
	slot   int
	number uint64 // among the stream's batches without a slot; 0: it has needed none yet
	added  int    // since the time or the slot has changed
}

// At returns the batch for the command that a slot executes at a logical time. No other command has
// both, so they name its events.
func (b *Batch) At(slot int, stamp int64) *Batch {
	if b != nil && (b.slot != slot || b.micros != stamp) {
		b.slot, b.micros, b.added = slot, stamp, 0
	}
	return b
}

// Wants says whether events of a type go anywhere: for who has to work for their values.
func (b *Batch) Wants(t *Type) bool { return b != nil && b.stream.wanted[t] }

// Add adds an event, with a value for each field of its type. It is called where the change cannot
// fail any more, but with its whole transaction. It keeps nothing of the values.
func (b *Batch) Add(t *Type, values ...Value) {
	if b.Wants(t) {
		b.finish(b.appendID(b.begin()), t, values)
	}
}

// AddAs is Add for an event that may happen twice, and then has the same id.
func (b *Batch) AddAs(id [16]byte, t *Type, values ...Value) {
	if b.Wants(t) {
		b.finish(hex.AppendEncode(b.begin(), id[:]), t, values)
	}
}

// Flush hands the events on, and empties the batch.
func (b *Batch) Flush() {
	if b == nil || len(b.lines) == 0 {
		return
	}
	b.stream.options.Take(b.lines)
	if b.lines = b.lines[:0]; cap(b.lines) > keptBytes {
		b.lines = nil
	}
}

func (b *Batch) begin() []byte { return append(b.lines, `{"specversion":"1.0","id":"`...) }

// appendID appends the id of the next event.
func (b *Batch) appendID(out []byte) []byte {
	if b.slot == noSlot {
		if b.number == 0 {
			b.number = b.stream.count.Add(1)
		}
		out = strconv.AppendUint(append(append(out, b.stream.start...), '-'), b.number, 10)
	} else {
		out = append(strconv.AppendInt(out, b.micros, 10), '-')
		out = strconv.AppendInt(out, int64(b.slot), 10)
	}
	b.added++
	return strconv.AppendInt(append(out, '-'), int64(b.added), 10)
}

// finish appends all that follows the id.
func (b *Batch) finish(out []byte, t *Type, values []Value) {
	out = append(append(out, `","source":"`+source+`","type":"`...), t.Name...)
	out = appendTime(append(out, `","time":`...), b.micros)
	if values[0].sort != aNull {
		out = values[0].append(append(out, `,"subject":`...))
	}
	out = append(out, `,"data":{`...)
	for i := range values {
		out = append(append(append(out, '"'), t.Fields[i]...), '"', ':')
		out = append(values[i].append(out), ',')
	}
	b.lines = append(out[:len(out)-1], '}', '}', '\n')
}
